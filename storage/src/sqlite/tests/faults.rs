//! Cancelled callers, panicking work, and full disks.

use std::{future::Future, pin::pin, task::Poll};

use hubbub_protocol::ids::{Seq, ShardSeq};
use sqlx::SqliteConnection;

use super::{ROOM, head, messages, ours};
use crate::{
    SecretStore as _,
    append::AppendOutcome,
    error::{Aftermath, StoreError},
    log::LogStore,
    sqlite::{AsyncWork, WorkError},
};

/// Event counts for an append that takes one database call, and for one that takes more.
const SIZES: [u64; 2] = [1, 50];

/// Polls `work` at most `times` times, yielding to other tasks in between, then cancels it.
async fn cancel_after<T>(times: usize, work: impl Future<Output = T>) {
    let mut work = pin!(work);
    for poll in 0..times {
        if poll > 0 {
            tokio::task::yield_now().await;
        }
        if std::future::poll_fn(|context| Poll::Ready(work.as_mut().poll(context).is_ready())).await {
            return;
        }
    }
}

/// Single-threaded, so that spawned tasks run only while this test waits. In that order, resolving an append could
/// overtake the append itself.
#[tokio::test]
async fn resolution_of_cancelled_append_is_final() {
    let (store, _folder) = ours(&[]).await;
    let mut committed = 0;
    for turn in 0..72 {
        let size = SIZES[turn % 2];
        let batch = messages(committed, size);
        cancel_after(turn / 2 % 12, store.append(&batch)).await;
        let outcome = store.resolve(&batch).await.expect("a read")[0];
        // Another write completes only after everything that was in flight.
        store.secret_or("after", b"all").await.expect("a write");
        let now = head(&store).await;
        match outcome {
            AppendOutcome::Committed => assert_eq!(now, committed + size, "turn {turn}"),
            AppendOutcome::Conflict { head } => assert_eq!((head.0, now), (committed, committed), "turn {turn}"),
            other => panic!("turn {turn}: {other:?}"),
        }
        committed = now;
    }
    assert!(committed > 0, "some of the appends had gone far enough");
}

struct Panics;

impl AsyncWork<()> for Panics {
    async fn run(self, c: &mut SqliteConnection) -> Result<(), WorkError> {
        sqlx::query("INSERT INTO secret (name, bytes) VALUES ('half', x'01')").execute(c).await?;
        panic!("half way through a transaction");
    }
}

#[tokio::test]
async fn panicking_write_rolls_back_and_store_recovers() {
    let (store, _folder) = ours(&[]).await;
    let error = store.write("a test", Panics).await.expect_err("it panicked");
    assert!(matches!(error, StoreError::Write { .. }), "{error}");
    let appended = store.append(&messages(0, 1)).await.expect("the store appends");
    assert_eq!(appended, [AppendOutcome::Committed]);
    let kept = store.secret_or("half", b"whole").await.expect("a write");
    assert_eq!(kept, b"whole", "nothing of the panicked work is there");
}

#[tokio::test]
async fn full_disk_fails_appends_until_space_is_freed() {
    for size in SIZES {
        fill_up_and_make_room(size).await;
    }
}

async fn fill_up_and_make_room(size: u64) {
    let (store, _folder) = ours(&[("max_page_count", "170")]).await;
    let mut committed = 0;
    let error = loop {
        match store.append(&messages(committed, size)).await {
            Ok(outcomes) => assert_eq!(outcomes, [AppendOutcome::Committed]),
            Err(error) => break error,
        }
        committed += size;
        assert!(committed < 10_000, "170 pages hold fewer events than were acknowledged");
    };
    assert!(committed > 0, "the first appends had room");
    assert_eq!(error.aftermath(), Aftermath::Unknown);
    let batch = messages(committed, size);
    let untouched = AppendOutcome::Conflict { head: ShardSeq(committed) };
    assert_eq!(store.resolve(&batch).await.expect("a read"), [untouched]);
    store.append(&batch).await.expect_err("the disk is still full");
    let events = store.events(ROOM, Seq(0), usize::MAX).await.expect("a read");
    assert_eq!(events.len() as u64, committed);

    let room = sqlx::query("PRAGMA max_page_count = 100000");
    let mut writer = store.writer.lock().await;
    room.execute(&mut writer.as_mut().expect("an open store").connection).await.expect("a pragma");
    drop(writer);
    assert_eq!(store.append(&batch).await.expect("there is room"), [AppendOutcome::Committed]);
    assert_eq!(head(&store).await, committed + size);
}

#[tokio::test]
async fn closed_store_rejects_calls_and_leaves_one_file() {
    let (store, folder) = ours(&[]).await;
    store.append(&messages(0, 3)).await.expect("the store appends");
    store.close().await;
    let error = store.append(&messages(3, 1)).await.expect_err("it is closed");
    assert!(matches!(error, StoreError::Append(_)), "{error}");
    store.events(ROOM, Seq(0), 1).await.expect_err("it is closed");
    let files = std::fs::read_dir(folder.path()).expect("a folder");
    let names: Vec<_> = files.map(|entry| entry.expect("an entry").file_name()).collect();
    assert_eq!(names, ["hubbub.sqlite"]);
}
