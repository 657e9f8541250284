//! The stages of a post, in order: decide, append, committed, deliver, answer.
//!
//! # Order of effects
//!
//! An event is neither delivered nor acknowledged before it is on disk. It is handed to the relays before it is
//! acknowledged, because the author may immediately request a member's removal.

use std::{
    borrow::Cow,
    sync::{Arc, atomic::Ordering},
};

use futures_util::{FutureExt as _, future::BoxFuture};
use hubbub_protocol::{
    event::{Event, EventBody},
    frame::Frame,
    ids::{RoomId, Seq},
    room::{Parent, RoomKind},
    thread_title::title_of,
    time::Timestamp,
    words,
};
use hubbub_storage::{Effect, NewestMessage, metadata::Room};
use hubbub_trace::{Span, SpanKind};

use super::{InFlight, PendingReply, QueuedRequest, RoomState};
use crate::{
    answer::{Answer, busy, moving},
    appender::Append,
    heads::table::Commit,
    meter::Stamp,
    peers::MetadataChange,
    relay::{Delivery, RelayMessage},
    room::{
        NewPost, RoomRef,
        core::Decision,
        request::{Heading, RoomReply, RoomRequest},
        side_effects::{SideEffects, answer_set_by, file_effects},
    },
};

/// An event that was decided on.
#[derive(Debug)]
pub(super) struct Accepted {
    pub(super) event: Event,
    pub(super) reply: PendingReply,
}

/// An event that is on disk, whose author has not been answered.
struct CommittedEvent {
    seq: Seq,
    ts: Timestamp,
    reply: PendingReply,
    repeats: Vec<Answer<RoomReply>>,
    side_effects: SideEffects,
}

impl RoomState {
    /// **Decide**: the rules accept, deduplicate or refuse a post. This may first need a read: a search of the log for
    /// its key, or the author's permissions.
    pub(super) fn post(&mut self, (permit, pending): QueuedRequest, key_searched: bool) {
        if matches!(pending.request, RoomRequest::MoveIn { .. }) {
            return self.move_in((permit, pending), key_searched);
        }
        let (Some(core), RoomRequest::Post { caller, post }) = (&self.core, &pending.request) else { return };
        if pending.answer.follows_refused() {
            pending.refuse(moving());
            return;
        }
        let author = caller.user;
        let access = pending.access.as_ref().and_then(|access| self.deps.metadata_cache.current(access, author));
        let Some((permissions, screening)) = access.map(|access| (access.permissions, access.screening.clone()))
        else {
            self.read_access(author, (permit, pending), key_searched);
            return;
        };
        match core.decide_post(author, permissions, post, self.deps.env.now(), key_searched) {
            Ok(Decision::Accept(event)) => {
                let mut effects = Vec::new();
                if let Some(screening) = screening {
                    let repeats = self.repeats.count(author, &identity_of(post), event.ts);
                    let screened = self.screen(&screening, event.seq, &words_of(post), repeats);
                    if screened.is_refused() {
                        return self.refuse_screened(screened, (permit, pending));
                    }
                    effects = screened.effects();
                }
                let reply = RoomReply::Sent { seq: event.seq, ts: event.ts, repeat: false };
                let thread = pending.access.as_ref().and_then(|access| self.thread_for(&access.room, post, &event));
                let mut accepted = vec![Accepted { event: *event, reply: Some((pending.answer, reply)) }];
                if let Some((event, thread)) = thread {
                    accepted.push(Accepted { event, reply: None });
                    effects.push(Effect::PutRoom(thread));
                }
                self.append(permit.since(), accepted, effects);
            }
            Ok(Decision::Repeat(seq, ts)) => self.answer_repeat(seq, ts, pending.answer),
            Ok(Decision::Search(since)) => self.search_key(author, post.key, since, (permit, pending)),
            Err(refusal) => pending.refuse(refusal),
        }
    }

    /// If the message `first` starts a post: the event that follows it, and the post's thread.
    fn thread_for(&self, forum: &Room, post: &NewPost, first: &Event) -> Option<(Event, Box<Room>)> {
        let Heading { title, tags } = post.extras.as_ref()?.heading.clone()?;
        let name = |named| self.deps.metadata_cache.cached_name(self.room, named);
        let title = title.unwrap_or_else(|| title_of(&post.text, name));
        let (room, parent) =
            (RoomId::from_raw(self.deps.env.next_id()), Parent { room: self.room, seq: first.seq });
        let thread = Room::new(room, forum.community, RoomKind::Thread, title.clone(), first.ts);
        let body = EventBody::ThreadCreated { target: first.seq, room, title };
        let event = Event { seq: first.seq.next(), key: None, body, ..*first };
        Some((event, Box::new(Room { parent: Some(parent), tags, ..thread })))
    }

    /// **Append**: submits events from `requested_at` to the appender, with the `effects` that commit with them. The
    /// room's state is then ahead of the disk.
    pub(super) fn append(&mut self, requested_at: Stamp, accepted: Vec<Accepted>, effects: Vec<Effect>) {
        self.append_all(requested_at, accepted, effects, false);
    }

    /// The same, also for events of an archive.
    pub(super) fn append_all(
        &mut self,
        requested_at: Stamp,
        mut accepted: Vec<Accepted>,
        effects: Vec<Effect>,
        is_archive: bool,
    ) {
        self.withdraw_deleted_answer(&mut accepted);
        let Some(core) = &mut self.core else { return };
        let shard = self.deps.env.shard_of(self.room);
        let appender = self.deps.appenders.of(shard);
        if appender.is_full() {
            refuse_all(accepted.into_iter().map(|accepted| accepted.reply));
            return;
        }
        let mut append = Append {
            shard,
            room: RoomRef(self.me.clone()),
            epoch: self.epoch,
            failed: self.failed.clone(),
            events: Vec::with_capacity(accepted.len()),
            effects,
            // The importer waits for each batch, so lingering would only slow it down.
            may_linger: !is_archive && !std::mem::take(&mut self.has_waited),
            submitted_at: tokio::time::Instant::now(),
        };
        self.deps.env.meters.live_appends.fetch_add(u64::from(!is_archive), Ordering::Relaxed);
        let submitted_at = self.deps.env.meters.stamp();
        self.deps.env.meters.queue.observe(requested_at, submitted_at);
        let mut taken = Vec::with_capacity(accepted.len());
        for Accepted { event, reply } in accepted {
            let message = event.target().and_then(|seq| self.messages.get(&seq));
            let mut side_effects =
                SideEffects::of(&event, message, |named| self.deps.metadata_cache.cached_name(self.room, named));
            // Imported joins set no read markers.
            side_effects.joined = side_effects.joined.filter(|_| !is_archive);
            append.effects.extend(side_effects.to_store().chain(file_effects(&event)));
            let frame = Arc::new(Frame::event(&event));
            append.events.push((event.clone(), frame.clone()));
            let commit = child_span(&reply, "commit");
            commit.set_id("hubbub.room", self.room);
            commit.set_number("hubbub.seq", event.seq.0);
            taken.push((InFlight { event, frame, reply, repeats: Vec::new(), submitted_at, commit }, side_effects));
        }
        if appender.submit(Box::new(append)).is_err() {
            refuse_all(taken.into_iter().map(|(in_flight, _)| in_flight.reply));
            return;
        }
        let now = self.deps.env.now();
        for (in_flight, side_effects) in taken {
            core.apply_at(&in_flight.event, now);
            if let Some(answer) = answer_set_by(&in_flight.event.body) {
                self.accepted_answer = answer.and_then(|seq| Some((seq, self.messages.get(&seq)?.by)));
                // A change that was decided earlier would write the old answer back.
                self.rooms_changed = Some(in_flight.event.seq);
            }
            if matches!(in_flight.event.body, EventBody::MessagesPurged { .. }) {
                self.messages.clear();
            } else if let Some(message) = in_flight.event.target().and_then(|seq| self.messages.get_mut(&seq)) {
                message.apply(&in_flight.event);
                if let (Some((_, title)), Some(renamed)) = (&mut message.thread, &side_effects.renamed_thread)
                    && !message.deleted
                {
                    title.clone_from(&renamed.title);
                }
            }
            core.keep_side_effects(in_flight.event.seq, side_effects);
            self.in_flight.push_back(in_flight);
        }
    }

    /// **Committed**: the oldest `events` in flight are on disk, since `at`.
    pub(super) fn committed(&mut self, events: usize, at: Stamp) {
        let mut deliveries = Vec::with_capacity(events);
        let (mut unanswered, mut fan_outs) = (Vec::with_capacity(events), Vec::new());
        let (before, mut newest, mut deletes) = (self.committed, NewestMessage::default(), false);
        for in_flight in self.in_flight.drain(..events.min(self.in_flight.len())) {
            let InFlight { event, frame, reply, repeats, submitted_at, commit } = in_flight;
            drop(commit);
            fan_outs.extend(Some(child_span(&reply, "fan_out")).filter(|span| !span.is_empty()));
            self.committed = event.seq;
            self.deps.env.meters.append.observe(submitted_at, at);
            frame.set_since(at.raw());
            if matches!(&event.body, EventBody::MessageCreated(created) if !created.is_backdated()) {
                newest = newest.merge(NewestMessage { seq: event.seq, by: event.by, by_others: Seq(0) });
            }
            deletes |= event.body.kind().deletes();
            let side_effects = self.core.as_mut().map(|core| core.side_effects_of(event.seq)).unwrap_or_default();
            self.deps.notifier.committed(&event, side_effects.mention_change.as_ref());
            unanswered.push(CommittedEvent { seq: event.seq, ts: event.ts, reply, repeats, side_effects });
            deliveries.push(Delivery::of(&event, frame));
        }
        self.cost.committed(deliveries.len());
        self.deps.metadata_cache.heads.committed(Commit::new(self.room, (before, self.committed), newest, deletes));
        self.deliver(deliveries);
        if let Some(relay) = self.relay.as_ref().filter(|_| !fan_outs.is_empty()) {
            // A relay that has ended drops them, too.
            let _ = relay.cast(RelayMessage::EndSpans(fan_outs));
        }
        unanswered.into_iter().for_each(|event| self.answer(event));
        let meters = &self.deps.env.meters;
        meters.fan_out.observe_many(at, meters.stamp(), events as u64);
        self.end_when_settled();
    }

    /// **Deliver**: to other nodes that subscribe, and to the relay of this one.
    fn deliver(&mut self, deliveries: Vec<Delivery>) {
        self.deps.tails.committed(&*self.deps.env.ports.cache, self.room, &deliveries);
        self.send_to_nodes(&deliveries);
        if let Some(relay) = &self.relay
            && relay.cast(RelayMessage::Deliver(deliveries)).is_err()
        {
            self.relay = None;
        }
    }

    /// **Answer**: responds to the request and to any retries that arrived meanwhile.
    fn answer(&self, CommittedEvent { seq, ts, reply, repeats, side_effects }: CommittedEvent) {
        let give = move || reply.into_iter().for_each(|(answer, reply)| answer.give(Ok(reply)));
        match self.before_answering(side_effects, seq) {
            None => give(),
            Some(first) => drop(tokio::spawn(async move {
                first.await;
                give();
            })),
        }
        repeats.into_iter().for_each(|answer| answer.give(Ok(RoomReply::Sent { seq, ts, repeat: true })));
    }

    /// Any work that must finish before an event is acknowledged.
    fn before_answering(&self, side_effects: SideEffects, seq: Seq) -> Option<BoxFuture<'static, ()>> {
        if let Some(thread) =
            side_effects.renamed_thread.map(|renamed| renamed.thread).or(side_effects.unanswered_thread)
        {
            let community = self.deps.metadata_cache.cached_room(self.room).and_then(|room| room.community);
            let (invalidator, metadata) =
                (self.deps.invalidator.clone(), vec![MetadataChange::Room { room: thread, community }]);
            return Some(async move { invalidator.metadata_changed(metadata).await }.boxed());
        }
        let (user, room, notifier) = (side_effects.joined?, self.room, self.deps.notifier.clone());
        Some(async move { notifier.first_markers.joined(user, room, seq).await }.boxed())
    }

    /// Answers a post that was accepted before, once that is on disk.
    pub(super) fn answer_repeat(&mut self, seq: Seq, ts: Timestamp, answer: Answer<RoomReply>) {
        match self.in_flight.iter_mut().find(|in_flight| in_flight.event.seq == seq) {
            Some(in_flight) => in_flight.repeats.push(answer),
            None => answer.give(Ok(RoomReply::Sent { seq, ts, repeat: true })),
        }
    }
}

fn child_span(reply: &PendingReply, name: &'static str) -> Span {
    reply.as_ref().map(|(answer, _)| answer.span.child(name, SpanKind::Internal)).unwrap_or_default()
}

fn refuse_all(replies: impl Iterator<Item = PendingReply>) {
    replies.flatten().for_each(|(answer, _)| answer.give(Err(busy())));
}

/// All visible text of a post.
fn words_of(post: &NewPost) -> Cow<'_, str> {
    let Some(extras) = &post.extras else { return Cow::Borrowed(&post.text) };
    words::shown(&post.text, extras.poll.as_ref().map_or(&[][..], |poll| &poll.answers), &extras.files)
}

/// What repeats of a post have in common. Without the sizes, all pictures without a text would count as repeats.
fn identity_of(post: &NewPost) -> Cow<'_, str> {
    post.attachments().iter().fold(Cow::Borrowed(&post.text), |text, file| format!("{text} {}", file.size).into())
}
