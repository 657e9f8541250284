//! Blocking a user.
//!
//! A blocked user cannot start a conversation with the blocker, add them to a group or notify them. In a conversation
//! of the two both can only read. Clients hide the blocked user's messages in rooms.

use hubbub_actors::{Caller, answer::OrUnavailable as _, peers::MetadataChange};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{RoomId, UserId},
    push::Push,
    rest,
};
use serde_json::{Map, Value};

use super::Conversations;

/// Users that one user may block; clients read the whole list at sign-in.
const BLOCKS_MAX: usize = 1_000;

impl Conversations {
    /// Up to `limit` users whom the caller has blocked, by id after `after`.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn blocks(
        &self,
        caller: Caller,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<rest::User>, Refusal> {
        let store = &self.shared.env.store;
        let blocked = store.blocked_by(caller.user, after, limit).await.or_unavailable()?;
        self.shared.metadata_cache.user_briefs(caller.user, &blocked).await
    }

    /// Blocks or unblocks a user.
    ///
    /// # Errors
    /// `bad_request` for oneself, `conflict` past the limit, `not_found`, `unavailable`.
    pub async fn set_block(&self, caller: Caller, other: UserId, is_blocked: bool) -> Result<(), Refusal> {
        let (store, user) = (&self.shared.env.store, caller.user);
        if other == user {
            return Err(Refusal::field("user", "you cannot block yourself"));
        }
        self.shared.metadata_cache.user(other).await?.ok_or_else(|| Refusal::not_found("user"))?;
        let _lock = self.shared.user_locks.lock(user).await;
        let blocked = store.blocked_by(user, None, BLOCKS_MAX).await.or_unavailable()?;
        if is_blocked && blocked.len() >= BLOCKS_MAX && !blocked.contains(&other) {
            return Err(Refusal::new(
                ErrorCode::Conflict,
                format!("you can block at most {BLOCKS_MAX} people: unblock one first"),
            ));
        }
        let known = self.shared_conversations(user, other).await?;
        store.set_block(user, other, is_blocked).await.or_unavailable()?;
        let signal = |name: &str, value: Value| Push::User { changed: Map::from_iter([(name.to_owned(), value)]) };
        // Read again, since a conversation may have begun meanwhile.
        let rooms = self.shared_conversations(user, other).await.unwrap_or(known);
        if !rooms.is_empty() {
            let changes = rooms.iter().map(|&room| MetadataChange::Room { room, community: None }).collect();
            self.shared.invalidator.metadata_changed(changes).await;
        }
        for room in rooms {
            self.shared.notifier.push(&[user, other], &signal("conversation", room.to_string().into()), None);
        }
        self.shared.notifier.push(&[user], &signal("blocks_changed", true.into()), None);
        Ok(())
    }

    /// The conversations that have only these two people.
    async fn shared_conversations(&self, user: UserId, other: UserId) -> Result<Vec<RoomId>, Refusal> {
        let store = &self.shared.env.store;
        let own = store.own_rooms(user).await.or_unavailable()?;
        let own: Vec<RoomId> = own.iter().filter(|room| room.community.is_none()).map(|room| room.id).collect();
        let mut rooms = store.participants(&own).await.or_unavailable()?;
        rooms.retain(|_, people| people.len() == 2 && people.contains(&other));
        Ok(rooms.into_keys().collect())
    }
}
