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
mod day;
mod evening;
mod failover;
mod files;
mod floor;
mod idle;
mod import;
mod ledger;
mod limits;
mod link;
mod load;
mod moving;
mod observers;
mod output;
mod pacer;
mod pages;
mod parallel;
mod participants;
mod peer;
mod processes;
mod procfs;
mod reconnect;
mod recorder;
mod replay;
mod report;
mod resuming_cases;
mod resuming_client;
mod roundtrip;
mod runtimes;
mod saturate;
mod scan;
mod schedule;
mod scratch;
mod search;
mod server;
mod site;
mod store;
mod strangers;
mod texts;
mod transport;
mod turns;
mod wire;
mod ws;

use std::{path::Path, pin::pin, time::Duration};

use anyhow::{Result, bail, ensure};
use clap::Parser;
use tokio::{
    runtime::Runtime,
    signal::unix::{SignalKind, signal},
    task::LocalSet,
};

use self::cli::{Cli, Command, FloorMode, Storm, Together};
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
        Command::Day(args) => run(resuming_cases::day(args)),
        Command::Failover { peers, turns } => run(resuming_cases::failover(&peers, &turns)),
        Command::Storm(Storm::Reconnect { sessions, per_room, at_once, messages, before, peers, turns }) => {
            let before = Duration::from_secs(before);
            let storm = reconnect::Storm { sessions, per_room, at_once, messages_per_s: messages, before };
            run(resuming_cases::storm(storm, &peers, &turns))
        }
        Command::Storm(Storm::Connect { connections, gather }) => {
            run(turns::gather(connections, Duration::from_secs(1), gather))
        }
        Command::Store(args) => store::measure(&args),
        Command::Search(args) => run_on(&two_threads()?, search::measure(args)),
        Command::Community(args) => run_on(&two_threads()?, community::measure(args)),
        Command::Evening(command) => run(evening::measure(command)),
        Command::Crowd(args) => run_on(&two_threads()?, crowd::measure(args)),
        Command::Files(args) => run(files::measure(args)),
        Command::Pages(args) => run(pages::measure(args)),
        Command::Transport(args) => transport::measure(&args),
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
        Command::Replay { file, clients, one_room_in, connections, node, json } => {
            let binary = node.binary()?;
            let every = usize::from(one_room_in);
            let report = two_threads()?.block_on(replay::replay(&binary, &file, clients, every, connections))?;
            if json {
                crate::output::json("replay", &report)?;
            } else {
                report::replay(&report)?;
            }
            ensure!(report.clean, "a client was not shown every event once and in order");
            Ok(())
        }
        Command::Roundtrip { archives, node, json } => run_roundtrips(&archives, &node.binary()?, json),
    }
}

fn run(case: impl Future<Output = Result<()>>) -> Result<()> {
    run_on(&runtime()?, case)
}

/// Runs a case until it finishes or this program is stopped. Servers stop with the future that started them.
fn run_on(runtime: &Runtime, case: impl Future<Output = Result<()>>) -> Result<()> {
    runtime.block_on(async {
        let mut told = signal(SignalKind::terminate())?;
        let case = pin!(case);
        tokio::select! {
            done = case => done,
            _ = told.recv() => bail!("it was told to end"),
            _ = tokio::signal::ctrl_c() => bail!("it was interrupted"),
        }
    })
}

fn run_roundtrips(archives: &[Together], binary: &Path, json: bool) -> Result<()> {
    if !json {
        report::roundtrip_head()?;
    }
    let mut clean = true;
    for Together(files) in archives {
        let report = runtime()?.block_on(roundtrip::roundtrip(binary, files))?;
        clean &= report.is_clean();
        if json {
            crate::output::json("roundtrip", &report)?;
        } else {
            report::roundtrip_row(&report)?;
        }
    }
    ensure!(clean, "something changed on the way");
    Ok(())
}
