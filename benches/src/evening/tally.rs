//! Totals of all members' requests, received frames and faults.

use std::{collections::BTreeMap, time::Instant};

use serde::Serialize;

use crate::recorder::Delays;

/// The traffic of one phase.
#[derive(Debug, Default, Clone, Serialize)]
pub(crate) struct Traffic {
    /// By op, or by method for REST.
    pub(crate) requests: BTreeMap<&'static str, u64>,
    /// Received frames, by kind.
    pub(crate) frames: BTreeMap<&'static str, u64>,
    /// Received over sockets and REST, with frame and HTTP headers.
    pub(crate) bytes: u64,
    /// Requests and connections that had to be repeated.
    pub(crate) retries: u64,
    /// Pushes about a changed room list, and the requests and REST bytes that a rename caused.
    pub(crate) list_pushes: u64,
    pub(crate) rename_requests: u64,
    pub(crate) rename_bytes: u64,
}

impl Traffic {
    pub(crate) fn request(&mut self, kind: &'static str) {
        *self.requests.entry(kind).or_default() += 1;
    }

    /// Heartbeats are left out, because their number depends only on how long a phase takes.
    pub(crate) fn request_count(&self) -> u64 {
        self.requests.iter().filter(|(kind, _)| **kind != "heartbeat").map(|(_, count)| count).sum()
    }

    pub(crate) fn frame_count(&self) -> u64 {
        self.frames.values().sum()
    }
}

/// What makes a run invalid.
#[derive(Debug, Default, Clone, PartialEq, Eq, Serialize)]
pub(crate) struct Faults {
    /// Events that a viewer never got, or got out of order.
    pub(crate) lost: u64,
    pub(crate) doubled: u64,
    /// Unread badges that a background tab never got.
    pub(crate) badges_missing: u64,
    /// Pushes about a room that the member may not see.
    pub(crate) leaked: u64,
    /// Connections that the server ended.
    pub(crate) closed: u64,
    /// Actions that were refused or never answered.
    pub(crate) failed: u64,
    pub(crate) first_error: Option<String>,
}

impl Faults {
    pub(crate) fn explain(&mut self, error: &anyhow::Error) {
        self.first_error.get_or_insert_with(|| format!("{error:#}"));
    }
}

/// A message of the benchmark.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Sent {
    pub(crate) due: Instant,
    /// Known from its first delivery.
    pub(crate) seq: Option<u64>,
}

/// The benchmark's messages in one room.
#[derive(Debug, Default, Clone, Copy)]
pub(crate) struct Written {
    pub(crate) first_due: Option<Instant>,
    /// The highest acknowledged seq.
    pub(crate) head: u64,
}

#[derive(Debug, Default)]
pub(crate) struct Tally {
    pub(crate) traffic: Traffic,
    pub(crate) delays: Delays,
    pub(crate) faults: Faults,
    /// By the number in their text.
    pub(crate) sent: Vec<Sent>,
    /// By room.
    pub(crate) written: Vec<Written>,
    /// Actions in progress.
    pub(crate) running: usize,
}
