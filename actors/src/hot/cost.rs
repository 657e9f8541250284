//! A room's cost, and the measures for ranking rooms.

use std::ops::AddAssign;

use serde::{Deserialize, Serialize};

/// A measure for ranking rooms. New variants go at the end.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Measure {
    /// CPU time.
    Cpu,
    /// Events multiplied by their recipients.
    Deliveries,
    /// Bytes handed to connections.
    Bytes,
}

impl Measure {
    /// All measures, in declaration order.
    pub const ALL: [Self; 3] = [Self::Cpu, Self::Deliveries, Self::Bytes];
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cost {
    /// Events committed.
    pub events: u64,
    /// Events multiplied by their recipients.
    pub deliveries: u64,
    /// Delivered JSON bytes, including frame headers.
    pub bytes: u64,
    /// Measured time in the room's actor and relay, including socket writes. A report adds the room's share of deferred
    /// writes ([`Meters::late_ns`]).
    ///
    /// [`Meters::late_ns`]: crate::meter::Meters::late_ns
    pub cpu_ns: u64,
    /// The part of `cpu_ns` spent in the room's actor, which moves with the shard. Not sent to other nodes.
    #[serde(skip)]
    pub ordering_ns: u64,
}

impl Cost {
    /// The cost in one measure.
    #[must_use]
    pub const fn by(&self, measure: Measure) -> u64 {
        match measure {
            Measure::Cpu => self.cpu_ns,
            Measure::Deliveries => self.deliveries,
            Measure::Bytes => self.bytes,
        }
    }
}

impl AddAssign for Cost {
    fn add_assign(&mut self, more: Self) {
        self.events = self.events.saturating_add(more.events);
        self.deliveries = self.deliveries.saturating_add(more.deliveries);
        self.bytes = self.bytes.saturating_add(more.bytes);
        self.cpu_ns = self.cpu_ns.saturating_add(more.cpu_ns);
        self.ordering_ns = self.ordering_ns.saturating_add(more.ordering_ns);
    }
}
