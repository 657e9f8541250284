//! The command line: what can be measured, and with which settings.

use std::{net::SocketAddr, path::PathBuf, time::Duration};

use anyhow::{Result, ensure};
use clap::{Args, Parser, Subcommand, ValueEnum};

use crate::{
    community::CommunityArgs,
    crowd::CrowdArgs,
    evening::args::EveningCommand,
    files::FilesArgs,
    pages::PagesArgs,
    peer::{Spec, launch::NodeArgs},
    schedule::{Arrivals, CASES, Case, Timing},
    search::setup::SearchArgs,
};

/// Longest wait for in-flight deliveries after a run's last message is sent.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(10);

/// Measures a Hubbub node beside a floor program, with a ledger of what every client saw.
#[derive(Debug, Parser)]
#[command(version)]
pub(crate) struct Cli {
    #[command(subcommand)]
    pub(crate) command: Command,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Serve as the floor: a bare WebSocket broadcast, nothing stored
    Floor {
        #[arg(long, default_value = "127.0.0.1:21000")]
        listen: SocketAddr,
        /// How frames reach the sockets
        #[arg(long, value_enum, default_value_t = FloorMode::Direct)]
        mode: FloorMode,
    },
    #[command(flatten)]
    Evening(EveningCommand),
    /// Keep up to a million members online at the real actors, over connections in memory
    Crowd(CrowdArgs),
    /// Run cases on several servers in turn and compare their medians
    Compare(CompareArgs),
    /// Hold many silent connections and measure memory per connection
    Idle {
        #[arg(long, default_value_t = 10_000)]
        connections: usize,
        /// Seconds to hold them before memory is read
        #[arg(long, default_value_t = 10)]
        hold: u64,
        #[command(flatten)]
        gather: GatherArgs,
    },
    /// Raise the rate until a server breaks a promise or is late, and tell the last rate it kept
    Saturate(SaturateArgs),
    /// Let many clients come at once
    #[command(subcommand)]
    Storm(Storm),
    /// Index millions of messages without a node, and search them while more come in
    Search(SearchArgs),
    /// Read the pages of a published room while people talk in another one
    Pages(PagesArgs),
    /// Compare a small community with a large one: sending, suggestions for mentions, member lists and presence
    Community(CommunityArgs),
    /// Move files beside nginx, send messages meanwhile, and resize a photo beside ImageMagick
    Files(FilesArgs),
    /// Time a permission check, with few and with many roles and overwrites
    Permissions {
        /// Checks in each sample
        #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u64).range(1..))]
        checks: u64,
        /// Print JSON lines instead of a table
        #[arg(long)]
        json: bool,
    },
    /// Time the import of generated exports of every format into a running node, beside people who write
    ImportFormats {
        /// Messages in each export
        #[arg(long, default_value_t = 100_000)]
        messages: u64,
        /// Formats, separated by commas; all by default
        #[arg(long, value_delimiter = ',')]
        formats: Vec<String>,
        /// Bytes of fields that no import keeps, in each message that is JSON
        #[arg(long, default_value_t = 0)]
        padding: usize,
        #[command(flatten)]
        node: NodeArgs,
        /// Print JSON lines instead of a table
        #[arg(long)]
        json: bool,
    },
    /// Time the check of a token, and the sends of a member while strangers flood the node
    Strangers {
        /// Messages that the member sends in each phase, 50 a second
        #[arg(long, default_value_t = 500)]
        messages: usize,
        #[command(flatten)]
        node: NodeArgs,
    },
    /// Rehearse a move: import an export, claim people, search, publish, export and compare
    MovingDay {
        /// The export
        #[arg(long)]
        file: PathBuf,
        #[command(flatten)]
        node: NodeArgs,
    },
    /// Time a bulk import into a stopped node and watch its memory
    Import {
        /// JSON lines, plain or .gz
        #[arg(long)]
        file: PathBuf,
        #[command(flatten)]
        node: NodeArgs,
        /// Print a JSON line instead of a table
        #[arg(long)]
        json: bool,
    },
}

#[derive(Debug, Subcommand)]
pub(crate) enum Storm {
    /// Connect, identify and join: CPU time for each, and how many a second
    Connect {
        #[arg(long, default_value_t = 2_000)]
        connections: usize,
        #[command(flatten)]
        gather: GatherArgs,
    },
    /// Kill a node with all its sessions and let them resume, while others talk
    Reconnect {
        #[arg(long, default_value_t = 10_000)]
        sessions: usize,
        #[arg(long, default_value_t = 100)]
        per_room: usize,
        /// Sessions beginning at the same time
        #[arg(long, default_value_t = 100)]
        at_once: usize,
        /// Messages a second meanwhile
        #[arg(long, default_value_t = 50)]
        messages: u32,
        /// Seconds for which the database is watched before the death
        #[arg(long, default_value_t = 10)]
        before: u64,
        /// Hubbub alone has sessions; a cluster loses its last node, a single node is started again
        #[arg(long, value_delimiter = ',', default_value = "hubbub2")]
        peers: Vec<Spec>,
        #[command(flatten)]
        turns: TurnArgs,
    },
}

/// Options for repetitions, the binary and the output.
#[derive(Debug, Args)]
pub(crate) struct TurnArgs {
    #[arg(long, default_value_t = 3)]
    pub(crate) runs: u32,
    #[command(flatten)]
    pub(crate) node: NodeArgs,
    /// Print JSON lines instead of a table
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct SaturateArgs {
    #[arg(long, value_delimiter = ',', default_value = "floor,hubbub-pg")]
    pub(crate) peers: Vec<Spec>,
    /// First rate, in deliveries a second; the rooms are 10 x 100
    #[arg(long, default_value_t = 40_000)]
    pub(crate) from: u32,
    /// Last rate
    #[arg(long, default_value_t = 100_000)]
    pub(crate) to: u32,
    #[arg(long, default_value_t = 5_000)]
    pub(crate) step: u32,
    /// Milliseconds that the 99th percentile of latency must be below
    #[arg(long, default_value_t = 200)]
    pub(crate) p99_ms: u64,
    #[command(flatten)]
    pub(crate) runs: RunArgs,
}

/// Options for repetitions, durations and the output.
#[derive(Debug, Args)]
pub(crate) struct RunArgs {
    #[arg(long, default_value_t = 3)]
    pub(crate) runs: u32,
    /// Seconds measured
    #[arg(long, default_value_t = 6)]
    pub(crate) window: u64,
    /// Seconds of the same load before
    #[arg(long, default_value_t = 2)]
    pub(crate) warm_up: u64,
    /// How the messages lie in time
    #[arg(long, value_enum, default_value_t)]
    pub(crate) arrivals: Arrivals,
    #[command(flatten)]
    pub(crate) node: NodeArgs,
    /// Print JSON lines instead of tables
    #[arg(long)]
    pub(crate) json: bool,
}

impl RunArgs {
    pub(crate) fn timing(&self) -> Result<Timing> {
        ensure!(self.window > 0, "a window of 0 s measures nothing");
        Ok(Timing {
            arrivals: self.arrivals,
            warm_up: Duration::from_secs(self.warm_up),
            window: Duration::from_secs(self.window),
            drain: DRAIN_TIMEOUT,
        })
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum FloorMode {
    /// The broadcaster writes to each socket
    Direct,
}

#[derive(Debug, Args)]
pub(crate) struct CompareArgs {
    /// Of fan5k, fan20k, small, hot, big, busy125, busy180, event, and tiny, which only tries the rig
    #[arg(long, value_delimiter = ',', default_value = "fan5k,fan20k,small", value_parser = case_named)]
    pub(crate) cases: Vec<Case>,
    /// Servers that take turns; a node's settings follow its name as @KEY=VALUE, as in hubbub@edge.heartbeat=30s
    #[arg(long, value_delimiter = ',', default_value = "floor,hubbub")]
    pub(crate) peers: Vec<Spec>,
    #[command(flatten)]
    pub(crate) runs: RunArgs,
}

#[derive(Debug, Args)]
pub(crate) struct GatherArgs {
    /// Servers that take turns, each started afresh for every run; settings follow a name as @KEY=VALUE
    #[arg(long, alias = "peer", value_delimiter = ',', default_value = "floor,hubbub")]
    pub(crate) peers: Vec<Spec>,
    #[arg(long, default_value_t = 1)]
    pub(crate) runs: u32,
    #[arg(long, default_value_t = 100)]
    pub(crate) per_room: usize,
    /// Most users of Hubbub, made by its owner; connections beyond are further sessions of theirs [default: 1,000, who
    /// register]
    #[arg(long)]
    pub(crate) users: Option<usize>,
    /// Clients joining at the same time
    #[arg(long, default_value_t = 100)]
    pub(crate) at_once: usize,
    #[command(flatten)]
    pub(crate) node: NodeArgs,
    /// Print a JSON line instead of a table
    #[arg(long)]
    pub(crate) json: bool,
}

fn case_named(name: &str) -> Result<Case, String> {
    Case::named(name).ok_or_else(|| {
        let names = CASES.map(|case| case.name).join(", ");
        format!("the cases are {names}")
    })
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;

    #[test]
    fn command_line_accepts_only_known_cases() {
        Cli::command().debug_assert();
        let parse = |cases: &str| Cli::try_parse_from(["hubbub-benches", "compare", "--cases", cases]);
        let Command::Compare(args) = parse("hot,small").expect("known cases").command else {
            panic!("parsed as another command");
        };
        assert_eq!(args.cases.len(), 2);
        let refusal = parse("fan9").expect_err("no such case").to_string();
        assert!(refusal.contains("fan5k, fan20k, small, hot, big, busy125, busy180, event, tiny"), "{refusal}");
    }
}
