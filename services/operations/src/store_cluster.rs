//! Binds a store to one cluster for the store's lifetime.
//!
//! The cluster's number is kept in the store itself. `init` writes it once, `join` joins only that cluster, and
//! every `serve` checks it first. Two clusters on one database would endlessly take rooms from each other, and a
//! member on an empty database would serve rooms that no other node has.
//!
//! # Invariants
//!
//! * The number is written once: if two clusters are founded on one store at the same time, one is refused.
//! * A store changes cluster only through [`claim`] with the old cluster's id, typed by an operator who knows that
//!   the old cluster is gone; or when a cluster that formed by itself is replaced ([`formation`](crate::formation)).
//! * No cluster is founded on a store while a node is connected to it.
//!
//! # Failure
//!
//! One sentence with the remedy; the store is unchanged.

use std::{sync::Arc, time::Duration};

use hubbub_base::{
    config::{StoreConfig, urls},
    failure::Failure,
    store,
};
use hubbub_cluster::{identity::ClusterId, join::cluster_id};
use hubbub_protocol::ids::NodeId;
use hubbub_storage::{PostgresConfig, PostgresStore, Store};
use sha2::{Digest as _, Sha256};
use tokio::time::Instant;

use crate::{membership::Membership, records};

/// The key under which the number is stored.
pub const NAME: &str = "cluster";
/// The prefix of the data that is hashed to derive a cluster's number.
const CONTEXT: &[u8] = b"hubbub cluster 1";
/// How long the server may go on listing the sessions of a node that has just stopped.
const DISCONNECT_TIMEOUT: Duration = Duration::from_secs(2);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Opens the configured database for this module's functions, which work on any schema and so upgrade none.
///
/// # Errors
/// A sentence with the remedy.
pub async fn open_database(config: &StoreConfig) -> Result<Arc<dyn Store>, Failure> {
    let connections = PostgresConfig { lanes: 1, readers: 1, writers: 1 };
    Ok(PostgresStore::open_without_upgrade(&store::database_url(config)?, connections).await?.shared())
}

/// Runs [`check`] on a separate connection.
///
/// # Errors
/// As [`open_database`] and [`check`].
pub async fn check_database(config: &StoreConfig, membership: Option<&Membership>) -> Result<(), Failure> {
    let store = open_database(config).await?;
    let checked = check(&*store, &config.url, membership).await;
    store.close().await;
    checked
}

/// Refuses to found a cluster on a database that a node is using: that node is not a member, so it could not
/// restart. A database that belongs to a cluster other than `instead_of` is left to [`claim`], whose error is more
/// specific.
///
/// # Errors
/// [`Failure::Conflict`], or the database cannot be read.
pub async fn ensure_unused(config: &StoreConfig, instead_of: Option<&ClusterId>) -> Result<(), Failure> {
    let url = store::database_url(config)?;
    let mut nodes = PostgresStore::connected_nodes(&url).await?;
    if nodes.is_empty() {
        return Ok(());
    }
    let store = open_database(config).await?;
    let cluster = of(&*store).await;
    store.close().await;
    if cluster?.is_some_and(|cluster| Some(&cluster_id(cluster)) != instead_of) {
        return Ok(());
    }
    let deadline = Instant::now() + DISCONNECT_TIMEOUT;
    while !nodes.is_empty() {
        if Instant::now() >= deadline {
            let remedy = match instead_of {
                Some(cluster) => format!("stop every node of {cluster} first"),
                None => {
                    "stop it first, then run `hubbub init` as its user, with its --data-dir and --config".to_owned()
                }
            };
            return Err(Failure::Conflict(format!(
                "{url} is in use by a running node (connected from {}): {remedy}",
                nodes.join(", ")
            )));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
        nodes = PostgresStore::connected_nodes(&url).await?;
    }
    Ok(())
}

/// The number of the cluster founded in the data directory `data_dir`. It is deterministic, so that an interrupted
/// `init` can be repeated there.
#[must_use]
pub fn number(data_dir: u128) -> u128 {
    let hash = Sha256::new().chain_update(CONTEXT).chain_update(data_dir.to_be_bytes()).finalize();
    hash.iter().take(16).fold(0, |number, byte| number << 8 | u128::from(*byte))
}

/// The cluster that `store` belongs to.
///
/// # Errors
/// The store cannot be read.
pub async fn of(store: &dyn Store) -> Result<Option<u128>, Failure> {
    let advice = "stop all nodes first, and found the cluster again afterwards, which keeps its data";
    Ok(store::record::read_bytes(store, NAME, advice).await?.map(u128::from_be_bytes))
}

/// Assigns `store`, at `url`, to `cluster`. The store must belong to no cluster, or to `instead_of`.
///
/// # Errors
/// [`Failure::Conflict`]: it belongs to another cluster.
pub async fn claim(
    store: &dyn Store,
    url: &str,
    cluster: u128,
    instead_of: Option<&ClusterId>,
) -> Result<(), Failure> {
    if let Some(now) = of(store).await?
        && Some(&cluster_id(now)) == instead_of
    {
        store.delete_secret(records::DIRECTORY).await?;
        store.delete_secret(records::ROSTER).await?;
        store.delete_secret(NAME).await?;
    }
    let stored = store.secret_or(NAME, &cluster.to_be_bytes()).await?;
    if stored == cluster.to_be_bytes() {
        return Ok(());
    }
    let other = <[u8; 16]>::try_from(stored).map_or(0, u128::from_be_bytes);
    let (url, other) = (urls::display_url(url), cluster_id(other));
    Err(Failure::Conflict(format!(
        "{url} belongs to the cluster {other} already, and a database is one cluster's: add this node to that cluster \
         with `hubbub join`, or set `store.url` to a database of its own; only if every node of {other} is gone for \
         good, found its successor with `hubbub init --instead-of {other}`"
    )))
}

/// The cluster that a node using `store`, at `url`, can join.
///
/// # Errors
/// [`Failure::Conflict`]: there is none.
pub async fn to_join(store: &dyn Store, url: &str) -> Result<ClusterId, Failure> {
    of(store).await?.map(cluster_id).ok_or_else(|| Failure::Conflict(no_cluster(url)))
}

/// Checks that a node with this `membership`, or with none, may serve from `store`, at `url`.
///
/// # Errors
/// [`Failure::Conflict`].
pub async fn check(store: &dyn Store, url: &str, membership: Option<&Membership>) -> Result<(), Failure> {
    let display = urls::display_url(url);
    let sentence = match (of(store).await?.map(cluster_id), membership) {
        (None, None) => return Ok(()),
        (Some(owner), Some(member)) if owner == member.cluster_id => return Ok(()),
        (None, Some(_)) => no_cluster(url),
        (Some(owner), Some(Membership { node, cluster_id, .. })) => other(&display, &owner, *node, cluster_id),
        (Some(owner), None) => format!(
            "{display} belongs to the cluster {owner}, and this node is no member of it: add it with `hubbub join` or \
             the cluster's `cluster.secret`, or set `store.url` to a database of its own"
        ),
    };
    Err(Failure::Conflict(sentence))
}

fn other(display: &str, owner: &ClusterId, node: NodeId, own: &ClusterId) -> String {
    format!(
        "{display} belongs to the cluster {owner}, and this is node {node} of the cluster {own}: set `store.url` to the \
         database that the other members have; if {owner} took its place, join that one with an empty --data-dir"
    )
}

fn no_cluster(url: &str) -> String {
    let display = urls::display_url(url);
    format!(
        "{display} is the database of no cluster: set `store.url` to the one that the other members have; a new cluster \
         begins with `hubbub init` in an empty --data-dir"
    )
}

#[cfg(test)]
mod tests {
    use hubbub_storage::MemStore;

    use super::*;

    /// Regression: it was read as absent, so a node outside the cluster could serve from the store.
    #[tokio::test]
    async fn damaged_cluster_number_is_an_error() {
        let store: &dyn Store = &MemStore::new();
        store.put_secret(NAME, &[1, 2, 3]).await.expect("a write");
        assert!(matches!(check(store, "postgres://db/chat", None).await, Err(Failure::Damaged(_))));
    }
}
