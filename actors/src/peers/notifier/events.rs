//! Notifies users of committed events: mentioned users, conversation participants, and authors who get a reply.

use std::{collections::BTreeMap, sync::Arc};

use hubbub_protocol::{
    event::{Event, EventBody},
    ids::{RoomId, Seq, UserId},
    push::{NotifyReason, Push},
    room::RoomKind,
};
use hubbub_storage::ErrorChain;

use super::Notifier;
use crate::room::mentions::MentionChange;

type Reasons = BTreeMap<UserId, NotifyReason>;

impl Notifier {
    /// Updates the author's marker and the recipients' mentions for a committed event.
    pub(crate) fn committed(self: &Arc<Self>, event: &Event, mention_change: Option<&MentionChange>) {
        if let Some(mention_change) = mention_change {
            self.mentions_changed(mention_change, event.seq);
        }
        match &event.body {
            EventBody::MessageCreated(created) if !created.is_backdated() => {
                self.markers.sent(event.by, event.room, event.seq);
                let kind = self.metadata_cache.cached_room(event.room).map(|room| room.kind);
                let conversation = matches!(kind, Some(RoomKind::Dm | RoomKind::Group));
                if conversation || created.reply_to.is_some() || !created.mentions.users.is_empty() {
                    let (notifier, event) = (self.clone(), event.clone());
                    tokio::spawn(async move {
                        let reasons = notifier.reasons(&event, conversation).await;
                        notifier.notify(event.room, event.seq, event.by, reasons).await;
                    });
                }
            }
            EventBody::MessageEdited { target, .. } => {
                let named = mention_change.map(MentionChange::newly_named).unwrap_or_default();
                if !named.is_empty() {
                    let reasons = named.into_iter().map(|user| (user, NotifyReason::Mention)).collect();
                    let (notifier, room, target, by) = (self.clone(), event.room, *target, event.by);
                    tokio::spawn(async move { notifier.notify(room, target, by, reasons).await });
                }
            }
            _ => {}
        }
    }

    /// Who is to be notified of a new message, each once, and why.
    async fn reasons(&self, event: &Event, conversation: bool) -> Reasons {
        let mut reasons = Reasons::new();
        let EventBody::MessageCreated(created) = &event.body else { return reasons };
        if let Some(seq) = created.reply_to {
            match self.env.store.message(event.room, seq).await {
                Ok(Some(answered)) => {
                    reasons.insert(answered.by, NotifyReason::Reply);
                }
                Ok(None) => {}
                Err(error) => tracing::warn!(error = %ErrorChain(&error), "could not notify an author of a reply"),
            }
        }
        if conversation {
            match self.metadata_cache.participants(event.room).await {
                Ok(people) => reasons.extend(people.iter().map(|user| (*user, NotifyReason::Dm))),
                Err(refusal) => tracing::warn!(%refusal, "could not notify a conversation"),
            }
        }
        reasons.extend(created.mentions.users.iter().map(|user| (*user, NotifyReason::Mention)));
        reasons.remove(&event.by);
        reasons
    }

    /// Notifies people of a message, unless they cannot see the room, have declined it or have blocked its author.
    async fn notify(&self, room: RoomId, seq: Seq, author: UserId, mut reasons: Reasons) {
        // In a direct conversation a block has already prevented the message.
        let is_direct = self.metadata_cache.cached_room(room).is_some_and(|room| room.kind == RoomKind::Dm);
        if !is_direct && !reasons.is_empty() {
            let users: Vec<UserId> = reasons.keys().copied().collect();
            match self.metadata_cache.shielded_from(&users, author, room).await {
                Ok(blockers) => reasons.retain(|user, _| !blockers.contains(user)),
                Err(refusal) => tracing::warn!(%refusal, "could not read who has blocked an author"),
            }
        }
        for (user, reason) in reasons {
            if self.metadata_cache.access(user, room).await.is_ok_and(|access| !access.room.is_declined_by(user)) {
                self.push(&[user], &Push::Notify { room, seq, reason }, None);
            }
        }
    }
}
