//! Tests of a room's decisions about sends.

use super::*;
use uuid::Uuid;

const ADA: UserId = UserId::from_raw(1);
const BOB: UserId = UserId::from_raw(2);
const NOW: Timestamp = Timestamp(1_795_435_200_000);

fn room(rules: Rules) -> RoomCore {
    let keys = KeyWindow::new(NOW.plus_ms(-600_000));
    RoomCore::new(RoomId::from_raw(5), Seq(0), Timestamp(0), keys, rules)
}

fn key(now: Timestamp, n: u8) -> MessageKey {
    let ms = u64::try_from(now.0).expect("after 1970");
    MessageKey(uuid::Builder::from_unix_timestamp_millis(ms, &[n; 10]).into_uuid())
}

fn post(n: u8, text: &str) -> NewPost {
    NewPost { key: key(NOW, n), text: text.into(), reply_to: None, files: vec![], retry: false, extras: None }
}

fn decide(room: &RoomCore, by: UserId, post: &NewPost, now: Timestamp) -> Result<Decision, ErrorCode> {
    room.decide_post(by, Permissions::MEMBER, post, now, false).map_err(|refusal| refusal.code)
}

fn accept(room: &mut RoomCore, by: UserId, post: &NewPost, now: Timestamp) -> Seq {
    let Ok(Decision::Accept(event)) = decide(room, by, post, now) else { panic!("refused: {post:?}") };
    room.apply(&event);
    event.seq
}

#[test]
fn messages_are_numbered_from_one_without_a_gap() {
    let mut room = room(Rules::default());
    let numbers = [1, 2, 3].map(|n| accept(&mut room, ADA, &post(n, "hi"), NOW));
    assert_eq!(numbers, [Seq(1), Seq(2), Seq(3)]);
}

#[test]
fn retry_returns_original_seq_even_if_now_refused() {
    let mut room = room(Rules::default());
    let first = post(1, "hello");
    let seq = accept(&mut room, ADA, &first, NOW);
    room.set_rules(Rules { archived: true, slow_mode_s: 0 });
    assert_eq!(decide(&room, ADA, &first, NOW), Ok(Decision::Repeat(seq, NOW)));
    let other_text = NewPost { text: String::new(), ..first };
    assert_eq!(decide(&room, ADA, &other_text, NOW), Ok(Decision::Repeat(seq, NOW)));
}

#[test]
fn keys_are_scoped_per_author() {
    let mut room = room(Rules::default());
    let numbers = [ADA, BOB].map(|by| accept(&mut room, by, &post(1, "hi"), NOW));
    assert_eq!(numbers, [Seq(1), Seq(2)]);
}

#[test]
fn key_older_than_window_is_searched_once() {
    let room = room(Rules::default());
    let old = NewPost { key: key(NOW.plus_ms(-3_600_000), 1), ..post(1, "hi") };
    let untimed = NewPost { key: MessageKey(Uuid::from_u128(77)), ..post(1, "hi") };
    let future = NewPost { key: key(NOW.plus_ms(3_600_000), 1), ..post(1, "hi") };
    for post in [old, untimed, future] {
        assert!(matches!(decide(&room, ADA, &post, NOW), Ok(Decision::Search(_))), "{post:?}");
        let judged = room.decide_post(ADA, Permissions::MEMBER, &post, NOW, true);
        assert!(matches!(judged, Ok(Decision::Accept(_))), "{post:?}");
    }
}

#[test]
fn slow_mode_reports_remaining_wait() {
    let mut room = room(Rules { archived: false, slow_mode_s: 10 });
    accept(&mut room, ADA, &post(1, "hi"), NOW);
    let refusal = room.decide_post(ADA, Permissions::MEMBER, &post(2, "again"), NOW.plus_ms(4_000), false);
    let refusal = refusal.expect_err("too soon");
    assert_eq!((refusal.code, refusal.retry_after_ms), (ErrorCode::SlowMode, Some(6_000)));
    accept(&mut room, BOB, &post(3, "me too"), NOW.plus_ms(4_000));
    accept(&mut room, ADA, &post(4, "now"), NOW.plus_ms(10_000));
}

#[test]
fn refused_post_leaves_state_unchanged() {
    let mut room = room(Rules::default());
    assert_eq!(decide(&room, ADA, &post(1, " "), NOW), Err(ErrorCode::Empty));
    assert_eq!(decide(&room, ADA, &post(1, &"a".repeat(8_001)), NOW), Err(ErrorCode::TooLong));
    let nobody = room.decide_post(BOB, Permissions::VIEW, &post(1, "hi"), NOW, false);
    assert_eq!(nobody.expect_err("no permission").code, ErrorCode::Forbidden);
    let answer = NewPost { reply_to: Some(Seq(1)), ..post(1, "hi") };
    assert_eq!(decide(&room, ADA, &answer, NOW), Err(ErrorCode::NotFound));
    assert_eq!(accept(&mut room, ADA, &post(1, "hi"), NOW), Seq(1));
}

#[test]
fn timestamps_stay_monotonic_under_small_clock_skew() {
    let mut room = room(Rules::default());
    accept(&mut room, ADA, &post(1, "hi"), NOW);
    let event = room.event(ADA, None, EventBody::MemberJoined { user: ADA }, NOW.plus_ms(-5_000));
    assert_eq!(event.ts, NOW);
}

/// Regression: after one node's clock was a day ahead, later messages inherited that time and slow mode blocked
/// everyone for a day.
#[test]
fn future_timestamp_does_not_block_later_posts() {
    let rules = Rules { archived: false, slow_mode_s: 10 };
    let mut room = room(rules);
    let tomorrow = NOW.plus_ms(86_400_000);
    accept(&mut room, ADA, &post(1, "from tomorrow"), tomorrow);
    let late = NewPost { key: key(NOW, 2), ..post(2, "now") };
    let judged = room.decide_post(ADA, Permissions::MEMBER, &late, NOW, true).expect("she has not just sent");
    let Decision::Accept(event) = judged else { panic!("a new message: {judged:?}") };
    assert_eq!(event.ts, NOW);
    room.apply(&event);
    let soon = NOW.plus_ms(4_000);
    let refusal = room.decide_post(ADA, Permissions::MEMBER, &post(3, "again"), soon, true).expect_err("too soon");
    assert_eq!((refusal.code, refusal.retry_after_ms), (ErrorCode::SlowMode, Some(6_000)));
}

#[test]
fn room_with_future_head_uses_current_time() {
    let keys = KeyWindow::new(NOW.plus_ms(-600_000));
    let room = RoomCore::new(RoomId::from_raw(5), Seq(7), NOW.plus_ms(86_400_000), keys, Rules::default());
    assert_eq!(room.event(ADA, None, EventBody::MemberJoined { user: ADA }, NOW).ts, NOW);
}
