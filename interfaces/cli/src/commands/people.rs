//! `hubbub people list|links|claim|unclaim|remove`: the people who came with an import.

use std::path::Path;

use clap::{Args, Subcommand};
use hubbub_base::{config::NodeConfig, failure::Failure, output};
use hubbub_protocol::{
    ids::UserId,
    rest::{ClaimLink, ImportedPerson, NewClaimLinks, Page},
};
use serde_json::{Value, json};

use super::{community::find_community, node_link::Access, paging, target::NodeTarget, user};
use crate::admin_link::AdminLink;

pub(super) const EXAMPLES: &str = "\
Examples:
  hubbub people list --community Lab
  hubbub people links --community Lab --address https://chat.example
  hubbub people claim --community Lab ana.old --by ana
  hubbub people remove --community Lab bob --name --messages";

/// Imported people, on a running or a stopped node.
#[derive(Debug, Args)]
pub struct People {
    /// The community's name or id.
    #[arg(long, value_name = "NAME", global = true)]
    pub community: Option<String>,
    /// Print JSON.
    #[arg(long, global = true)]
    pub json: bool,
    /// Which node.
    #[command(flatten)]
    pub reach: NodeTarget,
    /// What to do.
    #[command(subcommand)]
    pub command: PeopleCommand,
}

/// What to do with imported people.
#[derive(Debug, Subcommand)]
pub enum PeopleCommand {
    /// List imported people, and who has claimed them.
    List,
    /// Create personal claim links, valid for 30 days, and print them as CSV. Earlier links for the same people stop
    /// working.
    Links {
        /// One person. By default, all unclaimed people except bots and deactivated accounts.
        person: Option<String>,
        /// The node's public URL, used as the prefix of each link.
        #[arg(long, value_name = "URL", default_value = "")]
        address: String,
    },
    /// Assign a person's history to a member.
    Claim {
        /// The person's name in the export, or their id.
        person: String,
        /// The member's name or id.
        #[arg(long, value_name = "NAME")]
        by: String,
    },
    /// Undo a claim.
    Unclaim {
        /// The person's name in the export, or their id.
        person: String,
    },
    /// Remove the name or the messages of a person who is not joining. This cannot be undone.
    #[command(group = clap::ArgGroup::new("what").required(true).multiple(true))]
    Remove {
        /// The person's name in the export, or their id.
        person: String,
        /// Remove their name, email address and picture.
        #[arg(long, group = "what")]
        name: bool,
        /// Delete their messages.
        #[arg(long, group = "what")]
        messages: bool,
    },
}

/// A field of a CSV file. A spreadsheet would run one that begins like a formula.
fn csv_field(text: &str) -> String {
    let guard = if text.starts_with(['=', '+', '-', '@', '\t']) { "'" } else { "" };
    format!("\"{guard}{}\"", text.replace('"', "\"\""))
}

async fn find_person(link: &AdminLink, base: &str, name: &str) -> Result<UserId, Failure> {
    let query = serde_urlencoded::to_string([("q", name)]).unwrap_or_default();
    let alike: Vec<ImportedPerson> = paging::all(link, &format!("{base}/people?{query}")).await?;
    let named =
        alike.iter().find(|person| person.name == name).map(|person| person.user.id).or_else(|| name.parse().ok());
    named.ok_or_else(|| Failure::NotFound(format!("nobody was imported as `{name}`: see `hubbub people list`")))
}

impl People {
    pub async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        let community = self
            .community
            .clone()
            .ok_or_else(|| Failure::Usage("specify the community with --community".to_owned()))?;
        let access = if matches!(self.command, PeopleCommand::List) { Access::Read } else { Access::Change };
        let link = self.reach.link_for(access, data_dir, config).await?;
        let done = self.run_over(&link.link, &community).await;
        link.close(done).await
    }

    async fn run_over(&self, link: &AdminLink, community: &str) -> Result<(), Failure> {
        let base = format!("/v1/admin/communities/{}", find_community(link, community).await?);
        let (person, step, body, done) = match &self.command {
            PeopleCommand::List => return self.list(link, &base).await,
            PeopleCommand::Links { person, address } => {
                return self.links(link, &base, person.as_deref(), address).await;
            }
            PeopleCommand::Claim { person, by } => {
                (person, "claim", json!({"user": user::find(link, by).await?.user.id}), format!("claimed by {by}"))
            }
            PeopleCommand::Unclaim { person } => (person, "unclaim", json!({}), "no longer claimed".to_owned()),
            PeopleCommand::Remove { person, name, messages } => {
                (person, "remove", json!({"name": name, "messages": messages}), "removed".to_owned())
            }
        };
        let answer: Value = link
            .post_and_wait(&format!("{base}/people/{}/{step}", find_person(link, &base, person).await?), &body)
            .await?;
        if self.json {
            return output::json(&answer);
        }
        let deleted = answer["messages"].as_u64().map(|count| format!("; {count} messages deleted"));
        output::line(&format!("{person}: {done}{}", deleted.unwrap_or_default()));
        Ok(())
    }

    async fn list(&self, link: &AdminLink, base: &str) -> Result<(), Failure> {
        let people: Vec<ImportedPerson> = paging::all(link, &format!("{base}/people")).await?;
        if self.json {
            return output::json(&people);
        }
        let row = |person: ImportedPerson| {
            let note = if person.user.bot {
                "(a bot)"
            } else if person.disabled {
                "(deactivated)"
            } else {
                ""
            };
            let claimant = person.claimed_by.map_or_else(|| note.to_owned(), |user| user.name);
            vec![
                person.user.id.to_string(),
                person.name,
                person.user.display,
                person.email.unwrap_or_default(),
                claimant,
            ]
        };
        output::line(&output::table(
            &["ID", "NAME", "DISPLAY", "EMAIL", "CLAIMED BY"],
            &people.into_iter().map(row).collect::<Vec<_>>(),
        ));
        Ok(())
    }

    async fn links(
        &self,
        link: &AdminLink,
        base: &str,
        person: Option<&str>,
        address: &str,
    ) -> Result<(), Failure> {
        let (mut request, mut links) = (NewClaimLinks::default(), Vec::new());
        if let Some(name) = person {
            request.person = Some(find_person(link, base, name).await?);
        }
        loop {
            let page: Page<ClaimLink> = link.post(&format!("{base}/claim-links"), &request).await?;
            links.extend(page.items);
            request.cursor = page.next;
            if request.cursor.is_none() {
                break;
            }
        }
        if self.json {
            return output::json(&links);
        }
        output::line("name,display,email,link");
        for ClaimLink { person, path, .. } in links {
            let fields = [
                person.name,
                person.user.display,
                person.email.unwrap_or_default(),
                format!("{}{path}", address.trim_end_matches('/')),
            ];
            output::line(&fields.map(|field| csv_field(&field)).join(","));
        }
        Ok(())
    }
}
