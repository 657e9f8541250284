//! Makes a node wait while its database is unavailable or its region is passive, and stop serving when the other
//! region takes over.

use std::{collections::VecDeque, path::Path, sync::OnceLock, time::Duration};

use futures_util::future::join_all;
use hubbub_base::{
    clock::{SystemClock, millis},
    config::{ClusterSettings, StoreConfig},
    failure::Failure,
    store::database_url,
};
use hubbub_protocol::ports::Clock as _;
use hubbub_storage::{PostgresUrl, Store, postgres::Server};
use parking_lot::Mutex;
use tokio::{
    sync::watch,
    time::{Instant, sleep},
};

use super::{
    active::{Active, Observation, Observer, Regions},
    survey::{Lag, Survey, closest},
};
use crate::{
    formation::directory::ABANDONED_AFTER,
    records,
    startup::{OnWait, Startup},
};

/// How often each database is polled.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// How long a node serves without its own database before it leaves its clients to the other region. Longer than a
/// failover within the region takes.
const CUT_OFF_AFTER: Duration = Duration::from_secs(30);
/// A standby follows if it has what the primary had this many polls ago.
const FOLLOW_POLLS: usize = 10;
/// What a healthy node of the passive region waits for.
const STANDS_BY: &str = "its region to become active";

/// The last poll of each server of a region; `None` before the first, `Some(None)` after a failure.
struct Polls {
    servers: Vec<PostgresUrl>,
    last: watch::Sender<Vec<Option<Option<Observation>>>>,
}

impl Polls {
    fn of(url: Option<&PostgresUrl>) -> Self {
        let servers = url.map(PostgresUrl::servers).unwrap_or_default();
        Self { last: watch::Sender::new(vec![None; servers.len()]), servers }
    }

    /// Polls forever, and each server separately, because an unreachable one takes seconds to time out.
    async fn run(&self) {
        join_all((0..self.servers.len()).map(|at| self.poll(at))).await;
        std::future::pending::<()>().await;
    }

    async fn poll(&self, at: usize) {
        let mut observer = Observer::of(&self.servers[at]);
        loop {
            let seen = observer.observe().await;
            self.last.send_modify(|last| last[at] = Some(seen));
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Returns once each server has been polled.
    async fn first_round(&self) {
        // The sender outlives this call.
        drop(self.last.subscribe().wait_for(|last| last.iter().all(Option::is_some)).await);
    }

    fn answers(&self) -> Vec<Option<Observation>> {
        self.last.borrow().iter().cloned().map(Option::flatten).collect()
    }
}

/// The polls of both regions.
struct Latest {
    own: Polls,
    other: Polls,
}

impl Latest {
    fn of(regions: Option<&Regions>) -> Self {
        Self {
            own: Polls::of(regions.map(|regions| &regions.own)),
            other: Polls::of(regions.map(|regions| &regions.other)),
        }
    }

    async fn run(&self) {
        tokio::join!(self.own.run(), self.other.run());
    }
}

/// Whether the node waits only because the other region is the active one.
#[must_use]
pub fn stands_by(startup: &Startup) -> bool {
    startup.waits_for().contains(STANDS_BY)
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
    let latest = Latest::of(regions.as_ref());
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
        () = latest.run() => Ok(()),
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
    latest.other.first_round().await;
    let others = latest.other.answers();
    let other = others.iter().flatten().max_by_key(|other| other.rank());
    if let Some(other) = other.filter(|other| !other.is_read_only) {
        other.save(data_dir);
    }
    if latest.own.servers.len() > 1 {
        let answers = latest.own.servers.iter().zip(latest.own.answers());
        Observation::save_own(data_dir, answers.filter_map(|(url, seen)| Some((url.to_string(), seen?))));
    }
    let successor = other.and_then(|other| own.superseded_by(other));
    if let Some(successor) = successor.filter(|_| !own.is_standby) {
        fence(server, successor).await?;
    }
    let Active { region, .. } = successor.unwrap_or(active);
    if *region != regions.name || successor.is_some() {
        return Ok(Some(format!("{STANDS_BY}: `{region}` is, until `hubbub region switch` is run here")));
    }
    let was_down = own.current_to.is_some_and(|at| SystemClock.now().ms_since(at) >= millis(ABANDONED_AFTER));
    // A stale standby would not know that its silent neighbour has been promoted.
    let has_answered = others.iter().all(Option::is_some) || others.iter().flatten().any(Observation::streams);
    Ok(read_only().or_else(|| {
        (was_down && !has_answered).then(|| {
            format!(
                "the other region, which may have taken over meanwhile: a server of {} does not answer; if that \
                 region is off, run `hubbub region switch --fenced` here",
                regions.other
            )
        })
    }))
}

async fn fence(server: &mut Server, successor: &Active) -> Result<(), Failure> {
    tracing::error!("the region `{}` has taken over: this region's database is made read-only", successor.region);
    Ok(server.fence(records::REGION, &Active::RECORD.encode(successor)).await?)
}

/// Monitors both regions while the node serves.
#[derive(Debug, Default)]
pub struct RegionWatch {
    regions: OnceLock<Regions>,
    lag: Mutex<Option<Lag>>,
    not_following: Mutex<Option<usize>>,
}

impl RegionWatch {
    /// The lag of the other region; `None` without one.
    #[must_use]
    pub fn lag(&self) -> Option<Lag> {
        *self.lag.lock()
    }

    /// How many listed servers of both regions neither are the primary nor follow it; `None` with one region.
    #[must_use]
    pub fn not_following(&self) -> Option<usize> {
        *self.not_following.lock()
    }

    /// Asks every server now; `None` with one region.
    pub async fn survey(&self) -> Option<Survey> {
        let mut survey = Survey::take(self.regions.get()?).await;
        if !survey.lag.is_standby {
            survey.lag = Lag { is_standby: false, ..self.lag().unwrap_or_default() };
        }
        Some(survey)
    }

    /// Returns why this node must stop serving.
    pub async fn run(&self, regions: &Regions, store: &dyn Store) -> String {
        let latest = Latest::of(Some(self.regions.get_or_init(|| regions.clone())));
        tokio::select! {
            why = self.watch(regions, store, &latest) => why,
            () = latest.run() => String::new(),
        }
    }

    async fn watch(&self, regions: &Regions, store: &dyn Store, latest: &Latest) -> String {
        let (mut observer, mut answered, mut standby) = (Observer::of(&regions.own), Instant::now(), None);
        let mut recent = VecDeque::new();
        loop {
            let (own, others) = (observer.observe().await, latest.other.answers());
            match &own {
                Some(own) if own.active.is_none() => {
                    let first = Active { region: regions.name.clone(), generation: 1, events: own.events };
                    // Retried on the next poll.
                    drop(store.secret_or(records::REGION, &Active::RECORD.encode(&first)).await);
                }
                Some(own) if !own.names(&regions.name) => return "its region is no longer active".to_owned(),
                Some(own) if others.iter().flatten().any(|other| own.superseded_by(other).is_some()) => {
                    return "the other region has taken over".to_owned();
                }
                Some(_) => answered = Instant::now(),
                None if answered.elapsed() >= CUT_OFF_AFTER => return "its region's database is away".to_owned(),
                None => {}
            }
            if let Some(own) = own {
                let answering = closest(&own, others.iter().flatten());
                standby = answering.cloned().or(standby);
                *self.lag.lock() = Some(Lag { is_standby: answering.is_some(), ..Lag::of(&own, standby.as_ref()) });
                let earlier = recent.back().unwrap_or(&own);
                let is_well =
                    |seen: &Observation| seen.is_same_primary(&own) || seen.why_not_following(earlier).is_none();
                let all = latest.own.answers().into_iter().chain(others);
                *self.not_following.lock() = Some(all.filter(|seen| !seen.as_ref().is_some_and(is_well)).count());
                recent.push_front(own);
                recent.truncate(FOLLOW_POLLS);
            }
            sleep(POLL_INTERVAL).await;
        }
    }
}
