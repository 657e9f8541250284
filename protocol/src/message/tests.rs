//! Tests of how events change a message.

use super::*;

const ADA: UserId = UserId::from_raw(1);
const BOB: UserId = UserId::from_raw(2);

fn event(seq: u64, by: UserId, body: EventBody) -> Event {
    Event { room: RoomId::from_raw(5), seq: Seq(seq), ts: Timestamp(1_000), by, key: None, body }
}

fn folded(bodies: Vec<(UserId, EventBody)>) -> MessageState {
    let created =
        EventBody::MessageCreated(Box::new(MessageContent { text: "hi".into(), ..MessageContent::default() }));
    let mut state = MessageState::begin(&event(1, ADA, created)).expect("a message");
    for (seq, (by, body)) in (2..).zip(bodies) {
        state.apply(&event(seq, by, body));
    }
    state
}

fn added(emoji: &str) -> EventBody {
    EventBody::ReactionAdded { target: Seq(1), emoji: Emoji::parse(emoji).expect("an emoji"), count: None }
}

#[test]
fn reactions_count_people_once_in_order_of_first_use() {
    let removed = EventBody::ReactionRemoved { target: Seq(1), emoji: Emoji::parse("👍").expect("an emoji") };
    let state = folded(vec![(ADA, added("👍")), (BOB, added("🎉")), (BOB, added("👍")), (BOB, added("👍"))]);
    let seen = state.seen_by(BOB, None).reactions;
    let got: Vec<_> = seen.iter().map(|r| (r.emoji.as_str(), r.count, r.me)).collect();
    assert_eq!(got, [("👍", 2, true), ("🎉", 1, true)]);
    let state = folded(vec![(ADA, added("👍")), (ADA, removed)]);
    assert!(state.reactions.is_empty());
}

#[test]
fn mention_added_by_edit_counts_once_from_edit() {
    let edited =
        |text: String| (ADA, EventBody::MessageEdited { target: Seq(1), mentions: Mentions::of(&text), text });
    let (bob, all) = (format!("<@{BOB}>"), "@everyone".to_owned());
    let edits = vec![edited(bob.clone()), edited(format!("{bob} {all}")), edited(format!("hi {all}"))];
    let since = |edits: usize, all: &[(UserId, EventBody)]| folded(all[..edits].to_vec()).mentioned;
    assert_eq!(since(1, &edits), [(Some(BOB), Seq(2))]);
    assert_eq!(since(2, &edits), [(Some(BOB), Seq(3)), (None, Seq(3))], "once, not twice");
    assert_eq!(since(3, &edits), [(None, Seq(3))]);
}

#[test]
fn deleted_message_keeps_only_its_position() {
    let target = Seq(1);
    let edited = EventBody::MessageEdited { target, text: "late".into(), mentions: Mentions::default() };
    let deleted = EventBody::MessageDeleted { target, reason: None, moved_to: None };
    let state = folded(vec![(BOB, added("👍")), (ADA, deleted), (ADA, edited)]);
    assert!(state.deleted && state.text.is_empty() && state.reactions.is_empty());
    assert_eq!(state.seq, target);
}

#[test]
fn title_matches_message_ignoring_case_and_markup() {
    let named = |text: &str, title: &str| {
        let edited = EventBody::MessageEdited { target: Seq(1), text: text.into(), mentions: Mentions::default() };
        let thread =
            EventBody::ThreadCreated { target: Seq(1), room: RoomId::from_raw(6), title: title.to_owned() };
        folded(vec![(ADA, edited), (BOB, thread)]).has_named_thread()
    };
    for title in ["my pin is 1234", "My PIN is 1234.", "pin is 12", "🎉"] {
        assert!(named("so: my **pin**\nis `1234` 🎉", title), "{title}");
    }
    for title in ["Tides", "…", "pin 1234"] {
        assert!(!named("so: my **pin**\nis `1234` 🎉", title), "{title}");
    }
}

#[test]
fn purge_affects_only_its_range_and_user() {
    let purge = |user, from| EventBody::MessagesPurged { user, from: Seq(from), to: Seq(9) };
    assert!(folded(vec![(BOB, purge(Some(ADA), 1))]).deleted);
    assert!(!folded(vec![(BOB, purge(Some(BOB), 1))]).deleted);
    assert!(!folded(vec![(BOB, purge(None, 2))]).deleted);
}
