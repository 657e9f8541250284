//! The status that a node reports to operators: counters, queues and resource usage.
//!
//! Nodes exchange it as JSON, so that a release can add fields. Fields that an older node omits read as 0.

use hubbub_protocol::time::Timestamp;
use serde::{Deserialize, Serialize};

use crate::{
    drill_state::ClientListener,
    process::ProcessUsage,
    state::{App, AppState},
};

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
        let usage = ProcessUsage::read().unwrap_or_default();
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
            memory_bytes: usage.resident_bytes,
            cpu_ms: usage.cpu_ms,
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
    let upgrade = app.downgrade();
    app.hub.set_node_status(Box::new(move || {
        let standing = upgrade().map(|app| Published {
            status: NodeStatus::of(&app, connections()),
            listener: app.drills.listener(&app.settings.listen),
        });
        standing.and_then(|standing| serde_json::to_vec(&standing).ok()).unwrap_or_default().into()
    }));
}
