//! A user's inbox: the messages that mention the user, reply to them or contain their keywords.

use std::collections::{BTreeSet, HashMap, HashSet};

use hubbub_actors::{
    Caller,
    answer::{OrUnavailable, unless_refused},
};
use hubbub_protocol::{error::Refusal, ids::UserId, rest::InboxItem, time::Timestamp};
use hubbub_storage::inbox::{InboxPlace, Notification};

use super::Notifications;

impl Notifications {
    /// A page of the inbox, newest first, and where the next one begins. Messages that the caller can no longer read
    /// are left out, so a page may be short.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn inbox(
        &self,
        caller: Caller,
        before: Option<InboxPlace>,
        limit: usize,
    ) -> Result<(Vec<InboxItem>, Option<InboxPlace>), Refusal> {
        let (store, metadata_cache, user) = (&self.deps.env.store, &self.deps.metadata_cache, caller.user);
        let mut joined_at = HashMap::from([(user, Timestamp(i64::MIN))]);
        for member in store.memberships(&[user]).await.or_unavailable()? {
            joined_at.insert(UserId::from_raw(member.community.raw()), member.joined_at);
        }
        for room in metadata_cache
            .own_rooms(user)
            .await?
            .iter()
            .filter(|room| room.community.is_none() && !room.is_request_to(user))
        {
            joined_at.insert(UserId::from_raw(room.id.raw()), Timestamp(i64::MIN));
        }
        let recipients: Vec<UserId> = joined_at.keys().copied().collect();
        let mut found = store.inbox(&recipients, before, limit + 1).await.or_unavailable()?;
        let has_more = found.len() > limit;
        found.truncate(limit);
        let next = found.last().filter(|_| has_more).map(Notification::place);
        found.retain(|one| one.by != user && joined_at.get(&one.recipient) <= Some(&one.ts));

        let markers = self.deps.notifier.read_markers(user).await?;
        let mut blocked = HashSet::new();
        for (author, room) in found.iter().map(|one| (one.by, one.room)).collect::<BTreeSet<_>>() {
            let shielded = metadata_cache.shielded_from(&[user], author, room).await?;
            blocked.extend(shielded.first().map(|_| (author, room)));
        }
        let (mut items, mut seen) = (Vec::with_capacity(found.len()), HashSet::new());
        for one in found.iter().filter(|one| !blocked.contains(&(one.by, one.room))) {
            let message = unless_refused(self.deps.rooms.message_after_moves(caller, one.room, one.seq).await)?;
            let Some(message) =
                message.filter(|message| !message.deleted && seen.insert((message.room, message.seq)))
            else {
                continue;
            };
            let Some(room) = metadata_cache.room(message.room).await? else { continue };
            let read = markers.get(&one.room).copied().unwrap_or_default();
            let unread = (message.room, message.seq) == (one.room, one.seq) && read < one.event_seq;
            items.push(InboxItem {
                reason: one.cause,
                ts: one.ts,
                unread,
                room_name: room.name.clone(),
                parent: room.parent,
                message,
            });
        }
        Ok((items, next))
    }
}
