//! Records the events delivered to one client, so that loss, duplication and reordering can be proved or ruled out.
//!
//! A room's own log, read page by page, is also recorded in a ledger; [`Ledger::verdict`] compares a client's
//! ledger with it. [`RecordingClient`] is a client that keeps a ledger.

mod record;
mod recording_client;

pub use self::record::{Faults, Ledger, Line, Verdict};
pub use recording_client::RecordingClient;

/// The former name of [`RecordingClient`].
#[deprecated(note = "use `RecordingClient`")]
pub type Witness = RecordingClient;

#[cfg(test)]
mod tests {
    use hubbub_protocol::ids::{RoomId, Seq};

    use super::*;

    #[test]
    fn faults_are_counted_by_kind() {
        let (mut ledger, room) = (Ledger::default(), RoomId::from_raw(1));
        for seq in [1, 2, 2, 5, 3, 6] {
            ledger.note(room, Seq(seq), b"x");
        }
        assert_eq!(ledger.faults(), Faults { lost: 2, doubled: 1, out_of_order: 1 });
        assert_eq!(ledger.line(room).last, Seq(6));
    }

    #[test]
    fn equal_histories_have_equal_hashes() {
        let (mut one, mut other, room) = (Ledger::default(), Ledger::default(), RoomId::from_raw(1));
        for seq in 1..10 {
            one.note(room, Seq(seq), b"same");
            other.note(room, Seq(seq), if seq == 7 { b"else" } else { b"same" });
        }
        assert_ne!(one.line(room).hash, other.line(room).hash);
    }

    /// Events by seq and bytes.
    type Events<'a> = &'a [(u64, &'a [u8])];

    fn of(events: Events<'_>) -> Ledger {
        let (mut ledger, room) = (Ledger::default(), RoomId::from_raw(1));
        ledger.begin(room, Seq(0));
        events.iter().for_each(|(seq, push)| ledger.note(room, Seq(*seq), push));
        ledger
    }

    #[test]
    fn ledger_differing_from_log_is_detected() {
        let log = of(&[(1, b"a"), (2, b"b"), (3, b"c"), (4, b"d")]);
        let clean = of(&[(1, b"a"), (2, b"b"), (3, b"c"), (4, b"d")]).verdict(&log);
        assert!(clean.is_clean(), "{clean}");
        assert_eq!((clean.rooms, clean.events), (1, 4));
        let faulty: [(&str, Events<'_>); 7] = [
            ("lost", &[(1, b"a"), (2, b"b"), (4, b"d")]),
            ("lost at the beginning", &[(2, b"b"), (3, b"c"), (4, b"d")]),
            ("missing at the end", &[(1, b"a"), (2, b"b"), (3, b"c")]),
            ("nothing came", &[]),
            ("doubled", &[(1, b"a"), (2, b"b"), (2, b"b"), (3, b"c"), (4, b"d")]),
            ("out of order", &[(1, b"a"), (3, b"c"), (2, b"b"), (4, b"d")]),
            ("another event", &[(1, b"a"), (2, b"x"), (3, b"c"), (4, b"d")]),
        ];
        for (fault, events) in faulty {
            let verdict = of(events).verdict(&log);
            assert!(!verdict.is_clean(), "{fault}: {verdict}");
        }
        let beyond = of(&[(1, b"a"), (2, b"b"), (3, b"c"), (4, b"d"), (5, b"e")]).verdict(&log);
        assert_eq!((beyond.unlike, beyond.missing), (1, 0), "more than the log has");
        let (mut all, other) = (clean, RoomId::from_raw(2));
        let mut elsewhere = Ledger::default();
        elsewhere.note(other, Seq(1), b"a");
        assert!(!elsewhere.verdict(&log).is_clean(), "a room that has no such log");
        all += of(&[]).verdict(&log);
        assert_eq!((all.missing, all.events), (4, 4));
    }
}
