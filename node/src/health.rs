//! Liveness, readiness and metrics over HTTP.
//!
//! Both listeners respond from startup on, so that a node that is not ready can report why.
//!
//! # Invariants
//!
//! * A response takes under a second: a check that times out is reported as a reason.
//! * Concurrent requests share one check of the disk and the store.

use std::{
    error::Error,
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use axum::{
    Json, Router,
    extract::{RawQuery, State},
    http::{StatusCode, header},
    response::{IntoResponse, Response},
    routing::get,
};
use hubbub_app::state::App;
use hubbub_base::{disk::Disk, failure::Failure};
use hubbub_cluster::{control::MemberState, runtime::ClusterStatus};
use hubbub_operations::{member::settling, regions, startup::Startup};
use hubbub_protocol::ids::RoomId;
use hubbub_storage::{ErrorChain, Store};
use parking_lot::Mutex;
use serde_json::json;
use tokio::sync::watch;

use crate::metrics::Metrics;

/// The timeout for checking the disk and the store, so that a response takes under a second.
const CHECK_TIMEOUT: Duration = Duration::from_millis(800);
/// How often a node that has started checks whether it has settled.
const SETTLE_INTERVAL: Duration = Duration::from_millis(100);

/// The state behind the health and metrics routes.
#[derive(Debug)]
pub struct Readiness {
    disk: Disk,
    startup: Arc<Startup>,
    /// Why the node is stopping.
    stopping: OnceLock<String>,
    /// The running or most recent check.
    check: Mutex<Option<watch::Receiver<Option<Findings>>>>,
    /// The failures from the last completed check.
    last: Arc<Mutex<Vec<String>>>,
    /// The node's parts, once they are up.
    up: OnceLock<(App, Metrics)>,
    /// Whether the node has taken on its share of the cluster's work since it started.
    has_settled: AtomicBool,
}

/// Reasons why a node is not ready, and warnings.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct Findings {
    reasons: Vec<String>,
    warnings: Vec<String>,
    /// Whether the store is one of the reasons. The web client shows this.
    waits_for_store: bool,
}

impl Readiness {
    /// The state of a starting node.
    #[must_use]
    pub fn starting(disk: Disk, startup: Arc<Startup>) -> Arc<Self> {
        Arc::new(Self {
            disk,
            startup,
            stopping: OnceLock::new(),
            check: Mutex::default(),
            last: Arc::default(),
            up: OnceLock::new(),
            has_settled: AtomicBool::new(false),
        })
    }

    /// Marks the node as started. It is ready whenever its checks pass.
    pub fn set_started(&self, app: App, metrics: Metrics) {
        // Only the first call takes effect.
        let _ = self.up.set((app, metrics));
    }

    /// Marks the node as stopping, with the failure if the stop was not requested.
    pub fn stop(&self, why: Option<&Failure>) {
        let outcome =
            why.map_or_else(|| "the node is stopping".to_owned(), |why| format!("the node is stopping: {why}"));
        // Only the first call takes effect.
        let _ = self.stopping.set(outcome);
    }

    /// With `excuses_store`, a store that fails for all nodes is only a warning, so that a balancer still has nodes to serve
    /// the page.
    async fn findings(&self, excuses_store: bool) -> Findings {
        let up = self.up.get().map(|(app, _)| app);
        let mut found = self.latest_check(up).await;
        found.waits_for_store = !found.reasons.is_empty() || self.startup.is_waiting();
        let status = up.and_then(|app| app.member.get()).map(|member| member.cluster.status());
        if excuses_store && up.is_some() && !status.as_ref().is_some_and(others_do_better) {
            found.warnings.append(&mut found.reasons);
        }
        found.reasons.extend(self.stopping.get().cloned());
        match up {
            None => found.reasons.push(self.startup.waits_for()),
            Some(app) => {
                found.warnings.extend(app.search.status().trouble());
                let failing = app.hub.jobs().last_status().into_iter().filter(|kind| kind.error.is_some());
                let warning = |kind: String| format!("the job `{kind}` is failing: `hubbub doctor` says why");
                found.warnings.extend(failing.map(|status| warning(status.kind)));
                let rollback = app.rollback.as_ref().filter(|rollback| rollback.is_recent(app.now()));
                found.warnings.extend(rollback.map(|rollback| rollback.to_string()));
                if let Some(status) = &status {
                    of_cluster(&mut found, status);
                    found.reasons.extend(self.unsettled(status));
                }
            }
        }
        found
    }

    /// Why the next node must not be stopped yet. Once this one has settled, the cluster's troubles are warnings: otherwise
    /// one lost node could make all others unready.
    fn unsettled(&self, status: &ClusterStatus) -> Option<String> {
        if self.has_settled.load(Ordering::Relaxed) {
            return None;
        }
        let pending = settling::pending(status, !self.startup.config.cluster.secret.0.is_empty());
        self.has_settled.fetch_or(pending.is_none(), Ordering::Relaxed);
        pending.map(|pending| format!("the node is starting: {pending}"))
    }

    /// Polls until the node has settled, independently of readiness requests.
    pub async fn settle(self: Arc<Self>) {
        let Some(member) = self.up.get().and_then(|(app, _)| app.member.get()) else { return };
        while self.unsettled(&member.cluster.status()).is_some() {
            tokio::time::sleep(SETTLE_INTERVAL).await;
        }
    }

    /// The result of checking the disk and the store, or a timeout finding.
    async fn latest_check(&self, up: Option<&App>) -> Findings {
        let mut check = self.current_check(up);
        let outcome = tokio::time::timeout(CHECK_TIMEOUT, check.wait_for(Option::is_some)).await;
        let outcome = outcome.ok().and_then(Result::ok).and_then(|outcome| outcome.clone());
        outcome.unwrap_or_else(|| {
            let what = if up.is_some() { "the store, or the disk of the data directory," } else { "the disk" };
            let reason = format!("{what} has not answered for {} ms", CHECK_TIMEOUT.as_millis());
            let reasons = [reason].into_iter().chain(self.last.lock().iter().cloned()).collect();
            Findings { reasons, ..Findings::default() }
        })
    }

    fn current_check(&self, up: Option<&App>) -> watch::Receiver<Option<Findings>> {
        let mut check = self.check.lock();
        // A check that panicked has dropped its sender, and is replaced.
        if let Some(check) = check.as_ref().filter(|check| check.borrow().is_none() && check.has_changed().is_ok())
        {
            return check.clone();
        }
        let (sender, receiver) = watch::channel(None);
        let (disk, store) = (self.disk.clone(), up.map(|app| app.store.clone()));
        let last = self.last.clone();
        tokio::spawn(async move {
            let found = run_check(disk, store).await;
            last.lock().clone_from(&found.reasons);
            sender.send_replace(Some(found));
        });
        *check = Some(receiver.clone());
        receiver
    }
}

async fn run_check(disk: Disk, store: Option<Arc<dyn Store>>) -> Findings {
    let mut found = Findings::default();
    // A network file system may block indefinitely.
    let warning = tokio::task::spawn_blocking(move || disk.warning());
    if let Some(store) = store {
        let probe = [RoomId::from_raw(0)];
        let (read, write) = tokio::join!(store.heads(&probe), store.check_writes());
        if let Err(error) = read {
            found.reasons.push(format!("the store does not answer: {}", ErrorChain(&error)));
        }
        if let Err(error) = write {
            let why = match error.diagnosis() {
                Some(trouble) => trouble.to_string(),
                None => format!("free up space if the disk is full ({})", root(&error)),
            };
            found.reasons.push(format!("the store cannot write, and sends are refused until it can: {why}"));
        }
    }
    found.warnings.extend(warning.await.ok().flatten());
    found
}

/// Whether the leader has given up this node, but not all others.
fn others_do_better(status: &ClusterStatus) -> bool {
    let mut up = status.members.iter().filter(|known| known.is_up()).map(|known| known.node).peekable();
    up.peek().is_some() && up.all(|node| node != status.node)
}

/// Adds the cluster's findings. An isolated node keeps serving until it is fenced.
fn of_cluster(found: &mut Findings, status: &ClusterStatus) {
    if status.superseded {
        let reason = "another process runs under this node's number, or the cluster has removed it: stop this one, \
                      and join anew if it is to come back";
        found.reasons.push(reason.to_owned());
    }
    if status.map_version == 0 {
        found
            .reasons
            .push("no map of the shards is known yet: `hubbub status` tells which nodes are linked".to_owned());
    }
    if status.leader.is_none() {
        let warning = "no leader is known: without a majority of the voters nothing is moved and nobody joins; \
                       rooms go on";
        found.warnings.push(warning.to_owned());
    }
    // A node with no leader contact yet has only just started.
    if status.coasting && status.last_contact.is_some() {
        let warning = "no leader has confirmed this node for a while: what it orders goes on under the fence, and \
                       what it says of presence and rights may be old; see `hubbub doctor`";
        found.warnings.push(warning.to_owned());
    }
    let own = status.members.iter().find(|known| known.node == status.node).map(|known| &known.member);
    if let Some(own) = own.filter(|own| own.state == MemberState::Draining) {
        let warning = if own.leaving {
            "this node is being drained: it serves what it has and is given nothing more"
        } else {
            "the leader gives this node nothing more, since its store or its links fail; see `hubbub doctor`"
        };
        found.warnings.push(warning.to_owned());
    }
}

/// The root cause of an error.
fn root(mut error: &dyn Error) -> String {
    while let Some(cause) = error.source() {
        error = cause;
    }
    error.to_string()
}

/// `/healthz` and `/readyz`, for the public listener.
pub fn router(readiness: &Arc<Readiness>) -> Router {
    Router::new()
        .route("/healthz", get(async || Json(json!({"status": "ok"}))))
        .route("/readyz", get(readyz))
        .with_state(readiness.clone())
}

/// The health routes and `/metrics`, for the admin listener.
pub fn admin_router(readiness: &Arc<Readiness>) -> Router {
    let metrics = Router::new().route("/metrics", get(metrics)).with_state(readiness.clone());
    router(readiness).merge(metrics)
}

async fn readyz(State(readiness): State<Arc<Readiness>>, RawQuery(query): RawQuery) -> Response {
    let query = query.unwrap_or_default().replace("%2C", ",");
    let excludes = |check: &str| {
        let lists = query.split('&').filter_map(|pair| pair.strip_prefix("exclude="));
        lists.flat_map(|list| list.split(',')).any(|excluded| excluded == check)
    };
    let Findings { mut reasons, mut warnings, waits_for_store } = readiness.findings(excludes("store")).await;
    // An orchestrator replaces the next node only once this one is ready.
    if excludes("region") && regions::stands_by(&readiness.startup) && reasons.len() == 1 {
        warnings.append(&mut reasons);
    }
    let status = if reasons.is_empty() { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    let mut answer = json!({"ready": reasons.is_empty(), "reasons": reasons, "warnings": warnings});
    if waits_for_store {
        answer["waits_for_store"] = true.into();
    }
    (status, Json(answer)).into_response()
}

async fn metrics(State(readiness): State<Arc<Readiness>>) -> Response {
    let text = match readiness.up.get() {
        Some((_, metrics)) => metrics.text(),
        None => Metrics::while_waiting(regions::stands_by(&readiness.startup)),
    };
    match text {
        Ok(text) => ([(header::CONTENT_TYPE, "text/plain; version=0.0.4")], text).into_response(),
        Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, error.to_string()).into_response(),
    }
}

#[cfg(test)]
mod tests;
