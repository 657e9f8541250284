//! `hubbub region`: shows which of two regions is active, and switches between them.
//!
//! These commands talk to the databases, since they are needed when no node serves.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use hubbub_base::{config::NodeConfig, failure::Failure, output};
use hubbub_operations::regions::{
    Database, Regions, Survey, most_advanced,
    rejoin::{Rejoin, Rejoined},
    switch::{Loss, Outcome, Switch, Switched},
};
use serde_json::json;

pub(super) const EXAMPLES: &str = "Examples:
  hubbub region status
  hubbub region switch
  hubbub region switch --fenced
  hubbub region rejoin --pgdata /var/lib/postgresql/15/main";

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
    /// Show each database server of both regions, whether it follows, and what a disaster would cost now.
    Status,
    /// Make this region the active one. Nothing is lost if the other region's database can be reached.
    Switch {
        /// After a disaster: you have switched off the other region's database, or all of its nodes.
        #[arg(long)]
        fenced: bool,
        /// Go on although a server of this region that cannot be asked may have more than the others.
        #[arg(long, requires = "fenced")]
        skip_unreachable: bool,
        /// A shell command that promotes this region's standby, if Patroni or an operator manages it. The variables
        /// STANDBY_HOST and STANDBY_PORT name the most advanced one.
        #[arg(long, value_name = "COMMAND")]
        promote_command: Option<String>,
    },
    /// Make a database server of this region follow the active primary, and wait until it has caught up.
    Rejoin(How),
}

/// How a database becomes a standby.
#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
pub struct How {
    /// PostgreSQL's data directory on this machine. Unless its server follows, it is moved aside and replaced by
    /// a copy.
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
            RegionCommand::Switch { fenced, skip_unreachable, promote_command } => {
                let switch = Switch {
                    is_fenced: *fenced,
                    skips_unreachable: *skip_unreachable,
                    promote_command: promote_command.as_deref(),
                    data_dir,
                };
                let switched = Box::pin(switch.run(&regions, &config.store)).await?;
                (json!(switched), switched_text(&regions.name, &switched))
            }
            RegionCommand::Rejoin(How { pgdata, command }) => {
                let by_command = Rejoin::Command(command.as_deref().unwrap_or_default());
                let rejoined = Box::pin(pgdata.as_deref().map_or(by_command, Rejoin::Copy).run(&regions)).await?;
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

async fn status(regions: &Regions) -> Result<(serde_json::Value, String), Failure> {
    let survey = Survey::take(regions).await;
    survey.check_records()?;
    let records = survey.all().filter_map(|database| database.seen()?.active.as_ref());
    let active = records.max_by_key(|active| active.generation).map(|active| &active.region);
    let (mut rows, mut servers, mut troubles) = (Vec::new(), Vec::new(), Vec::new());
    for database in survey.all() {
        let (is_own, seen, trouble) = (survey.is_own(database), database.seen(), survey.trouble(database));
        let (events, current_to) = (seen.map(|seen| seen.events), seen.and_then(|seen| seen.current_to));
        let is_primary = trouble.is_none() && seen.is_some_and(|seen| !seen.is_standby);
        let follows = (survey.primary().is_some() && !is_primary).then_some(trouble.is_none());
        rows.push(vec![
            if is_own { regions.name.clone() } else { "(other)".to_owned() },
            database.to_string(),
            database.role().to_owned(),
            events.map(|events| events.to_string()).unwrap_or_default(),
            current_to.map(|at| at.to_string()).unwrap_or_default(),
            follows.map_or("", |follows| if follows { "yes" } else { "no" }).to_owned(),
        ]);
        servers.push(json!({
            "database": database.to_string(), "own": is_own, "role": database.role(), "events": events,
            "current_to": current_to, "follows": follows, "trouble": trouble,
        }));
        troubles.extend(trouble);
    }
    let table = output::table(&["REGION", "DATABASE", "ROLE", "EVENTS", "CURRENT TO", "FOLLOWS"], &rows);
    let cost = survey.lag.events.map_or_else(
        || "no standby is known to follow it, so what a disaster would lose is unknown".to_owned(),
        |events| format!("the standby lacks {events} events"),
    );
    if !troubles.is_empty() && survey.primary().is_some() {
        troubles.push("Start each such server, or run `hubbub region rejoin` for it.".to_owned());
    }
    let summary = format!("active region: {}; {cost}", active.map_or("unknown", String::as_str));
    let text = [vec![table.trim_end().to_owned(), summary], troubles].concat().join("\n");
    let role = |region: &[Database]| most_advanced(region).map_or("unreachable", |(database, _)| database.role());
    let json = json!({
        "region": regions.name, "active": active, "own": role(&survey.own), "other": role(&survey.other),
        "unreplicated_events": survey.lag.events, "servers": servers,
    });
    Ok((json, text))
}

fn to_rejoin(servers: &[String]) -> impl Iterator<Item = String> {
    servers.iter().map(|server| format!("{server} does not follow: run `hubbub region rejoin` for it."))
}

fn switched_text(region: &str, Switched { outcome, primary, unreachable, not_following }: &Switched) -> String {
    let next = format!(
        "Its nodes start serving now, on {primary}. Next, run `hubbub doctor` here, and `hubbub region rejoin` \
         for each database of the other region."
    );
    let mut risk = "";
    let mut lines = vec![match outcome {
        Outcome::AlreadyActive => format!("`{region}` is the active region already."),
        Outcome::Planned => format!("`{region}` is the active region, and nothing was lost.\n{next}"),
        Outcome::Disaster { lost_events, loss, complete_until } => {
            risk = ", and may have some of what is lost";
            let until = complete_until.map_or_else(|| "the last replication".to_owned(), |at| at.to_string());
            let count = match (loss, lost_events) {
                (Loss::Counted, _) => format!("{lost_events} events"),
                (Loss::Unknown, 0) => "the number of events is unknown".to_owned(),
                (Loss::Unknown, _) => format!("at least {lost_events} events, and the full number is unknown"),
            };
            format!(
                "`{region}` is the active region. What was acknowledged after {until} may be lost: {count}. \
                 Clients are told as after a restore.\n{next}"
            )
        }
    }];
    lines.extend(
        unreachable
            .iter()
            .map(|server| format!("{server} is unreachable{risk}: start it, and see `hubbub region status`.")),
    );
    lines.extend(to_rejoin(not_following));
    lines.join("\n")
}

fn rejoined_text(region: &str, Rejoined { lost_events, kept_in, following, not_following }: &Rejoined) -> String {
    let follows = |server: &String| format!("{server} in `{region}` is a standby that streams and has caught up.");
    let mut lines: Vec<String> = following.iter().map(follows).collect();
    match lost_events {
        Some(events) => lines.push(format!("It had {events} events that the active region lacks.")),
        None if kept_in.is_some() => {
            lines.push("Whether it had events that the primary lacks is unknown.".to_owned())
        }
        None => {}
    }
    lines.extend(kept_in.iter().map(|folder| format!("Its old data is in {}.", folder.display())));
    lines.extend(to_rejoin(not_following));
    lines.join("\n")
}
