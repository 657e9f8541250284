//! A backup is a consistent snapshot, restores row for row into either store, and is refused if it is not intact.

use std::fs;

use bytes::Bytes;
use hubbub_protocol::time::Timestamp;
use tempfile::TempDir;
use tokio::sync::mpsc;

use super::{
    BackupInfo, BackupSource, Flaw, Header, RestoreError, RestoreSummary, RestoreTarget, Schemas, SecretChange,
    Snapshot,
    frame::{END_BYTES, Frame, Kind, MARK, Splitter},
    restore,
};
use crate::{
    LogStore, SecretStore as _, SqliteStore,
    postgres::{PostgresConfig, PostgresStore, testing::Database},
    transfer::tests::{embedded, fill},
};

fn about() -> BackupInfo {
    BackupInfo {
        hubbub: "1.2.3".to_owned(),
        now: Timestamp(5),
        shard_bits: 6,
        settings: "a = 1".to_owned(),
        content: None,
    }
}

async fn written(snapshot: Snapshot) -> Vec<u8> {
    let (to, mut chunks) = mpsc::channel::<Bytes>(1);
    let writing = tokio::spawn(async move { snapshot.write(about(), &to).await });
    let mut bytes = Vec::new();
    while let Some(chunk) = chunks.recv().await {
        bytes.extend_from_slice(&chunk);
    }
    writing.await.expect("no panic").expect("the store is read");
    bytes
}

async fn backup(store: &dyn BackupSource) -> Vec<u8> {
    written(store.snapshot().await.expect("it is read").expect("it is kept on disk")).await
}

async fn restored(backup: &[u8], target: RestoreTarget<'_>) -> Result<RestoreSummary, RestoreError> {
    let changes = [SecretChange::RemoveUnless("cluster", Vec::new())];
    restore(std::io::Cursor::new(backup.to_vec()), target, &changes, |_| ()).await
}

fn frames(backup: &[u8]) -> Vec<Frame> {
    let mut splitter = Splitter::default();
    splitter.push(backup);
    let frames = std::iter::from_fn(|| splitter.next_frame().expect("it is whole"));
    frames.collect()
}

/// The digests of all tables except `to_empty`, which the next start consumes.
fn digests(backup: &[u8]) -> Vec<Vec<u8>> {
    let to_empty = crate::transfer::shape::shapes().iter().position(|shape| shape.name == "to_empty");
    let digests = frames(backup).into_iter().filter(|frame| frame.kind == Kind::Digests).map(|frame| frame.content);
    let is_other = |digest: &Vec<u8>| Some(usize::from(digest[0])) != to_empty;
    digests.filter(is_other).collect()
}

#[tokio::test]
async fn backup_round_trips_between_sqlite_and_postgres() {
    let (store, folder) = embedded().await;
    fill(&folder).await;
    store.secret_or("cluster", b"the number of one").await.expect("a write");
    let first = backup(&store).await;
    let database = Database::bare().await;
    let moved = restored(&first, RestoreTarget::Database(&database.url)).await.expect("an empty database");
    assert_eq!(
        (moved.header.store.as_str(), moved.header.cut, moved.header.shard_bits),
        ("sqlite", Timestamp(5), 6)
    );
    assert!(moved.moved.rows == moved.header.rows && moved.moved.rooms == 1, "{moved:?}");
    let taken = restored(&first, RestoreTarget::Database(&database.url)).await.expect_err("it is in use");
    assert!(taken.to_string().contains("not empty"), "{taken}");
    let postgres = PostgresStore::open(&database.url, PostgresConfig::default()).await.expect("it opens");
    assert_eq!(postgres.secret("cluster").await.expect("a read"), None, "it is of no cluster any more");
    postgres.secret_or("cluster", b"the number of one").await.expect("a write");
    let second = backup(&postgres).await;
    assert_eq!(digests(&second), digests(&first));
    let file = folder.path().join("again.sqlite");
    let moved = restored(&second, RestoreTarget::File(&file)).await.expect("a new file");
    assert_eq!(moved.header.store, "postgres");
    let again = SqliteStore::open(&file).await.expect("it opens");
    again.secret_or("cluster", b"the number of one").await.expect("a write");
    assert_eq!(digests(&backup(&again).await), digests(&first));
}

#[tokio::test]
async fn backup_excludes_writes_after_snapshot() {
    let (store, folder) = embedded().await;
    store.secret_or("before", b"1").await.expect("a write");
    let snapshot = store.snapshot().await.expect("a read").expect("it is kept on disk");
    store.secret_or("after", b"1").await.expect("writers are not blocked");
    let file = folder.path().join("again.sqlite");
    restored(&written(snapshot).await, RestoreTarget::File(&file)).await.expect("a new file");
    let again = SqliteStore::open(&file).await.expect("it opens");
    assert!(again.secret("before").await.expect("a read").is_some());
    assert!(again.secret("after").await.expect("a read").is_none());
}

async fn not_restored(backup: &[u8], folder: &TempDir) -> RestoreError {
    let file = folder.path().join("again.sqlite");
    let refused = restored(backup, RestoreTarget::File(&file)).await.expect_err("it is not whole");
    let names = fs::read_dir(folder.path()).expect("a folder").map(|entry| entry.expect("an entry").file_name());
    let left: Vec<_> = names.filter(|name| name.to_string_lossy().starts_with("again")).collect();
    assert!(left.is_empty(), "{left:?}");
    refused
}

async fn refused(backup: &[u8], folder: &TempDir) -> Flaw {
    match not_restored(backup, folder).await {
        RestoreError::Backup(flaw) => flaw,
        RestoreError::Store(other) => panic!("the store is well: {other}"),
    }
}

#[tokio::test]
async fn damaged_or_foreign_backup_is_refused_without_leftovers() {
    let (store, folder) = embedded().await;
    fill(&folder).await;
    let whole = backup(&store).await;
    for cut in [1, MARK.len(), MARK.len() + 3, whole.len() / 2, whole.len() - END_BYTES, whole.len() - 1] {
        let flaw = refused(&whole[..cut], &folder).await;
        assert!(matches!(flaw, Flaw::CutShort), "{cut}: {flaw}");
    }
    for at in [MARK.len(), MARK.len() + 1, whole.len() / 2, whole.len() - 20, whole.len() - 1] {
        let mut changed = whole.clone();
        changed[at] ^= 1;
        not_restored(&changed, &folder).await;
    }
    assert!(matches!(refused(&[&*whole, b"x"].concat(), &folder).await, Flaw::Damaged(_)));
    assert!(matches!(refused(b"SQLite format 3\0and so on", &folder).await, Flaw::NoBackup));
    assert!(matches!(refused(b"", &folder).await, Flaw::NoBackup));
    assert!(matches!(refused(b"hubbub backup 2\nand so on", &folder).await, Flaw::Newer(_)));
}

/// The backup with a modified header, and without the tables at the indices `without`.
fn changed(backup: &[u8], without: &[usize], change: impl Fn(&mut serde_json::Value)) -> Vec<u8> {
    let mut bytes = MARK.to_vec();
    for Frame { kind, mut content } in frames(backup) {
        match kind {
            Kind::Header => {
                let mut header = serde_json::from_slice(&content).expect("JSON");
                change(&mut header);
                content = header.to_string().into_bytes();
            }
            Kind::Rows | Kind::Digests => {
                let table = usize::from(content[0]);
                if without.contains(&table) {
                    continue;
                }
                content[0] -= without.iter().map(|removed| u8::from(*removed < table)).sum::<u8>();
            }
            Kind::File | Kind::Bytes | Kind::End => {}
        }
        bytes.extend(Frame::bytes(kind, &content));
    }
    bytes
}

#[tokio::test]
async fn older_backup_is_upgraded_and_newer_is_refused() {
    let (store, folder) = embedded().await;
    store.secret_or("key", b"1").await.expect("a write");
    let whole = backup(&store).await;
    let later = changed(&whole, &[], |header| header["schema"]["sqlite"] = (Schemas::KNOWN.sqlite + 1).into());
    let flaw = refused(&later, &folder).await;
    assert!(flaw.to_string().contains("newer version of Hubbub (1.2.3)"), "{flaw}");
    let shapes = crate::transfer::shape::shapes();
    let newer = [
        "to_empty",
        "notification_level",
        "policy",
        "member_role",
        "sanction",
        "audit_entry",
        "report",
        "user_block",
        "thread_follow",
        "room_preference",
        "saved_message",
        "scheduled_message",
        "member_note",
        "self_assignable_role",
        "draft",
        "notification_settings",
        "notification",
        "notification_deferred",
        "notification_position",
        "push_subscription",
        "file",
        "file_use",
        "file_removal",
        "claim",
        "claim_link",
        "claim_request",
        "integration",
        "webhook_delivery",
        "webhook_position",
        "credential",
        "security_log",
        "job",
        "moved_message",
        "reply_copy",
        "thread_origin",
        "named_lock",
        "rate_limit",
        "mail_address",
    ];
    let without = newer.map(|name| shapes.iter().position(|shape| shape.name == name).expect("a table"));
    let earlier = changed(&whole, &without, |header| {
        header["schema"]["sqlite"] = 3.into();
        let tables = header["tables"].as_array_mut().expect("tables");
        tables.retain(|table| !newer.contains(&table["name"].as_str().expect("a name")));
        for table in tables {
            // What later releases added.
            let added = [
                "is_bot",
                "claimed_by",
                "address",
                "is_token",
                "published",
                "unnamed_on_web",
                "timed_out_until",
                "overwrites",
                "invite",
                "roles",
                "tags",
                "require_tag",
                "locked",
                "solved",
                "auto_archive_s",
                "active_at",
                "rules_pending",
                "link_previews",
                "invisible",
                "retention_days",
                "bio",
                "pronouns",
                "time_zone",
                "nickname",
                "answer",
                "requests",
            ];
            let is_community = table["name"] == "community";
            let columns = table["columns"].as_array_mut().expect("columns");
            columns.retain(|column| !added.contains(&column["name"].as_str().expect("a name")));
            columns.retain(|column| !is_community || column["name"] != "avatar");
        }
    });
    let file = folder.path().join("again.sqlite");
    restored(&earlier, RestoreTarget::File(&file)).await.expect("it is known");
    let again = SqliteStore::open(&file).await.expect("it opens");
    assert_eq!(again.info().await.expect("a read").schema, Schemas::KNOWN.sqlite);
    assert!(again.secret("key").await.expect("a read").is_some());
}

/// A checksum mismatch, which gzip reports after the last byte.
struct WrongSums;

impl std::io::Read for WrongSums {
    fn read(&mut self, _: &mut [u8]) -> std::io::Result<usize> {
        Err(std::io::ErrorKind::InvalidData.into())
    }
}

#[tokio::test]
async fn corrupt_table_or_column_name_reports_damaged_backup() {
    let (store, folder) = embedded().await;
    fill(&folder).await;
    let whole = backup(&store).await;
    let at = crate::transfer::shape::shapes().iter().position(|shape| shape.name == "secret").expect("a table");
    let table = changed(&whole, &[], |header| header["tables"][at]["name"] = "sekret".into());
    let column = changed(&whole, &[], |header| header["tables"][at]["columns"][0]["name"] = "nome".into());
    for damaged in [table, column] {
        let database = Database::bare().await;
        let file = folder.path().join("again.sqlite");
        for target in [RestoreTarget::File(&file), RestoreTarget::Database(&database.url)] {
            let backup = std::io::Read::chain(std::io::Cursor::new(damaged.clone()), WrongSums);
            let refused = restore(backup, target, &[], |_| ()).await.expect_err("it is damaged");
            assert!(matches!(refused, RestoreError::Backup(Flaw::Damaged(_))), "{refused}");
        }
    }
}

#[test]
fn header_parses_from_chunks_of_any_size() {
    let header = Header {
        hubbub: "1".to_owned(),
        cut: Timestamp(0),
        store: "sqlite".to_owned(),
        rows: 0,
        events: 0,
        files: 0,
        shard_bits: 6,
        settings: String::new(),
        schema: Schemas::KNOWN,
        tables: Vec::new(),
    };
    let content = serde_json::to_vec(&header).expect("JSON");
    let bytes = [MARK.as_slice(), &Frame::bytes(Kind::Header, &content)].concat();
    let mut splitter = Splitter::default();
    for byte in &bytes[..bytes.len() - 1] {
        splitter.push(&[*byte]);
        assert_eq!(splitter.next_frame().expect("nothing is wrong"), None);
    }
    splitter.push(&bytes[bytes.len() - 1..]);
    let frame = splitter.next_frame().expect("nothing is wrong").expect("it is there");
    assert_eq!(frame.header().expect("a header"), header);
    assert!(matches!(splitter.end(), Err(Flaw::CutShort)));
}
