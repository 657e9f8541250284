//! `hubbub drill`: sends messages through every node, and compares the result with a ledger.
//!
//! The node creates and removes the drill's community (`hubbub_app::drill`), so cleanup does not depend on this
//! process. `script.rs` has the order of the checks.

mod access;
mod endpoint;
mod error;
mod files;
mod ledger;
mod logs;
mod monitor;
mod moves;
mod pinned;
mod report;
mod run;
mod script;
mod search;
mod socket;
mod talker;

use std::{
    io::{self, IsTerminal},
    path::Path,
    time::Duration,
};

use clap::Args;
use hubbub_app::drill::shapes::{BeginDrill, DURATION_MAX, Drill, DrillCluster, DrillStep};
use hubbub_base::{
    config::{PartialConfig, units},
    failure::Failure,
    output,
};
use tokio_util::sync::CancellationToken;

use self::{
    error::with_retries,
    report::{Check, Findings},
    run::Run,
    script::Script,
};
use super::{
    backup::{self, Sealing},
    interrupted::interrupted,
    target::{NodeTarget, parse_url},
};
use crate::admin_link::AdminLink;

/// Shown below the command's help.
pub const EXAMPLES: &str = "\
Examples:
  hubbub drill --data-dir /var/lib/hubbub       exit code 0 only for a pass
  hubbub drill --disrupt --restore
  hubbub drill --watch                          break things by hand, then press Ctrl-C";

/// With the comparison and the removal, that makes about a minute.
const DURATION: Duration = Duration::from_secs(50);

/// Options of `drill`.
#[derive(Debug, Args)]
pub struct DrillOptions {
    /// Also drain each node in turn and hand over the leadership. Members' messages may wait for a moment.
    #[arg(long)]
    pub disrupt: bool,
    /// Disrupt without asking.
    #[arg(long, short)]
    pub yes: bool,
    /// Keep talking until Ctrl-C while you break things by hand, and report each pause.
    #[arg(long)]
    pub watch: bool,
    /// Also restore the newest backup into a scratch folder, and compare it with what was backed up.
    #[arg(long, conflicts_with = "url")]
    pub restore: bool,
    /// The backup's passphrase, if it is not the configured one.
    #[command(flatten)]
    pub sealing: Sealing,
    /// How long to talk at least, up to 1h. The default is 50s, and 1h with --watch.
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub duration: Option<Duration>,
    /// Where a node, by name or number, is reached if not at its `listen.public`. May be repeated.
    #[arg(long, value_name = "NODE=URL", value_parser = node_url)]
    pub node: Vec<(String, String)>,
    /// Print the verdict as JSON.
    #[arg(long)]
    pub json: bool,
    /// The node that prepares the drill.
    #[command(flatten)]
    pub target: NodeTarget,
}

fn duration(text: &str) -> Result<Duration, String> {
    let time = units::time(text).filter(|time| *time <= DURATION_MAX);
    time.ok_or_else(|| "expected a time of up to 1h, such as 10s or 5min".to_owned())
}

fn node_url(text: &str) -> Result<(String, String), String> {
    let (node, url) = text.split_once('=').ok_or("expected a node and its URL, such as 2=http://10.0.0.2:8080")?;
    Ok((node.to_owned(), parse_url(url)?))
}

fn confirm_disruption() -> Result<(), Failure> {
    if !io::stdin().is_terminal() {
        return Err(Failure::Usage("--disrupt asks first, and there is no terminal: add --yes".to_owned()));
    }
    output::to_stderr(
        "This drains each node in turn and hands over the leadership. Members stay connected, but their messages \
         may wait for a moment. Go on? [y/N]",
    );
    let mut answer = String::new();
    if io::stdin().read_line(&mut answer).is_ok() && ["y", "yes"].contains(&answer.trim().to_lowercase().as_str()) {
        return Ok(());
    }
    Err(Failure::Failed("cancelled: nothing was changed".to_owned()))
}

fn no_verdict() -> Failure {
    Failure::Failed("interrupted: there is no verdict".to_owned())
}

impl DrillOptions {
    /// Runs the drill and prints the verdict.
    ///
    /// # Errors
    /// [`Failure::Unwell`] for a finding; another failure if the drill could not begin or was interrupted.
    pub async fn run(self, data_dir: &Path, config: impl FnOnce() -> PartialConfig) -> Result<(), Failure> {
        let (link, _) = self.target.running(data_dir, "start it with `hubbub serve`").await?;
        if self.disrupt && !self.yes {
            confirm_disruption()?;
        }
        let findings = Findings::default();
        if self.restore {
            output::to_stderr("restoring the newest backup into a scratch folder");
            let config = config().finish()?;
            tokio::select! {
                biased;
                restored = Box::pin(backup::verify_newest(&self.sealing, data_dir, &config)) => {
                    findings.conclude(Check::Restore, restored.map_err(|failure| failure.to_string()));
                }
                () = interrupted() => return Err(no_verdict()),
            }
        }
        let stop = CancellationToken::new();
        let signals = async {
            interrupted().await;
            stop.cancel();
            interrupted().await;
        };
        let is_complete = tokio::select! {
            biased;
            () = signals => {
                let message = "interrupted: the nodes remove what the drill has made within a minute";
                return Err(Failure::Failed(message.to_owned()));
            }
            done = Box::pin(self.carry_out(&link, &findings, &stop)) => done?,
        };
        let report = findings.report(is_complete);
        if self.json {
            output::json(&report)?;
        } else {
            output::line(&report.render());
        }
        match (findings.has_failed(), is_complete) {
            (true, _) => Err(Failure::Unwell("the drill has failed".to_owned())),
            (false, false) => Err(no_verdict()),
            (false, true) => Ok(()),
        }
    }

    /// Returns whether the script ran to its end.
    async fn carry_out(
        &self,
        link: &AdminLink,
        findings: &Findings,
        stop: &CancellationToken,
    ) -> Result<bool, Failure> {
        output::to_stderr("making a hidden community");
        let begun = link.post::<Drill>("/v1/admin/drills", &BeginDrill { disrupt: self.disrupt }).await;
        let drill = begun.map_err(|failure| match failure {
            Failure::NotFound(_) => Failure::NotFound(format!("{link} has no drills: upgrade it")),
            other => other,
        })?;
        let nodes = endpoint::reach_all(&drill.nodes, self.target.url.as_deref(), &self.node, findings).await;
        let run = Run::new(drill, nodes, findings);
        let duration = self.duration.unwrap_or(if self.watch { DURATION_MAX } else { DURATION });
        // Nothing is disrupted after a finding.
        let is_sound = run.drill.history.iter().chain(&run.drill.uploads).all(|sample| sample.remedy.is_none());
        let script = Script { duration, disrupt: self.disrupt && is_sound, watch: self.watch };
        let is_complete = !run.nodes.is_empty() && Box::pin(script.play(&run, stop)).await;
        findings.add_sample(Check::Storage, run.drill.history.as_ref());
        findings.add_sample(Check::Files, run.drill.uploads.as_ref());
        run.progress("removing what the drill has made");
        let removed = end(&run, link, is_complete && !findings.has_failed()).await;
        findings.conclude(
            Check::Cleanup,
            removed.map(|()| "the community, its files and accounts are removed".to_owned()),
        );
        Ok(is_complete)
    }
}

/// Ends the drill through any node, since that of `link` may be gone by now.
async fn end(run: &Run<'_>, link: &AdminLink, passed: bool) -> Result<(), String> {
    let step = DrillStep::End { passed };
    if run.nodes.is_empty() {
        let ended = link.post::<DrillCluster>(&run.steps_path(), &step).await;
        return ended.map(drop).map_err(|failure| failure.to_string());
    }
    match with_retries(|| run.step(step)).await {
        Err(error) if !error.is_denial() => Err(error.to_string()),
        // The key expires with the drill, so an earlier attempt or the nodes have already removed it.
        _ => Ok(()),
    }
}
