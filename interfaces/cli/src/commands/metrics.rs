//! `hubbub metrics`: the metrics that a node exposes.

use clap::Subcommand;
use hubbub::metrics::reference;
use hubbub_base::output;

/// What to do with metrics.
#[derive(Debug, Clone, Copy, Subcommand)]
pub enum MetricsCommand {
    /// Print every metric with its type and meaning, as in docs/metrics.md.
    Reference,
}

impl MetricsCommand {
    /// Runs the command.
    pub fn run(self) {
        match self {
            Self::Reference => output::line(reference::markdown().trim_end()),
        }
    }
}
