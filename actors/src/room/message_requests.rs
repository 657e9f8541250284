//! Message requests: a stranger's conversation sends no notifications until its recipient accepts it.
//!
//! No event reports an answer, so the sender cannot tell a declined request from an unread one.

use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, UserId},
    permissions::Permissions,
};
use hubbub_storage::metadata::RequestState;

use super::Rooms;
use crate::{
    answer::{OrUnavailable as _, busy},
    peers::MetadataChange,
};

/// Attempts at a change while other people of a group answer too.
const ATTEMPTS_MAX: usize = 10;

impl Rooms {
    /// Whether `sender` is a stranger to `recipient`: they share no conversation that the recipient has accepted, and
    /// the sender moderates none of the recipient's communities. Bots neither send requests nor get them.
    pub async fn is_stranger(&self, sender: UserId, recipient: UserId) -> Result<bool, Refusal> {
        let metadata_cache = self.metadata_cache();
        for user in [sender, recipient] {
            if metadata_cache.user(user).await?.is_some_and(|account| account.bot) {
                return Ok(false);
            }
        }
        for community in metadata_cache.communities_of(recipient).await? {
            // Anyone can create a community, but the recipient has chosen to be in this one.
            let permissions = metadata_cache.permissions(sender, community.id).await?;
            if [Permissions::TIMEOUT, Permissions::KICK, Permissions::BAN]
                .into_iter()
                .any(|one| permissions.has(one))
            {
                return Ok(false);
            }
        }
        let (of_sender, rooms) =
            (metadata_cache.own_room_ids(sender).await?, metadata_cache.own_rooms(recipient).await?);
        let mut shared =
            rooms.iter().filter(|room| room.community.is_none() && of_sender.binary_search(&room.id).is_ok());
        Ok(shared.all(|room| room.is_request_to(recipient)))
    }

    /// Accepts or declines a conversation that is a request to `user`; any other stays as it is.
    ///
    /// # Errors
    /// `not_found`, `not_member`, `busy`, `unavailable`.
    pub async fn answer_request(&self, user: UserId, room: RoomId, accept: bool) -> Result<(), Refusal> {
        if !self.metadata_cache().access(user, room).await?.room.is_request_to(user) {
            return Ok(());
        }
        self.set_request(user, room, (!accept).then_some(RequestState::Declined)).await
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
