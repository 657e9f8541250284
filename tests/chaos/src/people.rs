//! Simulated users. During faults each sends, follows every room, reads history, and records what it sees.
//!
//! Half of them sit behind a [`LoadBalancer`] and move to another node now and then; the other half stay with one node whatever
//! happens to it.
//!
//! # Invariants
//!
//! * `send` and `read` are recorded before they can take effect; everything else after it has happened.
//! * Each attempt of a send is recorded, since a retry may be stored before or after messages sent in between.

use std::{
    collections::BTreeMap,
    net::SocketAddr,
    sync::{Arc, Mutex, atomic::Ordering},
    time::Duration,
};

use anyhow::Context as _;
use futures_util::future::join_all;
use hubbub_client::{Client, RequestError, Update, Updates};
use hubbub_protocol::{
    event::EventBody,
    ids::{MessageKey, RoomId, Seq},
    op::{Mode, Op, Page},
    rest::{Sent, SignedIn},
};
use hubbub_tests::{
    cluster::{
        community::{TestCommunity, config},
        load_balancer::{Health, LoadBalancer},
        members::Members,
    },
    history::{Op as What, Record},
    secrets,
};
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use serde::Deserialize as _;
use tokio::{
    sync::watch,
    task::JoinHandle,
    time::{Instant, sleep, sleep_until},
};
use uuid::Uuid;

use crate::{recorder::record, shared::Shared};

/// How long a send is tried, as the client's own default.
const SEND_TIMEOUT: Duration = Duration::from_secs(60);
/// Pause before a send is tried again, in milliseconds.
const RETRY_DELAY_MS: std::ops::Range<u64> = 50..400;
/// The maximum number of pipelined sends.
const BURST_MAX: usize = 16;
/// One action in this many reads history.
const READS_ONE_IN: u32 = 6;
/// How long a person stays at a node, in milliseconds.
const STAYS_MS: std::ops::Range<u64> = 4_000..15_000;
/// Messages per history page.
const PAGE: usize = 50;

/// The newest seq received, by room.
type Seen = Arc<Mutex<BTreeMap<RoomId, Seq>>>;

/// A simulated user's seed and send rate.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Habits {
    pub(crate) seed: u64,
    /// Sends a second, if the nodes keep up.
    pub(crate) rate: f64,
}

#[derive(Debug)]
pub(crate) struct Person {
    name: String,
    /// Held because dropping the last handle ends the client.
    _client: Client,
    seen: Seen,
    follows: JoinHandle<()>,
    talks: Option<JoinHandle<Option<LoadBalancer>>>,
    /// Kept alive so that outstanding events still arrive.
    load_balancer: Option<LoadBalancer>,
}

impl Person {
    /// Makes an account, connects at `node` and begins to follow and to talk until `over`.
    ///
    /// # Errors
    /// If a request is refused.
    pub(crate) async fn begin(
        members: &Members,
        test_community: &TestCommunity,
        shared: &Arc<Shared>,
        health: &Health,
        number: usize,
        habits: Habits,
        over: watch::Receiver<bool>,
    ) -> anyhow::Result<Self> {
        let (name, node) = (format!("person-{number}"), number % members.len());
        let signed = test_community.person(&members.url(node), &name).await?;
        let nodes: Vec<SocketAddr> = (0..members.len())
            .map(|node| SocketAddr::from((members.lab.address(node), members.lab.ports(node).public)))
            .collect();
        // Half of each node's clients move between nodes.
        let moves = (number / members.len()) % 2 == 1;
        let load_balancer =
            if moves { Some(LoadBalancer::before(nodes, node, health.clone()).await?) } else { None };
        let url = load_balancer.as_ref().map_or_else(|| members.url(node), LoadBalancer::url);
        Self::at((&url, load_balancer), signed, test_community, shared, habits, over).await
    }

    /// Connects to `url`, follows every room, and talks until `over`.
    ///
    /// # Errors
    /// If a request is refused.
    pub(crate) async fn at(
        (url, load_balancer): (&str, Option<LoadBalancer>),
        signed: SignedIn,
        test_community: &TestCommunity,
        shared: &Arc<Shared>,
        habits: Habits,
        over: watch::Receiver<bool>,
    ) -> anyhow::Result<Self> {
        let name = signed.user.name.clone();
        let (client, updates) =
            Client::connect(config(url, signed)).await.with_context(|| format!("{name} cannot connect"))?;
        let seen = Seen::default();
        let follows = tokio::spawn(follow(name.clone(), updates, shared.clone(), seen.clone()));
        for room in &test_community.rooms {
            let begin = Record { seq: Some(0), ..record(&name, What::Begin, &room.to_string()) };
            shared.recorder.note(&begin);
            client.subscribe(*room, Some(Seq(0)), Mode::Live).await.context("subscribe")?;
        }
        let talker = Talker {
            name: name.clone(),
            client: client.clone(),
            rooms: test_community.rooms.clone(),
            shared: shared.clone(),
            random: StdRng::seed_from_u64(habits.seed),
            rate: habits.rate,
            load_balancer,
        };
        let talks = Some(tokio::spawn(talker.talk(over)));
        Ok(Self { name, _client: client, seen, follows, talks, load_balancer: None })
    }

    /// Waits until all of this user's sends have completed.
    pub(crate) async fn finish_sends(&mut self) {
        if let Some(talks) = self.talks.take() {
            // A panic is printed by the default hook, and fails the run through its unanswered sends.
            self.load_balancer = talks.await.ok().flatten();
        }
    }

    /// Whether this user has received all events up to `heads`.
    #[must_use]
    pub(crate) fn has_seen(&self, heads: &BTreeMap<RoomId, Seq>) -> bool {
        let seen = self.seen.lock().expect("not poisoned");
        heads.iter().all(|(room, head)| *head == Seq(0) || seen.get(room).is_some_and(|seq| seq >= head))
    }

    /// Records `quiet` for each room, and disconnects.
    pub(crate) fn leaves(self, shared: &Shared, rooms: &[RoomId]) {
        self.follows.abort();
        for room in rooms {
            shared.recorder.note(&record(&self.name, What::Quiet, &room.to_string()));
        }
    }
}

/// Records incoming updates.
async fn follow(name: String, mut updates: Updates, shared: Arc<Shared>, seen: Seen) {
    let mut connections = 0_u64;
    while let Some(update) = updates.next().await {
        let handed = |room: RoomId, seq: Seq, key: Option<MessageKey>| {
            let key = key.map(|key| key.to_string());
            shared.recorder.note(&Record {
                seq: Some(seq.0),
                key,
                ..record(&name, What::Event, &room.to_string())
            });
            shared.tally.events.fetch_add(1, Ordering::Relaxed);
            seen.lock().expect("not poisoned").insert(room, seq);
        };
        match update {
            Update::Event(event, _) => {
                let key = event.key.filter(|_| matches!(event.body, EventBody::MessageCreated(_)));
                handed(event.room, event.seq, key);
            }
            Update::LaterEvent { room, seq, .. } => handed(room, seq, None),
            Update::Lost { room, from, to } => {
                let (from, to) = (Some(from.0), Some(to.0));
                shared.recorder.note(&Record { from, to, ..record(&name, What::Gap, &room.to_string()) });
                // Nothing is purged in a run, so nothing may be gone.
                shared.trouble(format!("{name} was told that {from:?} to {to:?} of {room} are gone from the log"));
            }
            Update::Connected => {
                connections += 1;
                if connections > 1 {
                    let at: Vec<_> = {
                        let seen = seen.lock().expect("not poisoned");
                        seen.iter().map(|(room, seq)| (*room, *seq)).collect()
                    };
                    for (room, seq) in at {
                        let resume = record(&name, What::Resume, &room.to_string());
                        shared.recorder.note(&Record { seq: Some(seq.0), ..resume });
                    }
                }
            }
            Update::Rewound { room, head } => {
                shared
                    .trouble(format!("{name} was told that the log of {room} ends at {head}, before what it saw"));
            }
            Update::Unfollowed { room, refusal } => {
                shared.trouble(format!("{name} was told that it follows {room} no longer: {refusal}"));
            }
            Update::Ended(code) => shared.trouble(format!("{name} was sent away with {code}")),
            Update::Push(_) | Update::Disconnected => {}
        }
    }
}

/// The outcome of a send.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum SendOutcome {
    /// It is stored.
    Acked(Seq),
    /// The last try was refused, or not answered.
    Nothing(RequestError),
}

/// Retries a send until it is acknowledged or `within` has passed, and records each attempt.
pub(crate) async fn send(
    shared: &Shared,
    name: &str,
    client: &Client,
    room: RoomId,
    text: &str,
    within: Duration,
) -> SendOutcome {
    let (key, until) = (MessageKey(Uuid::now_v7()), Instant::now() + within);
    let line = |what| Record { key: Some(key.to_string()), ..record(name, what, &room.to_string()) };
    for tries in 0_u32.. {
        shared.recorder.note(&line(What::Send));
        let op = Op::Send {
            room,
            key,
            text: text.to_owned(),
            reply_to: None,
            files: Vec::new(),
            retry: tries > 0,
            also_to_room: false,
        };
        let answer =
            client.request(op).await.and_then(|ok| Sent::deserialize(ok).map_err(|_| RequestError::Unreadable));
        let error = match answer {
            Ok(sent) => {
                shared.recorder.note(&Record { seq: Some(sent.seq.0), ..line(What::Ack) });
                shared.tally.acks.fetch_add(1, Ordering::Relaxed);
                return SendOutcome::Acked(sent.seq);
            }
            Err(error) => error,
        };
        let (what, last) = match &error {
            RequestError::Refused(refusal) => (What::Fail, !refusal.retryable),
            RequestError::Disconnected | RequestError::Late => (What::Unknown, false),
            RequestError::Ended(_) | RequestError::NoToken(_) | RequestError::Unreadable => (What::Unknown, true),
        };
        shared.recorder.note(&line(what));
        if last || Instant::now() >= until {
            shared.trouble(format!("{name} sent {key} to {room} {} times, and at last: {error}", tries + 1));
            return SendOutcome::Nothing(error);
        }
        sleep(Duration::from_millis(rand::random_range(RETRY_DELAY_MS))).await;
    }
    SendOutcome::Nothing(RequestError::Late)
}

/// The sending and reading half of a [`Person`].
struct Talker {
    name: String,
    client: Client,
    rooms: Vec<RoomId>,
    shared: Arc<Shared>,
    random: StdRng,
    rate: f64,
    load_balancer: Option<LoadBalancer>,
}

impl Talker {
    async fn talk(mut self, over: watch::Receiver<bool>) -> Option<LoadBalancer> {
        let mut sent = 0_u64;
        let mut moves_at = self.stays();
        while !*over.borrow() {
            let room = self.rooms[self.random.random_range(0..self.rooms.len())];
            if self.random.random_range(0..READS_ONE_IN) == 0 {
                self.read(room).await;
            } else {
                let burst = self.random.random_range(1..=BURST_MAX.min(self.rate.ceil() as usize));
                let next = Instant::now() + Duration::from_secs_f64(burst as f64 / self.rate);
                let texts: Vec<String> = (0..burst)
                    .map(|_| {
                        sent += 1;
                        format!("{} {} says {sent}", secrets::TEXT, self.name)
                    })
                    .collect();
                // The sends are queued in this order, and retried independently.
                join_all(
                    texts.iter().map(|text| send(&self.shared, &self.name, &self.client, room, text, SEND_TIMEOUT)),
                )
                .await;
                sleep_until(next).await;
            }
            if let Some(load_balancer) = self.load_balancer.as_ref().filter(|_| Instant::now() >= moves_at) {
                load_balancer.move_on();
                moves_at = self.stays();
            }
        }
        self.load_balancer
    }

    fn stays(&mut self) -> Instant {
        Instant::now() + Duration::from_millis(self.random.random_range(STAYS_MS))
    }

    /// Reads the newest page. Failures are expected during faults.
    async fn read(&mut self, room: RoomId) {
        let line = |what| record(&self.name, what, &room.to_string());
        self.shared.recorder.note(&line(What::Read));
        let Ok(page) = self.client.history(room, Page::Newest, PAGE).await else { return };
        let first = page.messages.first().map_or(1, |message| message.seq.0);
        let events = page
            .messages
            .iter()
            .filter_map(|message| message.key.map(|key| (message.seq.0, key.to_string())))
            .collect();
        let from = Some(if page.more_before { first } else { 1 });
        self.shared.recorder.note(&Record { from, to: Some(page.head.0), events, ..line(What::History) });
        self.shared.tally.reads.fetch_add(1, Ordering::Relaxed);
    }
}
