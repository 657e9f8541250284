//! `hubbub file list|remove-unused|scan|remove`: the uploaded files of an installation.

use std::path::Path;

use axum::{
    body::{Body, to_bytes},
    http::Method,
};
use clap::{Args, Subcommand};
use hubbub_api::admin::files::ScannedFile;
use hubbub_base::{
    config::{NodeConfig, units},
    failure::Failure,
    output,
};
use hubbub_media::files::sweeping::{RemoveUnused, RemovedFiles};
use hubbub_protocol::{attachment::FileState, ids::FileId, rest};
use indicatif::HumanBytes;
use serde::{Serialize, de::DeserializeOwned};
use serde_json::json;

use super::{bar::Bar, node_link::Access, paging, target::NodeTarget};
use crate::admin_link::AdminLink;

/// Shown below the command's help.
pub const EXAMPLES: &str = "\
Examples:
  hubbub file list --state quarantined
  hubbub file remove-unused --older-than 1h --dry-run
  hubbub file scan                              scan all files again, after new signatures have come";

const PATH: &str = "/v1/admin/files";

/// Uploaded files, on a running or a stopped node.
#[derive(Debug, Args)]
pub struct Files {
    /// Which node.
    #[command(flatten)]
    pub reach: NodeTarget,
    /// Print JSON.
    #[arg(long, global = true)]
    pub json: bool,
    /// What to do.
    #[command(subcommand)]
    pub command: FileCommand,
}

/// What to do with files.
#[derive(Debug, Subcommand)]
pub enum FileCommand {
    /// List the files, oldest first.
    List {
        /// Only those in this state, such as `quarantined` or `rejected`.
        #[arg(long, value_parser = state)]
        state: Option<FileState>,
        /// Only those that the file storage should have and does not.
        #[arg(long)]
        missing: bool,
    },
    /// Remove files that are not used in any message or as a picture. Nodes do this every hour.
    RemoveUnused {
        /// How long they must have been unused, such as `1h` or `0`; by default `files.unused_for`.
        #[arg(long, value_name = "TIME", value_parser = seconds)]
        older_than: Option<u32>,
        /// Also remove content that the store has no record of. Never use this if two installations share file storage.
        #[arg(long)]
        unknown: bool,
        /// Only count them.
        #[arg(long)]
        dry_run: bool,
    },
    /// Rescan files for viruses; infected files are removed from their messages.
    Scan {
        /// The file ids; by default all ready files.
        #[arg(value_name = "ID")]
        ids: Vec<FileId>,
    },
    /// Delete a file and remove it from its messages.
    Remove {
        /// Its id.
        id: FileId,
    },
}

fn state(name: &str) -> Result<FileState, String> {
    FileState::from_name(name)
        .ok_or_else(|| format!("expected one of {}", FileState::ALL.map(FileState::as_str).join(", ")))
}

fn seconds(text: &str) -> Result<u32, &'static str> {
    units::time(text)
        .and_then(|time| time.as_secs().try_into().ok())
        .ok_or("expected a duration such as 0, 30min, 2h or 7d")
}

impl Files {
    pub async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        let access = if matches!(self.command, FileCommand::List { .. }) { Access::Read } else { Access::Change };
        let node = self.reach.link_for(access, data_dir, config).await?;
        let done = match self.command {
            FileCommand::List { state, missing } => list(&node.link, state, missing, self.json).await,
            FileCommand::RemoveUnused { older_than, unknown, dry_run } => {
                remove_unused(&node.link, RemoveUnused { older_than_s: older_than, unknown, dry_run }, self.json)
                    .await
            }
            FileCommand::Scan { ids } => scan(&node.link, ids, self.json).await,
            FileCommand::Remove { id } => remove(&node.link, id, self.json).await,
        };
        node.close(done).await
    }
}

async fn files(link: &AdminLink, state: Option<FileState>, missing: bool) -> Result<Vec<rest::File>, Failure> {
    let state = state.map(|state| format!("state={}", state.as_str()));
    let query: Vec<String> = state.into_iter().chain(missing.then(|| "missing=true".to_owned())).collect();
    paging::all(link, format!("{PATH}?{}", query.join("&")).trim_end_matches('?')).await
}

/// Posts a request that may take longer than the link waits for others.
async fn post_without_timeout<T: DeserializeOwned>(
    link: &AdminLink,
    path: &str,
    body: &impl Serialize,
) -> Result<T, Failure> {
    let unread =
        |error: &dyn std::fmt::Display| Failure::Failed(format!("cannot read the node's response: {error}"));
    let answer = link.stream(Method::POST, path, Body::from(json!(body).to_string())).await?;
    let bytes = to_bytes(answer, 64 * 1024).await.map_err(|error| unread(&error))?;
    serde_json::from_slice(&bytes).map_err(|error| unread(&error))
}

async fn list(link: &AdminLink, state: Option<FileState>, missing: bool, json: bool) -> Result<(), Failure> {
    let files = files(link, state, missing).await?;
    if json {
        return output::json(&files);
    }
    let row = |file: rest::File| {
        let (id, size, state) =
            (file.id.to_string(), HumanBytes(file.size).to_string(), file.state.as_str().to_owned());
        let name = file.reason.map_or_else(|| file.name.clone(), |reason| format!("{} ({reason})", file.name));
        vec![id, file.created_at.to_string(), file.by.to_string(), state, size, file.media_type, name]
    };
    let rows: Vec<_> = files.into_iter().map(row).collect();
    output::line(&output::table(&["ID", "UPLOADED", "BY", "STATE", "SIZE", "TYPE", "NAME"], &rows));
    Ok(())
}

async fn remove_unused(link: &AdminLink, request: RemoveUnused, json: bool) -> Result<(), Failure> {
    let removed: RemovedFiles = post_without_timeout(link, &format!("{PATH}/remove-unused"), &request).await?;
    if json {
        return output::json(&removed);
    }
    let (RemovedFiles { files, bytes, objects }, done) =
        (removed, if request.dry_run { "would remove" } else { "removed" });
    output::line(&format!("{done} {files} unused files ({}) and {objects} orphaned objects", HumanBytes(bytes)));
    Ok(())
}

async fn scan(link: &AdminLink, mut ids: Vec<FileId>, json: bool) -> Result<(), Failure> {
    let is_all = ids.is_empty();
    if is_all {
        ids = files(link, Some(FileState::Ready), false).await?.iter().map(|file| file.id).collect();
    }
    let (mut clean, mut too_large, mut infected) = (0, 0, Vec::new());
    let mut bar = Bar::counting("files");
    for (done, id) in ids.iter().enumerate() {
        bar.show_count(done as u64, ids.len() as u64);
        match post_without_timeout(link, &format!("{PATH}/{id}/scan"), &json!({})).await {
            Ok(ScannedFile { file: None }) => too_large += 1,
            Ok(ScannedFile { file: Some(file) }) if file.state.is_ready() => clean += 1,
            Ok(ScannedFile { file: Some(file) }) => infected.push(file),
            // It was removed after it was listed.
            Err(Failure::NotFound(_)) if is_all => {}
            Err(failure) => return Err(failure.about(&id.to_string())),
        }
    }
    bar.clear();
    if json {
        return output::json(&json!({"clean": clean, "too_large": too_large, "rejected": infected}));
    }
    for file in &infected {
        output::line(&format!("{} {}: {}", file.id, file.name, file.reason.as_deref().unwrap_or_default()));
    }
    output::line(&format!(
        "{clean} files are clean, {} were removed, {too_large} are too large to scan",
        infected.len()
    ));
    Ok(())
}

async fn remove(link: &AdminLink, id: FileId, json: bool) -> Result<(), Failure> {
    let file: rest::File = link.post(&format!("{PATH}/{id}/remove"), &json!({})).await?;
    if json {
        return output::json(&file);
    }
    output::line(&format!("removed {}", file.name));
    Ok(())
}
