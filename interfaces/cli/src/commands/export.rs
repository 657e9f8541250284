//! `hubbub export --community NAME -o FILE`: all that a community owns; and `hubbub export jsonl`: its archive alone.

pub(super) mod download;
pub mod outfile;

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use hubbub_base::{config::NodeConfig, failure::Failure};

use self::download::{to_file, to_zip_or_folder};
use super::{node_link::Access, target::NodeTarget};

/// Options of `export`, or the subcommand for archives.
#[derive(Debug, Args)]
#[command(subcommand_negates_reqs = true, arg_required_else_help = true)]
pub struct Export {
    /// The form for archives.
    #[command(subcommand)]
    pub command: Option<ExportCommand>,
    /// Name of the community.
    #[arg(long, value_name = "NAME", required = true)]
    pub community: Option<String>,
    /// A file name ending in `.zip`, or a new folder; `-` writes the zip file to standard output.
    #[arg(short, long, value_name = "FILE", required = true)]
    pub output: Option<PathBuf>,
    /// Leave out private rooms, settings and the audit log, so that the export can be made public.
    #[arg(long, conflicts_with = "conversations")]
    pub open_only: bool,
    /// Include the direct and group conversations that were imported with the community.
    #[arg(long)]
    pub conversations: bool,
    /// Which node.
    #[command(flatten)]
    pub reach: NodeTarget,
}

impl Export {
    pub async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        if let Some(command) = self.command {
            return command.run(data_dir, config).await;
        }
        let link = self.reach.link_for(Access::Read, data_dir, config).await?;
        let query = [
            ("community", self.community.unwrap_or_default()),
            ("open_only", self.open_only.to_string()),
            ("conversations", self.conversations.to_string()),
        ];
        let path = format!("/v1/admin/export/zip?{}", serde_urlencoded::to_string(query).unwrap_or_default());
        let done = to_zip_or_folder(&link.link, &path, &self.output.unwrap_or_default()).await;
        link.close(done).await
    }
}

/// Forms of archives.
#[derive(Debug, Subcommand)]
pub enum ExportCommand {
    /// JSON Lines: one message per line, ordered by time and id, followed by the thread titles.
    Jsonl(Jsonl),
}

/// Options of `export jsonl`.
#[derive(Debug, Args)]
pub struct Jsonl {
    /// Name of the community.
    #[arg(long, value_name = "NAME")]
    pub community: String,
    /// File to write instead of standard output (`-`). An existing file is replaced only once the export is complete; a
    /// device or pipe is written to directly.
    #[arg(short, long, value_name = "FILE")]
    pub output: Option<PathBuf>,
    /// Include private rooms, with the names of their members.
    #[arg(long)]
    pub private: bool,
    /// Which node.
    #[command(flatten)]
    pub reach: NodeTarget,
}

impl ExportCommand {
    /// Writes the archive.
    ///
    /// # Errors
    /// The documented failures.
    pub async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        let Self::Jsonl(options) = self;
        let link = options.reach.link_for(Access::Read, data_dir, config).await?;
        let private = if options.private { "true" } else { "false" };
        let query = [("community", options.community.as_str()), ("private", private)];
        let path = format!("/v1/admin/export?{}", serde_urlencoded::to_string(query).unwrap_or_default());
        let done = to_file(&link.link, &path, options.output.as_deref().unwrap_or(Path::new("-"))).await;
        link.close(done).await
    }
}
