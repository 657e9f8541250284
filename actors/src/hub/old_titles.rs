//! Corrects the titles that earlier releases took from messages: raw Markdown, spoilers, words that were edited out.
//!
//! It is done once for a store. A node waits a few seconds for it as it starts, and does the rest while it serves.
//!
//! # Failure
//!
//! A run that fails or is interrupted is repeated at the next start. Nodes may run it at the same time, since a title is
//! replaced only if it is still the one that was read.

use std::{sync::Arc, time::Duration};

use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use hubbub_protocol::{
    event::{Event, EventBody},
    room::Parent,
    thread_title,
};
use hubbub_storage::{Effect, ErrorChain, StoreError, metadata::Room};
use tokio::task::JoinHandle;

use super::parts::Parts;
use crate::peers::MetadataChange;

/// The name under which the store notes that it is done.
const DONE: &str = "thread_titles_corrected";
/// How long a start waits.
const START_WAIT: Duration = Duration::from_secs(3);
/// Communities read at once, and threads corrected in one transaction.
const PAGE: usize = 200;
/// Threads read at the same time: a part of the connections that read.
const AT_ONCE: usize = 4;
/// Texts of one message that its title is compared with.
const TEXTS_MAX: usize = 1_000;

/// Starts the correction; gives its task if it is still running after [`START_WAIT`].
pub(super) async fn start(parts: &Arc<Parts>) -> Option<JoinHandle<()>> {
    let parts = parts.clone();
    let mut task = tokio::spawn(async move {
        if let Err(error) = correct_all(&parts).await {
            tracing::warn!(error = %ErrorChain(&error), "could not correct thread titles; the next start tries again");
        }
    });
    tokio::time::timeout(START_WAIT, &mut task).await.is_err().then_some(task)
}

async fn correct_all(parts: &Arc<Parts>) -> Result<(), StoreError> {
    let store = &parts.env.store;
    if store.secret(DONE).await?.is_some() {
        return Ok(());
    }
    let mut after = None;
    loop {
        let communities = store.list_communities(None, after, PAGE).await?;
        let Some(last) = communities.last() else { break };
        after = Some(last.id);
        for community in &communities {
            for rooms in store.rooms_of(community.id, true).await?.chunks(PAGE) {
                correct(parts, rooms.to_vec()).await?;
            }
        }
    }
    store.secret_or(DONE, &[1]).await.map(drop)
}

async fn correct(parts: &Arc<Parts>, rooms: Vec<Room>) -> Result<(), StoreError> {
    let corrections = stream::iter(rooms).map(|room| correction(parts.clone(), room)).buffered(AT_ONCE);
    let corrections: Vec<Option<(Effect, MetadataChange)>> = corrections.try_collect().await?;
    let (effects, metadata): (Vec<Effect>, Vec<MetadataChange>) = corrections.into_iter().flatten().unzip();
    if !effects.is_empty() {
        parts.env.store.apply(&effects).await?;
        parts.invalidator.metadata_changed(metadata).await;
    }
    Ok(())
}

/// The change that a room's title needs, if it is a thread and needs one.
async fn correction(parts: Arc<Parts>, thread: Room) -> Result<Option<(Effect, MetadataChange)>, StoreError> {
    let Some(parent) = thread.parent else { return Ok(None) };
    let message = parts.env.store.message(parent.room, parent.seq).await?;
    let Some(message) = message.filter(|message| !message.deleted && message.has_named_thread()) else {
        return Ok(None);
    };
    let Some((_, from)) = message.thread else { return Ok(None) };
    let earlier = if message.edited_at.is_some() { texts(&parts, parent).await? } else { Vec::new() };
    let earlier: Vec<&str> = earlier.iter().chain([&message.text]).map(String::as_str).collect();
    // Without the room in the cache, rooms that the text names are left unnamed.
    drop(parts.metadata_cache.room(parent.room).await);
    parts.metadata_cache.read_names(&message.text).await;
    let name = |named| parts.metadata_cache.cached_name(parent.room, named);
    let to = thread_title::updated(&from, &earlier, &message.text, name);
    let changed_item = MetadataChange::Room { room: thread.id, community: thread.community };
    Ok(to.map(|to| (Effect::RetitleThread { thread: thread.id, parent, from, to }, changed_item)))
}

async fn texts(parts: &Parts, message: Parent) -> Result<Vec<String>, StoreError> {
    let events = parts.env.store.edits(message.room, message.seq, TEXTS_MAX).await?;
    let text = |push: &[u8]| match Event::decode(push).ok()?.body {
        EventBody::MessageCreated(created) => Some(created.text),
        EventBody::MessageEdited { text, .. } => Some(text),
        _ => None,
    };
    Ok(events.iter().filter_map(|event| text(&event.push)).collect())
}
