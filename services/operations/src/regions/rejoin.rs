//! Makes a database server a standby of the active region's primary.
//!
//! # Invariant
//!
//! Success means that the server streams, and has all that the primary had at some moment during the command.

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use futures_util::future::join_all;
use hubbub_base::failure::Failure;
use hubbub_storage::PostgresUrl;
use serde::Serialize;
use tokio::time::{Instant, sleep};

use super::{
    active::{Observation, Regions},
    conninfo::Conninfo,
    database::{Database, answered, no_answer},
    pgdata::Pgdata,
    survey::Survey,
    switch::run_shell,
};

/// How long standbys may take to catch up while they advance.
const STANDBY_TIMEOUT: Duration = Duration::from_secs(600);
/// How long a standby may stand still before it is copied anew. PostgreSQL reconnects every 5 s.
const STALL_BEFORE_COPY: Duration = Duration::from_secs(6);
/// How long a new standby may stand still before the command fails: several of Patroni's rounds of 10 s.
const STALL_TIMEOUT: Duration = Duration::from_secs(45);
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// How a database becomes a standby.
#[derive(Debug, Clone, Copy)]
pub enum Rejoin<'a> {
    /// This data directory of PostgreSQL is moved aside, and replaced by a copy.
    Copy(&'a Path),
    /// Runs a shell command for all of the region's servers, which something else manages.
    Command(&'a str),
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Rejoined {
    /// The events that only the replaced data had; `None` if that is unknown, or nothing was replaced.
    pub lost_events: Option<u64>,
    /// Where the old data directory is now.
    pub kept_in: Option<PathBuf>,
    /// The servers that were seen to stream and to catch up.
    pub following: Vec<String>,
    /// This region's other servers that did not follow.
    pub not_following: Vec<String>,
}

impl Rejoin<'_> {
    /// Returns once the servers in question stream and have caught up.
    ///
    /// # Errors
    /// [`Failure::Refused`] for the active primary, or if there is none; otherwise a sentence with the remedy.
    pub async fn run(self, regions: &Regions) -> Result<Rejoined, Failure> {
        let survey = Survey::take(regions).await;
        let active = survey.primary().filter(|(database, seen)| {
            !seen.is_read_only && seen.active.is_some() && seen.names(&regions.name) == survey.is_own(database)
        });
        let Some(primary) = active else {
            let refusal = || {
                Failure::Refused(
                "no server answers as the primary of the active region, so nothing was changed: start it, or finish \
                 `hubbub region switch`; `hubbub region status` shows all servers".to_owned(),
            )
            };
            return Err(no_answer(&survey.other).map_or_else(refusal, Failure::from));
        };
        match self {
            Self::Copy(path) => Box::pin(by_copy(path, regions, &survey, primary)).await,
            Self::Command(command) => Box::pin(by_command(command, &survey, primary)).await,
        }
    }
}

async fn by_command(
    command: &str,
    survey: &Survey,
    (primary, state): (&Database, &Observation),
) -> Result<Rejoined, Failure> {
    if survey.is_own(primary) {
        return Err(Failure::Refused(
            "this is the active region, so nothing was changed: run this in the region that is not active"
                .to_owned(),
        ));
    }
    let mut rejoined =
        Rejoined { following: survey.own.iter().map(ToString::to_string).collect(), ..Rejoined::default() };
    if !survey.own.iter().all(|database| database.follows(state)) {
        rejoined.lost_events = answered(&survey.own).filter_map(|(_, seen)| lost_events(seen, state)).max();
        run_shell("--command", command, &[]).await?;
        if let Some(why) = stalls(survey.own.clone(), primary, STALL_TIMEOUT).await? {
            return Err(Failure::Failed(format!("{why}. See its log, and run this again")));
        }
    }
    Ok(rejoined)
}

async fn by_copy(
    path: &Path,
    regions: &Regions,
    survey: &Survey,
    (primary, state): (&Database, &Observation),
) -> Result<Rejoined, Failure> {
    let pgdata = Pgdata::open(path).await?;
    let listed = survey.all().filter(|database| database.seen().is_some()).map(|database| database.url.clone());
    let before = find(&pgdata, listed.collect(), regions).await;
    let (name, seen) = (before.as_ref().map(ToString::to_string), before.as_ref().and_then(Database::seen));
    let is_this = |database: &Database| Some(database.to_string()) == name;
    if seen.is_some_and(|seen| seen.is_same_primary(state) || seen.era() > state.era()) {
        return Err(Failure::Refused(format!(
            "{} holds the database of the active region, so nothing was changed: run this for the other servers",
            path.display()
        )));
    }
    if survey.other.iter().any(is_this) {
        return Err(Failure::Refused(format!(
            "{} belongs to a server in `cluster.other_region`, so nothing was changed: use that region's configuration",
            path.display()
        )));
    }
    let report = |this: &Database| {
        let troubled = survey.own.iter().filter(|database| survey.trouble(database).is_some());
        let this = this.to_string();
        let not_following = troubled.map(ToString::to_string).filter(|other| *other != this).collect();
        Rejoined { following: vec![this], not_following, ..Rejoined::default() }
    };
    // A standby that will need a synchronous standby once it is promoted must be followed by one beforehand.
    let neighbour = answered(&survey.own)
        .filter(|(database, _)| !survey.is_own(primary) && !is_this(database) && database.follows(state))
        .filter(|(_, seen)| seen.progress.synchronous_wanted > 0)
        .max_by_key(|(_, seen)| seen.progress.followers);
    if let (Some(this), Some(seen)) = (&before, seen) {
        let is_misplaced = seen.progress.lacks_standby()
            && seen.progress.followers == 0
            && neighbour.is_some_and(|(_, neighbour)| neighbour.progress.lacks_standby());
        let may_follow = seen.is_standby && seen.era() == state.era() && !is_misplaced;
        if may_follow && stalls(vec![this.clone()], primary, STALL_BEFORE_COPY).await?.is_none() {
            return Ok(report(this));
        }
    }
    let kept = if let Some((neighbour, _)) = neighbour {
        pgdata.replace(&neighbour.url, Conninfo::of(&neighbour.url)).await?
    } else {
        let mut successors = if survey.is_own(primary) { regions.own.servers() } else { regions.other.servers() };
        successors.retain(|url| url.to_string() != primary.to_string());
        pgdata.replace(&primary.url, Conninfo::of(&primary.url).or_primary_among(&successors)).await?
    };
    let failed = |why: &str| {
        let (path, kept, log) = (path.display(), kept.display(), pgdata.log());
        Failure::Failed(format!("{path} was copied, and its old data is in {kept}; but {why}. {log}"))
    };
    let Some(this) = find(&pgdata, regions.own.servers(), regions).await else {
        return Err(failed(
            "its server cannot be asked: list it in `store.url`, and admit the user in its pg_hba.conf",
        ));
    };
    if let Some(why) = stalls(vec![this.clone()], primary, STALL_TIMEOUT).await? {
        return Err(failed(&why));
    }
    Ok(Rejoined {
        lost_events: seen.and_then(|seen| lost_events(seen, state)),
        kept_in: Some(kept),
        ..report(&this)
    })
}

/// The server of `pgdata`, if it answers: one of `listed`, or else at its own address, as when they name a proxy.
async fn find(pgdata: &Pgdata, listed: Vec<PostgresUrl>, regions: &Regions) -> Option<Database> {
    let matches = join_all(listed.iter().map(|url| pgdata.is_served_at(url))).await;
    let url = match listed.into_iter().zip(matches).find(|(_, is_match)| *is_match) {
        Some((url, _)) => url,
        None => pgdata.local_url(&regions.own).await?,
    };
    Some(Box::pin(Database::ask(url)).await).filter(|database| database.seen().is_some())
}

/// The events that a server had beyond the last switch. Unknown for one that has left the primary at another time.
fn lost_events(seen: &Observation, primary: &Observation) -> Option<u64> {
    let active = primary.active.as_ref()?;
    // A switch takes two generations: one for the fence, and one for the new region.
    let left_at_switch = seen.era() < primary.era() && seen.generation() + 2 >= active.generation;
    left_at_switch.then(|| seen.events.saturating_sub(active.events))
}

/// Waits until all `standbys` have the primary's present state. Returns why not, once none has advanced for `patience`.
async fn stalls(
    mut standbys: Vec<Database>,
    primary: &Database,
    patience: Duration,
) -> Result<Option<String>, Failure> {
    let state = Box::pin(Database::ask(primary.url.clone())).await.answer.map_err(|why| Failure::from(&why))?;
    let (begun, mut advanced, mut before) = (Instant::now(), Instant::now(), Vec::new());
    loop {
        join_all(standbys.iter_mut().map(Database::ask_again)).await;
        let troubles: Vec<String> = standbys.iter().filter_map(|standby| standby.trouble(&state)).collect();
        if troubles.is_empty() {
            return Ok(None);
        }
        let position = |seen: &Observation| {
            (seen.is_standby && seen.era() == state.era())
                .then_some(seen.progress.applied.min(state.progress.applied))
        };
        let positions: Vec<_> = standbys.iter().map(|standby| standby.seen().map(position)).collect();
        // A server is off while its manager rewinds or copies it.
        if positions != before || positions.contains(&None) {
            (advanced, before) = (Instant::now(), positions);
        }
        if advanced.elapsed() >= patience {
            return Ok(Some(troubles.join("; ")));
        }
        if begun.elapsed() >= STANDBY_TIMEOUT {
            let (seconds, troubles) = (STANDBY_TIMEOUT.as_secs(), troubles.join("; "));
            return Err(Failure::Failed(format!(
                "after {seconds} s, {troubles}. See its log, or run this again to wait longer"
            )));
        }
        sleep(POLL_INTERVAL).await;
    }
}
