//! One connection: feeds incoming frames to the rules in `core` and carries out their effects.
//!
//! # Order of effects
//!
//! The heartbeat goes first, then pending updates, then requests, then incoming frames. Nothing is read while
//! updates are waiting for the application: the node's limits then apply, and it closes a connection that keeps
//! lagging.
//!
//! # Failure
//!
//! Any error ends the connection; `task` decides what happens next. A node that sends nothing, or accepts no
//! writes, for one and a half heartbeat intervals is considered gone.

use std::{
    collections::{HashMap, VecDeque},
    future::pending,
    sync::Arc,
    time::Duration,
};

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{RoomId, Seq},
    op::Op,
    push::Push,
};
use serde_json::Value;
use tokio::{
    task::JoinSet,
    time::{Instant, sleep_until, timeout},
};

use crate::{
    core::{Effect, Fetched},
    error::RequestError,
    fetch,
    incoming::Incoming,
    restore::acts_on_a_seq,
    socket::{Socket, SocketError},
    task_state::{Command, Reply, Task},
};

/// Timeout from connecting to the node's answer; the node allows the client the same time to identify.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
/// Maximum frames accepted before the first answer; these are pushes to the account's devices.
const EARLY_MAX: usize = 256;
/// Fraction of the heartbeat interval after which a heartbeat is sent, so that a late timer does not miss the
/// deadline.
const HEARTBEAT_SHARE: f64 = 0.9;

/// Why a connection ended.
#[derive(Debug)]
pub(crate) enum ConnectionEnd {
    /// All handles were dropped.
    Dropped,
    /// The node refused permanently.
    Ended(u16),
    /// The client should reconnect.
    Lost,
}

/// The result of a background job.
enum Job {
    Page { room: RoomId, after: Seq, fetched: Fetched },
    Token(Result<String, RequestError>),
}

/// An established connection.
pub(crate) struct Connection<'a> {
    task: &'a mut Task,
    socket: Socket,
    token: String,
    replies: HashMap<u32, Reply>,
    /// Page fetches in flight, limited by the rules, and at most one token request.
    jobs: JoinSet<Job>,
    asks_token: bool,
    frame_bytes_max: usize,
    heartbeat: Duration,
    heartbeat_at: Instant,
    last_received_at: Instant,
    retry_at: Option<Instant>,
}

impl<'a> Connection<'a> {
    /// Connects, and begins or resumes the session.
    pub(crate) async fn begin(task: &'a mut Task, token: String) -> Result<Self, SocketError> {
        timeout(HANDSHAKE_TIMEOUT, Self::begin_unhurried(task, token)).await.unwrap_or(Err(SocketError::Silent))
    }

    async fn begin_unhurried(task: &'a mut Task, token: String) -> Result<Self, SocketError> {
        let mut socket = Socket::connect(&task.config.url, task.config.format).await?;
        let Incoming::Push(Push::Hello { heartbeat_ms, limits, restored_at, .. }) = socket.next().await? else {
            return Err(SocketError::Unreadable);
        };
        if task.core.hello(restored_at) {
            task.shared.send_modify(|shared| shared.restores = shared.restores.wrapping_add(1));
        }
        let id = task.core.next_id();
        let first = task.core.first(token.clone(), task.config.device.clone(), limits.frame_bytes);
        socket.feed(socket.encode(id, &first)).await?;
        socket.flush().await?;
        let mut early = VecDeque::new();
        let answer = loop {
            match socket.next().await? {
                Incoming::Answer(answer) if answer["re"] == id => break answer,
                _ if early.len() >= EARLY_MAX => return Err(SocketError::Unreadable),
                incoming => early.push_back(incoming),
            }
        };
        let effects = task.core.begun(&answer).map_err(|_| SocketError::Unreadable)?;
        let (now, heartbeat) = (Instant::now(), Duration::from_millis(heartbeat_ms.max(1)));
        let mut connection = Self {
            task,
            socket,
            token,
            replies: HashMap::new(),
            jobs: JoinSet::new(),
            asks_token: false,
            frame_bytes_max: limits.frame_bytes,
            heartbeat,
            heartbeat_at: now + heartbeat.mul_f64(rand::random::<f64>() * HEARTBEAT_SHARE),
            last_received_at: now,
            retry_at: None,
        };
        connection.perform(effects).await?;
        for incoming in early {
            connection.incoming(incoming).await?;
        }
        Ok(connection)
    }

    /// Runs until the connection ends; `None` when all handles were dropped.
    pub(crate) async fn serve(mut self) -> Option<SocketError> {
        let error = loop {
            match self.step().await {
                Ok(true) => {}
                Ok(false) => break None,
                Err(error) => break Some(error),
            }
        };
        if !matches!(error, Some(SocketError::Silent | SocketError::Broken(_))) {
            // Disconnect even if the node does not acknowledge the close.
            drop(timeout(Duration::from_secs(1), self.socket.close()).await);
        }
        error
    }

    /// Waits for the next input and handles it; false when all handles were dropped.
    async fn step(&mut self) -> Result<bool, SocketError> {
        let idle = self.task.updates.is_empty();
        let silent_at = self.last_received_at + self.heartbeat.mul_f64(1.5);
        tokio::select! {
            biased;
            () = sleep_until(self.heartbeat_at) => self.send_heartbeat().await?,
            () = self.task.updates.deliver_next(), if !idle => self.last_received_at = Instant::now(),
            command = self.task.commands.recv(), if self.task.core.has_capacity() => match command {
                Some(command) => self.ask(command).await?,
                None => return Ok(false),
            },
            Some(job) = self.jobs.join_next(), if idle => self.done(job).await?,
            incoming = self.socket.next(), if idle => {
                self.last_received_at = Instant::now();
                self.incoming(incoming?).await?;
            }
            () = sleep_until_some(self.retry_at) => {
                self.retry_at = None;
                let effects = self.task.core.again();
                self.perform(effects).await?;
            }
            () = sleep_until(silent_at), if idle => return Err(SocketError::Silent),
        }
        Ok(true)
    }

    async fn send_heartbeat(&mut self) -> Result<(), SocketError> {
        self.heartbeat_at = Instant::now() + self.heartbeat.mul_f64(HEARTBEAT_SHARE);
        if !std::mem::replace(&mut self.asks_token, true) {
            let source = self.task.config.token.clone();
            self.jobs.spawn(async move { Job::Token(source.token().await) });
        }
        let effect = self.task.core.send_unanswered(Op::Heartbeat);
        self.perform(vec![effect]).await
    }

    async fn ask(&mut self, Command { op, restores, reply }: Command) -> Result<(), SocketError> {
        // The caller may have stopped waiting while the client was disconnected.
        if reply.is_closed() {
            return Ok(());
        }
        if acts_on_a_seq(&op) && restores != self.task.shared.borrow().restores {
            let message =
                "the node was restored from a backup, so this seq may name another message: read the room again";
            drop(reply.send(Err(RequestError::Refused(Refusal::new(ErrorCode::Conflict, message)))));
            return Ok(());
        }
        let id = self.task.core.next_id();
        self.replies.insert(id, reply);
        let effects = self.task.core.ask(id, op);
        self.perform(effects).await
    }

    async fn incoming(&mut self, incoming: Incoming) -> Result<(), SocketError> {
        if let Incoming::Push(Push::Reconnect { after_ms }) = &incoming {
            self.task.reconnect_after = Some(Duration::from_millis(*after_ms));
        }
        let effects = match incoming {
            Incoming::Event(received) => self.task.core.event(received),
            Incoming::Push(push) => self.task.core.push(push),
            Incoming::Answer(answer) => self.task.core.answer(&answer),
            Incoming::Later => Vec::new(),
        };
        self.perform(effects).await
    }

    async fn done(&mut self, job: Result<Job, tokio::task::JoinError>) -> Result<(), SocketError> {
        if let Ok(Job::Token(_)) = &job {
            self.asks_token = false;
        }
        let effects = match job {
            Ok(Job::Page { room, after, fetched }) => self.task.core.fetched(room, after, fetched),
            Ok(Job::Token(Ok(token))) if token != self.token => {
                self.token.clone_from(&token);
                vec![self.task.core.send_unanswered(Op::Reauth { token: token.into() })]
            }
            // If the old token expires, the node closes the connection and a token is requested again.
            Ok(Job::Token(_)) => Vec::new(),
            Err(error) => {
                tracing::error!(%error, "a client task panicked");
                return Err(SocketError::Unreadable);
            }
        };
        self.perform(effects).await
    }

    /// Carries out the effects in order.
    async fn perform(&mut self, effects: Vec<Effect>) -> Result<(), SocketError> {
        let mut effects = VecDeque::from(effects);
        let mut fed = false;
        while let Some(effect) = effects.pop_front() {
            match effect {
                Effect::Send(id, op) => {
                    let payload = self.socket.encode(id, &op);
                    if payload.len() > self.frame_bytes_max {
                        let refusal =
                            Refusal::new(ErrorCode::TooLarge, "the request is larger than a frame may be");
                        effects.extend(self.task.core.refuse(id, refusal));
                    } else {
                        self.write(WriteStep::Payload(payload)).await?;
                        fed = true;
                    }
                }
                Effect::Notify(update) => self.task.updates.push(update),
                Effect::Answer(id, answer) => self.reply(id, answer),
                Effect::Fetch { room, after, tries } => self.fetch(room, after, tries),
                Effect::Again(pause) => {
                    let sleep_until_some = Instant::now() + pause;
                    self.retry_at =
                        Some(self.retry_at.map_or(sleep_until_some, |before| before.min(sleep_until_some)));
                }
                Effect::Lists(lists) => self.task.shared.send_modify(|shared| shared.lists = Some(lists)),
                Effect::Identified(ok) => {
                    self.task.shared.send_modify(|shared| shared.identified = Some(Arc::new(ok)));
                }
            }
        }
        if fed { self.write(WriteStep::All).await } else { Ok(()) }
    }

    /// Writes, with a timeout in case the node stops reading.
    async fn write(&mut self, write: WriteStep) -> Result<(), SocketError> {
        let work = async {
            match write {
                WriteStep::Payload(payload) => self.socket.feed(payload).await,
                WriteStep::All => self.socket.flush().await,
            }
        };
        timeout(self.heartbeat.mul_f64(1.5), work).await.unwrap_or(Err(SocketError::Silent))
    }

    fn reply(&mut self, id: u32, answer: Result<Value, RequestError>) {
        if let Some(reply) = self.replies.remove(&id) {
            // The caller may have stopped waiting.
            drop(reply.send(answer));
        }
    }

    fn fetch(&mut self, room: RoomId, after: Seq, tries: u32) {
        let pause = match tries {
            0 => Duration::ZERO,
            tries => self.task.config.backoff.wait(tries - 1, rand::random()),
        };
        let (source, token) = (self.task.config.backfill(), self.task.config.token.clone());
        self.jobs.spawn(async move {
            tokio::time::sleep(pause).await;
            Job::Page { room, after, fetched: fetch::page(&*source, &*token, room, after).await }
        });
    }
}

enum WriteStep {
    Payload(Vec<u8>),
    All,
}

async fn sleep_until_some(time: Option<Instant>) {
    match time {
        Some(time) => sleep_until(time).await,
        None => pending().await,
    }
}
