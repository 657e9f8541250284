//! Reads the parts of a node into a [`Page`] at each scrape.
//!
//! Nothing here waits: it only reads counters and sums values in memory.

use std::sync::{
    Arc,
    atomic::{AtomicU64, Ordering},
};

use hubbub_actors::Hub;
use hubbub_app::{
    meters::{
        ops::{EdgeMeters, LEFT_OUT, code_names, op_names},
        routes::{CLASSES, Routes},
    },
    process::{ProcessUsage, open_files},
    state::App,
};
use hubbub_base::net::ConnectionLimit;
use hubbub_cluster::{
    control::MemberState,
    runtime::ClusterStatus,
    transport::{PeerStatus, Transport},
};
use hubbub_operations::member::Member;
use hubbub_protocol::{peer::Class, time::Timestamp};
use rustix::process::{Resource, getrlimit};

use super::{
    catalog as name,
    catalog::{JOB_KINDS_MAX, PEERS_MAX},
    page::{Page, number, seconds},
};
use crate::edge::shared::Edge;

/// The parts of a node that are measured.
#[derive(Debug)]
pub struct Parts {
    /// The node's parts, as handlers see them.
    pub app: App,
    /// The sockets.
    pub edge: Arc<Edge>,
    /// The public listener.
    pub limit: Arc<ConnectionLimit>,
    /// When the process started.
    pub started: Timestamp,
}

impl Parts {
    /// Collects all metrics.
    #[must_use]
    pub fn page(&self) -> Page {
        let mut page = Page::default();
        page.count(name::CONNECTIONS, &[], self.edge.connections.len() as u64);
        page.count(name::CONNECTIONS_PUBLIC, &[], self.limit.in_use());
        page.count(name::CONNECTIONS_MAX, &[], self.limit.max());
        page.count(name::CONNECTIONS_REFUSED, &[], self.limit.refused());
        actors(&mut page, &self.app.hub);
        requests(&mut page, &self.edge.meters);
        routes(&mut page, &self.app.routes);
        pools(&mut page, &self.app);
        continuity(&mut page, &self.app);
        backups(&mut page, &self.app);
        page.count(name::DRILL_PASSED, &[], self.app.drills.passed_at().ms_since(Timestamp(0)) / 1_000);
        jobs(&mut page, &self.app.hub);
        files(&mut page, &self.app);
        search(&mut page, &self.app);
        redis(&mut page, &self.app.hub);
        if let Some(member) = self.app.member.get() {
            cluster(&mut page, member);
        }
        page.flag(name::WAITING, &[], false);
        page.count(name::UPTIME, &[], self.app.now().ms_since(self.started) / 1_000);
        process(&mut page, self.started);
        page.count(name::INFO, &[&self.app.settings.version], 1);
        page
    }
}

fn load(count: &AtomicU64) -> u64 {
    count.load(Ordering::Relaxed)
}

fn process(page: &mut Page, started: Timestamp) {
    page.count(name::PROCESS_STARTED, &[], started.ms_since(Timestamp(0)) / 1_000);
    if let Some(usage) = ProcessUsage::read() {
        page.put(name::PROCESS_CPU, &[], seconds(usage.cpu_ms * 1_000));
        page.count(name::PROCESS_RESIDENT, &[], usage.resident_bytes);
        page.count(name::PROCESS_VIRTUAL, &[], usage.virtual_bytes);
        page.count(name::PROCESS_THREADS, &[], usage.threads);
    }
    if let Some(open) = open_files() {
        page.count(name::PROCESS_OPEN_FILES, &[], open);
    }
    if let Some(limit) = getrlimit(Resource::Nofile).current {
        page.count(name::PROCESS_OPEN_FILES_MAX, &[], limit);
    }
}

fn actors(page: &mut Page, hub: &Hub) {
    let status = hub.observe();
    page.size(name::SESSIONS, status.sessions);
    page.count(name::SESSIONS_BEGUN, &[], status.sessions_begun);
    page.count(name::SESSIONS_RESUMED, &[], status.sessions_resumed);
    page.count(name::SUBSCRIPTIONS, &[], status.subscriptions);
    page.size(name::USERS_ACTIVE, status.users);
    page.size(name::ROOMS_ACTIVE, status.rooms_active);
    page.size(name::RELAYS, status.relays);
    page.count(name::SHARDS_OWNED, &[], u64::from(status.shards));
    page.size(name::ROOMS_QUEUED, status.rooms_queued);
    page.size(name::LANES_QUEUED, status.lanes_queued);
    page.size(name::USER_LOCKS_HELD, status.gates_held);
    page.count(name::EVENTS_APPENDED, &[], status.appended);
    page.count(name::APPEND_BATCHES, &[], status.batches);
    page.count(name::EVENTS_DELIVERED, &[], status.delivered);
    page.count(name::ACTORS_FAILED, &[], status.actors_failed);
    page.count(name::ACTORS_PASSIVATED, &[], status.passivated);
    for cache in hub.metadata_cache().caches() {
        page.count(name::CACHE_HITS, &[cache.name], cache.hits);
        page.count(name::CACHE_MISSES, &[cache.name], cache.misses);
        page.count(name::CACHE_ENTRIES, &[cache.name], cache.entries);
    }
    let meters = hub.meters();
    if meters.is_on() {
        page.times(name::BATCH_TOOK, &[], &meters.batch);
        page.times(name::ACK_TOOK, &["queue"], &meters.queue);
        page.times(name::ACK_TOOK, &["append"], &meters.append);
        page.times(name::ACK_TOOK, &["fan_out"], &meters.fan_out);
        page.times(name::DELIVERY_TOOK, &[], &meters.delivery);
    }
}

fn continuity(page: &mut Page, app: &App) {
    page.count(
        name::ROLLBACK_AT,
        &[],
        app.rollback.as_ref().map_or(0, |rollback| rollback.at.ms_since(Timestamp(0)) / 1_000),
    );
    page.count(name::ROLLBACK_LOST, &[], app.rollback.as_ref().map_or(0, |rollback| rollback.lost));
    page.count(name::ROLLBACK_UNDONE, &[], app.rollback.as_ref().map_or(0, |rollback| rollback.undone.entries));
    if let Some(lag) = app.region.lag() {
        page.flag(name::REGION_STANDING_BY, &[], false);
        app.region.not_following().into_iter().for_each(|count| page.size(name::REGION_NOT_FOLLOWING, count));
        page.count(name::REGION_STANDBY, &[], u64::from(lag.is_standby));
        lag.events.into_iter().for_each(|events| page.count(name::REGION_EVENTS, &[], events));
        lag.seconds.into_iter().for_each(|seconds| page.count(name::REGION_LAG, &[], seconds));
    }
}

fn backups(page: &mut Page, app: &App) {
    let standing = app.backups.status(app.now());
    let (cut, bytes) = standing.last.map_or((Timestamp(0), 0), |last| (last.cut, last.bytes));
    page.count(name::BACKUP_LAST, &[], cut.ms_since(Timestamp(0)) / 1_000);
    page.count(name::BACKUP_BYTES, &[], bytes);
    page.count(name::BACKUP_MISSED, &[], u64::from(standing.missed));
    page.count(name::BACKUP_FAILED, &[], u64::from(standing.failure.is_some()));
}

fn jobs(page: &mut Page, hub: &Hub) {
    for status in hub.jobs().last_status().iter().take(JOB_KINDS_MAX) {
        let kind = &[status.kind.as_str()];
        page.count(name::JOBS_WAITING, kind, status.waiting);
        page.count(name::JOBS_OLDEST, kind, status.oldest_s);
        page.count(name::JOBS_DONE, kind, status.done_total);
        page.count(name::JOBS_FAILED, kind, status.failed_total);
        page.count(name::JOBS_GIVEN_UP, kind, status.given_up_total);
    }
}

fn files(page: &mut Page, app: &App) {
    let counts = &app.files.counts;
    for (name, count) in [
        (name::FILES_READY, &counts.ready),
        (name::FILES_REJECTED, &counts.rejected),
        (name::FILES_QUARANTINED, &counts.quarantined),
        (name::FILES_DELAYED, &counts.delayed),
    ] {
        page.count(name, &[], count.load(std::sync::atomic::Ordering::Relaxed));
    }
}

fn search(page: &mut Page, app: &App) {
    let status = app.search.status();
    page.count(name::SEARCH_DOCUMENTS, &[], status.documents);
    page.count(name::SEARCH_BYTES, &[], status.bytes);
    page.count(name::SEARCH_BEHIND, &[], status.behind);
    page.flag(name::SEARCH_FAILED, &[], status.failure.is_some());
}

/// WebSocket requests: the ops and error codes that have occurred.
fn requests(page: &mut Page, meters: &EdgeMeters) {
    for (op, meter) in op_names().zip(&meters.ops).filter(|(_, meter)| load(&meter.requests) > 0) {
        page.count(name::OPS_REQUESTS, &[op], load(&meter.requests));
        page.times(name::OPS_TOOK, &[op], &meter.duration);
        for (code, refused) in code_names().zip(&meter.refusals).filter(|(_, refused)| load(refused) > 0) {
            page.count(name::OPS_REFUSED, &[op, code], load(refused));
        }
    }
    for (class, frames) in LEFT_OUT.iter().zip(&meters.left_out) {
        page.count(name::LEFT_OUT_TOTAL, &[class], load(frames));
    }
}

/// Routes that have received requests.
fn routes(page: &mut Page, routes: &Routes) {
    for row in routes.rows().iter().filter(|row| row.answers.iter().any(|answers| load(answers) > 0)) {
        page.times(name::HTTP_TOOK, &[&row.path, &row.method], &row.duration);
        for (class, answers) in CLASSES.iter().zip(&row.answers).filter(|(_, answers)| load(answers) > 0) {
            page.count(name::HTTP_REQUESTS, &[&row.path, &row.method, class], load(answers));
        }
    }
}

fn redis(page: &mut Page, hub: &Hub) {
    let cache = hub.cache().status();
    page.count(name::REDIS_CONFIGURED, &[], u64::from(cache.configured));
    page.count(name::REDIS_LEFT_ALONE, &[], u64::from(cache.open));
    page.count(name::REDIS_HITS, &[], cache.hits);
    page.count(name::REDIS_MISSES, &[], cache.misses);
    page.count(name::REDIS_UNFIT, &[], cache.unfit);
    page.count(name::REDIS_FAILURES, &[], cache.failures);
    page.count(name::REDIS_SKIPPED, &[], cache.skipped);
}

fn pools(page: &mut Page, app: &App) {
    for pool in app.store.pools() {
        let labels = &[pool.name];
        page.count(name::STORE_CONNECTIONS, labels, pool.open as u64);
        page.count(name::STORE_CONNECTIONS_MAX, labels, pool.max as u64);
        page.count(name::STORE_CONNECTIONS_IDLE, labels, pool.idle as u64);
        page.count(name::STORE_CONNECTIONS_LOST, labels, pool.lost);
        page.count(name::STORE_WAITS, labels, pool.waits);
        page.put(name::STORE_WAITED, labels, number(pool.waited_ms) / 1e3);
    }
}

/// The cluster, as a member knows it.
pub fn cluster(page: &mut Page, member: &Member) {
    let status = member.cluster.status();
    let states = [
        ("joining", MemberState::Joining),
        ("up", MemberState::Up),
        ("draining", MemberState::Draining),
        ("down", MemberState::Down),
    ];
    for (state, of) in states {
        let members = status.members.iter().filter(|known| known.member.state == of).count();
        page.count(name::MEMBERS, &[state], members as u64);
    }
    page.count(name::VANISHED, &[], member.vanished.load(Ordering::Relaxed));
    raft(page, &status);
    for peer in status.peers.iter().filter(|peer| peer.node != status.node).take(PEERS_MAX) {
        link(page, peer);
    }
    for (class, refused) in CLASS_NAMES.iter().zip(member.transport.busy_counts()) {
        page.count(name::PEER_REFUSED, &[class], refused);
    }
}

fn raft(page: &mut Page, status: &ClusterStatus) {
    page.flag(name::COASTING, &[], status.coasting);
    page.count(name::MAP_VERSION, &[], status.map_version);
    page.count(name::RAFT_TERM, &[], status.term);
    page.flag(name::RAFT_LEADER, &[], status.leader == Some(status.node));
    page.flag(name::RAFT_LEADER_KNOWN, &[], status.leader.is_some());
    page.count(name::RAFT_LAG, &[], status.last_index.saturating_sub(status.applied_index));
    page.count(name::RAFT_PROPOSALS, &[], status.proposals);
    page.count(name::RAFT_PROPOSALS_FAILED, &[], status.proposals_failed);
}

/// The names of the classes, in the order of [`Class::ALL`].
const CLASS_NAMES: [&str; Class::ALL.len()] = ["raft", "control", "append", "deliver", "bulk"];

fn link(page: &mut Page, peer: &PeerStatus) {
    let node = peer.node.to_string();
    page.flag(name::PEER_LINKED, &[&node], peer.linked);
    if let Some(rtt) = peer.traffic.rtt {
        page.put(name::PEER_RTT, &[&node], seconds(u64::try_from(rtt.as_micros()).unwrap_or(u64::MAX)));
    }
    page.count(name::PEER_SENT, &[&node], peer.traffic.sent_bytes);
    page.count(name::PEER_RECEIVED, &[&node], peer.traffic.received_bytes);
    page.count(name::PEER_LOST, &[&node], peer.traffic.lost_packets);
    for (class, bytes) in CLASS_NAMES.iter().zip(peer.waiting_by_class) {
        page.count(name::PEER_QUEUED, &[&node, class], bytes as u64);
    }
}
