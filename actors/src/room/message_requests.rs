//! Message requests: a stranger's conversation sends no notifications until its recipient accepts it.
//!
//! No event reports an answer, so the sender cannot tell a declined request from an unread one.

use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, UserId},
};
use hubbub_storage::metadata::RequestState;

use super::{Rooms, contact::GROUPS_MAX};
use crate::{
    answer::{OrUnavailable as _, busy},
    peers::MetadataChange,
};

/// Attempts at a change while other people of a group answer too.
const ATTEMPTS_MAX: usize = 10;

impl Rooms {
    /// Accepts or declines a conversation that is a request to `user`; any other stays as it is. Declining also
    /// declines the other open requests of its sender.
    ///
    /// # Errors
    /// `not_found`, `not_member`, `busy`, `unavailable`.
    pub async fn answer_request(&self, user: UserId, room: RoomId, accept: bool) -> Result<(), Refusal> {
        let room = self.metadata_cache().access(user, room).await?.room;
        if !room.is_request_to(user) {
            return Ok(());
        }
        self.set_request(user, room.id, (!accept).then_some(RequestState::Declined)).await?;
        if accept {
            return Ok(());
        }
        let senders = self.senders_of(&room, user).await?;
        let mut open = self.conversations_of(user).await?;
        open.retain(|_, other| other.requests.get(&user) == Some(&RequestState::Open));
        for other in open.into_values().rev().take(GROUPS_MAX) {
            if self.senders_of(&other, user).await? == senders {
                self.set_request(user, other.id, Some(RequestState::Declined)).await?;
            }
        }
        Ok(())
    }

    /// Sets the state of the request to `user`, or removes it.
    pub async fn set_request(
        &self,
        user: UserId,
        room: RoomId,
        state: Option<RequestState>,
    ) -> Result<(), Refusal> {
        for _ in 0..ATTEMPTS_MAX {
            let stored =
                self.store().room(room).await.or_unavailable()?.ok_or_else(|| Refusal::not_found("room"))?;
            let mut requests = stored.requests.clone();
            requests.remove(&user);
            requests.extend(state.map(|state| (user, state)));
            if self.store().swap_requests(room, &stored.requests, &requests).await.or_unavailable()? {
                let changed = vec![MetadataChange::Room { room, community: None }];
                self.shared().deps.invalidator.metadata_changed(changed).await;
                return Ok(());
            }
        }
        Err(busy())
    }
}
