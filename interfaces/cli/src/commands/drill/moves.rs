//! Moves rooms, drains nodes and hands over the leadership, while the talkers go on.

use std::time::Duration;

use hubbub_app::drill::shapes::{DrillCluster, DrillStep};
use tokio::time::sleep;

use super::{
    endpoint::Endpoint,
    error::{CallError, with_retries},
    report::{Check, count},
    run::Run,
};

/// How long each state lasts, so that messages pass through it.
const HOLD: Duration = Duration::from_millis(500);
/// The maximum number of moves per room. Each moves the room's whole shard.
const ROUNDS_MAX: usize = 3;
/// A drain gets this multiple of the usual timeout: the leader moves only a few shards at a time.
const DRAIN_ATTEMPTS: usize = 10;

/// Runs the checks that need a cluster.
pub(super) async fn check(run: &Run<'_>, disrupt: bool) {
    let findings = run.findings;
    let checks: &[Check] = if disrupt { &[Check::Moves, Check::Drains, Check::Leader] } else { &[Check::Moves] };
    for &check in checks {
        let cluster = match with_retries(|| run.step(DrillStep::Renew)).await {
            Ok(cluster) => cluster,
            Err(error) => return findings.fail(check, format!("the cluster's state is unknown: {error}")),
        };
        match check {
            _ if cluster.up.len() < 2 => findings.skip(check, "there is no second node that takes rooms"),
            _ if findings.has_failed() => findings.skip(check, "an installation with a finding is left alone"),
            Check::Moves => findings.conclude(check, move_rooms(run, &cluster).await),
            Check::Drains => findings.conclude(check, drain_each(run, &cluster).await),
            _ if cluster.voters.len() < 2 => findings.skip(check, "there is only one voter"),
            _ => findings.conclude(check, hand_over(run, &cluster).await),
        }
    }
}

async fn move_rooms(run: &Run<'_>, cluster: &DrillCluster) -> Result<String, String> {
    run.progress("moving the rooms between nodes");
    let rounds = cluster.up.len().min(ROUNDS_MAX);
    for _ in 0..rounds {
        for room in run.drill.rooms {
            let moved = with_retries(|| run.step(DrillStep::Move { room })).await;
            moved.map_err(|error| format!("room {room} was not moved: {error}"))?;
        }
        sleep(HOLD).await;
    }
    Ok(format!("two rooms moved to another node {rounds} times each"))
}

/// Leaves out a node that the operator has drained.
async fn drain_each(run: &Run<'_>, cluster: &DrillCluster) -> Result<String, String> {
    let mut drained = 0;
    for node in &run.nodes {
        if cluster.up.contains(&node.id) && !run.findings.has_failed() {
            run.progress(&format!("draining {node}"));
            let outcome = drain(run, node).await.map_err(|error| format!("{node} was not drained: {error}"));
            sleep(HOLD).await;
            outcome.and(undrain(run, node).await.map_err(|error| format!("{node} is still drained: {error}")))?;
            drained += 1;
        }
    }
    Ok(format!("{drained} of {} gave up all rooms and came back", count(run.drill.nodes.len(), "node")))
}

async fn drain(run: &Run<'_>, node: &Endpoint) -> Result<(), CallError> {
    let mut attempts = 1;
    loop {
        match with_retries(|| run.step(DrillStep::Drain { node: node.id })).await {
            Err(error) if !error.is_final() && attempts < DRAIN_ATTEMPTS && !run.findings.has_failed() => {
                attempts += 1
            }
            outcome => return outcome.map(drop),
        }
    }
}

async fn undrain(run: &Run<'_>, node: &Endpoint) -> Result<(), CallError> {
    with_retries(|| async {
        let is_up = run.step(DrillStep::Undrain).await?.up.contains(&node.id);
        is_up.then_some(()).ok_or_else(|| CallError::pending("the leader does not find it healthy"))
    })
    .await
}

async fn hand_over(run: &Run<'_>, cluster: &DrillCluster) -> Result<String, String> {
    let leader = run.nodes.iter().find(|node| Some(node.id) == cluster.leader).ok_or("there is no leader")?;
    run.progress(&format!("handing over the leadership of {leader}"));
    let next = with_retries(|| async {
        let now = run.step_on(leader, DrillStep::StepDown).await?.leader;
        now.filter(|now| *now != leader.id).ok_or_else(|| CallError::pending("no other voter was elected"))
    });
    let next = next.await.map_err(|error| format!("{leader} did not hand over: {error}"))?;
    sleep(HOLD).await;
    Ok(format!("node {next} took over from node {}", leader.id))
}
