//! Random conversations, changes, permissions and searches: the index and the tail return exactly what matching
//! each message individually gives, and messages that the reader may not read never affect the result.

use std::{collections::BTreeMap, time::Duration};

use hubbub_protocol::{
    emoji::Emoji,
    event::EventBody,
    ids::{RoomId, Seq, UserId},
    message::MessageState,
    room::Parent,
    text::Mentions,
    time::Timestamp,
};
use hubbub_search::{
    Found, Highlighter, Request, Searcher,
    query::{Attribute, FilterKind, Names, Query, Sort, Zone, parse},
};
use hubbub_storage::{LogStore, RoomStore as _, Window};
use proptest::{
    prelude::*,
    test_runner::{RngAlgorithm, TestRng, TestRunner},
};
use tempfile::TempDir;

use crate::talk::{Talk, find, message_body};

const WORDS: [&str; 14] = [
    "tide",
    "tides",
    "the",
    "sea",
    "moon",
    "mooring",
    "東京都",
    "京都",
    "readFile",
    "file",
    "sun",
    "https://example.org",
    "🎉",
    "`code`",
];
const SEARCHES: [&str; 24] = [
    "tide",
    "tides",
    "the",
    "moon",
    "sea",
    "\"the tide\"",
    "mo*",
    "東京",
    "京都",
    "京",
    "readfile",
    "file",
    "party",
    "sun OR moon",
    "-sea",
    "-\"the tide\"",
    "from:1",
    "from:1 from:2",
    "-from:2",
    "has:reaction",
    "is:thread",
    "is:pinned",
    "has:link",
    "in:1",
];
const ROOMS: u64 = 3;

/// A change to the conversation, or a search of it.
#[derive(Debug, Clone)]
enum Step {
    Say(u64, u64, Vec<usize>),
    Edit(usize, Vec<usize>),
    Delete(usize),
    React(usize),
    Pin(usize),
    Thread(usize, Vec<usize>),
    Reopen,
    Rebuild,
    Pause,
    Search(Vec<usize>, u64, bool),
}

fn step() -> impl Strategy<Value = Step> {
    let words = || prop::collection::vec(0..WORDS.len(), 1..6);
    let which = || 0..1_000_usize;
    prop_oneof![
        10 => (0..6_u64, 1..4_u64, words()).prop_map(|(room, by, words)| Step::Say(room, by, words)),
        2 => (which(), words()).prop_map(|(which, words)| Step::Edit(which, words)),
        2 => which().prop_map(Step::Delete),
        1 => which().prop_map(Step::React),
        1 => which().prop_map(Step::Pin),
        2 => (which(), words()).prop_map(|(which, words)| Step::Thread(which, words)),
        1 => Just(Step::Reopen),
        1 => Just(Step::Rebuild),
        2 => Just(Step::Pause),
        8 => (prop::collection::vec(0..SEARCHES.len(), 1..4), 0..8_u64, any::<bool>())
            .prop_map(|(parts, scope, newest)| Step::Search(parts, scope, newest)),
    ]
}

fn text(words: &[usize]) -> String {
    words.iter().map(|word| WORDS[*word]).collect::<Vec<_>>().join(" ")
}

/// A conversation, built up step by step.
struct World {
    talk: Talk,
    folder: TempDir,
    searcher: Searcher,
    /// Rooms and threads, each with the room whose members read it.
    rooms: Vec<(RoomId, RoomId)>,
    messages: Vec<(RoomId, Seq)>,
}

impl World {
    async fn new() -> Self {
        let (folder, talk) = (TempDir::new().expect("a folder"), Talk::new().await);
        let mut rooms = Vec::new();
        for id in 1..=ROOMS {
            let room = talk.room(id, "room", None).await;
            rooms.push((room, room));
        }
        let searcher = Self::open(&talk, &folder).await;
        Self { talk, folder, searcher, rooms, messages: Vec::new() }
    }

    async fn open(talk: &Talk, folder: &TempDir) -> Searcher {
        talk.searcher(folder.path(), Duration::from_millis(3)).await
    }

    async fn take(&mut self, step: Step) {
        let message = |which: usize| self.messages.get(which % self.messages.len().max(1)).copied();
        let by = UserId::from_raw(1);
        match step {
            Step::Say(room, by, words) => {
                let (room, _) = self.rooms[usize::try_from(room).expect("small") % self.rooms.len()];
                let seq = self.talk.happen(room, UserId::from_raw(by), message_body(&text(&words), None)).await;
                self.messages.push((room, seq));
            }
            Step::Edit(which, words) => {
                let Some((room, target)) = message(which) else { return };
                let edited = EventBody::MessageEdited { target, text: text(&words), mentions: Mentions::default() };
                self.talk.happen(room, by, edited).await;
            }
            Step::Delete(which) => {
                let Some((room, target)) = message(which) else { return };
                self.talk
                    .happen(room, by, EventBody::MessageDeleted { target, reason: None, moved_to: None })
                    .await;
            }
            Step::React(which) => {
                let Some((room, target)) = message(which) else { return };
                let emoji = Emoji::parse("👍").expect("an emoji");
                self.talk.happen(room, by, EventBody::ReactionAdded { target, emoji, count: None }).await;
            }
            Step::Pin(which) => {
                let Some((room, target)) = message(which) else { return };
                self.talk.happen(room, by, EventBody::MessagePinned { target }).await;
            }
            Step::Thread(which, title) => {
                let Some((room, seq)) = message(which) else { return };
                let state = self.talk.store.message(room, seq).await.expect("a store").expect("a message");
                let Some(&(_, scope)) = self.rooms[..3].iter().find(|(id, _)| *id == room) else { return };
                if state.thread.is_some() {
                    return;
                }
                let title = text(&title);
                let thread =
                    self.talk.room(100 + self.rooms.len() as u64, &title, Some(Parent { room, seq })).await;
                self.talk.happen(room, by, EventBody::ThreadCreated { target: seq, room: thread, title }).await;
                self.rooms.push((thread, scope));
            }
            Step::Reopen => {
                self.searcher.close().await;
                self.searcher = Self::open(&self.talk, &self.folder).await;
            }
            Step::Rebuild => self.searcher.rebuild(),
            Step::Pause => tokio::time::sleep(Duration::from_millis(8)).await,
            Step::Search(parts, scope, newest) => self.search(&parts, scope, newest).await,
        }
    }

    async fn search(&self, parts: &[usize], scope: u64, newest: bool) {
        let text = parts.iter().map(|part| SEARCHES[*part]).collect::<Vec<_>>().join(" ");
        let parsed = parse(&text, &Zone::utc(Timestamp(0))).expect("a search");
        let people = (1..4).map(|id| (id.to_string(), vec![UserId::from_raw(id)])).collect();
        let rooms = [("1".to_owned(), vec![RoomId::from_raw(1)])].into();
        let sort = if newest { Sort::Newest } else { Sort::Relevance };
        let query = Query { sort, ..parsed.resolve(&Names { me: None, people, rooms }).expect("known names") };
        let readable = (1..=ROOMS).filter(|id| scope & (1 << (id - 1)) != 0).map(RoomId::from_raw);
        let mut request = Request::new(query, readable.collect(), 1_000);
        request.counts = true;
        let found = find(&self.searcher, &request).await;
        let expected = self.expected(&request, &found).await;
        let mut hits: Vec<(RoomId, Seq)> = found.hits.iter().map(|hit| (hit.room, hit.seq)).collect();
        if request.query.order() == Sort::Newest {
            let times: Vec<_> = found.hits.iter().map(|hit| hit.ts).collect();
            assert!(times.is_sorted_by(|one, other| one >= other), "{text}");
        }
        hits.sort_unstable();
        let keys: Vec<(RoomId, Seq)> = expected.keys().copied().collect();
        assert_eq!(hits, keys, "{text}, {sort:?}, corrected {:?}", found.corrections);
        assert_eq!(found.total, keys.len() as u64, "{text}");
        let counts = found.counts.expect("they were asked for");
        for (room, count) in counts.rooms {
            assert_eq!(expected.values().filter(|scope| **scope == room).count() as u64, count, "{text}");
        }
        assert_eq!(counts.authors.iter().map(|(_, count)| count).sum::<u64>(), found.total);
    }

    /// Every message that matches when tested individually, with the room whose members may read it.
    async fn expected(&self, request: &Request, found: &Found) -> BTreeMap<(RoomId, Seq), RoomId> {
        let marks = Highlighter::new(&request.query, &found.corrections);
        let mut expected = BTreeMap::new();
        for (room, scope) in self.rooms.iter().filter(|(_, scope)| request.scope.contains(*scope)) {
            let page = self.talk.store.messages(*room, Window::Newest, 10_000).await.expect("a store");
            for message in page.messages.into_iter().filter(|message| !message.deleted) {
                let title = match &message.thread {
                    Some((thread, _)) => {
                        self.talk.store.room(*thread).await.expect("a store").map(|room| room.name)
                    }
                    None => None,
                };
                if marks.matches_text(&message.text, title.as_deref()) && passes(&request.query, &message, *scope) {
                    expected.insert((*room, message.seq), *scope);
                }
            }
        }
        expected
    }
}

fn passes(query: &Query, message: &MessageState, scope: RoomId) -> bool {
    let holds = |kind: &FilterKind| match kind {
        FilterKind::From(user) => message.by == *user,
        FilterKind::In(room) => scope == *room,
        FilterKind::Has(Attribute::Link) => message.text.contains("https://example.org"),
        FilterKind::Has(Attribute::Reaction) => !message.reactions.is_empty(),
        FilterKind::Has(Attribute::Pinned) => message.pinned,
        FilterKind::Has(Attribute::Thread) => message.thread.is_some() || scope != message.room,
        other => panic!("no search here has {other:?}"),
    };
    let authors =
        query.filters.iter().filter(|filter| !filter.excluded && matches!(filter.kind, FilterKind::From(_)));
    let is_by_one = authors.clone().count() == 0 || authors.clone().any(|filter| holds(&filter.kind));
    let others =
        query.filters.iter().filter(|filter| filter.excluded || !matches!(filter.kind, FilterKind::From(_)));
    is_by_one && others.into_iter().all(|filter| holds(&filter.kind) != filter.excluded)
}

#[test]
fn index_agrees_with_per_message_matching() {
    check_agreement(10);
}

#[test]
fn heavy_index_agrees_with_per_message_matching() {
    check_agreement(40);
}

fn check_agreement(cases: u32) {
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build().expect("a runtime");
    let config =
        ProptestConfig { failure_persistence: None, max_shrink_iters: 200, ..ProptestConfig::with_cases(cases) };
    let mut runner = TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha));
    let result = runner.run(&prop::collection::vec(step(), 10..60), |steps| {
        runtime.block_on(async {
            let mut world = World::new().await;
            for step in steps {
                world.take(step).await;
            }
            world.searcher.close().await;
        });
        Ok(())
    });
    result.expect("they agree");
}
