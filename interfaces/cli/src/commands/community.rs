//! `hubbub community list|hand-over`: lists communities and transfers their ownership.

use std::path::Path;

use clap::{Args, Subcommand};
use hubbub_api::admin::communities::{NextOwner, OwnedCommunity};
use hubbub_base::{config::NodeConfig, failure::Failure, output};
use hubbub_protocol::{ids::CommunityId, names::folded, rest::Page};

use super::{node_link::Access, target::NodeTarget, user::find};
use crate::admin_link::AdminLink;

/// Communities fetched at once.
const PAGE: usize = 100;

/// Communities, on a running or a stopped node.
#[derive(Debug, Args)]
pub struct Community {
    /// Which node.
    #[command(flatten)]
    pub reach: NodeTarget,
    /// What to do.
    #[command(subcommand)]
    pub command: CommunityCommand,
}

/// What to do with communities.
#[derive(Debug, Subcommand)]
pub enum CommunityCommand {
    /// List the communities and their owners.
    List(List),
    /// Transfer a community to another owner.
    HandOver(HandOver),
}

/// Options of `community list`.
#[derive(Debug, Args)]
pub struct List {
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

/// Options of `community hand-over`.
#[derive(Debug, Args)]
pub struct HandOver {
    /// The community's name or id.
    pub community: String,
    /// The new owner, by name or id; added as a member if necessary.
    #[arg(long, value_name = "NAME")]
    pub to: String,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

impl Community {
    pub async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        let access = if matches!(self.command, CommunityCommand::List(_)) { Access::Read } else { Access::Change };
        let link = self.reach.link_for(access, data_dir, config).await?;
        let done = self.command.run(&link.link).await;
        link.close(done).await
    }
}

impl CommunityCommand {
    /// Runs the command over `link`.
    ///
    /// # Errors
    /// The documented failures.
    pub async fn run(self, link: &AdminLink) -> Result<(), Failure> {
        match self {
            Self::List(List { json }) => list(link, json).await,
            Self::HandOver(options) => hand_over(&options, link).await,
        }
    }
}

/// All communities, or only those called `name`.
async fn communities(link: &AdminLink, name: Option<&str>) -> Result<Vec<OwnedCommunity>, Failure> {
    let (mut found, mut cursor) = (Vec::new(), None::<String>);
    loop {
        let limit = PAGE.to_string();
        let parameters = [("limit", Some(limit.as_str())), ("name", name), ("cursor", cursor.as_deref())];
        let parameters: Vec<_> = parameters.into_iter().filter_map(|(key, value)| Some((key, value?))).collect();
        let query = serde_urlencoded::to_string(parameters).unwrap_or_default();
        let page: Page<OwnedCommunity> = link.get(&format!("/v1/admin/communities?{query}")).await?;
        found.extend(page.items);
        match page.next {
            Some(next) => cursor = Some(next),
            None => return Ok(found),
        }
    }
}

async fn list(link: &AdminLink, json: bool) -> Result<(), Failure> {
    let communities = communities(link, None).await?;
    if json {
        return output::json(&communities);
    }
    let row = |community: &OwnedCommunity| {
        vec![community.name.clone(), community.id.to_string(), community.owner.name.clone()]
    };
    let rows: Vec<_> = communities.iter().map(row).collect();
    output::line(&output::table(&["NAME", "ID", "OWNER"], &rows));
    Ok(())
}

/// Finds a community by exact name, by a unique case-insensitive match, or by id.
pub(super) async fn find_community(link: &AdminLink, text: &str) -> Result<CommunityId, Failure> {
    let mut found = communities(link, Some(text)).await?;
    if found.is_empty() && text.parse::<CommunityId>().is_err() {
        found = communities(link, None).await?;
        found.retain(|community| folded(&community.name) == folded(text));
    }
    match (found.as_slice(), text.parse()) {
        ([one], _) => Ok(one.id),
        ([], Ok(id)) => Ok(id),
        ([], Err(_)) => {
            Err(Failure::NotFound(format!("there is no community `{text}`: see `hubbub community list`")))
        }
        (many, _) => {
            let ids =
                many.iter().map(|one| format!("{} (owned by {})", one.id, one.owner.name)).collect::<Vec<_>>();
            Err(Failure::Usage(format!(
                "several communities are called `{text}`: specify one by its id: {}",
                ids.join(", ")
            )))
        }
    }
}

async fn hand_over(options: &HandOver, link: &AdminLink) -> Result<(), Failure> {
    let (id, next) = (find_community(link, &options.community).await?, find(link, &options.to).await?);
    let body = NextOwner { user: next.user.id.to_string() };
    let community: OwnedCommunity = link.put(&format!("/v1/admin/communities/{id}/owner"), &body).await?;
    if options.json {
        return output::json(&community);
    }
    output::line(&format!("{} is now owned by {}", community.name, community.owner.name));
    Ok(())
}
