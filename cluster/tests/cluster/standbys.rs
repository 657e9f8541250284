//! Which members vote, and how a standby replaces a lost voter.

use hubbub_cluster::{control::Role, runtime::RuntimeTiming};

use crate::members::{RAFT, World, until};

async fn five_members(timing: RuntimeTiming) -> World {
    let mut world = World::of_one_with(timing, RAFT).await;
    for number in 2..=5 {
        world.join(number, Role::Voter).await;
    }
    world
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn five_members_survive_loss_of_leader_and_voter() {
    let mut world = five_members(RuntimeTiming::for_tests()).await;
    world.settled(5).await;
    let leader = world.leader().await;
    let other = world.ids().into_iter().find(|node| *node != leader).unwrap();
    world.kill(leader).await;
    world.kill(other).await;
    let survivor = world.node(world.ids()[0]);
    until("the three others own all shards", async || {
        let map = survivor.map();
        (map.shards_of(leader) + map.shards_of(other) == 0).then_some(())
    })
    .await;
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn standby_replaces_dead_voter() {
    let mut world = five_members(RuntimeTiming { voters_max: 3, ..RuntimeTiming::for_tests() }).await;
    world.settled(3).await;
    let leader = world.leader().await;
    let before = until("two stand by", async || {
        let status = world.node(leader).status();
        (status.learners.len() == 2).then_some(status)
    })
    .await;
    for node in world.ids() {
        until("everyone knows who", async || (world.node(node).status().learners == before.learners).then_some(()))
            .await;
    }
    let dead = *before.voters.iter().find(|voter| **voter != leader).unwrap();
    world.kill(dead).await;
    let after = until("three live ones vote", async || {
        let status = world.node(leader).status();
        (status.voters.len() == 3 && !status.voters.contains(&dead) && !status.voters_changing).then_some(status)
    })
    .await;
    assert!(after.voters.difference(&before.voters).all(|new| before.learners.contains(new)), "{after:?}");
    world.start(dead).await;
    until("the one that came back stands by", async || {
        let status = world.node(leader).status();
        (status.learners.len() == 2 && status.learners.contains(&dead)).then_some(())
    })
    .await;
    assert_eq!(world.node(leader).status().voters, after.voters);
    world.end().await;
}
