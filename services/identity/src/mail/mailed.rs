//! Tracks which messages a member has been mailed. A timestamp is not enough: mentions reach the inbox with a
//! delay, and a digest may fail.

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{RoomId, Seq, UserId},
    time::Timestamp,
};
use hubbub_storage::{OrUnavailable as _, Store};
use serde::{Deserialize, Serialize};
use serde_json::json;

/// Attempts at an update that keeps losing a race.
const TRIES_MAX: usize = 20;

/// More than a digest chooses from. Beyond it the oldest are forgotten, and `since` moves past them.
const QUOTED_MAX: usize = 200;

/// A message, with the time at which it became relevant to the member.
pub(super) type Quoted = (Timestamp, RoomId, Seq);

/// One member's record, named by their id.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Mailed {
    /// Earlier messages are excluded from future digests.
    pub(super) since: Timestamp,
    /// The messages in digests that the server has accepted.
    quoted: Vec<Quoted>,
}

impl Mailed {
    /// The JSON is a stored format: fields may only be added, with defaults.
    fn decode(body: &str) -> Result<Self, Refusal> {
        serde_json::from_str(body)
            .map_err(|_| Refusal::new(ErrorCode::Internal, "a stored `mailed_messages` cannot be read"))
    }

    pub(super) async fn load(store: &dyn Store, user: UserId) -> Result<Option<Self>, Refusal> {
        store.mailed_messages(user).await.or_unavailable()?.as_deref().map(Self::decode).transpose()
    }

    /// Stores this record, unless `user` has one.
    pub(super) async fn create(&self, store: &dyn Store, user: UserId) -> Result<(), Refusal> {
        let body = json!(self).to_string();
        store.swap_mailed_messages(user, None, &body).await.or_unavailable().map(drop)
    }

    /// Atomically creates or changes the record of `user`.
    pub(super) async fn update(
        store: &dyn Store,
        user: UserId,
        change: impl Fn(&mut Self) + Send + Sync,
    ) -> Result<(), Refusal> {
        for _ in 0..TRIES_MAX {
            let before = store.mailed_messages(user).await.or_unavailable()?;
            let mut mailed = before.as_deref().map(Self::decode).transpose()?.unwrap_or_default();
            change(&mut mailed);
            let after = json!(mailed).to_string();
            if store.swap_mailed_messages(user, before.as_deref(), &after).await.or_unavailable()? {
                return Ok(());
            }
        }
        Err(Refusal::new(ErrorCode::Busy, "others change this at the same time"))
    }

    pub(super) const fn since(since: Timestamp) -> Self {
        Self { since, quoted: Vec::new() }
    }

    pub(super) fn is_due(&self, (time, room, seq): Quoted) -> bool {
        time >= self.since && !self.quoted.iter().any(|known| (known.1, known.2) == (room, seq))
    }

    pub(super) fn add(&mut self, quoted: impl Iterator<Item = Quoted>) {
        self.quoted.extend(quoted);
        self.quoted.sort_unstable();
        let excess = self.quoted.len().saturating_sub(QUOTED_MAX);
        if let Some((time, ..)) = self.quoted.drain(..excess).next_back() {
            self.since = self.since.max(time.plus_ms(1));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn evicted_message_is_not_mailed_again() {
        let message = |number: u32| (Timestamp(number.into()), RoomId::from_raw(1), Seq(number.into()));
        let mut mailed = Mailed::default();
        mailed.add((0..300).filter(|number| *number != 250).map(message));
        let due: Vec<u32> = (0..=300).filter(|number| mailed.is_due(message(*number))).collect();
        assert_eq!((due, mailed.quoted.len()), (vec![250, 300], QUOTED_MAX));
    }
}
