//! Tests a track's guarantees with fixed and random arrival orders.

use bytes::Bytes;
use hubbub_protocol::{
    event::{Event, EventBody},
    ids::{RoomId, UserId},
    time::Timestamp,
};
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::SliceRandom};

use super::*;

const RANDOM_CASES: u64 = 100;
const NOTHING: [i64; 0] = [];

fn received(seq: u64) -> RoomEvent {
    let body = EventBody::MemberJoined { user: UserId::from_raw(1) };
    let (room, by) = (RoomId::from_raw(1), UserId::from_raw(1));
    let event = Event { room, seq: Seq(seq), ts: Timestamp(0), by, key: None, body };
    RoomEvent::read(event.encode()).expect("our own form")
}

fn page(seqs: impl IntoIterator<Item = u64>) -> Vec<RoomEvent> {
    seqs.into_iter().map(received).collect()
}

/// The delivered seqs; lost ones appear as negative numbers.
fn updates(steps: Vec<Step>) -> Vec<i64> {
    let number = |seq: Seq| i64::try_from(seq.0).expect("small");
    let each = |step| match step {
        Step::Event(received) => vec![number(received.seq)],
        Step::Lost { from, to } => (number(from)..=number(to)).map(|seq| -seq).collect(),
    };
    steps.into_iter().flat_map(each).collect()
}

#[test]
fn duplicates_are_dropped_and_gaps_block_delivery() {
    let mut track = Track::after(Seq(0), false);
    assert_eq!(updates(track.take(received(1))), [1]);
    assert_eq!(updates(track.take(received(3))), NOTHING);
    assert!(track.is_behind());
    assert_eq!(updates(track.take(received(1))), NOTHING);
    assert_eq!(updates(track.take(received(2))), [2, 3]);
    assert!(!track.is_behind());
}

#[test]
fn announced_gap_is_awaited_without_later_events() {
    let mut track = Track::after(Seq(4), false);
    track.expect_through(Seq(6));
    assert!(track.is_behind());
    assert_eq!(updates(track.take(received(7))), NOTHING);
    assert_eq!(updates(track.page(page([5, 6]))), [5, 6, 7]);
}

#[test]
fn pruned_events_are_reported_and_skipped() {
    let mut track = Track::after(Seq(0), false);
    track.expect_through(Seq(9));
    assert_eq!(updates(track.page(page([3, 4]))), [-1, -2, 3, 4]);
    assert_eq!(updates(track.take(received(8))), NOTHING);
    assert_eq!(updates(track.give_up()), [-5, -6, -7, 8, -9]);
    assert_eq!(updates(track.take(received(10))), [10]);
}

#[test]
fn sparse_track_treats_gaps_as_filtered() {
    let mut track = Track::after(Seq(0), true);
    assert_eq!(updates(track.take(received(3))), [3]);
    track.expect_through(Seq(5));
    assert_eq!(updates(track.take(received(9))), NOTHING);
    assert_eq!(updates(track.page(page([4, 5]))), [4, 5, 9]);
}

#[test]
fn restored_log_restarts_at_head() {
    let mut track = Track::after(Seq(50), false);
    track.rewind(Seq(20));
    assert_eq!(updates(track.take(received(21))), [21]);
}

#[test]
fn unknown_event_keeps_its_position() {
    let json = br#"{"ev":"room","room":"0000000000001","seq":2,"ts":"2026-11-22T12:00:00.000Z","type":"poll.closed","by":"0000000000001","data":{}}"#;
    let later = RoomEvent::read(Bytes::from_static(json)).expect("a place");
    assert!(later.event.is_none());
    let mut track = Track::after(Seq(0), false);
    track.take(later);
    assert_eq!(updates(track.take(received(1))), [1, 2]);
}

#[test]
fn reorder_buffer_is_bounded_and_overflow_is_missing() {
    let mut track = Track::after(Seq(0), false);
    for seq in 2..1_000 {
        assert!(track.take(received(seq)).is_empty());
    }
    assert_eq!(track.ahead.len(), AHEAD_MAX);
    let handed: Vec<i64> =
        (0..10).flat_map(|_| updates(track.page(page((track.seen().0 + 1..1_000).take(100))))).collect();
    assert_eq!(handed, (1..1_000).collect::<Vec<_>>());
    assert!(!track.is_behind());
}

/// Live events are randomly dropped, duplicated and shuffled; pages are fetched whenever the track is behind.
#[test]
fn events_are_delivered_once_in_order_under_any_faults() {
    for seed in 0..RANDOM_CASES {
        let mut random = StdRng::seed_from_u64(seed);
        let head = random.random_range(1..600_u64);
        let mut live: Vec<u64> = (1..=head).filter(|_| random.random_bool(0.8)).collect();
        live.extend((1..=head).filter(|_| random.random_bool(0.2)).collect::<Vec<_>>());
        live.push(head);
        if random.random_bool(0.5) {
            live.shuffle(&mut random);
        } else {
            live.sort_unstable();
        }
        let mut track = Track::after(Seq(0), false);
        let mut handed = Vec::new();
        for seq in live {
            handed.extend(updates(track.take(received(seq))));
            if track.is_behind() && random.random_bool(0.3) {
                let after = track.seen().0;
                handed.extend(updates(track.page(page((after + 1..=head).take(random.random_range(1..40))))));
            }
        }
        while track.is_behind() {
            let after = track.seen().0;
            handed.extend(updates(track.page(page((after + 1..=head).take(100)))));
        }
        let all: Vec<i64> = (1..=i64::try_from(head).expect("small")).collect();
        assert_eq!(handed, all, "seed {seed}");
    }
}
