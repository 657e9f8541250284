//! The ledger itself, and its verdict.

use std::{collections::BTreeMap, fmt, ops::AddAssign};

use hubbub_protocol::ids::{RoomId, Seq};

/// One room's entry in the ledger.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Line {
    /// The seq before the first one.
    pub from: Seq,
    /// The newest seq.
    pub last: Seq,
    /// A hash over every delivered event, in order.
    pub hash: u64,
}

/// What went wrong, by kind.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Faults {
    /// Events that were skipped.
    pub lost: u64,
    /// Events delivered more than once.
    pub doubled: u64,
    /// Events delivered after a later one.
    pub out_of_order: u64,
}

/// The result of comparing a client's events with the rooms' logs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Verdict {
    /// Rooms checked.
    pub rooms: u64,
    /// Events delivered, excluding faults.
    pub events: u64,
    /// What went wrong between the first and the last event.
    pub faults: Faults,
    /// Events missing at the end of a room.
    pub missing: u64,
    /// Rooms whose events differed from the log.
    pub unlike: u64,
}

impl Verdict {
    /// Whether each event of each room came once, in order and as it is in the log.
    #[must_use]
    pub fn is_clean(&self) -> bool {
        self.faults == Faults::default() && self.missing == 0 && self.unlike == 0
    }
}

impl AddAssign for Verdict {
    fn add_assign(&mut self, other: Self) {
        self.rooms += other.rooms;
        self.events += other.events;
        self.faults.lost += other.faults.lost;
        self.faults.doubled += other.faults.doubled;
        self.faults.out_of_order += other.faults.out_of_order;
        self.missing += other.missing;
        self.unlike += other.unlike;
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { rooms, events, faults: Faults { lost, doubled, out_of_order }, missing, unlike } = self;
        write!(
            f,
            "{events} events of {rooms} rooms: {lost} lost, {doubled} doubled, {out_of_order} out of order, \
             {missing} missing at the end, {unlike} rooms unlike their log"
        )
    }
}

/// One client's ledger.
#[derive(Debug, Clone, Default)]
pub struct Ledger {
    pub(super) lines: BTreeMap<RoomId, Line>,
    pub(super) faults: Faults,
}

impl Ledger {
    /// Starts recording a room after `from`.
    pub fn begin(&mut self, room: RoomId, from: Seq) {
        self.lines.entry(room).or_insert(Line { from, last: from, hash: 0 });
    }

    /// Records an event whose bytes were `push`.
    pub fn note(&mut self, room: RoomId, seq: Seq, push: &[u8]) {
        let line = self.lines.entry(room).or_default();
        if seq == line.last {
            self.faults.doubled += 1;
        } else if seq < line.last {
            self.faults.out_of_order += 1;
        } else {
            self.faults.lost += seq.0 - line.last.0 - 1;
            line.last = seq;
            line.hash = push.iter().fold(line.hash ^ seq.0, |hash, byte| {
                (hash ^ u64::from(*byte)).wrapping_mul(0x0000_0100_0000_01B3)
            });
        }
    }

    /// What went wrong.
    #[must_use]
    pub const fn faults(&self) -> Faults {
        self.faults
    }

    /// Compares this client's ledger with `log`, which must cover each of its rooms from the same starting seq.
    #[must_use]
    pub fn verdict(&self, log: &Self) -> Verdict {
        let mut verdict = Verdict { faults: self.faults, ..Verdict::default() };
        for (room, line) in &self.lines {
            let whole = log.line(*room);
            verdict.rooms += 1;
            verdict.events += line.last.0.saturating_sub(line.from.0);
            verdict.missing += whole.last.0.saturating_sub(line.last.0);
            verdict.unlike += u64::from(line.last >= whole.last && *line != whole);
        }
        verdict
    }

    /// The rooms, with their lines.
    pub fn lines(&self) -> impl Iterator<Item = (RoomId, Line)> {
        self.lines.iter().map(|(room, line)| (*room, *line))
    }

    /// One room's line.
    #[must_use]
    pub fn line(&self, room: RoomId) -> Line {
        self.lines.get(&room).copied().unwrap_or_default()
    }
}
