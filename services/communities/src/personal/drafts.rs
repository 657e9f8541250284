//! Drafts. The last write wins; each device decides whether a pushed draft may replace what it shows.

use hubbub_actors::answer::{OrUnavailable as _, unless_refused};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{RoomId, UserId},
    limits::DRAFTS_MAX,
    push::Push,
    rest::Draft,
    text::Text,
};

use super::Personal;

impl Personal {
    /// The drafts of `user` by room: those in rooms that the user can see, and the others.
    async fn drafts_by_access(
        &self,
        user: UserId,
        with_removed: bool,
    ) -> Result<(Vec<Draft>, Vec<Draft>), Refusal> {
        let (mut visible, mut hidden) = (Vec::new(), Vec::new());
        let stored = self.env.store.drafts(user).await.or_unavailable()?;
        for draft in stored.into_iter().filter(|draft| with_removed || !draft.text.is_empty()) {
            match unless_refused(self.access(user, draft.room).await)? {
                Some(_) => visible.push(draft),
                None => hidden.push(draft),
            }
        }
        Ok((visible, hidden))
    }

    /// The drafts of `user` in the rooms that the user can see, by room. A removed one has an empty text.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn drafts(&self, user: UserId, with_removed: bool) -> Result<Vec<Draft>, Refusal> {
        Ok(self.drafts_by_access(user, with_removed).await?.0)
    }

    /// Saves a draft, or removes it if `text` is blank.
    ///
    /// # Errors
    /// `bad_request`, `too_long`, `conflict` past the limit, `not_found`, `not_member`, `unavailable`.
    pub async fn save_draft(&self, user: UserId, room: RoomId, text: String) -> Result<Draft, Refusal> {
        self.access(user, room).await?;
        self.store_draft(user, room, Text::parse_caption(text)?.into_string()).await
    }

    /// Removes a draft, which needs no access to its room.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn delete_draft(&self, user: UserId, room: RoomId) -> Result<(), Refusal> {
        self.store_draft(user, room, String::new()).await.map(drop)
    }

    async fn store_draft(&self, user: UserId, room: RoomId, text: String) -> Result<Draft, Refusal> {
        // Keeps the pushes in the order of the writes.
        let _lock = self.user_locks.lock(user).await;
        let (store, updated_at) = (&self.env.store, self.env.now());
        let draft = Draft { room, text: text.clone(), updated_at };
        if text.is_empty() {
            store.delete_draft(user, room, updated_at).await.or_unavailable()?;
        } else if !store.put_draft(user, &draft, DRAFTS_MAX).await.or_unavailable()? {
            // The user cannot reach these to clear them.
            for hidden in self.drafts_by_access(user, false).await?.1 {
                store.delete_draft(user, hidden.room, updated_at).await.or_unavailable()?;
            }
            if !store.put_draft(user, &draft, DRAFTS_MAX).await.or_unavailable()? {
                let message = format!("you have {DRAFTS_MAX} drafts: send or delete some first");
                return Err(Refusal::new(ErrorCode::Conflict, message));
            }
        }
        self.notifier.push(&[user], &Push::Draft { room, text, updated_at }, None);
        Ok(draft)
    }
}
