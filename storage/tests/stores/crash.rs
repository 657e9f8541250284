//! Acknowledged data survives a `kill -9` at any moment.
//!
//! The test re-runs itself as a child process that appends and reports each commit. The child is killed and its
//! store is opened. The next child continues in the same file.

use std::{
    env,
    io::{BufRead, BufReader, Read, Write},
    path::Path,
    process::{Command, Stdio},
    time::Duration,
};

use hubbub_protocol::{
    event::{Event, EventBody, MessageContent},
    ids::{Epoch, NodeId, RoomId, Seq, ShardSeq, UserId},
    shard::ShardId,
    time::Timestamp,
};
use hubbub_storage::{
    Activation, AppendBatch, AppendOutcome, Effect, LogStore, NewEvent, ReadStateStore as _, ShardAppend,
    SqliteStore,
};
use sqlx::Row;
use tempfile::TempDir;

/// Where a child finds the store; unset in the parent.
const CHILDS_FILE: &str = "HUBBUB_CRASH_TEST_FILE";
const NAME: &str = "crash::acknowledged_appends_survive_kill_9";
const KILLS: u64 = 12;
const USER: UserId = UserId::from_raw(9);
const SHARDS: [ShardId; 2] = [ShardId(1), ShardId(2)];
/// Events per shard in a batch: enough for a transaction to span several statements and pages.
const EVENTS: u64 = 40;

/// A shard has one room here, so a head is the seq of its newest event too.
fn room_of(shard: ShardId) -> RoomId {
    RoomId::from_raw(100 + u64::from(shard.0))
}

fn part(shard: ShardId, epoch: Epoch, head: u64) -> ShardAppend {
    let room = room_of(shard);
    let message = |seq| {
        let body = EventBody::MessageCreated(Box::new(MessageContent {
            text: format!("{seq}"),
            ..MessageContent::default()
        }));
        let ts = Timestamp(1_795_435_200_000);
        let event = Event { room, seq: Seq(seq), ts, by: USER, key: None, body };
        NewEvent::of(&event, ShardSeq(seq), event.encode())
    };
    let events = (head + 1..=head + EVENTS).map(message).collect();
    let effects = vec![Effect::PutMarker { user: USER, room, seq: Seq(head + EVENTS) }];
    ShardAppend { shard, epoch, old_head: ShardSeq(head), events, effects }
}

/// The child: appends until it is killed, and prints the head of both shards after each commit.
async fn append_for_ever(file: &Path) {
    let store = SqliteStore::open(file).await.expect("the store opens after a crash");
    let (epoch, _) = store.fences(&SHARDS).await.expect("a read")[0];
    let epoch = epoch.next();
    let activated = store.activate(&SHARDS.map(|shard| (shard, epoch)), NodeId(1)).await.expect("a write");
    let Activation::Active { head } = activated[0] else { panic!("{activated:?}") };
    let mut head = head.0;
    loop {
        let batch = AppendBatch { shards: SHARDS.map(|shard| part(shard, epoch, head)).to_vec() };
        let outcomes = store.append(&batch).await.expect("the store appends");
        assert_eq!(outcomes, [AppendOutcome::Committed; 2]);
        head += EVENTS;
        let mut out = std::io::stdout().lock();
        writeln!(out, "committed {head}").and_then(|()| out.flush()).expect("the parent listens");
    }
}

/// When a child is killed.
#[derive(Debug, Clone, Copy)]
enum Kill {
    /// This long after it starts, often while it is opening the store.
    Started(Duration),
    /// This long after its first commit.
    Committed(Duration),
}

/// Runs a child and kills it; returns the last head that it reported as committed.
async fn run_and_kill(file: &Path, kill: Kill) -> u64 {
    let mut child = Command::new(env::current_exe().expect("this test"))
        .args([NAME, "--exact", "--nocapture"])
        .env(CHILDS_FILE, file)
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .expect("this test starts again");
    let mut out = BufReader::new(child.stdout.take().expect("it is piped"));
    let mut output = String::new();
    let after = match kill {
        Kill::Started(after) => after,
        Kill::Committed(after) => {
            while !output.contains("committed ") {
                assert!(out.read_line(&mut output).expect("text") > 0, "the child ended by itself: {output}");
            }
            after
        }
    };
    tokio::time::sleep(after).await;
    assert!(child.try_wait().expect("our child").is_none(), "the child ended by itself");
    child.kill().expect("the child was running");
    out.read_to_string(&mut output).expect("text");
    child.wait().expect("the child has ended");
    let whole = output.rsplit_once('\n').map_or("", |(lines, _)| lines);
    let last = whole.lines().rev().find_map(|line| line.strip_prefix("committed "));
    last.map_or(0, |head| head.parse().expect("a number"))
}

/// Opens the store a child left behind; returns the head, which is the same for both shards.
async fn check(file: &Path, acknowledged: u64) -> u64 {
    let store = SqliteStore::open(file).await.expect("the store opens after a crash");
    let fences = store.fences(&SHARDS).await.expect("a read");
    let head = fences[0].1.0;
    assert_eq!(fences[1].1.0, head, "a batch is there whole or not at all");
    assert!(head >= acknowledged, "{acknowledged} was acknowledged, {head} is there");
    let markers = store.markers(USER).await.expect("a read");
    for shard in SHARDS {
        let events = store.events(room_of(shard), Seq(0), usize::MAX).await.expect("a read");
        assert!(events.iter().map(|event| event.seq.0).eq(1..=head), "the room is dense up to {head}");
        assert_eq!(markers.get(&room_of(shard)).map_or(0, |seq| seq.0), head, "effects come with their events");
    }
    store.close().await;
    let url = format!("sqlite://{}", file.display());
    let mut raw = <sqlx::SqliteConnection as sqlx::Connection>::connect(&url).await.expect("plain SQLite");
    let row = sqlx::query("PRAGMA integrity_check").fetch_one(&mut raw).await.expect("a row");
    assert_eq!(row.get::<String, _>(0), "ok");
    head
}

#[tokio::test]
async fn acknowledged_appends_survive_kill_9() {
    if let Some(file) = env::var_os(CHILDS_FILE) {
        return append_for_ever(Path::new(&file)).await;
    }
    let folder = TempDir::new().expect("a temporary folder");
    let file = folder.path().join("hubbub.sqlite");
    let mut head = 0;
    for kill in 0..KILLS {
        let after = Duration::from_millis(37 * kill % 210);
        let kill = if kill % 3 == 0 { Kill::Started(after) } else { Kill::Committed(after) };
        let acknowledged = run_and_kill(&file, kill).await;
        head = check(&file, acknowledged.max(head)).await;
    }
    assert!(head > 0, "children have appended");
}
