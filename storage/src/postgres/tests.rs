//! The conformance suite on a real server, and tests specific to PostgreSQL.

mod faults;
mod opening;
mod plans;
mod rush;
mod standby;
mod tls;
mod upgrade;
mod way;

use std::sync::Arc;

use hubbub_protocol::ids::NodeId;
use sqlx::PgConnection;

use super::{
    PostgresConfig, PostgresStore,
    testing::{Database, lease},
};
pub(super) use crate::sql::testing::{EPOCH, ROOM, SHARD, messages};
use crate::{LogStore, Store};

async fn fresh() -> (Arc<dyn Store>, PgConnection) {
    let (url, guard) = lease().await;
    let store = PostgresStore::open(&url, PostgresConfig::default()).await.expect("a fresh store opens");
    (Arc::new(store), guard)
}

crate::conformance_tests!(fresh);

/// A store in which `SHARD` is activated.
async fn ours(config: PostgresConfig) -> (PostgresStore, Database) {
    let database = Database::fresh().await;
    let store = PostgresStore::open(&database.url, config).await.expect("a fresh store opens");
    store.activate(&[(SHARD, EPOCH)], NodeId(1)).await.expect("a write");
    (store, database)
}

async fn head(store: &PostgresStore) -> u64 {
    store.fences(&[SHARD]).await.expect("a read")[0].1.0
}
