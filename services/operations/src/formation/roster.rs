//! The nodes that are expected to run, so that one which vanishes is still missed after its membership has ended.
//!
//! Each node with `cluster.secret` signs on while it runs, and signs off when it is stopped. The record outlives a
//! cluster that is replaced, and changes only by compare-and-swap.
//!
//! # Invariants
//!
//! * A new member takes the place of at most one absent node.
//! * A running node whose entry was taken or lost signs on again within a second.

use std::{fmt, sync::atomic::Ordering, time::Duration};

use hubbub_base::{clock::SystemClock, config::StoreConfig, failure::Failure, store::record::Record};
use hubbub_cluster::control::MemberState;
use hubbub_protocol::{ids::NodeId, ports::Clock as _, time::Timestamp};
use hubbub_storage::{Store, StoreError};
use serde::{Deserialize, Serialize};
use tokio::time::timeout;

use super::directory::Stored;
use crate::{member::Member, records, store_cluster};

const RECORD: Record<Vec<Entry>> =
    Record::new(records::ROSTER, "nodes that have vanished until now are then no longer reported");
/// Attempts at a change while other nodes change the record too.
const TRIES_MAX: u32 = 20;
/// How long a report or a stopping node waits for the database.
const TIMEOUT: Duration = Duration::from_secs(2);
/// A newcomer this soon after an orderly stop is part of a rolling replacement, and must not hide a vanished node.
const ROLLING_MS: u64 = 30_000;

/// A node that has run. Newcomers reuse entries, so there are only as many as nodes have run at once in each region.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    cluster: u128,
    region: String,
    /// Its number, which a member may have too if the cluster was replaced since.
    pub node: NodeId,
    pub name: String,
    /// Its advertised address.
    pub address: String,
    /// When it stopped, or was first missed.
    pub absent_since: Option<Timestamp>,
    is_stopped: bool,
}

impl Entry {
    fn is(&self, cluster: u128, node: NodeId) -> bool {
        (self.cluster, self.node) == (cluster, node)
    }

    /// False for the nodes of a region that waits.
    fn belongs_with(&self, cluster: u128, region: &str) -> bool {
        self.cluster == cluster || self.region == region
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "node {} `{}` at {} has vanished without an orderly stop", self.node, self.name, self.address)?;
        self.absent_since.map_or(Ok(()), |since| write!(f, " (missing since {since})"))
    }
}

/// Puts `own` in its earlier place, or else in that of a node which was just stopped, or else has left last.
fn sign_on(roster: &mut Vec<Entry>, own: Entry, now: Timestamp, is_running: impl Fn(&Entry) -> bool) {
    let is_own = |entry: &Entry| entry.is(own.cluster, own.node);
    let place = roster
        .iter_mut()
        .filter(|entry| is_own(entry) || (entry.belongs_with(own.cluster, &own.region) && !is_running(entry)))
        .max_by_key(|entry| {
            let left = entry.absent_since.unwrap_or(Timestamp(i64::MAX));
            let is_rolling = entry.is_stopped && now.ms_since(left) < ROLLING_MS;
            (is_own(entry), entry.address == own.address, entry.name == own.name, is_rolling, left)
        });
    match place {
        Some(place) => *place = own,
        None => roster.push(own),
    }
}

/// Applies `edit` to the record. Returns whether that changed it.
async fn change(store: &dyn Store, edit: impl Fn(&mut Vec<Entry>)) -> Result<bool, StoreError> {
    for _ in 0..TRIES_MAX {
        let bytes = store.secret(records::ROSTER).await?;
        let before = RECORD.decode(bytes.as_deref())?.unwrap_or_default();
        let mut roster = before.clone();
        edit(&mut roster);
        if roster == before {
            return Ok(false);
        }
        if store.swap_secret(records::ROSTER, bytes.as_deref(), &RECORD.encode(&roster)).await? {
            return Ok(true);
        }
    }
    Err(StoreError::Write { what: "the roster", source: "other nodes keep changing it: try again".into() })
}

/// Signs `member` on; the leader also notes who is absent. `departed` are those that the cluster removes by itself.
pub(super) async fn keep_up(store: &dyn Store, member: &Member, departed: &[NodeId]) -> Result<(), StoreError> {
    let (cluster, node) = (member.membership.cluster, member.membership.node);
    let edit = |roster: &mut Vec<Entry>| {
        let map = member.cluster.map();
        let known = |entry: &Entry| map.members.get(&entry.node).filter(|_| entry.cluster == cluster);
        let is_running = |entry: &Entry| known(entry).is_some_and(|known| known.state != MemberState::Down);
        if let Some(own) = map.members.get(&node).filter(|own| !own.leaving) {
            let own = Entry {
                cluster,
                region: member.membership.region.clone(),
                node,
                name: own.about.name.clone(),
                address: own.about.addresses.first().cloned().unwrap_or_default(),
                absent_since: None,
                is_stopped: false,
            };
            sign_on(roster, own, SystemClock.now(), is_running);
        }
        if member.cluster.is_leader() {
            for entry in roster.iter_mut().filter(|entry| !is_running(entry)) {
                // A node that was stopped while the database was away has told only the cluster.
                let has_left = known(entry).is_some_and(|known| known.leaving) && !departed.contains(&entry.node);
                entry.is_stopped |= has_left;
                entry.absent_since.get_or_insert_with(|| SystemClock.now());
            }
        }
        let vanished = roster.iter().filter(|entry| has_vanished(entry, member)).count();
        member.vanished.store(vanished as u64, Ordering::Relaxed);
    };
    change(store, edit).await.map(drop)
}

/// Signs `member` on before it reports ready, so that its predecessor is no longer missed and it would be.
pub async fn sign_on_at_start(store: &dyn Store, member: &Member) {
    let write = async {
        let directory = Stored::read(store).await?.directory;
        let departed = directory.as_ref().map(|directory| directory.departed.as_slice());
        keep_up(store, member, departed.unwrap_or_default()).await.map_err(Failure::from)
    };
    if !matches!(timeout(TIMEOUT, Box::pin(write)).await, Ok(Ok(()))) {
        tracing::warn!("cannot record that this node is running; retrying");
    }
}

/// Records that `member` stops in an orderly way. Its upkeep must have ended.
pub async fn sign_off(member: &Member, database: &StoreConfig) {
    let (cluster, node) = (member.membership.cluster, member.membership.node);
    let edit = |roster: &mut Vec<Entry>| {
        for own in roster.iter_mut().filter(|entry| entry.is(cluster, node)) {
            (own.is_stopped, own.absent_since) = (true, Some(SystemClock.now()));
        }
    };
    let write = async {
        let store = store_cluster::open_database(database).await?;
        let written = change(&*store, edit).await;
        store.close().await;
        written.map_err(Failure::from)
    };
    if !matches!(timeout(TIMEOUT, Box::pin(write)).await, Ok(Ok(_))) {
        tracing::warn!("cannot record this stop: if the node is reported as vanished, run `hubbub node dismiss`");
    }
}

fn has_vanished(entry: &Entry, seen_by: &Member) -> bool {
    let own = &seen_by.membership;
    let is_member = entry.cluster == own.cluster && !seen_by.cluster.map().revoked.contains(&entry.node);
    !is_member && !entry.is_stopped && entry.belongs_with(own.cluster, &own.region)
}

/// The former members that were not stopped, and have been neither replaced nor dismissed.
///
/// # Errors
/// [`StoreError`].
pub async fn vanished(store: &dyn Store, member: &Member) -> Result<Vec<Entry>, StoreError> {
    let read = timeout(TIMEOUT, RECORD.read(store)).await;
    let roster = read.map_err(|late| StoreError::Read { what: "the roster", source: late.into() })??;
    Ok(roster.into_iter().flatten().filter(|entry| has_vanished(entry, member)).collect())
}

/// Stops reporting the vanished `node`. Returns whether there was one.
///
/// # Errors
/// [`StoreError`].
pub async fn dismiss(store: &dyn Store, member: &Member, node: NodeId) -> Result<bool, StoreError> {
    change(store, |roster| roster.retain(|entry| entry.node != node || !has_vanished(entry, member))).await
}

/// Stops expecting `node`, which an operator removes from the cluster. A removal must work without the database.
pub async fn forget(store: &dyn Store, member: &Member, node: NodeId) {
    let write = change(store, |roster| roster.retain(|entry| !entry.is(member.membership.cluster, node)));
    if !matches!(timeout(TIMEOUT, write).await, Ok(Ok(_))) {
        tracing::warn!(
            "cannot record a removal: if node {node} is reported as vanished, run `hubbub node dismiss`"
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(node: u64, name: &str, absent_since: Option<i64>) -> Entry {
        Entry {
            cluster: 1,
            region: "east".to_owned(),
            node: NodeId(node),
            name: name.to_owned(),
            address: format!("{name}:7400"),
            absent_since: absent_since.map(Timestamp),
            is_stopped: false,
        }
    }

    /// The numbers after `own` has signed on where `a` runs, `b` was stopped, and then `c` vanished.
    fn after(own: Entry) -> Vec<u64> {
        at(Timestamp(60_000), own)
    }

    fn at(now: Timestamp, own: Entry) -> Vec<u64> {
        let stopped = Entry { is_stopped: true, ..entry(2, "b", Some(10)) };
        let mut roster = vec![entry(1, "a", None), stopped, entry(3, "c", Some(20))];
        sign_on(&mut roster, own, now, |entry| entry.absent_since.is_none());
        roster.iter().map(|entry| entry.node.0).collect()
    }

    #[test]
    fn returning_node_replaces_only_itself() {
        assert_eq!(after(entry(1, "a", None)), [1, 2, 3]);
        assert_eq!(after(entry(9, "b", None)), [1, 9, 3]);
        assert_eq!(after(Entry { cluster: 2, ..entry(9, "b", None) }), [1, 9, 3]);
    }

    #[test]
    fn newcomer_replaces_last_absentee_of_its_region() {
        assert_eq!(after(entry(9, "d", None)), [1, 2, 9]);
        assert_eq!(at(Timestamp(30), entry(9, "d", None)), [1, 9, 3], "a rolling replacement");
        assert_eq!(after(Entry { cluster: 2, region: "west".to_owned(), ..entry(9, "d", None) }), [1, 2, 3, 9]);
    }
}
