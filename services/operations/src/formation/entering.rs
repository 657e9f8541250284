//! Makes a starting node a member: it keeps its membership, joins, or founds the cluster.

use std::time::Duration;

use hubbub_base::{
    config::{ClusterSettings, StoreConfig, urls},
    datadir::DataDir,
    failure::Failure,
    store::database_url,
};
use hubbub_cluster::{
    control::{NewMember, Role, member::FOUNDER},
    join::{Applicant, JoinError, JoinRefusal, cluster_id, join},
};
use hubbub_storage::Store;
use tokio::time::{Instant, sleep};

use super::directory::{ABANDONED_AFTER, Directory, Entry, Renewals, Stored};
use crate::{
    membership::{
        self, Membership,
        appearance::{apart_from, describe},
        creating::{self, NewCluster},
    },
    startup::OnWait,
    store_cluster,
};

/// How often the directory is polled.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// A secret with fewer characters can be guessed.
const SECRET_CHARS_MIN: usize = 16;

/// The outcome of one poll of the directory.
enum Step {
    Entered,
    WaitsFor(String),
}

/// The membership in `data`, unless it has ended or is a copy.
fn usable_membership(data: &DataDir) -> Result<Option<Membership>, Failure> {
    match Membership::load(data) {
        Err(Failure::Refused(_) | Failure::Conflict(_)) => Ok(None),
        loaded => loaded,
    }
}

fn is_current(member: &Membership, owner: Option<u128>, directory: Option<&Directory>) -> bool {
    owner == Some(member.cluster) && directory.is_none_or(|directory| directory.keeps(member.cluster, member.node))
}

/// Checks that the node may use its database, which may still have the format of an earlier release.
///
/// # Errors
/// [`Failure::Refused`] for a wrong secret, [`Failure::Conflict`] for a cluster that has none.
pub async fn check_secret(data: &DataDir, config: &ClusterSettings, database: &StoreConfig) -> Result<(), Failure> {
    if config.secret.0.chars().count() < SECRET_CHARS_MIN {
        tracing::warn!(
            "`cluster.secret` is short enough to be guessed: set it to the output of `openssl rand -hex 32`"
        );
    }
    let store = store_cluster::open_database(database).await?;
    // In this order: a founder writes the directory first.
    let read = async { Ok::<_, Failure>((store_cluster::of(&*store).await?, Stored::read(&*store).await?)) }.await;
    store.close().await;
    let (owner, Stored { directory, .. }) = read?;
    if !usable_membership(data)?.is_some_and(|member| is_current(&member, owner, directory.as_ref())) {
        return check_newcomer(config, database, owner, directory.as_ref());
    }
    if directory.is_some_and(|directory| !directory.has_secret(&config.secret.0)) {
        tracing::warn!(
            "`cluster.secret` differs from the cluster's: it replaces that when this node leads, so set it on all nodes"
        );
    }
    Ok(())
}

fn check_newcomer(
    config: &ClusterSettings,
    database: &StoreConfig,
    owner: Option<u128>,
    directory: Option<&Directory>,
) -> Result<(), Failure> {
    let url = urls::display_url(&database.url);
    match (directory, owner.map(cluster_id)) {
        (Some(directory), _) if !directory.has_secret(&config.secret.0) => {
            let cluster = cluster_id(directory.cluster);
            Err(Failure::Refused(format!(
                "`cluster.secret` is not the secret of the cluster {cluster}, which {url} belongs to: set it to that of the \
                 other nodes; if all nodes and the secret are lost, run `hubbub init --instead-of {cluster}`"
            )))
        }
        (None, Some(cluster)) => Err(Failure::Conflict(format!(
            "{url} belongs to the cluster {cluster}, whose leader has no `cluster.secret`: set it on all members and \
             restart them, or add this node with `hubbub join`; if all members are lost, run `hubbub init --instead-of \
             {cluster}`"
        ))),
        _ => Ok(()),
    }
}

/// Returns once `data` holds a membership of the database's cluster.
///
/// # Errors
/// A sentence with the remedy.
pub async fn enter(
    data: &DataDir,
    config: &ClusterSettings,
    database: &StoreConfig,
    on_wait: OnWait<'_>,
) -> Result<(), Failure> {
    let store = store_cluster::open_database(database).await?;
    let mut entering =
        Entering { data, config, database, store: &*store, renewals: Renewals::default(), taken_since: None };
    let entered = loop {
        match Box::pin(entering.step()).await {
            Ok(Step::WaitsFor(what)) => on_wait(Some(format!("its cluster: {what}"))),
            Ok(Step::Entered) => break Ok(()),
            Err(failure) => break Err(failure),
        }
        sleep(POLL_INTERVAL).await;
    };
    on_wait(None);
    store.close().await;
    entered
}

struct Entering<'a> {
    data: &'a DataDir,
    config: &'a ClusterSettings,
    database: &'a StoreConfig,
    store: &'a dyn Store,
    renewals: Renewals,
    /// Since when a running member has had this node's address or name.
    taken_since: Option<Instant>,
}

impl Entering<'_> {
    async fn step(&mut self) -> Result<Step, Failure> {
        let (owner, stored) = (store_cluster::of(self.store).await?, Stored::read(self.store).await?);
        let directory = stored.directory.as_ref();
        let cluster = self.config;
        let is_of_other_region = !cluster.other_region.is_empty()
            && directory.is_some_and(|directory| directory.region != cluster.region);
        match Membership::load(self.data) {
            Ok(None) => {}
            Ok(Some(member)) if is_current(&member, owner, directory) => return Ok(Step::Entered),
            Ok(Some(_)) | Err(Failure::Refused(_) | Failure::Conflict(_)) => {
                check_newcomer(self.config, self.database, owner, directory)?;
                tracing::warn!("this node's membership has ended; rejoining");
                membership::forget(self.data)?;
            }
            Err(failure) => return Err(failure),
        }
        check_newcomer(self.config, self.database, owner, directory)?;
        let Some(directory) = directory else { return self.found(&stored).await };
        self.renewals.observe(directory);
        if directory.is_abandoned
            || is_of_other_region
            || self.renewals.is_abandoned() && directory.may_be_replaced()
        {
            return self.found(&stored).await;
        }
        if !self.renewals.is_current() || directory.members.is_empty() {
            return Ok(Step::WaitsFor("no leader has been heard from yet".to_owned()));
        }
        self.join(&stored, directory).await
    }

    async fn describe(&self) -> Result<NewMember, Failure> {
        describe(self.config, Role::Voter, &database_url(self.database)?.addresses()).await
    }

    async fn found(&self, stored: &Stored) -> Result<Step, Failure> {
        let (about, config) = (self.describe().await?, self.config);
        let (key, place) = membership::begin(self.data)?;
        let cluster = NewCluster::new(store_cluster::number(rand::random()))?;
        let mut directory =
            Directory::new(cluster.number, cluster.authority.pin(), &config.secret.0, &config.region);
        directory.with_secret.push(FOUNDER);
        if !stored.replace(self.store, &directory).await? {
            return Ok(Step::WaitsFor("another node founds it".to_owned()));
        }
        self.store.put_secret(store_cluster::NAME, &cluster.number.to_be_bytes()).await?;
        let token = directory.kept_token(&config.secret.0);
        cluster.write_founder(self.data, (&key, &place), &about, self.database.shard_bits, token)?;
        tracing::info!("this node has founded the cluster {}", cluster_id(cluster.number));
        Ok(Step::Entered)
    }

    async fn join(&mut self, stored: &Stored, directory: &Directory) -> Result<Step, Failure> {
        let (mut about, config) = (self.describe().await?, self.config);
        if config.advertise.is_empty() {
            let running =
                directory.members.iter().filter(|entry| !entry.is_down).flat_map(|entry| &entry.addresses);
            let running: Vec<&str> = running.map(String::as_str).collect();
            about.addresses = about.addresses.iter().map(|address| apart_from(&running, address)).collect();
        }
        let is_old_place =
            |entry: &&Entry| entry.addresses.first() == about.addresses.first() || entry.name == config.name;
        if let Some(old) = directory.members.iter().find(is_old_place) {
            return self.wait_for_place(stored, directory, old).await;
        }
        let is_free = |name: &String| directory.members.iter().all(|entry| entry.name != *name);
        let mut names =
            [about.name.clone()].into_iter().chain((2..).map(|number| format!("{}-{number}", about.name)));
        about.name = names.find(is_free).unwrap_or_default();

        let (key, place) = membership::begin(self.data)?;
        let about = NewMember { data_dir: place.data_dir, ..about };
        let applicant = Applicant { key, about, cluster: cluster_id(directory.cluster) };
        // Try IP addresses before host names, which may not resolve yet.
        let seeds = directory.members.iter().filter(|entry| !entry.is_down);
        let seeds: Vec<String> = seeds.flat_map(|entry| entry.addresses.iter().rev().cloned()).collect();
        match join(&directory.token(&config.secret.0), &seeds, &applicant).await {
            Ok(admitted) => {
                creating::write_admitted(self.data, &place, &applicant.about, &admitted)?;
                tracing::info!(
                    "this node has joined the cluster {} as node {}",
                    applicant.cluster,
                    admitted.welcome.node
                );
                Ok(Step::Entered)
            }
            Err(error @ (JoinError::Refused(JoinRefusal::Version { .. }) | JoinError::OtherProtocol { .. })) => {
                Err(creating::join_failure(error))
            }
            Err(error) => {
                // The key may be that of an earlier attempt, which was admitted under another name.
                if matches!(error, JoinError::Refused(JoinRefusal::Identity(_))) {
                    membership::forget(self.data)?;
                }
                Ok(Step::WaitsFor(error.to_string()))
            }
        }
    }

    /// Asks the leader to remove the member whose place this node takes. A node without its Raft log must not keep its
    /// number, since it has forgotten its votes.
    async fn wait_for_place(
        &mut self,
        stored: &Stored,
        directory: &Directory,
        old: &Entry,
    ) -> Result<Step, Failure> {
        let Entry { node, name, .. } = old;
        if old.is_down && !directory.departed.contains(node) {
            let mut next = directory.clone();
            next.add_departed(*node);
            stored.replace(self.store, &next).await?;
        }
        self.taken_since = (!old.is_down).then(|| self.taken_since.unwrap_or_else(Instant::now));
        if self.taken_since.is_some_and(|since| since.elapsed() >= ABANDONED_AFTER) {
            return Err(Failure::Conflict(format!(
                "node {node} `{name}` is running at {}: give this node its own `cluster.advertise` and `cluster.name`",
                old.addresses.first().map_or("", String::as_str)
            )));
        }
        Ok(Step::WaitsFor(format!("this node takes the place of node {node} `{name}`, which is removed first")))
    }
}
