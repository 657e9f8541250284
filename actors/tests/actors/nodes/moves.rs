//! Message changes in flight during a shard move succeed and are applied exactly once.

use std::time::Duration;

use hubbub_actors::{Caller, room::Rooms};
use hubbub_protocol::{
    emoji::Emoji,
    error::Refusal,
    ids::{NodeId, RoomId, Seq},
    rest::Changed,
};
use hubbub_storage::LogStore;
use tokio::task::JoinHandle;

use super::cluster::Nodes;
use crate::support::World;

/// Time limit for an unblocked change; retries happen every 50 ms.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);
/// Longer than the brief wait for a previous owner's response.
const LONG: Duration = Duration::from_millis(300);

/// Ada, a member on the second node, and a message of hers in a room that the first one orders.
async fn talked(nodes: &Nodes) -> (Caller, RoomId, Seq) {
    let ada = nodes.node(1).user("ada").await;
    let (_, general) = nodes.node(1).community(ada, &[]).await;
    let seq = nodes.node(2).say(ada, general, "#0").await;
    (ada, general, seq)
}

fn reacting(world: &World, by: Caller, room: RoomId, seq: Seq) -> JoinHandle<Result<Changed, Refusal>> {
    let rooms: Rooms = world.hub.rooms();
    tokio::spawn(async move { rooms.react(by, room, seq, Emoji::from_archive("👍")).await })
}

/// Waits until this many reads are held.
async fn until_held(nodes: &Nodes, reads: usize) {
    let held = nodes.store.faults().until_messages_held(reads);
    tokio::time::timeout(RESPONSE_TIMEOUT, held).await.expect("it is read");
}

/// Asserts that the change succeeded and was applied once.
async fn assert_once(nodes: &Nodes, room: RoomId, change: JoinHandle<Result<Changed, Refusal>>) {
    let answer = tokio::time::timeout(RESPONSE_TIMEOUT, change).await.expect("answered").expect("no panic");
    let Ok(Changed::Event { event_seq }) = answer else { panic!("{answer:?}") };
    let events = nodes.store.events(room, Seq(0), 100).await.expect("a read");
    let reactions = events.iter().filter(|event| String::from_utf8_lossy(&event.push).contains("reaction.added"));
    assert_eq!(reactions.map(|event| event.seq).collect::<Vec<_>>(), [event_seq]);
}

#[tokio::test(start_paused = true)]
async fn unstarted_change_follows_room_to_new_owner() {
    let nodes = Nodes::new(3).await;
    let (ada, general, seq) = talked(&nodes).await;
    let faults = nodes.store.faults();
    faults.hold_messages(true);
    let change = reacting(nodes.node(2), ada, general, seq);
    // The first node reads the message; the third one does after it.
    until_held(&nodes, 1).await;
    nodes.hand_over(general, 3).await;
    until_held(&nodes, 2).await;
    tokio::time::sleep(LONG).await;
    faults.hold_messages(false);
    assert_once(&nodes, general, change).await;
}

#[tokio::test(start_paused = true)]
async fn change_awaits_late_response_while_owner_is_up() {
    let nodes = Nodes::new(3).await;
    let (ada, general, seq) = talked(&nodes).await;
    let faults = nodes.store.faults();
    nodes.slow_answers(LONG);
    faults.hold_appends();
    let change = reacting(nodes.node(2), ada, general, seq);
    faults.until_held(1).await;
    // The owner lets the room go once its append is settled.
    tokio::join!(nodes.hand_over(general, 3), async { faults.release_appends() });
    assert_once(&nodes, general, change).await;
}

#[tokio::test(start_paused = true)]
async fn change_stops_waiting_when_owner_is_down() {
    let nodes = Nodes::new(3).await;
    let (ada, general, seq) = talked(&nodes).await;
    let faults = nodes.store.faults();
    faults.hold_messages(true);
    let change = reacting(nodes.node(2), ada, general, seq);
    tokio::time::sleep(LONG).await;
    nodes.kill(1);
    nodes.give(general, 3);
    let refused = tokio::time::timeout(Duration::from_secs(1), change).await.expect("answered").expect("no panic");
    assert_eq!(refused.expect_err("nobody knows").code.as_str(), "unavailable");
}

#[tokio::test(start_paused = true)]
async fn change_follows_room_through_second_move() {
    let nodes = Nodes::new(2).await;
    let (ada, general, seq) = talked(&nodes).await;
    let faults = nodes.store.faults();
    faults.hold_messages(true);
    let change = reacting(nodes.node(2), ada, general, seq);
    until_held(&nodes, 1).await;
    nodes.hand_over(general, 2).await;
    // The second node now serves the request itself, in queue order.
    until_held(&nodes, 2).await;
    nodes.hand_over(general, 1).await;
    until_held(&nodes, 3).await;
    faults.hold_messages(false);
    assert_once(&nodes, general, change).await;
}

#[tokio::test(start_paused = true)]
async fn permission_reload_after_move_does_not_deadlock_change() {
    let nodes = Nodes::new(2).await;
    let (ada, general, seq) = talked(&nodes).await;
    let faults = nodes.store.faults();
    faults.hold_messages(true);
    let change = reacting(nodes.node(2), ada, general, seq);
    until_held(&nodes, 1).await;
    nodes.hand_over(general, 2).await;
    until_held(&nodes, 2).await;
    nodes.node(2).hub.metadata_cache().forget_everything();
    faults.hold_messages(false);
    assert_once(&nodes, general, change).await;
}

#[tokio::test(start_paused = true)]
async fn request_reaches_new_owner_after_failed_load() {
    let nodes = Nodes::new(2).await;
    let (ada, general, seq) = talked(&nodes).await;
    nodes.give(general, 2);
    nodes.give(general, 1);
    // The first node believes that it owns the room, but cannot get an epoch to load it.
    nodes.isolate(1);
    nodes.give(general, 2);
    let change = reacting(nodes.node(1), ada, general, seq);
    nodes.node(1).until("it tried", || nodes.node(1).hub.observe().actors_failed > 0).await;
    nodes.rejoin(1);
    assert_eq!(nodes.owner(general), NodeId(2));
    assert_once(&nodes, general, change).await;
}
