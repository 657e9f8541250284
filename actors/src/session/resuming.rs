//! Resumes a session: restores its subscriptions and replays missed events.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use hubbub_protocol::{
    error::{CloseCode, Refusal},
    frame::Frame,
    ids::{RoomId, Seq},
    limits::{REPLAY_EVENTS_MAX, SUBSCRIPTIONS_MAX},
    op::{Intents, Mode},
    push::{Push, ReadMarker, Resumed, ResumedRoom},
};
use hubbub_storage::NewestMessage;
use tokio::sync::oneshot;

use super::{buffering::BufferingConnection, opening::Resume, state::SessionState, threads};
use crate::{
    answer::{Answer, unavailable},
    connection::Connection,
    markers,
    relay::Subscription,
};

/// Events that one resume may replay over all its rooms; further rooms have a gap.
/// Ten thousand of about 400 bytes are 4 MB.
const RESUME_EVENTS_MAX: u64 = 10_000;
/// How long a resume waits for a room's relay. A slower room is left out of the response, and is followed once it can
/// be.
const RELAY_WAIT: Duration = Duration::from_secs(5);

/// A restored subscription that awaits its relay's response.
struct Following {
    room: RoomId,
    /// Whether more was missed than is replayed.
    gap: bool,
    subscription: oneshot::Receiver<Result<Subscription, Refusal>>,
}

impl SessionState {
    /// Resubscribes to the session's rooms and those in the cursors, responds, then releases the missed events. On a
    /// transient failure it closes the connection instead, so that the client retries.
    pub(super) async fn resume(
        &mut self,
        connection: Arc<dyn Connection>,
        Resume { re, token, cursors, .. }: Resume,
    ) {
        let buffering = Arc::new(BufferingConnection::new(connection.clone()));
        let cursors: BTreeMap<RoomId, Seq> = cursors.into_iter().collect();
        // Saved once the client is attached, unless the store has the same.
        let followed = Arc::make_mut(&mut self.snapshot.rooms);
        for room in cursors.keys() {
            if followed.len() < SUBSCRIPTIONS_MAX {
                followed.entry(*room).or_insert(Mode::Live);
            }
        }
        // On failure, the client gets these threads at its next sign-in.
        let threads = threads::with_mentions(&self.deps, self.caller.user).await.unwrap_or_default();
        let Ok(rooms) = self.restore_rooms(&buffering, &cursors).await else {
            return self.close(CloseCode::GoingAway);
        };
        let mut resumed = Resumed { session: token, rooms, markers: BTreeMap::new(), threads };
        let unread = self.unread_pushes(&resumed).await;
        let markers = self.deps.markers.of_all(self.caller.user, resumed.rooms.keys().copied());
        let markers = markers.into_iter().map(|(read, mentions)| ReadMarker { read, mentions });
        resumed.markers = resumed.rooms.keys().copied().zip(markers).collect();
        for (room, entry) in &resumed.rooms {
            if self.deps.metadata_cache.is_known_to_be_declined(self.caller.user, *room) {
                resumed.markers.insert(*room, ReadMarker { read: entry.head, mentions: 0 });
            }
        }
        connection.reply(Frame::ok(re, &resumed));
        buffering.flush();
        unread.iter().for_each(|push| connection.ephemeral(&Arc::new(Frame::of(push))));
        connection.control(Frame::of(&Push::Resumed));
    }

    /// Follows the session's rooms again, and returns what the response says of them.
    async fn restore_rooms(
        &mut self,
        buffering: &Arc<BufferingConnection>,
        cursors: &BTreeMap<RoomId, Seq>,
    ) -> Result<BTreeMap<RoomId, ResumedRoom>, Refusal> {
        let (mut rooms, mut wait) = (BTreeMap::new(), RELAY_WAIT);
        for Following { room, gap, subscription } in self.follow_again(buffering, cursors).await? {
            let Ok(answered) = tokio::time::timeout(wait, subscription).await else {
                // The other relays have already had the same time to respond.
                wait = Duration::ZERO;
                continue;
            };
            if let Some(subscription) = self.unless_lost(room, answered.unwrap_or_else(|_| Err(unavailable())))? {
                let gap = gap || subscription.gap;
                let replay = (!gap).then_some(subscription.replay);
                rooms.insert(room, ResumedRoom { head: subscription.head, replay, gap });
            }
        }
        Ok(rooms)
    }

    /// Drops a room that is refused for good from the session. Any other refusal is returned.
    fn unless_lost<T>(&mut self, room: RoomId, result: Result<T, Refusal>) -> Result<Option<T>, Refusal> {
        match result {
            Err(refusal) if !refusal.retryable => {
                Arc::make_mut(&mut self.snapshot.rooms).remove(&room);
                Ok(None)
            }
            other => other.map(Some),
        }
    }

    /// Follows every room that the user may still see, from its cursor on if not too much was missed.
    async fn follow_again(
        &mut self,
        buffering: &Arc<BufferingConnection>,
        cursors: &BTreeMap<RoomId, Seq>,
    ) -> Result<Vec<Following>, Refusal> {
        let rooms: Vec<(RoomId, Mode)> = self.snapshot.rooms.iter().map(|(room, mode)| (*room, *mode)).collect();
        let ids: Vec<RoomId> =
            rooms.iter().map(|(room, _)| *room).filter(|room| cursors.contains_key(room)).collect();
        let heads = self.deps.metadata_cache.heads.recent_heads(&ids).await.unwrap_or_default();
        let heads: BTreeMap<RoomId, Seq> = ids.into_iter().zip(heads).collect();
        let mut budget = RESUME_EVENTS_MAX;
        let mut all = Vec::with_capacity(rooms.len());
        for (room, mode) in rooms {
            let access = self.deps.metadata_cache.access(self.caller.user, room).await;
            let Some(access) = self.unless_lost(room, access)? else { continue };
            let cursor = cursors.get(&room).copied();
            let head = heads.get(&room).copied().unwrap_or_default();
            let missed = cursor.map_or(0, |seq| head.0.saturating_sub(seq.0));
            let is_replayed = missed <= budget.min(REPLAY_EVENTS_MAX);
            budget -= if is_replayed { missed } else { 0 };
            let (answer, subscription) = Answer::awaited();
            let follower = self.follower(buffering.clone(), access, mode);
            self.deps.relays.follow(room, follower, cursor.filter(|_| is_replayed), answer);
            all.push(Following { room, gap: cursor.is_some() && !is_replayed, subscription });
        }
        Ok(all)
    }

    /// The unread or read pushes for rooms in mode `unread` whose head has advanced.
    async fn unread_pushes(&self, resumed: &Resumed) -> Vec<Push> {
        if !self.snapshot.intents.has(Intents::UNREAD) {
            return Vec::new();
        }
        let (user, known) = (self.caller.user, &self.deps.markers);
        let is_counted = |room: &RoomId| self.snapshot.rooms.get(room) == Some(&Mode::Unread);
        let heads =
            resumed.rooms.iter().filter(|(room, _)| is_counted(room)).map(|(room, entry)| (*room, entry.head));
        let marked = heads.map(|(room, head)| (room, head, known.of(user, room)));
        let further: Vec<_> = marked.filter(|(_, head, (read, _))| head > read).collect();
        let rooms: Vec<RoomId> = further.iter().map(|(room, ..)| *room).collect();
        // If the read fails, only the heads are reported.
        let newest = self.deps.metadata_cache.newest(&rooms).await.unwrap_or_default();
        let push = |((room, head, marker), newest): ((RoomId, Seq, (Seq, u64)), NewestMessage)| {
            if markers::read_up_to(user, marker, head, newest) < head
                && !self.deps.metadata_cache.is_known_to_be_declined(user, room)
            {
                Push::Unread { room, head, mentions: marker.1 }
            } else {
                Push::Read { room, seq: head }
            }
        };
        further.into_iter().zip(newest).map(push).collect()
    }
}
