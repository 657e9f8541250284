//! `hubbub top`: a live view of the cluster, redrawn every two seconds: nodes, shards, rates, queues, hot rooms.
//!
//! * [`sample`] queries a running node.
//! * [`picture`] computes rates from two samples (pure); this is what `--json` prints.
//! * [`words`] formats figures and tables.
//! * [`view`] holds the screen state and handles keys (pure).
//! * [`draw`] renders a view.
//! * [`screen`] drives the terminal.
//!
//! # Failure
//!
//! A failed sample leaves the last picture on the screen, with the error below it; sampling continues as usual.

mod draw;
mod picture;
mod sample;
mod screen;
mod view;
mod words;

use std::{io::IsTerminal, path::Path, time::Duration};

use clap::Args;
use hubbub_api::admin::hot::{HotBy, HotRooms};
use hubbub_base::{config::units, failure::Failure, output};

use self::{picture::Picture, sample::Sample};
use super::target::NodeTarget;
use crate::admin_link::AdminLink;

/// Shortest sampling interval: each sample queries every node.
const INTERVAL_MIN: Duration = Duration::from_millis(250);
/// Longest sampling interval: rates over longer periods say little about the present.
const INTERVAL_MAX: Duration = Duration::from_secs(60);

/// Options of `top`.
#[derive(Debug, Args)]
pub struct Top {
    /// Refresh interval, from 250ms to 1min.
    #[arg(long, default_value = "2s", value_name = "TIME")]
    pub interval: String,
    /// The metric to sort rooms by initially.
    #[arg(long, value_enum, default_value_t)]
    pub by: HotBy,
    /// Take two samples one interval apart, print the result and exit. Implied when there is no terminal.
    #[arg(long)]
    pub once: bool,
    /// Like `--once`, but print JSON.
    #[arg(long)]
    pub json: bool,
    /// Which node is asked.
    #[command(flatten)]
    pub reach: NodeTarget,
}

impl Top {
    fn interval(&self) -> Result<Duration, Failure> {
        let time = units::time(&self.interval).filter(|time| (INTERVAL_MIN..=INTERVAL_MAX).contains(time));
        time.ok_or_else(|| {
            Failure::Usage(format!("--interval `{}` is not a duration from `250ms` to `1min`", self.interval))
        })
    }

    /// Shows the cluster.
    ///
    /// # Errors
    /// The documented failures; once something is on screen, only terminal errors.
    pub async fn run(self, data_dir: &Path) -> Result<(), Failure> {
        let interval = self.interval()?;
        let (link, _) = self.reach.running(data_dir, "start it with `hubbub serve`").await?;
        if self.once || self.json || !std::io::stdout().is_terminal() {
            return once(&link, interval, self.by, self.json).await;
        }
        screen::show(&link, interval, self.by).await
    }
}

/// The hot rooms as text, for `room hot`.
#[must_use]
pub fn hot_rooms(hot: &HotRooms) -> String {
    words::rooms(hot)
}

async fn once(link: &AdminLink, interval: Duration, by: HotBy, json: bool) -> Result<(), Failure> {
    let before = Sample::take(link, by).await?;
    tokio::time::sleep(interval).await;
    let picture = Picture::of(Some(&before), &Sample::take(link, by).await?);
    if json {
        return output::json(&picture);
    }
    output::line(&words::page(&picture));
    Ok(())
}
