//! Deletion keeps a message's events but removes their text.

use std::sync::Arc;

use hubbub_protocol::{
    event::{EventBody, EventKind},
    ids::{Seq, ShardSeq},
};

use super::world::{ADA, BOB, EVE, MANY, Owner, ROOM, SHARD, START_TIME, deletes, edits, key, purges, says};
use crate::{Store, Window};

const SECRET: &str = "SWORDFISH";

/// A room in which Ada has sent and edited the secret, and Bob has started a thread named after it.
async fn room_with_a_secret(store: &Arc<dyn Store>) -> Owner {
    let mut owner = Owner::of(store, SHARD).await;
    owner.stage_keyed(ROOM, ADA, Some(key(1)), says(&format!("<@{BOB}> it is {SECRET}")));
    owner.stage(ROOM, BOB, says("what is?"));
    owner.commit().await;
    owner.put(ROOM, ADA, edits(Seq(1), &format!("it was {SECRET}"))).await;
    let title = format!("it was {SECRET}");
    owner.put(ROOM, BOB, EventBody::ThreadCreated { target: Seq(1), room: ROOM, title }).await;
    owner
}

/// Cross-checks every way of reading events, and returns whether any reveals the secret.
async fn reveals_secret(owner: &Owner) -> bool {
    let store = &owner.store;
    let events = store.events(ROOM, Seq(0), MANY).await.expect("a read");
    assert_eq!(events, owner.stored(ROOM));
    assert_eq!(store.feed(SHARD, ShardSeq(0), MANY).await.expect("a read"), owner.stored_feed());
    let edits = store.edits(ROOM, Seq(1), MANY).await.expect("a read");
    let texts = events.iter().filter(|event| event.seq == Seq(1) || event.kind == EventKind::MessageEdited);
    assert_eq!(edits, texts.cloned().collect::<Vec<_>>());
    let page = store.messages(ROOM, Window::Newest, 10).await.expect("a read");
    let all = events.iter().chain(&edits).map(|event| String::from_utf8_lossy(&event.push).into_owned());
    all.chain([format!("{page:?}")]).any(|told| told.contains(SECRET))
}

pub async fn deletion_redacts_all_events_of_message(store: Arc<dyn Store>) {
    let mut owner = room_with_a_secret(&store).await;
    assert!(reveals_secret(&owner).await);
    owner.put(ROOM, ADA, deletes(Seq(1))).await;
    assert!(!reveals_secret(&owner).await);
    let known = store.find_key(ROOM, ADA, key(1), START_TIME).await.expect("a read");
    assert_eq!(known.map(|known| known.seq), Some(Seq(1)), "a repeat still finds it");
}

pub async fn purge_redacts_all_events_of_message(store: Arc<dyn Store>) {
    let mut owner = room_with_a_secret(&store).await;
    owner.put(ROOM, EVE, purges(Some(BOB), 1, 9)).await;
    assert!(reveals_secret(&owner).await, "only what Bob said is gone");
    owner.put(ROOM, EVE, purges(Some(ADA), 1, 9)).await;
    assert!(!reveals_secret(&owner).await);
}

pub async fn deletion_in_same_batch_redacts_message(store: Arc<dyn Store>) {
    let mut owner = Owner::of(&store, SHARD).await;
    let target = owner.stage(ROOM, ADA, says(SECRET));
    owner.stage(ROOM, ADA, deletes(target));
    owner.stage(ROOM, ADA, says("never mind"));
    owner.commit().await;
    assert!(!reveals_secret(&owner).await);
}
