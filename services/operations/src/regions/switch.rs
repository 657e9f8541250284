//! Makes this region the active one.
//!
//! # Order of effects
//!
//! Choose a standby, fence the old database, wait until the standby has all of it, promote the standby, and record the
//! switch. Nodes wait for that record, so an interrupted switch leaves nobody serving, and can be run again.

mod report;

use std::{path::Path, process::Stdio, time::Duration};

use futures_util::future::join_all;
use hubbub_base::{config::StoreConfig, failure::Failure, store::restored::restored_at};
use hubbub_storage::{Store, StoreError};
use tokio::time::{Instant, sleep};

use self::report::report;
pub use self::report::{Loss, Outcome, Switched};
use super::{
    active::{Active, Observation, Regions},
    conninfo::Conninfo,
    database::{Database, NoAnswer, answered, ask_again, connect, most_advanced, no_answer},
    survey::Survey,
};
use crate::{continuity, formation::directory::Stored, records, store_cluster};

/// How long the standby may take to catch up, during which nobody can write.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(20);
/// How long a promotion by a command may take.
const PROMOTION_TIMEOUT: Duration = Duration::from_secs(120);
/// How long the standby must receive nothing for the old region to count as stopped. A running cluster writes
/// every second.
const SILENCE: Duration = Duration::from_secs(3);
/// A standby this far behind the old primary had stopped following, so a server of unknown state may have more.
const STALE_MS: u64 = 10_000;
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The operator's options for a switch.
#[derive(Debug, Clone, Copy)]
pub struct Switch<'a> {
    /// The operator has made sure that the other region's database accepts no writes.
    pub is_fenced: bool,
    /// The operator gives up what only the servers of this region that cannot be asked have.
    pub skips_unreachable: bool,
    /// A shell command that promotes this region's standby, instead of `pg_promote`.
    pub promote_command: Option<&'a str>,
    /// The data directory of a waiting node, which may have seen more than the standby has.
    pub data_dir: &'a Path,
}

/// Runs an operator's shell command, with its output on standard error.
pub(super) async fn run_shell(flag: &str, command: &str, variables: &[(&str, &str)]) -> Result<(), Failure> {
    let mut shell = tokio::process::Command::new("sh");
    shell.envs(variables.iter().copied());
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
        let survey = Survey::take(regions).await;
        survey.check_records()?;
        let Survey { own: mut servers, other, .. } = survey;
        let (best, own) = best_of(&servers)?;
        if own.active.is_none() {
            return Err(Failure::Conflict(format!(
                "{} names no active region: set `cluster.other_region` on the nodes that serve, and restart them",
                regions.own
            )));
        }
        // A standby, or a primary that an earlier switch has fenced, says nothing about the primary that serves.
        let old = answered(&other)
            .filter(|(_, seen)| !seen.is_standby && (!seen.is_read_only || seen.era() >= own.era()))
            .max_by_key(|(_, seen)| seen.rank());
        let latest = answered(&other).map(|(_, seen)| seen.generation()).fold(own.generation(), u64::max);
        if let Some(why @ NoAnswer::Refused(_)) = no_answer(&other).filter(|_| old.is_none()) {
            return Err(why.into());
        }
        if !own.is_read_only && own.names(&regions.name) && latest == own.generation() {
            if self.is_fenced {
                with_store(config, async |store| vouch(store).await).await?;
            }
            return Ok(report(Outcome::AlreadyActive, best, servers).await);
        }
        let next = Active { region: regions.name.clone(), generation: latest + 1, events: own.events };
        let (chosen, fenced) = match old {
            Some(old) if own.is_standby => {
                let chosen = self.choose_follower(&servers, old.1).await?;
                (chosen.clone(), Some(Box::pin(self.hand_over(old, chosen, &servers, &next)).await?))
            }
            // An earlier run got as far as the promotion, if both have the record of its fence.
            Some((_, old)) if old.is_read_only && old.names(&regions.name) && old.active == own.active => {
                (best, Some(old.clone()))
            }
            Some((old, _)) => {
                return Err(Failure::Refused(format!(
                    "{best} is no standby of {old}: make it one with `hubbub region rejoin`; or switch the other \
                     region off, and run this with --fenced to give up what only it has"
                )));
            }
            None => (Box::pin(self.choose_survivor(regions, &mut servers, &own)).await?, None),
        };
        let (primary, promoted) = Box::pin(self.promote(chosen, &mut servers)).await?;
        let is_planned =
            fenced.as_ref().is_some_and(|old| old.active == promoted.active && old.events <= promoted.events);
        let saved = Observation::saved(self.data_dir);
        let witnesses = other.iter().filter_map(Database::seen).filter(|seen| seen.era() >= own.era());
        let witnesses = witnesses.chain(saved.iter().filter(|seen| seen.generation() >= own.generation()));
        let known = fenced.as_ref().map(|old| old.events).or_else(|| witnesses.map(|seen| seen.events).max());
        let lost_events = known.unwrap_or(0).saturating_sub(promoted.events);
        let complete_until = promoted.current_to;
        // Beyond every record that the old region is known to have, or that region would supersede this one.
        let known_generation = saved.as_ref().map_or(0, Observation::generation).max(promoted.generation());
        let active =
            Active { generation: next.generation.max(known_generation) + 1, events: promoted.events, ..next };
        connect(&primary.url).await?.lift_fence().await?;
        with_store(config, async |store| {
            if !is_planned {
                continuity::mark_rollback(store, restored_at(store).await?, lost_events, complete_until).await?;
            }
            continuity::accept_lineage(store).await?;
            vouch(store).await?;
            Ok(Active::RECORD.write(store, &active).await?)
        })
        .await?;
        let loss = if fenced.is_some() { Loss::Counted } else { Loss::Unknown };
        let outcome =
            if is_planned { Outcome::Planned } else { Outcome::Disaster { lost_events, loss, complete_until } };
        Ok(report(outcome, primary, servers).await)
    }

    /// The standby for a planned switch: one that follows `old` now, so that nothing is fenced in vain.
    async fn choose_follower<'a>(
        &self,
        servers: &'a [Database],
        old: &Observation,
    ) -> Result<&'a Database, Failure> {
        let followers = answered(servers).filter(|(database, _)| database.follows(old));
        let fittest = followers.max_by_key(|(_, seen)| (!seen.progress.lacks_standby(), seen.progress.followers));
        let Some((chosen, seen)) = fittest else {
            let troubles: Vec<String> = servers.iter().filter_map(|database| database.trouble(old)).collect();
            return Err(Failure::Refused(format!(
                "no standby here streams and has caught up, so nothing was changed: {}. Run `hubbub region rejoin` for \
                 each, and then this again",
                troubles.join("; ")
            )));
        };
        self.check_promotable((chosen, seen), servers, old.progress.applied).await?;
        Ok(chosen)
    }

    /// The server that has most after a disaster. Refuses unless the old region is known not to accept writes.
    async fn choose_survivor(
        &self,
        regions: &Regions,
        servers: &mut [Database],
        before: &Observation,
    ) -> Result<Database, Failure> {
        if !self.is_fenced {
            return Err(Failure::Refused(format!(
                "no primary answers at {}, and it may still accept writes: switch off that database or all of that \
                 region's nodes, then run this again with --fenced",
                regions.other
            )));
        }
        let mut last_seen = Observation::saved_own(self.data_dir);
        last_seen.extend(answered(servers).map(|(database, seen)| (database.to_string(), seen.clone())));
        sleep(SILENCE).await;
        ask_again(servers).await;
        let (chosen, seen) = best_of(servers)?;
        if seen.is_standby && seen.progress.received > before.progress.received {
            return Err(Failure::Refused(format!(
                "the other region is not fenced: {chosen} still receives its writes. Correct \
                 `cluster.other_region`, and switch without --fenced"
            )));
        }
        let primary_until = Observation::saved(self.data_dir).and_then(|primary| primary.current_to);
        let is_stale =
            primary_until.zip(seen.current_to).is_some_and(|(theirs, ours)| theirs.ms_since(ours) > STALE_MS);
        let extent = |seen: &Observation| (seen.generation(), seen.events, seen.current_to);
        for database in servers.iter().filter(|_| !self.skips_unreachable) {
            let Err(why) = &database.answer else { continue };
            let was_ahead =
                last_seen.get(&database.to_string()).map_or(is_stale, |last| extent(last) > extent(&seen));
            if was_ahead || !matches!(why, NoAnswer::Away(_)) {
                return Err(Failure::Refused(format!(
                    "{database} may have more than {chosen}, so nothing was changed: {}. To give up what only it has, \
                     add --skip-unreachable",
                    Failure::from(why)
                )));
            }
        }
        self.check_promotable((&chosen, &seen), servers, seen.progress.applied).await?;
        Ok(chosen)
    }

    /// Checks that a standby can be promoted, and can commit then. Servers that have received `position` keep up.
    async fn check_promotable(
        &self,
        (standby, seen): (&Database, &Observation),
        servers: &[Database],
        position: u64,
    ) -> Result<(), Failure> {
        if !seen.is_standby || self.promote_command.is_some() {
            return Ok(());
        }
        // A follower that hangs stays connected for a minute.
        let current = answered(servers).filter(|(_, seen)| seen.progress.received >= position).count();
        let lacks_standby =
            seen.progress.lacks_standby() || current < servers.len().min(seen.progress.synchronous_wanted + 1);
        let obstacle = if !connect(&standby.url).await?.may_promote().await? {
            format!(
                "this user may not promote {standby}: on the primary, run `GRANT EXECUTE ON FUNCTION pg_promote \
                 TO` the user, or pass --promote-command"
            )
        } else if lacks_standby {
            format!(
                "once promoted, {standby} would wait for a synchronous standby that it does not have: start this \
                 region's other server or run `hubbub region rejoin` for it, or empty `synchronous_standby_names` \
                  on this one"
            )
        } else {
            return Ok(());
        };
        Err(Failure::Refused(obstacle))
    }

    /// Fences the old primary, and waits until `chosen` has all that it wrote. Returns the old one's last state.
    async fn hand_over(
        &self,
        (old, before): (&Database, &Observation),
        chosen: &Database,
        servers: &[Database],
        next: &Active,
    ) -> Result<Observation, Failure> {
        // A command may promote any of them.
        let mut behind: Vec<Database> = match self.promote_command {
            Some(_) => servers.iter().filter(|database| database.follows(before)).cloned().collect(),
            None => vec![chosen.clone()],
        };
        let mut old = connect(&old.url).await?;
        let interrupted = |error: StoreError| {
            Failure::Failed(format!(
                "the old region may be fenced, with no node serving, so run this again: {error}"
            ))
        };
        old.fence(records::REGION, &Active::RECORD.encode(next)).await.map_err(interrupted)?;
        let end = Observation::with_progress(&mut old).await.map_err(interrupted)?;
        let deadline = Instant::now() + CATCH_UP_TIMEOUT;
        loop {
            join_all(behind.iter_mut().map(Database::ask_again)).await;
            behind.retain(|database| !database.follows(&end));
            let Some(late) = behind.first() else { return Ok(end) };
            // A standby that fails meanwhile must not leave the old region fenced.
            if Instant::now() >= deadline {
                if let Some(before) = before.active.as_ref().filter(|before| before.region != next.region) {
                    // With a later generation, or the standby's copy of the fence would supersede it.
                    let back = Active { generation: next.generation + 1, ..before.clone() };
                    old.fence(records::REGION, &Active::RECORD.encode(&back)).await?;
                    old.lift_fence().await?;
                }
                return Err(Failure::Failed(format!(
                    "{late} has not caught up in {} s, so nothing was switched: repair its replication, and run \
                     this again",
                    CATCH_UP_TIMEOUT.as_secs()
                )));
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Promotes `chosen` if it is a standby. Returns the new primary, which after a command may be another server.
    async fn promote(
        &self,
        chosen: Database,
        servers: &mut [Database],
    ) -> Result<(Database, Observation), Failure> {
        let is_standby = |database: &Database| database.seen().is_some_and(|seen| seen.is_standby);
        let mut candidates = vec![chosen.clone()];
        match self.promote_command {
            _ if !is_standby(&chosen) => {}
            Some(command) => {
                candidates = servers.iter().filter(|database| is_standby(database)).cloned().collect();
                let address = Conninfo::of(&chosen.url);
                let variables = [("STANDBY_HOST", address.get("host")), ("STANDBY_PORT", address.get("port"))];
                run_shell("--promote-command", command, &variables).await?;
            }
            None => connect(&chosen.url).await?.promote().await?,
        }
        let deadline = Instant::now() + PROMOTION_TIMEOUT;
        let (primary, promoted) = loop {
            join_all(candidates.iter_mut().map(Database::ask_again)).await;
            if let Some((primary, seen)) = answered(&candidates).find(|(_, seen)| !seen.is_standby) {
                break (primary.clone(), seen.clone());
            }
            if Instant::now() >= deadline {
                return Err(Failure::Failed(format!(
                    "{chosen} is still a standby: see its log, then run this again"
                )));
            }
            sleep(POLL_INTERVAL).await;
        };
        ask_again(servers).await;
        let has_more =
            |seen: &Observation| seen.is_standby && seen.era() >= promoted.era() && seen.events > promoted.events;
        if let Some((ahead, seen)) = answered(servers).find(|(_, seen)| has_more(seen)) {
            return Err(Failure::Refused(format!(
                "{primary} has been promoted, but {ahead} has {} events more, so no node serves yet: stop the first, \
                 and run this again to promote the second",
                seen.events - promoted.events
            )));
        }
        Ok((primary, promoted))
    }
}

fn best_of(servers: &[Database]) -> Result<(Database, Observation), Failure> {
    let best = most_advanced(servers).map(|(database, seen)| (database.clone(), seen.clone()));
    best.ok_or_else(|| no_answer(servers).expect("a URL lists a server, and none has answered").into())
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
