//! Opens the file, and brings its schema up to date.

use std::{
    ffi::OsString,
    fs::{self, OpenOptions, Permissions},
    os::unix::fs::{OpenOptionsExt, PermissionsExt},
    path::Path,
    sync::Arc,
    time::{Duration, Instant},
};

use sqlx::{
    AssertSqlSafe, ConnectOptions, Connection, Row, SqliteConnection,
    sqlite::{SqliteConnectOptions, SqliteJournalMode, SqlitePoolOptions, SqliteSynchronous},
};
use tokio::sync::Mutex;

use super::{SqliteStore, Writer, copy_guard, migrations::MIGRATIONS, rollback};
use crate::{error::StoreError, sql::redaction};

/// What the journal is given at the start: 1,000 pages of 4 KiB. It grows to what it may hold as it is needed.
const JOURNAL_BYTES: u64 = 1_000 * 4_096;
/// Free space from which the journal is given its size at the start: sixteen times what that takes.
const SPARE_BYTES: u64 = 16 * JOURNAL_BYTES;
/// Pages that the writing connection keeps, as SQLite takes it: 16 MiB. The indexes of an archive that is taken in are
/// written all over, and a page that is not kept is read again.
const WRITER_CACHE: &str = "-16384";
/// Pages that the journal holds before they are brought into the file, 16 MiB: a page that an archive changes again and
/// again is brought there once.
const CHECKPOINT_PAGES: &str = "4000";
/// Connections that read side by side: two cores' worth, and as many that wait for the disk.
const READERS: u32 = 4;
/// How long a lock is waited for. Only another process could hold one.
pub(super) const BUSY_TIMEOUT: Duration = Duration::from_secs(5);
/// Time between two looks at a lock that SQLite itself does not wait for.
const BUSY_PAUSE: Duration = Duration::from_millis(10);
/// Longest wait for a reader when all are in use.
const READER_TIMEOUT: Duration = Duration::from_secs(10);
/// Prepared statements kept per connection; there are about 80 different ones.
const STATEMENTS_MAX: usize = 200;

impl SqliteStore {
    /// Opens the store in `file`, making it when it is not there.
    ///
    /// # Errors
    /// [`StoreError::Open`] with a sentence that names the remedy: the file cannot be written, is
    /// damaged, or comes from a newer version.
    pub async fn open(file: &Path) -> Result<Self, StoreError> {
        Self::open_with(file, options(file).disable_statement_logging(), BUSY_TIMEOUT).await
    }

    /// Opens the store, and waits for a lock as long as `busy` says.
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
            // What is overwritten, as the text of a deleted message is, is not left in the free part of its page.
            .pragma("secure_delete", "fast");
        copy_guard::check(file)?;
        close_to_others(file);
        let mut writer = connect(&writing, busy).await.map_err(fail)?;
        migrate(&mut writer, file, MIGRATIONS).await?;
        if has_space_for_journal(file) {
            // Without it commits only take longer; a failing disk shows at the next write.
            let _ = reserve_journal(&mut writer).await;
        }
        // On a full disk there is none, and the store serves what it has.
        let _ = copy_guard::mark(&mut writer, file).await;
        let readers = options.read_only(true).create_if_missing(false);
        let readers = SqlitePoolOptions::new()
            .max_connections(READERS)
            .min_connections(1)
            .acquire_timeout(READER_TIMEOUT)
            // A connection to a file does not go away by itself.
            .test_before_acquire(false)
            .connect_with(readers)
            .await
            .map_err(fail)?;
        let store =
            Self { writer: Arc::new(Mutex::new(Some(Writer::of(writer)))), readers, failed: Arc::default() };
        redaction::redact_earlier_deletions(&store).await?;
        Ok(store)
    }
}

/// Makes the file when it is missing, and keeps it and its journal from other users, wherever its folder is: it holds
/// password hashes and the keys that sign tokens. SQLite gives a new journal the rights of the file.
///
/// What cannot be changed stays as it is; a file that cannot be used is told when it is opened.
fn close_to_others(file: &Path) {
    let _ = OpenOptions::new().append(true).create(true).mode(0o600).open(file);
    for end in ["", "-wal", "-shm"] {
        let mut name = OsString::from(file);
        name.push(end);
        let Ok(mode) = fs::metadata(&name).map(|facts| facts.permissions().mode()) else { continue };
        if mode & 0o007 != 0 {
            let _ = fs::set_permissions(&name, Permissions::from_mode(mode & !0o007));
        }
    }
}

/// Connects to the file, which may be new. Giving it its journal takes the whole file, and SQLite refuses at once who
/// finds it taken for that, whatever its time limit: so this asks again until `busy` has passed.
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

/// Lets the journal have its full size from the start. One that grows has its length brought to disk
/// with every commit, which costs a write and a wait as long as that of the commit itself. The pages
/// of the file that this takes are free for what comes later.
async fn reserve_journal(writer: &mut SqliteConnection) -> Result<(), sqlx::Error> {
    let fill = AssertSqlSafe(format!(
        "BEGIN IMMEDIATE; DROP TABLE IF EXISTS journal_space; CREATE TABLE journal_space (bytes BLOB); \
         INSERT INTO journal_space VALUES (zeroblob({JOURNAL_BYTES})); COMMIT"
    ));
    let filled = sqlx::raw_sql(fill).execute(&mut *writer).await;
    if filled.is_err() {
        rollback(writer).await;
    }
    // Another who opens the file may have done so meanwhile.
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

/// Brings the schema up to date, a step at a time: each in a transaction that looks at the version
/// first, so that two who open a new file at once do not both make it.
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

/// The version of the schema in the file, unless it is newer than what is `known`.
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

/// The kind of an error, in SQLite's numbers.
fn code(error: &sqlx::Error) -> Option<u32> {
    let code = error.as_database_error()?.code()?.parse::<u32>().ok()?;
    Some(code & 0xff)
}

/// Whether another has the file, or a part of it.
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
        Some(13) => format!("the disk of {file} is full: make room and start again"),
        _ if is_busy(error) => format!("{file} is in use by another process: stop that one first"),
        _ => format!("cannot open {file}: {error}"),
    })
}
