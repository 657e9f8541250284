//! A client that reconnects as the protocol requires, yet is cheap enough for a load generator.
//!
//! After a random delay it resumes from its cursor on another node, and resends unanswered messages with the same
//! key. So whatever happens to the nodes, every member must receive every message once and in order.
//!
//! # Invariants
//! - The ledger records one response per message, however often it was sent.
//! - Retryable refusals are not recorded; all others are.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, atomic::Ordering},
    time::{Duration, Instant},
};

use hubbub_client::Backoff;
use serde_json::Value;
use tokio::{
    sync::mpsc::Receiver,
    time::{Interval, MissedTickBehavior, interval_at, sleep, sleep_until},
};
use uuid::Uuid;

use crate::{
    ledger::{Entry, Ledger},
    link::Link,
    participants::shared::{Resumption, Shared, lock},
    peer::{Peer, hubbub::Session},
    scan::{Incoming, text_of},
    schedule::BODY_BYTES,
    scratch,
    ws::{self, Inbox},
};

/// Heartbeat interval: shorter than the 30 s that a node announces.
const HEARTBEAT: Duration = Duration::from_secs(20);
/// Delay after a retryable refusal.
const RETRY_DELAY: Duration = Duration::from_millis(250);

#[derive(Debug)]
pub(crate) struct ResumingClient {
    number: usize,
    /// The node it last used, modulo the number of nodes.
    place: usize,
    room: Arc<str>,
    shared: Arc<Shared>,
    session: String,
    link: Arc<Link>,
    inbox: Inbox,
    ledger: Arc<Mutex<Ledger>>,
    /// Where to resume from if nothing has been received yet.
    head: u64,
    unanswered: BTreeMap<u32, Unanswered>,
    pending_sends: Receiver<u32>,
    heartbeat: Interval,
}

#[derive(Debug)]
struct Unanswered {
    key: Uuid,
    retry_at: Option<Instant>,
}

/// What a client starts with.
#[derive(Debug)]
pub(crate) struct ClientConfig {
    pub(crate) number: usize,
    pub(crate) place: usize,
    pub(crate) room: Arc<str>,
    pub(crate) ledger: Arc<Mutex<Ledger>>,
    pub(crate) pending_sends: Receiver<u32>,
    pub(crate) shared: Arc<Shared>,
}

impl ResumingClient {
    pub(crate) fn new(config: ClientConfig, session: Session) -> Self {
        let ClientConfig { number, place, room, ledger, pending_sends, shared } = config;
        // Jitter, so that clients that connect together do not send heartbeats together.
        let first = Instant::now() + HEARTBEAT.mul_f64(rand::random());
        let mut heartbeat = interval_at(first.into(), HEARTBEAT);
        heartbeat.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let Session { token: session, link, inbox, head } = session;
        let (link, unanswered) = (Arc::new(link), BTreeMap::new());
        Self {
            number,
            place,
            room,
            shared,
            session,
            link,
            inbox,
            ledger,
            head,
            unanswered,
            pending_sends,
            heartbeat,
        }
    }

    /// Runs, reconnecting as needed, until its task is aborted.
    pub(crate) async fn run(mut self) {
        loop {
            self.run_connection().await;
            self.reconnect().await;
        }
    }

    /// Runs until the connection ends.
    async fn run_connection(&mut self) {
        if !self.take(&mut []) {
            return;
        }
        loop {
            let retry_at = self.unanswered.values().filter_map(|waiting| waiting.retry_at).min();
            let again = sleep_until(retry_at.unwrap_or_else(Instant::now).into());
            let is_open = tokio::select! {
                ready = self.link.stream().readable() => ready.is_ok() && self.read(),
                Some(number) = self.pending_sends.recv() => self.send(number).await,
                _ = self.heartbeat.tick() => self.say(&format!(r#"{{"id":{},"op":"heartbeat"}}"#, u32::MAX)).await,
                () = again, if retry_at.is_some() => self.send_again(Some(Instant::now())).await,
            };
            if !is_open {
                return;
            }
        }
    }

    async fn reconnect(&mut self) {
        self.shared.counts.away.fetch_add(1, Ordering::Relaxed);
        let mut failures = 0;
        let session = loop {
            sleep(Backoff::default().wait(failures, rand::random())).await;
            self.place += 1;
            match self.session().await {
                Some(session) => break session,
                None => failures += 1,
            }
        };
        (self.session, self.link, self.inbox) = (session.token, Arc::new(session.link), session.inbox);
        lock(&self.shared.returns).push(Resumption { back: Instant::now(), failures });
        self.shared.counts.away.fetch_sub(1, Ordering::Relaxed);
        // The next read detects any failure.
        let _ = self.send_again(None).await;
    }

    /// Resumes the session, or starts a new one if the node no longer has it; `None` if both fail.
    async fn session(&self) -> Option<Session> {
        let cursor = lock(&self.ledger).last_seq().unwrap_or(0).max(self.head);
        let (peer, number, place) = (&self.shared.peer, self.number, self.place);
        match peer.resume(number, place, &self.session, &self.room, cursor).await {
            Ok(session) => Some(session),
            Err(error) if error.is::<crate::link::SessionUnknown>() => {
                self.shared.counts.sessions_lost.fetch_add(1, Ordering::Relaxed);
                peer.identify(number, place, &self.room, Some(cursor)).await.ok()
            }
            Err(_) => None,
        }
    }

    /// Reads what has arrived; false when the connection has ended.
    fn read(&mut self) -> bool {
        let link = Arc::clone(&self.link);
        matches!(scratch::read(link.stream(), |fresh| self.take(fresh)), Ok(None | Some(true)))
    }

    fn take(&mut self, fresh: &mut [u8]) -> bool {
        lock(&self.shared.recorder).bytes(fresh.len());
        let mut inbox = std::mem::take(&mut self.inbox);
        let mut open = true;
        let whole = inbox.drain(fresh, |opcode, payload| {
            open &= opcode != ws::CLOSE;
            if opcode == ws::TEXT {
                self.enter(payload);
            }
        });
        self.inbox = inbox;
        whole.is_ok() && open
    }

    fn enter(&mut self, payload: &[u8]) {
        let mut incoming = self.shared.peer.hear(payload, &self.room);
        if let Incoming::Reply { id, ok } = incoming {
            incoming = self.answered(id, ok, payload);
        }
        let entry = lock(&self.ledger).enter(incoming, &self.shared.schedule);
        let now = Instant::now();
        match entry {
            Entry::Delivery { number } => lock(&self.shared.recorder).delivery(number, now, &self.shared.schedule),
            Entry::Answer { number } => lock(&self.shared.recorder).answer(number, now, &self.shared.schedule),
            Entry::Nothing => {}
        }
    }

    /// Decides how a reply is recorded.
    fn answered(&mut self, id: u32, ok: bool, payload: &[u8]) -> Incoming {
        let Some(waiting) = self.unanswered.get_mut(&id) else {
            return Incoming::Other;
        };
        if !ok && is_retryable(payload) {
            waiting.retry_at = Some(Instant::now() + RETRY_DELAY);
            return Incoming::Other;
        }
        self.unanswered.remove(&id);
        Incoming::Reply { id, ok }
    }

    async fn send(&mut self, number: u32) -> bool {
        let key = Uuid::now_v7();
        self.unanswered.insert(number, Unanswered { key, retry_at: None });
        let request = self.shared.peer.say(number, &self.room, key, &text_of(number, BODY_BYTES));
        self.say(&request).await
    }

    /// Resends unanswered messages: those that are due, or all of them.
    async fn send_again(&mut self, due: Option<Instant>) -> bool {
        let mut requests = Vec::new();
        for (number, waiting) in &mut self.unanswered {
            if due.is_none_or(|now| waiting.retry_at.is_some_and(|at| at <= now)) {
                waiting.retry_at = None;
                let text = text_of(*number, BODY_BYTES);
                let first = self.shared.peer.say(*number, &self.room, waiting.key, &text);
                requests.push(format!(r#"{},"retry":true}}"#, first.trim_end_matches('}')));
            }
        }
        for request in requests {
            if !self.say(&request).await {
                return false;
            }
        }
        true
    }

    async fn say(&self, request: &str) -> bool {
        self.link.send(ws::TEXT, request.as_bytes()).await.is_ok()
    }
}

fn is_retryable(refusal: &[u8]) -> bool {
    let refusal: Value = serde_json::from_slice(refusal).unwrap_or_default();
    refusal["error"]["retryable"] == true
}
