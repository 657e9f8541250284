//! Fills an empty store from a backup, completely or not at all.
//!
//! The tables are created with the schema of the release that made the backup, and upgraded afterwards as on any
//! start. Before anything is committed, all rows are read back and compared with the digests in the backup.

use std::{
    ffi::OsString,
    fs::{self, File},
    io::{self, Read},
    path::{Path, PathBuf},
};

use tokio::sync::mpsc;

use super::{
    damage::Damage,
    error::{Flaw, RestoreError},
    header::Header,
    inspection::Inspection,
    read::{Part, read},
};
use crate::{
    error::StoreError,
    log::LogStore as _,
    postgres::{self, PostgresConfig, PostgresStore, PostgresUrl},
    sqlite::{self, SqliteStore},
    transfer::{
        self,
        connection::{SecretChange, StoreConnection},
        digest::Digests,
        outcome::{self, Progress, TransferError, TransferSummary},
    },
};

/// Parts that are read ahead.
const PARTS_AHEAD: usize = 2;
/// The suffix of a file that is still incomplete.
const PART: &str = ".restoring";

/// Where a backup is restored to.
#[derive(Debug, Clone, Copy)]
pub enum RestoreTarget<'a> {
    /// An embedded store, in a file that nothing else is creating. An existing file is replaced.
    File(&'a Path),
    /// An empty database.
    Database(&'a PostgresUrl),
}

/// What was restored.
#[derive(Debug)]
pub struct RestoreSummary {
    /// The backup's metadata.
    pub header: Header,
    /// The backup's contents, with every row verified.
    pub moved: TransferSummary,
    /// What the store had already lost when it was backed up.
    pub damage: Damage,
}

/// The partial file left by a killed restore into `file`, if any.
#[must_use]
pub fn unfinished(file: &Path) -> Option<PathBuf> {
    Some(beside(file, PART)).filter(|part| part.exists())
}

/// Restores `backup`, and applies `changes` once its rows have been compared.
///
/// # Errors
/// [`RestoreError`]: the store is as empty as before.
pub async fn restore(
    backup: impl Read + Send + 'static,
    target: RestoreTarget<'_>,
    changes: &[SecretChange],
    mut progress: impl FnMut(Progress) + Send,
) -> Result<RestoreSummary, RestoreError> {
    let backup: Box<dyn Read + Send> = Box::new(backup);
    let (to, mut parts) = mpsc::channel(PARTS_AHEAD);
    tokio::task::spawn_blocking(move || read(backup, &to));
    let Some(Part::Header(header)) = parts.recv().await.transpose()? else {
        return Err(Flaw::Damaged("it has no header").into());
    };
    let mut inspection = Inspection::default();
    let mut job = RestoreJob {
        header: &header,
        parts,
        changes,
        progress: &mut progress,
        done: 0,
        inspection: &mut inspection,
    };
    let moved = match target {
        RestoreTarget::File(file) => into_file(file, &mut job).await,
        RestoreTarget::Database(url) => into_database(url, &mut job).await,
    };
    drop(job);
    Ok(RestoreSummary { moved: moved?, header: *header, damage: inspection.finish() })
}

struct RestoreJob<'a> {
    header: &'a Header,
    parts: mpsc::Receiver<Result<Part, Flaw>>,
    changes: &'a [SecretChange],
    progress: &'a mut (dyn FnMut(Progress) + Send),
    done: u64,
    inspection: &'a mut Inspection,
}

impl RestoreJob<'_> {
    fn step(&mut self, rows: u64) {
        self.done += rows;
        (self.progress)(Progress { done: self.done, total: self.header.rows.saturating_mul(2) });
    }

    /// Keeps reading after the store rejects the backup's content: a corrupt byte can name a column that does not
    /// exist, and only the checksums at the end reveal the corruption.
    async fn look_for_flaw(&mut self, error: &sqlx::Error) -> Result<(), Flaw> {
        if is_about_content(error) {
            while let Some(part) = self.parts.recv().await {
                part?;
            }
        }
        Ok(())
    }

    /// Writes all rows in the open transaction on `connection`, and reads them back.
    async fn fill(
        &mut self,
        connection: &mut StoreConnection,
        failed: impl Fn(sqlx::Error) -> TransferError,
    ) -> Result<TransferSummary, RestoreError> {
        let tables = &self.header.tables;
        let mut digests: Vec<Digests> = tables.iter().map(|_| Digests::default()).collect();
        loop {
            match self.parts.recv().await.transpose()?.ok_or(Flaw::CutShort)? {
                Part::Rows(table, rows) => {
                    let count = rows.len() as u64;
                    let shape = tables.get(table).ok_or(Flaw::Damaged("it has a table too many"))?;
                    self.inspection.add(shape, &rows);
                    if let Err(error) = connection.insert(shape, rows).await {
                        self.look_for_flaw(&error).await?;
                        return Err(failed(error).into());
                    }
                    self.step(count);
                }
                Part::Digests(table, rows) => {
                    let digests = digests.get_mut(table).ok_or(Flaw::Damaged("it has a table too many"))?;
                    for row in rows {
                        digests.take(row).ok_or(Flaw::Damaged("a digest is none"))?;
                    }
                }
                Part::Header(_) => return Err(Flaw::Damaged("it has two headers").into()),
                Part::End => break,
            }
        }
        let mut step = |rows| self.step(rows);
        let moved = transfer::compare(tables, &digests, connection, &mut step).await?;
        for change in self.changes {
            connection.change_secret(change).await.map_err(&failed)?;
        }
        connection.run("COMMIT").await.map_err(&failed)?;
        Ok(moved)
    }
}

/// Whether the store rejected the content itself, rather than lacking space or permissions.
fn is_about_content(error: &sqlx::Error) -> bool {
    let Some(code) = error.as_database_error().and_then(sqlx::error::DatabaseError::code) else { return false };
    match code.parse::<u32>() {
        // SQLite's numeric codes for an unknown name, a constraint violation and a type mismatch.
        Ok(number) if code.len() < 5 => matches!(number & 0xff, 1 | 19 | 20),
        // The equivalent classes of PostgreSQL's five-character codes.
        _ => ["22", "23", "42"].iter().any(|class| code.starts_with(class)),
    }
}

/// `file` with the suffix `end`.
fn beside(file: &Path, end: &str) -> PathBuf {
    let mut name = OsString::from(file);
    name.push(end);
    name.into()
}

/// Removes the leftovers of a killed or failed restore.
fn clear(part: &Path) {
    for end in ["", "-wal", "-shm", "-journal"] {
        // A missing file is fine; one that cannot be removed fails later, when it is in the way.
        let _ = fs::remove_file(beside(part, end));
    }
}

/// A store file under its temporary name. It is deleted unless it gets renamed, even if the caller is cancelled.
struct PartFile(PathBuf);

impl Drop for PartFile {
    fn drop(&mut self) {
        clear(&self.0);
    }
}

async fn into_file(file: &Path, job: &mut RestoreJob<'_>) -> Result<TransferSummary, RestoreError> {
    let part = PartFile(beside(file, PART));
    clear(&part.0);
    into_part(&part.0, file, job).await
}

async fn into_part(part: &Path, file: &Path, job: &mut RestoreJob<'_>) -> Result<TransferSummary, RestoreError> {
    let failed = |error| TransferError::Open(sqlite::open_failed(file, &error));
    let open = |error| RestoreError::Store(TransferError::Open(error));
    let connection = sqlite::blank(part, job.header.schema.sqlite).await.map_err(open)?;
    let mut connection = StoreConnection::Sqlite(connection);
    connection.run("BEGIN").await.map_err(failed)?;
    let moved = job.fill(&mut connection, failed).await?;
    connection.close().await.map_err(failed)?;
    // Upgrades the tables and converts the file to its normal operating mode.
    SqliteStore::open(part).await.map_err(open)?.close().await;
    in_place(part, file).map_err(|error| {
        let file = file.display();
        open(StoreError::Open(format!(
            "cannot put {file} in place: free up space, check permissions, and restore again ({error})"
        )))
    })?;
    Ok(moved)
}

/// Durably renames the completed store to its final name.
fn in_place(part: &Path, file: &Path) -> io::Result<()> {
    File::open(part)?.sync_all()?;
    fs::rename(part, file)?;
    let folder = file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    File::open(folder)?.sync_all()
}

async fn into_database(url: &PostgresUrl, job: &mut RestoreJob<'_>) -> Result<TransferSummary, RestoreError> {
    let open = |error| RestoreError::Store(TransferError::Open(error));
    if !postgres::blank(url, job.header.schema.postgres).await.map_err(open)? {
        return Err(TransferError::NotEmpty(url.to_string()).into());
    }
    let mut connection = match transfer::begin(url, &job.header.tables).await {
        Ok(connection) => connection,
        Err(error) => {
            if let TransferError::Target(cause) = &error
                && let Some(cause) = cause.downcast_ref::<sqlx::Error>()
            {
                job.look_for_flaw(cause).await?;
            }
            return Err(error.into());
        }
    };
    let moved = job.fill(&mut connection, outcome::target).await?;
    // Without statistics the first page queries would be planned blindly.
    connection.run("ANALYZE").await.map_err(outcome::target)?;
    connection.close().await.map_err(outcome::target)?;
    PostgresStore::open(url, PostgresConfig::default()).await.map_err(open)?.close().await;
    Ok(moved)
}
