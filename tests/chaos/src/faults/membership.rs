//! Nodes that come and go, and nodes that must stay out.

use anyhow::{Result, ensure};
use hubbub_tests::cluster::members::READY_TIMEOUT;

use super::injection::{Injection, RECOVERY_TIMEOUT_S};
use crate::{
    setup::Setup,
    shell::sh,
    site::setting,
    wait::{sleep_ms, within},
};

const REFUSED: Option<i32> = Some(4);

/// The lab's spare machine, with an empty disk.
fn spare(at: &Injection<'_>) -> Result<usize> {
    let spare = at.members.len();
    at.members.kill(spare);
    at.wipe(spare).map(|()| spare)
}

/// Replaces the node by one with an empty disk, as the manual says.
pub(crate) async fn replace(at: &Injection<'_>) -> Result<String> {
    let before = at.members.node_id(at.node);
    at.members.kill(at.node);
    at.wipe(at.node)?;
    if at.site.setup != Setup::Secret {
        at.run_cli(at.next(), &["node", "remove", &before.to_string(), "--wait"]).await?;
        within(RECOVERY_TIMEOUT_S, || at.members.join(at.node, at.next(), "voter")).await?;
    }
    at.recover().await?;
    at.members.established().await?;
    let after = at.members.node_id(at.node);
    at.expect(after != before || at.site.setup == Setup::Secret, "promise 14: a node's number was used again");
    Ok(format!("node {after} has replaced node {before}"))
}

/// A node joins, gets rooms and is removed, running or not. Neither it nor its token gets in again.
pub(crate) async fn join_and_remove(at: &Injection<'_>, is_killed: bool) -> Result<String> {
    let spare = spare(at)?;
    let token = within(RECOVERY_TIMEOUT_S, || at.members.join(spare, at.node, "worker")).await?;
    at.members.start(spare)?;
    at.members.wait_until_ready(spare, READY_TIMEOUT).await?;
    within(RECOVERY_TIMEOUT_S, || async {
        ensure!(at.metric(spare, "hubbub_shards_owned").await? > 0.0, "the new node gets no shards");
        Ok(())
    })
    .await?;
    if is_killed {
        at.members.kill(spare);
    }
    let number = at.members.node_id(spare).to_string();
    at.run_cli(at.node, &["node", "remove", &number, "--wait"]).await?;
    if is_killed {
        at.members.start(spare)?;
    }
    let ended = at.site.exit_code(spare).await.map_err(|error| format!("{error:#}"));
    at.expect(
        matches!(ended, Ok(REFUSED)),
        format_args!("promise 14: a removed node does not stay out: {ended:?}"),
    );
    refused_token(at, &token).await?;
    Ok(format!("node {number} had shards, and is out"))
}

pub(crate) async fn cloned_directory(at: &Injection<'_>) -> Result<String> {
    let spare = spare(at)?;
    within(10, || async { sh(&format!("mkdir -p n{spare}; cp -a n{}/{{cluster,format}} n{spare}", at.node)) })
        .await?;
    refused_start(at, spare).await
}

pub(crate) async fn other_secret(at: &Injection<'_>) -> Result<String> {
    let spare = spare(at)?;
    at.members.launch(spare).environment.push(setting("cluster.secret", "the secret of quite another cluster"));
    let refused = refused_start(at, spare).await;
    at.members.launch(spare).environment.pop();
    refused
}

async fn refused_start(at: &Injection<'_>, node: usize) -> Result<String> {
    at.members.start(node)?;
    let ended = at.site.exit_code(node).await.map_err(|error| format!("{error:#}"));
    at.members.kill(node);
    at.expect(
        matches!(ended, Ok(Some(4 | 6))),
        format_args!("a node was not refused: {ended:?}, {}", at.members.log_tail(node)),
    );
    Ok("the node was refused".to_owned())
}

pub(crate) async fn expired_token(at: &Injection<'_>) -> Result<String> {
    let token = at.run_cli(at.node, &["token", "create", "--role", "worker", "--ttl", "1s"]).await?;
    sleep_ms(2_000).await;
    refused_token(at, token.trim()).await
}

pub(crate) async fn dropped_token(at: &Injection<'_>) -> Result<String> {
    let made: serde_json::Value =
        serde_json::from_str(&at.run_cli(at.node, &["token", "create", "--role", "worker", "--json"]).await?)?;
    at.run_cli(at.next(), &["token", "drop", &crate::api::text(&made["id"])]).await?;
    refused_token(at, &crate::api::text(&made["token"])).await
}

async fn refused_token(at: &Injection<'_>, token: &str) -> Result<String> {
    let (spare, seed) = (spare(at)?, at.members.peer_address(at.node));
    within(RECOVERY_TIMEOUT_S, || async {
        let done = at.members.run(spare, &["join", "--seed", &seed, "--token", token]).await?;
        at.expect(!done.status.success(), "promise 15: a token that is no longer valid has admitted a node");
        ensure!(
            done.status.success() || done.status.code() == REFUSED,
            "{}",
            String::from_utf8_lossy(&done.stderr)
        );
        Ok("the token was refused".to_owned())
    })
    .await
}
