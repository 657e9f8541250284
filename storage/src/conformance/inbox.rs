//! Notifications, pushes and notification settings.

use std::{
    collections::{BTreeMap, HashMap},
    sync::Arc,
};

use hubbub_protocol::{
    ids::{DeviceId, Seq, ShardSeq, UserId},
    notification::{Cause, NotificationLevel},
    rest::NotificationSettings,
    time::Timestamp,
};

use super::{
    fixtures::{CATS, OWLS, apply, member},
    world::{ADA, BOB, EVE, OTHER_ROOM, ROOM, SHARD},
};
use crate::{
    Effect, Store,
    inbox::{Decisions, Deferred, Notification},
    jobs::Lease,
    metadata::Session,
    notifications::ChosenLevel,
    push::PushSubscription,
};

fn about(recipient: UserId, seq: u64, cause: Cause) -> Notification {
    let (ts, seq) = (Timestamp(seq.cast_signed()), Seq(seq));
    Notification { recipient, room: ROOM, seq, cause, event_seq: seq, by: EVE, ts, push_at: Some(ts) }
}

pub async fn decisions_are_stored_once_with_their_position(store: Arc<dyn Store>) {
    let added = vec![
        about(ADA, 1, Cause::Role),
        about(BOB, 1, Cause::Role),
        about(ADA, 2, Cause::Dm),
        about(ADA, 3, Cause::Reply),
    ];
    let effects = vec![Effect::AddMention { user: Some(ADA), room: ROOM, seq: Seq(1) }];
    for position in [9, 7] {
        let positions = BTreeMap::from([(SHARD, ShardSeq(position))]);
        let decisions =
            Decisions { added: added.clone(), effects: effects.clone(), positions, ..Decisions::default() };
        store.record_decisions(&decisions).await.expect("a write");
    }
    assert_eq!(store.notification_positions().await.expect("a read")[&SHARD], ShardSeq(9));
    assert_eq!(store.mention_counts(ADA, &[ROOM]).await.expect("a read")[&ROOM], 1);
    assert_eq!(store.notifications_about(ROOM, Seq(1), Seq(2), 9).await.expect("a read"), added[..3]);
    assert_eq!(store.notifications_about(ROOM, Seq(1), Seq(2), 2).await.expect("a read"), added[..2]);
    assert_eq!(store.inbox(&[ADA], None, 9).await.expect("a read"), [added[3], added[0]]);
    assert_eq!(store.inbox(&[ADA, EVE], Some(added[3].place()), 9).await.expect("a read"), added[..1]);

    store
        .record_decisions(&Decisions { withdrawn: vec![added[1]], ..Decisions::default() })
        .await
        .expect("a write");
    assert_eq!(store.inbox(&[BOB], None, 9).await.expect("a read"), []);
    assert_eq!(store.prune_notifications(Timestamp(3), 1).await.expect("a write"), 1);
    assert_eq!(store.prune_notifications(Timestamp(3), 9).await.expect("a write"), 1);
    apply(&store, &[Effect::DeleteRoom(ROOM)]).await;
    assert_eq!(store.inbox(&[ADA], None, 9).await.expect("a read"), []);
}

pub async fn deferred_event_is_kept_until_it_is_finished(store: Arc<dyn Store>) {
    let deferred = [4, 5].map(|seq| Deferred { room: ROOM, seq: Seq(seq), messages: (Seq(1), Seq(3)) }).to_vec();
    for _ in 0..2 {
        let decisions = Decisions { deferred: deferred.clone(), ..Decisions::default() };
        store.record_decisions(&decisions).await.expect("a write");
    }
    assert_eq!(store.deferred_events().await.expect("a read"), deferred);
    store
        .record_decisions(&Decisions { finished: Some(deferred[0]), ..Decisions::default() })
        .await
        .expect("a write");
    assert_eq!(store.deferred_events().await.expect("a read"), deferred[1..]);
}

pub async fn push_is_due_until_postponed_or_finished(store: Arc<dyn Store>) {
    let added = vec![about(ADA, 1, Cause::Mention), about(ADA, 2, Cause::Dm), about(ADA, 3, Cause::Dm)];
    store.record_decisions(&Decisions { added: added.clone(), ..Decisions::default() }).await.expect("a write");
    assert_eq!(store.next_push_at(Timestamp(1)).await.expect("a read"), Some(Timestamp(2)));
    let (lease, push_at) = (Lease::new(Timestamp(2), 5, 9), Some(Timestamp(7)));
    let later = store.lease_pushes(Lease { after: Timestamp(1), ..lease }).await.expect("a write");
    assert_eq!(later, [Notification { push_at, ..added[1] }]);
    assert_eq!(store.lease_pushes(lease).await.expect("a write"), [Notification { push_at, ..added[0] }]);
    store.set_push_at(&added[..2], None).await.expect("a write");
    store.set_push_at(&added[2..], Some(Timestamp(9))).await.expect("a write");
    assert_eq!(store.lease_pushes(Lease::new(Timestamp(8), 5, 9)).await.expect("a read"), []);
    let left =
        [Notification { push_at: None, ..added[0] }, Notification { push_at: Some(Timestamp(9)), ..added[2] }];
    assert_eq!(store.notifications_about(ROOM, Seq(0), Seq(9), 9).await.expect("a read"), left);
}

pub async fn subscription_ends_with_session_or_endpoint_reuse(store: Arc<dyn Store>) {
    let subscription = |user: UserId| PushSubscription {
        device: DeviceId::from_raw(user.raw()),
        user,
        endpoint: "e".into(),
        public_key: vec![4],
        secret: vec![1],
        origin: None,
    };
    let wants_all =
        |user| ChosenLevel { user, room: ROOM, level: NotificationLevel::All, until: Some(Timestamp(5)) };
    for user in [ADA, BOB] {
        let session = Session::new(subscription(user).device, user, [0; 32], Timestamp(1), Timestamp(9));
        store.create_session(&session).await.expect("a write");
        store.put_push_subscription(&subscription(user)).await.expect("a write");
        store.put_notification_level(wants_all(user)).await.expect("a write");
        apply(&store, &[Effect::PutMember(member(OWLS, user))]).await;
    }
    assert_eq!(store.push_subscriptions(&[ADA, BOB], Timestamp(8)).await.expect("a read"), [subscription(BOB)]);
    assert_eq!(store.push_subscriptions(&[BOB], Timestamp(9)).await.expect("a read"), []);
    assert_eq!(store.push_subscribers(OWLS).await.expect("a read"), [BOB]);
    assert_eq!(store.push_subscribers(CATS).await.expect("a read"), []);
    // A large community is read in another way.
    for (community, expected) in [(OWLS, &[BOB][..]), (CATS, &[])] {
        let crowd = (10_000..12_100).map(|id| Effect::PutMember(member(community, UserId::from_raw(id))));
        apply(&store, &crowd.collect::<Vec<_>>()).await;
        assert_eq!(store.push_subscribers(community).await.expect("a read"), expected);
    }
    assert_eq!(store.pushed_levels(&[ROOM]).await.expect("a read"), [wants_all(BOB)]);
    assert_eq!(store.levels_of(&[ADA], &[ROOM, OTHER_ROOM]).await.expect("a read"), [wants_all(ADA)]);
    assert_eq!(store.notification_levels(ADA, Timestamp(5), None, 9).await.expect("a read"), []);
    store.end_session(subscription(BOB).device, Timestamp(2)).await.expect("a write");
    assert_eq!(store.push_subscriptions(&[BOB], Timestamp(3)).await.expect("a read"), []);
    store.delete_push_subscription(subscription(BOB).device).await.expect("a write");
    assert_eq!(store.push_subscribers(OWLS).await.expect("a read"), []);
}

pub async fn settings_are_found_by_user_and_by_time(store: Arc<dyn Store>) {
    let settings = NotificationSettings { keywords: vec!["\"tïde\"".into()], quiet_hours: None };
    store.put_notification_settings(ADA, &NotificationSettings::default(), Timestamp(1)).await.expect("a write");
    store.put_notification_settings(ADA, &settings, Timestamp(5)).await.expect("a write");
    let stored = HashMap::from([(ADA, settings)]);
    assert_eq!(store.notification_settings(&[ADA, BOB]).await.expect("a read"), stored);
    assert_eq!(store.notification_settings_since(Timestamp(5)).await.expect("a read"), stored);
    assert!(store.notification_settings_since(Timestamp(6)).await.expect("a read").is_empty());
}
