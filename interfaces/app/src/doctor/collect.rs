//! Collects the facts: in-process for a running node, and from its data for a stopped one.
//!
//! # Failure
//!
//! Nothing here fails: a read error is either recorded as a fact or omitted.

use std::{
    fs,
    path::Path,
    str::FromStr,
    time::{Duration, Instant},
};

use hubbub_base::{
    clock::{MachineClock, SystemClock},
    config::{NodeConfig, urls::EMBEDDED},
    datadir::DataDir,
    disk::free_bytes,
    failure::Failure,
    store::{check_restored, location},
};
use hubbub_cluster::{identity::validity, transport::limits::SOCKET_BUFFER_BYTES};
use hubbub_operations::{
    cache, continuity::Rollback, membership, membership::Membership, regions::Survey, startup::Startup,
    store_cluster,
};
use hubbub_protocol::{ids::RoomId, ports::Clock, time::Timestamp};
use hubbub_storage::{ErrorChain, HintCache, PostgresStore, PostgresUrl, SqliteStore, Store};
use rustix::process::{Resource, getrlimit};
use rustls::pki_types::CertificateDer;

use super::{
    clocks::{self, ahead},
    facts::{
        CacheFacts, ClusterFacts, DiskFacts, Facts, FileFacts, IdentityFacts, ReachedStore, SocketFacts,
        StoreFacts, ValidityFacts,
    },
    members, uploads,
};
use crate::state::{AppState, DoctorSettings};

/// Timeout for one store query, matching the server's own statement timeout.
const STORE_TIMEOUT: Duration = Duration::from_secs(5);

impl DoctorSettings {
    fn disk(&self) -> Option<DiskFacts> {
        let free_bytes = free_bytes(&self.data_dir)?;
        Some(DiskFacts { free_bytes, space_min_bytes: self.space_min_bytes })
    }

    fn files(&self) -> FileFacts {
        // A node raises its soft limit to the hard one.
        FileFacts { may_open: getrlimit(Resource::Nofile).maximum, wanted: self.connections }
    }
}

/// Collects the facts of the running node `app`. Takes up to 7 s while shards are moving.
pub async fn running(app: &AppState) -> Facts {
    let here = &app.doctor_settings;
    let member = app.member.get();
    let cluster = async {
        match member {
            Some(member) => Some(members::collect_facts(member, app.store()).await),
            None => None,
        }
    };
    // An earlier release may have founded a cluster on this standalone node's store, which would make the node's
    // next start fail.
    let data_fault = conflict(async {
        if member.is_none() { store_cluster::check(app.store(), &app.settings.store, None).await } else { Ok(()) }
    });
    let (region, jobs, uploads, store, cache, mut cluster, data_fault) = tokio::join!(
        app.region.survey(),
        tokio::time::timeout(STORE_TIMEOUT, app.hub.jobs().read_status()),
        uploads::probe(&app.files),
        probe_store(app.store(), &MachineClock),
        probe_cache(&here.redis, &**app.hub.cache()),
        cluster,
        data_fault
    );
    let mut rollback = app.rollback.clone();
    // Nodes that restarted later may have added to the report.
    if rollback.is_some()
        && matches!(store, StoreFacts::Reached(_))
        && let Ok((Some(newer), _)) = timed(Rollback::read(app.store())).await
    {
        rollback = Some(newer);
    }
    if let Some(cluster) = &mut cluster {
        // Query the clocks first and on their own, so that nothing else delays the responses.
        let clocks = clocks::of_members(&app.hub, &*app.clock).await;
        for member in &mut cluster.members {
            member.clock = clocks.get(&member.node).copied();
        }
    }
    Facts {
        running: true,
        waits_for: None,
        data_dir: here.data_dir.display().to_string(),
        data_fault,
        now: app.now(),
        disk: here.disk(),
        files: here.files(),
        sockets: member.and_then(|_| sockets()),
        shared_address: app.proxies.shared_address(),
        store,
        cache,
        rollback,
        region,
        backups: Some(app.backups.status(app.now())),
        search: Some(app.search.status()),
        uploads: Some(uploads),
        jobs: Some(match jobs {
            Ok(read) => read.map_err(|error| ErrorChain(&error).to_string()),
            Err(_) => Err("the store does not answer".to_owned()),
        }),
        identity: member.map(|_| identity(&here.data_dir)),
        cluster,
    }
}

/// The facts of a node that is running but not yet serving.
pub async fn starting(startup: &Startup) -> Facts {
    let (data_dir, config) = (&*startup.data_dir, &startup.config);
    let here = DoctorSettings::of(data_dir, config);
    let member = startup.member();
    let (region, store, cache) = tokio::join!(
        Survey::configured(config),
        inspect_store(data_dir, config),
        probe_configured_cache(&here.redis, config)
    );
    Facts {
        running: true,
        waits_for: Some(startup.waits_for()),
        data_dir: data_dir.display().to_string(),
        data_fault: None,
        now: SystemClock.now(),
        disk: here.disk(),
        files: here.files(),
        sockets: member.and_then(|_| sockets()),
        shared_address: None,
        store,
        cache,
        rollback: None,
        region,
        backups: None,
        search: None,
        uploads: None,
        jobs: None,
        identity: member.map(|_| identity(data_dir)),
        cluster: member.map(|member| ClusterFacts { starting: true, ..members::cluster_facts(member) }),
    }
}

/// The facts of the stopped node in `data_dir`.
pub async fn stopped(data_dir: &Path, config: &NodeConfig) -> Facts {
    let here = DoctorSettings::of(data_dir, config);
    let store = inspect_store(data_dir, config).await;
    let (member, data_fault) = match membership(data_dir, config) {
        Ok(member) => (member.is_some(), wrong_store(data_dir, config, &store, member.as_ref()).await),
        Err(fault) => (false, Some(fault)),
    };
    Facts {
        running: false,
        waits_for: None,
        data_dir: data_dir.display().to_string(),
        data_fault,
        now: SystemClock.now(),
        disk: here.disk(),
        files: here.files(),
        sockets: if member { sockets() } else { None },
        shared_address: None,
        store,
        cache: probe_configured_cache(&here.redis, config).await,
        rollback: None,
        region: Survey::configured(config).await,
        backups: None,
        search: None,
        uploads: None,
        jobs: None,
        identity: member.then(|| identity(data_dir)),
        cluster: None,
    }
}

/// Briefly locks the data directory, if it exists, and returns its cluster membership, if any.
fn membership(data_dir: &Path, config: &NodeConfig) -> Result<Option<Membership>, String> {
    if !data_dir.exists() {
        return Err(format!(
            "there is no data directory {}: specify the node's directory with --data-dir, or run `hubbub serve` to \
             create it",
            data_dir.display()
        ));
    }
    if data_dir.is_dir() && !DataDir::has_data(data_dir) {
        return Ok(None);
    }
    let data = DataDir::lock(data_dir).map_err(|failure| failure.to_string())?;
    let member = Membership::load(&data).map_err(|failure| failure.to_string())?;
    if member.is_some() {
        let fits = membership::needs_database(data_dir, &config.store, "be a member of a cluster");
        fits.map_err(|failure| failure.to_string())?;
    }
    Ok(member)
}

/// Why the node must not use its store: the node has moved to another store, or this one belongs to another
/// cluster.
async fn wrong_store(
    data_dir: &Path,
    config: &NodeConfig,
    store: &StoreFacts,
    member: Option<&Membership>,
) -> Option<String> {
    let has_tables = matches!(store, StoreFacts::Reached(reached) if reached.info.schema > 0);
    conflict(async {
        location::check(data_dir, &config.store).await?;
        // A node with the secret joins whichever cluster it finds.
        if config.store.url != EMBEDDED && has_tables && config.cluster.secret.0.is_empty() {
            store_cluster::check_database(&config.store, member).await?;
        }
        Ok(())
    })
    .await
}

/// The conflict or damage that `check` finds. A store that cannot be read is reported by another check.
async fn conflict(check: impl Future<Output = Result<(), Failure>>) -> Option<String> {
    match tokio::time::timeout(STORE_TIMEOUT, Box::pin(check)).await {
        Ok(Err(Failure::Conflict(sentence) | Failure::Damaged(sentence))) => Some(sentence),
        _ => None,
    }
}

fn sockets() -> Option<SocketFacts> {
    let number = |name: &str| {
        let text = fs::read_to_string(format!("/proc/sys/net/core/{name}")).ok()?;
        text.trim().parse().ok()
    };
    Some(SocketFacts {
        receive_bytes_max: number("rmem_max")?,
        send_bytes_max: number("wmem_max")?,
        wanted_bytes: u64::try_from(SOCKET_BUFFER_BYTES).unwrap_or(u64::MAX),
    })
}

fn identity(data_dir: &Path) -> IdentityFacts {
    let (certificate, roots) = membership::certificates(data_dir);
    let valid = |certificate: &CertificateDer<'_>| {
        let (begin, end) = validity(certificate)?;
        let at = |time: time::OffsetDateTime| Timestamp(time.unix_timestamp().saturating_mul(1_000));
        Some(ValidityFacts { begin: at(begin), end: at(end) })
    };
    IdentityFacts {
        certificate: certificate.as_ref().and_then(valid),
        roots: roots.iter().filter_map(valid).collect(),
    }
}

/// Waits for a store query and measures how long it takes.
async fn timed<T, E: std::error::Error + 'static>(
    answer: impl Future<Output = Result<T, E>>,
) -> Result<(T, Duration), String> {
    let started = Instant::now();
    match tokio::time::timeout(STORE_TIMEOUT, answer).await {
        Ok(Ok(answer)) => Ok((answer, started.elapsed())),
        Ok(Err(error)) => Err(ErrorChain(&error).to_string()),
        Err(_) => Err(format!("no answer within {} s", STORE_TIMEOUT.as_secs())),
    }
}

/// Checks whether the cache at `url` responds, if one is configured.
async fn probe_cache(url: &str, cache: &dyn HintCache) -> Option<CacheFacts> {
    if url.is_empty() {
        return None;
    }
    Some(CacheFacts { url: url.to_owned(), answer: cache.probe().await })
}

/// The same for a stopped node. The check needs no secret.
async fn probe_configured_cache(url: &str, config: &NodeConfig) -> Option<CacheFacts> {
    match cache::to_redis(&config.redis.url, None, &[]) {
        Ok(cache) => probe_cache(url, &cache).await,
        Err(why) => (!url.is_empty()).then(|| CacheFacts { url: url.to_owned(), answer: Err(why) }),
    }
}

async fn probe_store(store: &dyn Store, clock: &dyn Clock) -> StoreFacts {
    // Check for write problems before attempting a write. The first read may include connecting, so the second one
    // measures the store's latency.
    let probe = [RoomId::from_raw(0)];
    let (first, writes) = tokio::join!(timed(store.heads(&probe)), timed(store.check_writes()));
    if let Err(why) = first {
        return StoreFacts::Unreachable(writes.err().unwrap_or(why));
    }
    let read = timed(store.heads(&[RoomId::from_raw(0)])).await.map(|(_, took)| took);
    let before = clock.now();
    let info = timed(store.info()).await;
    let after = clock.now();
    match (read, info) {
        (Ok(read), Ok((info, _))) => {
            let write = match writes {
                Ok(_) => timed(store.probe_write()).await.map(|((), took)| took),
                Err(why) => Err(why),
            };
            let ahead = info.clock.map(|theirs| ahead(before, theirs, after));
            StoreFacts::Reached(Box::new(ReachedStore { read: Some(read), write: Some(write), info, ahead }))
        }
        (Err(why), _) | (_, Err(why)) => StoreFacts::Unreachable(why),
    }
}

/// The store of a stopped node. It is inspected without opening it, which would upgrade its schema.
async fn inspect_store(data_dir: &Path, config: &NodeConfig) -> StoreFacts {
    if config.store.url == EMBEDDED {
        let file = data_dir.join("hubbub.sqlite");
        if let Err(broken_off) = check_restored(&file) {
            return StoreFacts::Unreachable(broken_off.to_string());
        }
        if !file.is_file() {
            return StoreFacts::Absent;
        }
        return match timed(SqliteStore::inspect(&file)).await {
            Ok((info, _)) => {
                StoreFacts::Reached(Box::new(ReachedStore { read: None, write: None, info, ahead: None }))
            }
            Err(why) => StoreFacts::Unreachable(why),
        };
    }
    let url = match PostgresUrl::from_str(&config.store.url) {
        Ok(url) => url,
        Err(why) => return StoreFacts::Unreachable(why),
    };
    match timed(PostgresStore::inspect(&url)).await {
        Ok((info, took)) => {
            // The database's clock is read last, and connecting takes most of the time before that.
            let after = SystemClock.now();
            let before = Timestamp(after.0.saturating_sub(i64::try_from(took.as_millis()).unwrap_or(i64::MAX)));
            let ahead = info.clock.map(|theirs| ahead(before, theirs, after));
            StoreFacts::Reached(Box::new(ReachedStore { read: None, write: None, info, ahead }))
        }
        Err(why) => StoreFacts::Unreachable(why),
    }
}

#[cfg(test)]
mod tests {
    use hubbub_base::config::StoreConfig;

    use super::*;
    use crate::doctor::{Report, State, facts::StoreFacts};

    #[tokio::test]
    async fn inspecting_stopped_node_changes_nothing() {
        let folder = tempfile::TempDir::new().expect("a temporary folder");
        let (path, config) = (folder.path().join("data"), NodeConfig::default());
        let facts = stopped(&path, &config).await;
        assert!(facts.data_fault.is_some_and(|fault| fault.contains("--data-dir")));
        assert!(!path.exists(), "inspection creates no directory");
        let data = DataDir::lock(&path).expect("a fresh directory");
        assert!(stopped(&path, &config).await.data_fault.is_some_and(|fault| fault.contains("in use")));
        let store = SqliteStore::open(&data.store()).await.expect("a fresh store opens");
        store.close().await;
        drop(data);
        let report = Report::of(&stopped(&path, &config).await);
        assert_eq!((report.state, report.count(State::Warning)), (State::Warning, 1), "{report:#?}");
    }

    #[tokio::test]
    async fn missing_database_is_fault_on_stopped_node() {
        let folder = tempfile::TempDir::new().expect("a temporary folder");
        let url = "postgres://nobody:secret@127.0.0.1:1/none".to_owned();
        let config = NodeConfig { store: StoreConfig { url, ..StoreConfig::default() }, ..NodeConfig::default() };
        let StoreFacts::Unreachable(why) = stopped(folder.path(), &config).await.store else {
            panic!("nothing is there")
        };
        assert!(why.contains("127.0.0.1") && !why.contains("secret"), "{why}");
    }
}
