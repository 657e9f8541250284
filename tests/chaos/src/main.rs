//! Injects faults into real nodes, and checks what their clients saw; see `docs/verification.md`.
//!
//! A [`campaign`] is a series of [`round`]s. Each starts a [`site`], and carries out a [`plan`] of [`faults`] while
//! [`people`] talk and [`workloads`] use the other features.
//!
//! Exits with 0 for a pass, 1 for a violation, 2 if nothing could be run, and 3 without a verdict.

#![expect(clippy::print_stdout, clippy::print_stderr, reason = "a command line tool")]

use std::{
    fs,
    path::{Path, PathBuf},
    process::ExitCode,
};

use anyhow::{Context as _, Result, anyhow, ensure};
use clap::{Parser, Subcommand};

use self::{people::Habits, setup::Setup, site::Programs, verdict::Verdict};

mod against;
mod api;
mod campaign;
mod ending;
mod faults;
mod internals;
mod isolation;
mod measure;
mod people;
mod plan;
mod real_time;
mod recorder;
mod round;
mod setup;
mod shared;
mod shell;
mod site;
mod socket;
mod verdict;
mod wait;
mod workloads;

/// Injects faults into real nodes, and checks what their clients saw.
#[derive(Debug, Parser)]
struct Arguments {
    /// The program under test.
    #[arg(long, global = true, value_name = "PATH")]
    hubbub: Option<PathBuf>,
    /// The program of the previous release, for the setup `mixed`.
    #[arg(long, global = true, value_name = "PATH")]
    previous: Option<PathBuf>,
    /// Where results, histories and the nodes' logs go. By default, a new temporary folder.
    #[arg(long, global = true, value_name = "DIR")]
    folder: Option<PathBuf>,
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Run rounds until the aims are reached, or continue those in --folder.
    Campaign(campaign::Options),
    /// Run one round.
    Round(Round),
    /// List the faults.
    Faults,
    /// Measure a cluster of three nodes.
    Measure {
        figure: measure::Figure,
        /// How often.
        #[arg(long, default_value_t = 20)]
        count: usize,
    },
    /// Only talk and check the history, while a script breaks things and names its steps on standard input.
    Against { url: String },
}

#[derive(Debug, clap::Args)]
struct Round {
    #[arg(long, value_enum, default_value_t = Setup::Tokens)]
    setup: Setup,
    /// Chooses the faults and what people say.
    #[arg(long, default_value_t = 0)]
    seed: u64,
    /// Only these faults, by name or kind, such as `kill,F6`.
    #[arg(long, value_delimiter = ',')]
    only: Vec<String>,
    /// Sends a second that are offered. Before the first fault 100 must be acknowledged; below 150, a third.
    #[arg(long, default_value_t = 170, value_parser = clap::value_parser!(u32).range(10..))]
    rate: u32,
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    let ended = tokio::runtime::Runtime::new().map_err(Into::into).and_then(|runtime| {
        let ended = runtime.block_on(async {
            tokio::select! {
                code = Box::pin(run(&arguments)) => code,
                _ = isolation::interrupted() => Err(anyhow!("interrupted")),
            }
        });
        // A read of standard input cannot be cancelled.
        runtime.shutdown_timeout(std::time::Duration::from_secs(1));
        ended
    });
    ended.unwrap_or_else(|error| {
        eprintln!("{error:#}");
        ExitCode::from(2)
    })
}

impl Arguments {
    fn programs(&self) -> Result<Programs> {
        let found =
            |path: &PathBuf| fs::canonicalize(path).with_context(|| format!("there is no {}", path.display()));
        let current = found(self.hubbub.as_ref().context("name the program with --hubbub")?)?;
        Ok(Programs { current, previous: self.previous.as_ref().map(found).transpose()? })
    }

    fn folder(&self) -> Result<PathBuf> {
        let Some(folder) = &self.folder else {
            let folder = tempfile::TempDir::with_prefix("hubbub-chaos-")?.keep();
            println!("histories and logs go to {}", folder.display());
            return Ok(folder);
        };
        fs::create_dir_all(folder).with_context(|| format!("cannot make {}", folder.display()))?;
        Ok(folder.clone())
    }
}

async fn run(arguments: &Arguments) -> Result<ExitCode> {
    let verdict = match &arguments.command {
        Command::Faults => {
            for fault in faults::ALL {
                println!("F{:<3}{:34}{}", fault.kind, fault.name, format!("{:?}", fault.setups).to_lowercase());
            }
            return Ok(ExitCode::SUCCESS);
        }
        Command::Round(Round { setup, .. }) if *setup != Setup::Loopback && !isolation::is_inside() => {
            shell::sh("unshare --net --mount true")
                .context("this setup needs root; `--setup loopback` does not")?;
            let mut command = isolation::command(std::env::args_os().skip(1))?;
            if arguments.folder.is_none() {
                command.arg("--folder").arg(arguments.folder()?);
            }
            return Ok(isolation::run(&mut command).await?.into());
        }
        Command::Round(round) => run_round(round, arguments.programs()?, &arguments.folder()?).await?,
        Command::Campaign(options) => campaign::run(options, &arguments.programs()?, &arguments.folder()?).await?,
        Command::Against { url } => against::run(url, &arguments.folder()?).await?,
        Command::Measure { figure, count } => {
            let orders =
                measure::Orders { program: arguments.programs()?.current, nodes: 3, folder: arguments.folder()? };
            measure::run(*figure, &orders, *count).await?.iter().for_each(|line| println!("{line}"));
            return Ok(ExitCode::SUCCESS);
        }
    };
    Ok(verdict.into())
}

async fn run_round(
    Round { setup, seed, only, rate }: &Round,
    programs: Programs,
    folder: &Path,
) -> Result<Verdict> {
    let plan = plan::plan(*setup, *seed, only)?;
    ensure!(fs::read_dir(folder)?.next().is_none(), "{} is not empty: name a new --folder", folder.display());
    std::env::set_current_dir(folder)?;
    let outcome =
        Box::pin(round::run(*setup, programs, &plan, Habits { seed: *seed, rate: f64::from(*rate) })).await?;
    println!("{outcome}");
    if outcome.verdict() == Verdict::Passed {
        fs::remove_file("history.jsonl")?;
    }
    fs::write(campaign::RESULT, serde_json::to_vec_pretty(&outcome)?)?;
    Ok(outcome.verdict())
}
