//! Finds the posts of a forum whose titles resemble one that is being typed.
//!
//! The titles come from the store and not from the index of messages, where long texts and replies would crowd them out.
//! Those of a large forum are cached for a while, so each suggestion is checked against the store before it is shown.

use std::{sync::Arc, time::Duration};

use hubbub_actors::{Caller, Hub, answer::OrUnavailable as _, bounded_cache::BoundedCache};
use hubbub_communities::Communities;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::RoomId,
    permissions::Permissions,
    rest::ListedThread,
    time::Timestamp,
};
use hubbub_search::TitleIndex;
use hubbub_storage::threads::ThreadFilter;
use tokio::sync::OnceCell;

/// Posts that are suggested.
const SUGGESTIONS_MAX: usize = 5;
/// Further candidates, to make up for those that are gone.
const SPARE: usize = 3;
/// The characters of a typed title that count: as many as a title can have.
const TITLE_CHARS_MAX: usize = 100;
/// Posts of a forum that are compared, the most recently active first. They take about 3 MB.
const TITLES_MAX: usize = 10_000;
/// A forum with fewer posts is read for each request, and so is never out of date.
const CACHED_FROM: usize = 200;
/// Forums in the cache, and for how long.
const FORUMS_MAX: u64 = 32;
const CACHED_FOR: Duration = Duration::from_secs(30);

struct Post {
    id: RoomId,
    title: String,
    active_at: Timestamp,
}

struct Titles {
    posts: Vec<Post>,
    index: TitleIndex,
}

/// The titles of forums. Requests that arrive while a forum is being read wait for that read.
pub(super) struct TitleCache(BoundedCache<RoomId, Arc<OnceCell<Titles>>>);

impl Default for TitleCache {
    fn default() -> Self {
        Self(BoundedCache::new(FORUMS_MAX).expiring_after(CACHED_FOR))
    }
}

pub(super) async fn find(
    hub: &Hub,
    communities: &Communities,
    TitleCache(cache): &TitleCache,
    caller: Caller,
    forum: RoomId,
    title: &str,
) -> Result<Vec<ListedThread>, Refusal> {
    if !hub.metadata_cache().access(caller.user, forum).await?.permissions.has(Permissions::HISTORY) {
        return Err(Refusal::forbidden("read what was said before"));
    }
    let cell = cache.get(&forum).unwrap_or_else(|| {
        let cell = Arc::new(OnceCell::new());
        cache.insert(forum, cell.clone());
        cell
    });
    let Titles { posts, index } = cell.get_or_try_init(|| read_titles(hub, forum)).await?;
    if posts.len() < CACHED_FROM {
        cache.invalidate(&forum);
    }
    let title: String = title.chars().take(TITLE_CHARS_MAX).collect();
    let best: Vec<&Post> =
        index.similar(&title, SUGGESTIONS_MAX + SPARE).into_iter().map(|at| &posts[at]).collect();
    if best.is_empty() {
        return Ok(Vec::new());
    }
    let ids: Vec<RoomId> = best.iter().map(|post| post.id).collect();
    let rooms = hub.store().rooms(&ids).await.or_unavailable()?;
    let mut current = Vec::new();
    for post in best {
        // A match with a title that has since been removed would reveal its words.
        let room = rooms.iter().find(|room| room.id == post.id && room.name == post.title);
        current.extend(room.map(|room| (room.clone(), post.active_at)));
    }
    let mut listed = communities.room_manager().listed_threads(caller, &current).await?;
    listed.retain(|post| post.last_reply.is_some() || post.message.as_ref().is_some_and(|first| !first.deleted));
    listed.truncate(SUGGESTIONS_MAX);
    Ok(listed)
}

async fn read_titles(hub: &Hub, forum: RoomId) -> Result<Titles, Refusal> {
    let threads = hub
        .store()
        .threads_by_activity(forum, &ThreadFilter::default(), None, TITLES_MAX)
        .await
        .or_unavailable()?;
    let indexing = tokio::task::spawn_blocking(move || {
        let index = TitleIndex::new(threads.iter().map(|(room, _)| room.name.as_str()));
        let posts = threads.into_iter().map(|(room, active_at)| Post { id: room.id, title: room.name, active_at });
        Titles { posts: posts.collect(), index }
    });
    indexing.await.map_err(|_| Refusal::new(ErrorCode::Unavailable, "the titles could not be compared: try again"))
}
