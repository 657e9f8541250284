//! A node that is briefly suspended, as by a debugger or VM migration, keeps its links but is marked down.

use std::time::Duration;

use super::cluster::Nodes;

#[tokio::test(start_paused = true)]
async fn removal_during_node_stall_applies_when_it_continues() {
    let nodes = Nodes::new(2).await;
    let (ada, bob) = (nodes.node(1).user("ada").await, nodes.node(1).user("bob").await);
    let (community, general) = nodes.node(1).community(ada, &[bob]).await;
    let client = nodes.node(2).connect(bob).await;
    client.follow(2, general).await;
    nodes.node(1).say(ada, general, "before").await;
    client.until("told", |frame| frame["data"]["text"] == "before").await;
    nodes.hold_up(2, true);
    nodes
        .node(1)
        .communities
        .members()
        .remove_member(ada, community, bob.user, None)
        .await
        .expect("the owner has permission");
    nodes.hold_up(2, false);
    // For a node that was stopped, time has jumped.
    tokio::time::advance(Duration::from_secs(3)).await;
    tokio::time::sleep(Duration::from_millis(300)).await;
    nodes.node(1).say(ada, general, "after").await;
    tokio::time::sleep(Duration::from_secs(3)).await;
    assert!(!client.events_of(general).contains(&"after".to_owned()), "{:?}", client.events_of(general));
}
