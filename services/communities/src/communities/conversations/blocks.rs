//! Blocking a user.
//!
//! A blocked user cannot start a conversation with the blocker, add them to a group or notify them. In their direct
//! conversation both can only read. Clients hide the blocked user's messages in rooms.

use hubbub_actors::{Caller, answer::OrUnavailable as _, peers::MetadataChange};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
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
        let known = store.dm_of(user, other).await.or_unavailable()?;
        store.set_block(user, other, is_blocked).await.or_unavailable()?;
        let signal = |name: &str, value: Value| Push::User { changed: Map::from_iter([(name.to_owned(), value)]) };
        // Read again, since the conversation may have begun meanwhile.
        if let Some(room) = store.dm_of(user, other).await.unwrap_or(known) {
            self.shared
                .invalidator
                .metadata_changed(vec![MetadataChange::Room { room: room.id, community: None }])
                .await;
            self.shared.notifier.push(&[user, other], &signal("conversation", room.id.to_string().into()), None);
        }
        self.shared.notifier.push(&[user], &signal("blocks_changed", true.into()), None);
        Ok(())
    }
}
