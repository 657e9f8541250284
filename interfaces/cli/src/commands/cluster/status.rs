//! `hubbub status`: shows the cluster as a member sees it, or a standalone node.

use std::path::Path;

use clap::Args;
use hubbub_api::admin::nodes::ClusterView;
use hubbub_backup::status::BackupStatus;
use hubbub_base::{failure::Failure, output};
use serde::Deserialize;
use serde_json::json;

use super::view::{table, view};
use crate::{admin_link::AdminLink, commands::target::NodeTarget};

/// Options of `status`.
#[derive(Debug, Args)]
pub struct Status {
    /// Which node is asked.
    #[command(flatten)]
    pub reach: NodeTarget,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

/// The part of a node's settings that `status` shows.
#[derive(Debug, Deserialize)]
struct Settings {
    version: String,
    listen: String,
    store: String,
}

impl Status {
    /// Queries the node and prints its status.
    ///
    /// # Errors
    /// The documented failures.
    pub async fn run(self, data_dir: &Path) -> Result<(), Failure> {
        let link = self.reach.running(data_dir, "start it with `hubbub serve`").await?.0;
        let (view, backups) = tokio::join!(view(&link), link.get::<BackupStatus>("/v1/admin/backups"));
        // Nodes of earlier releases, and those that do not serve yet, have no backups to report.
        if let (Ok(backups), false) = (backups, self.json) {
            output::line(&backups.to_string());
        }
        match view {
            Ok(view) if self.json => output::json(&view),
            Ok(view) => {
                print_cluster(&view);
                Ok(())
            }
            // A standalone node responds with a conflict.
            Err(Failure::Conflict(_)) => print_single_node(&link, self.json).await,
            Err(failure) => Err(failure),
        }
    }
}

async fn print_single_node(link: &AdminLink, as_json: bool) -> Result<(), Failure> {
    let Settings { version, listen, store } = link.get("/v1/admin/settings").await?;
    if as_json {
        return output::json(&json!({
            "cluster": null, "members": [], "release": version, "listen": listen, "store": store,
        }));
    }
    output::line(&format!("standalone node: Hubbub {version}, listening on {listen}, using the store {store}"));
    Ok(())
}

fn pluralize(number: usize, one: &str, more: &str) -> String {
    format!("{number} {}", if number == 1 { one } else { more })
}

fn print_cluster(view: &ClusterView) {
    let leader = view.leader.map_or_else(|| "no leader".to_owned(), |leader| format!("leader: node {leader}"));
    output::line(&format!(
        "cluster {}: {}, {}, {leader}; {} shards, {} moving; format {}",
        view.cluster,
        pluralize(view.members.len(), "node", "nodes"),
        pluralize(view.voters.len(), "voter", "voters"),
        view.shards,
        view.moving,
        view.version
    ));
    if view.superseded {
        output::line("this node was removed, or another process is using its node number: stop one of them");
    } else if let Some(waits_for) = &view.waits_for {
        output::line(&format!("cluster changes are on hold: {waits_for}"));
    }
    output::line(&table(view));
}
