//! Caches rendered pages while they are valid.
//!
//! Each request validates the page against two things. One is the head of the room's log, which the node that
//! orders the room has in memory and other nodes read in batches. The other is the facts, which every node
//! invalidates before a change to them is acknowledged.
//!
//! # Invariants
//!
//! * A response always reflects the edits and deletions made before its request began.
//! * A page is rendered by one request at a time, and few pages at once, so that web readers barely slow down the
//!   chat.

use std::{
    hash::{BuildHasher as _, RandomState},
    net::IpAddr,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

use hubbub_actors::bounded_cache::BoundedCache;
use hubbub_app::state::App;
use hubbub_protocol::{error::Refusal, time::Timestamp};
use hubbub_storage::refusal::store_unavailable;
use tokio::sync::{Mutex, Semaphore};

use super::{
    address::Page,
    document,
    facts::Facts,
    source::{Shared, Source, Written},
    trail::{Missed, Shown, Trails},
};
use crate::web::Asset;

/// The size of the cache: about 500 pages.
const BYTES_MAX: u64 = 32 << 20;
/// The minimum weight of a page: a redirect has no text, but has dependencies.
const PAGE_BYTES_MIN: u64 = 4 << 10;
/// How long a page may lack new activity: a busy room's pages are rendered four times a second.
const STALE_MAX_MS: u64 = 250;
/// The maximum age of a page, after which its counts, such as thread replies, are refreshed.
const AGE_MAX_MS: u64 = 60_000;
/// Pages rendered concurrently.
const RENDERS_MAX: usize = 4;
/// Rendering locks: two pages that hash to the same one wait for each other.
const RENDER_LOCKS: usize = 64;

/// A page's cache key. It includes the request's origin, because the page's links start with it.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct Key {
    pub(super) origin: String,
    pub(super) page: Page,
}

/// A rendered page and its dependencies.
#[derive(Debug)]
pub(super) struct Made {
    pub(super) asset: Asset,
    pub(super) path: String,
    /// Whether search engines may list it.
    pub(super) is_listed: bool,
    at: Timestamp,
    facts: Facts,
    /// The global version of the facts when this page's were last validated.
    version: AtomicU64,
    logs: Vec<Shown>,
}

/// The cache of rendered pages.
#[derive(Debug)]
pub(super) struct Cache {
    made: BoundedCache<Key, Arc<Made>>,
    pub(super) shared: Shared,
    trails: Trails,
    turns: Vec<Mutex<()>>,
    hasher: RandomState,
    makers: Semaphore,
}

impl Default for Cache {
    fn default() -> Self {
        let size = |made: &Arc<Made>| (made.asset.size() as u64).max(PAGE_BYTES_MIN);
        Self {
            made: BoundedCache::weighted(BYTES_MAX, size),
            shared: Shared::default(),
            trails: Trails::default(),
            turns: (0..RENDER_LOCKS).map(|_| Mutex::default()).collect(),
            hasher: RandomState::new(),
            makers: Semaphore::new(RENDERS_MAX),
        }
    }
}

impl Cache {
    /// The current page; `None` when nothing is published there. A client that requests too many uncached pages is
    /// refused.
    pub(super) async fn find(
        &self,
        app: &App,
        key: Key,
        client: Option<IpAddr>,
    ) -> Result<Option<Arc<Made>>, Refusal> {
        if let Some(made) = self.current(app, &key).await? {
            return Ok(Some(made));
        }
        if let Some(decision) = app.limits.page(client, app.now()) {
            decision.allowed()?;
        }
        let turn = usize::try_from(self.hasher.hash_one(&key)).unwrap_or_default() % RENDER_LOCKS;
        let _turn = self.turns[turn].lock().await;
        // The previous holder of the lock may have rendered it.
        if let Some(made) = self.current(app, &key).await? {
            return Ok(Some(made));
        }
        let _maker = self.makers.acquire().await.map_err(|_| store_unavailable())?;
        let Some(made) = make(app, &self.shared, &key).await? else {
            self.made.invalidate(&key);
            return Ok(None);
        };
        let made = Arc::new(made);
        self.made.insert(key, made.clone());
        Ok(Some(made))
    }

    /// The cached page, if it is still valid.
    async fn current(&self, app: &App, key: &Key) -> Result<Option<Arc<Made>>, Refusal> {
        let Some(made) = self.made.get(key) else { return Ok(None) };
        let age_ms = made.at.age_at(app.now());
        if age_ms > AGE_MAX_MS || !made.has_current_facts(app).await? {
            return Ok(None);
        }
        for log in &made.logs {
            match self.trails.missed_by(app, log).await? {
                Missed::Nothing => {}
                Missed::News if age_ms < STALE_MAX_MS => {}
                Missed::News | Missed::Changes => return Ok(None),
            }
        }
        Ok(Some(made))
    }
}

impl Made {
    async fn has_current_facts(&self, app: &App) -> Result<bool, Refusal> {
        let directory = app.hub.metadata_cache();
        let version = directory.version();
        if self.version.load(Ordering::Acquire) == version {
            return Ok(true);
        }
        let are_current = self.facts.are_current(directory).await?;
        if are_current {
            self.version.store(version, Ordering::Release);
        }
        Ok(are_current)
    }
}

async fn make(app: &App, shared: &Shared, key: &Key) -> Result<Option<Made>, Refusal> {
    let (at, version) = (app.now(), app.hub.metadata_cache().version());
    let mut source = Source::new(app, shared, &key.origin);
    let Some(Written { path, kind, text, is_listed }) = source.write(key.page).await? else { return Ok(None) };
    let Source { facts, logs, .. } = source;
    let packed = tokio::task::spawn_blocking(move || {
        let packed = Asset::packed(&text);
        Asset::made(kind, KEEP, document::policy(), text.into(), packed)
    });
    let asset = packed.await.map_err(|_| store_unavailable())?;
    Ok(Some(Made { asset, path, is_listed, at, facts, version: version.into(), logs }))
}

/// How long other caches may keep a page, and so how long deleted text may stay visible.
pub(super) const KEEP: &str = "public, max-age=30";
