//! Files that are new, old, or unusable.

use std::{
    fs::{self, Permissions},
    os::unix::fs::PermissionsExt,
    path::Path,
    time::Duration,
};

use hubbub_protocol::{ids::DeviceId, time::Timestamp};
use sqlx::{Connection, Row, SqliteConnection};
use tempfile::TempDir;

use super::{head, messages, ours};
use crate::{
    SessionStore as _,
    error::StoreError,
    log::LogStore,
    sql::testing::{OLD_CREDENTIALS, check_old_credentials},
    sqlite::{SqliteStore, migrations, open},
};

const FIRST: &str = "CREATE TABLE kept (number INTEGER); INSERT INTO kept VALUES (42)";

async fn raw(file: &Path) -> SqliteConnection {
    SqliteConnection::connect_with(&open::options(file)).await.expect("plain SQLite")
}

async fn number(connection: &mut SqliteConnection, sql: &'static str) -> i64 {
    sqlx::query(sql).fetch_one(connection).await.expect("a row").get(0)
}

#[tokio::test]
async fn failed_migration_rolls_back_and_can_be_retried() {
    let folder = TempDir::new().expect("a temporary folder");
    let file = folder.path().join("hubbub.sqlite");
    let mut connection = raw(&file).await;
    open::migrate(&mut connection, &file, &[FIRST]).await.expect("a sound step");
    let broken = "CREATE TABLE half (number INTEGER); CREATE TABLE half (number INTEGER)";
    let error = open::migrate(&mut connection, &file, &[FIRST, broken]).await.expect_err("a broken step");
    assert!(matches!(error, StoreError::Open(_)), "{error}");
    assert_eq!(number(&mut connection, "SELECT count(*) FROM sqlite_schema WHERE name = 'half'").await, 0);
    assert_eq!(number(&mut connection, "PRAGMA user_version").await, 1);
    let sound = "ALTER TABLE kept ADD COLUMN more INTEGER";
    open::migrate(&mut connection, &file, &[FIRST, sound]).await.expect("sound steps");
    assert_eq!(number(&mut connection, "PRAGMA user_version").await, 2);
    assert_eq!(number(&mut connection, "SELECT number FROM kept").await, 42);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_opens_create_file_once() {
    let folder = TempDir::new().expect("a temporary folder");
    let file = folder.path().join("hubbub.sqlite");
    let opening: Vec<_> = (0..4)
        .map(|_| {
            let file = file.clone();
            tokio::spawn(async move { SqliteStore::open(&file).await })
        })
        .collect();
    for store in opening {
        let store = store.await.expect("no panic").expect("a new file opens");
        assert_eq!(head(&store).await, 0);
    }
}

#[tokio::test]
async fn file_locked_by_another_process_is_reported() {
    let (store, folder) = ours(&[]).await;
    store.close().await;
    let file = folder.path().join("hubbub.sqlite");
    let mut other = raw(&file).await;
    for sql in ["PRAGMA locking_mode = EXCLUSIVE", "PRAGMA user_version = 1"] {
        sqlx::query(sql).execute(&mut other).await.expect("plain SQLite");
    }
    match SqliteStore::open_with(&file, open::options(&file), Duration::from_millis(20)).await {
        Err(StoreError::Open(sentence)) => assert!(sentence.contains("in use by another process"), "{sentence}"),
        other => panic!("{other:?}"),
    }
}

#[tokio::test]
async fn truncated_file_error_includes_remedy() {
    let (store, folder) = ours(&[]).await;
    store.append(&messages(0, 200)).await.expect("the store appends");
    store.close().await;
    let file = folder.path().join("hubbub.sqlite");
    let bytes = std::fs::read(&file).expect("our file");
    std::fs::write(&file, &bytes[..bytes.len() / 2]).expect("a writable folder");
    match SqliteStore::open(&file).await {
        Err(StoreError::Damaged(sentence)) => {
            assert!(sentence.contains("damaged") && sentence.contains("backup"), "{sentence}");
        }
        other => panic!("{other:?}"),
    }
}

#[tokio::test]
async fn uncreatable_file_error_includes_remedy() {
    let folder = TempDir::new().expect("a temporary folder");
    let in_the_way = folder.path().join("a file");
    std::fs::write(&in_the_way, "in the way").expect("a writable folder");
    match SqliteStore::open(&in_the_way.join("hubbub.sqlite")).await {
        Err(StoreError::Open(sentence)) => {
            assert!(sentence.contains("cannot write") && sentence.contains("writable"), "{sentence}");
            assert_eq!(sentence.lines().count(), 1, "{sentence}");
        }
        other => panic!("{other:?}"),
    }
}

/// A session's columns as the previous release wrote them.
const OLD_SESSION: &str = "INSERT INTO session (id, user_id, device, refresh_hash, previous_hash, previous_at, \
                           created_at, used_at, expires_at, ended_at) VALUES (7, 101, 'api', x'01', NULL, NULL, 1, 2, 3, NULL)";

#[tokio::test]
async fn upgraded_sessions_stay_valid_and_are_not_api_tokens() {
    let folder = TempDir::new().expect("a temporary folder");
    let file = folder.path().join("hubbub.sqlite");
    let mut old = raw(&file).await;
    open::migrate(&mut old, &file, &migrations::MIGRATIONS[..4]).await.expect("the earlier migrations");
    sqlx::raw_sql(OLD_SESSION).execute(&mut old).await.expect("a row");
    old.close().await.expect("it closes");
    let store = SqliteStore::open(&file).await.expect("an old file opens");
    let session = store.session(DeviceId::from_raw(7)).await.expect("a read").expect("it is there");
    assert_eq!((session.device.as_str(), session.address, session.token), ("api", None, false));
    assert!(store.tokens(None, Timestamp(0), None, 10).await.expect("a read").is_empty());
}

#[tokio::test]
async fn store_files_are_not_world_readable() {
    let folder = TempDir::new().expect("a temporary folder");
    let open_to_all = |path: &Path| {
        fs::set_permissions(path, Permissions::from_mode(0o755)).expect("our own");
    };
    open_to_all(folder.path());
    let file = folder.path().join("hubbub.sqlite");
    let modes = || {
        let ends = ["", "-wal", "-shm"].map(|end| folder.path().join(format!("hubbub.sqlite{end}")));
        ends.map(|file| fs::metadata(file).expect("it is there").permissions().mode() & 0o777)
    };
    let store = SqliteStore::open(&file).await.expect("a new file opens");
    assert_eq!(modes(), [0o600; 3]);
    drop(store);
    // Earlier releases left the file like this.
    open_to_all(&file);
    let _store = SqliteStore::open(&file).await.expect("it opens again");
    assert_eq!(modes()[0], 0o750, "group permissions are unchanged");
}

#[tokio::test]
async fn upgrade_moves_non_credentials_to_own_tables() {
    let folder = TempDir::new().expect("a temporary folder");
    let file = folder.path().join("hubbub.sqlite");
    let mut old = SqliteConnection::connect_with(&open::options(&file)).await.expect("plain SQLite");
    open::migrate(&mut old, &file, &migrations::MIGRATIONS[..12]).await.expect("the earlier migrations");
    sqlx::raw_sql(OLD_CREDENTIALS).execute(&mut old).await.expect("rows");
    old.close().await.expect("it closes");
    check_old_credentials(&SqliteStore::open(&file).await.expect("an old file opens")).await;
}
