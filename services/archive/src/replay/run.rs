//! Reads archives and distributes their lines to workers. A room's lines go to one worker, in order.
//!
//! # Failure
//!
//! The first worker that fails ends the replay; the others finish what they have started.

use std::{
    hash::{DefaultHasher, Hash, Hasher},
    sync::Arc,
    time::Duration,
};

use futures_util::StreamExt;
use hubbub_protocol::time::Timestamp;
use tokio::{
    io::AsyncRead,
    sync::{mpsc, oneshot},
    task::JoinSet,
    time::Instant,
};
use tokio_util::io::ReaderStream;

use super::{
    author_clients::AuthorClients,
    line_sender::{LineSender, ReplayedLine},
    node::{ReplayError, ReplayNode},
    pace::{Pace, Speed},
    tally::Tally,
};
use crate::{
    import::replay_lines::{NewLine, ReplayAnswer, ReplayLine},
    line::{Entry, Line, RoomLine},
    seen_ids::SeenBefore,
    source::{ArchiveLine, Batch, Chunks, SourceError, batches},
};

/// Lines of one batch, which are looked up together.
const BATCH_LINES: usize = 500;
/// Lines queued per worker, so that the others continue while one room is slow. At 512 lines of 1 KB, 256 workers
/// take 128 MB and the usual 64 take 32 MB.
const WORKER_LINES: usize = 512;
/// Messages per worker whose reactions are being added concurrently.
const REACTING_MAX: usize = 16;
/// Bytes of a file read at once.
const CHUNK_BYTES: usize = 64 * 1024;
/// How often progress is shown while a paced replay waits.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(1);

/// A replay into one community.
#[derive(Debug)]
pub struct Replay {
    node: Arc<dyn ReplayNode>,
    sender: Arc<LineSender>,
    authors: Arc<AuthorClients>,
    workers: Vec<mpsc::Sender<Job>>,
    playing: JoinSet<Result<(), ReplayError>>,
    pace: Pace,
    started_at: Instant,
    /// Room settings, applied after everything is sent.
    rooms: Vec<(u64, Box<RoomLine>)>,
}

/// A job of a worker.
#[derive(Debug)]
enum Job {
    /// Send a line, and report whether that was the first time.
    Play(Box<ReplayedLine>, Option<oneshot::Sender<bool>>),
    /// Report once all earlier jobs are done.
    Flush(oneshot::Sender<()>),
}

/// Sends lines in order. A line's reactions are added while the next lines are sent, since archives have no
/// timestamps for reactions.
async fn worker(sender: Arc<LineSender>, mut jobs: mpsc::Receiver<Job>) -> Result<(), ReplayError> {
    let mut reacting = JoinSet::new();
    while let Some(job) = jobs.recv().await {
        let (part, told) = match job {
            Job::Play(part, told) => (part, told),
            Job::Flush(settled) => {
                while !reacting.is_empty() {
                    next_finished(&mut reacting).await?;
                }
                // The receiver is gone only when the replay ends.
                let _ = settled.send(());
                continue;
            }
        };
        let outcome = sender.play(&part).await?;
        if let Some(told) = told {
            let _ = told.send(outcome.is_new);
        }
        let Some((room, seq)) = outcome.position.filter(|_| !part.line.reactions.is_empty()) else { continue };
        if reacting.len() >= REACTING_MAX {
            next_finished(&mut reacting).await?;
        }
        let sender = Arc::clone(&sender);
        reacting.spawn(async move { sender.react(&part, room, seq).await });
    }
    while !reacting.is_empty() {
        next_finished(&mut reacting).await?;
    }
    Ok(())
}

async fn next_finished(tasks: &mut JoinSet<Result<(), ReplayError>>) -> Result<(), ReplayError> {
    match tasks.join_next().await {
        Some(Ok(ended)) => ended,
        Some(Err(_)) => Err(ReplayError::Failed("a part of the replay broke".to_owned())),
        None => Ok(()),
    }
}

impl Replay {
    /// Starts a replay into `node`, using up to `clients` connections to `url`.
    ///
    /// # Errors
    /// Any error from the node.
    pub async fn begin(
        node: Arc<dyn ReplayNode>,
        url: &str,
        clients: usize,
        speed: Speed,
    ) -> Result<Self, ReplayError> {
        let named = node.look_up(&[]).await?;
        let authors = Arc::new(AuthorClients::new(Arc::clone(&node), url, clients));
        let sender = Arc::new(LineSender::new(named.community, Arc::clone(&authors)));
        let mut playing = JoinSet::new();
        let workers = (0..clients).map(|_| {
            let (to_worker, jobs) = mpsc::channel(WORKER_LINES);
            playing.spawn(worker(Arc::clone(&sender), jobs));
            to_worker
        });
        let workers = workers.collect();
        let (pace, started_at) = (Pace::new(speed), Instant::now());
        Ok(Self { node, sender, authors, workers, playing, pace, started_at, rooms: Vec::new() })
    }

    /// Counts so far.
    #[must_use]
    pub fn tally(&self) -> Tally {
        self.sender.tally.lock().clone()
    }

    /// Plays one archive. `show` is called now and then with the number of bytes read so far.
    ///
    /// # Errors
    /// A line that cannot be read, or a failed lookup. If a worker fails, playing stops and [`Replay::end`] returns the error.
    pub async fn play(
        &mut self,
        archive: impl AsyncRead + Send + Unpin + 'static,
        mut show: impl FnMut(u64, &Tally),
    ) -> Result<(), ReplayError> {
        let mut batches = read(archive);
        while let Some(batch) = batches.recv().await {
            let batch = batch.map_err(|error| ReplayError::Failed(error.to_string()))?;
            let bytes = batch.bytes;
            if !self.distribute(batch, |tally| show(bytes, tally)).await? {
                return Ok(());
            }
            show(bytes, &self.tally());
        }
        Ok(())
    }

    /// Distributes a batch; returns whether the workers still run.
    async fn distribute(&mut self, batch: Batch, mut show: impl FnMut(&Tally)) -> Result<bool, ReplayError> {
        self.sender.tally.lock().lines += batch.entries.len() as u64;
        let (mut requests, mut lines) = (Vec::new(), Vec::new());
        // The node must know where a line went before it can compare a second line with the same id, and must know
        // a thread before it can set its title.
        let mut waits = false;
        for ArchiveLine { number, id_seen, content } in batch.entries {
            match content {
                Entry::Message(mut line) => {
                    for entry in std::mem::take(&mut line.mentions) {
                        line.text = line.text.replace(&format!("<{entry}>"), &entry);
                    }
                    waits |= id_seen != SeenBefore::Not;
                    requests.push(ReplayLine::Message { number, id_seen, line: line.clone() });
                    lines.push((number, id_seen, line));
                }
                Entry::Title(title) => {
                    waits |= self.sender.store_title(&title)?;
                    requests.push(ReplayLine::Title(title));
                }
                // No client can set these for others.
                Entry::Person(_) | Entry::Emoji(_) | Entry::Community(_) | Entry::Policy(_) => {}
                Entry::Content(piece) => self.sender.files.add_content(&piece).await?,
                Entry::Room(room) => {
                    self.rooms.push((number, room.clone()));
                    requests.push(ReplayLine::Room(number, room));
                }
            }
        }
        loop {
            if waits && !self.wait_until_sent().await? {
                return Ok(false);
            }
            self.node.report_sent(&self.sender.take_sent()).await?;
            let answer = self.node.look_up(&requests).await?;
            self.sender.tally.lock().add_lookup(&answer);
            let ReplayAnswer { new, later, .. } = answer;
            for new in new {
                let Ok(at) = lines.binary_search_by_key(&new.number, |(number, ..)| *number) else { continue };
                if !self.dispatch(new, (*lines[at].2).clone(), &mut show).await? {
                    return Ok(false);
                }
            }
            if later.is_empty() {
                return Ok(true);
            }
            lines.retain(|(number, ..)| later.contains(number));
            let again = |(number, id_seen, line): &(u64, SeenBefore, Box<Line>)| ReplayLine::Message {
                number: *number,
                id_seen: *id_seen,
                line: line.clone(),
            };
            requests = lines.iter().map(again).collect();
            waits = true;
        }
    }

    /// Waits until all queued lines are sent; returns whether the workers still run.
    async fn wait_until_sent(&self) -> Result<bool, ReplayError> {
        let mut waits = Vec::with_capacity(self.workers.len());
        for worker in &self.workers {
            let (settled, wait) = oneshot::channel();
            if worker.send(Job::Flush(settled)).await.is_err() {
                return Ok(false);
            }
            waits.push(wait);
        }
        Ok(futures_util::future::join_all(waits).await.into_iter().all(|settled| settled.is_ok()))
    }

    /// Queues a line for its worker when it is due; returns whether the worker is still running.
    async fn dispatch(
        &mut self,
        resolved: NewLine,
        line: Line,
        mut show: impl FnMut(&Tally),
    ) -> Result<bool, ReplayError> {
        let ts = Timestamp::parse(&line.ts).unwrap_or_default();
        let due = self.started_at + self.pace.due(ts);
        while Instant::now() < due {
            tokio::time::sleep_until(due.min(Instant::now() + PROGRESS_INTERVAL)).await;
            show(&self.sender.tally.lock().clone());
        }
        let mut hash = DefaultHasher::new();
        line.room.hash(&mut hash);
        let workers = self.workers.len() as u64;
        let worker = usize::try_from(hash.finish() % workers).unwrap_or(0);
        // Lines go one by one until the first new one, which starts the clock: a repeated replay does not wait for
        // lines that were sent before.
        let (played, wait) = self.pace.is_stopped().then(oneshot::channel).unzip();
        let taken =
            self.workers[worker].send(Job::Play(Box::new(ReplayedLine { resolved, line }), played)).await.is_ok();
        if let Some(wait) = wait {
            match wait.await {
                Ok(true) => {
                    self.pace.begin(ts);
                    self.started_at = Instant::now();
                }
                Ok(false) => {}
                Err(_) => return Ok(false),
            }
        }
        Ok(taken)
    }

    /// Lets the workers finish, signs all authors out, and returns the counts.
    ///
    /// # Errors
    /// The error of the first worker that failed.
    pub async fn end(mut self) -> Result<Tally, ReplayError> {
        self.workers.clear();
        let mut done = Ok(());
        while !self.playing.is_empty() {
            let ended = next_finished(&mut self.playing).await;
            done = done.and(ended);
        }
        let mut noted = self.node.report_sent(&self.sender.take_sent()).await;
        if done.is_ok() && noted.is_ok() && !self.rooms.is_empty() {
            let rooms = self.rooms.drain(..).map(|(number, room)| ReplayLine::RoomAtTheEnd(number, room));
            let rooms: Vec<ReplayLine> = rooms.collect();
            noted = self.node.look_up(&rooms).await.map(|answer| self.sender.tally.lock().add_lookup(&answer));
        }
        self.authors.end().await;
        // Lines that were not reported are recognised by their keys.
        let done = done.and(noted);
        done.map(|()| self.sender.tally.lock().clone())
    }
}

/// Reads an archive in batches.
fn read(from: impl AsyncRead + Send + Unpin + 'static) -> mpsc::Receiver<Result<Batch, SourceError>> {
    let (sender, chunks) = Chunks::channel();
    tokio::spawn(async move {
        let mut chunks = ReaderStream::with_capacity(from, CHUNK_BYTES);
        while let Some(chunk) = chunks.next().await {
            let ends = chunk.is_err();
            if sender.send(chunk).await.is_err() || ends {
                return;
            }
        }
    });
    batches(chunks, BATCH_LINES)
}
