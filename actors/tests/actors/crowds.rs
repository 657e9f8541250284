//! A message for a large audience holds up no other notification, and reaches each of its people once.

use std::{sync::Arc, time::Duration};

use hubbub_actors::{Caller, HubConfig, answer::Answer, room::Change};
use hubbub_communities::Action;
use hubbub_jobs::Runner;
use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    notification::Cause,
    rest::CreateRole,
};
use hubbub_storage::{
    Effect, EffectStore as _, InboxStore as _, NoCache, PushStore as _, ReadStateStore as _, SessionStore as _,
    inbox::{Decisions, Notification},
    metadata::{Member, Session},
    push::PushSubscription,
};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use crate::support::World;

const HOLDERS: usize = 3_000;

/// A community with a large role, which bob does not hold.
struct Stage {
    world: World,
    ada: Caller,
    bob: Caller,
    room: RoomId,
    holders: Vec<UserId>,
    /// A text that mentions the role.
    call: String,
}

impl Stage {
    async fn new() -> Self {
        let world = World::new().await;
        let (ada, bob) = (world.user("ada").await, world.user("bob").await);
        let (community, room) = world.community(ada, &[bob]).await;
        let (owner, request) = (Action { by: ada.user, community, reason: None }, CreateRole::default());
        let role =
            world.communities.roles().create_role(&owner, CreateRole { name: "crowd".into(), ..request }).await;
        let role = role.expect("she owns it").id;
        let mut holders = Vec::new();
        for number in 0..HOLDERS {
            holders.push(world.user(&format!("holder{number}")).await.user);
        }
        let member = |user: &UserId| Member { roles: vec![role], ..Member::new(community, *user, world.hub.now()) };
        let members: Vec<Effect> = holders.iter().map(member).map(Effect::PutMember).collect();
        world.store.apply(&members).await.expect("a write");
        Self { world, ada, bob, room, holders, call: format!("<@&{role}> hear this") }
    }

    async fn notified(&self, seq: Seq) -> usize {
        self.world.store.notifications_about(self.room, seq, seq, usize::MAX).await.expect("a read").len()
    }

    /// Mentions the role and waits for the first notifications. Returns the seq and the notifying task.
    async fn begin_to_call(&self) -> (Seq, JoinHandle<()>) {
        self.world.store.faults().delay(|| Duration::from_millis(50));
        let mut runner = Runner::new(self.world.hub.jobs());
        self.world.notifications.register_jobs(&mut runner);
        let following = tokio::spawn(runner.run(CancellationToken::new()));
        let seq = self.world.say(self.ada, self.room, &self.call).await;
        while self.notified(seq).await == 0 {}
        (seq, following)
    }

    async fn badge_of(&self, user: UserId) -> u64 {
        let counts = self.world.store.mention_counts(user, &[self.room]).await.expect("a read");
        counts.get(&self.room).copied().unwrap_or_default()
    }
}

#[tokio::test(start_paused = true)]
async fn later_mention_in_the_same_room_overtakes_a_large_role() {
    let stage = Stage::new().await;
    let (call, _following) = stage.begin_to_call().await;
    let later = stage.world.say(stage.ada, stage.room, &format!("<@{}> and you", stage.bob.user)).await;
    while stage.notified(later).await == 0 {}
    assert!(stage.notified(call).await < HOLDERS);
    stage.world.notifications.catch_up().await.expect("the store answers");
    assert_eq!(stage.notified(call).await, HOLDERS);
}

#[tokio::test(start_paused = true)]
async fn large_role_notification_completes_after_crash() {
    let stage = Stage::new().await;
    let (call, following) = stage.begin_to_call().await;
    following.abort();
    assert!(stage.notified(call).await < HOLDERS);
    let restarted = World::with_cache(HubConfig::default(), stage.world.store.clone(), Arc::new(NoCache)).await;
    restarted.notifications.catch_up().await.expect("the store answers");
    assert_eq!(stage.notified(call).await, HOLDERS);
    assert_eq!((stage.badge_of(stage.holders[0]).await, stage.badge_of(stage.holders[HOLDERS - 1]).await), (1, 1));
    assert_eq!(stage.world.store.deferred_events().await.expect("a read"), []);
}

#[tokio::test(start_paused = true)]
async fn deletion_during_fan_out_leaves_no_notifications() {
    let stage = Stage::new().await;
    let (call, _following) = stage.begin_to_call().await;
    let (answer, deleted) = Answer::awaited();
    stage.world.hub.rooms().change_in_order(stage.ada, stage.room, call, Change::Delete(None), answer).await;
    deleted.await.expect("an answer").expect("it is hers");
    stage.world.notifications.catch_up().await.expect("the store answers");
    assert_eq!(stage.notified(call).await, 0);
    assert_eq!((stage.badge_of(stage.holders[0]).await, stage.badge_of(stage.holders[HOLDERS - 1]).await), (0, 0));
}

#[tokio::test(start_paused = true)]
async fn push_overtakes_earlier_large_audience() {
    let Stage { world, ada, bob, room, holders, .. } = Stage::new().await;
    let (seq, now) = (world.say(ada, room, "hello").await, world.hub.now());
    let session = Session::new(bob.device, bob.user, [0; 32], now, now.plus_ms(3_600_000));
    world.store.create_session(&session).await.expect("a write");
    let (endpoint, public_key, secret) = ("e".to_owned(), vec![4], vec![1]);
    let subscription =
        PushSubscription { device: bob.device, user: bob.user, endpoint, public_key, secret, origin: None };
    world.store.put_push_subscription(&subscription).await.expect("a write");
    let due = |recipient, ms_ago: i64| Notification {
        recipient,
        room,
        seq,
        cause: Cause::Role,
        event_seq: seq,
        by: ada.user,
        ts: now,
        push_at: Some(now.plus_ms(-ms_ago)),
    };
    let added = holders.iter().map(|user| due(*user, 2)).chain([due(bob.user, 1)]).collect();
    world.store.record_decisions(&Decisions { added, ..Decisions::default() }).await.expect("a write");
    let (pushes, has_more) = world.notifications.lease_pushes().await.expect("the store answers");
    assert!(has_more);
    assert_eq!(pushes.iter().map(|push| push.notifications[0].recipient).collect::<Vec<_>>(), [bob.user]);
}
