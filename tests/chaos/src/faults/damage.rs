//! Files that are damaged while their node is down: Raft's journal, and the search index.

use std::fs;

use anyhow::{Context as _, Result, ensure};
use hubbub_tests::file_servers::files_below;

use super::{
    injection::{Injection, RECOVERY_TIMEOUT_S},
    membership,
};
use crate::{
    shell::sh,
    wait::{sleep_ms, within},
};

fn journal(at: &Injection<'_>) -> String {
    format!("n{}/cluster/raft/raft.journal", at.node)
}

/// Half a record follows the last.
pub(crate) async fn torn_journal(at: &Injection<'_>) -> Result<String> {
    at.members.kill(at.node);
    let repairs = || at.site.log(at.node).matches("an interrupted write").count();
    let before = repairs();
    sh(&format!("printf '\\x80\\0\\0\\0half of a record' >>{}", journal(at)))?;
    at.recover().await?;
    ensure!(repairs() > before, "the node has repaired nothing");
    Ok("the node has cut it off".to_owned())
}

pub(crate) async fn flipped_bit(at: &Injection<'_>) -> Result<String> {
    at.members.kill(at.node);
    let mut bytes = fs::read(journal(at))?;
    let middle = bytes.len() / 3;
    bytes[middle] ^= 4;
    fs::write(journal(at), bytes)?;
    must_not_return(at).await
}

pub(crate) async fn deleted_journal(at: &Injection<'_>) -> Result<String> {
    at.members.kill(at.node);
    fs::remove_file(journal(at))?;
    must_not_return(at).await
}

/// A voter that has forgotten its log must not return under its number: it either says so and exits, or joins anew.
async fn must_not_return(at: &Injection<'_>) -> Result<String> {
    let number = at.members.node_id(at.node);
    at.members.start(at.node)?;
    within(RECOVERY_TIMEOUT_S, || async {
        ensure!(
            !at.members.runs(at.node) || at.members.is_ready(at.node).await,
            "the node neither serves nor exits"
        );
        Ok(())
    })
    .await?;
    let Some(status) = at.members.exit(at.node) else {
        at.expect(at.members.node_id(at.node) != number, "a node takes part in Raft without its log");
        at.members.established().await?;
        return Ok("the node has joined anew".to_owned());
    };
    let log_text = at.members.log_tail(at.node).lines().next_back().unwrap_or_default().to_owned();
    at.expect(
        status.code() == Some(7) && log_text.contains("raft.journal"),
        format_args!("a damaged node ended with {status}: {log_text}"),
    );
    membership::replace(at).await
}

/// The node returns with the journal and the snapshot of a few seconds before.
pub(crate) async fn old_journal(at: &Injection<'_>) -> Result<String> {
    let raft = format!("n{}/cluster/raft", at.node);
    sh(&format!("rm -rf old; cp -a {raft} old"))?;
    at.run_cli(at.node, &["token", "create", "--role", "worker", "--ttl", "1min"]).await?;
    at.hold().await;
    at.members.kill(at.node);
    let lost = fs::metadata(journal(at))?.len().abs_diff(fs::metadata("old/raft.journal")?.len());
    ensure!(lost > 0, "the journal has not changed");
    sh(&format!("rm {raft}/*; mv old/* {raft}; sync -f {raft}"))?;
    Ok(format!("{lost} bytes of the journal lost"))
}

pub(crate) async fn deleted_index(at: &Injection<'_>) -> Result<String> {
    let removed = within(10, || async { sh(&format!("rm -rv n{}/search | wc -l", at.node)) }).await?;
    at.hold().await;
    Ok(format!("{removed} files deleted under the node"))
}

/// Overwrites the middle of each file of the index that ends in `suffix`.
pub(crate) async fn corrupt_index(at: &Injection<'_>, suffix: &str) -> Result<String> {
    let files = || {
        let mut files = files_below(&at.members.folder(at.node).join("search"));
        files.retain(|file| file.to_string_lossy().ends_with(suffix));
        (!files.is_empty()).then_some(files).context("the index has no such file")
    };
    within(RECOVERY_TIMEOUT_S, || async { files() }).await?;
    at.members.kill(at.node);
    let files = files()?;
    for file in &files {
        let mut bytes = fs::read(file)?;
        let third = bytes.len() / 3;
        bytes[third..2 * third].fill(0);
        fs::write(file, bytes)?;
    }
    Ok(format!("{} files overwritten", files.len()))
}

pub(crate) async fn kill_while_indexing(at: &Injection<'_>) -> Result<String> {
    at.run_cli(at.node, &["search", "rebuild"]).await?;
    sleep_ms(rand::random_range(0..300)).await;
    at.members.kill(at.node);
    Ok("the rebuild was accepted".to_owned())
}
