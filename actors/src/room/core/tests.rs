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
fn a_repeat_is_given_the_first_number_even_when_it_would_be_refused_now() {
    let mut room = room(Rules::default());
    let first = post(1, "hello");
    let seq = accept(&mut room, ADA, &first, NOW);
    room.set_rules(Rules { archived: true, slow_mode_s: 0 });
    assert_eq!(decide(&room, ADA, &first, NOW), Ok(Decision::Repeat(seq, NOW)));
    let other_text = NewPost { text: String::new(), ..first };
    assert_eq!(decide(&room, ADA, &other_text, NOW), Ok(Decision::Repeat(seq, NOW)));
}

#[test]
fn the_same_key_of_two_people_is_two_messages() {
    let mut room = room(Rules::default());
    let numbers = [ADA, BOB].map(|by| accept(&mut room, by, &post(1, "hi"), NOW));
    assert_eq!(numbers, [Seq(1), Seq(2)]);
}

#[test]
fn a_key_that_may_be_older_than_memory_is_searched_for_once() {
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
fn slow_mode_says_how_long_to_wait() {
    let mut room = room(Rules { archived: false, slow_mode_s: 10 });
    accept(&mut room, ADA, &post(1, "hi"), NOW);
    let refusal = room.decide_post(ADA, Permissions::MEMBER, &post(2, "again"), NOW.plus_ms(4_000), false);
    let refusal = refusal.expect_err("too soon");
    assert_eq!((refusal.code, refusal.retry_after_ms), (ErrorCode::SlowMode, Some(6_000)));
    accept(&mut room, BOB, &post(3, "me too"), NOW.plus_ms(4_000));
    accept(&mut room, ADA, &post(4, "now"), NOW.plus_ms(10_000));
}

#[test]
fn a_refused_post_leaves_no_trace() {
    let mut room = room(Rules::default());
    assert_eq!(decide(&room, ADA, &post(1, " "), NOW), Err(ErrorCode::Empty));
    assert_eq!(decide(&room, ADA, &post(1, &"a".repeat(8_001)), NOW), Err(ErrorCode::TooLong));
    let nobody = room.decide_post(BOB, Permissions::VIEW, &post(1, "hi"), NOW, false);
    assert_eq!(nobody.expect_err("no right").code, ErrorCode::Forbidden);
    let answer = NewPost { reply_to: Some(Seq(1)), ..post(1, "hi") };
    assert_eq!(decide(&room, ADA, &answer, NOW), Err(ErrorCode::NotFound));
    assert_eq!(accept(&mut room, ADA, &post(1, "hi"), NOW), Seq(1));
}

#[test]
fn times_do_not_go_back_with_a_clock_that_is_a_little_behind() {
    let mut room = room(Rules::default());
    accept(&mut room, ADA, &post(1, "hi"), NOW);
    let event = room.event(ADA, None, EventBody::MemberJoined { user: ADA }, NOW.plus_ms(-5_000));
    assert_eq!(event.ts, NOW);
}

/// One node's clock was a day ahead: for a day every later message had that time, and slow mode let nobody in.
#[test]
fn a_time_that_a_wrong_clock_set_holds_up_nobody() {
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
fn a_room_whose_newest_message_is_from_the_future_goes_on_at_the_time_of_now() {
    let keys = KeyWindow::new(NOW.plus_ms(-600_000));
    let room = RoomCore::new(RoomId::from_raw(5), Seq(7), NOW.plus_ms(86_400_000), keys, Rules::default());
    assert_eq!(room.event(ADA, None, EventBody::MemberJoined { user: ADA }, NOW).ts, NOW);
}
