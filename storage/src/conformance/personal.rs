//! Personal data: preferences, followed threads, saved and scheduled messages.

use std::{collections::BTreeMap, sync::Arc};

use hubbub_protocol::{
    ids::{RoomId, Seq},
    rest::{Draft, RoomPreference, ScheduledMessage},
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
    metadata::{RequestState, Requests, Room, User},
    preferences::PreferenceLimits,
    saved::Saved,
    scheduled::Scheduled,
    threads::{Follow, ThreadFilter},
};

pub async fn preference_is_listed_while_any_field_is_set(store: Arc<dyn Store>) {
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

pub async fn account_update_preserves_invisibility(store: Arc<dyn Store>) {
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
    let answered = Room { answer: Some(Seq(4)), solved: true, ..thread(1) };
    apply(&store, &[Effect::PutRoom(Box::new(answered.clone()))]).await;
    assert_eq!(store.room(tagged.id).await.expect("a read"), Some(answered));
    apply(&store, &[Effect::ClearAnswer(tagged.id)]).await;
    assert_eq!(store.room(tagged.id).await.expect("a read"), Some(thread(1)));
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

pub async fn reminder_is_due_once_unless_rescheduled(store: Arc<dyn Store>) {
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

pub async fn scheduled_message_is_replaced_by_its_key(store: Arc<dyn Store>) {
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

pub async fn drafts_are_capped_and_deleted_by_age_room_or_user(store: Arc<dyn Store>) {
    let thread = RoomId::from_raw(9_000);
    let parent = Some(Parent { room: ROOM, seq: Seq(1) });
    let room = Room { parent, ..Room::new(thread, Some(OWLS), RoomKind::Thread, "t", Timestamp(1)) };
    apply(&store, &[Effect::PutRoom(Box::new(room))]).await;
    let draft = |room, at| Draft { room, text: format!("at {at}"), updated_at: Timestamp(at) };
    for (user, room, at, fits) in [
        (ADA, ROOM, 1, true),
        (ADA, thread, 2, true),
        (ADA, OTHER_ROOM, 3, false),
        (ADA, ROOM, 9, true),
        (BOB, OTHER_ROOM, 1, true),
    ] {
        assert_eq!(store.put_draft(user, &draft(room, at), 2).await.expect("a write"), fits);
    }
    let of = async |user| store.drafts(user).await.expect("a read");
    assert_eq!(of(ADA).await, [draft(ROOM, 9), draft(thread, 2)]);
    store.delete_old_drafts(ROOM, Timestamp(9)).await.expect("a write");
    store.delete_draft(BOB, ROOM, Timestamp(9)).await.expect("a write");
    assert_eq!([of(ADA).await, of(BOB).await], [[draft(ROOM, 9)], [draft(OTHER_ROOM, 1)]]);
    apply(&store, &[Effect::DeleteRoom(ROOM), Effect::EraseUser(BOB)]).await;
    assert_eq!([of(ADA).await, of(BOB).await], [[], []]);

    let removed = |at: u8| Draft { text: String::new(), ..draft(RoomId::from_raw(at.into()), at.into()) };
    for Draft { room, updated_at, .. } in (1..=22).map(removed) {
        assert!(store.put_draft(ADA, &draft(room, 0), 1).await.expect("a write"), "removed drafts take no place");
        store.delete_draft(ADA, room, updated_at).await.expect("a write");
    }
    assert_eq!(of(ADA).await, Vec::from_iter((3..=22).map(removed)));
    let preferences = store.preferences(&[ADA], Timestamp(1), PreferenceLimits { entries: 9, threads: 9 }).await;
    assert_eq!(preferences.expect("a read").remove(&ADA).unwrap_or_default().drafts, []);
}

pub async fn message_request_update_is_compare_and_swap(store: Arc<dyn Store>) {
    let [open, declined] = [RequestState::Open, RequestState::Declined].map(|state| Requests::from([(BOB, state)]));
    let room = Room { requests: open.clone(), ..Room::new(ROOM, None, RoomKind::Group, "g", Timestamp(1)) };
    let (put, none) = ([Effect::PutRoom(Box::new(room))], Requests::new());
    apply(&store, &put).await;
    for (old, new, swaps) in [(&none, &declined, false), (&open, &none, true), (&none, &declined, true)] {
        assert_eq!(store.swap_requests(ROOM, old, new).await.expect("a write"), swaps);
    }
    apply(&store, &put).await;
    assert_eq!(store.room(ROOM).await.expect("a read").map(|room| room.requests), Some(declined));
}
