//! What a store has lost, and the record of the losses that its operator has accepted.

use std::{collections::BTreeMap, fmt};

use hubbub_protocol::ids::RoomId;
use serde::{Deserialize, Serialize};

/// The key of the accepted [`Losses`] among the store's secrets.
pub const ACCEPTED_LOSSES: &str = "accepted-losses";
/// Findings that a sentence names; it counts the others.
const NAMED_MAX: usize = 3;

/// Events that a store once had, and that retention has not removed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Losses {
    /// The first and last seq of each hole in a room's log, in order.
    pub holes: BTreeMap<RoomId, Vec<(u64, u64)>>,
    /// For each shard, how many events are missing from the ends of its logs. Nothing records their rooms.
    pub ends: BTreeMap<i64, u64>,
}

impl Losses {
    /// The losses that `accepted` does not cover.
    pub(super) fn beyond(&self, accepted: &Self) -> Self {
        let mut new = self.clone();
        new.holes.retain(|room, holes| {
            let known = accepted.holes.get(room).map_or(&[][..], Vec::as_slice);
            holes.retain(|(from, to)| {
                let candidate = known.get(known.partition_point(|(_, last)| last < to));
                candidate.is_none_or(|(first, _)| first > from)
            });
            !holes.is_empty()
        });
        new.ends.retain(|shard, count| {
            *count = count.saturating_sub(accepted.ends.get(shard).copied().unwrap_or(0));
            *count > 0
        });
        new
    }

    /// How many events are lost.
    #[must_use]
    pub fn events(&self) -> u64 {
        let in_holes = self.holes.values().flatten().map(|(from, to)| to.saturating_sub(*from).saturating_add(1));
        in_holes.chain(self.ends.values().copied()).fold(0, u64::saturating_add)
    }
}

/// The result of inspecting a store or a backup.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Damage {
    /// How many logs were inspected.
    pub logs: usize,
    /// The losses that have not been accepted.
    pub lost: Losses,
    /// All losses, including the accepted ones.
    #[serde(skip)]
    pub ever_lost: Losses,
    /// How many rows cannot be decoded.
    pub unreadable: u64,
    /// The first of them, each as a column and the SQL condition for its row.
    pub unreadable_rows: Vec<String>,
}

impl Damage {
    /// What to do about any damage.
    pub const REMEDY: &'static str = "keep your older backups, and restore one or copy the rows back from it; \
        `hubbub store check` lists the damage, and with --accept-loss gives the missing events up (docs/backups.md)";

    /// How many events and rows are missing or unreadable.
    #[must_use]
    pub fn count(&self) -> u64 {
        self.lost.events().saturating_add(self.unreadable)
    }

    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.count() == 0
    }

    /// A phrase for each hole and each unreadable row.
    pub fn findings(&self) -> impl Iterator<Item = String> {
        let holes = self.lost.holes.iter().flat_map(|(room, holes)| {
            holes.iter().map(move |(from, to)| format!("the log of room {room} has a hole from seq {from} to {to}"))
        });
        let ends = self.lost.ends.iter();
        let ends = ends.map(|(shard, count)| format!("logs of shard {shard} lack {count} events at their ends"));
        holes.chain(ends).chain(self.unreadable_rows.iter().map(|row| format!("{row} cannot be read")))
    }
}

impl fmt::Display for Damage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.lost.events(), self.unreadable) {
            (events, 0) => write!(f, "{events} events are missing")?,
            (0, rows) => write!(f, "{rows} rows are unreadable")?,
            (events, rows) => write!(f, "{events} events are missing and {rows} rows are unreadable")?,
        }
        let mut findings = self.findings();
        let named: Vec<String> = findings.by_ref().take(NAMED_MAX).collect();
        write!(f, " ({}{})", named.join("; "), if findings.next().is_some() { "; and more" } else { "" })
    }
}
