//! `hubbub import FILE`, for any format, and `hubbub import jsonl FILE… --community NAME`, which imports archives by
//! replaying them through clients or, with `--direct`, by storing them directly.

mod any_format;
mod preview;
mod replay_link;
mod reports;

use std::{
    io::ErrorKind,
    path::{Path, PathBuf},
};

use axum::{body::Body, http::Method};
use clap::{Args, Subcommand};
use hubbub_archive::{
    progress::Progress,
    replay::{pace::Speed, run::Replay, tally::Tally},
    source::SourceError,
};
use hubbub_base::{config::NodeConfig, failure::Failure, output};
use serde::Serialize;
use tokio::io::AsyncRead;
use tokio_util::io::ReaderStream;

use self::{
    any_format::AnyFormat,
    replay_link::{ReplayLink, failure_of},
    reports::{follow, import_path, sum},
};
use super::{bar::Bar, target::NodeTarget};
use crate::admin_link::AdminLink;

/// What to do about a replay into a stopped node.
const START_HINT: &str = "start it with `hubbub serve` to replay through clients, or import with --direct";
/// Bytes of a file sent at once.
const CHUNK_BYTES: usize = 64 * 1024;

/// The format and what a replay keeps, for `--help`.
const REPLAY_HELP: &str = "\
An archive has one message per line, sorted by time:
{\"id\":\"1\",\"room\":\"general\",\"user\":\"ana\",\"ts\":\"2024-03-30T10:00:00Z\",\"text\":\"Hello\"}
`thread` (any name that its messages share) and `reply_to` (an id) may be added. Every member can read a room unless a \
line such as {\"room\":\"staff\",\"private\":true} comes before its messages.
Exports from Slack, Mattermost and Discord are imported without `jsonl`.

Without --direct the archive is replayed through WebSocket clients, as if its authors were writing it now; \
the node must be running.
A replay keeps who wrote what in which room, the order within each room, texts, replies within a room, threads with \
their titles, and reactions by named people.
It does not keep what clients cannot set: times and ids (the replay assigns new ones), and the markers for edits, \
bots and system notices. Texts over the length limit are sent in parts. Messages without text, anonymous reactions \
and replies to other rooms are left out. All of these are counted and reported at the end.
With --direct everything is kept, and an export reproduces the archive byte for byte.
A message keeps its key however often it is replayed, and a replay after an import with --direct skips the \
existing messages. The reverse is not true: --direct into a replayed community stores the messages a second time.";

/// An export in any format, or the subcommand for archives.
#[derive(Debug, Args)]
#[command(subcommand_negates_reqs = true, arg_required_else_help = true)]
pub struct Import {
    /// The form for archives, which can also replay them.
    #[command(subcommand)]
    pub command: Option<ImportCommand>,
    /// The options of the form for any format.
    #[command(flatten)]
    pub any: AnyFormat,
}

impl Import {
    pub async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        match self.command {
            Some(command) => command.run(data_dir, config).await,
            None => Box::pin(self.any.run(data_dir, config)).await,
        }
    }
}

/// Forms of archives.
#[derive(Debug, Subcommand)]
pub enum ImportCommand {
    /// JSON Lines, plain or gzipped: one message or thread title per line.
    #[command(after_long_help = REPLAY_HELP)]
    Jsonl(Jsonl),
}

/// Options of `import jsonl`.
#[derive(Debug, Args)]
pub struct Jsonl {
    /// Archives, imported in order; `-` is standard input. Lines that were already imported are skipped, so an
    /// interrupted import can be run again. In a replay, thread titles are read before the messages.
    #[arg(required = true, value_name = "FILE")]
    pub files: Vec<PathBuf>,
    /// Name of the community; if it does not exist, it is created for the first owner of the installation.
    #[arg(long, value_name = "NAME")]
    pub community: String,
    /// Store the messages directly instead of replaying them, on a running or a stopped node.
    #[arg(long, conflicts_with_all = ["speed", "clients"])]
    pub direct: bool,
    /// How fast to replay: `max`, or a multiple of the recorded speed, such as `1x` or `10x`.
    #[arg(long, value_name = "SPEED", default_value = "max")]
    pub speed: Speed,
    /// Number of concurrent connections, 1 to 256; each is one signed-in author.
    #[arg(long, value_name = "N", default_value_t = 64, value_parser = clap::value_parser!(u16).range(1..=256))]
    pub clients: u16,
    /// Which node.
    #[command(flatten)]
    pub reach: NodeTarget,
    /// Print the result as JSON.
    #[arg(long)]
    pub json: bool,
}

/// What an import did.
#[derive(Debug, Serialize)]
struct ImportSummary<'a> {
    community: &'a str,
    #[serde(flatten)]
    progress: Progress,
    lines_per_s: u64,
}

/// What a replay did.
#[derive(Debug, Serialize)]
struct ReplaySummary<'a> {
    community: &'a str,
    #[serde(flatten)]
    tally: Tally,
    lines_per_s: u64,
}

impl ImportCommand {
    /// Imports the archives.
    ///
    /// # Errors
    /// The documented failures; an error about a line gives the file and line number.
    pub async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        let Self::Jsonl(options) = self;
        for file in options.files.iter().filter(|file| file.as_os_str() != "-") {
            // Opening a folder succeeds; only reading it would fail.
            if std::fs::metadata(file).map_err(|error| Failure::unread(file, &error))?.is_dir() {
                return Err(folder_refusal(file));
            }
        }
        if !options.direct {
            let (link, url) = options.reach.running(data_dir, START_HINT).await?;
            return options.replay(link, &url).await;
        }
        let link = options.reach.link(data_dir, config).await?;
        let done = options.store(&link.link).await;
        link.close(done).await
    }
}

impl Jsonl {
    async fn replay(&self, link: AdminLink, url: &str) -> Result<(), Failure> {
        let node = ReplayLink::new(link, &self.community);
        let mut replay =
            Replay::begin(node, url, usize::from(self.clients), self.speed).await.map_err(failure_of)?;
        let mut bar = Bar::begin(total_bytes(&self.files));
        let (mut before, mut failed) = (0, None);
        for file in &self.files {
            let mut bytes = 0;
            let show = |read, tally: &Tally| {
                bytes = read;
                bar.show(&Progress { bytes: before + read, lines: tally.lines, ..Progress::default() });
            };
            let in_file = |error| failure_of(error).about(&file.display().to_string());
            let played = async { replay.play(reader(file).await?, show).await.map_err(in_file) }.await;
            before += bytes;
            if let Err(failure) = played {
                failed = Some(failure);
                break;
            }
        }
        let ended = replay.end().await.map_err(failure_of);
        let tally = failed.map_or(ended, Err)?;
        let lines_per_s = bar.end(&Progress { bytes: before, lines: tally.lines, ..Progress::default() });
        if self.json {
            return output::json(&ReplaySummary { community: &self.community, tally, lines_per_s });
        }
        output::line(&format!(
            "{}: {} messages sent, {} changed, {} already present; {} threads started, {} reactions added; \
             {lines_per_s} lines/s",
            self.community, tally.messages, tally.changed, tally.repeated, tally.threads, tally.reactions
        ));
        for left_out in tally.in_words().into_iter().chain(tally.first_refusal) {
            output::line(&left_out);
        }
        Ok(())
    }

    async fn store(&self, link: &AdminLink) -> Result<(), Failure> {
        let path = import_path(&self.community);
        let mut bar = Bar::begin(total_bytes(&self.files));
        let mut all = Progress::default();
        for file in &self.files {
            let name = file.display();
            let reports = link.stream(Method::POST, &path, body(file).await?).await?;
            let done = follow(reports, |progress| bar.show(&sum(&all, progress))).await;
            let done = done.map_err(|failure| failure.about(&name.to_string()))?;
            for left_out in &done.left_out {
                output::to_stderr(&format!("{name}: {left_out}"));
            }
            all = sum(&all, &done);
        }
        let lines_per_s = bar.end(&all);
        if self.json {
            return output::json(&ImportSummary { community: &self.community, progress: all, lines_per_s });
        }
        output::line(&format!(
            "{}: {} messages stored, {} changed, {} already present; {} rooms, {} accounts, {} threads and {} \
             titles added; {lines_per_s} lines/s",
            self.community, all.messages, all.changed, all.skipped, all.rooms, all.users, all.threads, all.titles
        ));
        Ok(())
    }
}

/// The error for a folder. An unpacked Slack export gets its own, since none of its files could be imported either.
fn folder_refusal(folder: &Path) -> Failure {
    if folder.join("channels.json").is_file() && folder.join("users.json").is_file() {
        return Failure::Failed(format!("{}: {}", folder.display(), SourceError::Foreign("Slack")));
    }
    Failure::unread(folder, &ErrorKind::IsADirectory.into())
}

/// Total size in bytes, if all are regular files.
fn total_bytes(files: &[PathBuf]) -> Option<u64> {
    let size =
        |file: &PathBuf| std::fs::metadata(file).ok().filter(std::fs::Metadata::is_file).map(|file| file.len());
    files.iter().map(size).sum()
}

async fn body(file: &Path) -> Result<Body, Failure> {
    Ok(Body::from_stream(ReaderStream::with_capacity(reader(file).await?, CHUNK_BYTES)))
}

/// An archive's bytes; `-` is standard input.
///
/// # Errors
/// Those of [`Failure::unread`].
async fn reader(file: &Path) -> Result<Box<dyn AsyncRead + Send + Unpin>, Failure> {
    if file.as_os_str() == "-" {
        return Ok(Box::new(tokio::io::stdin()));
    }
    Ok(Box::new(tokio::fs::File::open(file).await.map_err(|error| Failure::unread(file, &error))?))
}
