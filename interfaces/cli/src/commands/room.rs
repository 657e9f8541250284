//! `hubbub room`: where a room is, which rooms cost most, and who may do what in one.

mod named;

use std::path::Path;

use clap::{Args, Subcommand};
use hubbub_api::admin::{
    Place,
    hot::{HotBy, HotRooms},
};
use hubbub_base::{failure::Failure, output};
use hubbub_protocol::rest::{Explained, RightDecision};

use super::{at::At, user::find};
use crate::admin_link::AdminLink;

/// What to ask of rooms.
#[derive(Debug, Subcommand)]
pub enum RoomCommand {
    /// Show which shard a room is in, and which node owns that shard.
    Where(Where),
    /// List the busiest rooms in the cluster, highest load first.
    Hot(Hot),
    /// Show a user's permissions in a room, and the rule that decides each one.
    Explain(Explain),
}

/// Options of `room where`.
#[derive(Debug, Args)]
pub struct Where {
    /// The room: its name, such as `#general`, or its id.
    pub room: String,
    /// Search only the community with this name.
    #[arg(long, value_name = "NAME")]
    pub community: Option<String>,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

/// Options of `room hot`.
#[derive(Debug, Args)]
pub struct Hot {
    /// The metric to sort by.
    #[arg(long, value_enum, default_value_t)]
    pub by: HotBy,
    /// How many, 1 to 100.
    #[arg(long, default_value_t = 20, value_name = "NUMBER")]
    pub limit: u8,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

/// Options of `room explain`.
#[derive(Debug, Args)]
pub struct Explain {
    /// The room: its name, such as `#general`, or its id.
    pub room: String,
    /// The user, by name or id.
    pub user: String,
    /// Search only the community with this name.
    #[arg(long, value_name = "NAME")]
    pub community: Option<String>,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

async fn explain(link: &AdminLink, options: &Explain) -> Result<(), Failure> {
    let room = named::room(link, &options.room, options.community.as_deref()).await?;
    let user = find(link, &options.user).await?.user;
    let explained: Explained = link.get(&format!("/v1/admin/rooms/{}/permissions/{}", room.id, user.id)).await?;
    if options.json {
        return output::json(&explained);
    }
    let row = |decision: &RightDecision| {
        vec![decision.right.clone(), if decision.allowed { "yes" } else { "no" }.to_owned(), decision.reason()]
    };
    output::line(&output::table(
        &["PERMISSION", "ALLOWED", "DECIDED BY"],
        &explained.decisions.iter().map(row).collect::<Vec<_>>(),
    ));
    Ok(())
}

impl At<RoomCommand> {
    pub async fn run(self, data_dir: &Path) -> Result<(), Failure> {
        let (command, link) = self.connect(data_dir).await?;
        let (room, json) = match command {
            RoomCommand::Where(Where { room, community, json }) => {
                (named::room(&link, &room, community.as_deref()).await?, json)
            }
            RoomCommand::Explain(options) => return explain(&link, &options).await,
            RoomCommand::Hot(Hot { by, limit, json }) => {
                let path = format!("/v1/admin/rooms/hot?by={}&limit={limit}", by.name());
                let hot: HotRooms = link.get(&path).await?;
                if json {
                    return output::json(&hot);
                }
                output::line(&super::top::hot_rooms(&hot));
                return Ok(());
            }
        };
        let place: Place = link.get(&format!("/v1/admin/rooms/{}/where", room.id)).await?;
        if json {
            return output::json(&place);
        }
        output::line(&format!("room {room} is in shard {}, owned by node {}", place.shard.0, place.owner));
        Ok(())
    }
}
