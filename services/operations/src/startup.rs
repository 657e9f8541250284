//! The state of a node that is still starting, and what it is waiting for.

use std::{
    path::{Path, PathBuf},
    sync::{Arc, OnceLock},
    time::Duration,
};

use hubbub_base::{config::NodeConfig, net::Proxies};
use parking_lot::Mutex;

use crate::member::{Member, quorum::problem};

const MEMBER_POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Receives what a starting node is waiting for; see [`Startup::wait_for`].
pub type OnWait<'a> = &'a (dyn Fn(Option<String>) + Sync);

/// A node that is starting.
pub struct Startup {
    pub data_dir: PathBuf,
    pub config: NodeConfig,
    /// Identifies clients behind proxies.
    pub proxies: Arc<Proxies>,
    /// Set if the node has given up its membership, to join anew.
    pub joins_anew: OnceLock<()>,
    member: OnceLock<Arc<Member>>,
    waiting: Mutex<Option<String>>,
}

impl std::fmt::Debug for Startup {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Startup").field("data_dir", &self.data_dir).finish_non_exhaustive()
    }
}

impl Startup {
    /// The startup state of the node whose data is in `data_dir`.
    #[must_use]
    pub fn of(data_dir: &Path, config: &NodeConfig) -> Arc<Self> {
        let proxies = Proxies::of(&config.edge.trusted_proxies);
        let (data_dir, config) = (data_dir.to_owned(), config.clone());
        Arc::new(Self {
            data_dir,
            config,
            proxies,
            joins_anew: OnceLock::new(),
            member: OnceLock::new(),
            waiting: Mutex::default(),
        })
    }

    /// Records that the node has started participating in its cluster, and may have to wait for it.
    pub fn set_member(&self, member: Arc<Member>) {
        // It is only set once.
        let _ = self.member.set(member);
    }

    /// The cluster member, once the node is participating.
    #[must_use]
    pub fn member(&self) -> Option<&Arc<Member>> {
        self.member.get()
    }

    /// Waits until the node participates in its cluster.
    pub async fn wait_for_member(&self) -> &Member {
        loop {
            if let Some(member) = self.member() {
                return member;
            }
            tokio::time::sleep(MEMBER_POLL_INTERVAL).await;
        }
    }

    /// Records what the node waits for before it opens its store, and logs it if that is new; `None` ends the wait.
    pub fn wait_for(&self, what: Option<String>) {
        let mut waiting = self.waiting.lock();
        if let Some(what) = what.as_ref().filter(|_| what != *waiting) {
            tracing::warn!("waiting for {what}");
        }
        *waiting = what;
    }

    /// Whether it waits for its database, or to become a member.
    #[must_use]
    pub fn is_waiting(&self) -> bool {
        self.waiting.lock().is_some()
    }

    #[must_use]
    pub fn waits_for(&self) -> String {
        if let Some(what) = &*self.waiting.lock() {
            return format!("the node is starting, and waits for {what}");
        }
        let Some(member) = self.member() else {
            return "the node is starting: it opens its store, or upgrades it, as its log says".to_owned();
        };
        match problem(&member.cluster.status()) {
            Some(problem) => format!("the node is starting, and waits for its cluster: {problem}"),
            None => "the node is starting: its cluster takes it in".to_owned(),
        }
    }
}
