//! `hubbub region`: shows which of two regions is active, and switches between them.
//!
//! These commands talk to the databases, since they are needed when no node serves.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use hubbub_base::{config::NodeConfig, failure::Failure, output};
use hubbub_operations::regions::{
    Observation, Regions,
    rejoin::{Rejoin, Rejoined},
    switch::{Switch, Switched},
};
use hubbub_storage::{PostgresUrl, StoreError, postgres::Server};
use serde_json::json;

pub(super) const EXAMPLES: &str = "Examples:
  hubbub region status
  hubbub region switch
  hubbub region switch --fenced
  hubbub region rejoin --pgdata /var/lib/postgresql/data";

/// Options of `region`.
#[derive(Debug, Args)]
pub struct Region {
    /// What to do.
    #[command(subcommand)]
    pub command: RegionCommand,
    /// Print JSON.
    #[arg(long, global = true)]
    pub json: bool,
}

/// What to do.
#[derive(Debug, Subcommand)]
pub enum RegionCommand {
    /// Show the databases of both regions, and what a disaster would cost now.
    Status,
    /// Make this region the active one. Nothing is lost if the other region's database can be reached.
    Switch {
        /// After a disaster: you have switched off the other region's database, or all of its nodes.
        #[arg(long)]
        fenced: bool,
        /// A shell command that promotes this region's standby, if Patroni or an operator manages it.
        #[arg(long, value_name = "COMMAND")]
        promote_command: Option<String>,
    },
    /// Make this region's database a standby of the active region's.
    Rejoin(How),
}

/// How a database becomes a standby.
#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
pub struct How {
    /// PostgreSQL's data directory on this machine. It is moved aside, and replaced by a copy.
    #[arg(long, value_name = "DIR")]
    pub pgdata: Option<PathBuf>,
    /// A shell command that does it, if Patroni or an operator manages the database.
    #[arg(long, value_name = "COMMAND")]
    pub command: Option<String>,
}

impl Region {
    /// Runs the command.
    ///
    /// # Errors
    /// A sentence with the remedy.
    pub async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        let Some(regions) = Regions::of(&config.cluster, &config.store)? else {
            let remedy = "set `cluster.region` and `cluster.other_region`, as docs/regions.md describes";
            return Err(Failure::Usage(format!("there is only one region: {remedy}")));
        };
        let (json, text) = match &self.command {
            RegionCommand::Status => status(&regions).await?,
            RegionCommand::Switch { fenced, promote_command } => {
                let switch = Switch { is_fenced: *fenced, promote_command: promote_command.as_deref(), data_dir };
                let switched = Box::pin(switch.run(&regions, &config.store)).await?;
                (json!(switched), switched_text(&regions.name, &switched))
            }
            RegionCommand::Rejoin(How { pgdata, command }) => {
                let by_command = Rejoin::Command(command.as_deref().unwrap_or_default());
                let rejoined =
                    Box::pin(pgdata.as_deref().map_or(by_command, Rejoin::Copy).run(&regions, &config.cluster))
                        .await?;
                (json!(rejoined), rejoined_text(&regions.name, &rejoined))
            }
        };
        if self.json {
            return output::json(&json);
        }
        output::line(&text);
        Ok(())
    }
}

async fn observe(url: &PostgresUrl) -> Result<Option<Observation>, Failure> {
    let Ok(mut server) = Server::connect(url).await else { return Ok(None) };
    match Observation::of(&mut server).await {
        Err(StoreError::Damaged(damage)) => Err(Failure::Damaged(format!("{url}: {damage}"))),
        observed => Ok(observed.ok()),
    }
}

async fn status(regions: &Regions) -> Result<(serde_json::Value, String), Failure> {
    let (own, other) = tokio::try_join!(observe(&regions.own), observe(&regions.other))?;
    let records = own.iter().chain(&other).filter_map(|seen| seen.active.as_ref());
    let active = records.max_by_key(|active| active.generation).map(|active| &active.region);
    let behind = match (&own, &other) {
        (Some(one), Some(two)) if one.is_standby != two.is_standby => {
            let (standby, primary) = if one.is_standby { (one, two) } else { (two, one) };
            Some(primary.events.saturating_sub(standby.events))
        }
        _ => None,
    };
    let role = |seen: &Option<Observation>| match seen {
        None => "unreachable",
        Some(seen) if seen.is_standby => "standby",
        Some(seen) if seen.is_read_only => "fenced",
        Some(_) => "primary",
    };
    let row = |region: &str, url: &PostgresUrl, seen: &Option<Observation>| {
        let events = seen.as_ref().map(|seen| seen.events.to_string());
        let until = seen.as_ref().and_then(|seen| seen.current_to).map(|at| at.to_string());
        vec![
            region.to_owned(),
            url.to_string(),
            role(seen).to_owned(),
            events.unwrap_or_default(),
            until.unwrap_or_default(),
        ]
    };
    let rows = [row(&regions.name, &regions.own, &own), row("(other)", &regions.other, &other)];
    let table = output::table(&["REGION", "DATABASE", "ROLE", "EVENTS", "CURRENT TO"], &rows);
    let cost = behind.map_or_else(
        || "no standby is known to follow it".to_owned(),
        |events| format!("the standby lacks {events} events"),
    );
    let text = format!("{}\nactive region: {}; {cost}", table.trim_end(), active.map_or("unknown", String::as_str));
    let json = json!({
        "region": regions.name, "active": active, "own": role(&own), "other": role(&other), "unreplicated_events": behind,
    });
    Ok((json, text))
}

fn switched_text(region: &str, switched: &Switched) -> String {
    let next = "Its nodes start serving now. Next, run `hubbub doctor` here, and `hubbub region rejoin` in the other region.";
    match switched {
        Switched::AlreadyActive => format!("`{region}` is the active region already."),
        Switched::Planned => format!("`{region}` is the active region, and nothing was lost.\n{next}"),
        Switched::Disaster { lost_events, complete_until } => {
            let until = complete_until.map_or_else(|| "the last replication".to_owned(), |at| at.to_string());
            format!(
                "`{region}` is the active region. What was acknowledged after {until} may be lost: at least {lost_events} \
                 events. Clients are told as after a restore.\n{next}"
            )
        }
    }
}

fn rejoined_text(region: &str, Rejoined { lost_events, kept_in }: &Rejoined) -> String {
    let lost = lost_events.map(|events| format!(" It had {events} events that the active region lacks."));
    let kept = kept_in.as_ref().map(|folder| format!(" Its old data is in {}.", folder.display()));
    format!("The database of `{region}` is a standby.{}{}", lost.unwrap_or_default(), kept.unwrap_or_default())
}
