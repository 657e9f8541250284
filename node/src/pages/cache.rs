//! Pages that were made before, as long as they hold.
//!
//! Each request looks whether that is so: at the head of the room's log, which the node that orders the room has in memory
//! and others read together, and at the facts, which every node forgets before their change is answered.
//!
//! # Invariants
//!
//! * A page without what was changed or deleted before a request began is never the answer to it.
//! * One page is made once at a time, and few at all, so that whoever reads the web costs those who talk little.

use std::{
    hash::{BuildHasher as _, RandomState},
    net::IpAddr,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

use hubbub_actors::bounded_cache::BoundedCache;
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
use crate::{state::App, web::Asset};

/// What all pages may take: some 500 of them.
const BYTES_MAX: u64 = 32 << 20;
/// How long a page may do without what is new: a busy room has its pages made four times a second.
const MOMENT_MS: u64 = 250;
/// How long a page is kept at all: what is counted on it, such as the replies of threads, is looked at again after that.
const AGE_MAX_MS: u64 = 60_000;
/// Pages that are made at the same time.
const MAKERS: usize = 4;
/// Turns at making pages: two that share one wait for each other.
const TURNS: usize = 64;

/// A page as it is kept. Links on it begin with where it was asked for.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct Key {
    pub(super) origin: String,
    pub(super) page: Page,
}

/// A page that was made, and what it was made of.
#[derive(Debug)]
pub(super) struct Made {
    pub(super) asset: Asset,
    /// Where it is.
    pub(super) path: String,
    /// Whether search engines may list it.
    pub(super) is_listed: bool,
    at: Timestamp,
    facts: Facts,
    /// The version of all facts when these were looked at last.
    version: AtomicU64,
    logs: Vec<Shown>,
}

/// See the module.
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
        let size = |made: &Arc<Made>| made.asset.size() as u64;
        Self {
            made: BoundedCache::weighted(BYTES_MAX, size),
            shared: Shared::default(),
            trails: Trails::default(),
            turns: (0..TURNS).map(|_| Mutex::default()).collect(),
            hasher: RandomState::new(),
            makers: Semaphore::new(MAKERS),
        }
    }
}

impl Cache {
    /// A page as it is now; `None` when there is nothing that the web may read. Who asks for many that have to be made is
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
        let turn = usize::try_from(self.hasher.hash_one(&key)).unwrap_or_default() % TURNS;
        let _turn = self.turns[turn].lock().await;
        // Whoever had the turn before may have made it.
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

    /// The page that was made before, if it still holds.
    async fn current(&self, app: &App, key: &Key) -> Result<Option<Arc<Made>>, Refusal> {
        let Some(made) = self.made.get(key) else { return Ok(None) };
        let age_ms = made.at.age_at(app.now());
        if age_ms > AGE_MAX_MS || !made.has_current_facts(app).await? {
            return Ok(None);
        }
        for log in &made.logs {
            match self.trails.missed_by(app, log).await? {
                Missed::Nothing => {}
                Missed::News if age_ms < MOMENT_MS => {}
                Missed::News | Missed::Changes => return Ok(None),
            }
        }
        Ok(Some(made))
    }
}

impl Made {
    async fn has_current_facts(&self, app: &App) -> Result<bool, Refusal> {
        let directory = app.hub.directory();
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
    let (at, version) = (app.now(), app.hub.directory().version());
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

/// How long others may keep a page: so long words may be seen after they were deleted here.
pub(super) const KEEP: &str = "public, max-age=30";
