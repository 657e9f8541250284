//! Once a permission is taken away, no later message reaches that user, on any node.

use std::{
    sync::atomic::{AtomicU64, Ordering},
    time::Duration,
};

use futures_util::{StreamExt as _, future::join_all, stream};
use hubbub_actors::Caller;
use hubbub_communities::Action;
use hubbub_protocol::{
    ids::{CommunityId, RoleId, RoomId, Seq},
    op::{Mode, Op},
    permissions::Permissions,
    rest::{CreateBan, CreateRole, SetOverwrite, UpdateRole},
};
use hubbub_storage::{LogStore as _, metadata::SanctionKind};

use super::{cluster::Nodes, dice::Dice};

const REVOCATIONS_EACH: usize = 20;
const SENDERS: usize = 20;
const MESSAGES_PER_VICTIM: u64 = 200;

/// A room that only roles can see.
struct Stage {
    nodes: Nodes,
    owner: Action,
    moderator: Caller,
    room: RoomId,
    /// Revocations so far. Messages keep pace with them, so that every revocation races with some.
    revoked: AtomicU64,
    /// Revocations followed by messages before the user was readmitted.
    raced: AtomicU64,
}

impl Stage {
    async fn new() -> Self {
        let nodes = Nodes::new(3).await;
        let moderator = nodes.node(1).user("ada").await;
        let (community, room): (CommunityId, RoomId) = nodes.node(1).community(moderator, &[]).await;
        let (roles, hidden) = (nodes.node(1).communities.roles(), UpdateRole::default());
        let owner = Action { by: moderator.user, community, reason: None };
        let hidden = UpdateRole { permissions: Some(Permissions::MEMBER.without(Permissions::VIEW)), ..hidden };
        roles.update_role(&owner, community.everyone(), hidden).await.expect("she owns it");
        nodes.give(room, 2);
        Self { nodes, owner, moderator, room, revoked: AtomicU64::new(0), raced: AtomicU64::new(0) }
    }

    /// Makes a user a member who sees the room by a role of their own.
    async fn admit(&self, user: Caller, role: Option<RoleId>) -> RoleId {
        let (communities, owner) = (self.nodes.node(1).communities.clone(), &self.owner);
        let request = CreateRole { name: user.user.to_string(), position: Some(1), ..CreateRole::default() };
        let role = match role {
            Some(role) => role,
            None => communities.roles().create_role(owner, request).await.expect("a role").id,
        };
        communities.moderation().lift(owner, SanctionKind::Ban, user.user).await.expect("no ban");
        communities.members().join(user, owner.community).await.expect("a member");
        let view = UpdateRole { permissions: Some(Permissions::VIEW), ..UpdateRole::default() };
        communities.roles().update_role(owner, role, view).await.expect("a role update");
        communities.roles().set_member_role(owner, user.user, role, true).await.expect("a role");
        let roles = communities.roles();
        let neutral =
            roles.set_overwrite(self.moderator, self.room, user.user.into(), SetOverwrite::default(), None);
        neutral.await.expect("no overwrite");
        role
    }

    /// Takes the room from a user in one of five ways, through one of the nodes.
    async fn revoke(&self, user: Caller, role: RoleId, turn: usize) {
        let (communities, owner) = (self.nodes.node(1 + turn % 3).communities.clone(), &self.owner);
        let nothing = UpdateRole { permissions: Some(Permissions::NONE), ..UpdateRole::default() };
        let denial = SetOverwrite { deny: Permissions::VIEW, ..SetOverwrite::default() };
        let revoked = match turn % 5 {
            0 => communities.roles().set_member_role(owner, user.user, role, false).await,
            1 => communities.roles().update_role(owner, role, nothing).await.map(drop),
            2 => communities.roles().set_overwrite(self.moderator, self.room, user.user.into(), denial, None).await,
            3 => communities.members().remove_member(self.moderator, owner.community, user.user, None).await,
            _ => communities.moderation().ban(owner, user.user, &CreateBan::default()).await.map(drop),
        };
        revoked.expect("she owns it");
        self.revoked.fetch_add(1, Ordering::SeqCst);
    }

    async fn head(&self) -> u64 {
        self.nodes.store.heads(&[self.room]).await.expect("a read")[0].0
    }

    /// Returns how many messages reached the victim while that was allowed.
    async fn be_revoked(&self, number: usize) -> usize {
        let world = self.nodes.node(1 + number % 3);
        let user = world.user(&format!("victim{number}")).await;
        let (client, mut role, mut closed) = (world.connect(user).await, None, Vec::new());
        let mut ids = 2..;
        for turn in number..number + REVOCATIONS_EACH {
            let own = *role.insert(self.admit(user, role).await);
            // Retry a subscription that races with another permission change.
            for id in &mut ids {
                let answer = client.follow(id, self.room).await;
                if answer["ok"].is_object() {
                    break;
                }
                assert!(answer["error"]["retryable"] == true && id < 200, "{answer}");
            }
            self.revoke(user, own, turn).await;
            let from = self.head().await;
            tokio::time::sleep(Duration::from_millis(50)).await;
            closed.push(from + 1..=self.head().await);
        }
        let seqs: Vec<u64> = client
            .frames()
            .iter()
            .filter(|frame| frame["ev"] == "room")
            .filter_map(|event| event["seq"].as_u64())
            .collect();
        let leaked: Vec<&u64> = seqs.iter().filter(|seq| closed.iter().any(|range| range.contains(seq))).collect();
        assert!(leaked.is_empty(), "victim {number} got {leaked:?}");
        self.raced.fetch_add(closed.iter().filter(|range| !range.is_empty()).count() as u64, Ordering::SeqCst);
        client.disconnect();
        seqs.len()
    }

    async fn send(&self, number: usize, messages: u64) {
        for sent in 0..messages / SENDERS as u64 {
            while self.revoked.load(Ordering::SeqCst) < sent * 2 {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
            self.nodes.node(1 + number % 3).say(self.moderator, self.room, "hi").await;
        }
    }
}

/// Races revocations with messages on three nodes. Returns the number of permitted deliveries, and of revocations that
/// were followed by messages.
async fn race(victims: usize) -> (usize, u64) {
    let messages = victims as u64 * MESSAGES_PER_VICTIM;
    let stage = Stage::new().await;
    stage.nodes.lag(Dice::new(24));
    // A few at a time: changes of permissions in one community are serialised.
    let victims = stream::iter(0..victims).map(|number| stage.be_revoked(number)).buffer_unordered(2);
    let (received, _) = tokio::join!(
        victims.collect::<Vec<_>>(),
        join_all((0..SENDERS).map(|number| stage.send(number, messages)))
    );
    assert_eq!(stage.head().await, messages);
    (received.iter().sum(), stage.raced.load(Ordering::SeqCst))
}

#[tokio::test(start_paused = true)]
async fn revocations_leak_no_messages() {
    let (received, raced) = Box::pin(race(5)).await;
    assert!(received > 0 && raced > 0, "{received} deliveries, {raced} races");
}

#[tokio::test(start_paused = true)]
async fn heavy_thousand_revocations_leak_no_messages() {
    let (received, raced) = Box::pin(race(50)).await;
    assert!(received > 100, "only {received} messages were delivered");
    assert!(raced > 300, "only {raced} revocations were followed by messages");
}

#[tokio::test]
async fn s3_member_without_history_gets_no_earlier_messages() {
    let stage = Stage::new().await;
    let (world, denial) =
        (stage.nodes.node(3), SetOverwrite { deny: Permissions::HISTORY, ..SetOverwrite::default() });
    let bob = world.user("bob").await;
    let role = stage.admit(bob, None).await;
    world
        .communities
        .roles()
        .set_overwrite(stage.moderator, stage.room, role.into(), denial, None)
        .await
        .expect("stored");
    world.say(stage.moderator, stage.room, "before").await;
    let client = world.connect(bob).await;
    let subscribed =
        client.call(2, Op::Subscribe { room: stage.room, after: Some(Seq(0)), mode: Mode::Live }).await;
    assert_eq!(subscribed["ok"]["gap"], true);
    world.say(stage.moderator, stage.room, "after").await;
    client.until("sent the new message", |frame| frame["data"]["text"] == "after").await;
    assert_eq!(client.events_of(stage.room), ["after"]);
}
