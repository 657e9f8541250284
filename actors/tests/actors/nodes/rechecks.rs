//! Each node finds out for itself who has lost a room, at a cost that does not grow with the community.

use std::{sync::Arc, time::Duration};

use hubbub_actors::{
    Caller, Connection,
    peers::wire::{GetConnectedUsers, Revoke},
};
use hubbub_communities::Action;
use hubbub_protocol::{
    ids::RoomId,
    op::{Intents, Op, WatchTarget},
    peer::PeerMessage as _,
    permissions::Permissions,
    rest::{CreateBan, SetOverwrite, UpdateRole, UpdateRoom},
};
use hubbub_storage::LogStore as _;

use super::cluster::Nodes;

/// A community of ada's that bob has joined.
struct Stage {
    nodes: Nodes,
    ada: Caller,
    bob: Caller,
    owner: Action,
    room: RoomId,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Loss {
    Ban,
    OwnOverwrite,
    EveryonesOverwrite,
    EveryonesRole,
    MadePrivate,
    TakenOffTheList,
}

impl Stage {
    async fn new() -> Self {
        let nodes = Nodes::new(3).await;
        let (ada, bob) = (nodes.node(1).user("ada").await, nodes.node(1).user("bob").await);
        let (community, room) = nodes.node(1).community(ada, &[bob]).await;
        Self { nodes, ada, bob, owner: Action { by: ada.user, community, reason: None }, room }
    }

    async fn thread(&self) -> RoomId {
        let world = self.nodes.node(1);
        let seq = world.say(self.ada, self.room, "a topic").await;
        world.hub.rooms().thread(self.ada, self.room, seq, None).await.expect("a thread").room
    }

    async fn inflict(&self, loss: Loss) {
        let Self { ada, bob, owner, room, .. } = self;
        let (communities, everyone) = (self.nodes.node(1).communities.clone(), owner.community.everyone());
        let denial = SetOverwrite { deny: Permissions::VIEW, ..SetOverwrite::default() };
        let blind = UpdateRole { permissions: Some(Permissions::NONE), ..UpdateRole::default() };
        let private = UpdateRoom { private: Some(true), ..UpdateRoom::default() };
        let ban = CreateBan { purge_s: Some(3_600), ..CreateBan::default() };
        let done = match loss {
            Loss::Ban => communities.moderation().ban(owner, bob.user, &ban).await.map(drop),
            Loss::OwnOverwrite => {
                communities.roles().set_overwrite(*ada, *room, bob.user.into(), denial, None).await
            }
            Loss::EveryonesOverwrite => {
                communities.roles().set_overwrite(*ada, *room, everyone.into(), denial, None).await
            }
            Loss::EveryonesRole => communities.roles().update_role(owner, everyone, blind).await.map(drop),
            Loss::MadePrivate => communities.room_manager().update_room(*ada, *room, private).await.map(drop),
            Loss::TakenOffTheList => communities.members().remove_room_member(*ada, *room, bob.user).await,
        };
        done.expect("she owns it");
    }
}

async fn a_lost_room_takes_its_threads_along(has_older_node: bool) {
    use Loss::{Ban, EveryonesOverwrite, EveryonesRole, MadePrivate, OwnOverwrite, TakenOffTheList};
    for loss in [Ban, OwnOverwrite, EveryonesOverwrite, EveryonesRole, MadePrivate, TakenOffTheList] {
        let stage = Stage::new().await;
        let (Stage { nodes, ada, bob, room, .. }, thread) = (&stage, stage.thread().await);
        if loss == TakenOffTheList {
            stage.inflict(MadePrivate).await;
            nodes.node(1).communities.members().add_room_member(*ada, *room, bob.user).await.expect("she owns it");
        }
        let mut clients = Vec::new();
        for (node, user) in [(1, bob), (2, bob), (3, bob), (3, ada)] {
            let client = nodes.node(node).connect(*user).await;
            assert!(client.follow(2, thread).await["ok"].is_object());
            clients.push(client);
        }
        if has_older_node {
            nodes.downgrade(3);
        }
        nodes.sent(&[]);
        stage.inflict(loss).await;
        let old_way = nodes.sent(&[Revoke::KIND, GetConnectedUsers::KIND]);
        assert!(old_way.iter().all(|sent| *sent == (1, 3)), "{loss:?}: {old_way:?}");
        assert_eq!(old_way.is_empty(), !has_older_node, "{loss:?}");
        nodes.node(2).say(*ada, thread, "after").await;
        clients.pop().expect("ada's").until("sent it", |frame| frame["data"]["text"] == "after").await;
        for client in clients {
            if loss != TakenOffTheList {
                client.until("told", |frame| frame["ev"] == "community").await;
            }
            client.settle(3).await;
            assert_eq!(client.events_of(thread), Vec::<String>::new(), "{loss:?}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn revoking_room_revokes_threads_on_every_node() {
    a_lost_room_takes_its_threads_along(false).await;
}

#[tokio::test(start_paused = true)]
async fn revoking_room_revokes_threads_on_previous_release() {
    a_lost_room_takes_its_threads_along(true).await;
}

#[tokio::test(start_paused = true)]
async fn revoking_room_ends_member_list_watch() {
    let stage = Stage::new().await;
    let Stage { nodes, ada, bob, room, owner } = &stage;
    let (of_ada, of_bob) = (nodes.node(2).connect(*ada).await, nodes.node(2).connect(*bob).await);
    for client in [&of_ada, &of_bob] {
        let watched = client.call(2, Op::Watch(WatchTarget::UsersAndList { users: Vec::new(), room: *room })).await;
        assert!(watched["ok"].is_object(), "{watched}");
    }
    stage.inflict(Loss::EveryonesOverwrite).await;
    let eve = nodes.node(1).user("eve").await;
    nodes.node(1).communities.members().join(eve, owner.community).await.expect("it is public");
    of_ada.until("told of eve", |frame| frame["ev"] == "members").await;
    assert!(of_bob.frames().iter().all(|frame| frame["ev"] != "members"));
}

#[tokio::test(start_paused = true)]
async fn ban_purge_reads_do_not_grow_with_threads() {
    let mut reads = Vec::new();
    for threads in [2, 200] {
        let stage = Stage::new().await;
        let (world, thread) = (stage.nodes.node(1), stage.thread().await);
        for _ in 1..threads {
            stage.thread().await;
        }
        let seq = world.say(stage.bob, thread, "spam").await;
        let before = world.store.faults().reads();
        stage.inflict(Loss::Ban).await;
        reads.push(world.store.faults().reads() - before);
        assert!(world.store.message(thread, seq).await.expect("a read").is_some_and(|message| message.deleted));
    }
    // Finding where the purge begins takes one more read for four times the events.
    assert!(reads[1] <= reads[0] + 6, "{reads:?}");
}

#[tokio::test(start_paused = true)]
async fn only_users_without_sync_get_list_reload_push() {
    let Stage { nodes, ada, bob, room, .. } = Stage::new().await;
    let (world, of_bob) = (nodes.node(2), nodes.node(2).recorder());
    let connection: Arc<dyn Connection> = of_bob.clone();
    let intents = Intents::named(&["sync".to_owned()]);
    let _session =
        world.hub.sessions().identify(connection, 1, bob, "test".into(), intents).await.expect("a session");
    let of_ada = world.connect(ada).await;
    let renamed = UpdateRoom { name: Some("hall".into()), ..UpdateRoom::default() };
    nodes.node(1).communities.room_manager().update_room(ada, room, renamed).await.expect("she owns it");
    of_ada.until("told", |frame| frame["ev"] == "community" && frame["name"] == "hall").await;
    tokio::time::sleep(Duration::from_secs(1)).await;
    assert!(of_bob.frames().iter().all(|frame| frame["ev"] != "community"));
}
