//! Nodes that are killed, paused, restarted or starved.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use hubbub_tests::signal;
use serde_json::Value;
use tokio::time::Instant;

use super::injection::{Injection, RECOVERY_TIMEOUT_S};
use crate::{
    setup::Setup,
    shell::{Background, Undo, sh},
    wait::{sleep_ms, within},
};

/// Half of what a service allows for stopping.
const HANDOVER_TIMEOUT: Duration = Duration::from_secs(30);
/// Longer than a lease, which is 6 s.
pub(crate) const BEYOND_LEASE_MS: u64 = 7_000;

pub(crate) async fn kill(at: &Injection<'_>) -> Result<String> {
    let pid = at.pid()?;
    at.members.kill(at.node);
    at.hold().await;
    Ok(format!("process {pid} killed"))
}

pub(crate) async fn kill_two(at: &Injection<'_>) -> Result<String> {
    ensure!(at.members.runs(at.next()));
    at.members.kill(at.next());
    kill(at).await
}

/// The drain goes on without its command, and can be undone.
pub(crate) async fn kill_command(at: &Injection<'_>) -> Result<String> {
    let number = at.members.node_id(at.node).to_string();
    let command = Background::of(at.members.command(at.next()).args(["node", "drain", &number, "--wait"]))?;
    let owned = at.metric(at.node, "hubbub_shards_owned").await?;
    let begun = within(30, || async {
        ensure!(at.metric(at.node, "hubbub_shards_owned").await? < owned.max(1.0), "the drain has not begun");
        Ok(())
    })
    .await;
    drop(command);
    let killed = kill(at).await;
    at.members.start(at.node)?;
    at.run_cli(at.next(), &["node", "undrain", &number]).await?;
    begun.and(killed)
}

pub(crate) async fn pause(at: &Injection<'_>, longer_ms: u64) -> Result<String> {
    signal::pause(at.pid()?)?;
    sleep_ms(longer_ms).await;
    at.hold().await;
    at.members.go_on(at.node)?;
    Ok("all threads were stopped".to_owned())
}

/// Stops a node as its service does.
pub(crate) async fn stop(at: &Injection<'_>, node: usize) {
    let begun = Instant::now();
    match at.members.stop(node).await {
        Ok(()) => at.expect(
            begun.elapsed() < HANDOVER_TIMEOUT,
            format_args!("n{node} took {:.0?} to stop", begun.elapsed()),
        ),
        Err(error) => at.expect(false, error),
    }
}

/// What `hubbub status` says of a node.
async fn member(at: &Injection<'_>, node: usize) -> Result<Value> {
    let status = at.members.status().await.context("no node gives the status")?;
    let number = at.members.node_id(node);
    let member = crate::api::items(&status["members"]).iter().find(|member| member["node"] == number);
    member.cloned().context("the status lacks the node")
}

pub(crate) async fn rolling_restart(at: &Injection<'_>) -> Result<String> {
    for node in at.all() {
        stop(at, node).await;
        if at.site.setup != Setup::Single {
            let shards = member(at, node).await?["shards"].as_u64().context("a number of shards")?;
            at.expect(shards == 0, format_args!("n{node} has stopped without handing over {shards} shards"));
        }
        at.recover().await?;
    }
    Ok("every node has restarted".to_owned())
}

pub(crate) async fn kill_while_stopping(at: &Injection<'_>) -> Result<String> {
    for divisor in [20, 100, 1_000] {
        signal::send(at.pid()?, "-TERM")?;
        tokio::time::sleep(at.held / divisor).await;
        let was_running = at.members.runs(at.node);
        at.members.kill(at.node);
        if was_running {
            return Ok(format!("killed {:.0?} after SIGTERM", at.held / divisor));
        }
        at.recover().await?;
    }
    anyhow::bail!("the node had always ended before")
}

/// Restarts the node on the release that it does not run.
pub(crate) async fn other_release(at: &Injection<'_>) -> Result<String> {
    let (current, previous) =
        (&at.site.programs.current, at.site.programs.previous.as_ref().context("--previous")?);
    stop(at, at.node).await;
    let is_upgrade = at.members.launch(at.node).program == *previous;
    at.members.launch(at.node).program.clone_from(if is_upgrade { current } else { previous });
    at.recover().await?;
    let upgraded = at.all().into_iter().filter(|node| at.members.launch(*node).program == *current).count();
    Ok(format!("{upgraded} of {} nodes run this release", at.members.len()))
}

pub(crate) async fn starve_of_cpu(at: &Injection<'_>) -> Result<String> {
    let (pid, before, begun) = (at.pid()?, at.members.cpu_s(at.node), Instant::now());
    let _undo = Undo(format!("kill -CONT {pid}"));
    while begun.elapsed() < at.held * 2 {
        signal::pause(pid)?;
        sleep_ms(270).await;
        signal::send(pid, "-CONT")?;
        sleep_ms(30).await;
    }
    Ok(format!("{:.2} s of CPU in {:.1?}", at.members.cpu_s(at.node) - before, begun.elapsed()))
}

/// Lowers a limit of `prlimit` to almost nothing.
pub(crate) async fn starve_of(at: &Injection<'_>, resource: &str) -> Result<String> {
    let pid = at.pid()?;
    let limit = sh(&format!("prlimit --pid {pid} --{resource} --raw --noheadings --output SOFT"))?;
    let _undo = Undo(format!("prlimit --pid {pid} --{resource}={limit}:"));
    sh(&format!("prlimit --pid {pid} --{resource}=3:"))?;
    // New connections need descriptors, and hashing passwords needs memory.
    let newcomer = crate::api::Api::new(vec![at.members.url(at.node)])?;
    let attempts = futures_util::future::try_join_all((0..8).map(|_| newcomer.register(None)));
    // The allocator has reserves, so a node may last until it next starts a thread.
    let refused = within(RECOVERY_TIMEOUT_S, || async {
        ensure!(!at.members.is_ready(at.node).await, "the node is still ready");
        Ok(())
    });
    let (_, refused) = tokio::join!(tokio::time::timeout(at.held, attempts), refused);
    at.may_exit();
    refused.map(|()| "the node failed its health check".to_owned())
}
