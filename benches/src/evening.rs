//! An evening in one community, with members who make the requests of a real client; see `docs/benchmarks.md`.
//!
//! A failed or invalid run does not stop the others; the command fails after the last one.

mod acts;
mod aims;
pub(crate) mod args;
mod audience;
mod ban;
mod builds;
mod closed_rooms;
mod connection;
pub(crate) mod frames;
mod http;
mod member;
mod meter;
mod node_loss;
pub(crate) mod plan;
mod pushes;
mod run;
mod script;
mod servers;
mod setup;
mod store;
mod store_size;
mod tables;
mod talk;
mod tally;
mod view;

use std::time::Duration;

use anyhow::{Result, ensure};
use tokio::task::LocalSet;

use self::{
    args::{EveningArgs, EveningCommand, Target, Targets},
    run::Evening,
};
use crate::{
    output,
    report::{self, Figure},
};

pub(crate) async fn measure(command: EveningCommand) -> Result<()> {
    match command {
        EveningCommand::Evening(args) => evenings(&args).await,
        EveningCommand::ClosedRooms { messages, apart, targets } => {
            let apart = Duration::from_secs(apart);
            each("closed-rooms", &targets, async |target| closed_rooms::measure(target, messages, apart).await)
                .await
        }
        EveningCommand::Ban { threads, bans, targets } => {
            each("ban", &targets, async |target| ban::measure(target, &threads, bans as usize).await).await
        }
        EveningCommand::NodeLoss { members, targets } => {
            each("node-loss", &targets, async |target| node_loss::measure(target, members as usize).await).await
        }
        EveningCommand::StoreSize { members, rooms, messages, targets } => {
            let (members, rooms, messages) = (members as usize, rooms as usize, messages as usize);
            each("store-size", &targets, async |target| store_size::measure(target, members, rooms, messages).await)
                .await
        }
    }
}

/// Uses a separate `LocalSet`, so that no member's task outlives the run.
async fn isolated<T>(run: impl Future<Output = T>) -> T {
    LocalSet::new().run_until(Box::pin(run)).await
}

async fn evenings(args: &EveningArgs) -> Result<()> {
    let (mut targets, json) = (args.targets.list()?, args.targets.json);
    let print = |evening: &Evening| if json { output::json("evening", evening) } else { tables::print(evening) };
    let (listed, mut rounds) = (targets.clone(), Vec::new());
    for _ in 0..args.rounds {
        let mut evenings = Vec::new();
        for members in &args.members {
            for target in &targets {
                match isolated(run::evening(target, *members as usize, args, print)).await {
                    Ok(evening) => evenings.push(evening),
                    Err(error) => output::note(&format!("{} has failed: {error:#}", target.name())),
                }
            }
        }
        rounds.push(evenings);
        // Alternate the order, so that drift in the machine's speed favours no build.
        targets.reverse();
    }
    if !json {
        output::say("\n## Aims\n\n")?;
    }
    let mut figures: Vec<Figure> = rounds.iter().flat_map(|evenings| aims::figures(evenings)).collect();
    figures.extend(args.members.iter().flat_map(|members| builds::figures(&listed, *members as usize, &rounds)));
    report::figures("aim", &figures, json)?;
    let valid = rounds.iter().flatten().filter(|evening| evening.is_valid).count();
    let invalid = rounds.len() * args.members.len() * targets.len() - valid;
    ensure!(invalid == 0, "runs that failed or are invalid: {invalid}");
    Ok(())
}

async fn each(kind: &str, targets: &Targets, measure: impl AsyncFn(&Target) -> Result<Vec<Figure>>) -> Result<()> {
    let (mut figures, mut failed) = (Vec::new(), 0);
    for target in targets.ours()? {
        match isolated(measure(&target)).await {
            Ok(measured) => figures.extend(measured),
            Err(error) => {
                failed += 1;
                output::note(&format!("{} has failed: {error:#}", target.name()));
            }
        }
    }
    report::figures(kind, &figures, targets.json)?;
    ensure!(failed == 0, "runs that failed: {failed}");
    Ok(())
}
