//! Selects the member that a command queries.

use std::path::Path;

use clap::{Args, Subcommand};
use hubbub_base::failure::Failure;

use super::target::NodeTarget;
use crate::admin_link::AdminLink;

/// A command, and which member is asked.
#[derive(Debug, Args)]
pub struct At<C: Subcommand> {
    /// Which member is asked.
    #[command(flatten)]
    pub reach: NodeTarget,
    /// The command.
    #[command(subcommand)]
    pub command: C,
}

impl<C: Subcommand> At<C> {
    pub(super) async fn connect(self, data_dir: &Path) -> Result<(C, AdminLink), Failure> {
        let (link, _) = self.reach.running(data_dir, START).await?;
        Ok((self.command, link))
    }
}

/// What to do when no node runs.
const START: &str = "start a member with `hubbub serve`";
