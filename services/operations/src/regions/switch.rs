//! Makes this region the active one.
//!
//! # Order of effects
//!
//! Fence the old database, wait until the standby has all of it, promote the standby, and record the switch. Nodes wait for
//! that record, so an interrupted switch leaves nobody serving, and can be run again.

use std::{path::Path, process::Stdio, time::Duration};

use hubbub_base::{config::StoreConfig, failure::Failure, store::restored::restored_at};
use hubbub_protocol::time::Timestamp;
use hubbub_storage::{PostgresUrl, Store, postgres::Server};
use serde::Serialize;
use tokio::time::{Instant, sleep};

use super::active::{Active, Observation, Regions};
use crate::{continuity, formation::directory::Stored, records, store_cluster};

/// How long the standby may take to catch up, during which nobody can write.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(20);
/// How long a promotion by a command may take.
const PROMOTION_TIMEOUT: Duration = Duration::from_secs(120);
/// How long the standby must receive nothing for the old region to count as stopped. A running cluster writes every second.
const SILENCE: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The operator's options for a switch.
#[derive(Debug, Clone, Copy)]
pub struct Switch<'a> {
    /// The operator has made sure that the other region's database accepts no writes.
    pub is_fenced: bool,
    /// A shell command that promotes this region's standby, instead of `pg_promote`.
    pub promote_command: Option<&'a str>,
    /// The data directory of a waiting node, which may have seen more than the standby has.
    pub data_dir: &'a Path,
}

/// What a switch has done.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(tag = "outcome", rename_all = "snake_case")]
pub enum Switched {
    /// The region was active already.
    AlreadyActive,
    /// Nothing was lost.
    Planned,
    /// The old region was out of reach, or the promoted standby was behind.
    Disaster {
        /// The events that are known to be lost.
        lost_events: u64,
        /// What was acknowledged after this time may be lost.
        complete_until: Option<Timestamp>,
    },
}

pub(super) async fn reach(url: &PostgresUrl) -> Result<(Server, Observation), Failure> {
    let mut server = Server::connect(url).await.map_err(|refusal| refusal.error)?;
    let observation = Observation::of(&mut server).await?;
    Ok((server, observation))
}

/// Runs an operator's shell command, with its output on standard error.
pub(super) async fn run_shell(flag: &str, command: &str) -> Result<(), Failure> {
    let mut shell = tokio::process::Command::new("sh");
    match shell.args(["-c", command]).stdin(Stdio::null()).stdout(std::io::stderr()).status().await {
        Ok(status) if status.success() => Ok(()),
        Ok(status) => Err(Failure::Failed(format!("{flag} has failed ({status}): correct it, and run this again"))),
        Err(error) => Err(Failure::Failed(format!("cannot run {flag}: {error}"))),
    }
}

impl Switch<'_> {
    /// Makes this region the active one.
    ///
    /// # Errors
    /// [`Failure::Refused`] if both regions might accept writes afterwards; otherwise a sentence with the remedy.
    pub async fn run(self, regions: &Regions, config: &StoreConfig) -> Result<Switched, Failure> {
        let (own, other) = tokio::join!(reach(&regions.own), Server::connect(&regions.other));
        let (mut server, own) = own?;
        if own.active.is_none() {
            return Err(Failure::Conflict(format!(
                "{} names no active region: set `cluster.other_region` on the nodes that serve, and restart them",
                regions.own
            )));
        }
        let mut old = match other {
            Ok(mut old) => Some((Observation::of(&mut old).await?, old)),
            Err(away) if away.is_away => None,
            Err(refusal) => return Err(refusal.error.into()),
        };
        let old_state = old.as_ref().map(|(state, _)| state.clone());
        let generation = own.generation().max(old_state.as_ref().map_or(0, Observation::generation)) + 1;
        let next = Active { region: regions.name.clone(), generation, events: own.events };
        let is_superseded = old_state.as_ref().is_some_and(|old| own.superseded_by(old).is_some());
        if !own.is_read_only && own.names(&regions.name) && !is_superseded {
            if self.is_fenced {
                with_store(config, async |store| vouch(store).await).await?;
            }
            return Ok(Switched::AlreadyActive);
        }
        if own.is_standby && self.promote_command.is_none() {
            check_promotable(&mut server).await?;
        }
        // Reaching only a standby says nothing about the old primary.
        let fenced = match old.as_mut().filter(|(state, _)| !state.is_standby) {
            Some((state, old)) => Some(hand_over(regions, (old, state), &own, &next).await?),
            None => self.check_fenced(regions, &mut server, &own).await.map(|()| None)?,
        };
        if own.is_standby {
            self.promote(regions).await?;
        }
        let (mut server, promoted) = reach(&regions.own).await?;
        let seen = Observation::saved(self.data_dir).filter(|seen| seen.generation() == own.generation());
        // With several standbys, the promoted one may not be the one that caught up.
        let is_planned =
            fenced.as_ref().is_some_and(|old| old.active == promoted.active && old.events <= promoted.events);
        let lost_events = fenced.or(seen).map_or(0, |seen| seen.events.saturating_sub(promoted.events));
        let complete_until = promoted.current_to;
        server.lift_fence().await?;
        with_store(config, async |store| {
            if !is_planned {
                continuity::mark_rollback(store, restored_at(store).await?, lost_events, complete_until).await?;
            }
            continuity::accept_lineage(store).await?;
            vouch(store).await?;
            let active = Active { generation: generation + 1, events: promoted.events, ..next };
            Ok(Active::RECORD.write(store, &active).await?)
        })
        .await?;
        Ok(if is_planned { Switched::Planned } else { Switched::Disaster { lost_events, complete_until } })
    }

    /// Refuses unless the old region is known not to accept writes.
    async fn check_fenced(&self, regions: &Regions, server: &mut Server, own: &Observation) -> Result<(), Failure> {
        if !self.is_fenced {
            return Err(Failure::Refused(format!(
                "no primary answers at {}, and it may still accept writes: switch off that database or all of that \
                 region's nodes, then run this again with --fenced",
                regions.other
            )));
        }
        let before = server.wal_position().await?;
        sleep(SILENCE).await;
        if own.is_standby && server.wal_position().await? != before {
            return Err(Failure::Refused(
                "the other region is not fenced: this region's standby still receives its writes. Correct \
                 `cluster.other_region`, and switch without --fenced"
                    .to_owned(),
            ));
        }
        Ok(())
    }

    async fn promote(&self, regions: &Regions) -> Result<(), Failure> {
        match self.promote_command {
            Some(command) => run_shell("--promote-command", command).await?,
            None => reach(&regions.own).await?.0.promote().await?,
        }
        let deadline = Instant::now() + PROMOTION_TIMEOUT;
        while !reach(&regions.own).await.is_ok_and(|(_, own)| !own.is_standby) {
            if Instant::now() >= deadline {
                let url = &regions.own;
                return Err(Failure::Failed(format!("{url} is still a standby: see its log, then run this again")));
            }
            sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }
}

/// Checks the preconditions for promotion before the old region is fenced.
async fn check_promotable(standby: &mut Server) -> Result<(), Failure> {
    let obstacle = if !standby.may_promote().await? {
        "this user may not promote the standby: on the primary, run `GRANT EXECUTE ON FUNCTION pg_promote TO` the user, \
         or pass --promote-command"
    } else if standby.lacks_standby().await? {
        "once promoted, this region's database would wait for a synchronous standby that it does not have: start one, \
         or empty its `synchronous_standby_names`"
    } else {
        return Ok(());
    };
    Err(Failure::Refused(obstacle.to_owned()))
}

/// Fences the old primary, and waits until this region has all that it wrote. Returns the old one's last state.
async fn hand_over(
    regions: &Regions,
    (old, old_state): (&mut Server, &Observation),
    own: &Observation,
    next: &Active,
) -> Result<Observation, Failure> {
    if !own.is_standby {
        // An earlier run got as far as the promotion, if both have the record of its fence.
        let is_resumed = old_state.is_read_only && old_state.names(&regions.name) && old_state.active == own.active;
        return is_resumed.then(|| old_state.clone()).ok_or_else(|| {
            Failure::Refused(format!(
                "{} is no standby of {}: make it one with `hubbub region rejoin`; or switch the other region off, and run \
                 this with --fenced to give up what only it has",
                regions.own, regions.other
            ))
        });
    }
    old.fence(records::REGION, &Active::RECORD.encode(next)).await?;
    let (end, deadline) = (old.wal_position().await?, Instant::now() + CATCH_UP_TIMEOUT);
    // A standby that fails meanwhile must not leave the old region fenced.
    let has_caught_up = async || {
        let Ok((mut standby, state)) = reach(&regions.own).await else { return false };
        state.active.as_ref() == Some(next) && standby.wal_position().await.is_ok_and(|position| position >= end)
    };
    while !has_caught_up().await {
        if Instant::now() >= deadline {
            if let Some(before) = old_state.active.as_ref().filter(|before| before.region != regions.name) {
                // With a later generation, or the standby's copy of the fence would supersede it.
                let back = Active { generation: next.generation + 1, ..before.clone() };
                old.fence(records::REGION, &Active::RECORD.encode(&back)).await?;
                old.lift_fence().await?;
            }
            return Err(Failure::Failed(format!(
                "{} has not caught up in {} s, so nothing was switched: repair its replication, and run this again",
                regions.own,
                CATCH_UP_TIMEOUT.as_secs()
            )));
        }
        sleep(POLL_INTERVAL).await;
    }
    Ok(Observation::of(old).await?)
}

async fn with_store(
    config: &StoreConfig,
    work: impl AsyncFnOnce(&dyn Store) -> Result<(), Failure>,
) -> Result<(), Failure> {
    let store = store_cluster::open_database(config).await?;
    let done = work(&*store).await;
    store.close().await;
    done
}

/// Renews the directory, so that waiting nodes start without reaching the other region.
async fn vouch(store: &dyn Store) -> Result<(), Failure> {
    let stored = Stored::read(store).await?;
    if let Some(mut directory) = stored.directory.clone() {
        directory.renew();
        // Losing the race is fine: the other writer has renewed it.
        stored.replace(store, &directory).await?;
    }
    Ok(())
}
