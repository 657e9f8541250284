//! `hubbub user export|erase`: one person's own data.

use std::path::PathBuf;

use clap::Args;
use hubbub_base::{failure::Failure, output};
use hubbub_protocol::rest::Erased;
use serde_json::json;

use super::find::find;
use crate::{admin_link::AdminLink, commands::export::download::to_zip_or_folder};

/// Options of `user export`.
#[derive(Debug, Args)]
pub struct ExportData {
    /// The account's name or id.
    pub name: String,
    /// A file name ending in `.zip`, or a new folder.
    #[arg(short, long, value_name = "FILE")]
    pub output: PathBuf,
}

/// Options of `user erase`.
#[derive(Debug, Args)]
pub struct Erase {
    /// The account's name or id.
    pub name: String,
    /// Delete its messages too. Otherwise they remain, attributed to "Former member".
    #[arg(long)]
    pub messages: bool,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

impl ExportData {
    pub(super) async fn run(self, link: &AdminLink) -> Result<(), Failure> {
        let path = format!("/v1/admin/users/{}/export", find(link, &self.name).await?.user.id);
        to_zip_or_folder(link, &path, &self.output).await
    }
}

impl Erase {
    pub(super) async fn run(self, link: &AdminLink) -> Result<(), Failure> {
        let path = format!("/v1/admin/users/{}/erase", find(link, &self.name).await?.user.id);
        let erased: Erased = link.post_and_wait(&path, &json!({"messages": self.messages})).await?;
        if self.json {
            return output::json(&erased);
        }
        output::line(&format!("{}: erased; {} messages deleted", self.name, erased.messages));
        erased.remains.iter().for_each(|what| output::to_stderr(&format!("remains: {what}")));
        Ok(())
    }
}
