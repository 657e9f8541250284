//! The answers of every listed server of both regions. `status`, `doctor`, `switch` and `rejoin` all start from it.

use std::time::Duration;

use futures_util::future::{BoxFuture, join_all};
use hubbub_base::{config::NodeConfig, failure::Failure};

use super::{
    active::{Observation, Regions},
    database::{Database, NoAnswer, answered},
};

/// How long a standby may take to reach the primary's state, and still count as following.
pub(super) const FOLLOW_TIMEOUT: Duration = Duration::from_secs(3);

/// The lag of the passive region's most advanced standby: the data that a disaster would lose now.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Lag {
    /// Whether a standby of the active database answers there.
    pub is_standby: bool,
    /// Events missing from its last known state; `None` if it has never responded.
    pub events: Option<u64>,
    /// How far behind it is, in seconds.
    pub seconds: Option<u64>,
}

impl Lag {
    pub(super) fn of(primary: &Observation, standby: Option<&Observation>) -> Self {
        let seconds = |standby: &Observation| Some(primary.current_to?.ms_since(standby.current_to?) / 1_000);
        let events = standby.map(|standby| primary.events.saturating_sub(standby.events));
        Self { is_standby: standby.is_some(), events, seconds: standby.and_then(seconds) }
    }
}

/// The standby of `primary` that lacks least.
pub(super) fn closest<'a>(
    primary: &Observation,
    servers: impl Iterator<Item = &'a Observation>,
) -> Option<&'a Observation> {
    // A standby without a record has stopped before the first one was written.
    let standbys = servers.filter(|seen| seen.is_standby && (seen.era() == primary.era() || seen.active.is_none()));
    standbys.max_by_key(|seen| (seen.events, seen.current_to))
}

/// The servers of both regions.
#[derive(Debug, Clone)]
pub struct Survey {
    /// Those of `store.url`.
    pub own: Vec<Database>,
    /// Those of `cluster.other_region`.
    pub other: Vec<Database>,
    pub lag: Lag,
}

impl Survey {
    /// Asks every server, and gives standbys a moment to reach what the primary has answered.
    pub fn take(regions: &Regions) -> BoxFuture<'_, Self> {
        Box::pin(async move {
            let (own, other) = tokio::join!(Database::ask_all(&regions.own), Database::ask_all(&regions.other));
            let mut survey = Self::of(own, other);
            let Some(primary) = survey.primary().map(|(_, seen)| seen.clone()) else { return survey };
            let mut waits = Vec::new();
            for database in survey.own.iter_mut().chain(&mut survey.other) {
                waits.push(database.catch_up(&primary, FOLLOW_TIMEOUT));
            }
            join_all(waits).await;
            survey
        })
    }

    /// The same for a node's configuration; `None` with one region.
    pub async fn configured(config: &NodeConfig) -> Option<Self> {
        let regions = Regions::of(&config.cluster, &config.store).ok()??;
        Some(Self::take(&regions).await)
    }

    /// Evaluates answers that were given at the same time.
    fn of(own: Vec<Database>, other: Vec<Database>) -> Self {
        let mut survey = Self { own, other, lag: Lag::default() };
        if let Some((database, primary)) = survey.primary() {
            let passive = if survey.is_own(database) { &survey.other } else { &survey.own };
            survey.lag = Lag::of(primary, closest(primary, passive.iter().filter_map(Database::seen)));
        }
        survey
    }

    pub fn all(&self) -> impl Iterator<Item = &Database> {
        self.own.iter().chain(&self.other)
    }

    /// Whether `database`, which is borrowed from this survey, is in this region.
    #[must_use]
    pub fn is_own(&self, database: &Database) -> bool {
        self.own.iter().any(|own| std::ptr::eq(own, database))
    }

    /// The primary that all others should follow; `None` if it has not answered.
    #[must_use]
    pub fn primary(&self) -> Option<(&Database, &Observation)> {
        let latest = answered(&self.own).chain(answered(&self.other)).max_by_key(|(_, seen)| seen.rank());
        latest.filter(|(_, seen)| !seen.is_standby)
    }

    /// A sentence that names `database`, unless it is the primary or follows it.
    #[must_use]
    pub fn trouble(&self, database: &Database) -> Option<String> {
        match (self.primary(), &database.answer) {
            // The same server may be listed under two addresses.
            (Some((_, primary)), Ok(seen)) if seen.is_same_primary(primary) => None,
            (Some((_, primary)), _) => database.trouble(primary),
            (None, Ok(_)) => Some(format!("{database} is not known to follow: the primary does not answer")),
            (None, Err(why)) => Some(Failure::from(why).to_string()),
        }
    }

    /// Checks that the records of all servers that answer can be read.
    ///
    /// # Errors
    /// [`Failure::Damaged`].
    pub fn check_records(&self) -> Result<(), Failure> {
        let mut failures = self.all().filter_map(|database| database.answer.as_ref().err());
        failures.find(|why| matches!(why, NoAnswer::Damaged(_))).map_or(Ok(()), |why| Err(why.into()))
    }
}

#[cfg(test)]
mod tests;
