//! Works on a stopped node's file without upgrading it: copies or compacts it, and records where its data was moved.
//!
//! A move is recorded in a table outside the schema, so the record works with any file version, is included in
//! copies of the file, and is excluded from backups.

use std::{
    fs::{self, File, OpenOptions},
    os::unix::fs::OpenOptionsExt,
    path::Path,
};

use sqlx::{AssertSqlSafe, ConnectOptions, Connection, Row, SqliteConnection, sqlite::SqliteConnectOptions};

use super::{
    SqliteStore, copy_guard,
    open::{open_failed, options},
};
use crate::{
    error::StoreError,
    transfer::{backup::SecretChange, connection::StoreConnection},
};

async fn connect(file: &Path) -> Result<SqliteConnection, StoreError> {
    copy_guard::check(file)?;
    let options = options(file).create_if_missing(false).disable_statement_logging();
    SqliteConnection::connect_with(&options).await.map_err(|error| open_failed(file, &error))
}

impl SqliteStore {
    /// Copies the store in `file`, including its journal's contents, to the single file `to`, which must not exist.
    ///
    /// # Errors
    /// [`StoreError::Open`]; no partial copy is left behind.
    pub async fn copy(file: &Path, to: &Path) -> Result<(), StoreError> {
        let mut connection = connect(file).await?;
        let copied = write_copy(&mut connection, to).await;
        // Nothing was written to the source.
        let _ = connection.close().await;
        copied.map_err(|error| {
            let _ = fs::remove_file(to);
            StoreError::Open(format!("cannot copy {} to {}: {error}", file.display(), to.display()))
        })
    }

    /// Rewrites `file` without its free space, in one transaction. Returns its size in bytes before and after.
    ///
    /// # Errors
    /// A sentence with the remedy; the store still has all its data.
    pub async fn compact(file: &Path) -> Result<(u64, u64), StoreError> {
        let mut connection = connect(file).await?;
        let sizes = vacuum(&mut connection, file).await;
        // If the journal cannot be merged, the next start picks it up.
        let _ = connection.close().await;
        sizes.map_err(|error| match open_failed(file, &error) {
            StoreError::Open(why) => StoreError::Open(format!(
                "{why}; nothing is lost, and compacting needs free space for twice the data that the store keeps"
            )),
            other => other,
        })
    }

    /// Applies `changes` to the secrets in `file`.
    ///
    /// # Errors
    /// A sentence with the remedy.
    pub async fn change_secrets(file: &Path, changes: &[SecretChange]) -> Result<(), StoreError> {
        let failed = |error: sqlx::Error| open_failed(file, &error);
        let mut connection = StoreConnection::Sqlite(connect(file).await?);
        for change in changes {
            connection.change_secret(change).await.map_err(failed)?;
        }
        connection.close().await.map_err(failed)
    }

    /// Whether the store in `file` has an account.
    ///
    /// # Errors
    /// A sentence with the remedy.
    pub async fn has_accounts(file: &Path) -> Result<bool, StoreError> {
        let failed = |error: sqlx::Error| open_failed(file, &error);
        let mut connection = connect(file).await?;
        let mut found = true;
        for query in
            ["SELECT 1 FROM sqlite_master WHERE name = 'user_account'", "SELECT 1 FROM user_account LIMIT 1"]
        {
            found = found && sqlx::query(query).fetch_optional(&mut connection).await.map_err(failed)?.is_some();
        }
        // Nothing was written.
        let _ = connection.close().await;
        Ok(found)
    }

    /// Where the data in `file` was moved, if it was.
    ///
    /// # Errors
    /// A sentence with the remedy.
    pub async fn moved_to(file: &Path) -> Result<Option<String>, StoreError> {
        let mut connection = connect(file).await?;
        let place = read_move(&mut connection).await;
        // Nothing was written.
        let _ = connection.close().await;
        place.map_err(|error| open_failed(file, &error))
    }

    /// Records in `file` that its data was moved to `place`; `None` removes the record.
    ///
    /// # Errors
    /// A sentence with the remedy.
    pub async fn set_moved_to(file: &Path, place: Option<&str>) -> Result<(), StoreError> {
        let mut connection = connect(file).await?;
        let written = write_move(&mut connection, place).await;
        // If the journal cannot be merged, the next start picks it up.
        let _ = connection.close().await;
        written.map_err(|error| open_failed(file, &error))
    }
}

async fn vacuum(connection: &mut SqliteConnection, file: &Path) -> Result<(u64, u64), sqlx::Error> {
    const MERGE_JOURNAL: &str = "PRAGMA wal_checkpoint(TRUNCATE)";
    sqlx::query(MERGE_JOURNAL).execute(&mut *connection).await?;
    let before = fs::metadata(file)?.len();
    // The intermediate copy goes beside the store: it may not fit into memory, and a container may have no `/tmp`.
    let folder = std::path::absolute(file)?.with_file_name("").to_string_lossy().replace('\'', "''");
    let sql = format!(
        "PRAGMA temp_store = file; PRAGMA temp_store_directory = '{folder}'; PRAGMA secure_delete = on; VACUUM; \
         PRAGMA temp_store_directory = ''; {MERGE_JOURNAL}"
    );
    sqlx::raw_sql(AssertSqlSafe(sql)).execute(connection).await?;
    Ok((before, fs::metadata(file)?.len()))
}

async fn write_copy(source: &mut SqliteConnection, to: &Path) -> Result<(), sqlx::Error> {
    // SQLite would let other users read a file that it creates.
    OpenOptions::new().write(true).create_new(true).mode(0o600).open(to)?;
    sqlx::query("VACUUM INTO $1").bind(to.to_string_lossy().into_owned()).execute(source).await?;
    // A killed node's file still has its mark, which would get the copy refused as incomplete.
    let options = SqliteConnectOptions::new().filename(to).disable_statement_logging();
    let mut copy = SqliteConnection::connect_with(&options).await?;
    copy_guard::unmark(&mut copy).await?;
    copy.close().await?;
    Ok(File::open(to)?.sync_all()?)
}

async fn read_move(connection: &mut SqliteConnection) -> Result<Option<String>, sqlx::Error> {
    let table = sqlx::query("SELECT 1 FROM sqlite_master WHERE type = 'table' AND name = 'moved_to'");
    if table.fetch_optional(&mut *connection).await?.is_none() {
        return Ok(None);
    }
    let row = sqlx::query("SELECT place FROM moved_to").fetch_optional(connection).await?;
    Ok(row.map(|row| row.get(0)))
}

async fn write_move(connection: &mut SqliteConnection, place: Option<&str>) -> Result<(), sqlx::Error> {
    let mut transaction = connection.begin().await?;
    sqlx::query("DROP TABLE IF EXISTS moved_to").execute(&mut *transaction).await?;
    if let Some(place) = place {
        sqlx::query("CREATE TABLE moved_to (place TEXT NOT NULL)").execute(&mut *transaction).await?;
        sqlx::query("INSERT INTO moved_to VALUES ($1)").bind(place).execute(&mut *transaction).await?;
    }
    transaction.commit().await
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use tempfile::TempDir;

    use super::*;
    use crate::SecretStore as _;

    #[tokio::test]
    async fn copy_of_unclosed_store_is_complete_and_private() {
        let folder = TempDir::new().expect("a temporary folder");
        let (file, to) = (folder.path().join("hubbub.sqlite"), folder.path().join("copy"));
        let store = SqliteStore::open(&file).await.expect("a fresh store opens");
        store.secret_or("key", b"1").await.expect("a write");
        SqliteStore::copy(&file, &to).await.expect("a copy");
        assert_eq!(fs::metadata(&to).expect("a file").permissions().mode() & 0o777, 0o600);
        let copy = SqliteStore::open(&to).await.expect("the copy opens");
        assert!(copy.secret("key").await.expect("a read").is_some(), "the journal's content is in the copy");
    }
}
