//! Requests about a message. If its state is unknown, they wait until it has been read.

use std::{borrow::Cow, collections::BTreeSet};

use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody},
    ids::{Seq, UserId},
    message::MessageState,
    thread_title,
};
use hubbub_storage::{Effect, ErrorChain, ModerationEffect, StoreError};
use serde_json::json;

use super::{QueuedRequest, RoomMessage, RoomState, posting::Accepted};
use crate::{
    answer::unavailable,
    claims::Claims,
    metadata_cache::{Access, MetadataCache},
    room::{
        change::{self, Verdict},
        core::apply_to_pins,
        message::MessageRead,
        request::{Change, NewThread, RoomReply, RoomRequest},
    },
};

/// Messages whose state is cached for changes: enough for a page of history that everyone reacts to.
const MESSAGES_MAX: usize = 256;

impl RoomState {
    /// Executes a request about message `seq` once its state is known.
    pub(super) fn about_message(&mut self, seq: Seq, waiting: QueuedRequest) {
        let is_pin = matches!(waiting.1.request, RoomRequest::Change { change: Change::Pin, .. });
        let lacks_pins = is_pin && self.core.as_ref().is_some_and(|core| !core.has_pins());
        // A claim may have been made or undone since an imported message was read.
        if self.messages.contains_key(&seq) && !lacks_pins && !self.claims.contains_key(&seq) {
            self.change_message(seq, waiting);
            return;
        }
        let others = self.waiting_for_message.entry(seq).or_default();
        others.push(waiting);
        if others.len() > 1 {
            return;
        }
        let (deps, room, me) = (self.deps.clone(), self.room, self.me.clone());
        tokio::spawn(async move {
            let read = async {
                let message = deps.env.store.message(room, seq).await?;
                let claims = claims_in(&deps.metadata_cache, message.as_ref()).await;
                Ok((message, deps.env.store.pins(room).await?, claims))
            };
            let _ = me.cast(RoomMessage::MessageRead { seq, read: Box::new(read.await) });
        });
    }

    pub(super) fn message_read(&mut self, seq: Seq, read: Result<MessageRead, StoreError>) {
        let waiting = self.waiting_for_message.remove(&seq).unwrap_or_default();
        match read {
            Ok((Some(mut message), pins, claims)) => {
                let in_flight = self.in_flight.iter().map(|in_flight| &in_flight.event);
                let in_flight: Vec<&Event> = in_flight.filter(|event| event.seq > seq).collect();
                in_flight.iter().for_each(|event| message.apply(event));
                if let Some(core) = &mut self.core {
                    let mut pins: BTreeSet<Seq> = pins.into_iter().collect();
                    in_flight.iter().for_each(|event| apply_to_pins(&mut pins, &event.body));
                    core.set_pins(pins);
                }
                // A cached state may be newer than the one that was read.
                if !self.messages.contains_key(&seq) {
                    self.remember(seq, message);
                }
                self.claims.extend(claims.map(|claims| (seq, claims)));
                waiting.into_iter().for_each(|waiting| self.change_message(seq, waiting));
            }
            Ok((None, ..)) => {
                waiting.into_iter().for_each(|(_, pending)| pending.refuse(Refusal::not_found("message")));
            }
            Err(error) => {
                tracing::warn!(room.id = %self.room, error = %ErrorChain(&error), "could not read message {seq}");
                waiting.into_iter().for_each(|(_, pending)| pending.refuse(unavailable()));
            }
        }
    }

    fn remember(&mut self, seq: Seq, message: MessageState) {
        if self.messages.len() >= MESSAGES_MAX {
            // The store does not yet reflect changes by in-flight events, such as a thread's new title.
            let changing: BTreeSet<Seq> =
                self.in_flight.iter().filter_map(|flying| flying.event.target()).collect();
            self.messages.retain(|seq, _| changing.contains(seq));
            self.claims.retain(|seq, _| changing.contains(seq));
        }
        self.messages.insert(seq, message);
    }

    /// Decides on a change or thread request for a message whose state is known.
    fn change_message(&mut self, seq: Seq, (permit, pending): QueuedRequest) {
        if matches!(pending.request, RoomRequest::MoveOut { .. }) {
            return self.move_out((permit, pending));
        }
        let (Some(core), Some(message)) = (&self.core, self.messages.get(&seq)) else {
            pending.refuse(unavailable());
            return;
        };
        if matches!(pending.request, RoomRequest::Record { .. }) {
            return self.record((permit, pending));
        }
        if let Err(refusal) = core.may_change() {
            pending.refuse(refusal);
            return;
        }
        let now = self.deps.env.now();
        match &pending.request {
            RoomRequest::Change { caller, change, .. } => {
                let author = caller.user;
                let access =
                    pending.access.as_ref().and_then(|access| self.deps.metadata_cache.current(access, author));
                let Some(access) = access.map(Cow::into_owned) else {
                    self.read_access_for_change(author, (permit, pending));
                    return;
                };
                let acting =
                    self.claims.get(&seq).map_or(author, |claims| claims.acting_as(author, change, message));
                match change::decide(change, acting, access.permissions, message, core.pins(), now) {
                    Ok(Verdict::Store(body)) => {
                        let mut effects = Vec::from_iter(self.audit_deletion(&access, acting, change, message));
                        let screened = access.screening.as_ref().and_then(|screening| match change {
                            Change::Edit(text) => Some(self.screen(screening, seq, text, 1)),
                            Change::React(emoji) if emoji.is_custom() => {
                                Some(self.deps.screen_title(screening, self.room, emoji.as_str()))
                            }
                            _ => None,
                        });
                        if let Some(screened) = screened {
                            if screened.is_refused() {
                                return self.refuse_screened(screened, (permit, pending));
                            }
                            effects.extend(screened.effects());
                        }
                        // A reaction is removed as the account that added it.
                        let by = if matches!(change, Change::Unreact(_)) { acting } else { author };
                        let event = core.event(by, None, body, now);
                        let reply = Some((pending.answer, RoomReply::Changed(Some(event.seq))));
                        self.append(permit.since(), vec![Accepted { event, reply }], effects);
                    }
                    Ok(Verdict::Repeat) => pending.answer.give(Ok(RoomReply::Changed(None))),
                    Err(refusal) => pending.refuse(refusal),
                }
            }
            RoomRequest::Thread { by, thread, .. } => match (thread.clone().open(), &message.thread) {
                (Err(refusal), _) => pending.refuse(refusal),
                (Ok(thread), Some((room, _))) if thread.replaces != Some(*room) => {
                    pending.answer.give(Ok(RoomReply::Thread { room: *room, created: false }));
                }
                (Ok(_), _) if message.deleted => pending.refuse(Refusal::not_found("message")),
                (Ok(thread), _) => {
                    let NewThread { room: mut thread, is_untitled, .. } = *thread;
                    let screening = pending.access.as_ref().and_then(|access| access.screening.as_ref());
                    let screened = screening
                        .filter(|_| !is_untitled)
                        .map(|screening| self.deps.screen_title(screening, self.room, &thread.name))
                        .unwrap_or_default();
                    if screened.is_refused() {
                        return self.refuse_screened(screened, (permit, pending));
                    }
                    if is_untitled && !thread_title::is_beginning_of(&thread.name, &message.text) {
                        let name = |named| self.deps.metadata_cache.cached_name(self.room, named);
                        thread.name = thread_title::title_of(&message.text, name);
                    }
                    let (room, title) = (thread.id, thread.name.clone());
                    let body = EventBody::ThreadCreated { target: seq, room, title };
                    let event = core.event(*by, None, body, now);
                    let reply = Some((pending.answer, RoomReply::Thread { room, created: true }));
                    let effects = [vec![Effect::PutRoom(Box::new(thread))], screened.effects()].concat();
                    self.append(permit.since(), vec![Accepted { event, reply }], effects);
                }
            },
            RoomRequest::Post { .. }
            | RoomRequest::PostWith { .. }
            | RoomRequest::MoveIn { .. }
            | RoomRequest::MoveOut { .. }
            | RoomRequest::Record { .. }
            | RoomRequest::Import { .. }
            | RoomRequest::ImportNext(_) => pending.refuse(unavailable()),
        }
    }

    /// The entry for the audit log, if a moderator deletes somebody else's message. It never holds the text.
    fn audit_deletion(
        &self,
        access: &Access,
        by: UserId,
        change: &Change,
        message: &MessageState,
    ) -> Option<Effect> {
        let (Change::Delete(reason), Some(community)) = (change, access.room.community) else { return None };
        (by != message.by).then(|| {
            let entry =
                self.deps.env.audit_entry(Some(by), "message.deleted", reason.clone()).about_user(message.by);
            let entry = entry.with_values(&json!({"room": message.room, "seq": message.seq}));
            ModerationEffect::AddAuditEntry(entry).of(community)
        })
    }

    /// Reloads permissions that are no longer cached, and resubmits the change.
    fn read_access_for_change(&self, author: UserId, (permit, mut pending): QueuedRequest) {
        let (deps, room, me) = (self.deps.clone(), self.room, self.me.clone());
        tokio::spawn(async move {
            match deps.metadata_cache.access(author, room).await {
                Ok(access) => {
                    pending.access = Some(access);
                    let _ = me.cast(RoomMessage::Request(permit, pending));
                }
                Err(refusal) => pending.refuse(refusal),
            }
        });
    }
}

/// The claims in a message, unless its author is known not to be an imported person.
async fn claims_in(metadata_cache: &MetadataCache, message: Option<&MessageState>) -> Option<Claims> {
    let message = message?;
    let is_imported =
        metadata_cache.user(message.by).await.map_or(true, |user| user.is_some_and(|user| user.imported));
    if is_imported { Some(Claims::in_messages(metadata_cache, std::slice::from_ref(message)).await) } else { None }
}
