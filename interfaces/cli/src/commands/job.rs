//! `hubbub job kinds|list|retry|cancel`: the background work of an installation.

use std::{path::Path, time::Duration};

use clap::{Args, Subcommand};
use hubbub_api::admin::jobs::JobKinds;
use hubbub_base::{config::NodeConfig, failure::Failure, output};
use hubbub_jobs::{JobInfo, JobState, KindStatus};
use hubbub_protocol::ids::EntryId;
use indicatif::HumanDuration;
use serde::Serialize;
use serde_json::json;

use super::{node_link::Access, paging, target::NodeTarget};
use crate::admin_link::AdminLink;

/// Shown below the command's help.
pub const EXAMPLES: &str = "\
Examples:
  hubbub job kinds                     what waits and what fails, for each kind
  hubbub job list --state given_up
  hubbub job retry --kind mail         send all mail now, after the mail server is back
  hubbub job cancel 0AXS751X00W7C";

const PATH: &str = "/v1/admin/jobs";

/// Background jobs, on a running or a stopped node.
#[derive(Debug, Args)]
pub struct Jobs {
    /// Which node.
    #[command(flatten)]
    pub reach: NodeTarget,
    /// Print JSON.
    #[arg(long, global = true)]
    pub json: bool,
    /// What to do.
    #[command(subcommand)]
    pub command: JobCommand,
}

/// What to do with jobs.
#[derive(Debug, Subcommand)]
pub enum JobCommand {
    /// Show waiting and failed jobs for each kind of background work.
    Kinds,
    /// List the stored jobs, oldest first.
    List(Filter),
    /// Run jobs now, including those that were given up.
    Retry(Selection),
    /// Delete jobs. Running attempts end within a few seconds.
    Cancel(Selection),
}

/// Which jobs to list.
#[derive(Debug, Args)]
pub struct Filter {
    /// Only those of this kind, such as `mail`.
    #[arg(long)]
    kind: Option<String>,
    /// Only those in this state: `scheduled`, `waiting`, `running`, `retrying` or `given_up`.
    #[arg(long, value_parser = state)]
    state: Option<JobState>,
}

/// Which jobs to change.
#[derive(Debug, Args)]
pub struct Selection {
    /// Their ids, from `hubbub job list`.
    #[arg(value_name = "ID", required_unless_present_any = ["kind", "state"], conflicts_with_all = ["kind", "state"])]
    ids: Vec<EntryId>,
    /// Without ids, select all jobs that match.
    #[command(flatten)]
    filter: Filter,
}

fn state(name: &str) -> Result<JobState, &'static str> {
    serde_json::from_value(json!(name.to_lowercase().replace(['-', ' '], "_")))
        .map_err(|_| "expected one of scheduled, waiting, running, retrying, given_up")
}

/// A variant as the API names it, or `-` for none.
fn name_of(variant: &impl Serialize) -> String {
    json!(variant).as_str().unwrap_or("-").to_owned()
}

impl Jobs {
    pub async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        let only_reads = matches!(self.command, JobCommand::Kinds | JobCommand::List(_));
        let node =
            self.reach.link_for(if only_reads { Access::Read } else { Access::Change }, data_dir, config).await?;
        let (link, json) = (&node.link, self.json);
        let done = match self.command {
            JobCommand::Kinds => show_kinds(link, json).await,
            JobCommand::List(filter) => list(link, &filter, json).await,
            JobCommand::Retry(selection) => change(link, selection, ("retry", "due now"), json).await,
            JobCommand::Cancel(selection) => change(link, selection, ("cancel", "cancelled"), json).await,
        };
        node.close(done).await
    }
}

async fn kinds(link: &AdminLink) -> Result<Vec<KindStatus>, Failure> {
    Ok(link.get::<JobKinds>("/v1/admin/job-kinds").await?.kinds)
}

async fn show_kinds(link: &AdminLink, json: bool) -> Result<(), Failure> {
    let kinds = kinds(link).await?;
    if json {
        return output::json(&kinds);
    }
    let row = |kind: KindStatus| {
        let oldest = (kind.waiting > 0).then(|| format!("{:#}", HumanDuration(Duration::from_secs(kind.oldest_s))));
        let counts = [kind.given_up, kind.done_total, kind.failed_total].map(|count| count.to_string());
        let start = [kind.kind, name_of(&kind.shape), kind.waiting.to_string(), oldest.unwrap_or_default()];
        start.into_iter().chain(counts).chain([kind.error.unwrap_or_default()]).collect()
    };
    let rows: Vec<Vec<String>> = kinds.into_iter().map(row).collect();
    output::line(&output::table(
        &["KIND", "SHAPE", "WAITING", "OLDEST", "GIVEN UP", "DONE", "FAILED", "ERROR"],
        &rows,
    ));
    Ok(())
}

async fn matching(link: &AdminLink, filter: &Filter) -> Result<Vec<JobInfo>, Failure> {
    let mut jobs: Vec<JobInfo> = paging::all(link, PATH).await?;
    if let Some(kind) = &filter.kind {
        jobs.retain(|job| job.kind == *kind);
        let known = if jobs.is_empty() { kinds(link).await? } else { Vec::new() };
        // A stopped node has registered no kinds, so it cannot tell a misspelt one.
        if known.iter().any(|one| one.shape.is_some()) && known.iter().all(|one| one.kind != *kind) {
            return Err(Failure::NotFound(format!("there is no job kind `{kind}`: see `hubbub job kinds`")));
        }
    }
    jobs.retain(|job| filter.state.is_none_or(|state| job.state == state));
    Ok(jobs)
}

async fn list(link: &AdminLink, filter: &Filter, json: bool) -> Result<(), Failure> {
    let jobs = matching(link, filter).await?;
    if json {
        return output::json(&jobs);
    }
    let row = |job: JobInfo| {
        let state = name_of(&job.state) + &job.node.map(|node| format!(" on node {node}")).unwrap_or_default();
        let (next, error) =
            (job.next_at.map(|at| at.to_string()).unwrap_or_default(), job.error.unwrap_or_default());
        vec![job.id.to_string(), job.kind, state, job.attempts.to_string(), next, error]
    };
    let rows: Vec<_> = jobs.into_iter().map(row).collect();
    output::line(&output::table(&["ID", "KIND", "STATE", "ATTEMPTS", "NEXT", "ERROR"], &rows));
    Ok(())
}

async fn change(
    link: &AdminLink,
    selection: Selection,
    (action, result): (&str, &str),
    json: bool,
) -> Result<(), Failure> {
    let (is_by_id, mut ids, mut changed) = (!selection.ids.is_empty(), selection.ids, Vec::<JobInfo>::new());
    if !is_by_id {
        // Periodic jobs are selected only if their kind is named.
        let jobs = matching(link, &selection.filter).await?.into_iter();
        ids.extend(jobs.filter(|job| !job.periodic || selection.filter.kind.is_some()).map(|job| job.id));
    }
    for id in ids {
        match link.post(&format!("{PATH}/{id}/{action}"), &json!({})).await {
            Ok(job) => changed.push(job),
            // It was done meanwhile.
            Err(Failure::NotFound(_)) if !is_by_id => {}
            Err(failure) => return Err(failure),
        }
    }
    if json {
        return output::json(&changed);
    }
    output::line(&match changed.len() {
        0 => "no stored job matches".to_owned(),
        1 => format!("1 job is {result}"),
        count => format!("{count} jobs are {result}"),
    });
    Ok(())
}
