//! The index follows changes to messages and shards, and recovers from damage.

use std::fs;

use hubbub_protocol::{
    emoji::Emoji,
    event::EventBody,
    ids::{RoomId, Seq, UserId},
    room::Parent,
    shard::ShardId,
    text::Mentions,
    time::Timestamp,
};
use hubbub_search::{
    Cursor, Highlighter, Request, Searcher,
    query::{Query, Sort},
};
use tempfile::TempDir;

use crate::talk::{BITS, INDEX, NEVER, SOON, Talk, find, indexed, message_body, query};

const ANA: UserId = UserId::from_raw(1);
const BOB: UserId = UserId::from_raw(2);

async fn seqs(searcher: &Searcher, text: &str, room: RoomId) -> Vec<u64> {
    let request = Request::new(query(text), [room].into_iter().collect(), 100);
    let found = find(searcher, &request).await;
    assert_eq!(found.total, found.hits.len() as u64, "{text}");
    found.hits.iter().map(|hit| hit.seq.0).collect()
}

#[tokio::test]
async fn message_changes_are_searchable_immediately() {
    for commit_interval in [NEVER, SOON] {
        let (folder, mut talk) = (TempDir::new().expect("a folder"), Talk::new().await);
        let room = talk.room(1, "sea", None).await;
        let searcher = talk.searcher(folder.path(), commit_interval).await;
        let first = talk.happen(room, ANA, message_body("The tides are high", None)).await;
        assert_eq!(seqs(&searcher, "tide", room).await, [1]);
        let edited = EventBody::MessageEdited {
            target: first,
            text: "The moon is full".into(),
            mentions: Mentions::default(),
        };
        talk.happen(room, ANA, edited).await;
        assert_eq!((seqs(&searcher, "tide", room).await, seqs(&searcher, "moon", room).await), (vec![], vec![1]));
        let emoji = Emoji::parse("👍").expect("an emoji");
        talk.happen(room, BOB, EventBody::ReactionAdded { target: first, emoji, count: None }).await;
        talk.happen(room, BOB, EventBody::MessagePinned { target: first }).await;
        for text in ["moon has:reaction", "is:pinned", "from:me", "moon -from:bob"] {
            assert_eq!(seqs(&searcher, text, room).await, [1], "{text}");
        }
        talk.happen(room, BOB, message_body("Which moon?", Some(first))).await;
        assert_eq!(seqs(&searcher, "is:reply from:bob", room).await, [5]);
        tokio::time::sleep(4 * SOON).await;
        talk.happen(room, ANA, EventBody::MessageDeleted { target: first, reason: None, moved_to: None }).await;
        assert_eq!(seqs(&searcher, "moon", room).await, [5]);
        let purge = EventBody::MessagesPurged { user: Some(BOB), from: Seq(1), to: Seq(99) };
        talk.happen(room, ANA, purge).await;
        assert_eq!(seqs(&searcher, "moon", room).await, Vec::<u64>::new());
        searcher.close().await;
    }
}

#[tokio::test]
async fn thread_inherits_room_access_and_matches_by_title() {
    let (folder, mut talk) = (TempDir::new().expect("a folder"), Talk::new().await);
    let room = talk.room(1, "sea", None).await;
    let first = talk.happen(room, ANA, message_body("How high?", None)).await;
    let thread = talk.room(2, "Tides of today", Some(Parent { room, seq: first })).await;
    talk.happen(room, ANA, EventBody::ThreadCreated { target: first, room: thread, title: "old".into() }).await;
    talk.happen(thread, BOB, message_body("Two metres", None)).await;
    let searcher = talk.searcher(folder.path(), SOON).await;
    assert_eq!(seqs(&searcher, "metres in:0000000000001", room).await, [1]);
    assert_eq!(seqs(&searcher, "metres", thread).await, Vec::<u64>::new(), "a thread is no room of its own");
    assert_eq!(seqs(&searcher, "tides", room).await, [1]);
    talk.room(2, "Waves", Some(Parent { room, seq: first })).await;
    let changed = serde_json::Map::from_iter([("name".to_owned(), "Waves".into())]);
    talk.happen(thread, ANA, EventBody::RoomUpdated { changed }).await;
    assert_eq!((seqs(&searcher, "tides", room).await, seqs(&searcher, "waves", room).await), (vec![], vec![1]));
    searcher.close().await;
}

#[tokio::test]
async fn renamed_thread_on_another_node_matches_new_title() {
    let (folder, mut talk) = (TempDir::new().expect("a folder"), Talk::new().await);
    let room = talk.room(1, "sea", None).await;
    let first = talk.happen(room, ANA, message_body("How high?", None)).await;
    let elsewhere = |id: &u64| BITS.shard_of(RoomId::from_raw(*id)) != BITS.shard_of(room);
    let id = (2..).find(elsewhere).expect("there are several shards");
    let thread = talk.room(id, "Tides of today", Some(Parent { room, seq: first })).await;
    talk.happen(room, ANA, EventBody::ThreadCreated { target: first, room: thread, title: "old".into() }).await;
    let searcher = talk.searcher(folder.path(), SOON).await;
    searcher.follow([BITS.shard_of(room)]);
    assert_eq!(seqs(&searcher, "tides", room).await, [1]);
    talk.room(id, "Waves", Some(Parent { room, seq: first })).await;
    searcher.renamed(thread);
    assert_eq!((seqs(&searcher, "tides", room).await, seqs(&searcher, "waves", room).await), (vec![], vec![1]));
    searcher.close().await;
}

#[tokio::test]
async fn index_deleted_while_open_is_rebuilt() {
    let (folder, mut talk) = (TempDir::new().expect("a folder"), Talk::new().await);
    let room = talk.room(1, "sea", None).await;
    talk.happen(room, ANA, message_body("first wave", None)).await;
    let searcher = talk.searcher(folder.path(), SOON).await;
    assert_eq!(seqs(&searcher, "wave", room).await.len(), 1);
    // Let the startup check for damage finish.
    tokio::time::sleep(20 * SOON).await;
    fs::rename(folder.path().join(INDEX), folder.path().join("gone")).expect("there is an index");
    talk.happen(room, ANA, message_body("second wave", None)).await;
    let rebuilt = async {
        let request = Request::new(query("wave"), [room].into_iter().collect(), 100);
        while !searcher.search(request.clone()).await.is_ok_and(|found| found.complete && found.total == 2)
            || !folder.path().join(INDEX).join("meta.json").exists()
        {
            tokio::time::sleep(SOON).await;
        }
    };
    tokio::time::timeout(std::time::Duration::from_secs(120), rebuilt).await.expect("a new index");
    searcher.close().await;
}

#[tokio::test]
async fn index_resumes_or_is_rebuilt_if_lost_or_damaged() {
    let (folder, mut talk) = (TempDir::new().expect("a folder"), Talk::new().await);
    let room = talk.room(1, "sea", None).await;
    for number in 0..50 {
        talk.happen(room, ANA, message_body(&format!("wave {number}"), None)).await;
    }
    // Simulate a dedicated disk that also holds an earlier release's index.
    let [foreign, older] = ["lost+found", "2"].map(|name| folder.path().join(name));
    [&foreign, &older].into_iter().for_each(|folder| fs::create_dir(folder).expect("a folder"));
    let searcher = talk.searcher(folder.path(), SOON).await;
    assert_eq!(seqs(&searcher, "wave", room).await.len(), 50);
    assert!(!older.exists(), "an index in an older format is removed");
    searcher.close().await;
    talk.happen(room, ANA, message_body("wave goodbye", None)).await;
    let damages: [fn(&std::path::Path); 4] = [
        |_| {},
        |folder| fs::remove_dir_all(folder.join(INDEX)).expect("there was an index"),
        |folder| fs::write(folder.join(INDEX).join("meta.json"), "no index").expect("there was an index"),
        |folder| {
            for file in fs::read_dir(folder.join(INDEX)).expect("there was an index").flatten() {
                if file.path().extension().is_some_and(|extension| extension == "term" || extension == "idx") {
                    // A new file: the old one may still be mapped into memory.
                    fs::remove_file(file.path()).expect("a file of the index");
                    fs::write(file.path(), vec![7; 100]).expect("a file in its place");
                }
            }
        },
    ];
    for (number, damage) in damages.into_iter().enumerate() {
        damage(folder.path());
        let searcher = talk.searcher(folder.path(), SOON).await;
        let request = Request::new(query("wave"), [room].into_iter().collect(), 100);
        for _ in 0..12_000 {
            let found = searcher.search(request.clone()).await;
            if found.is_ok_and(|found| found.complete && found.total == 51) {
                break;
            }
            tokio::time::sleep(SOON).await;
        }
        assert_eq!(seqs(&searcher, "wave", room).await.len(), 51, "damage {number}");
        searcher.rebuild();
        tokio::time::sleep(4 * SOON).await;
        assert_eq!(seqs(&searcher, "wave", room).await.len(), 51, "rebuilt after damage {number}");
        searcher.close().await;
    }
    assert!(foreign.exists(), "what else is in the folder stays");
}

#[tokio::test]
async fn mention_matches_name_changed_during_downtime() {
    let (folder, mut talk) = (TempDir::new().expect("a folder"), Talk::new().await);
    let room = talk.room(1, "sea", None).await;
    talk.happen(room, ANA, message_body(&format!("ask <@{BOB}> now"), None)).await;
    for (display, other) in [("Robert", "captain"), ("Captain", "robert")] {
        talk.person(BOB, "bob", display).await;
        let searcher = talk.searcher(folder.path(), NEVER).await;
        for text in ["bob", display, &format!("\"ask {display} now\"")] {
            assert_eq!(seqs(&searcher, text, room).await, [1], "{text}");
        }
        for text in [other, "ask -bob", "\"ask now\""] {
            assert_eq!(seqs(&searcher, text, room).await, Vec::<u64>::new(), "{text}");
        }
        searcher.close().await;
    }
}

#[tokio::test]
async fn replaced_log_of_equal_length_is_reindexed() {
    let folder = TempDir::new().expect("a folder");
    for (word, other, ts) in [("tide", "moon", 1_000), ("moon", "tide", 2_000)] {
        let mut talk = Talk::new().await;
        let room = talk.room(1, "sea", None).await;
        talk.happen_all(vec![(room, ANA, Some(Timestamp(ts)), message_body(word, None))]).await;
        let searcher = talk.searcher(folder.path(), SOON).await;
        assert_eq!((seqs(&searcher, word, room).await, seqs(&searcher, other, room).await), (vec![1], vec![]));
        searcher.close().await;
    }
}

#[tokio::test]
async fn unfollowed_shard_is_removed_from_index() {
    let (folder, mut talk) = (TempDir::new().expect("a folder"), Talk::new().await);
    let rooms = [talk.room(1, "a", None).await, talk.room(2, "b", None).await, talk.room(3, "c", None).await];
    for room in rooms {
        talk.happen(room, ANA, message_body("ahoy", None)).await;
    }
    let searcher = talk.searcher(folder.path(), SOON).await;
    let request = Request::new(query("ahoy"), rooms.into_iter().collect(), 10);
    assert_eq!(find(&searcher, &request).await.total, 3);
    let kept = BITS.shard_of(rooms[0]);
    let stay = rooms.iter().filter(|room| BITS.shard_of(**room) == kept).count() as u64;
    searcher.follow([kept]);
    for _ in 0..12_000 {
        if searcher.status().documents == stay {
            break;
        }
        tokio::time::sleep(SOON).await;
    }
    assert_eq!(find(&searcher, &request).await.total, stay);
    searcher.follow((0..BITS.count()).map(ShardId));
    assert_eq!(find(&searcher, &request).await.total, 3);
    let part = Request { shards: vec![kept.0..kept.0 + 1], ..request };
    assert_eq!(find(&searcher, &part).await.total, stay);
    searcher.close().await;
}

#[tokio::test]
async fn paging_is_stable_while_messages_arrive() {
    let (folder, mut talk) = (TempDir::new().expect("a folder"), Talk::new().await);
    let room = talk.room(1, "sea", None).await;
    for number in 0..90 {
        talk.happen(room, ANA, message_body(&"tide and wave ".repeat(number % 7 + 1), None)).await;
    }
    let searcher = talk.searcher(folder.path(), SOON).await;
    for sort in [Sort::Relevance, Sort::Newest] {
        let (query, mut after, mut seen) = (Query { sort, ..query("tide") }, None, Vec::new());
        loop {
            let request =
                Request { after: after.clone(), ..Request::new(query.clone(), [room].into_iter().collect(), 20) };
            let page = find(&searcher, &request).await.hits;
            seen.extend(page.iter().map(|hit| hit.seq.0).filter(|seq| *seq <= 90));
            after = Cursor::behind(after, &page, query.order());
            if after.is_none() {
                break;
            }
            if seen.len() < 80 {
                talk.happen(room, BOB, message_body("another tide", None)).await;
            }
        }
        seen.sort_unstable();
        assert_eq!(seen, (1..=90).collect::<Vec<u64>>(), "{sort:?}");
    }
    searcher.close().await;
}

#[tokio::test]
async fn completions_and_corrections_use_only_readable_messages() {
    for commit_interval in [NEVER, SOON] {
        let (folder, mut talk) = (TempDir::new().expect("a folder"), Talk::new().await);
        let (room, secret) = (talk.room(1, "open", None).await, talk.room(2, "secret", None).await);
        talk.happen(room, ANA, message_body("We refactored the harbour", None)).await;
        talk.happen(secret, BOB, message_body("The harpoon is refactor-proof. Harbinger!", None)).await;
        let searcher = talk.searcher(folder.path(), commit_interval).await;
        indexed(&searcher).await;
        let scope = [room].into_iter().collect();
        assert_eq!(searcher.completions("Har", scope, 9).await.expect("an answer"), ["harbour"]);
        if commit_interval == SOON {
            let request = Request::new(query("harbuor"), [room].into_iter().collect(), 10);
            let mut found = find(&searcher, &request).await;
            for _ in 0..12_000 {
                if !found.corrections.is_empty() {
                    break;
                }
                // Corrections use only committed words.
                tokio::time::sleep(SOON).await;
                found = find(&searcher, &request).await;
            }
            assert_eq!((found.total, &found.corrections[0].instead[..]), (1, &["harbour".to_owned()][..]));
            let marks = Highlighter::new(&request.query, &found.corrections);
            assert_eq!(marks.ranges("We refactored the harbour"), [[18, 25]]);
            let request = Request::new(query("harpoom"), [room].into_iter().collect(), 10);
            assert!(find(&searcher, &request).await.corrections.is_empty(), "the word occurs only in another room");
        }
        searcher.close().await;
    }
}

#[tokio::test]
async fn degenerate_queries_return_no_hits() {
    let (folder, mut talk) = (TempDir::new().expect("a folder"), Talk::new().await);
    let room = talk.room(1, "sea", None).await;
    talk.happen(room, ANA, message_body("the tide", None)).await;
    let searcher = talk.searcher(folder.path(), SOON).await;
    assert_eq!(seqs(&searcher, "the", room).await, [1], "only a stop word");
    let long = "潮".repeat(1_000);
    for text in ["!!! ???", "OR OR", "", "\u{0}\u{7}", "\"\"", "*", &long, &"a".repeat(1_000), &"x-".repeat(500)] {
        assert_eq!(seqs(&searcher, text, room).await, Vec::<u64>::new(), "{text}");
    }
    searcher.close().await;
}
