//! Removals that outlive their caller.

use std::{sync::atomic::Ordering, time::Duration};

use hubbub_cluster::{
    control::{MemberState, Refusal, member::FOUNDER},
    runtime::OperationError,
};

use crate::members::{TIMEOUT, World, until};

/// Regression test: `node remove` reported that the removal continues, but the node kept draining for ever.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn removal_outlives_caller_unless_undrained() {
    let world = World::of(3).await;
    let (leader, node) = (world.leader().await, world.follower().await);
    world.nodes[&node].actors.release_ms.store(200, Ordering::Relaxed);
    let begin = async || {
        let begun = world.node(leader).remove(node, Duration::ZERO).await;
        assert!(matches!(begun, Err(OperationError::StillGoing { .. })), "{begun:?}");
    };
    begin().await;
    world.node(leader).undrain(node).await.unwrap();
    world.settled(3).await;
    begin().await;
    until("it is no member any more", async || {
        (!world.node(leader).map().members.contains_key(&node)).then_some(())
    })
    .await;
    assert_eq!(world.node(leader).remove(node, Duration::ZERO).await, Ok(()), "whoever asks again is told");
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn last_member_cannot_be_removed() {
    let world = World::of_one().await;
    world.settled(1).await;
    let refused = world.node(FOUNDER).remove(FOUNDER, TIMEOUT).await;
    assert_eq!(refused, Err(OperationError::Refused(Refusal::LastMember)));
    assert_eq!(world.node(FOUNDER).map().members[&FOUNDER].state, MemberState::Up);
    world.end().await;
}
