//! Opens the file, and brings its schema up to date.

use std::{
    ffi::OsString,
    fs::{self, OpenOptions, Permissions},
    os::unix::fs::{OpenOptionsExt, PermissionsExt},
    path::Path,
    sync::Arc,
    time::{Duration, Instant},
};

use futures_util::future::BoxFuture;
use sqlx::{
    AssertSqlSafe, ConnectOptions, Connection, Row, SqliteConnection,
    sqlite::{SqliteConnectOptions, SqliteJournalMode, SqlitePoolOptions, SqliteSynchronous},
};
use tokio::sync::Mutex;

use super::{SqliteStore, Writer, checkpoints::Checkpoints, copy_guard, migrations::MIGRATIONS, rollback};
use crate::{error::StoreError, sql::redaction, store::Store};

/// The journal's preallocated size: 1,000 pages of 4 KiB. It grows to its limit as needed.
const JOURNAL_BYTES: u64 = 1_000 * 4_096;
/// Free space required to preallocate the journal at startup: sixteen times its size.
const SPARE_BYTES: u64 = 16 * JOURNAL_BYTES;
/// The writing connection's page cache in SQLite's notation: 16 MiB. Importing an archive writes all over the
/// indexes, and evicted pages have to be read again.
const WRITER_CACHE: &str = "-16384";
/// Pages the journal holds before a checkpoint, 16 MiB, so that a page an import changes repeatedly is written to
/// the file only once.
const CHECKPOINT_PAGES: &str = "4000";
/// Concurrent read connections: two to keep two cores busy, and two more waiting for the disk.
const READERS: u32 = 4;
/// How long to wait for a lock. Only another process could hold one.
pub(super) const BUSY_TIMEOUT: Duration = Duration::from_secs(5);
/// Polling interval for a lock that SQLite does not wait for itself.
const BUSY_PAUSE: Duration = Duration::from_millis(10);
/// Longest wait for a reader when all are in use.
const READER_TIMEOUT: Duration = Duration::from_secs(10);
/// Prepared statements kept per connection; there are about 80 different ones.
const STATEMENTS_MAX: usize = 200;

impl SqliteStore {
    /// Opens the store in `file`, creating it if it does not exist.
    ///
    /// # Errors
    /// [`StoreError::Open`] with a message that gives the remedy: the file cannot be written, is damaged, or comes
    /// from a newer version.
    pub fn open(file: &Path) -> BoxFuture<'_, Result<Self, StoreError>> {
        Box::pin(
            async move { Self::open_with(file, options(file).disable_statement_logging(), BUSY_TIMEOUT).await },
        )
    }

    /// Converts to a trait object. A cast in another crate would compile all queries again there.
    #[must_use]
    pub fn shared(self) -> Arc<dyn Store> {
        Arc::new(self)
    }

    /// Opens the store, waiting up to `busy` for a lock.
    pub(super) async fn open_with(
        file: &Path,
        options: SqliteConnectOptions,
        busy: Duration,
    ) -> Result<Self, StoreError> {
        let fail = |error: sqlx::Error| open_failed(file, &error);
        let options = options.busy_timeout(busy);
        let writing = options
            .clone()
            .pragma("cache_size", WRITER_CACHE)
            .pragma("wal_autocheckpoint", CHECKPOINT_PAGES)
            .pragma("secure_delete", "fast");
        copy_guard::check(file)?;
        restrict_permissions(file);
        let mut writer = connect(&writing, busy).await.map_err(fail)?;
        migrate(&mut writer, file, MIGRATIONS).await?;
        if has_space_for_journal(file) {
            // Without preallocation commits are merely slower; a failing disk shows up at the next write.
            let _ = reserve_journal(&mut writer).await;
        }
        // Deleted text must not linger in freed pages either. Set earlier, this would write the reserve twice.
        sqlx::query("PRAGMA secure_delete = on").execute(&mut writer).await.map_err(fail)?;
        // On a full disk the mark cannot be written, but the store still serves its data.
        let _ = copy_guard::mark(&mut writer, file).await;
        let checkpoints = Checkpoints::new(options.clone().create_if_missing(false));
        let readers = options.read_only(true).create_if_missing(false);
        let readers = SqlitePoolOptions::new()
            .max_connections(READERS)
            .min_connections(1)
            .acquire_timeout(READER_TIMEOUT)
            // A connection to a file does not drop on its own.
            .test_before_acquire(false)
            .connect_with(readers)
            .await
            .map_err(fail)?;
        let store = Self {
            writer: Arc::new(Mutex::new(Some(Writer::of(writer)))),
            readers,
            checkpoints,
            failed: Arc::default(),
            witness: Arc::default(),
        };
        redaction::redact_earlier_deletions(&store).await?;
        Ok(store)
    }
}

/// Creates the file if it is missing, and makes it and its journal inaccessible to other users, wherever its folder
/// is: it holds password hashes and token signing keys. SQLite gives a new journal the file's permissions.
///
/// Permissions that cannot be changed are left alone; an unusable file is reported when it is opened.
fn restrict_permissions(file: &Path) {
    let _ = OpenOptions::new().append(true).create(true).mode(0o600).open(file);
    for end in ["", "-wal", "-shm"] {
        let mut name = OsString::from(file);
        name.push(end);
        let Ok(mode) = fs::metadata(&name).map(|metadata| metadata.permissions().mode()) else { continue };
        if mode & 0o007 != 0 {
            let _ = fs::set_permissions(&name, Permissions::from_mode(mode & !0o007));
        }
    }
}

/// Connects to the file, which may be new. Setting up its journal locks the whole file, and meanwhile SQLite
/// rejects other connections immediately, whatever their timeout. So this retries until `busy` has elapsed.
async fn connect(options: &SqliteConnectOptions, busy: Duration) -> Result<SqliteConnection, sqlx::Error> {
    let until = Instant::now() + busy;
    loop {
        match SqliteConnection::connect_with(options).await {
            Err(error) if is_busy(&error) && Instant::now() < until => tokio::time::sleep(BUSY_PAUSE).await,
            connected => return connected,
        }
    }
}

/// Whether the disk has space to spare: on a nearly full disk messages need it more.
fn has_space_for_journal(file: &Path) -> bool {
    let folder = file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    rustix::fs::statvfs(folder).is_ok_and(|disk| disk.f_bavail.saturating_mul(disk.f_frsize) >= SPARE_BYTES)
}

/// Preallocates the journal. A growing journal has its length synced on every commit, which costs an extra write
/// and a wait as long as the commit's own. The file pages used for this are free for later reuse.
async fn reserve_journal(writer: &mut SqliteConnection) -> Result<(), sqlx::Error> {
    let fill = AssertSqlSafe(format!(
        "BEGIN IMMEDIATE; DROP TABLE IF EXISTS journal_space; CREATE TABLE journal_space (bytes BLOB); \
         INSERT INTO journal_space VALUES (zeroblob({JOURNAL_BYTES})); COMMIT"
    ));
    let filled = sqlx::raw_sql(fill).execute(&mut *writer).await;
    if filled.is_err() {
        rollback(writer).await;
    }
    // Another connection opening the file may already have dropped the table.
    sqlx::raw_sql("DROP TABLE IF EXISTS journal_space; PRAGMA wal_checkpoint(RESTART)").execute(writer).await?;
    filled.map(drop)
}

pub(super) fn options(file: &Path) -> SqliteConnectOptions {
    SqliteConnectOptions::new()
        .filename(file)
        .create_if_missing(true)
        .foreign_keys(true)
        .journal_mode(SqliteJournalMode::Wal)
        .synchronous(SqliteSynchronous::Full)
        .statement_cache_capacity(STATEMENTS_MAX)
        .pragma("journal_size_limit", "67108864")
        .pragma("temp_store", "memory")
}

/// Brings the schema up to date one step at a time. Each step's transaction checks the version first, so that two
/// connections opening a new file at once do not both create the schema.
pub(super) async fn migrate(
    writer: &mut SqliteConnection,
    file: &Path,
    steps: &[&'static str],
) -> Result<(), StoreError> {
    let fail = |error: sqlx::Error| open_failed(file, &error);
    while version(writer, file, steps.len()).await? < steps.len() {
        let mut transaction = writer.begin_with("BEGIN IMMEDIATE").await.map_err(fail)?;
        let step = version(&mut transaction, file, steps.len()).await?;
        if let Some(sql) = steps.get(step) {
            sqlx::raw_sql(*sql).execute(&mut *transaction).await.map_err(fail)?;
            let set = AssertSqlSafe(format!("PRAGMA user_version = {}", step + 1));
            sqlx::query(set).execute(&mut *transaction).await.map_err(fail)?;
        }
        transaction.commit().await.map_err(fail)?;
    }
    Ok(())
}

/// The file's schema version; an error if it is newer than `known`.
async fn version(connection: &mut SqliteConnection, file: &Path, known: usize) -> Result<usize, StoreError> {
    let row = sqlx::query("PRAGMA user_version").fetch_one(connection).await;
    let row = row.map_err(|error| open_failed(file, &error))?;
    let version = usize::try_from(row.get::<i64, _>(0)).unwrap_or(usize::MAX);
    if version > known {
        return Err(StoreError::Damaged(format!(
            "{} was written by a newer version of Hubbub (schema {version}, this program knows {known}): \
             start that version, or restore a backup made by this one",
            file.display()
        )));
    }
    Ok(version)
}

/// SQLite's numeric code for the kind of error.
fn code(error: &sqlx::Error) -> Option<u32> {
    let code = error.as_database_error()?.code()?.parse::<u32>().ok()?;
    Some(code & 0xff)
}

/// Whether another connection has locked the file, or part of it.
fn is_busy(error: &sqlx::Error) -> bool {
    matches!(code(error), Some(5 | 6))
}

/// What is wrong with `file`, and what to do.
pub(crate) fn open_failed(file: &Path, error: &sqlx::Error) -> StoreError {
    let file = file.display();
    StoreError::Open(match code(error) {
        Some(11 | 26) => {
            let sentence = format!("{file} is damaged or no Hubbub store: restore it from a backup ({error})");
            return StoreError::Damaged(sentence);
        }
        Some(8 | 14) => format!("cannot write {file}: make the directory writable for this user ({error})"),
        Some(13) => format!("the disk of {file} is full: free up space and start again"),
        _ if is_busy(error) => format!("{file} is in use by another process: stop that one first"),
        _ => format!("cannot open {file}: {error}"),
    })
}
