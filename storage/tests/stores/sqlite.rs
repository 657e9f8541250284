//! The embedded store: it meets the contract of every store, and explains clearly why it cannot be opened.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use hubbub_storage::{SqliteStore, Store, StoreError};
use tempfile::TempDir;

/// An empty store, created once per build of this program: the migrations take longer than most cases.
async fn template() -> PathBuf {
    let modified = |path: &Path| fs::metadata(path).and_then(|metadata| metadata.modified()).ok();
    let program = std::env::current_exe().expect("the test program");
    let cache = Path::new(env!("CARGO_TARGET_TMPDIR"));
    let template = cache.join(program.file_name().expect("a file name")).with_extension("sqlite");
    if modified(&template) <= modified(&program) {
        fs::create_dir_all(cache).expect("a writable folder");
        let folder = TempDir::new_in(cache).expect("a temporary folder");
        let (file, compact) = (folder.path().join("new.sqlite"), folder.path().join("compact.sqlite"));
        SqliteStore::open(&file).await.expect("a fresh store opens").close().await;
        SqliteStore::copy(&file, &compact).await.expect("a copy");
        // Atomic, since other tests may be creating or reading the template.
        fs::rename(&compact, &template).expect("a writable folder");
    }
    template
}

async fn fresh() -> (Arc<dyn Store>, TempDir) {
    let folder = TempDir::new().expect("a temporary folder");
    let file = folder.path().join("hubbub.sqlite");
    fs::copy(template().await, &file).expect("a copy");
    let store = SqliteStore::open(&file).await.expect("a fresh store opens");
    (Arc::new(store), folder)
}

hubbub_storage::conformance_tests!(fresh);

async fn refusal(folder: &TempDir) -> String {
    match SqliteStore::open(&folder.path().join("hubbub.sqlite")).await {
        Err(StoreError::Damaged(sentence)) => sentence,
        Err(other) => panic!("not a sentence for an operator: {other}"),
        Ok(_) => panic!("the store opened"),
    }
}

#[tokio::test]
async fn damaged_file_error_includes_remedy() {
    let folder = TempDir::new().expect("a temporary folder");
    fs::write(folder.path().join("hubbub.sqlite"), [7_u8; 8192]).expect("a writable folder");
    let sentence = refusal(&folder).await;
    assert!(sentence.contains("damaged") && sentence.contains("backup"), "{sentence}");
}

#[tokio::test]
async fn newer_file_is_refused() {
    let folder = TempDir::new().expect("a temporary folder");
    let file = folder.path().join("hubbub.sqlite");
    SqliteStore::open(&file).await.expect("a fresh store opens").close().await;
    let url = format!("sqlite://{}", file.display());
    let mut raw = <sqlx::SqliteConnection as sqlx::Connection>::connect(&url).await.expect("plain SQLite");
    sqlx::query("PRAGMA user_version = 9999").execute(&mut raw).await.expect("a pragma");
    sqlx::Connection::close(raw).await.expect("closes");
    let sentence = refusal(&folder).await;
    assert!(sentence.contains("newer version"), "{sentence}");
}

#[tokio::test]
async fn writes_survive_reopening() {
    let folder = TempDir::new().expect("a temporary folder");
    let file = folder.path().join("hubbub.sqlite");
    let store = SqliteStore::open(&file).await.expect("a fresh store opens");
    let kept = hubbub_storage::SecretStore::secret_or(&store, "key", b"first").await.expect("a write");
    store.close().await;
    drop(store);
    let again = SqliteStore::open(&file).await.expect("our own file opens");
    let found = hubbub_storage::SecretStore::secret_or(&again, "key", b"second").await.expect("a read");
    assert_eq!((kept, found), (b"first".to_vec(), b"first".to_vec()));
}
