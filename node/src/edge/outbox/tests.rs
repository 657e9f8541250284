//! The outbox by itself: order, bounds, gaps.

mod whatever;

use super::*;

const ROOM: RoomId = RoomId::from_raw(1);

fn drain(outbox: &mut Outbox) -> Vec<String> {
    let mut frames = Vec::new();
    while outbox.has_more() {
        let first = outbox.waiting.front().expect("a queued frame").0.clone();
        let header = if first[1] < 126 { 2 } else { 4 };
        frames.push(String::from_utf8_lossy(&first[header..]).into_owned());
        outbox.advance(first.len());
    }
    frames
}

fn event(outbox: &mut Outbox, seq: u64) {
    outbox.push_event(ROOM, Seq(seq), &Frame::new(format!("e{seq}").as_bytes()), Kind::Event);
}

#[test]
fn frames_are_written_in_fifo_order() {
    let mut outbox = Outbox::new(Format::Json);
    event(&mut outbox, 1);
    outbox.push_reply(Frame::new(b"answer").wire(Format::Json).clone());
    event(&mut outbox, 2);
    assert_eq!(drain(&mut outbox), ["e1", "answer", "e2"]);
    assert!(outbox.is_idle());
}

#[test]
fn overflow_becomes_one_gap_before_next_room_event() {
    let mut outbox = Outbox::new(Format::Json);
    let max = OUTBOX_FRAMES_MAX as u64;
    for seq in 1..=max + 10 {
        event(&mut outbox, seq);
    }
    assert!(outbox.is_full());
    let first = outbox.waiting.front().expect("a queued frame").0.len();
    outbox.advance(first);
    event(&mut outbox, max + 11);
    let frames = drain(&mut outbox);
    let gap = format!(r#"{{"ev":"gap","room":"{ROOM}","from":{},"to":{}}}"#, max + 1, max + 10);
    let at = frames.iter().position(|frame| *frame == gap).expect("a gap");
    assert_eq!(frames[at + 1], format!("e{}", max + 11));
    assert_eq!(frames.iter().filter(|frame| frame.contains("gap")).count(), 1);
    assert_eq!(frames.len() as u64, max - 1 + 2, "one was written; the gap and an event came");
}

#[test]
fn gap_is_sent_without_later_event() {
    let mut outbox = Outbox::new(Format::Json);
    for seq in 1..=OUTBOX_FRAMES_MAX as u64 + 1 {
        event(&mut outbox, seq);
    }
    let frames = drain(&mut outbox);
    assert!(frames.last().expect("frames").contains("gap") || frames.iter().any(|frame| frame.contains("gap")));
    assert!(outbox.is_idle());
}

#[test]
fn partial_writes_lose_nothing() {
    let mut outbox = Outbox::new(Format::Json);
    event(&mut outbox, 1);
    event(&mut outbox, 2);
    let all: Vec<u8> = outbox.io_slices().iter().flat_map(|slice| slice.to_vec()).collect();
    let mut written = Vec::new();
    while outbox.has_more() {
        let next: Vec<u8> = outbox.io_slices().iter().flat_map(|slice| slice.to_vec()).collect();
        written.push(next[0]);
        outbox.advance(1);
    }
    assert_eq!(written, all);
}

#[test]
fn written_bytes_stop_counting_against_limit() {
    let mut outbox = Outbox::new(Format::Json);
    let large = Frame::new(&vec![b' '; 60_000]);
    for seq in 1..=4 {
        outbox.push_event(ROOM, Seq(seq), &large, Kind::Event);
    }
    for seq in 5..=40 {
        outbox.advance(59_000);
        outbox.push_event(ROOM, Seq(seq), &large, Kind::Event);
        outbox.advance(large.wire(Format::Json).len() - 59_000);
        assert!(!outbox.is_full(), "four frames of 60,000 bytes wait, after {seq}");
    }
}

#[test]
fn close_keeps_only_partly_written_frame() {
    let mut outbox = Outbox::new(Format::Json);
    event(&mut outbox, 1);
    event(&mut outbox, 2);
    outbox.clear();
    assert!(outbox.is_idle());
    event(&mut outbox, 3);
    event(&mut outbox, 4);
    outbox.advance(1);
    outbox.clear();
    assert_eq!(outbox.io_slices().iter().map(|slice| slice.len()).sum::<usize>(), 3, "the rest of the third");
}

#[test]
fn unread_replies_apply_backpressure_until_written() {
    let mut outbox = Outbox::new(Format::Json);
    let answer = Frame::new(&vec![b' '; OUTBOX_BYTES_MAX]).wire(Format::Json).clone();
    outbox.push_reply(answer.clone());
    assert!(outbox.replies_full());
    outbox.advance(answer.len() / 2);
    assert!(!outbox.replies_full());
    assert!(!outbox.is_full(), "replies cause no dropped events");
}

#[test]
fn replay_does_not_count_against_live_events() {
    let mut outbox = Outbox::new(Format::Json);
    for seq in 1..=1_000 {
        outbox.push_event(ROOM, Seq(seq), &Frame::new(b"old"), Kind::Replay);
    }
    event(&mut outbox, 1_001);
    assert_eq!(drain(&mut outbox).len(), 1_001);
}

#[test]
fn replay_overflow_becomes_gap_at_separate_limit() {
    for (bytes, fit) in [(3, REPLAY_QUEUE_MAX as u64), (60_000, (REPLAY_BYTES_MAX / 60_000 + 1) as u64)] {
        let mut outbox = Outbox::new(Format::Json);
        let frame = Frame::new(&vec![b' '; bytes]);
        let queued = |outbox: &mut Outbox, seq| outbox.push_event(ROOM, Seq(seq), &frame, Kind::Replay);
        assert!((1..=fit).all(|seq| queued(&mut outbox, seq)), "{fit} of {bytes} bytes fit");
        assert!((fit + 1..=fit + 10).all(|seq| !queued(&mut outbox, seq)), "no more than {fit} of {bytes} bytes");
        event(&mut outbox, fit + 11);
        let frames = drain(&mut outbox);
        let gap = format!(r#"{{"ev":"gap","room":"{ROOM}","from":{},"to":{}}}"#, fit + 1, fit + 10);
        assert_eq!(frames[usize::try_from(fit).expect("small")..], [gap, format!("e{}", fit + 11)]);
    }
}

#[test]
fn idle_connection_frees_queue_memory() {
    let mut outbox = Outbox::new(Format::Json);
    (1..=OUTBOX_FRAMES_MAX as u64).for_each(|seq| event(&mut outbox, seq));
    assert!(outbox.waiting.capacity() >= OUTBOX_FRAMES_MAX);
    drain(&mut outbox);
    assert!((1..=IDLE_CAPACITY).contains(&outbox.waiting.capacity()), "it may be behind again soon");
    outbox.free_memory();
    assert!(outbox.waiting.capacity() > 0, "something has just waited");
    outbox.free_memory();
    assert_eq!(outbox.waiting.capacity(), 0);
}
