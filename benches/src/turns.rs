//! Runs servers in turns, so that background load affects them equally, and compares their medians.

use std::{sync::Arc, time::Duration};

use anyhow::{Result, ensure};

use crate::{
    cli::{CompareArgs, GatherArgs, SaturateArgs, TurnArgs},
    compare::{self, summarise},
    idle::{self, IdleConnections},
    limits,
    load::RunReport,
    output,
    peer::{
        Peer, Spec,
        hubbub::HubbubPeer,
        launch::{self, NodeArgs},
    },
    reconnect::{self, Storm},
    report,
    saturate::{self, Climb},
};

/// Starts all of `specs`; they run for the whole comparison.
async fn started(specs: &[Spec], node: &NodeArgs) -> Result<Vec<Arc<dyn Peer>>> {
    let mut peers = Vec::with_capacity(specs.len());
    for spec in specs {
        peers.push(launch::start(spec, node).await?);
    }
    Ok(peers)
}

async fn stopped(peers: &[Arc<dyn Peer>]) -> Result<()> {
    for peer in peers {
        peer.stop().await?;
    }
    Ok(())
}

/// Runs cases on several servers and compares their medians.
pub(crate) async fn compare(args: CompareArgs) -> Result<()> {
    let timing = args.runs.timing()?;
    limits::raise(args.cases.iter().map(|case| case.clients()).max().unwrap_or_default())?;
    let peers = started(&args.peers, &args.runs.node).await?;
    let json = args.runs.json;
    if !json {
        report::run_head()?;
    }
    let show = |run: &RunReport| if json { output::json("run", run) } else { report::run_row(run) };
    let reports = compare::compare(&peers, &args.cases, args.runs.runs, timing, show).await?;
    stopped(&peers).await?;
    let summaries = summarise(&reports);
    if json {
        return summaries.iter().try_for_each(|summary| output::json("summary", summary));
    }
    report::summaries(&summaries)?;
    report::settings(&summaries)
}

/// Ramps up the load on each server, in turns.
pub(crate) async fn saturate(args: SaturateArgs) -> Result<()> {
    let timing = args.runs.timing()?;
    let SaturateArgs { from, to, step, p99_ms, .. } = args;
    let climb = Climb { from, to, step, p99: Duration::from_millis(p99_ms) };
    climb.check()?;
    let peers = started(&args.peers, &args.runs.node).await?;
    let json = args.runs.json;
    if !json {
        report::step_head()?;
    }
    let show = |step: &saturate::StepReport| if json { output::json("step", step) } else { report::step_row(step) };
    let mut reports = Vec::new();
    for run in 1..=args.runs.runs {
        for peer in &peers {
            reports.push(saturate::climb(peer, climb, timing, run, show).await?);
        }
    }
    stopped(&peers).await?;
    if json {
        return reports.iter().try_for_each(|report| output::json("climb", report));
    }
    report::climbs(&reports)
}

/// Opens idle connections to each server, using a fresh server for each run.
pub(crate) async fn gather(connections: usize, hold: Duration, args: GatherArgs) -> Result<()> {
    ensure!(connections > 0 && args.per_room > 0 && args.users != Some(0), "counts must be above 0");
    limits::raise(connections)?;
    let idle_connections = IdleConnections { connections, per_room: args.per_room, at_once: args.at_once, hold };
    if !args.json {
        report::gather_head()?;
    }
    let mut reports = Vec::new();
    for run in 1..=args.runs {
        for spec in &args.peers {
            let spec = Spec { users: args.users, ..spec.clone() };
            let peer = launch::start(&spec, &args.node).await?;
            let report = idle::gather(&peer, idle_connections, run).await?;
            peer.stop().await?;
            if args.json {
                output::json("gather", &report)?
            } else {
                report::gather_row(&report)?
            }
            reports.push(report);
        }
    }
    let summaries = idle::summarise(&reports);
    if args.json {
        return summaries.iter().try_for_each(|summary| output::json("gathers", summary));
    }
    report::gather_summaries(&summaries)
}

/// Runs reconnect storms, using a fresh server for each run.
pub(crate) async fn storm(storm: Storm, peers: &[Spec], turns: &TurnArgs) -> Result<()> {
    limits::raise(storm.sessions)?;
    if !turns.json {
        report::storm_head()?;
    }
    for run in 1..=turns.runs {
        for spec in peers {
            ensure!(spec.kind.is_ours(), "`{spec}` has no sessions to resume: measure a peer of Hubbub");
            let spec = Spec { counts_statements: true, ..spec.clone() };
            let peer = Arc::new(HubbubPeer::start(&spec, &turns.node.binary()?).await?);
            let report = reconnect::storm(&peer, storm, run).await?;
            peer.stop().await?;
            if turns.json { output::json("storm", &report)? } else { report::storm_row(&report)? }
        }
    }
    Ok(())
}
