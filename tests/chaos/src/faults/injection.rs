//! The context passed to every fault, and the recovery that follows it.

use std::{cell::RefCell, collections::BTreeMap, fmt::Display, time::Duration};

use anyhow::{Result, bail, ensure};
use futures_util::future::try_join_all;
use hubbub_tests::cluster::members::Members;
use serde_json::json;
use tokio::time::{Instant, sleep, timeout};

use crate::{
    api::{Api, Community},
    shared::Shared,
    shell::sh,
    site::Site,
    wait::within,
};

/// Seconds in which everything must serve again after a fault.
pub(crate) const RECOVERY_TIMEOUT_S: u64 = 90;
/// How long a node may take to hand over its rooms and exit.
const EXIT_TIMEOUT: Duration = Duration::from_secs(60);
/// Rooms that show whether the nodes serve: some for each node.
const PROBED_ROOMS: usize = 12;
/// The exit code for a store of a later release.
const NEWER_FORMAT: i32 = 7;

pub(crate) struct Injection<'a> {
    pub(crate) site: &'a Site,
    pub(crate) members: &'a Members,
    pub(crate) shared: &'a Shared,
    /// For the faults' own requests.
    pub(crate) community: Community,
    pub(crate) rooms: Vec<String>,
    /// The node that the current fault hits.
    pub(crate) node: usize,
    /// How long it lasts.
    pub(crate) held: Duration,
    may_exit_until: RefCell<BTreeMap<usize, Instant>>,
}

impl<'a> Injection<'a> {
    pub(crate) async fn new(site: &'a Site, shared: &'a Shared, api: &Api) -> Result<Self> {
        let (community, mut rooms) = (Community::create(api).await?, Vec::new());
        for number in 0..PROBED_ROOMS {
            let room = json!({"name": format!("probe-{number}")});
            rooms.push(community.owner.create(&format!("{}/rooms", community.path), room).await?);
        }
        let (members, may_exit_until) = (&site.members, RefCell::default());
        Ok(Self { site, members, shared, community, rooms, node: 0, held: Duration::ZERO, may_exit_until })
    }

    pub(crate) async fn hold(&self) {
        sleep(self.held).await;
    }

    pub(crate) fn all(&self) -> Vec<usize> {
        (0..self.members.len()).collect()
    }

    /// The other nodes, beginning with the next.
    pub(crate) fn others(&self) -> Vec<usize> {
        (1..self.members.len()).map(|step| (self.node + step) % self.members.len()).collect()
    }

    pub(crate) const fn next(&self) -> usize {
        (self.node + 1) % self.members.len()
    }

    pub(crate) fn pid(&self) -> Result<u32> {
        match self.members.pid(self.node) {
            Some(pid) if self.members.runs(self.node) => Ok(pid),
            _ => bail!("n{} does not run", self.node),
        }
    }

    /// Reports a violation unless `holds`.
    pub(crate) fn expect(&self, holds: bool, violation: impl Display) {
        if !holds {
            self.shared.trouble(violation.to_string());
        }
    }

    /// To be called while the store cannot commit.
    pub(crate) async fn expect_no_acknowledgement(&self) {
        let sent = timeout(Duration::from_secs(1), self.community.owner.say(&self.rooms[0], "not durable")).await;
        self.expect(
            !matches!(sent, Ok(Ok(_))),
            "promise 1: a send was acknowledged while the store could not commit",
        );
    }

    /// Permits the node to end by itself, to be restarted as its service would.
    pub(crate) fn may_exit(&self) {
        self.may_exit_until.borrow_mut().insert(self.node, Instant::now() + EXIT_TIMEOUT);
    }

    /// The sum of a node's metrics that begin with `name`.
    pub(crate) async fn metric(&self, node: usize, name: &str) -> Result<f64> {
        let url =
            format!("http://{}:{}/metrics", self.members.lab.address(node), self.members.lab.ports(node).admin);
        let page = String::from_utf8(Api::bytes(self.community.owner.http.get(url)).await?)?;
        Ok(page
            .lines()
            .filter(|line| line.starts_with(name))
            .filter_map(|line| line.rsplit(' ').next()?.parse::<f64>().ok())
            .sum())
    }

    /// Runs an operator's command until it succeeds, as it may need a leader.
    pub(crate) async fn run_cli(&self, node: usize, arguments: &[&str]) -> Result<String> {
        within(RECOVERY_TIMEOUT_S, || self.members.run_cli(node, arguments)).await
    }

    /// Empties a stopped node's data directory.
    pub(crate) fn wipe(&self, node: usize) -> Result<()> {
        sh(&format!("rm -rf n{node}/*")).map(drop)
    }

    /// Starts the nodes that are down, and waits until each is ready and every probed room takes a message.
    pub(crate) async fn recover(&self) -> Result<()> {
        within(RECOVERY_TIMEOUT_S, || async {
            self.all().into_iter().try_for_each(|node| self.supervise(node))?;
            for node in self.all() {
                ensure!(
                    self.members.is_ready(node).await,
                    "n{node} is not ready:\n{}",
                    self.members.log_tail(node)
                );
            }
            let owners: Vec<_> = self.all().into_iter().map(|node| self.community.owner.at(node)).collect();
            try_join_all(self.rooms.iter().zip(owners.iter().cycle()).map(|(room, owner)| owner.say(room, "back")))
                .await
                .map(drop)
        })
        .await
    }

    fn supervise(&self, node: usize) -> Result<()> {
        if let Some(status) = self.members.exit(node) {
            let is_previous = self.members.launch(node).program != self.site.programs.current;
            if is_previous && status.code() == Some(NEWER_FORMAT) {
                self.members.launch(node).program.clone_from(&self.site.programs.current);
            } else {
                // The service does not restart a node after these codes.
                let is_final = matches!(status.code(), Some(0 | 2 | 4 | 7));
                let is_permitted =
                    self.may_exit_until.borrow().get(&node).is_some_and(|until| Instant::now() < *until);
                let is_expected = !is_final && (is_permitted || self.members.exited_without_database(node));
                let last = self.members.log_tail(node).lines().next_back().unwrap_or_default().to_owned();
                self.expect(is_expected, format_args!("n{node} ended by itself with {status}: {last}"));
            }
        } else if self.members.pid(node).is_some() {
            return Ok(());
        }
        self.members.start(node)
    }
}
