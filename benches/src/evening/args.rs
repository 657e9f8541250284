//! The options of `evening` and its smaller companion benchmarks.

use std::{path::PathBuf, str::FromStr};

use anyhow::{Result, ensure};
use clap::{Args, Subcommand, value_parser};

use super::{plan::Pace, script::Client};
use crate::peer::{Kind, Spec, launch::NodeArgs};

#[derive(Debug, Subcommand)]
pub(crate) enum EveningCommand {
    /// Spend an evening in one community, with members who do what the SDK does: join, open, talk, resume
    Evening(EveningArgs),
    /// Count the frames to one member while 40 rooms that are not on screen get messages
    ClosedRooms {
        /// Messages in each room
        #[arg(long, default_value_t = 5)]
        messages: u32,
        /// Seconds between two messages of a room
        #[arg(long, default_value_t = 5)]
        apart: u64,
        #[command(flatten)]
        targets: Targets,
    },
    /// Time a ban that removes messages, in communities with few and with many threads
    Ban {
        #[arg(long, value_delimiter = ',', default_value = "100,100000", value_parser = value_parser!(u32).range(1..))]
        threads: Vec<u32>,
        /// Bans in each community, of which the median counts
        #[arg(long, default_value_t = 3, value_parser = value_parser!(u32).range(1..))]
        bans: u32,
        #[command(flatten)]
        targets: Targets,
    },
    /// Kill the leader, which all members are connected to, and time their return to the other nodes
    NodeLoss {
        #[arg(long, default_value_t = 10_000, value_parser = value_parser!(u32).range(10..))]
        members: u32,
        #[command(flatten)]
        targets: Targets,
    },
    /// Measure how much the store grows with a member and with a message
    StoreSize {
        #[arg(long, default_value_t = 2_000, value_parser = value_parser!(u32).range(1..))]
        members: u32,
        #[arg(long, default_value_t = 100, value_parser = value_parser!(u32).range(10..))]
        rooms: u32,
        #[arg(long, default_value_t = 20_000, value_parser = value_parser!(u32).range(1..))]
        messages: u32,
        #[command(flatten)]
        targets: Targets,
    },
}

#[derive(Debug, Args)]
pub(crate) struct EveningArgs {
    /// Members, all of them online; several numbers give a run each
    #[arg(long, value_delimiter = ',', default_value = "5000", value_parser = value_parser!(u32).range(2..))]
    pub(crate) members: Vec<u32>,
    #[arg(long, default_value_t = 100, value_parser = value_parser!(u32).range(10..))]
    pub(crate) rooms: u32,
    #[arg(long, default_value_t = 2_000)]
    pub(crate) threads: usize,
    /// Repeat all runs this often, in alternating order, and compare builds over all rounds
    #[arg(long, default_value_t = 1, value_parser = value_parser!(u32).range(1..))]
    pub(crate) rounds: u32,
    /// Seconds of talk
    #[arg(long, default_value_t = 20, value_parser = value_parser!(u64).range(1..))]
    talk: u64,
    /// Messages a second
    #[arg(long, default_value_t = 20)]
    rate: u64,
    /// Mean seconds for which a viewer stays in a room
    #[arg(long, default_value_t = 60, value_parser = value_parser!(u64).range(1..))]
    room_for: u64,
    /// Mean seconds for which a member stays online
    #[arg(long, default_value_t = 1_800, value_parser = value_parser!(u64).range(1..))]
    online_for: u64,
    /// How often a room is renamed during the talk
    #[arg(long, default_value_t = 1)]
    renames: u64,
    /// Seconds in which everybody is online and nothing happens
    #[arg(long, default_value_t = 3)]
    pub(crate) idle: u64,
    /// Members who join, or open the page, at the same time
    #[arg(long, default_value_t = 200, value_parser = value_parser!(u32).range(1..))]
    pub(crate) at_once: u32,
    /// Members who resume at the same time
    #[arg(long, default_value_t = 1_000, value_parser = value_parser!(u32).range(1..))]
    pub(crate) resume_at_once: u32,
    /// Resume at the next node instead of the same one
    #[arg(long)]
    pub(crate) resume_elsewhere: bool,
    /// Viewers also look up the authors that they see and watch their presence, as the web client's views do
    #[arg(long)]
    pub(crate) authors: bool,
    /// List this many of each phase's costliest statements
    #[arg(long, default_value_t = 0)]
    pub(crate) statements: usize,
    /// Afterwards go on talking for this many seconds, and print how to sign in with a browser
    #[arg(long, value_name = "SECONDS")]
    pub(crate) stay: Option<u64>,
    #[command(flatten)]
    pub(crate) targets: Targets,
}

impl EveningArgs {
    pub(crate) fn pace(&self) -> Pace {
        let Self { talk, rate, room_for, online_for, renames, .. } = *self;
        Pace { seconds: talk, messages_per_s: rate, room_s: room_for, visit_s: online_for, renames }
    }
}

/// What is measured: every build as every peer.
#[derive(Debug, Args)]
pub(crate) struct Targets {
    /// Of hubbub, hubbub-pg, hubbub2, hubbub3, hubbub6 and, for the evening, socketio; settings follow as @KEY=VALUE
    #[arg(long, value_delimiter = ',', default_value = "hubbub")]
    peers: Vec<Spec>,
    /// Builds, each compared with the first. `:unread` gives a build the client from before `sync`
    #[arg(long, value_delimiter = ',', value_name = "NAME=PATH[:unread]", conflicts_with = "hubbub")]
    builds: Vec<Build>,
    #[command(flatten)]
    node: NodeArgs,
    /// Print JSON lines instead of tables
    #[arg(long)]
    pub(crate) json: bool,
}

/// A program, and the client that its members use.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Build {
    pub(crate) name: String,
    pub(crate) binary: PathBuf,
    pub(crate) client: Client,
}

impl FromStr for Build {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (name, rest) = text.split_once('=').ok_or("write NAME=PATH, or NAME=PATH:unread")?;
        let (path, client) =
            rest.strip_suffix(":unread").map_or((rest, Client::Sync), |path| (path, Client::Unread));
        Ok(Self { name: name.to_owned(), binary: path.into(), client })
    }
}

#[derive(Debug, Clone)]
pub(crate) struct Target {
    pub(crate) spec: Spec,
    pub(crate) build: Build,
}

impl Target {
    pub(crate) fn name(&self) -> String {
        format!("{} {}", self.build.name, self.spec).trim().to_owned()
    }
}

impl Targets {
    pub(crate) fn list(&self) -> Result<Vec<Target>> {
        let mut targets = Vec::new();
        for spec in &self.peers {
            let spec = Spec { counts_statements: true, ..spec.clone() };
            let builds = if spec.kind == Kind::SocketIo {
                vec![Build { name: String::new(), binary: PathBuf::new(), client: Client::SocketIo }]
            } else {
                ensure!(spec.kind.is_ours() && !spec.tls, "`{spec}` cannot be measured this way");
                self.builds()?
            };
            targets.extend(builds.into_iter().map(|build| Target { spec: spec.clone(), build }));
        }
        Ok(targets)
    }

    /// The targets for benchmarks that only run on Hubbub.
    pub(crate) fn ours(&self) -> Result<Vec<Target>> {
        ensure!(self.peers.iter().all(|spec| spec.kind.is_ours()), "only Hubbub can be measured this way");
        self.list()
    }

    fn builds(&self) -> Result<Vec<Build>> {
        if self.builds.is_empty() {
            return Ok(vec![Build { name: String::new(), binary: self.node.binary()?, client: Client::Sync }]);
        }
        for build in &self.builds {
            ensure!(build.binary.is_file(), "there is no node at {}", build.binary.display());
        }
        Ok(self.builds.clone())
    }
}
