//! New messages need no log search, even when a minute's keys overflow the room's window.

use std::sync::Arc;

use crate::support::World;
use futures_util::future::join_all;
use hubbub_actors::{
    Caller, HubConfig,
    room::{NewPost, keys::KEYS_MAX},
};
use hubbub_protocol::ids::{MessageKey, RoomId, Seq};
use hubbub_storage::NoCache;

/// How far the clocks of the authors are off.
const CLOCKS_MS: [i64; 4] = [0, -50_000, 50_000, -3_000];
/// Messages that are sent at once.
const BURST: usize = 256;

struct Author {
    caller: Caller,
    clock_ms: i64,
}

impl Author {
    fn post(&self, world: &World, number: usize) -> NewPost {
        let ms = u64::try_from(world.hub.now().plus_ms(self.clock_ms).0).expect("after 1970");
        let mut random = [0; 10];
        random[2..].copy_from_slice(&(number as u64).to_be_bytes());
        let key = MessageKey(uuid::Builder::from_unix_timestamp_millis(ms, &random).into_uuid());
        NewPost { key, text: "goal".to_owned(), reply_to: None, files: vec![], retry: false, extras: None }
    }
}

/// Sends a burst, the authors in turn; returns the reads of the store that it took.
async fn burst(world: &World, room: RoomId, authors: &[Author], first: usize) -> u64 {
    let before = world.store.faults().reads();
    let rooms = world.hub.rooms();
    let sends = (first..first + BURST)
        .zip(authors.iter().cycle())
        .map(|(number, author)| rooms.post(author.caller, room, author.post(world, number)));
    for sent in join_all(sends).await {
        assert!(!sent.expect("members may post").repeat);
    }
    world.store.faults().reads() - before
}

#[tokio::test]
async fn new_keys_skip_log_search_and_evicted_keys_deduplicate() {
    let world = World::new().await;
    let mut authors = Vec::new();
    for (number, clock_ms) in CLOCKS_MS.into_iter().enumerate() {
        authors.push(Author { caller: world.user(&format!("user{number}")).await, clock_ms });
    }
    let callers: Vec<Caller> = authors.iter().map(|author| author.caller).collect();
    let (_, room) = world.community(callers[0], &callers[1..]).await;
    let mut early = Vec::new();
    for author in &authors {
        let post = author.post(&world, 0);
        let seq: Seq = world.hub.rooms().post(author.caller, room, post.clone()).await.expect("it is sent").seq;
        early.push((author.caller, post, seq));
    }

    let mut reads = 0;
    for first in (1..KEYS_MAX + 2 * BURST).step_by(BURST) {
        reads += burst(&world, room, &authors, first).await;
    }
    // Permissions may be read again meanwhile, once for each author.
    assert!(reads < 50, "{reads} reads");

    let next_owner = World::with_cache(HubConfig::default(), world.store.clone(), Arc::new(NoCache)).await;
    next_owner.advance(world.hub.now().0 - next_owner.hub.now().0);
    for world in [&world, &next_owner] {
        for (caller, post, seq) in &early {
            let again = world.hub.rooms().post(*caller, room, post.clone()).await.expect("a repeat");
            assert_eq!((again.seq, again.repeat), (*seq, true));
        }
    }
    let reads = burst(&next_owner, room, &authors, 2 * KEYS_MAX).await;
    assert!(reads < 50, "{reads} reads after the room was loaded");
}
