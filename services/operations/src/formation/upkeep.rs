//! The background task of a member with `cluster.secret`. It detects the end of its own membership and, on the
//! leader, renews the directory and removes absent members.

use std::{collections::BTreeMap, time::Duration};

use hubbub_base::{
    clock::{SystemClock, millis},
    config::{ClusterSettings, StoreConfig},
    failure::Failure,
};
use hubbub_cluster::{
    control::{Command, MemberState},
    join::pin_of,
    runtime::{ClusterStatus, MemberStatus, OperationError},
};
use hubbub_protocol::{ids::NodeId, ports::Clock as _};
use hubbub_storage::Store;
use tokio::time::{Instant, sleep};

use super::{
    directory::{Directory, Entry, RENEW_INTERVAL, Renewals, Stored, TOKEN_TTL},
    roster,
};
use crate::{last_error::LastError, member::Member, store_cluster};

/// How long a member may be down before it is removed. One that comes back later joins anew, which takes a few seconds.
const REMOVED_AFTER: Duration = Duration::from_secs(30);
/// The token is replaced when it has fewer uses left.
const USES_MIN: u32 = 100;

/// Runs the upkeep until the membership ends. Returns why the node must restart and rejoin.
pub async fn keep_up(member: &Member, config: &ClusterSettings, database: &StoreConfig) -> String {
    let mut last_error = LastError::default();
    let store = loop {
        let opened = store_cluster::open_database(database).await;
        if let Some(error) = last_error.changed(&opened) {
            tracing::warn!(%error, "cluster upkeep cannot open the database; retrying");
        }
        if let Ok(store) = opened {
            break store;
        }
        sleep(RENEW_INTERVAL / 10).await;
    };
    let mut upkeep = Upkeep {
        member,
        config,
        store: &*store,
        renewals: Renewals::default(),
        down: BTreeMap::new(),
        roster_error: LastError::default(),
    };
    loop {
        let step = upkeep.step().await;
        if let Some(error) = last_error.changed(&step) {
            tracing::warn!(%error, "cluster upkeep failed; retrying");
        }
        match step {
            Ok(Some(ended)) => {
                store.close().await;
                return ended.to_owned();
            }
            Ok(None) => {}
            // Without the database no leader could renew the directory either.
            Err(_) => upkeep.renewals = Renewals::default(),
        }
        sleep(RENEW_INTERVAL).await;
    }
}

struct Upkeep<'a> {
    member: &'a Member,
    config: &'a ClusterSettings,
    store: &'a dyn Store,
    renewals: Renewals,
    /// When this leader first saw each member down.
    down: BTreeMap<NodeId, Instant>,
    roster_error: LastError,
}

impl Upkeep<'_> {
    /// Returns why the membership has ended, if it has.
    async fn step(&mut self) -> Result<Option<&'static str>, Failure> {
        let (cluster, me) = (self.member.membership.cluster, self.member.membership.node);
        let (owner, stored) = (store_cluster::of(self.store).await?, Stored::read(self.store).await?);
        if owner != Some(cluster)
            || stored.directory.as_ref().is_some_and(|directory| !directory.keeps(cluster, me))
        {
            return Ok(Some("its cluster has gone on without it"));
        }
        let status = self.member.cluster.status();
        let has_leader = status.leader.is_some() && !status.coasting;
        let leads = has_leader && status.leader == Some(me);
        if has_leader {
            let departed = stored.directory.as_ref().map(|directory| directory.departed.as_slice());
            let kept = roster::keep_up(self.store, self.member, departed.unwrap_or_default()).await;
            // The cluster does not depend on the roster.
            if let Some(error) = self.roster_error.changed(&kept) {
                tracing::warn!(%error, "cannot record which nodes are running; retrying");
            }
        }
        let first = || self.first_directory().filter(|_| leads);
        let Some(mut next) = stored.directory.clone().or_else(first) else { return Ok(None) };
        self.renewals.observe(&next);
        if !next.with_secret.contains(&me) {
            next.with_secret.push(me);
        }
        if leads {
            self.keep_token(&next).await;
            self.list_members(&mut next, &status);
        } else {
            self.down.clear();
        }
        next.is_abandoned = !has_leader && self.renewals.is_abandoned() && next.may_be_replaced();
        if leads || next.is_abandoned {
            next.renew();
        }
        if stored.directory.as_ref() == Some(&next) || !stored.replace(self.store, &next).await? {
            return Ok(None);
        }
        if leads {
            self.remove_departed(&next, &status).await;
        }
        Ok(next.is_abandoned.then_some("its cluster has lost the majority of its voters, and is replaced"))
    }

    /// For a cluster that `init` has founded, or whose database was restored.
    fn first_directory(&self) -> Option<Directory> {
        let membership = &self.member.membership;
        let pin = pin_of(membership.roots.last()?)?;
        Some(Directory::new(membership.cluster, pin, &self.config.secret.0, &self.config.region))
    }

    /// Makes sure that the cluster accepts the token for this node's secret.
    async fn keep_token(&self, directory: &Directory) {
        let (cluster, desired) = (&self.member.cluster, directory.kept_token(&self.config.secret.0));
        let soon = u64::try_from(SystemClock.now().0).unwrap_or(0) + millis(TOKEN_TTL / 2);
        let kept = cluster.facts(|control| control.tokens.get(&desired.id).cloned());
        if kept.is_some_and(|kept| {
            kept.secret_sha256 == desired.secret_sha256 && kept.uses_left >= USES_MIN && kept.admits(soon)
        }) {
            return;
        }
        for command in [Command::DropToken { id: desired.id }, desired.command()] {
            if let Err(error) = cluster.propose(command).await {
                return tracing::warn!(%error, "could not renew the join token for `cluster.secret`; retrying");
            }
        }
    }

    fn list_members(&mut self, directory: &mut Directory, status: &ClusterStatus) {
        let entry = |known: &MemberStatus| Entry {
            node: known.node,
            name: known.member.about.name.clone(),
            addresses: known.member.about.addresses.clone(),
            is_voter: status.voters.contains(&known.node),
            is_down: known.member.state == MemberState::Down,
        };
        let members: Vec<Entry> = status.members.iter().map(entry).collect();
        let since = |entry: &Entry| (entry.node, self.down.get(&entry.node).copied().unwrap_or_else(Instant::now));
        self.down = members.iter().filter(|entry| entry.is_down).map(since).collect();
        for (node, since) in &self.down {
            if since.elapsed() >= REMOVED_AFTER && directory.with_secret.contains(node) {
                directory.add_departed(*node);
            }
        }
        let map = self.member.cluster.map();
        directory.with_secret.retain(|node| !map.revoked.contains(node));
        directory.set_secret(&self.config.secret.0);
        directory.region.clone_from(&self.config.region);
        directory.members = members;
    }

    async fn remove_departed(&self, directory: &Directory, status: &ClusterStatus) {
        for known in status.members.iter().filter(|known| directory.departed.contains(&known.node)) {
            tracing::info!(node.id = %known.node, "removing node {}, which has left or was replaced", known.node);
            // The removal continues in the background, and is requested in each round until it completes.
            match self.member.cluster.remove(known.node, Duration::ZERO).await {
                Ok(()) | Err(OperationError::StillGoing { .. }) => {}
                Err(error) => tracing::warn!(node.id = %known.node, %error, "cannot remove a departed node yet"),
            }
        }
    }
}
