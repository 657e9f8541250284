//! Moved messages, and the origins of threads.

use std::sync::Arc;

use hubbub_protocol::{
    event::EventBody,
    ids::Seq,
    notification::Cause,
    room::{Parent, RoomKind},
    time::Timestamp,
};

use super::{
    fixtures::{OWLS, apply},
    world::{ADA, BOB, OTHER_ROOM, Owner, ROOM, SHARD, deletes, reacts, says},
};
use crate::{
    Effect, Store,
    inbox::{Decisions, Notification},
    metadata::Room,
    moves::{Place, ThreadOrigin, locate, start_of},
    saved::Saved,
};

const FIRST: Place = Place { room: ROOM, seq: Seq(1) };
const SECOND: Place = Place { room: OTHER_ROOM, seq: Seq(5) };
const THIRD: Place = Place { room: ROOM, seq: Seq(9) };

pub async fn references_follow_moves_that_no_log_remembers(store: Arc<dyn Store>) {
    let (Place { room, seq }, ts) = (FIRST, Timestamp(1));
    let saved = Saved { user: ADA, room, seq, saved_at: ts, remind_at: Some(ts) };
    let mention = Notification {
        recipient: ADA,
        room,
        seq,
        cause: Cause::Role,
        event_seq: seq,
        by: BOB,
        ts,
        push_at: Some(ts),
    };
    store.put_saved(saved).await.expect("a write");
    store.record_decisions(&Decisions { added: vec![mention], ..Decisions::default() }).await.expect("a write");
    for (from, to) in [(FIRST, SECOND), (SECOND, THIRD), (SECOND, THIRD)] {
        store.record_move(from, to).await.expect("a write");
    }
    let seq = THIRD.seq;
    assert_eq!(store.recorded_move(FIRST).await.expect("a read"), Some(THIRD));
    assert_eq!(store.saved_messages(ADA).await.expect("a read"), [Saved { seq, ..saved }]);
    let copy = Notification { seq, event_seq: Seq(0), push_at: None, ..mention };
    assert_eq!(store.notifications_about(room, seq, seq, 9).await.expect("a read"), [copy]);
    store.put_reply_copy(FIRST, SECOND).await.expect("a write");
    assert_eq!(store.reply_copy(FIRST).await.expect("a read"), Some(SECOND));
}

pub async fn logged_moves_are_listed_and_followed(store: Arc<dyn Store>) {
    let mut owner = Owner::of(&store, SHARD).await;
    let moved = EventBody::MessageDeleted { target: Seq(1), reason: None, moved_to: Some(SECOND) };
    owner.put(ROOM, ADA, says("moves")).await;
    for body in [says("goes"), reacts(Seq(1), "👍"), deletes(Seq(2)), moved] {
        owner.put(ROOM, BOB, body).await;
    }
    assert_eq!(store.deletions(start_of(ROOM), 1).await.expect("a read"), [(FIRST, true)]);
    assert_eq!(store.deletions(FIRST, 9).await.expect("a read"), [(Place { seq: Seq(2), ..FIRST }, false)]);
    assert_eq!(locate(&*store, FIRST).await.expect("a read"), (SECOND, None));
    let events = store.events_about(FIRST, BOB, 9).await.expect("a read");
    assert_eq!(Vec::from_iter(events.iter().map(|event| event.seq.0)), [5, 3]);
}

pub async fn thread_keeps_its_origin_and_names_its_users(store: Arc<dyn Store>) {
    let parent = Some(Parent { room: ROOM, seq: Seq(1) });
    let thread = Room { parent, ..Room::new(OTHER_ROOM, Some(OWLS), RoomKind::Thread, "t", Timestamp(1)) };
    apply(&store, &[Effect::PutRoom(Box::new(thread))]).await;
    assert_eq!(store.thread_at(FIRST).await.expect("a read"), Some(OTHER_ROOM));
    for user in [ADA, BOB] {
        let origin = ThreadOrigin { first_by: None, named_by: Some(user), named_at: Timestamp(2) };
        store.put_thread_origin(OTHER_ROOM, origin).await.expect("a write");
        assert_eq!(store.thread_origin(OTHER_ROOM).await.expect("a read"), Some(origin));
        assert_eq!(store.threads_named_by(user).await.expect("a read"), [OTHER_ROOM]);
    }
    store.set_unread_from(ADA, OTHER_ROOM, Some(Seq(3))).await.expect("a write");
    assert_eq!(store.users_with_belongings(OTHER_ROOM).await.expect("a read"), [ADA]);
    assert_eq!(
        Vec::from_iter(store.unread_marks(ADA, &[ROOM, OTHER_ROOM]).await.expect("a read")),
        [(OTHER_ROOM, Seq(3))]
    );
}
