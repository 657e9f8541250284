//! `hubbub-benches`: measures Hubbub's cost against a floor that only broadcasts.
//!
//! `docs/benchmarks.md` has the method and the figures. Every measured server runs in its own process; this program
//! only generates the load and records the results, on one thread.

mod archives;
mod cli;
mod clients;
mod community;
mod compare;
mod crowd;
mod evening;
mod files;
mod floor;
mod idle;
mod import;
mod ledger;
mod limits;
mod link;
mod load;
mod moving;
mod output;
mod pacer;
mod pages;
mod parallel;
mod participants;
mod peer;
mod permissions;
mod processes;
mod procfs;
mod reconnect;
mod recorder;
mod report;
mod resuming_client;
mod runtimes;
mod saturate;
mod scan;
mod schedule;
mod scratch;
mod search;
mod server;
mod site;
mod strangers;
mod texts;
mod turns;
mod wire;
mod ws;

use std::{pin::pin, time::Duration};

use anyhow::{Result, bail};
use clap::Parser;
use tokio::{
    runtime::Runtime,
    signal::unix::{SignalKind, signal},
    task::LocalSet,
};

use self::cli::{Cli, Command, FloorMode, Storm};
use crate::runtimes::{runtime, two_threads};

/// The same allocator as a node's, since parts of a node are measured in this process.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> Result<()> {
    match Cli::parse().command {
        Command::Floor { listen, mode: FloorMode::Direct } => {
            LocalSet::new().block_on(&runtime()?, floor::serve(listen))
        }
        Command::Compare(args) => run(turns::compare(args)),
        Command::Saturate(args) => run(turns::saturate(args)),
        Command::Idle { connections, hold, gather } => {
            run(turns::gather(connections, Duration::from_secs(hold), gather))
        }
        Command::Storm(Storm::Reconnect { sessions, per_room, at_once, messages, before, peers, turns }) => {
            let before = Duration::from_secs(before);
            let storm = reconnect::Storm { sessions, per_room, at_once, messages_per_s: messages, before };
            run(turns::storm(storm, &peers, &turns))
        }
        Command::Storm(Storm::Connect { connections, gather }) => {
            run(turns::gather(connections, Duration::from_secs(1), gather))
        }
        Command::Search(args) => run_on(&two_threads()?, search::measure(args)),
        Command::Community(args) => run_on(&two_threads()?, community::measure(args)),
        Command::Evening(command) => run(evening::measure(command)),
        Command::Crowd(args) => run_on(&two_threads()?, crowd::measure(args)),
        Command::Files(args) => run(files::measure(args)),
        Command::Pages(args) => run(pages::measure(args)),
        Command::Permissions { checks, json } => permissions::measure(checks, json),
        Command::ImportFormats { messages, formats, padding, node, json } => {
            two_threads()?.block_on(moving::formats::measure(&node.binary()?, messages, &formats, padding, json))
        }
        Command::Strangers { messages, node } => {
            two_threads()?.block_on(strangers::measure(&node.binary()?, messages))
        }
        Command::MovingDay { file, node } => {
            two_threads()?.block_on(moving::drill::rehearse(&node.binary()?, &file))
        }
        Command::Import { file, node, json } => {
            let report = import::import(&node.binary()?, &file)?;
            if json {
                return crate::output::json("import", &report);
            }
            report::import(&report)
        }
    }
}

fn run(case: impl Future<Output = Result<()>>) -> Result<()> {
    run_on(&runtime()?, case)
}

/// Runs a case until it finishes or this program is stopped. Servers stop with the future that started them.
fn run_on(runtime: &Runtime, case: impl Future<Output = Result<()>>) -> Result<()> {
    runtime.block_on(async {
        let mut terminate = signal(SignalKind::terminate())?;
        let case = pin!(case);
        tokio::select! {
            done = case => done,
            _ = terminate.recv() => bail!("terminated"),
            _ = tokio::signal::ctrl_c() => bail!("interrupted"),
        }
    })
}
