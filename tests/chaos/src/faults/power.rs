//! Power losses: processes die, and their disks keep only what was synced.

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;

use super::injection::Injection;
use crate::{
    setup::Setup,
    shell::{Background, sh},
    wait::{sleep_ms, until},
};

/// The database's number is that after the last node's.
pub(crate) async fn lose(at: &Injection<'_>, machines: &[usize]) -> Result<String> {
    let database = at.members.len();
    for machine in machines {
        if *machine == database { at.site.database()?.crash() } else { at.members.kill(*machine) }
    }
    machines.iter().try_for_each(|machine| at.site.disks[*machine].shut_down())?;
    for machine in machines {
        at.site.disks[*machine].boot().await?;
    }
    if machines.contains(&database) {
        at.site.database()?.start_again();
    }
    Ok(format!("disks that lost unsynced writes: {}", machines.len()))
}

pub(crate) async fn of_one(at: &Injection<'_>) -> Result<String> {
    let proof = lose(at, &[at.node]).await;
    if at.site.setup != Setup::Single {
        at.hold().await;
    }
    proof
}

/// What Raft had committed just before is still there, and its term has not gone back.
pub(crate) async fn of_all(at: &Injection<'_>, with_database: bool) -> Result<String> {
    let cluster = async || Some(at.members.status().await?["cluster"].take());
    let (before, term) = (cluster().await, at.metric(at.node, "hubbub_raft_term").await?);
    let token: Value =
        serde_json::from_str(&at.run_cli(at.node, &["token", "create", "--role", "worker", "--json"]).await?)?;
    let id = token["id"].as_str().context("the token's id")?;
    let proof = lose(at, &Vec::from_iter(0..at.members.len() + usize::from(with_database))).await?;
    at.recover().await?;
    // Nodes with the secret replace a cluster that is slow to come back.
    if cluster().await == before {
        at.expect(at.run_cli(at.node, &["token", "list"]).await?.contains(id), "Raft has lost a committed entry");
        at.expect(at.metric(at.node, "hubbub_raft_term").await? >= term, "Raft's term has gone back");
    }
    Ok(proof)
}

/// A second loss hits the node while it recovers from the first.
pub(crate) async fn while_starting(at: &Injection<'_>) -> Result<String> {
    lose(at, &[at.node]).await?;
    at.members.start(at.node)?;
    tokio::time::sleep(at.held / 20).await;
    lose(at, &[at.node]).await
}

/// A backup that was reported as made is whole, and one that was not is either whole or absent.
pub(crate) async fn with_backup(at: &Injection<'_>, is_finished: bool) -> Result<String> {
    let folder = format!("n{}/copies", at.node);
    let arguments = ["backup", "create", &folder];
    if is_finished {
        at.members.run_cli(at.node, &arguments).await?;
    } else {
        let mut command = Background::of(at.members.command(at.node).args(arguments))?;
        until(30, "no backup was begun", || {
            std::fs::read_dir(&folder).is_ok_and(|mut files| files.next().is_some())
        })
        .await?;
        sleep_ms(rand::random_range(0..10)).await;
        ensure!(command.0.try_wait()?.is_none_or(|status| status.success()), "the backup has failed");
    }
    lose(at, &[at.node]).await?;
    at.recover().await?;
    let backups = sh(&format!("ls {folder}/*.backup || true"))?;
    at.expect(!is_finished || !backups.is_empty(), "a finished backup is gone");
    for backup in backups.lines() {
        if let Err(error) = at.members.run_cli(at.node, &["backup", "verify", backup]).await {
            at.expect(false, format_args!("a backup is damaged: {error}"));
        }
    }
    sh(&format!("rm -rf {folder}"))?;
    Ok(format!("unsynced writes were lost; backups that verified: {}", backups.lines().count()))
}
