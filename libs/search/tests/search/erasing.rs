//! Deleted words are purged from the index files, and a failed commit indexes nothing twice.

use std::{
    collections::BTreeSet,
    fs::{self, File},
    path::{Path, PathBuf},
    time::{Duration, Instant, SystemTime},
};

use hubbub_protocol::{
    event::EventBody,
    ids::{RoomId, Seq, UserId},
    room::Parent,
    text::Mentions,
};
use hubbub_search::{Request, Searcher, remove_index};
use hubbub_storage::{Effect, EffectStore as _};
use tempfile::TempDir;

use crate::talk::{INDEX, NEVER, SOON, Talk, find, message_body, query};

const ANA: UserId = UserId::from_raw(1);
const SECRETS: [&str; 4] = ["deletedword", "editedword", "roomword", "titleword"];

fn term_files(folder: &Path) -> Vec<PathBuf> {
    let files = fs::read_dir(folder.join(INDEX)).expect("an index").flatten().map(|file| file.path());
    files.filter(|file| file.extension().is_some_and(|extension| extension == "term")).collect()
}

/// The secrets in the dictionaries on disk, deleted or not; `None` while there is a dictionary that no segment lists.
fn secrets_on_disk(folder: &Path) -> Option<BTreeSet<&'static str>> {
    let index = tantivy::Index::open_in_dir(folder.join(INDEX)).ok()?;
    let (segments, mut found) = (index.searchable_segments().ok()?, BTreeSet::new());
    let words = index.schema().get_field("words").expect("a field");
    for segment in &segments {
        let dictionary = tantivy::SegmentReader::open(segment).ok()?.inverted_index(words).ok()?;
        found.extend(SECRETS.iter().filter(|word| dictionary.terms().get(word).is_ok_and(|info| info.is_some())));
    }
    (term_files(folder).len() == segments.len()).then_some(found)
}

async fn total(searcher: &Searcher, text: &str, room: RoomId) -> u64 {
    find(searcher, &Request::new(query(text), [room].into_iter().collect(), 10)).await.total
}

async fn until(what: &str, mut is_done: impl AsyncFnMut() -> bool) {
    let begun = Instant::now();
    while !is_done().await {
        assert!(begun.elapsed() < Duration::from_secs(60), "still not: {what}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// An index with each of [`SECRETS`] among `others` messages that stay.
async fn index_with_secrets(folder: &Path, others: usize) -> (Talk, RoomId) {
    let mut talk = Talk::new().await;
    let (room, other) = (talk.room(1, "sea", None).await, talk.room(2, "doomed", None).await);
    for text in ["my password is deletedword", "or else editedword", "how high?"] {
        talk.happen(room, ANA, message_body(text, None)).await;
    }
    let thread = talk.room(3, "titleword", Some(Parent { room, seq: Seq(3) })).await;
    talk.happen(room, ANA, EventBody::ThreadCreated { target: Seq(3), room: thread, title: String::new() }).await;
    talk.happen(other, ANA, message_body("roomword", None)).await;
    talk.happen_all((0..others).map(|_| (room, ANA, None, message_body("wave", None))).collect()).await;
    let searcher = talk.searcher(folder, NEVER).await;
    assert_eq!(total(&searcher, "wave", room).await, others as u64);
    searcher.close().await;
    assert_eq!(secrets_on_disk(folder), Some(SECRETS.into()));
    (talk, room)
}

async fn delete_secrets(talk: &mut Talk, room: RoomId) {
    talk.happen(room, ANA, EventBody::MessageDeleted { target: Seq(1), reason: None, moved_to: None }).await;
    let edit = EventBody::MessageEdited { target: Seq(2), text: "or else".into(), mentions: Mentions::default() };
    talk.happen(room, ANA, edit).await;
    let deleted = [2, 3].map(|room| Effect::DeleteRoom(RoomId::from_raw(room)));
    talk.store.apply(&deleted).await.expect("a store in memory");
}

#[tokio::test]
async fn clean_shutdown_purges_recent_deletions() {
    let folder = TempDir::new().expect("a folder");
    let (mut talk, room) = index_with_secrets(folder.path(), 40).await;
    let searcher = talk.searcher(folder.path(), NEVER).await;
    assert_eq!(total(&searcher, "wave", room).await, 40);
    delete_secrets(&mut talk, room).await;
    searcher.close().await;
    assert_eq!(secrets_on_disk(folder.path()), Some(BTreeSet::new()));
    let searcher = talk.searcher(folder.path(), NEVER).await;
    assert_eq!(total(&searcher, "wave OR else OR high", room).await, 42, "all else stays");
    searcher.close().await;
}

#[tokio::test]
async fn idle_node_purges_old_segment_after_start() {
    let folder = TempDir::new().expect("a folder");
    // A new segment of this size is left alone for longer than the test waits.
    let (mut talk, room) = index_with_secrets(folder.path(), 4_000).await;
    delete_secrets(&mut talk, room).await;
    for file in term_files(folder.path()) {
        let hours_ago = SystemTime::now() - Duration::from_secs(9 * 3_600);
        File::open(file).and_then(|file| file.set_modified(hours_ago)).expect("a file of the index");
    }
    let searcher = talk.searcher(folder.path(), SOON).await;
    let is_erased = async || secrets_on_disk(folder.path()).is_some_and(|left| !left.contains("deletedword"));
    until("erased", is_erased).await;
    assert_eq!(total(&searcher, "wave", room).await, 4_000);
    searcher.close().await;
}

#[tokio::test]
async fn running_node_purges_small_index() {
    let folder = TempDir::new().expect("a folder");
    let (mut talk, room) = index_with_secrets(folder.path(), 10).await;
    let searcher = talk.searcher(folder.path(), SOON).await;
    assert_eq!(total(&searcher, "wave", room).await, 10);
    delete_secrets(&mut talk, room).await;
    until("erased", async || secrets_on_disk(folder.path()) == Some(BTreeSet::new())).await;
    assert_eq!(total(&searcher, "wave OR else OR high", room).await, 12);
    searcher.close().await;
}

#[tokio::test]
async fn failed_reload_after_commit_causes_no_duplicates() {
    let (folder, mut talk) = (TempDir::new().expect("a folder"), Talk::new().await);
    let room = talk.room(1, "sea", None).await;
    let searcher = talk.searcher(folder.path(), SOON).await;
    // Loading segments takes this lock; a commit succeeds without it.
    let lock = folder.path().join(INDEX).join(".tantivy-meta.lock");
    fs::remove_file(&lock).and_then(|()| fs::create_dir(&lock)).expect("a folder in place of the lock");
    talk.happen(room, ANA, message_body("once", None)).await;
    until("committed", async || !term_files(folder.path()).is_empty() && searcher.status().failure.is_some()).await;
    fs::remove_dir(&lock).expect("the folder");
    searcher.close().await;
    let searcher = talk.searcher(folder.path(), SOON).await;
    assert_eq!(total(&searcher, "once", room).await, 1);
    searcher.close().await;
}

#[test]
fn remove_index_deletes_all_formats_and_spares_other_files() {
    let folder = TempDir::new().expect("a folder");
    for name in ["2", INDEX, "lost+found"] {
        fs::create_dir(folder.path().join(name)).expect("a folder");
    }
    remove_index(folder.path()).expect("it is ours");
    let left: Vec<_> = fs::read_dir(folder.path()).expect("it stays").flatten().map(|it| it.file_name()).collect();
    assert_eq!(left, ["lost+found"]);
    remove_index(&folder.path().join("missing")).expect("nothing to remove");
}
