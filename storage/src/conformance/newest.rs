//! The newest messages of a room, which determine its unread state.

use std::sync::Arc;

use hubbub_protocol::{
    event::{EventBody, Imported, MessageContent, Moved, MovedMessage},
    ids::{RoomId, Seq, UserId},
    time::Timestamp,
};

use super::world::{ADA, BOB, EVE, OTHER_ROOM, Owner, ROOM, SHARD, START_TIME, deletes, edits, pins, reacts, says};
use crate::{Store, log::NewestMessage};

const fn newest(seq: u64, by: UserId, by_others: u64) -> NewestMessage {
    NewestMessage { seq: Seq(seq), by, by_others: Seq(by_others) }
}

pub async fn newest_returns_last_two_distinct_authors(store: Arc<dyn Store>) {
    let mut owner = Owner::of(&store, SHARD).await;
    let nothing = NewestMessage::default();
    let requested = [ROOM, RoomId::from_raw(77), OTHER_ROOM];
    let reported = async || store.newest(&requested).await.expect("a read");
    assert_eq!(reported().await, [nothing; 3]);
    owner.put(ROOM, ADA, says("one")).await;
    owner.put(OTHER_ROOM, EVE, says("elsewhere")).await;
    assert_eq!(reported().await, [newest(1, ADA, 0), nothing, newest(1, EVE, 0)]);
    for (by, body) in [(BOB, says("two")), (BOB, says("three")), (ADA, reacts(Seq(1), "👍")), (ADA, pins(Seq(1)))]
    {
        owner.stage(ROOM, by, body);
    }
    owner.stage(ROOM, ADA, edits(Seq(1), "one!"));
    owner.commit().await;
    assert_eq!(reported().await[0], newest(3, BOB, 1), "only messages count");
    owner.put(ROOM, BOB, deletes(Seq(3))).await;
    assert_eq!(reported().await[0], newest(2, BOB, 1));
    owner.put(ROOM, ADA, deletes(Seq(1))).await;
    assert_eq!(reported().await[0], newest(2, BOB, 0));
    for text in ["spam", "more spam"] {
        owner.put(ROOM, EVE, says(text)).await;
    }
    assert_eq!(reported().await[0], newest(10, EVE, 2));
    owner.put(ROOM, ADA, EventBody::MessagesPurged { user: Some(EVE), from: Seq(1), to: Seq(10) }).await;
    assert_eq!(reported().await[0], newest(2, BOB, 0), "purged messages are not unread");
    assert_eq!(store.newest(&[]).await.expect("a read"), []);
}

pub async fn search_for_other_author_stops_after_1000_events(store: Arc<dyn Store>) {
    let mut owner = Owner::of(&store, SHARD).await;
    owner.stage(ROOM, ADA, says("the first"));
    for _ in 1..NewestMessage::REACH {
        owner.stage(ROOM, BOB, says("and on and on"));
    }
    owner.commit().await;
    assert_eq!(store.newest(&[ROOM]).await.expect("a read"), [newest(NewestMessage::REACH, BOB, 1)]);
    owner.put(ROOM, BOB, says("and on")).await;
    assert_eq!(store.newest(&[ROOM]).await.expect("a read"), [newest(NewestMessage::REACH + 1, BOB, 0)]);
}

const LONG_AGO: &str = "2020-04-20T10:00:00.123456Z";

fn imported() -> EventBody {
    let imported = Some(Imported { id: "1".into(), ts: LONG_AGO.into(), ..Imported::default() });
    EventBody::MessageCreated(Box::new(MessageContent { imported, ..MessageContent::default() }))
}

pub async fn imported_messages_are_never_the_newest(store: Arc<dyn Store>) {
    let mut owner = Owner::of(&store, SHARD).await;
    let import = async |owner: &mut Owner, room| {
        for _ in 0..100 {
            owner.stage(room, EVE, imported());
        }
        owner.commit().await;
    };
    // Read twice, since a store may cache the first result.
    let expect = async |expected: NewestMessage| {
        for _ in 0..2 {
            assert_eq!(
                store.newest(&[ROOM, OTHER_ROOM]).await.expect("a read"),
                [expected, NewestMessage::default()]
            );
        }
    };
    import(&mut owner, OTHER_ROOM).await;
    owner.put(ROOM, ADA, says(r#"this is no mark: ","imported":{"#)).await;
    import(&mut owner, ROOM).await;
    expect(newest(1, ADA, 0)).await;
    let later = owner.put(ROOM, BOB, says("two")).await;
    expect(newest(later.0, BOB, 1)).await;
    import(&mut owner, ROOM).await;
    expect(newest(later.0, BOB, 1)).await;
    owner.put(ROOM, BOB, deletes(later)).await;
    expect(newest(1, ADA, 0)).await;
    owner.put(ROOM, ADA, deletes(Seq(1))).await;
    expect(NewestMessage::default()).await;
}

pub async fn room_date_uses_original_message_times(store: Arc<dyn Store>) {
    let mut owner = Owner::of(&store, SHARD).await;
    let today = owner.put(ROOM, ADA, says("today")).await;
    owner.put(ROOM, EVE, imported()).await;
    assert_eq!(store.counts(&[ROOM]).await.expect("a read"), [(2, Some(START_TIME))]);
    owner.put(ROOM, ADA, deletes(today)).await;
    assert_eq!(store.counts(&[ROOM]).await.expect("a read"), [(1, Timestamp::parse(LONG_AGO).ok())]);
}

pub async fn moved_message_is_not_unread_and_leaves_pointer(store: Arc<dyn Store>) {
    let mut owner = Owner::of(&store, SHARD).await;
    let target = owner.put(ROOM, ADA, says("one")).await;
    let moved = Some(Moved { room: ROOM, seq: target, ts: START_TIME, by: BOB, edited_at: None });
    let copy = MessageContent { text: "one".into(), moved, ..MessageContent::default() };
    let seq = owner.put(OTHER_ROOM, ADA, EventBody::MessageCreated(Box::new(copy))).await;
    let moved_to = Some(MovedMessage { room: OTHER_ROOM, seq });
    owner.put(ROOM, BOB, EventBody::MessageDeleted { target, reason: None, moved_to }).await;
    assert_eq!(store.newest(&[ROOM, OTHER_ROOM]).await.expect("a read"), [NewestMessage::default(); 2]);
    let old = store.message(ROOM, target).await.expect("a read").expect("a message");
    assert_eq!((old.text.as_str(), old.moved_to), ("", moved_to));
}
