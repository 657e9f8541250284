//! The small JSON documents that nodes share through the store's named secrets.

use hubbub_storage::{Store, StoreError};
use serde::{Serialize, de::DeserializeOwned};

/// Which members a cluster has that formed by itself; see [`formation`](crate::formation).
pub const DIRECTORY: &str = "cluster-directory";
/// The lineage of the store when a node last found it whole; see [`continuity`](crate::continuity).
pub const LINEAGE: &str = "lineage";
/// The last rollback that a node has noticed.
pub const ROLLBACK: &str = "rollback";
/// Which region is active; see [`regions`](crate::regions).
pub const REGION: &str = "region";

pub(crate) fn encode(record: &impl Serialize) -> Vec<u8> {
    serde_json::to_vec(record).expect("a record is plain data")
}

/// A record that cannot be read counts as absent.
pub(crate) fn decode<T: DeserializeOwned>(bytes: Option<&[u8]>) -> Option<T> {
    serde_json::from_slice(bytes?).ok()
}

pub(crate) async fn read<T: DeserializeOwned>(store: &dyn Store, name: &str) -> Result<Option<T>, StoreError> {
    Ok(decode(store.secret(name).await?.as_deref()))
}
