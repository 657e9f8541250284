//! `hubbub export jsonl --community NAME`: a community into an archive.

pub mod outfile;

use std::{
    io,
    path::{Path, PathBuf},
};

use axum::{body::Body, http::Method};
use clap::{Args, Subcommand};
use futures_util::StreamExt;
use hubbub::{config::NodeConfig, failure::Failure};
use tokio::io::{AsyncWrite, AsyncWriteExt};

use self::outfile::OutFile;
use super::{interrupted::interrupted, node_link::Access, target::NodeTarget};

/// Forms of archives.
#[derive(Debug, Subcommand)]
pub enum ExportCommand {
    /// Lines of JSON: a message a line by time and id, then the titles of threads.
    Jsonl(Jsonl),
}

/// Options of `export jsonl`.
#[derive(Debug, Args)]
pub struct Jsonl {
    /// Name of the community.
    #[arg(long, value_name = "NAME")]
    pub community: String,
    /// File to write, in place of standard output (`-`). It is replaced only once the new one is whole; a device or a
    /// pipe is written to.
    #[arg(short, long, value_name = "FILE")]
    pub output: Option<PathBuf>,
    /// Private rooms too, with the names of their members.
    #[arg(long)]
    pub private: bool,
    /// Which node.
    #[command(flatten)]
    pub reach: NodeTarget,
}

impl ExportCommand {
    /// Writes the archive.
    ///
    /// # Errors
    /// The documented failures.
    pub async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        let Self::Jsonl(options) = self;
        let link = options.reach.link_for(Access::Read, data_dir, config).await?;
        let private = if options.private { "true" } else { "false" };
        let query = [("community", options.community.as_str()), ("private", private)];
        let path = format!("/v1/admin/export?{}", serde_urlencoded::to_string(query).unwrap_or_default());
        let done = async {
            let file = OutFile::open(options.output.as_deref().unwrap_or(Path::new("-"))).await?;
            let lines = link.link.stream(Method::GET, &path, Body::empty()).await?;
            copy(lines, file.writer()?).await?;
            file.finish()
        };
        // Dropping the file removes what was written.
        let done = tokio::select! {
            done = done => done,
            () = interrupted() => Err(Failure::Failed("interrupted: the archive is not whole".to_owned())),
        };
        link.close(done).await
    }
}

async fn copy(lines: Body, mut out: impl AsyncWrite + Unpin) -> Result<(), Failure> {
    let mut chunks = lines.into_data_stream();
    while let Some(chunk) = chunks.next().await {
        let cut =
            |_| Failure::Failed("the node could not go on, its log says why: the archive is not whole".to_owned());
        let chunk = chunk.map_err(cut)?;
        if !has_reader(out.write_all(&chunk).await)? {
            return Ok(());
        }
    }
    has_reader(out.flush().await).map(drop)
}

/// Whether the reader is still there. One that closes a pipe, such as `head`, has read all it wanted.
fn has_reader(result: io::Result<()>) -> Result<bool, Failure> {
    match result {
        Ok(()) => Ok(true),
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(false),
        Err(error) => Err(Failure::Failed(format!("cannot write the archive: {error}"))),
    }
}
