//! `hubbub status`, `node`, `shard` and `upgrade`: manage the cluster through any running member.

mod named;
mod status;
mod view;

use std::{path::Path, time::Duration};

use clap::{Args, Subcommand};
use hubbub_api::admin::{
    Shard,
    nodes::{Finalize, MemberView, MoveShard, WishView},
};
use hubbub_base::{config::units, failure::Failure, output};
use serde::Serialize;
pub use status::Status;
use tokio::time::Instant;

use self::view::{table, view};
use super::{at::At, form::Form, paging::all};
use crate::admin_link::AdminLink;

/// How long to wait for something that takes time.
#[derive(Debug, Clone, Args)]
pub struct Wait {
    /// Wait until the operation has finished.
    #[arg(long)]
    pub wait: bool,
    /// How long to wait before exiting with code 1; the operation itself continues.
    #[arg(long, default_value = "10min", value_name = "TIME")]
    pub timeout: String,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

/// What to do with members.
#[derive(Debug, Subcommand)]
pub enum NodeCommand {
    /// List the members.
    List(Form),
    /// Move all shards off a node; it remains a member.
    Drain(OfNode),
    /// Cancel a drain.
    Undrain(OfNode),
    /// Drain a node and remove it permanently; its certificate is no longer accepted.
    Remove(OfNode),
    /// Stop reporting a node that has vanished and will not be replaced.
    Dismiss(OfNode),
}

/// A member, and how long to wait.
#[derive(Debug, Args)]
pub struct OfNode {
    /// Its name or its number, as `node list` shows them.
    pub node: String,
    /// Waiting.
    #[command(flatten)]
    pub wait: Wait,
}

/// What to do with shards.
#[derive(Debug, Subcommand)]
pub enum ShardCommand {
    /// List the shards and their owners.
    List(Form),
    /// Move a shard to another node.
    Move(Move),
}

/// Options of `shard move`.
#[derive(Debug, Args)]
pub struct Move {
    /// Its number.
    pub shard: u32,
    /// The name or number of the destination node.
    #[arg(long, value_name = "NODE")]
    pub to: String,
    /// Waiting.
    #[command(flatten)]
    pub wait: Wait,
}

/// What to do with versions.
#[derive(Debug, Subcommand)]
pub enum UpgradeCommand {
    /// Show which formats the members support, and which one is in use.
    Status(Form),
    /// Switch to the newest format that all nodes support; this rules out a rollback to the previous release.
    Finalize(Form),
}

/// Requests a change; with `--wait`, repeats the request until the change is complete.
async fn request_change(
    link: &AdminLink,
    path: &str,
    body: &(impl Serialize + Sync),
    wait: &Wait,
    what: &str,
) -> Result<(), Failure> {
    let wrong =
        || Failure::Usage(format!("--timeout `{}` is not a duration such as `30s` or `10min`", wait.timeout));
    let patience: Duration = units::time(&wait.timeout).ok_or_else(wrong)?;
    let deadline = Instant::now() + patience;
    let mut wished: WishView = link.post(path, body).await?;
    while wait.wait && !wished.done {
        if Instant::now() >= deadline {
            return Err(Failure::Failed(format!(
                "{what} has not finished after {} and is still running: see `hubbub status` for progress",
                wait.timeout
            )));
        }
        wished = link.post(path, body).await?;
    }
    if wait.json {
        return output::json(&wished);
    }
    output::line(&format!(
        "{what} {}",
        if wished.done { "is done" } else { "is in progress: see `hubbub status`" }
    ));
    Ok(())
}

impl At<NodeCommand> {
    pub async fn run(self, data_dir: &Path) -> Result<(), Failure> {
        let (command, link) = self.connect(data_dir).await?;
        let (options, verb, what) = match command {
            NodeCommand::List(form) => {
                let view = view(&link).await?;
                return if form.json {
                    output::json(&view.members)
                } else {
                    output::line(&table(&view));
                    if let Some(waits_for) = &view.waits_for {
                        output::to_stderr(&format!("cluster changes are on hold: {waits_for}"));
                    }
                    Ok(())
                };
            }
            NodeCommand::Drain(options) => (options, "drain", "the drain"),
            NodeCommand::Undrain(options) => (options, "undrain", "cancelling the drain"),
            NodeCommand::Remove(options) => (options, "remove", "the removal"),
            NodeCommand::Dismiss(options) => (options, "dismiss", "the dismissal"),
        };
        let view = view(&link).await?;
        let (named, verb) = match (verb, named::member(&view, &options.node), named::vanished(&view, &options.node))
        {
            ("dismiss", _, vanished) => (vanished?, verb),
            // The cluster has removed it already.
            ("remove", Err(Failure::NotFound(_)), Ok(vanished)) => (vanished, "dismiss"),
            (_, member, _) => (member?, verb),
        };
        let path = format!("/v1/admin/cluster/nodes/{}/{verb}", named.node);
        request_change(&link, &path, &serde_json::json!({}), &options.wait, &format!("{what} of {named}")).await
    }
}

impl At<ShardCommand> {
    pub async fn run(self, data_dir: &Path) -> Result<(), Failure> {
        let (command, link) = self.connect(data_dir).await?;
        match command {
            ShardCommand::List(form) => {
                let shards: Vec<Shard> = all(&link, "/v1/admin/shards").await?;
                if form.json {
                    return output::json(&shards);
                }
                let row = |shard: &Shard| {
                    let Shard { shard, owner, epoch, head } = shard;
                    vec![shard.0.to_string(), owner.to_string(), epoch.0.to_string(), head.0.to_string()]
                };
                let rows: Vec<_> = shards.iter().map(row).collect();
                output::line(&output::table(&["SHARD", "NODE", "EPOCH", "EVENTS"], &rows));
                Ok(())
            }
            ShardCommand::Move(options) => {
                let path = format!("/v1/admin/cluster/shards/{}/move", options.shard);
                let to = named::member(&view(&link).await?, &options.to)?;
                let body = MoveShard { to: to.node };
                let what = format!("the move of shard {} to {to}", options.shard);
                request_change(&link, &path, &body, &options.wait, &what).await
            }
        }
    }
}

impl At<UpgradeCommand> {
    pub async fn run(self, data_dir: &Path) -> Result<(), Failure> {
        let (command, link) = self.connect(data_dir).await?;
        let view = view(&link).await?;
        match command {
            UpgradeCommand::Status(form) if form.json => output::json(&serde_json::json!({
                "version": view.version, "version_possible": view.version_possible, "members": view.members,
            })),
            UpgradeCommand::Status(_) => {
                let row = |member: &MemberView| {
                    let spoken = format!("{} to {}", member.version_min, member.version_max);
                    vec![member.node.to_string(), member.name.clone(), member.state.clone(), spoken]
                };
                output::line(&format!(
                    "format {} is in use; all members support {}",
                    view.version, view.version_possible
                ));
                let rows: Vec<_> = view.members.iter().map(row).collect();
                output::line(&output::table(&["NODE", "NAME", "STATE", "FORMATS"], &rows));
                Ok(())
            }
            UpgradeCommand::Finalize(form) => {
                let body = Finalize { version: view.version_possible };
                let done: WishView = link.post("/v1/admin/cluster/finalize", &body).await?;
                if form.json {
                    return output::json(&done);
                }
                output::line(&format!("format {} is now in use", body.version));
                Ok(())
            }
        }
    }
}
