//! A test fixture for conversations: an in-memory store with rooms, threads and message events.

use std::{
    collections::BTreeMap,
    path::Path,
    sync::Arc,
    time::{Duration, Instant},
};

use hubbub_protocol::{
    event::{Event, EventBody, MessageContent},
    ids::{Epoch, NodeId, RoomId, Seq, ShardSeq, UserId},
    room::{Parent, RoomKind},
    shard::{ShardBits, ShardId},
    text::Mentions,
    time::Timestamp,
};
use hubbub_search::{
    Found, Request, Searcher, Settings, State, StoreSource,
    query::{Names, Query, Zone, parse},
};
use hubbub_storage::{
    AppendBatch, AppendOutcome, Effect, EffectStore as _, LogStore, MemStore, NewEvent, ShardAppend,
    metadata::{Room, User},
};

pub(crate) const BITS: ShardBits = ShardBits::new(2);
/// The folder of the index, named after its format.
pub(crate) const INDEX: &str = "4";
/// Long enough for nothing to be committed.
pub(crate) const NEVER: Duration = Duration::from_secs(3_600);
/// Short enough for everything to be committed.
pub(crate) const SOON: Duration = Duration::from_millis(5);
/// The start time of the tests.
const START_TIME: i64 = 1_720_000_000_000;

/// The activity in a set of rooms.
pub(crate) struct Talk {
    pub(crate) store: Arc<MemStore>,
    heads: BTreeMap<ShardId, ShardSeq>,
    seqs: BTreeMap<RoomId, Seq>,
    now: i64,
}

/// An event: its room, author, optional time and body.
pub(crate) type Happening = (RoomId, UserId, Option<Timestamp>, EventBody);

/// The body of a new message.
pub(crate) fn message_body(text: &str, reply_to: Option<Seq>) -> EventBody {
    let (text, mentions) = (text.to_owned(), Mentions::of(text));
    EventBody::MessageCreated(Box::new(MessageContent { text, mentions, reply_to, ..MessageContent::default() }))
}

/// A query by user 1, who knows user 2 as `bob`.
pub(crate) fn query(text: &str) -> Query {
    let parsed = parse(text, &Zone::utc(Timestamp(1_720_600_000_000))).expect("a search");
    let people = [("bob".to_owned(), vec![UserId::from_raw(2)])].into();
    parsed.resolve(&Names { me: Some(UserId::from_raw(1)), people, ..Names::default() }).expect("known names")
}

impl Talk {
    pub(crate) async fn new() -> Self {
        let store = Arc::new(MemStore::new());
        let shards: Vec<(ShardId, Epoch)> = (0..BITS.count()).map(|shard| (ShardId(shard), Epoch(1))).collect();
        store.activate(&shards, NodeId(1)).await.expect("a store in memory");
        Self { store, heads: BTreeMap::new(), seqs: BTreeMap::new(), now: START_TIME }
    }

    /// Creates a room or a thread's room.
    pub(crate) async fn room(&self, id: u64, name: &str, parent: Option<Parent>) -> RoomId {
        let id = RoomId::from_raw(id);
        let room = Room {
            parent,
            ..Room::new(
                id,
                None,
                if parent.is_some() { RoomKind::Thread } else { RoomKind::Text },
                name,
                Timestamp(START_TIME),
            )
        };
        self.store.apply(&[Effect::PutRoom(Box::new(room))]).await.expect("a store in memory");
        id
    }

    /// Creates or renames an account.
    pub(crate) async fn person(&self, id: UserId, name: &str, display: &str) {
        let user = User { display: display.to_owned(), ..User::new(id, name, Timestamp(START_TIME)) };
        self.store.apply(&[Effect::PutUser(Box::new(user))]).await.expect("a store in memory");
    }

    /// Appends one event; returns its seq.
    pub(crate) async fn happen(&mut self, room: RoomId, by: UserId, body: EventBody) -> Seq {
        self.happen_all(vec![(room, by, None, body)]).await[0]
    }

    /// Appends several events, in order.
    pub(crate) async fn happen_all(&mut self, happenings: Vec<Happening>) -> Vec<Seq> {
        let (mut parts, mut seqs): (BTreeMap<ShardId, ShardAppend>, Vec<Seq>) = Default::default();
        for (room, by, ts, body) in happenings {
            self.now += 1_000;
            let shard = BITS.shard_of(room);
            let seq = self.seqs.entry(room).or_default();
            *seq = seq.next();
            let event = Event { room, seq: *seq, ts: ts.unwrap_or(Timestamp(self.now)), by, key: None, body };
            let head = self.heads.entry(shard).or_default();
            let part = parts.entry(shard).or_insert_with(|| ShardAppend {
                shard,
                epoch: Epoch(1),
                old_head: *head,
                events: Vec::new(),
                effects: Vec::new(),
            });
            *head = head.next();
            part.events.push(NewEvent::of(&event, *head, event.encode()));
            seqs.push(event.seq);
        }
        let batch = AppendBatch { shards: parts.into_values().collect() };
        let outcomes = self.store.append(&batch).await.expect("a store in memory");
        assert!(outcomes.iter().all(|outcome| *outcome == AppendOutcome::Committed), "{outcomes:?}");
        seqs
    }

    /// A searcher over all shards.
    pub(crate) async fn searcher(&self, folder: &Path, commit_interval: Duration) -> Searcher {
        let settings = Settings { commit_interval, ..Settings::in_folder(folder.to_owned()) };
        let searcher = Searcher::open(settings, Arc::new(StoreSource(self.store.clone())), BITS).await;
        searcher.follow((0..BITS.count()).map(ShardId));
        searcher
    }
}

/// Repeats the search until it covers all earlier messages.
pub(crate) async fn find(searcher: &Searcher, request: &Request) -> Found {
    let begun = Instant::now();
    loop {
        let found = searcher.search(request.clone()).await.expect("an answer");
        if found.complete {
            assert_eq!(searcher.status().failure, None);
            return found;
        }
        assert!(begun.elapsed() < Duration::from_secs(60), "still not complete: {:?}", searcher.status());
    }
}

/// Waits until the index has everything.
pub(crate) async fn indexed(searcher: &Searcher) {
    let begun = Instant::now();
    while searcher.status().state != State::Following || searcher.status().documents == 0 {
        assert!(begun.elapsed() < Duration::from_secs(600), "still not indexed: {:?}", searcher.status());
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}
