//! A member who keeps sending, and checks everything that arrives.
//!
//! Every few messages it drops its connection with a send unanswered, resumes on the next node, and sends both that
//! message and the last acknowledged one again with their keys.

use std::{collections::BTreeMap, time::Duration};

use hubbub_app::drill::shapes::DrillAccount;
use hubbub_protocol::{error::CloseCode, ids::RoomId};
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::{
    sync::mpsc,
    time::{Instant, sleep},
};
use tokio_util::sync::CancellationToken;

use super::{
    error::{CallError, RETRY_AFTER, TIMEOUT},
    ledger::{Event, Message},
    logs::Written,
    report::{Check, seconds},
    run::{Run, send_request},
    socket::Socket,
};

/// The pause between two messages of all talkers together: at most 30 a second.
const SEND_INTERVAL: Duration = Duration::from_millis(34);
/// Messages on one connection. The number is odd, so that the rooms take turns at losing a response.
const ROUND: usize = 11;
/// How long a talker stays away, so that there is something to replay.
const AWAY_FOR: Duration = Duration::from_millis(150);

/// What a talker has exercised.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Tally {
    pub(super) deliveries: usize,
    pub(super) resumes: usize,
    pub(super) retries: usize,
}

/// The receiving half of a talker.
struct Inbox<'a> {
    run: &'a Run<'a>,
    /// The index of the node that it is connected to, or tries next.
    node: usize,
    cursors: BTreeMap<RoomId, u64>,
    /// Between `resume` and `resumed`. The contract allows duplicates, but a replay has only what was missed.
    is_replaying: bool,
    tally: Tally,
}

impl Inbox<'_> {
    fn take(&mut self, frame: &Value) {
        match frame["ev"].as_str() {
            Some("room") => match Event::deserialize(frame) {
                Ok(event) => {
                    self.run.report(self.run.ledger.lock().delivered(&event));
                    self.tally.deliveries += 1;
                    self.advance(event.room, event.seq, event.seq);
                }
                Err(error) => self.fail(Check::Delivery, &format!("sent an event that cannot be read: {error}")),
            },
            Some("gap") => {
                if let (Ok(room), Some(from), Some(to)) =
                    (RoomId::deserialize(&frame["room"]), frame["from"].as_u64(), frame["to"].as_u64())
                {
                    self.advance(room, from, to);
                }
            }
            Some("resumed") => self.is_replaying = false,
            _ => {}
        }
    }

    fn advance(&mut self, room: RoomId, from: u64, to: u64) {
        let Some(&cursor) = self.cursors.get(&room) else {
            return self.fail(Check::Privacy, &format!("sent an event of room {room} to somebody outside it"));
        };
        if from > cursor + 1 {
            self.fail(Check::Delivery, &format!("skipped event {} of room {room}", cursor + 1));
        } else if to <= cursor && self.is_replaying {
            self.fail(Check::Delivery, &format!("replayed event {to} of room {room}, which was not missed"));
        }
        self.cursors.insert(room, cursor.max(to));
    }

    /// Applies a room's state from `subscribe` or `resume`. After a gap, events continue from its head.
    fn follow(&mut self, room: RoomId, state: &Value) {
        if let Some(head) = state["head"].as_u64().filter(|_| state["gap"] == true) {
            self.cursors.insert(room, head);
        }
    }

    fn fail(&self, check: Check, what: &str) {
        self.run.findings.fail(check, format!("{} {what}", self.run.nodes[self.node]));
    }
}

pub(super) struct Talker<'a> {
    run: &'a Run<'a>,
    account: &'a DrillAccount,
    inbox: Inbox<'a>,
    socket: Option<Socket>,
    session: Option<Value>,
}

impl<'a> Talker<'a> {
    /// The talker with this index, which starts on the node with the same one.
    pub(super) fn new(run: &'a Run<'a>, index: usize) -> Self {
        let cursors = run.drill.rooms.map(|room| (room, 0)).into();
        let inbox = Inbox { run, node: run.next_up(index), cursors, is_replaying: false, tally: Tally::default() };
        Self { run, account: &run.drill.talkers[index], inbox, socket: None, session: None }
    }

    /// Takes the connection, or makes one.
    async fn connection(&mut self) -> Result<Socket, CallError> {
        if let Some(socket) = self.socket.take() {
            return Ok(socket);
        }
        let (inbox, token) = (&mut self.inbox, &self.account.token);
        let mut socket = self.run.nodes[inbox.node].socket().await?;
        inbox.is_replaying = self.session.is_some();
        if let Some(session) = &self.session {
            let resume = json!({"op": "resume", "token": token, "session": session, "cursors": inbox.cursors});
            let resumed = socket.request(resume, |frame| inbox.take(frame)).await?;
            for room in self.run.drill.rooms {
                inbox.follow(room, &resumed["rooms"][room.to_string()]);
            }
            inbox.tally.resumes += 1;
            self.session = Some(resumed["session"].clone());
        } else {
            let session = socket.identify(token).await?;
            for (room, after) in inbox.cursors.clone() {
                let subscribe = json!({"op": "subscribe", "room": room, "after": after});
                let state = socket.request(subscribe, |frame| inbox.take(frame)).await?;
                inbox.follow(room, &state);
            }
            self.session = Some(session);
        }
        Ok(socket)
    }

    fn move_on(&mut self) {
        (self.socket, self.inbox.node) = (None, self.run.next_up(self.inbox.node + 1));
    }

    async fn recover(&mut self, error: &CallError) {
        if matches!(error, CallError::Closed(code) if *code == CloseCode::SessionUnknown.code()) {
            self.session = None;
        }
        self.move_on();
        sleep(RETRY_AFTER).await;
    }

    async fn try_send(&mut self, message: &Message, retry: bool) -> Result<u64, CallError> {
        let mut socket = self.connection().await?;
        let response = socket.request(send_request(message, retry), |frame| self.inbox.take(frame)).await?;
        self.socket = Some(socket);
        self.inbox.tally.retries += usize::from(retry);
        self.run.acknowledged(message, &response)
    }

    /// Retries until the message is acknowledged. Gives up only after `quiet`, since an outage may be deliberate.
    async fn send(
        &mut self,
        message: &Message,
        mut retry: bool,
        quiet: &CancellationToken,
    ) -> Result<u64, CallError> {
        let begun = Instant::now();
        let mut deadline = begun + TIMEOUT;
        let outcome = loop {
            if !quiet.is_cancelled() {
                deadline = Instant::now() + TIMEOUT;
            }
            match self.try_send(message, retry).await {
                Err(error) if !error.is_final() && Instant::now() < deadline => self.recover(&error).await,
                outcome => break outcome,
            }
            retry = true;
        };
        if let Some(pause) = self.run.findings.waited(begun - self.run.started, begun.elapsed()) {
            self.run.progress(&format!("messages have paused for {}", seconds(pause)));
        }
        outcome
    }

    async fn listen(&mut self, time: Duration) -> Result<(), CallError> {
        let (mut socket, until) = (self.connection().await?, Instant::now() + time);
        while let Some(frame) = socket.next(until).await? {
            self.inbox.take(&frame);
        }
        self.socket = Some(socket);
        Ok(())
    }

    /// Talks until `quiet`, and for at least one round. Acknowledged messages go to `written` while it has room.
    pub(super) async fn talk(
        &mut self,
        written: mpsc::Sender<Written>,
        quiet: &CancellationToken,
    ) -> Result<(), CallError> {
        let (run, mut previous) = (self.run, None);
        let interval = SEND_INTERVAL * u32::try_from(run.drill.talkers.len()).unwrap_or(u32::MAX);
        // Connect first, so that signing in is not counted as a pause. On failure, the first message retries.
        self.socket = self.connection().await.ok();
        for number in (1..).take_while(|number| *number <= ROUND + 1 || !quiet.is_cancelled()) {
            let message = run.draft(self.account, run.drill.rooms[number % 2], format!("drill message {number}"));
            let hops = number % ROUND == 0;
            if hops {
                if let Some(socket) = &mut self.socket {
                    // Delivery is deliberately left uncertain.
                    let _ = socket.write(send_request(&message, false)).await;
                }
                self.move_on();
                sleep(AWAY_FOR).await;
            }
            let seq = self.send(&message, hops, quiet).await?;
            let _ = written.try_send(Written { room: message.room, seq, through: self.inbox.node });
            if let Some(previous) = previous.replace(message).filter(|_| hops) {
                self.send(&previous, true, quiet).await?;
            }
            if self.listen(interval).await.is_err() {
                self.move_on();
            }
        }
        Ok(())
    }

    /// Waits until everything in the ledger has arrived.
    pub(super) async fn catch_up(mut self) -> Tally {
        let deadline = Instant::now() + TIMEOUT;
        for room in self.run.drill.rooms {
            let head = self.run.ledger.lock().head(room);
            while self.inbox.cursors[&room] < head {
                if Instant::now() >= deadline {
                    self.inbox.fail(Check::Delivery, &format!("never delivered event {head} of room {room}"));
                    break;
                }
                if let Err(error) = self.listen(SEND_INTERVAL).await {
                    self.recover(&error).await;
                }
            }
        }
        self.inbox.tally
    }
}
