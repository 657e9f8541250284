//! The application's handle: [`Client`] makes requests, and retries messages until they are acknowledged.

use std::{
    sync::{Arc, OnceLock},
    time::Duration,
};

use hubbub_protocol::{
    ids::{MessageKey, RoomId, Seq},
    lists::Lists,
    op::{Mode, Op},
    push::{RoomState, Subscribed},
    rest::Sent,
};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::Value;
use tokio::{
    sync::{mpsc, oneshot, watch},
    time::{Instant, timeout},
};
use uuid::Uuid;

use crate::{
    config::Config,
    error::RequestError,
    retry,
    task_state::{Command, Shared, Task},
    update::Updates,
};

/// Requests that may be queued for the task: a session's in-flight limit. Further callers wait.
const REQUESTS_MAX: usize = 32;
/// Updates that may be queued for the application: 1,024 events at about 1 KB each, including their parsed form,
/// are 1 MB.
const UPDATES_MAX: usize = 1_024;
/// The close code reported when the client's task ended without one.
const GONE: u16 = 1006;

/// Makes requests and sends messages. Clones share one connection, which closes when the last is dropped.
#[derive(Debug, Clone)]
pub struct Client {
    commands: mpsc::Sender<Command>,
    shared: watch::Receiver<Shared>,
    answer_within: Duration,
    send_within: Duration,
}

/// A message to send, with a key that stays the same across retries.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Draft {
    pub room: RoomId,
    pub key: MessageKey,
    pub text: String,
    /// The message it replies to.
    pub reply_to: Option<Seq>,
    /// Ids of its files, at most 10.
    pub files: Vec<String>,
}

impl Draft {
    /// A text-only message with a new key.
    #[must_use]
    pub fn new(room: RoomId, text: &str) -> Self {
        Self { room, key: MessageKey(Uuid::now_v7()), text: text.to_owned(), reply_to: None, files: Vec::new() }
    }
}

impl Client {
    /// Connects and identifies. An unreachable node is retried until the request timeout.
    ///
    /// # Errors
    /// [`RequestError::Ended`] when the node refuses permanently, [`RequestError::Late`] when it does not answer in
    /// time.
    pub async fn connect(config: Config) -> Result<(Self, Updates), RequestError> {
        let (commands, queue) = mpsc::channel(REQUESTS_MAX);
        let (updates, receiver) = mpsc::channel(UPDATES_MAX);
        let (sender, shared) = watch::channel(Shared::default());
        let Config { answer_within, send_within, .. } = config;
        tokio::spawn(Task::new(config.complete(), queue, updates, sender).run());
        let mut client = Self { commands, shared, answer_within, send_within };
        let decided = client.shared.wait_for(|shared| shared.identified.is_some() || shared.ended.is_some());
        let begun = match timeout(answer_within, decided).await {
            Ok(decided) => decided.is_ok_and(|shared| shared.identified.is_some()),
            Err(_) => return Err(RequestError::Late),
        };
        if !begun {
            return Err(client.ended());
        }
        Ok((client, Updates(receiver)))
    }

    /// The answer to the last `identify`: the account, its communities and its rooms at that time.
    #[must_use]
    pub fn identified(&self) -> Arc<Value> {
        static NOTHING: OnceLock<Arc<Value>> = OnceLock::new();
        let known = self.shared.borrow().identified.clone();
        known.unwrap_or_else(|| NOTHING.get_or_init(Arc::default).clone())
    }

    /// The account's rooms as of the last `identify`; none with [`Config::with_sync`].
    #[must_use]
    pub fn rooms(&self) -> Vec<RoomState> {
        let identified = self.identified();
        identified.get("rooms").and_then(|rooms| Vec::deserialize(rooms).ok()).unwrap_or_default()
    }

    /// The account's communities, rooms and badges as they are now, for a client made [`Config::with_sync`]. Each
    /// change also comes as an update. A room that is followed live has its events instead of new badges.
    ///
    /// # Errors
    /// [`RequestError::Late`] when the first lists do not come in time, as without that setting.
    pub async fn lists(&self) -> Result<Arc<Lists>, RequestError> {
        let mut shared = self.shared.clone();
        let first = shared.wait_for(|shared| shared.lists.is_some() || shared.ended.is_some());
        let known = timeout(self.answer_within, first).await.map_err(|_| RequestError::Late)?;
        let lists = known.ok().and_then(|shared| shared.lists.clone());
        lists.ok_or_else(|| self.ended())
    }

    fn ended(&self) -> RequestError {
        RequestError::Ended(self.shared.borrow().ended.unwrap_or(GONE))
    }

    /// Sends a request and returns the answer's `ok` field. Dropping the future does not cancel a request that was
    /// already sent.
    ///
    /// # Errors
    /// [`RequestError`].
    pub async fn request(&self, op: Op) -> Result<Value, RequestError> {
        self.request_within(op, self.restores(), self.answer_within).await
    }

    fn restores(&self) -> u32 {
        self.shared.borrow().restores
    }

    async fn request_within(&self, op: Op, restores: u32, within: Duration) -> Result<Value, RequestError> {
        let (reply, wait) = oneshot::channel();
        let answer = async {
            self.commands.send(Command { op, restores, reply }).await.map_err(|_| self.ended())?;
            wait.await.unwrap_or_else(|_| {
                Err(if self.shared.borrow().ended.is_some() { self.ended() } else { RequestError::Disconnected })
            })
        };
        timeout(within, answer).await.unwrap_or(Err(RequestError::Late))
    }

    /// Sends a request and parses the answer into the type that the contract specifies.
    pub(crate) async fn ask<T: DeserializeOwned>(&self, op: Op) -> Result<T, RequestError> {
        serde_json::from_value(self.request(op).await?).map_err(|_| RequestError::Unreadable)
    }

    /// Follows a room across reconnects. With a live subscription, every event after `after` (or after the room's
    /// head) arrives through [`Updates`]. If the connection is lost during the call, it waits for the next one.
    ///
    /// # Errors
    /// [`RequestError`].
    pub async fn subscribe(
        &self,
        room: RoomId,
        after: Option<Seq>,
        mode: Mode,
    ) -> Result<Subscribed, RequestError> {
        let op = Op::Subscribe { room, after, mode };
        let answer = self.until_answered(self.answer_within, |_| op.clone()).await?;
        serde_json::from_value(answer).map_err(|_| RequestError::Unreadable)
    }

    /// Sends a message, retrying with the same key until it is answered.
    ///
    /// # Errors
    /// As [`Client::send_draft`].
    pub async fn send(&self, room: RoomId, text: &str, reply_to: Option<Seq>) -> Result<Sent, RequestError> {
        self.send_draft(&Draft { reply_to, ..Draft::new(room, text) }, self.send_within).await
    }

    /// Sends a message with a key chosen by the caller.
    ///
    /// # Errors
    /// As [`Client::send_draft`].
    pub async fn send_as(
        &self,
        room: RoomId,
        key: MessageKey,
        text: &str,
        reply_to: Option<Seq>,
    ) -> Result<Sent, RequestError> {
        self.send_draft(&Draft { key, reply_to, ..Draft::new(room, text) }, self.send_within).await
    }

    /// Sends `draft`, retrying until it is answered or `within` has elapsed. A failed draft can be sent again
    /// later: it never creates a duplicate message.
    ///
    /// # Errors
    /// The refusal, if it is permanent or persists until the deadline. After [`RequestError::Late`] or
    /// [`RequestError::Disconnected`], the message may have been sent.
    pub async fn send_draft(&self, draft: &Draft, within: Duration) -> Result<Sent, RequestError> {
        let Draft { room, key, text, reply_to, files } = draft;
        let op = |retry| Op::Send {
            room: *room,
            key: *key,
            text: text.clone(),
            reply_to: *reply_to,
            files: files.clone(),
            retry,
            also_to_room: false,
        };
        let answer = self.until_answered(within, op).await?;
        serde_json::from_value(answer).map_err(|_| RequestError::Unreadable)
    }

    /// Retries until there is a final answer or `within` has elapsed; the argument of `op` is true on a retry.
    async fn until_answered(&self, within: Duration, op: impl Fn(bool) -> Op) -> Result<Value, RequestError> {
        let (until, restores) = (Instant::now() + within, self.restores());
        for tries in 0.. {
            let left = until.saturating_duration_since(Instant::now());
            let error = match self.request_within(op(tries > 0), restores, self.answer_within.min(left)).await {
                Ok(answer) => return Ok(answer),
                Err(error) => error,
            };
            let left = until.saturating_duration_since(Instant::now());
            match retry::pause(&error, tries, left, rand::random()) {
                Some(pause) => tokio::time::sleep(pause).await,
                None => return Err(error),
            }
        }
        Err(RequestError::Late)
    }
}
