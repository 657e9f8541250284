//! The status that a node reports to operators: counters, queues and resource usage.
//!
//! Nodes exchange it as JSON, so that a release can add fields. Fields that an older node omits read as 0.

use std::{fs, sync::Arc};

use hubbub_protocol::time::Timestamp;
use serde::{Deserialize, Serialize};

use crate::{
    drill_state::ClientListener,
    state::{App, AppState},
};

/// The length of a Linux clock tick (`USER_HZ` is 100).
const TICK_MS: u64 = 10;

/// A node's self-reported status. Counters start at 0 with the process.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = Standing))]
#[serde(default)]
pub struct NodeStatus {
    /// Its version.
    pub version: String,
    /// The time of the report, by the node's clock.
    pub at: Timestamp,
    /// Uptime in milliseconds; 0 if an older release does not report it.
    pub up_ms: u64,
    /// How many shards it owns.
    pub shards: u32,
    /// WebSocket connections open.
    pub connections: u64,
    /// Client sessions in its memory, connected or not.
    pub sessions: u64,
    /// Rooms in its memory.
    pub rooms_active: u64,
    /// Events it appended.
    pub appended: u64,
    /// Events it handed to connections.
    pub delivered: u64,
    /// Appends that wait for the store.
    pub appends_waiting: u64,
    /// Actor failures.
    pub actors_failed: u64,
    /// Resident memory in bytes; 0 if the system does not report it.
    pub memory_bytes: u64,
    /// CPU time across all cores, in milliseconds.
    pub cpu_ms: u64,
}

impl NodeStatus {
    /// This node's status, given its number of connections.
    #[must_use]
    pub fn of(app: &AppState, connections: usize) -> Self {
        let observed = app.hub.observe();
        let count = |count: usize| u64::try_from(count).unwrap_or(u64::MAX);
        let read = |file| fs::read_to_string(file).unwrap_or_default();
        Self {
            version: app.settings.version.clone(),
            at: app.now(),
            up_ms: app.now().ms_since(app.started),
            shards: observed.shards,
            connections: count(connections),
            sessions: count(observed.sessions),
            rooms_active: count(observed.rooms_active),
            appended: observed.appended,
            delivered: observed.delivered,
            appends_waiting: count(observed.lanes_queued),
            actors_failed: observed.actors_failed,
            memory_bytes: memory_bytes(&read("/proc/self/status")).unwrap_or_default(),
            cpu_ms: cpu_ms(&read("/proc/self/stat")).unwrap_or_default(),
        }
    }

    /// Parses another node's status.
    #[must_use]
    pub fn read(json: &[u8]) -> Option<Self> {
        serde_json::from_slice(json).ok()
    }
}

/// The status as other nodes get it.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Published {
    #[serde(flatten)]
    status: NodeStatus,
    pub(crate) listener: ClientListener,
}

/// Answers other nodes' requests for this status from now on. `connections` counts the open WebSockets.
pub fn publish(app: &App, connections: impl Fn() -> usize + Send + Sync + 'static) {
    // A weak reference avoids a cycle: the app owns the actors, which own this callback.
    let parts = Arc::downgrade(app);
    app.hub.set_node_status(Box::new(move || {
        let standing = parts.upgrade().map(|app| Published {
            status: NodeStatus::of(&app, connections()),
            listener: app.drills.listener(&app.settings.listen),
        });
        standing.and_then(|standing| serde_json::to_vec(&standing).ok()).unwrap_or_default().into()
    }));
}

/// Parses resident memory from `/proc/PID/status`.
fn memory_bytes(status: &str) -> Option<u64> {
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    Some(line.trim().strip_suffix("kB")?.trim().parse::<u64>().ok()? * 1_024)
}

/// Parses user plus system CPU time from `/proc/PID/stat`.
fn cpu_ms(stat: &str) -> Option<u64> {
    // The program name is in parentheses and may contain any character.
    let (_, fields) = stat.rsplit_once(')')?;
    let mut fields = fields.split_whitespace().skip(11);
    let (user, system): (u64, u64) = (fields.next()?.parse().ok()?, fields.next()?.parse().ok()?);
    Some((user + system) * TICK_MS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn memory_and_cpu_time_are_parsed_from_proc() {
        assert_eq!(memory_bytes("VmHWM:\t  999 kB\nVmRSS:\t   12340 kB\nThreads:\t4\n"), Some(12_636_160));
        let stat = "4242 (a (bad) name) S 1 2 3 0 -1 4194304 100 0 0 0 1234 66 0 0 20 0 4 0 12345 1 2 3";
        assert_eq!(cpu_ms(stat), Some(13_000));
        assert_eq!((memory_bytes(""), cpu_ms("no process")), (None, None));
    }
}
