//! Send latency on an idle node and during store outages.

use std::time::Duration;

use hubbub_actors::room::NewPost;
use hubbub_protocol::{error::ErrorCode, ids::MessageKey, shard::ShardBits};
use hubbub_storage::mem::AppendFault;
use tokio::time::Instant;

use crate::support::World;

/// The paused clock measures only waiting. Regression: batches lingered at any load, so at 50 messages a second every
/// send took 40 ms.
#[tokio::test(start_paused = true)]
async fn send_on_idle_node_does_not_linger() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (_, room) = world.community(ada, &[]).await;
    // Let the startup load decay.
    tokio::time::sleep(Duration::from_secs(5)).await;
    for number in 0..150 {
        let begun = Instant::now();
        world.say(ada, room, "hello").await;
        assert!(begun.elapsed() <= Duration::from_millis(1), "message {number} took {:?}", begun.elapsed());
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// An unreachable database fails slowly, and leaves the append's outcome unknown.
#[tokio::test(start_paused = true)]
async fn send_to_unresponsive_store_fails_after_five_seconds() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (_, room) = world.community(ada, &[]).await;
    world.say(ada, room, "before").await;
    let (faults, begun) = (world.store.faults(), Instant::now());
    faults.hold_appends();
    faults.next_append(AppendFault::FailBefore);
    let key = MessageKey(uuid::Uuid::now_v7());
    let post =
        NewPost { key, text: "meanwhile".to_owned(), reply_to: None, files: vec![], retry: false, extras: None };
    let silence = async {
        faults.until_held(1).await;
        tokio::time::sleep(Duration::from_secs(4)).await;
        faults.fail_reads(true);
        faults.release_appends();
    };
    let rooms = world.hub.rooms();
    let (answer, ()) = tokio::join!(rooms.post(ada, room, post), silence);
    assert_eq!(answer.expect_err("it was not stored").code, ErrorCode::Unavailable);
    assert!(begun.elapsed() < Duration::from_secs(6), "{:?}", begun.elapsed());
}

/// Regression: a failed batch read during loading counted against the room, which stayed quarantined after the store
/// recovered.
#[tokio::test]
async fn store_outage_does_not_quarantine_room() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (community, first) = world.community(ada, &[]).await;
    let shard_of = |room| ShardBits::new(4).shard_of(room);
    let mut room = world.public_room(ada, community, "room").await;
    while shard_of(room) != shard_of(first) {
        room = world.public_room(ada, community, &format!("room-{}", room.raw())).await;
    }
    // Activate the shard first, so that the failure hits the read of the room's log.
    world.say(ada, first, "before").await;
    world.hub.metadata_cache().access(ada.user, room).await.expect("she may send there");
    let post = || NewPost {
        key: MessageKey(uuid::Uuid::now_v7()),
        text: "meanwhile".to_owned(),
        reply_to: None,
        files: vec![],
        retry: false,
        extras: None,
    };
    world.store.faults().fail_reads(true);
    for failures in 1..=3 {
        let refusal = world.hub.rooms().post(ada, room, post()).await.expect_err("the log cannot be read");
        assert_eq!(refusal.code, ErrorCode::Unavailable);
        world.until("the failure is seen", || world.hub.observe().actors_failed >= failures).await;
    }
    world.store.faults().fail_reads(false);
    assert!(!world.hub.is_quarantined(room), "the store failed, and not the room");
    world.say(ada, room, "after").await;
}

/// Searches of messages failed for as long as the names of a large community were read.
#[tokio::test(start_paused = true)]
async fn only_searches_for_people_wait_for_a_long_read_of_names() {
    let world = World::new().await;
    let (id, _) = world.community(world.user("ada").await, &[]).await;
    let metadata_cache = world.hub.metadata_cache();
    metadata_cache.forget_everything();
    metadata_cache.community(id).await.expect("a read");
    metadata_cache.policy(id).await.expect("a read");
    world.store.faults().delay(|| Duration::from_secs(10));
    assert!(!metadata_cache.with_names_or_default(id, |_| true).await.expect("no refusal"));
    assert!(metadata_cache.with_names(id, |_| true).await.expect("the names"));
    assert!(metadata_cache.with_names_or_default(id, |_| true).await.expect("the names"));
}
