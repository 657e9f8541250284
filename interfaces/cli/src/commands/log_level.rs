//! `hubbub log-level`: shows or changes which lines a running node writes to its log.

use std::path::Path;

use clap::Args;
use hubbub_api::admin::logs::{LogLevel as Shown, SetLogLevel};
use hubbub_base::{failure::Failure, output};

use super::target::NodeTarget;

const PATH: &str = "/v1/admin/log-level";

/// Options of `log-level`.
#[derive(Debug, Args)]
pub struct LogLevel {
    /// The new levels by module, such as `info,hubbub_actors=debug`. If omitted, the current levels are shown.
    #[arg(value_name = "FILTER")]
    pub filter: Option<String>,
    /// Go back to the levels that the node started with.
    #[arg(long, conflicts_with = "filter")]
    pub reset: bool,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
    /// Which node.
    #[command(flatten)]
    pub reach: NodeTarget,
}

impl LogLevel {
    /// Runs the command.
    ///
    /// # Errors
    /// No node is running there, the filter is invalid, or the caller lacks permission.
    pub async fn run(self, data_dir: &Path) -> Result<(), Failure> {
        let (link, _) = self.reach.running(data_dir, "start it with `hubbub serve`").await?;
        let levels: Shown = if self.filter.is_some() || self.reset {
            link.put(PATH, &SetLogLevel { filter: self.filter }).await?
        } else {
            link.get(PATH).await?
        };
        if self.json {
            return output::json(&levels);
        }
        output::line(&levels.filter);
        if levels.filter != levels.configured {
            output::to_stderr(&format!(
                "until it is restarted or reset (`hubbub log-level --reset`); it started with {}",
                levels.configured
            ));
        }
        Ok(())
    }
}
