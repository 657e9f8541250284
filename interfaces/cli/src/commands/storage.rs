//! `hubbub storage`: disk usage by community, room and person.

use std::path::Path;

use clap::{Args, ValueEnum};
use hubbub_app::usage::{NamedUsage, StorageReport, Usage};
use hubbub_base::{config::NodeConfig, failure::Failure, output};
use indicatif::HumanBytes;

use super::{node_link::Access, target::NodeTarget};

/// Shown below the command's help.
pub const EXAMPLES: &str = "\
Examples:
  hubbub storage                       the largest communities, rooms and people
  hubbub storage --by person --limit 100";

/// Options of `storage`.
#[derive(Debug, Args)]
pub struct Storage {
    /// Which node.
    #[command(flatten)]
    pub reach: NodeTarget,
    /// Show only this list.
    #[arg(long, value_enum)]
    pub by: Option<By>,
    /// Entries of each list.
    #[arg(long, value_name = "N", default_value_t = 10, value_parser = clap::value_parser!(u16).range(1..=1_000))]
    pub limit: u16,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

/// A list of the report.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum By {
    /// Communities.
    Community,
    /// Rooms, with their threads.
    Room,
    /// People.
    Person,
}

impl Storage {
    pub async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        let node = self.reach.link_for(Access::Read, data_dir, config).await?;
        let report = node.link.get::<StorageReport>(&format!("/v1/admin/storage?limit={}", self.limit)).await;
        let report = node.close(report).await?;
        if self.json {
            return output::json(&report);
        }
        output::line(&render(&report, self.by));
        Ok(())
    }
}

fn row(name: &str, usage: &Usage) -> Vec<String> {
    let size = |bytes| HumanBytes(bytes).to_string();
    let Usage { messages, message_bytes, files, file_bytes } = *usage;
    vec![
        name.to_owned(),
        size(usage.bytes()),
        messages.to_string(),
        size(message_bytes),
        files.to_string(),
        size(file_bytes),
    ]
}

fn render(report: &StorageReport, only: Option<By>) -> String {
    let table = |head: &str, rows: &[Vec<String>]| {
        output::table(&[head, "SIZE", "MESSAGES", "IN MESSAGES", "FILES", "IN FILES"], rows).trim_end().to_owned()
    };
    let named = |entry: &NamedUsage| match &entry.community {
        Some(community) => row(&format!("#{} ({community})", entry.name), &entry.usage),
        None => row(&entry.name, &entry.usage),
    };
    let sums = [
        row("everything", &report.total),
        row("conversations", &report.conversations),
        row("deleted rooms", &report.deleted_rooms),
    ];
    let mut parts = vec![
        format!("The database takes {}, without files.", HumanBytes(report.store_bytes)),
        table("WHAT", &sums),
    ];
    let lists = [
        (By::Community, "COMMUNITY", &report.communities),
        (By::Room, "ROOM", &report.rooms),
        (By::Person, "PERSON", &report.people),
    ];
    for (_, head, entries) in lists.into_iter().filter(|(by, ..)| only.is_none_or(|only| only == *by)) {
        parts.push(table(head, &entries.iter().map(named).collect::<Vec<_>>()));
    }
    parts.join("\n\n")
}
