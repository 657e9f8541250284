//! Makes a node wait while its database is unavailable or its region is passive, and stop serving when the other
//! region takes over.

use std::{path::Path, time::Duration};

use hubbub_base::{
    clock::{SystemClock, millis},
    config::{ClusterSettings, StoreConfig},
    failure::Failure,
    store::database_url,
};
use hubbub_protocol::ports::Clock as _;
use hubbub_storage::{Store, postgres::Server};
use parking_lot::Mutex;
use tokio::{
    sync::watch,
    time::{Instant, sleep},
};

use super::active::{Active, Observation, Observer, Regions};
use crate::{formation::directory::ABANDONED_AFTER, records, startup::OnWait};

/// How often each database is polled.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// How long a node serves without its own database before it leaves its clients to the other region. Longer than a
/// failover within the region takes.
const CUT_OFF_AFTER: Duration = Duration::from_secs(30);

/// The last poll of the other region's database; `None` before the first, `Some(None)` after a failure.
type Latest = watch::Sender<Option<Option<Observation>>>;

/// Updates `latest` forever. It runs separately because an unreachable region takes seconds to time out.
async fn observe_other(regions: Option<&Regions>, latest: &Latest) {
    let Some(regions) = regions else { return std::future::pending().await };
    let mut observer = Observer::of(&regions.other);
    loop {
        latest.send_replace(Some(observer.observe().await));
        sleep(POLL_INTERVAL).await;
    }
}

/// Returns once the node's database takes writes and, with two regions, this one is active.
///
/// # Errors
/// The database refuses the node.
pub async fn wait_until_usable(
    data_dir: &Path,
    config: &ClusterSettings,
    database: &StoreConfig,
    on_wait: OnWait<'_>,
) -> Result<(), Failure> {
    let (url, regions) = (database_url(database)?, Regions::of(config, database)?);
    let latest = Latest::new(None);
    let wait = async {
        loop {
            let obstacle = match Server::connect(&url).await {
                Ok(mut server) => obstacle(&mut server, data_dir, regions.as_ref(), &latest).await,
                Err(refusal) if !refusal.is_away => return Err(refusal.error.into()),
                Err(away) => Err(away.error.into()),
            };
            let obstacle = obstacle.unwrap_or_else(|failure| Some(format!("its database: {failure}")));
            let is_usable = obstacle.is_none();
            on_wait(obstacle);
            if is_usable {
                return Ok(());
            }
            sleep(POLL_INTERVAL).await;
        }
    };
    tokio::select! {
        usable = wait => usable,
        () = observe_other(regions.as_ref(), &latest) => Ok(()),
    }
}

/// What keeps the node from using the database at `server`.
async fn obstacle(
    server: &mut Server,
    data_dir: &Path,
    regions: Option<&Regions>,
    latest: &Latest,
) -> Result<Option<String>, Failure> {
    let own = Observation::of(server).await?;
    let read_only = || own.is_read_only.then(|| "its database, which is read-only, as a standby is".to_owned());
    let (Some(regions), Some(active)) = (regions, &own.active) else { return Ok(read_only()) };
    // The sender outlives this call.
    let other = latest.subscribe().wait_for(Option::is_some).await.ok().and_then(|other| other.clone()).flatten();
    if let Some(other) = other.as_ref().filter(|other| !other.is_read_only) {
        other.save(data_dir);
    }
    let successor = other.as_ref().and_then(|other| own.superseded_by(other));
    if let Some(successor) = successor.filter(|_| !own.is_standby) {
        fence(server, successor).await?;
    }
    let Active { region, .. } = successor.unwrap_or(active);
    if *region != regions.name || successor.is_some() {
        return Ok(Some(format!(
            "its region to become active: `{region}` is, until `hubbub region switch` is run here"
        )));
    }
    let was_down = own.current_to.is_some_and(|at| SystemClock.now().ms_since(at) >= millis(ABANDONED_AFTER));
    Ok(read_only().or_else(|| {
        (was_down && other.is_none()).then(|| {
            format!(
                "the other region, which may have taken over meanwhile: {} does not answer; if that region is off, run \
                 `hubbub region switch --fenced` here",
                regions.other
            )
        })
    }))
}

async fn fence(server: &mut Server, successor: &Active) -> Result<(), Failure> {
    tracing::error!("the region `{}` has taken over: this region's database is made read-only", successor.region);
    Ok(server.fence(records::REGION, &Active::RECORD.encode(successor)).await?)
}

/// The standby's replication lag: the data that a disaster would lose now.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Lag {
    /// Whether the last poll found the other region's database to be a standby.
    pub is_standby: bool,
    /// Events missing from its last known state; `None` if it has not responded since this node started.
    pub events: Option<u64>,
    /// How far behind it is, in seconds.
    pub seconds: Option<u64>,
}

/// Monitors both regions while the node serves.
#[derive(Debug, Default)]
pub struct RegionWatch {
    lag: Mutex<Option<Lag>>,
}

impl RegionWatch {
    /// The lag of the other region; `None` without one.
    #[must_use]
    pub fn lag(&self) -> Option<Lag> {
        *self.lag.lock()
    }

    /// Returns why this node must stop serving.
    pub async fn run(&self, regions: &Regions, store: &dyn Store) -> String {
        let latest = Latest::new(None);
        tokio::select! {
            why = self.watch(regions, store, &latest) => why,
            () = observe_other(Some(regions), &latest) => String::new(),
        }
    }

    async fn watch(&self, regions: &Regions, store: &dyn Store, latest: &Latest) -> String {
        let (mut observer, mut answered, mut standby) = (Observer::of(&regions.own), Instant::now(), None);
        loop {
            let (own, other) = (observer.observe().await, latest.borrow().clone().flatten());
            match &own {
                Some(own) if own.active.is_none() => {
                    let first = Active { region: regions.name.clone(), generation: 1, events: own.events };
                    // Retried on the next poll.
                    drop(store.secret_or(records::REGION, &Active::RECORD.encode(&first)).await);
                }
                Some(own) if !own.names(&regions.name) => return "its region is no longer active".to_owned(),
                Some(own) if other.as_ref().is_some_and(|other| own.superseded_by(other).is_some()) => {
                    return "the other region has taken over".to_owned();
                }
                Some(_) => answered = Instant::now(),
                None if answered.elapsed() >= CUT_OFF_AFTER => return "its region's database is away".to_owned(),
                None => {}
            }
            let is_standby = other.as_ref().is_some_and(|other| other.is_standby);
            standby = other.filter(|_| is_standby).or(standby);
            if let Some(own) = own {
                *self.lag.lock() = Some(lag(&own, standby.as_ref(), is_standby));
            }
            sleep(POLL_INTERVAL).await;
        }
    }
}

fn lag(own: &Observation, standby: Option<&Observation>, is_standby: bool) -> Lag {
    let seconds = |standby: &Observation| Some(own.current_to?.ms_since(standby.current_to?) / 1_000);
    let events = standby.map(|standby| own.events.saturating_sub(standby.events));
    Lag { is_standby, events, seconds: standby.and_then(seconds) }
}
