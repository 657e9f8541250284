//! Scheduled messages. One is sent with its key and only then removed, so a crash in between cannot send it twice.
//! Permissions, slow mode and automod apply at the time of sending.

use futures_util::future::join_all;
use hubbub_actors::{Caller, answer::OrUnavailable, room::NewPost};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{MessageKey, UserId},
    limits::SCHEDULED_MAX,
    permissions::Permissions,
    rest::{ScheduleMessage, ScheduledMessage, Sent},
    text::Text,
};
use hubbub_storage::{jobs::SCHEDULED_MESSAGE, scheduled::Scheduled};

use super::{LEASE_MS, Personal};

/// The pause before a message whose room did not answer is tried again.
const RETRY_MS: u64 = 5_000;
/// How far back the log is searched for a message that went out while its author was editing it.
const EDIT_WINDOW_MS: i64 = 3_600_000;
/// How much earlier than its time another node may have dated a message.
const CLOCK_SKEW_MS: i64 = 120_000;

fn already_sent() -> Refusal {
    Refusal::new(
        ErrorCode::Conflict,
        "this message has already been sent: edit it in its room, or schedule a new one",
    )
}

impl Personal {
    /// The scheduled messages of `user`, earliest first.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn scheduled(&self, user: UserId) -> Result<Vec<ScheduledMessage>, Refusal> {
        let all = self.env.store.scheduled_messages(user).await.or_unavailable()?;
        let mut all: Vec<ScheduledMessage> = all.into_iter().map(|scheduled| scheduled.message).collect();
        all.sort_by_key(|message| (message.send_at, message.key));
        Ok(all)
    }

    /// The number of the user's other scheduled messages, unless the one with `key` is being sent.
    async fn count_others(&self, user: UserId, key: MessageKey) -> Result<usize, Refusal> {
        let all = self.env.store.scheduled_messages(user).await.or_unavailable()?;
        let now = self.env.now();
        let may_be_leased = |one: &Scheduled| {
            one.message.send_at <= now && one.due_at.is_some_and(|at| at <= now.plus_ms(LEASE_MS))
        };
        if all.iter().any(|one| one.message.key == key && may_be_leased(one)) {
            return Err(Refusal::new(
                ErrorCode::Conflict,
                "this message is being sent: edit or delete it in its room",
            ));
        }
        Ok(all.iter().filter(|one| one.message.key != key).count())
    }

    /// Schedules a message, or replaces the one with this key.
    ///
    /// # Errors
    /// `bad_request`, `empty`, `too_long`, `conflict`, `forbidden`, `not_found`, `not_member`, `unavailable`.
    pub async fn schedule(
        &self,
        user: UserId,
        key: MessageKey,
        request: ScheduleMessage,
    ) -> Result<ScheduledMessage, Refusal> {
        let ScheduleMessage { room, text, send_at } = request;
        if !self.access(user, room).await?.permissions.has(Permissions::SEND) {
            return Err(Refusal::forbidden("send here"));
        }
        let text = Text::parse(text)?.into_string();
        self.check_is_ahead("send_at", send_at)?;
        let since = self.env.now().plus_ms(-EDIT_WINDOW_MS);
        if self.env.store.find_key(room, user, key, since).await.or_unavailable()?.is_some() {
            return Err(already_sent());
        }
        let _lock = self.user_locks.lock(user).await;
        if self.count_others(user, key).await? >= SCHEDULED_MAX {
            return Err(Refusal::new(
                ErrorCode::Conflict,
                format!("you have scheduled {SCHEDULED_MAX} messages: delete some first"),
            ));
        }
        let scheduled = Scheduled {
            user,
            message: ScheduledMessage { key, room, text, send_at, failure: None },
            due_at: Some(send_at),
        };
        self.env.store.put_scheduled(&scheduled).await.or_unavailable()?;
        self.push_changed(user, "scheduled_changed");
        Ok(scheduled.message)
    }

    /// Deletes a scheduled message, if there is one with this key.
    ///
    /// # Errors
    /// `conflict` while it is being sent, `unavailable`.
    pub async fn unschedule(&self, user: UserId, key: MessageKey) -> Result<(), Refusal> {
        self.count_others(user, key).await?;
        self.env.store.delete_scheduled(user, key).await.or_unavailable()?;
        self.push_changed(user, "scheduled_changed");
        Ok(())
    }

    /// Sends what is due: in order within a room, and concurrently for different rooms. Returns how many it has tried.
    ///
    /// # Errors
    /// `unavailable`; what was not done is due again when its lease ends.
    pub async fn send_scheduled(&self) -> Result<usize, Refusal> {
        let mut due = self.env.store.lease_scheduled(self.lease()).await.or_unavailable()?;
        due.sort_by_key(|scheduled| (scheduled.message.room, scheduled.message.send_at, scheduled.message.key));
        let rooms = due.chunk_by(|one, other| one.message.room == other.message.room);
        let sending: Vec<_> = rooms.map(|of_room| self.send_in_order(of_room)).collect();
        join_all(sending).await.into_iter().collect::<Result<(), _>>().map(|()| due.len())
    }

    async fn send_in_order(&self, due: &[Scheduled]) -> Result<(), Refusal> {
        let store = &self.env.store;
        for scheduled in due {
            let Scheduled { user, message, .. } = scheduled;
            let sent = if self.metadata_cache.user(*user).await?.is_some_and(|account| !account.disabled) {
                let post = NewPost { retry: true, ..NewPost::of(message.key, message.text.clone()) };
                let sent = self.rooms.post(Caller::without_device(*user), message.room, post).await;
                // A duplicate dated before the scheduled time is an earlier version, not an earlier attempt.
                let is_earlier = |sent: &Sent| sent.repeat && sent.ts < message.send_at.plus_ms(-CLOCK_SKEW_MS);
                sent.and_then(|sent| if is_earlier(&sent) { Err(already_sent()) } else { Ok(sent) })
            } else {
                Err(Refusal::new(ErrorCode::Forbidden, "the account was disabled"))
            };
            let mut changed = scheduled.clone();
            // A refusal is the author's concern, and is shown to them.
            let meter = self.env.jobs.meter(SCHEDULED_MESSAGE);
            match &sent {
                Err(refusal) if matches!(refusal.code, ErrorCode::Unavailable | ErrorCode::Busy) => {
                    meter.failed(refusal)
                }
                _ => meter.done(1),
            }
            match sent {
                Ok(_) => store.delete_scheduled(*user, message.key).await,
                Err(refusal) if refusal.code.retryable() || refusal.code == ErrorCode::SlowMode => {
                    changed.due_at =
                        Some(self.env.now().plus_ms(refusal.retry_after_ms.unwrap_or(RETRY_MS).cast_signed()));
                    store.put_scheduled(&changed).await
                }
                Err(refusal) => {
                    (changed.due_at, changed.message.failure) = (None, Some(refusal.message));
                    store.put_scheduled(&changed).await
                }
            }
            .or_unavailable()?;
            self.push_changed(*user, "scheduled_changed");
        }
        Ok(())
    }
}
