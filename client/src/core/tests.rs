//! Unit tests of the client's rules, without a socket.

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::{Event, EventBody},
    ids::UserId,
    time::Timestamp,
};
use serde_json::json;

use super::*;

const ROOM: RoomId = RoomId::from_raw(1);
const NOTHING: [u64; 0] = [];
const FRAME_BYTES: usize = limits::FRAME_BYTES_MAX;

fn received(room: RoomId, seq: u64) -> RoomEvent {
    let (by, body) = (UserId::from_raw(1), EventBody::MemberJoined { user: UserId::from_raw(1) });
    RoomEvent::read(Event { room, seq: Seq(seq), ts: Timestamp(0), by, key: None, body }.encode())
        .expect("our own form")
}

fn subscribed(head: u64, gap: bool) -> Value {
    json!({"head": head, "read": 0, "permissions": "0", "members": 1, "online": 1, "gap": gap})
}

fn identified(core: &mut Core) -> Vec<Effect> {
    core.forget_session();
    core.begun(&json!({"re": 1, "ok": {"session": "s", "rooms": []}})).expect("readable")
}

/// A core that follows `rooms` from the beginning.
fn following(rooms: impl IntoIterator<Item = RoomId>) -> Core {
    let mut core = Core::new(Intents::ALL);
    identified(&mut core);
    for room in rooms {
        let id = core.next_id();
        core.ask(id, Op::Subscribe { room, after: Some(Seq(0)), mode: Mode::Live });
        core.answer(&json!({"re": id, "ok": subscribed(0, false)}));
    }
    core
}

/// The `subscribe` requests among `effects`, with their cursors.
fn subscribes(effects: &[Effect]) -> Vec<(u32, RoomId, Option<Seq>)> {
    let each = |effect: &Effect| match effect {
        Effect::Send(id, Op::Subscribe { room, after, .. }) => Some((*id, *room, *after)),
        _ => None,
    };
    effects.iter().filter_map(each).collect()
}

fn fetches(effects: &[Effect]) -> Vec<(RoomId, Seq, u32)> {
    let each = |effect: &Effect| match effect {
        Effect::Fetch { room, after, tries } => Some((*room, *after, *tries)),
        _ => None,
    };
    effects.iter().filter_map(each).collect()
}

fn seqs(effects: &[Effect]) -> Vec<u64> {
    let each = |effect: &Effect| match effect {
        Effect::Notify(Update::Event(event, _)) => Some(event.seq.0),
        _ => None,
    };
    effects.iter().filter_map(each).collect()
}

#[test]
fn new_session_resubscribes_within_in_flight_limit() {
    let rooms: Vec<RoomId> = (1..=200).map(RoomId::from_raw).collect();
    let mut core = following(rooms.clone());
    core.event(received(ROOM, 1));
    core.disconnected();
    let mut open = subscribes(&identified(&mut core));
    assert_eq!(open[0].2, Some(Seq(1)));
    let mut requests: Vec<RoomId> = Vec::new();
    while let Some((id, room, _)) = open.pop() {
        assert!(open.len() < IN_FLIGHT_MAX);
        requests.push(room);
        open.extend(subscribes(&core.answer(&json!({"re": id, "ok": subscribed(1, false)}))));
    }
    requests.sort_unstable();
    assert_eq!(requests, rooms);
}

#[test]
fn transient_refusal_is_retried_and_permanent_one_reported() {
    let mut core = following([ROOM, RoomId::from_raw(2)]);
    core.disconnected();
    let open = subscribes(&identified(&mut core));
    let busy = Refusal::new(ErrorCode::RateLimited, "slow down").after_ms(70);
    let effects = core.answer(&json!({"re": open[0].0, "error": busy}));
    assert_eq!(effects, [Effect::Again(Duration::from_millis(70))]);
    let gone = Refusal::new(ErrorCode::NotMember, "no");
    let effects = core.answer(&json!({"re": open[1].0, "error": gone}));
    assert_eq!(effects, [Effect::Notify(Update::Unfollowed { room: open[1].1, refusal: gone })]);
    let again = subscribes(&core.again());
    assert_eq!(again.iter().map(|(_, room, _)| *room).collect::<Vec<_>>(), [open[0].1]);
}

#[test]
fn resume_lists_live_rooms_and_resubscribes_omitted_ones() {
    let other = RoomId::from_raw(2);
    let mut core = following([ROOM, other]);
    core.event(received(ROOM, 1));
    core.disconnected();
    let Op::Resume { cursors, session, .. } = core.first("t".into(), "d".into(), FRAME_BYTES) else {
        panic!("no resume")
    };
    assert_eq!((&*session, cursors), ("s", vec![(ROOM, Seq(1)), (other, Seq(0))]));
    let rooms = json!({ROOM.to_string(): {"head": 1, "replay": 0}});
    let effects = core.begun(&json!({"re": 1, "ok": {"session": "s", "rooms": rooms}})).expect("readable");
    let subscriptions = subscribes(&effects);
    assert_eq!((subscriptions.len(), subscriptions[0].1), (1, other));
}

/// A client that followed a few thousand rooms was closed with 4002 whenever it came back.
#[test]
fn resume_fits_frame_with_any_room_count() {
    let rooms: Vec<RoomId> = (0..5_000).map(|at| RoomId::from_raw(u64::MAX - at)).collect();
    let mut core = following(rooms.clone());
    rooms.iter().for_each(|room| drop(core.event(received(*room, 1))));
    core.disconnected();
    let resume = core.first("t".repeat(4_096), "d".into(), FRAME_BYTES);
    assert!(resume.to_json(1).to_string().len() < FRAME_BYTES);
    let updates: serde_json::Map<_, _> =
        rooms.iter().map(|room| (room.to_string(), json!({"head": 2, "replay": 0}))).collect();
    core.begun(&json!({"re": 1, "ok": {"session": "s", "rooms": updates}})).expect("readable");
    assert!(!fetches(&core.push(Push::Resumed)).is_empty(), "what was missed is fetched");
}

#[test]
fn unsubscribed_room_is_not_resumed() {
    let mut core = following([ROOM]);
    let id = core.next_id();
    core.ask(id, Op::Unsubscribe { room: ROOM });
    assert!(core.event(received(ROOM, 1)).is_empty());
    core.disconnected();
    let Op::Resume { cursors, .. } = core.first("t".into(), "d".into(), FRAME_BYTES) else { panic!("no resume") };
    assert!(cursors.is_empty());
}

#[test]
fn events_missing_after_resume_are_fetched() {
    let mut core = following([ROOM]);
    core.disconnected();
    let rooms = json!({ROOM.to_string(): {"head": 3, "replay": 3}});
    let effects = core.begun(&json!({"re": 1, "ok": {"session": "s", "rooms": rooms}})).expect("readable");
    assert!(fetches(&effects).is_empty());
    assert_eq!(seqs(&core.event(received(ROOM, 1))), [1]);
    assert_eq!(fetches(&core.push(Push::Resumed)), [(ROOM, Seq(1), 0)]);
    assert_eq!(seqs(&core.fetched(ROOM, Seq(1), Ok(vec![received(ROOM, 2), received(ROOM, 3)]))), [2, 3]);
}

/// A live event may overtake `resumed`. The older head must then not be mistaken for a rewind.
#[test]
fn room_ahead_of_resumed_head_keeps_cursor() {
    let mut core = following([ROOM]);
    core.disconnected();
    let rooms = json!({ROOM.to_string(): {"head": 1, "replay": 1}});
    core.begun(&json!({"re": 1, "ok": {"session": "s", "rooms": rooms}})).expect("readable");
    assert_eq!(seqs(&core.event(received(ROOM, 1))), [1]);
    assert_eq!(seqs(&core.event(received(ROOM, 2))), [2]);
    assert_eq!(core.push(Push::Resumed), [Effect::Notify(Update::Push(Push::Resumed))]);
    assert_eq!(seqs(&core.event(received(ROOM, 2))), NOTHING);
}

#[test]
fn gap_has_one_fetch_in_flight() {
    let mut core = following([ROOM]);
    assert_eq!(fetches(&core.event(received(ROOM, 4))), [(ROOM, Seq(0), 0)]);
    assert!(core.event(received(ROOM, 6)).is_empty());
    let failed = core.fetched(ROOM, Seq(0), Err(RequestError::Disconnected));
    assert_eq!(fetches(&failed), [(ROOM, Seq(0), 1)]);
    let filled = core.fetched(ROOM, Seq(0), Ok((1..=3).map(|seq| received(ROOM, seq)).collect()));
    assert_eq!(seqs(&filled), [1, 2, 3, 4]);
    assert_eq!(fetches(&filled), [(ROOM, Seq(4), 0)]);
    assert_eq!(seqs(&core.fetched(ROOM, Seq(4), Ok(vec![received(ROOM, 5)]))), [5, 6]);
}

#[test]
fn announced_trailing_gap_is_fetched() {
    let mut core = following([ROOM]);
    let effects = core.push(Push::Gap { room: ROOM, from: Seq(1), to: Seq(2) });
    assert_eq!(fetches(&effects), [(ROOM, Seq(0), 0)]);
    assert_eq!(seqs(&core.fetched(ROOM, Seq(0), Ok(vec![received(ROOM, 1), received(ROOM, 2)]))), [1, 2]);
}

#[test]
fn gap_fetches_are_limited_and_all_complete() {
    let rooms: Vec<RoomId> = (1..=20).map(RoomId::from_raw).collect();
    let mut core = following(rooms.clone());
    let mut open: Vec<_> = rooms.iter().flat_map(|room| fetches(&core.event(received(*room, 2)))).collect();
    let mut healed = Vec::new();
    while let Some((room, after, _)) = open.pop() {
        assert!(open.len() < 4);
        let effects = core.fetched(room, after, Ok(vec![received(room, 1)]));
        assert_eq!(seqs(&effects), [1, 2]);
        healed.push(room);
        open.extend(fetches(&effects));
    }
    healed.sort_unstable();
    assert_eq!(healed, rooms);
}

#[test]
fn missing_events_count_as_lost_after_five_fetches() {
    let mut core = following([ROOM]);
    core.event(received(ROOM, 3));
    for tries in 1..5 {
        assert_eq!(fetches(&core.fetched(ROOM, Seq(0), Ok(Vec::new()))), [(ROOM, Seq(0), tries)]);
    }
    let effects = core.fetched(ROOM, Seq(0), Ok(Vec::new()));
    assert_eq!(effects[0], Effect::Notify(Update::Lost { room: ROOM, from: Seq(1), to: Seq(2) }));
    assert_eq!((seqs(&effects), fetches(&effects)), (vec![3], vec![]));
}

#[test]
fn refused_fetch_drops_room_and_reports_it() {
    let mut core = following([ROOM]);
    core.event(received(ROOM, 3));
    let refusal = Refusal::not_found("room");
    let effects = core.fetched(ROOM, Seq(0), Err(RequestError::Refused(refusal.clone())));
    assert_eq!(effects, [Effect::Notify(Update::Unfollowed { room: ROOM, refusal })]);
    assert!(core.event(received(ROOM, 4)).is_empty());
}

#[test]
fn stale_page_after_resubscribe_is_not_loss() {
    let mut core = following([ROOM]);
    core.event(received(ROOM, 1));
    assert_eq!(fetches(&core.event(received(ROOM, 3))), [(ROOM, Seq(1), 0)]);
    let id = core.next_id();
    core.ask(id, Op::Unsubscribe { room: ROOM });
    let id = core.next_id();
    core.ask(id, Op::Subscribe { room: ROOM, after: Some(Seq(0)), mode: Mode::Live });
    core.answer(&json!({"re": id, "ok": subscribed(3, true)}));
    let effects = core.fetched(ROOM, Seq(1), Ok(vec![received(ROOM, 2), received(ROOM, 3)]));
    assert_eq!((seqs(&effects), fetches(&effects)), (vec![], vec![(ROOM, Seq(0), 0)]));
}

#[test]
fn head_behind_cursor_is_reported_as_rewind() {
    let mut core = following([ROOM]);
    (1..=5).for_each(|seq| drop(core.event(received(ROOM, seq))));
    core.disconnected();
    let rooms = json!({ROOM.to_string(): {"head": 2, "gap": true}});
    let effects = core.begun(&json!({"re": 1, "ok": {"session": "s", "rooms": rooms}})).expect("readable");
    assert!(effects.contains(&Effect::Notify(Update::Rewound { room: ROOM, head: Seq(2) })));
    assert_eq!(seqs(&core.event(received(ROOM, 3))), [3]);
}

#[test]
fn filtered_classes_cause_no_gaps_or_updates() {
    let mut core = Core::new(Intents::MESSAGES);
    identified(&mut core);
    let id = core.next_id();
    core.ask(id, Op::Subscribe { room: ROOM, after: Some(Seq(0)), mode: Mode::Live });
    core.answer(&json!({"re": id, "ok": subscribed(4, true)}));
    let effects = core.fetched(ROOM, Seq(0), Ok((1..=4).map(|seq| received(ROOM, seq)).collect()));
    assert_eq!((seqs(&effects), fetches(&effects)), (vec![], vec![]));
    let body = EventBody::MessagePinned { target: Seq(1) };
    let pinned = Event { room: ROOM, seq: Seq(9), ts: Timestamp(0), by: UserId::from_raw(1), key: None, body };
    let effects = core.event(RoomEvent::read(pinned.encode()).expect("our own form"));
    assert_eq!((seqs(&effects), fetches(&effects)), (vec![9], vec![]));
}

#[test]
fn unsolicited_response_is_ignored() {
    let mut core = following([]);
    assert!(core.answer(&json!({"re": 77, "ok": {}})).is_empty());
    assert!(core.answer(&json!({"re": "x"})).is_empty());
}

#[test]
fn each_connection_syncs_from_known_lists() {
    let sync_of = |effects: Vec<Effect>| {
        let sync = |effect| match effect {
            Effect::Send(id, Op::Sync { cursors, hidden, .. }) => Some((id, cursors, hidden)),
            _ => None,
        };
        effects.into_iter().find_map(sync).expect("a sync")
    };
    let mut core = Core::new(Intents::ALL.with(Intents::SYNC));
    let (id, ..) = sync_of(identified(&mut core));
    core.answer(&json!({"re": id, "error": Refusal::new(ErrorCode::Busy, "later")}));
    let (id, cursors, hidden) = sync_of(core.again());
    assert!(cursors.is_empty() && !hidden);
    core.answer(&json!({"re": id, "ok": {"lists": [{"community": null, "cursor": "c", "whole": true}]}}));
    core.ask(99, Op::Visibility { hidden: true });
    core.disconnected();
    let (_, cursors, hidden) = sync_of(identified(&mut core));
    assert_eq!((cursors, hidden), ([(None, "c".to_owned())].into(), true));
}
