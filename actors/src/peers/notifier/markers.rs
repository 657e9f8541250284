//! Shares read markers between nodes before they reach the store.

use std::{collections::HashMap, sync::Arc, time::Duration};

use futures_util::future::join_all;
use hubbub_protocol::{
    error::Refusal,
    frame::Frame,
    ids::{CommunityId, NodeId, RoomId, Seq, SessionId, UserId},
    peer::PeerMessage,
    push::Push,
};
use hubbub_storage::Effect;

use super::{Notifier, USERS};
use crate::{
    answer::OrUnavailable,
    peers::wire::{GetMovedMarkers, MovedMarkers, PushToUsers, RoomOpened, UserUpdate, ViaHome},
};

/// How long a sign-in waits for markers that recently moved on other nodes.
const REPLY_TIMEOUT: Duration = Duration::from_millis(1_000);
/// How long a `read` waits for the user's home, and the home for the other nodes. Past it the marker still arrives,
/// late.
const SHARE_TIMEOUT: Duration = Duration::from_millis(1_500);

impl Notifier {
    /// Pushes a locally moved marker to the user's devices, except one session's. Returns once the home and every node
    /// with a session of the user have it, so that no later request sees the old value.
    pub(crate) async fn share_marker(&self, user: UserId, room: RoomId, seq: Seq, except: Option<SessionId>) {
        let frame = Arc::new(Frame::of(&Push::Read { room, seq }));
        self.push_here(&[user], &frame, except);
        if self.peers.live().is_empty() {
            return;
        }
        let via_home =
            ViaHome { users: vec![user], update: UserUpdate::Push { push: frame.payload_bytes(), except } };
        let home = self.homes.home_of(user);
        if home == self.env.this_node() {
            self.share_as_home(&via_home, None).await;
        } else if !self.hand_over(home, &via_home).await {
            self.send_to_home(home, via_home.users, &via_home.update);
        }
    }

    /// Like [`Notifier::take_as_home`] for a push whose sender waits until all nodes that it concerns have it.
    pub(in crate::peers) async fn take_and_share(&self, from: NodeId, via_home: &ViaHome) {
        let UserUpdate::Push { push, except } = &via_home.update else { return self.take_as_home(from, via_home) };
        self.take_push(&via_home.users, push, *except);
        self.share_as_home(via_home, Some(from)).await;
    }

    async fn share_as_home(&self, ViaHome { users, update }: &ViaHome, from: Option<NodeId>) {
        let UserUpdate::Push { push, except } = update else { return };
        let nodes = self.homes.route(users, update).into_iter().filter(|(node, _)| Some(*node) != from);
        let shared = nodes.map(|(node, users)| async move {
            let message = PushToUsers { users, push: push.clone(), except: *except };
            if !self.hand_over(node, &message).await {
                self.send(node, &message);
            }
        });
        join_all(shared).await;
    }

    /// Sends a message as a request and awaits the response. Returns `false` if the node definitely did not accept it;
    /// earlier releases accept it only as a one-way message.
    async fn hand_over(&self, node: NodeId, message: &impl PeerMessage) -> bool {
        let Some(envelope) = self.peers.pack(message) else { return true };
        let answer = self.peers.bus().request(node, USERS, envelope, SHARE_TIMEOUT).await;
        !answer.is_err_and(|error| error.is_safe_to_retry())
    }

    /// Marks a room that was opened to the `community` as read for its new viewers. On failure it shows as unread.
    pub async fn room_opened(&self, community: CommunityId, room: RoomId) {
        let Ok(Some(seq)) = self.metadata_cache.heads(&[room]).await.map(|heads| heads.first().copied()) else {
            return;
        };
        let effect = Effect::StartMarkers { community, room, seq };
        if let Err(error) = self.env.store.apply(&[effect]).await {
            tracing::warn!(room.id = %room, %error, "could not mark a newly opened room as read");
            return;
        }
        self.markers.start(room, seq);
        self.peers.send_to_all(&RoomOpened { room, seq });
    }

    /// Fetches recently moved, possibly unstored markers from the user's home. Without a response, a room may show as
    /// unread.
    pub(crate) async fn markers_moved_elsewhere(&self, user: UserId) -> Vec<(RoomId, Seq)> {
        if self.homes.is_local(user) {
            return Vec::new();
        }
        let home = self.homes.home_of(user);
        let Some(question) = self.peers.pack(&GetMovedMarkers { user }) else { return Vec::new() };
        let reply = self.peers.bus().request(home, USERS, question, REPLY_TIMEOUT).await;
        let reply = reply
            .inspect_err(|error| tracing::debug!(node.id = %home, %error, "request to a home node failed"))
            .ok();
        reply.and_then(|reply| reply.open().ok()).map(|MovedMarkers { markers, .. }| markers).unwrap_or_default()
    }

    /// All read markers of a user, who need not have a session here, with those that are not stored yet.
    pub async fn read_markers(&self, user: UserId) -> Result<HashMap<RoomId, Seq>, Refusal> {
        let mut moved = self.markers_moved_elsewhere(user).await;
        moved.extend(self.markers.recently_moved(user));
        let mut markers = self.env.store.markers(user).await.or_unavailable()?;
        for (room, seq) in moved {
            markers.entry(room).and_modify(|known| *known = (*known).max(seq)).or_insert(seq);
        }
        Ok(markers)
    }
}
