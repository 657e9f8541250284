//! Deleted text is erased from the file, and is never served from a file written by the previous release.

use hubbub_protocol::{
    event::{Event, EventBody},
    ids::{RoomId, Seq, ShardSeq},
    room::THREAD_NAME,
    text::Mentions,
    time::Timestamp,
};
use sqlx::{Connection, SqliteConnection};
use tempfile::TempDir;

use super::{ROOM, messages, open, ours};
use crate::{
    ReadStateStore as _, RoomStore as _,
    append::NewEvent,
    log::LogStore,
    sql::{events::body_of, testing::ADA},
    sqlite::{SqliteStore, migrations},
};

const SECRET: &str = "SWORDFISH";

const THREAD: RoomId = RoomId::from_raw(5_001);

/// The first message, its edit, its thread, and its deletion.
fn events() -> Vec<NewEvent> {
    let (edited, target) = (format!("it was\n{SECRET}"), Seq(1));
    let bodies = [
        EventBody::MessageEdited { target, text: edited, mentions: Mentions::default() },
        EventBody::ThreadCreated { target, room: THREAD, title: SECRET.to_owned() },
        EventBody::MessageDeleted { target, reason: None, moved_to: None },
    ];
    let first = messages(0, 1).shards.remove(0).events.remove(0);
    let later = (2..).zip(bodies).map(|(seq, body)| {
        let event = Event { room: ROOM, seq: Seq(seq), ts: Timestamp(1_795_435_200_000), by: ADA, key: None, body };
        NewEvent::of(&event, ShardSeq(seq), event.encode())
    });
    std::iter::once(first).chain(later).collect()
}

/// Whether the secret is anywhere in the file.
fn reveals_secret(folder: &TempDir) -> bool {
    let file = std::fs::read(folder.path().join("hubbub.sqlite")).expect("our file");
    file.windows(SECRET.len()).any(|window| window == SECRET.as_bytes())
}

#[tokio::test]
async fn deleted_text_is_erased_from_file() {
    let (store, folder) = ours(&[]).await;
    for (at, event) in events().into_iter().enumerate() {
        let mut batch = messages(at as u64, 1);
        batch.shards[0].events = vec![event];
        store.append(&batch).await.expect("the store appends");
        if at == 1 {
            let mut writer = store.writer.lock().await;
            let writer = writer.as_mut().expect("it is open").connection().await;
            sqlx::query("PRAGMA wal_checkpoint(TRUNCATE)").execute(writer).await.expect("plain SQLite");
            assert!(reveals_secret(&folder));
        }
    }
    store.close().await;
    assert!(!reveals_secret(&folder));
}

#[tokio::test]
async fn upgrade_redacts_previously_deleted_text() {
    let folder = TempDir::new().expect("a temporary folder");
    let file = folder.path().join("hubbub.sqlite");
    let mut old = SqliteConnection::connect_with(&open::options(&file)).await.expect("plain SQLite");
    open::migrate(&mut old, &file, &migrations::MIGRATIONS[..3]).await.expect("the earlier migrations");
    for event in events() {
        let insert = "INSERT INTO message (room_id, seq, shard_id, shard_seq, sender, kind, ts, target, body) \
                      VALUES (?, ?, 7, ?, ?, ?, ?, ?, ?)";
        let insert =
            sqlx::query(insert).bind(ROOM.to_sql()).bind(event.seq.to_sql()).bind(event.shard_seq.to_sql());
        let insert = insert.bind(event.by.to_sql()).bind(event.kind as i64).bind(event.ts.0);
        let insert = insert.bind(event.target.map(Seq::to_sql)).bind(body_of(&event.push));
        insert.execute(&mut old).await.expect("a row");
    }
    let metadata = "INSERT INTO mention VALUES (101, 5000, 1), (101, 5000, 9); INSERT INTO room_tally VALUES (5000, 3, 1, 1); \
         INSERT INTO room VALUES (5001, 7, 'thread', 'SWORDFISH', '', 0, 5000, 1, NULL, 0, 0, 0, 0)";
    sqlx::raw_sql(metadata).execute(&mut old).await.expect("rows");
    old.close().await.expect("it closes");

    let store = SqliteStore::open(&file).await.expect("an old file opens");
    let logged = store.events(ROOM, Seq(0), 10).await.expect("a read");
    let edits = store.edits(ROOM, Seq(1), 10).await.expect("a read");
    assert_eq!((logged.len(), edits.len()), (4, 2));
    for event in logged.iter().chain(&edits) {
        let push = String::from_utf8_lossy(&event.push);
        assert!(!push.contains(SECRET) && !push.contains("message 1"), "{push}");
    }
    assert_eq!(store.mention_counts(ADA, &[ROOM]).await.expect("a read")[&ROOM], 1, "the other one stands");
    assert_eq!(store.counts(&[ROOM]).await.expect("a read"), [(0, None)]);
    assert_eq!(store.room(THREAD).await.expect("a read").expect("a room").name, THREAD_NAME);
    store.close().await;
    assert!(!reveals_secret(&folder), "the rows are empty, too");
}
