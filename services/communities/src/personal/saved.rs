//! Saved messages and their reminders. Only a reference is saved, so edits and deletions show.

use std::cmp::Reverse;

use hubbub_actors::{
    Caller,
    answer::{OrUnavailable, unless_refused},
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{RoomId, Seq, UserId},
    limits::SAVED_MAX,
    message::Message,
    notification::Cause,
    push::Push,
    rest::SavedMessage,
    time::Timestamp,
};
use hubbub_storage::{
    inbox::{Decisions, Notification},
    jobs::REMINDER,
    saved::Saved,
};

use super::Personal;

/// The order of saved messages.
type SavedPlace = (Timestamp, RoomId, Seq);

impl Personal {
    /// Up to `limit` of the caller's saved messages, newest first, from below `before`.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn saved(
        &self,
        caller: Caller,
        before: Option<SavedPlace>,
        limit: usize,
    ) -> Result<Vec<SavedMessage>, Refusal> {
        let place = |saved: &Saved| (saved.saved_at, saved.room, saved.seq);
        let mut all = self.env.store.saved_messages(caller.user).await.or_unavailable()?;
        all.retain(|saved| before.is_none_or(|before| place(saved) < before));
        all.sort_by_key(|saved| Reverse(place(saved)));
        let mut page = Vec::new();
        for Saved { room, seq, saved_at, remind_at, .. } in all.into_iter().take(limit) {
            let message = unless_refused(self.rooms.message_after_moves(caller, room, seq).await)?;
            page.push(SavedMessage { room, seq, saved_at, remind_at, message });
        }
        Ok(page)
    }

    /// Saves a message that the caller can read, or changes its reminder.
    ///
    /// # Errors
    /// The refusals of `history`; `bad_request`, `conflict`.
    pub async fn save(
        &self,
        caller: Caller,
        room: RoomId,
        seq: Seq,
        remind_at: Option<Timestamp>,
    ) -> Result<(), Refusal> {
        let Message { room, seq, deleted, .. } = self.rooms.message_after_moves(caller, room, seq).await?;
        if deleted {
            return Err(Refusal::not_found("message"));
        }
        remind_at.map(|at| self.check_is_ahead("remind_at", at)).transpose()?;
        let (user, _lock) = (caller.user, self.user_locks.lock(caller.user).await);
        let all = self.env.store.saved_messages(user).await.or_unavailable()?;
        if all.iter().filter(|saved| (saved.room, saved.seq) != (room, seq)).count() as u64 >= SAVED_MAX {
            return Err(Refusal::new(
                ErrorCode::Conflict,
                format!("you have saved {SAVED_MAX} messages: remove some first"),
            ));
        }
        self.env
            .store
            .put_saved(Saved { user, room, seq, saved_at: self.env.now(), remind_at })
            .await
            .or_unavailable()?;
        self.push_changed(user, "saved_changed");
        Ok(())
    }

    /// Removes a saved message, if it is saved. Any place that it has had names it.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn unsave(&self, user: UserId, room: RoomId, seq: Seq) -> Result<(), Refusal> {
        self.env.store.delete_saved(user, room, seq).await.or_unavailable()?;
        let (now, _) = self.rooms.locate(room, seq).await?;
        if (now.room, now.seq) != (room, seq) {
            self.env.store.delete_saved(user, now.room, now.seq).await.or_unavailable()?;
        }
        self.push_changed(user, "saved_changed");
        Ok(())
    }

    /// Gives the reminders that are due, on open pages and by Web Push. The user chose the time, so neither levels nor
    /// quiet hours apply. Returns how many.
    ///
    /// # Errors
    /// `unavailable`; what was not done is due again when its lease ends.
    pub async fn remind(&self) -> Result<usize, Refusal> {
        let (store, now) = (&self.env.store, self.env.now());
        let due = store.lease_reminders(self.lease()).await.or_unavailable()?;
        for saved in due.iter().copied() {
            let Saved { user, room, seq, .. } = saved;
            let message = self.rooms.message_after_moves(Caller::without_device(user), room, seq).await;
            let (room, seq) = unless_refused(message)?.map_or((room, seq), |message| (message.room, message.seq));
            let reminder = Notification {
                recipient: user,
                room,
                seq,
                cause: Cause::Reminder,
                event_seq: seq,
                by: user,
                ts: now,
                push_at: Some(now),
            };
            store
                .record_decisions(&Decisions { added: vec![reminder], ..Decisions::default() })
                .await
                .or_unavailable()?;
            store.finish_reminder(saved).await.or_unavailable()?;
            self.notifier.push(&[user], &Push::Reminder { room, seq }, None);
        }
        self.env.jobs.meter(REMINDER).done(due.len());
        Ok(due.len())
    }
}
