//! A node's disk is full, fails, or hangs.

use std::time::Duration;

use anyhow::{Result, ensure};
use tokio::time::timeout;

use super::{injection::Injection, power};
use crate::{
    setup::Setup,
    shell::{Background, Undo, sh},
    wait::{until, within},
};

/// Makes every node write its journal.
async fn propose(at: &Injection<'_>) {
    // Without a working leader it fails, and the election that follows writes instead.
    let _ = timeout(
        Duration::from_secs(3),
        at.members.run_cli(at.next(), &["token", "create", "--role", "worker", "--ttl", "1min"]),
    )
    .await;
}

/// Holds a fault in which the disk makes nothing durable.
async fn hold_without_disk(at: &Injection<'_>) {
    if at.site.setup == Setup::Single {
        at.expect_no_acknowledgement().await
    } else {
        propose(at).await
    }
    at.hold().await;
}

pub(crate) async fn full(at: &Injection<'_>) -> Result<String> {
    let _ballast = at.site.disks[at.node].fill()?;
    if at.site.setup != Setup::Single {
        propose(at).await;
        at.may_exit();
    }
    tokio::time::sleep(at.held * 2).await;
    Ok("a write found no space".to_owned())
}

/// The file system gives up as it does after an error, until the machine is rebooted.
pub(crate) async fn failed(at: &Injection<'_>) -> Result<String> {
    let path = &at.site.disks[at.node].path;
    at.site.disks[at.node].shut_down()?;
    ensure!(std::fs::write(format!("{path}/probe"), "").is_err(), "the disk can be written");
    hold_without_disk(at).await;
    at.members.kill(at.node);
    at.site.disks[at.node].boot().await?;
    Ok("a write failed".to_owned())
}

pub(crate) async fn hung(at: &Injection<'_>) -> Result<String> {
    let path = &at.site.disks[at.node].path;
    let thaw = Undo(format!("fsfreeze -u {path}"));
    sh(&format!("fsfreeze -f {path}"))?;
    let probe = tokio::spawn(tokio::fs::write(format!("{path}/probe"), ""));
    hold_without_disk(at).await;
    at.hold().await;
    ensure!(!probe.is_finished(), "a write did not hang");
    drop(thaw);
    probe.await??;
    Ok("a write hung".to_owned())
}

/// A member must stop, since it cannot know what its journal holds. A power loss then takes what was not synced.
pub(crate) async fn failing_sync(at: &Injection<'_>) -> Result<String> {
    let (pid, is_single) = (at.pid()?, at.site.setup == Setup::Single);
    sh("rm -f syncs")?;
    let calls = "fsync,fdatasync";
    let tracer = Background::sh(&format!(
        "exec strace -f -qq -y -p {pid} -e trace={calls} -e inject={calls}:error=EIO -o syncs"
    ))?;
    let file = if is_single { "sqlite-wal" } else { "raft.journal" };
    let failed = within(60, || async {
        if !is_single {
            propose(at).await;
        }
        sh(&format!("grep -q INJECTED syncs; grep -c {file} syncs"))
    })
    .await?;
    hold_without_disk(at).await;
    drop(tracer);
    if is_single {
        at.may_exit();
        at.recover().await?;
    } else {
        let ended = until(60, "it still runs", || !at.members.runs(at.node)).await;
        at.expect(ended.is_ok(), "a node went on after a sync of its journal had failed");
    }
    power::lose(at, &[at.node]).await?;
    Ok(format!("syncs of {file} that failed: {failed}"))
}
