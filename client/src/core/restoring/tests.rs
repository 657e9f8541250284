//! A client that reconnects to a log that was truncated and has grown again.

use hubbub_protocol::{
    event::{Event, EventBody},
    ids::UserId,
    op::{Intents, Op},
};
use serde_json::json;

use super::*;
use crate::room_event::RoomEvent;

const ROOM: RoomId = RoomId::from_raw(1);
const RESTORED_AT: Timestamp = Timestamp(1_000);

fn event(seq: u64, ts: i64) -> RoomEvent {
    let (by, body) = (UserId::from_raw(1), EventBody::MemberJoined { user: UserId::from_raw(1) });
    let event = Event { room: ROOM, seq: Seq(seq), ts: Timestamp(ts), by, key: None, body };
    RoomEvent::read(event.encode()).expect("our own form")
}

fn identified(core: &mut Core) -> Vec<Effect> {
    core.begun(&json!({"re": 1, "ok": {"session": "s", "rooms": []}})).expect("readable")
}

/// A core that began to follow the room at `seen` and has lost its connection.
fn away(seen: u64) -> Core {
    let mut core = Core::new(Intents::ALL);
    assert!(!core.hello(None));
    identified(&mut core);
    let id = core.next_id();
    core.ask(id, Op::Subscribe { room: ROOM, after: None, mode: Mode::Live });
    core.answer(&json!({"re": id, "ok": {"head": seen, "read": 0, "permissions": "0", "members": 1, "online": 1}}));
    core
}

/// Reconnects to a log of `head` events, of which those after `cut` were written at `new_ts`. Returns the reported
/// rewind point, the seq after which the room is followed again, and the number of pages read.
fn come_back(core: &mut Core, cut: u64, head: u64, new_ts: i64) -> (Option<u64>, Option<u64>, usize) {
    core.disconnected();
    core.hello(Some(RESTORED_AT));
    assert!(matches!(core.first("t".into(), "d".into(), 1 << 17), Op::Identify { .. }));
    let mut effects = identified(core);
    let (mut rewound, mut followed, mut pages) = (None, None, 0);
    while let Some(effect) = effects.pop() {
        match effect {
            Effect::Fetch { after, .. } => {
                pages += 1;
                let seqs = (after.0 + 1..=head).take(100);
                let page = seqs.map(|seq| event(seq, if seq <= cut { 10 } else { new_ts })).collect();
                effects.extend(core.fetched(ROOM, after, Ok(page)));
            }
            Effect::Notify(Update::Rewound { head, .. }) => rewound = Some(head.0),
            Effect::Send(_, Op::Subscribe { after, .. }) => followed = after.map(|seq| seq.0),
            _ => {}
        }
    }
    (rewound, followed, pages)
}

#[test]
fn restore_point_is_found_in_few_pages() {
    let cases =
        [(20, 10, 10), (20, 10, 25), (20, 0, 30), (20, 0, 0), (20, 19, 20), (1_000_000, 654_321, 2_000_000)];
    for (seen, cut, head) in cases {
        let (rewound, followed, pages) = come_back(&mut away(seen), cut, head, 2_000);
        assert_eq!((rewound, followed), (Some(cut), Some(cut)), "{seen} {cut} {head}");
        assert!(pages <= 16, "{pages} pages");
    }
}

#[test]
fn room_without_loss_keeps_cursor() {
    for (seen, cut) in [(0, 0), (20, 20), (20, 30), (500, 500)] {
        let (rewound, followed, _) = come_back(&mut away(seen), cut, 600, 2_000);
        assert_eq!((rewound, followed), (None, Some(seen)), "{seen} {cut}");
    }
}

#[test]
fn events_between_two_restores_count_as_unseen() {
    let mut core = away(19);
    core.event(event(20, 10));
    assert_eq!(come_back(&mut core, 10, 25, 500).0, Some(10));
}

#[test]
fn search_survives_reconnect_and_withholds_events() {
    let mut core = away(20);
    core.disconnected();
    assert!(core.hello(Some(RESTORED_AT)));
    identified(&mut core);
    assert_eq!(core.event(event(21, 2_000)), []);
    assert_eq!(come_back(&mut core, 10, 25, 2_000).0, Some(10));
    core.disconnected();
    assert!(!core.hello(Some(RESTORED_AT)));
    assert!(matches!(core.first("t".into(), "d".into(), 1 << 17), Op::Resume { .. }));
}
