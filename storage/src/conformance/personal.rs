//! What users keep for themselves: preferences, followed threads, saved and scheduled messages.

use std::{collections::BTreeMap, sync::Arc};

use hubbub_protocol::{
    ids::{RoomId, Seq},
    rest::{RoomPreference, ScheduledMessage},
    room::{Parent, RoomKind},
    time::Timestamp,
};

use super::{
    fixtures::{OWLS, apply},
    world::{ADA, BOB, OTHER_ROOM, ROOM, key},
};
use crate::{
    Effect, Store,
    inbox::Decisions,
    jobs::Lease,
    metadata::{Room, User},
    saved::Saved,
    scheduled::Scheduled,
    threads::{Follow, ThreadFilter},
};

pub async fn a_preference_is_listed_while_any_part_of_it_is_set(store: Arc<dyn Store>) {
    store.set_favourite(ADA, ROOM, true).await.expect("a write");
    store.set_unread_from(ADA, ROOM, Some(Seq(4))).await.expect("a write");
    store.set_favourite(ADA, OTHER_ROOM, true).await.expect("a write");
    store.set_favourite(ADA, OTHER_ROOM, false).await.expect("a write");
    let expected = RoomPreference { room: ROOM, favourite: true, unread_from: Some(Seq(4)) };
    assert_eq!(store.room_preferences(ADA, None, 9).await.expect("a read"), [expected]);
    assert_eq!(store.room_preferences(ADA, Some(ROOM), 9).await.expect("a read"), []);
    apply(&store, &[Effect::DeleteRoom(ROOM)]).await;
    assert_eq!(store.room_preferences(ADA, None, 9).await.expect("a read"), []);
}

pub async fn changing_an_account_keeps_it_invisible(store: Arc<dyn Store>) {
    let put = [Effect::PutUser(Box::new(User::new(ADA, "ada", Timestamp(1))))];
    apply(&store, &put).await;
    store.set_invisible(ADA, true).await.expect("a write");
    apply(&store, &put).await;
    assert!(store.user(ADA).await.expect("a read").expect("an account").invisible);
}

pub async fn threads_are_listed_by_activity_filtered_and_followed(store: Arc<dyn Store>) {
    let thread = |id: u64| Room {
        parent: Some(Parent { room: ROOM, seq: Seq(id) }),
        ..Room::new(RoomId::from_raw(id), Some(OWLS), RoomKind::Thread, "t", Timestamp(10))
    };
    let tagged = Room { tags: vec!["50%".into(), "bug".into()], solved: true, locked: true, ..thread(1) };
    let put =
        [tagged.clone(), Room { tags: vec!["bugs".into()], ..thread(2) }, Room { archived: true, ..thread(3) }]
            .map(|room| Effect::PutRoom(Box::new(room)));
    apply(&store, &put).await;
    let follows = vec![Follow::by_event(tagged.id, ADA, Seq(5)), Follow::by_event(thread(2).id, ADA, Seq(5))];
    store.put_follow(Follow::by_choice(thread(2).id, ADA, false, Seq(5))).await.expect("a write");
    for at in [30, 20] {
        let activity = BTreeMap::from([(tagged.id, Timestamp(at))]);
        store
            .record_decisions(&Decisions { activity, follows: follows.clone(), ..Decisions::default() })
            .await
            .expect("a write");
    }
    apply(&store, &put).await;
    let any = ThreadFilter::default;
    for (filter, after, expected) in [
        (any(), None, vec![1, 3, 2]),
        (any(), Some((Timestamp(10), RoomId::from_raw(3))), vec![2]),
        (ThreadFilter { archived: Some(false), ..any() }, None, vec![1, 2]),
        (ThreadFilter { archived: Some(true), idle_before: Timestamp(11), ..any() }, None, vec![3, 2]),
        (ThreadFilter { tag: Some("bug".into()), ..any() }, None, vec![1]),
        (ThreadFilter { tag: Some("%".into()), ..any() }, None, vec![]),
        (ThreadFilter { solved: Some(false), ..any() }, None, vec![3, 2]),
    ] {
        let found = store.threads_by_activity(ROOM, &filter, after, 9).await.expect("a read");
        assert_eq!(found.iter().map(|(room, _)| room.id.raw()).collect::<Vec<_>>(), expected, "{filter:?}");
    }
    assert_eq!(store.followed_threads(ADA, None, 9).await.expect("a read"), [(tagged.clone(), Timestamp(30))]);
    assert_eq!(store.follows(&[tagged.id], None).await.expect("a read"), follows[..1]);
    assert_eq!(store.follows(&[tagged.id], Some(BOB)).await.expect("a read"), []);
}

pub async fn a_reminder_is_due_until_it_is_given_and_again_when_it_is_moved(store: Arc<dyn Store>) {
    let saved = Saved { user: ADA, room: ROOM, seq: Seq(1), saved_at: Timestamp(1), remind_at: Some(Timestamp(5)) };
    let moved = Saved { remind_at: Some(Timestamp(7)), ..saved };
    store.put_saved(saved).await.expect("a write");
    assert_eq!(store.lease_reminders(Lease::new(Timestamp(4), 0, 9)).await.expect("a read"), []);
    store.put_saved(Saved { saved_at: Timestamp(2), ..moved }).await.expect("a write");
    store.finish_reminder(saved).await.expect("a write");
    assert_eq!(store.lease_reminders(Lease::new(Timestamp(7), 0, 9)).await.expect("a read"), [moved]);
    store.finish_reminder(moved).await.expect("a write");
    assert_eq!(store.lease_reminders(Lease::new(Timestamp(7), 0, 9)).await.expect("a read"), []);
    assert_eq!(store.saved_messages(ADA).await.expect("a read"), [moved]);
    store.delete_saved(ADA, ROOM, Seq(1)).await.expect("a write");
    assert_eq!(store.saved_messages(ADA).await.expect("a read"), []);
}

pub async fn a_scheduled_message_is_replaced_by_its_key(store: Arc<dyn Store>) {
    let message =
        ScheduledMessage { key: key(1), room: ROOM, text: "hi".into(), send_at: Timestamp(5), failure: None };
    let waiting = Scheduled { user: ADA, message: message.clone(), due_at: Some(Timestamp(5)) };
    store.put_scheduled(&waiting).await.expect("a write");
    assert_eq!(store.lease_scheduled(Lease::new(Timestamp(4), 0, 9)).await.expect("a read"), []);
    assert_eq!(store.lease_scheduled(Lease::new(Timestamp(5), 0, 9)).await.expect("a read"), [waiting]);
    let failed =
        Scheduled { user: ADA, message: ScheduledMessage { failure: Some("no".into()), ..message }, due_at: None };
    store.put_scheduled(&failed).await.expect("a write");
    store.delete_scheduled(BOB, key(1)).await.expect("a write");
    assert_eq!(store.lease_scheduled(Lease::new(Timestamp(9), 0, 9)).await.expect("a read"), []);
    assert_eq!(store.scheduled_messages(ADA).await.expect("a read"), [failed]);
    store.delete_scheduled(ADA, key(1)).await.expect("a write");
    assert_eq!(store.scheduled_messages(ADA).await.expect("a read"), []);
}
