//! `hubbub search`: shows the status of a running node's search index, or rebuilds it.

use std::path::Path;

use clap::{Args, Subcommand};
use hubbub_base::{failure::Failure, output};
use hubbub_search_service::SearchStatus;

use super::{form::Form, target::NodeTarget};

const PATH: &str = "/v1/admin/search";

/// The search index of a node.
#[derive(Debug, Args)]
pub struct Search {
    /// Which node.
    #[command(flatten)]
    pub reach: NodeTarget,
    /// What to do.
    #[command(subcommand)]
    pub command: SearchCommand,
}

/// What to do with the index.
#[derive(Debug, Subcommand)]
pub enum SearchCommand {
    /// Show how many messages are searchable, and how much remains to be indexed.
    Status(Form),
    /// Discard the index and rebuild it while the node keeps serving.
    Rebuild(Form),
}

impl Search {
    /// Runs the command.
    ///
    /// # Errors
    /// No node is running there, or the caller lacks permission.
    pub async fn run(self, data_dir: &Path) -> Result<(), Failure> {
        let (link, _) = self.reach.running(data_dir, "start it with `hubbub serve`").await?;
        let (status, form): (SearchStatus, Form) = match self.command {
            SearchCommand::Status(form) => (link.get(PATH).await?, form),
            SearchCommand::Rebuild(form) => {
                let status = link.post(&format!("{PATH}/rebuild"), &serde_json::json!({})).await?;
                if !form.json {
                    output::line("rebuilding the index; see `hubbub search status` for progress");
                    return Ok(());
                }
                (status, form)
            }
        };
        if form.json {
            return output::json(&status);
        }
        output::line(&status.described());
        Ok(())
    }
}
