//! Which region is active, as a database records it.

use std::{collections::BTreeMap, fs, path::Path, str::FromStr as _};

use hubbub_base::{
    config::{ClusterSettings, StoreConfig},
    failure::Failure,
    store::{database_url, record::Record},
};
use hubbub_disk as disk;
use hubbub_protocol::time::Timestamp;
use hubbub_storage::{
    PostgresUrl, StoreError,
    postgres::{Progress, Server},
};
use serde::{Deserialize, Serialize};

use crate::{formation::directory::Directory, last_error::LastError, records};

/// The file in which a waiting node saves its last observation of the active region.
const FILE: &str = "other-region";
/// The same for each server of its own region.
const OWN_FILE: &str = "own-region";

/// The record of the active region.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Active {
    /// The region's name.
    pub region: String,
    /// Increases with each switch.
    pub generation: u64,
    /// The events that its database had when it became active.
    pub events: u64,
}

impl Active {
    pub(super) const RECORD: Record<Self> = Record::new(
        records::REGION,
        "do so only in the active region, and only once the other region's database is its standby",
    );
}

/// The observed state of a database server.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Observation {
    pub is_standby: bool,
    /// Whether it refuses writes.
    pub is_read_only: bool,
    /// The number of events in all rooms.
    pub events: u64,
    /// The region that it names.
    pub active: Option<Active>,
    /// When the cluster directory in this database was last renewed.
    pub current_to: Option<Timestamp>,
    /// Its place in replication, where that was asked for.
    #[serde(skip)]
    pub progress: Progress,
}

impl Observation {
    /// Reads it from `server`.
    ///
    /// # Errors
    /// [`StoreError::Open`], [`StoreError::Damaged`].
    pub async fn of(server: &mut Server) -> Result<Self, StoreError> {
        let (observation, damage) = Self::read(server).await?;
        damage.map_or(Ok(observation), Err)
    }

    pub(super) async fn with_progress(server: &mut Server) -> Result<Self, StoreError> {
        let progress = server.progress().await?;
        Ok(Self { progress, ..Self::of(server).await? })
    }

    /// Returns damage to the directory separately, because it affects only `current_to`.
    async fn read(server: &mut Server) -> Result<(Self, Option<StoreError>), StoreError> {
        let state = server.state(&[records::REGION, records::DIRECTORY]).await?;
        let secret = |at: usize| state.secrets.get(at).and_then(Option::as_deref);
        let directory = Directory::RECORD.decode(secret(1));
        let observation = Self {
            is_standby: state.is_standby,
            is_read_only: state.is_read_only,
            events: state.events,
            active: Active::RECORD.decode(secret(0))?,
            current_to: directory.as_ref().ok().and_then(Option::as_ref).map(|directory| directory.renewed_at),
            progress: Progress::default(),
        };
        Ok((observation, directory.err()))
    }

    pub(super) fn generation(&self) -> u64 {
        self.active.as_ref().map_or(0, |active| active.generation)
    }

    /// Orders histories; positions in the log compare only within one. A fenced database has its successor's
    /// generation.
    pub(super) fn era(&self) -> (u64, bool) {
        (self.generation(), !self.progress.is_fenced)
    }

    /// Orders servers by how much of the latest history they have, and then by how well they would serve as the
    /// primary.
    pub(super) fn rank(&self) -> impl Ord + use<> {
        let progress = &self.progress;
        let fitness = (!progress.lacks_standby(), progress.followers, progress.applied);
        (self.era(), !self.is_standby, progress.timeline, progress.received, fitness)
    }

    pub(super) fn is_same_primary(&self, primary: &Self) -> bool {
        !self.is_standby && self.era() == primary.era() && self.progress.timeline == primary.progress.timeline
    }

    pub(super) const fn streams(&self) -> bool {
        self.is_standby && !self.progress.is_detached && !self.progress.is_paused
    }

    /// `None` if it streams, and has all that the primary had in the state `primary`. A standby on a history that has
    /// forked off may be connected and further in the log, so the data is compared too.
    pub(super) fn why_not_following(&self, primary: &Self) -> Option<&'static str> {
        let is_behind = self.progress.applied < primary.progress.applied
            || self.events < primary.events
            || self.current_to < primary.current_to;
        let reasons = [
            (!self.is_standby, "it is not a standby"),
            (self.progress.is_detached, "it does not stream"),
            (self.progress.is_paused, "its replay is paused"),
            (self.era() < primary.era(), "it has missed the last switch"),
            (is_behind, "it is behind"),
        ];
        reasons.into_iter().find_map(|(applies, why)| applies.then_some(why))
    }

    pub(super) fn names(&self, region: &str) -> bool {
        self.active.as_ref().is_some_and(|active| active.region == region)
    }

    /// The other region's record, if it has taken over from the database that showed `self`.
    pub(super) fn superseded_by<'a>(&self, other: &'a Self) -> Option<&'a Active> {
        other.active.as_ref().filter(|active| active.generation > self.generation())
    }

    pub(super) fn save(&self, data_dir: &Path) {
        // Best effort: it only refines the loss report after a disaster.
        let _ = disk::replace(&data_dir.join(FILE), &serde_json::to_vec(self).expect("plain data"));
    }

    pub(super) fn saved(data_dir: &Path) -> Option<Self> {
        serde_json::from_slice(&fs::read(data_dir.join(FILE)).ok()?).ok()
    }

    /// Saves the last answer of each of this region's servers, by URL. Best effort, as above.
    pub(super) fn save_own(data_dir: &Path, answers: impl Iterator<Item = (String, Self)>) {
        let mut all = Self::saved_own(data_dir);
        all.extend(answers);
        let _ = disk::replace(&data_dir.join(OWN_FILE), &serde_json::to_vec(&all).expect("plain data"));
    }

    pub(super) fn saved_own(data_dir: &Path) -> BTreeMap<String, Self> {
        serde_json::from_slice(&fs::read(data_dir.join(OWN_FILE)).unwrap_or_default()).unwrap_or_default()
    }
}

/// The two regions, as seen from one of them.
#[derive(Debug, Clone)]
pub struct Regions {
    /// This region's name.
    pub name: String,
    /// Its database.
    pub own: PostgresUrl,
    /// The other region's database.
    pub other: PostgresUrl,
}

impl Regions {
    /// The configured regions; `None` if there is only one.
    ///
    /// # Errors
    /// [`Failure::Usage`] for an incomplete description.
    pub fn of(cluster: &ClusterSettings, database: &StoreConfig) -> Result<Option<Self>, Failure> {
        if cluster.other_region.is_empty() {
            return Ok(None);
        }
        if cluster.region.is_empty() {
            return Err(Failure::Usage(
                "`cluster.other_region` needs `cluster.region`: name this region".to_owned(),
            ));
        }
        let other =
            PostgresUrl::from_str(&cluster.other_region).map_err(Failure::Usage)?.named("cluster.other_region");
        Ok(Some(Self { name: cluster.region.clone(), own: database_url(database)?, other }))
    }
}

/// Polls a database, reusing the connection where possible.
#[derive(Debug)]
pub(super) struct Observer {
    url: PostgresUrl,
    server: Option<Server>,
    last_error: LastError,
}

impl Observer {
    pub(super) fn of(url: &PostgresUrl) -> Self {
        Self { url: url.clone(), server: None, last_error: LastError::default() }
    }

    pub(super) async fn observe(&mut self) -> Option<Observation> {
        let mut server = match self.server.take() {
            Some(server) => server,
            None => Server::connect(&self.url).await.ok()?,
        };
        let progress = server.progress().await.ok()?;
        let read = Observation::read(&mut server).await;
        if let Some(error) = self.last_error.changed(&read) {
            tracing::warn!(%error, "cannot read the active region from {}", self.url);
        }
        // A damaged directory must not stop a serving node. The cluster's upkeep reports it.
        let (observation, _) = read.ok()?;
        // A session that began under a fence stays read-only after the fence is lifted. And among several hosts,
        // another may have become the primary.
        let is_still_right = (observation.is_standby || progress.is_fenced) && self.url.servers().len() == 1;
        self.server = (!observation.is_read_only || is_still_right).then_some(server);
        Some(Observation { progress, ..observation })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Regression: it was read as absent, which let nodes serve without knowing which region is active.
    #[test]
    fn damaged_region_record_is_an_error() {
        let active = Active { region: "east".to_owned(), generation: 2, events: 7 };
        let bytes = Active::RECORD.encode(&active);
        assert_eq!(bytes, br#"{"region":"east","generation":2,"events":7}"#);
        assert!(matches!(Active::RECORD.decode(Some(&bytes[..20])), Err(StoreError::Damaged(_))));
    }
}
