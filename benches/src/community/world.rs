//! A community with generated members, on actors and a store of its own.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::{SystemTime, UNIX_EPOCH},
};

use anyhow::{Context as _, Result};
use hubbub_actors::{Caller, Connection, Hub, HubConfig, Ports, session::SessionHandle, testing};
use hubbub_communities::{Communities, Notifications};
use hubbub_jobs::Runner;
use hubbub_protocol::{
    error::CloseCode,
    frame::Frame,
    ids::{CommunityId, RoomId, Seq, UserId},
    op::{Intents, Op},
    ports::Clock,
    rest::CreateCommunity,
    time::Timestamp,
};
use hubbub_storage::{
    Effect, SqliteStore,
    metadata::{Member, User},
};
use tempfile::TempDir;
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

/// Members stored in one transaction.
const BATCH: usize = 10_000;

#[derive(Debug)]
struct SystemClock;

impl Clock for SystemClock {
    fn now(&self) -> Timestamp {
        Timestamp(SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_millis() as i64))
    }
}

/// A stub connection that counts frames.
#[derive(Debug, Default)]
pub(super) struct Counts {
    pub(super) events: AtomicU64,
    pub(super) ephemeral_bytes: AtomicU64,
    answered: Notify,
}

impl Connection for Counts {
    fn reply(&self, _: Frame) {
        self.answered.notify_one();
    }

    fn control(&self, _: Frame) {}

    fn event(&self, _: RoomId, _: Seq, _: &Arc<Frame>) {
        self.events.fetch_add(1, Ordering::Relaxed);
    }

    fn ephemeral(&self, frame: &Arc<Frame>) {
        self.ephemeral_bytes.fetch_add(frame.payload().len() as u64, Ordering::Relaxed);
    }

    fn close(&self, _: CloseCode) {}
}

/// A member who is connected.
#[derive(Debug)]
pub(super) struct Person {
    pub(super) counts: Arc<Counts>,
    session: SessionHandle,
}

impl Person {
    /// Makes a request and waits for its response.
    pub(super) async fn request(&self, op: Op) {
        self.session.request(2, op);
        self.counts.answered.notified().await;
    }
}

/// A name of three syllables and a number, unrelated to the order of accounts.
pub(super) fn name_of(member: usize) -> String {
    let mut rng = (member as u64).wrapping_mul(0x9E37_79B9_7F4A_7C15) >> 20;
    let mut pick = |letters: &[u8]| {
        let letter = letters[(rng % letters.len() as u64) as usize];
        rng /= letters.len() as u64;
        char::from(letter)
    };
    let syllables: String = (0..3).flat_map(|_| [pick(b"bcdfghjklmnprstvwz"), pick(b"aeiou")]).collect();
    format!("{syllables}{member}")
}

#[derive(Debug)]
pub(crate) struct World {
    pub(crate) hub: Hub,
    pub(crate) communities: Communities,
    pub(crate) notifications: Notifications,
    pub(crate) owner: Caller,
    pub(crate) community: CommunityId,
    pub(crate) room: RoomId,
    /// Excluding the owner.
    pub(super) members: usize,
    _folder: TempDir,
}

impl World {
    pub(crate) fn user(member: usize) -> UserId {
        UserId::from_raw(member as u64 + 1)
    }

    pub(crate) async fn with(members: usize) -> Result<Self> {
        let folder = tempfile::tempdir()?;
        let store = SqliteStore::open(&folder.path().join("store.sqlite")).await?.shared();
        let ports = Ports { clock: Arc::new(SystemClock), ..testing::ports(Arc::default()) };
        let hub =
            Hub::start(store, ports, HubConfig { actors_max: usize::MAX / 100, ..HubConfig::default() }).await?;
        let (communities, notifications) = (Communities::new(hub.handles()), Notifications::new(hub.handles()));
        let (owner, now) = (Caller::without_device(Self::user(members)), hub.now());
        hub.store().apply(&[Effect::PutUser(Box::new(User::new(owner.user, "owner", now)))]).await?;
        let request = CreateCommunity { name: "Sea".to_owned(), description: String::new(), public: true };
        let community = communities.create(owner, request).await?.id;
        for first in (0..members).step_by(BATCH) {
            let of = |member| {
                [
                    Effect::PutUser(Box::new(User::new(Self::user(member), name_of(member), now))),
                    Effect::PutMember(Member::new(community, Self::user(member), now)),
                ]
            };
            hub.store().apply(&(first..members.min(first + BATCH)).flat_map(of).collect::<Vec<_>>()).await?;
        }
        let room =
            communities.room_manager().rooms(owner, community).await?.first().context("a community has a room")?.id;
        let mut runner = Runner::new(hub.jobs());
        notifications.register_jobs(&mut runner);
        tokio::spawn(runner.run(CancellationToken::new()));
        Ok(Self { hub, communities, notifications, owner, community, room, members, _folder: folder })
    }

    /// Connects the first `count` members.
    pub(super) async fn connect(&self, count: usize) -> Result<Vec<Person>> {
        let mut people = Vec::with_capacity(count);
        for member in 0..count {
            let (counts, caller) = (Arc::<Counts>::default(), Caller::without_device(Self::user(member)));
            let session =
                self.hub.sessions().identify(counts.clone(), 1, caller, String::new(), Intents::ALL).await;
            let session = session.map_err(|error| anyhow::anyhow!("a session was refused: {error:?}"))?;
            counts.answered.notified().await;
            people.push(Person { counts, session });
        }
        Ok(people)
    }
}
