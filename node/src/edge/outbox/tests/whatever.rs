//! A property test that compares the outbox with a simple model.

use proptest::prelude::*;

use super::super::*;

const ROOMS: usize = 3;

/// An operation on the outbox.
#[derive(Debug, Clone)]
enum Step {
    Event {
        room: usize,
        bytes: usize,
        replay: bool,
    },
    Answer(usize),
    Typing,
    /// The socket accepts this many bytes.
    Written(usize),
    /// The socket accepts the rest of the first frame.
    Finished,
    /// The connection closes, and a new one opens.
    Goodbye,
}

/// Small frames hit the count limit and large ones the byte limit; replays have their own limits. A slow reader (1)
/// always lags, and a fast one (5) catches up.
fn any_steps() -> impl Strategy<Value = Vec<Step>> {
    let (bytes, replays) = (vec![60_usize, 9_000, 30_000], vec![0.1, 0.9]);
    (prop::sample::select(bytes), prop::sample::select(replays), 1_u32..6)
        .prop_flat_map(|(bytes, replays, reads)| prop::collection::vec(any_step(bytes, replays, reads), 0..900))
}

fn any_step(bytes_max: usize, replays: f64, reads: u32) -> impl Strategy<Value = Step> {
    let event = (0..ROOMS, 12..bytes_max, prop::bool::weighted(replays))
        .prop_map(|(room, bytes, replay)| Step::Event { room, bytes, replay });
    prop_oneof![
        60 => event,
        5 => (12..4_000_usize).prop_map(Step::Answer),
        5 => Just(Step::Typing),
        5 * reads => (1..2 * bytes_max).prop_map(Step::Written),
        5 => Just(Step::Finished),
        1 => Just(Step::Goodbye),
    ]
}

/// A frame that the outbox accepted.
struct TakenFrame {
    name: String,
    kind: Kind,
    bytes: usize,
}

/// An outbox, its client, and the expected frames.
struct Trial {
    outbox: Outbox,
    taken: Vec<TakenFrame>,
    /// How many have been fully received.
    come: usize,
    /// Outstanding frames and their bytes, by kind.
    waiting: [(usize, usize); 3],
    /// The bytes of a partly received frame.
    part: Vec<u8>,
    /// The newest seq offered and the newest received, by room.
    newest: [u64; ROOMS],
    covered: [u64; ROOMS],
}

impl Trial {
    fn waiting(&self, kind: Kind) -> (usize, usize) {
        self.waiting[kind as usize]
    }

    /// Offers a frame as the socket does, writing directly if the queue is empty. Returns whether it was accepted.
    fn offer(
        &mut self,
        name: String,
        kind: Kind,
        bytes: usize,
        queue: impl FnOnce(&mut Outbox, &Frame) -> bool,
    ) -> bool {
        let mut payload = name.clone().into_bytes();
        payload.resize(bytes.max(payload.len()), b' ');
        let frame = Frame::new(&payload);
        let wire = frame.wire(Format::Json).clone();
        let (idle, length) = (self.outbox.is_idle(), wire.len());
        let is_taken = idle || queue(&mut self.outbox, &frame);
        if is_taken {
            let (frames, bytes) = &mut self.waiting[kind as usize];
            (*frames, *bytes) = (*frames + 1, *bytes + length);
            self.taken.push(TakenFrame { name, kind, bytes: length });
        }
        if idle {
            let now = length / 2;
            self.hear(&wire[..now]);
            self.outbox.push_partly_written(wire, now, kind);
        }
        is_taken
    }

    fn push_event(&mut self, room: usize, bytes: usize, replay: bool) {
        self.newest[room] += 1;
        let seq = Seq(self.newest[room]);
        let (kind, frames_max, bytes_max) = match replay {
            true => (Kind::Replay, REPLAY_QUEUE_MAX, REPLAY_BYTES_MAX),
            false => (Kind::Event, OUTBOX_FRAMES_MAX, OUTBOX_BYTES_MAX),
        };
        let (waiting, waiting_bytes) = self.waiting(kind);
        let id = RoomId::from_raw(room as u64 + 1);
        let queue = |outbox: &mut Outbox, frame: &Frame| outbox.push_event(id, seq, frame, kind);
        if self.offer(format!("{room}/{}", seq.0), kind, bytes, queue) {
            // The first frame may be partly written.
            let first = self.taken[self.come].bytes;
            let (fits, bytes_fit) = (waiting < frames_max, waiting_bytes < bytes_max + first);
            assert!(fits && bytes_fit, "taken beside {waiting} of {waiting_bytes} bytes");
        } else {
            let full = waiting >= frames_max || waiting_bytes >= bytes_max;
            assert!(full, "left out beside {waiting} of {waiting_bytes} bytes");
        }
    }

    fn typing(&mut self) {
        let (waiting, bytes) = self.waiting(Kind::Event);
        let is_behind = waiting > OUTBOX_FRAMES_MAX / 2 || bytes > OUTBOX_BYTES_MAX / 2;
        let much_waits = self.outbox.waiting.len() >= 2 * OUTBOX_FRAMES_MAX;
        let queue = |outbox: &mut Outbox, frame: &Frame| outbox.push_ephemeral(frame);
        let is_taken = self.offer("typing".into(), Kind::Event, 0, queue);
        assert!(is_taken || is_behind || much_waits, "left out beside {waiting} of {bytes} bytes");
        assert!(!is_taken || waiting <= OUTBOX_FRAMES_MAX / 2, "taken beside {waiting}");
    }

    /// Writes up to this many bytes.
    fn write(&mut self, most: usize) {
        let mut ready = Vec::new();
        for slice in &self.outbox.io_slices() {
            ready.extend_from_slice(&slice[..slice.len().min(most - ready.len())]);
        }
        self.hear(&ready);
        self.outbox.advance(ready.len());
        let half = |(frames, bytes): (usize, usize), frames_max, bytes_max| {
            frames <= frames_max / 2 && bytes <= bytes_max / 2
        };
        let has_room = half(self.waiting(Kind::Event), OUTBOX_FRAMES_MAX, OUTBOX_BYTES_MAX)
            && half(self.waiting(Kind::Replay), REPLAY_QUEUE_MAX, usize::MAX);
        assert!(!has_room || self.outbox.dropped.is_empty(), "the gap is sent once there is capacity");
    }

    /// Writes the rest of the first frame.
    fn finish(&mut self) {
        let first = self.outbox.waiting.front().map_or(0, |(bytes, _)| bytes.len());
        self.write(first);
    }

    /// Closes the connection, finishing only a partly written frame.
    fn goodbye(&mut self) {
        let last = self.come + usize::from(!self.part.is_empty());
        self.outbox.clear();
        while self.outbox.has_more() {
            self.write(usize::MAX);
        }
        assert!(self.part.is_empty(), "a frame ends half-way");
        assert!(self.come <= last, "a frame was started after the close");
        self.taken.truncate(self.come);
        (self.waiting, self.covered) = ([(0, 0); 3], self.newest);
    }

    /// Receives bytes, and checks that each frame is the expected one or a gap up to the next.
    fn hear(&mut self, bytes: &[u8]) {
        self.part.extend_from_slice(bytes);
        while let Some(payload) = next_frame(&mut self.part) {
            if payload.starts_with('{') {
                let gap: serde_json::Value = serde_json::from_str(&payload).expect("JSON");
                let room: RoomId = gap["room"].as_str().expect("a room").parse().expect("an id");
                let room = usize::try_from(room.raw()).expect("small") - 1;
                self.cover(room, gap["from"].as_u64().expect("from"), gap["to"].as_u64().expect("to"));
                continue;
            }
            let owed = &self.taken[self.come];
            assert_eq!(payload, owed.name, "frames come in the order in which they were taken");
            let (frames, bytes) = &mut self.waiting[owed.kind as usize];
            (*frames, *bytes) = (*frames - 1, *bytes - owed.bytes);
            self.come += 1;
            if let Some((room, seq)) = payload.split_once('/') {
                let seq = seq.parse().expect("a seq");
                self.cover(room.parse().expect("a room"), seq, seq);
            }
        }
    }

    fn cover(&mut self, room: usize, from: u64, to: u64) {
        assert_eq!(from, self.covered[room] + 1, "each event of room {room} is sent or in a gap, once");
        assert!((from..=self.newest[room]).contains(&to), "a gap from {from} to {to}");
        self.covered[room] = to;
    }
}

/// Pops a complete frame, and returns its payload without padding.
fn next_frame(bytes: &mut Vec<u8>) -> Option<String> {
    let (header, length) = match *bytes.get(1)? {
        126 => (4, usize::from(u16::from_be_bytes([*bytes.get(2)?, *bytes.get(3)?]))),
        short => (2, usize::from(short)),
    };
    let payload = bytes.get(header..header + length)?.split(|byte| *byte == b' ').next()?;
    let payload = String::from_utf8_lossy(payload).into_owned();
    bytes.drain(..header + length);
    Some(payload)
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, max_shrink_iters: 300, ..ProptestConfig::with_cases(48) })]

    #[test]
    fn frames_arrive_in_order_with_gaps_for_drops(steps in any_steps()) {
        let outbox = Outbox::new(Format::Json);
        let (newest, covered) = ([0; ROOMS], [0; ROOMS]);
        let mut trial = Trial { outbox, taken: vec![], come: 0, waiting: [(0, 0); 3], part: vec![], newest, covered };
        for (number, step) in steps.into_iter().enumerate() {
            match step {
                Step::Event { room, bytes, replay } => trial.push_event(room, bytes, replay),
                Step::Answer(bytes) => {
                    let queue = |outbox: &mut Outbox, frame: &Frame| {
                        outbox.push_reply(frame.wire(Format::Json).clone());
                        true
                    };
                    trial.offer(format!("answer-{number}"), Kind::Reply, bytes, queue);
                }
                Step::Typing => trial.typing(),
                Step::Written(bytes) => trial.write(bytes),
                Step::Finished => trial.finish(),
                Step::Goodbye => trial.goodbye(),
            }
            prop_assert!(trial.outbox.has_more() || trial.outbox.is_idle(), "a pending gap would never be sent");
        }
        while trial.outbox.has_more() {
            trial.write(usize::MAX);
        }
        prop_assert!(trial.outbox.is_idle());
        let counted = [trial.outbox.replies, trial.outbox.events, trial.outbox.replays];
        prop_assert_eq!(counted.map(|load| load.frames + load.bytes), [0, 0, 0]);
        prop_assert_eq!(trial.come, trial.taken.len());
        prop_assert_eq!(trial.covered, trial.newest);
    }
}
