//! The record of the running drill and of the last pass, which all nodes share through the store.

use hubbub_base::store::record;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{CommunityId, NodeId, RoomId, UserId},
    time::Timestamp,
};
use hubbub_storage::{OrUnavailable as _, Store};
use serde::{Deserialize, Serialize};

const NAME: &str = "drill";
const RECORD: record::Record<Record> =
    record::Record::new(NAME, "if a drill was interrupted, delete its community and undrain its node yourself");
/// Compare-and-swap attempts before the caller gets `busy`.
const ATTEMPTS_MAX: usize = 8;

#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Record {
    pub(super) passed_at: Option<Timestamp>,
    pub(super) running: Option<Running>,
}

/// All that has to be undone after a drill.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Running {
    pub(super) community: CommunityId,
    pub(super) key_hash: String,
    pub(super) owner: UserId,
    pub(super) guest: UserId,
    pub(super) talkers: Vec<UserId>,
    pub(super) rooms: [RoomId; 2],
    pub(super) private_room: RoomId,
    pub(super) may_disrupt: bool,
    pub(super) drained: Option<NodeId>,
    /// Incremented only when a step begins, since a step may keep running after its drill is killed.
    pub(super) version: u64,
    pub(super) is_ending: bool,
}

impl Record {
    fn decode(bytes: Option<&[u8]>) -> Result<Self, Refusal> {
        let record = RECORD.decode(bytes).or_unavailable()?;
        Ok(record.unwrap_or_default())
    }

    pub(super) async fn read(store: &dyn Store) -> Result<Self, Refusal> {
        Self::decode(store.secret(NAME).await.or_unavailable()?.as_deref())
    }

    /// Changes the record atomically, unless `change` refuses.
    pub(super) async fn change<T>(
        store: &dyn Store,
        change: impl Fn(&mut Self) -> Result<T, Refusal>,
    ) -> Result<T, Refusal> {
        for _ in 0..ATTEMPTS_MAX {
            let before = store.secret(NAME).await.or_unavailable()?;
            let mut record = Self::decode(before.as_deref())?;
            let result = change(&mut record)?;
            let after = RECORD.encode(&record);
            if store.swap_secret(NAME, before.as_deref(), &after).await.or_unavailable()? {
                return Ok(result);
            }
        }
        Err(Refusal::new(ErrorCode::Busy, "the drill has too many steps at once"))
    }
}

impl Running {
    /// Changes the drill `id`, and returns it.
    pub(super) async fn change(
        store: &dyn Store,
        id: CommunityId,
        change: impl Fn(&mut Self),
    ) -> Result<Self, Refusal> {
        Record::change(store, |record| {
            let running = record.running.as_mut().filter(|running| running.community == id);
            let running = running.ok_or_else(|| Refusal::not_found("drill"))?;
            change(running);
            Ok(running.clone())
        })
        .await
    }

    pub(super) fn users(&self) -> Vec<UserId> {
        [&[self.owner, self.guest], self.talkers.as_slice()].concat()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// It read as empty, so an interrupted drill was never undone.
    #[test]
    fn damaged_record_is_an_error() {
        assert!(Record::decode(None).is_ok());
        assert!(Record::decode(Some(b"{")).is_err());
    }
}
