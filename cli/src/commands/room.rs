//! `hubbub room`: where a room is, and which rooms cost most.

mod named;

use std::path::Path;

use clap::{Args, Subcommand};
use hubbub::{
    failure::Failure,
    http::{
        admin::Place,
        admin_hot::{HotBy, HotRooms},
    },
    output,
};

use super::at::At;

/// What to ask of rooms.
#[derive(Debug, Subcommand)]
pub enum RoomCommand {
    /// Say which shard a room is in, and which node orders it.
    Where(Where),
    /// List the rooms that cost the cluster most, the dearest first.
    Hot(Hot),
}

/// Options of `room where`.
#[derive(Debug, Args)]
pub struct Where {
    /// The room: its name, such as `#general`, or its id.
    pub room: String,
    /// Look in the community of this name alone.
    #[arg(long, value_name = "NAME")]
    pub community: Option<String>,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

/// Options of `room hot`.
#[derive(Debug, Args)]
pub struct Hot {
    /// By what they are compared.
    #[arg(long, value_enum, default_value_t)]
    pub by: HotBy,
    /// How many, 1 to 100.
    #[arg(long, default_value_t = 20, value_name = "NUMBER")]
    pub limit: u8,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

impl At<RoomCommand> {
    /// Runs the command.
    ///
    /// # Errors
    /// The documented failures.
    pub async fn run(self, data_dir: &Path) -> Result<(), Failure> {
        let (command, link) = self.connect(data_dir).await?;
        let (room, json) = match command {
            RoomCommand::Where(Where { room, community, json }) => {
                (named::room(&link, &room, community.as_deref()).await?, json)
            }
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
        output::line(&format!("room {room} is in shard {}, which node {} orders", place.shard.0, place.owner));
        Ok(())
    }
}
