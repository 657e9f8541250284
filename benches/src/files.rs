//! Compares file transfers with nginx and image resizing with ImageMagick, and measures the effect on messages.

mod pictures;
mod servers;

use std::{
    fs,
    io::Write,
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

use anyhow::Result;
use clap::Args;
use hubbub_protocol::ids::MessageKey;
use rand::Rng;
use tempfile::TempDir;
use tokio::time::interval;
use uuid::Uuid;

use self::servers::{Nginx, Node};
use crate::{
    community::quantile,
    peer::launch::NodeArgs,
    procfs::status_kib,
    report::{self, Figure},
};

const ROUNDS: usize = 5;

#[derive(Debug, Args)]
pub(crate) struct FilesArgs {
    /// Megabytes of the file that is timed
    #[arg(long, default_value_t = 200)]
    size: usize,
    /// Megabytes of the file during which memory is watched
    #[arg(long, default_value_t = 2_000)]
    largest: usize,
    /// Messages of a round, at 100 a second
    #[arg(long, default_value_t = 1_200)]
    messages: usize,
    /// A JPEG to make variants of, beside ImageMagick; needs GNU time
    #[arg(long, value_name = "FILE")]
    photo: Option<PathBuf>,
    /// ImageMagick's program
    #[arg(long, value_name = "PATH", default_value = "convert")]
    convert: PathBuf,
    #[command(flatten)]
    node: NodeArgs,
    /// Print JSON lines instead of a table
    #[arg(long)]
    json: bool,
}

/// Runs the benchmark and prints the results.
pub(crate) async fn measure(args: FilesArgs) -> Result<()> {
    let (folder, binary) = (TempDir::new()?, args.node.binary()?);
    let (node, file) = (Node::start(&binary, folder.path()).await?, folder.path().join("file"));
    let mut figures = memory(&node, &file, args.largest).await?;
    figures.extend(transfers(&node, &Nginx::start(folder.path()).await?, &file, args.size).await?);
    figures.extend(sending(&node, &file, args.messages).await?);
    if let Some(photo) = &args.photo {
        figures.extend(pictures::measure(&binary, &args.convert, photo, folder.path())?);
    }
    report::figures("files", &figures, args.json)
}

/// Writes a unique file, so that the node cannot deduplicate it.
fn write_random(path: &Path, megabytes: usize) -> Result<()> {
    let (mut file, mut megabyte) = (fs::File::create(path)?, vec![0; 1_000_000]);
    rand::rng().fill_bytes(&mut megabyte[16..]);
    (0..megabytes).try_for_each(|_| file.write_all(&megabyte))?;
    Ok(file.sync_all()?)
}

async fn memory(node: &Node, file: &Path, megabytes: usize) -> Result<Vec<Figure>> {
    let mut figures = Vec::new();
    for megabytes in [megabytes.div_ceil(100), megabytes] {
        write_random(file, megabytes)?;
        node.download(&node.rest.upload(file, None, None, |_, _| {}).await?.id.to_string()).await?;
        let peak = status_kib(node.pid, "VmHWM")?.unwrap_or_default() as f64 / 1_024.0;
        figures.push(Figure::new(
            format!("peak memory after {megabytes} MB went up in parts and down"),
            peak,
            "MiB",
        ));
    }
    Ok(figures)
}

async fn transfers(node: &Node, nginx: &Nginx, file: &Path, megabytes: usize) -> Result<Vec<Figure>> {
    let mut times: [Vec<f64>; 5] = Default::default();
    for round in 0..ROUNDS {
        write_random(file, megabytes)?;
        let theirs = nginx.upload_and_download(file, round).await?;
        let (id, sent, ready) = node.upload(file).await?;
        for (samples, time) in times.iter_mut().zip([theirs.0, sent, ready, theirs.1, node.download(&id).await?]) {
            samples.push(megabytes as f64 / time.as_secs_f64());
        }
    }
    let [their_up, up, ready, their_down, down] = times.map(|samples| quantile(samples, 0.5));
    Ok(vec![
        Figure::new("upload to nginx, then fsync", their_up, "MB/s"),
        Figure::new("upload to the node", up, "MB/s").at_least(their_up * 0.9),
        Figure::new("the same, until the file is ready", ready, "MB/s"),
        Figure::new("download from nginx", their_down, "MB/s"),
        Figure::new("download from the node", down, "MB/s").at_least(their_down * 0.9),
    ])
}

async fn sending(node: &Node, file: &Path, messages: usize) -> Result<Vec<Figure>> {
    let room = node.rest.rooms(node.rest.create_community("Lab", true).await?.id).await?[0].id;
    let send = async || {
        let (mut pace, mut times) = (interval(Duration::from_millis(10)), Vec::new());
        for _ in 0..messages {
            pace.tick().await;
            let began = Instant::now();
            node.rest.send_message(room, MessageKey(Uuid::now_v7()), "high tide is at noon").await?;
            times.push(began.elapsed().as_secs_f64() * 1e3);
        }
        anyhow::Ok(times)
    };
    write_random(file, 5)?;
    let upload_for_ever = async || {
        let mut pace = interval(Duration::from_millis(600));
        loop {
            pace.tick().await;
            fs::File::options()
                .write(true)
                .open(file)?
                .write_all(&[&[0; 16], Uuid::now_v7().as_bytes().as_slice()].concat())?;
            node.upload(file).await?;
        }
    };
    let (mut quiet, mut busy) = (Vec::new(), Vec::new());
    for _ in 0..ROUNDS {
        quiet.extend(send().await?);
        busy.extend(tokio::select! { times = send() => times, failed = upload_for_ever() => failed }?);
    }
    let (quiet, busy) = (quantile(quiet, 0.99), quantile(busy, 0.99));
    Ok(vec![
        Figure::new("p99 of a send", quiet, "ms"),
        Figure::new("the same while 500 MB a minute come in", busy, "ms").at_most(quiet * 1.2),
    ])
}
