//! Reads a snapshot of a store and streams the bytes of its backup.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use bytes::Bytes;
use futures_util::TryStreamExt as _;
use hubbub_protocol::time::Timestamp;
use tokio::sync::mpsc;

use super::{
    content::{self, Content, ContentSource, NamedContent},
    damage::Damage,
    frame::{Frame, Kind, MARK},
    header::{Header, Schemas},
    inspection::Inspection,
};
use crate::{
    error::{Cause, ErrorChain},
    transfer::{
        cell::Cell,
        connection::{BATCH_BYTES, BATCH_ROWS, StoreConnection},
        digest::Digests,
        packed::pack,
        shape::{Shape, shapes},
    },
};

/// How long a part waits for the receiver. A snapshot is not held open for a stalled one: the journal of the embedded
/// store grows until it is closed.
const SEND_TIMEOUT: Duration = Duration::from_secs(60);
/// Digests per frame.
const DIGESTS_PER_FRAME: usize = 10_000;

/// Details about the node that the backup records and the store does not know.
#[derive(Debug, Clone)]
pub struct BackupInfo {
    /// The version of Hubbub.
    pub hubbub: String,
    pub now: Timestamp,
    /// `store.shard_bits`.
    pub shard_bits: u8,
    /// The node's settings, as a configuration file without passwords.
    pub settings: String,
    /// Where the bytes of uploaded files come from; without it they are only named, and not looked for.
    pub content: Option<Arc<dyn ContentSource>>,
}

/// Why a backup stopped early.
#[derive(Debug, thiserror::Error)]
pub enum UnfinishedBackup {
    /// The store cannot be read.
    #[error("cannot read the store: {}", ErrorChain(&**.0))]
    Store(#[source] Cause),
    /// An uploaded file cannot be read.
    #[error("cannot read an uploaded file: {0}")]
    Content(#[from] std::io::Error),
    /// The receiver is gone or too slow.
    #[error("nobody takes the backup any more")]
    NotTaken,
}

impl From<sqlx::Error> for UnfinishedBackup {
    fn from(error: sqlx::Error) -> Self {
        Self::Store(error.into())
    }
}

/// A consistent snapshot of a store, held until this is dropped.
#[derive(Debug)]
pub struct Snapshot {
    pub(super) connection: StoreConnection,
    /// The schema of the store, and its tables.
    pub(super) schema: Schemas,
    pub(super) tables: Vec<Shape>,
}

impl Snapshot {
    /// Pins the snapshot with a first read. The connection is dedicated to the snapshot.
    pub(crate) async fn begin(mut connection: StoreConnection) -> Result<Self, sqlx::Error> {
        let begin = match connection {
            StoreConnection::Sqlite(_) => "BEGIN",
            StoreConnection::Postgres(_) => "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY",
        };
        connection.run(begin).await?;
        // Both databases take the snapshot at the first read, not when the transaction begins.
        let tables = shapes();
        for shape in tables.iter().take(1) {
            connection.count(shape).await?;
        }
        Ok(Self { connection, schema: Schemas::KNOWN, tables })
    }

    /// Sends the whole backup to `to`, frame by frame. Returns how many files the file storage lacks, and the store's
    /// damage except for unreadable events: decoding them is left to the receiver.
    ///
    /// # Errors
    /// [`UnfinishedBackup`]: the output has no end frame, so it is not a valid backup.
    pub async fn write(
        mut self,
        about: BackupInfo,
        to: &mpsc::Sender<Bytes>,
    ) -> Result<(u64, Damage), UnfinishedBackup> {
        let (schema, tables) = (self.schema, std::mem::take(&mut self.tables));
        let (mut rows, mut events, mut files, mut named) = (0, 0, 0, BTreeMap::new());
        for shape in &tables {
            let count = self.connection.count(shape).await?;
            rows += count;
            files += if shape.name == content::TABLE { count } else { 0 };
            events += if shape.by_room { count } else { 0 };
        }
        let BackupInfo { hubbub, now, shard_bits, settings, content } = about;
        let store =
            if matches!(self.connection, StoreConnection::Sqlite(_)) { "sqlite" } else { "postgres" }.to_owned();
        let header = Header { hubbub, cut: now, store, rows, events, files, shard_bits, settings, schema, tables };
        give(to, MARK.to_vec()).await?;
        let text = serde_json::to_vec(&header).map_err(|error| UnfinishedBackup::Store(error.into()))?;
        give(to, Frame::bytes(Kind::Header, &text)).await?;
        let mut inspection = Inspection::without_decoding();
        for (number, shape) in header.tables.iter().enumerate() {
            let digests = self.table(number, shape, &mut named, &mut inspection, to).await?;
            give_digests(number, &digests, to).await?;
        }
        // Nothing was written, so an error while closing is harmless.
        let _ = self.connection.close().await;
        let mut missing = 0;
        for (sha256, (size, media_type)) in named {
            let named = NamedContent { sha256, size, media_type, missing: false };
            let found = match &content {
                Some(source) => source.read(&named).await?,
                None => Content::Named,
            };
            let named = NamedContent { missing: matches!(found, Content::Missing), ..named };
            missing += u64::from(named.missing);
            give_content(&named, found, to).await?;
        }
        give(to, Frame::bytes(Kind::End, &rows.to_le_bytes())).await?;
        Ok((missing, inspection.finish()))
    }

    async fn table(
        &mut self,
        number: usize,
        shape: &Shape,
        named: &mut BTreeMap<String, (u64, String)>,
        inspection: &mut Inspection,
        to: &mpsc::Sender<Bytes>,
    ) -> Result<Digests, UnfinishedBackup> {
        let shared = Arc::new(shape.clone());
        let mut digests = Digests::default();
        let (mut batch, mut bytes) = (Vec::new(), 0);
        let mut rows = self.connection.rows(shape);
        loop {
            let row = rows.try_next().await?;
            let last = row.is_none();
            if let Some(row) = row {
                bytes += row.iter().map(Cell::bytes).sum::<usize>();
                if shape.name == content::TABLE {
                    content::note(&row, named);
                }
                batch.push(row);
            }
            if batch.len() >= BATCH_ROWS || bytes >= BATCH_BYTES || (last && !batch.is_empty()) {
                let (shape, rows) = (shared.clone(), std::mem::take(&mut batch));
                bytes = 0;
                inspection.add(&shape, &rows);
                // Hashing takes milliseconds, which is too long to block an actor.
                let packed = tokio::task::spawn_blocking(move || {
                    rows.iter().for_each(|row| digests.add(&shape, row));
                    (frame(Kind::Rows, number, &rows), digests)
                });
                let (frame, sums) = packed.await.map_err(|panicked| UnfinishedBackup::Store(panicked.into()))?;
                digests = sums;
                give(to, frame).await?;
            }
            if last {
                return Ok(digests);
            }
        }
    }
}

async fn give_content(
    named: &NamedContent,
    content: Content,
    to: &mpsc::Sender<Bytes>,
) -> Result<(), UnfinishedBackup> {
    give(to, Frame::bytes(Kind::File, serde_json::json!(named).to_string().as_bytes())).await?;
    if let Content::Bytes(mut bytes) = content {
        while let Some(chunk) = bytes.try_next().await? {
            give(to, Frame::bytes(Kind::Bytes, &chunk)).await?;
        }
    }
    Ok(())
}

async fn give_digests(number: usize, digests: &Digests, to: &mpsc::Sender<Bytes>) -> Result<(), UnfinishedBackup> {
    let rows: Vec<Vec<Cell>> = digests.as_rows();
    // An empty table also gets a frame, which records that it is empty.
    for some in rows.chunks(DIGESTS_PER_FRAME).chain(rows.is_empty().then_some(rows.as_slice())) {
        give(to, frame(Kind::Digests, number, some)).await?;
    }
    Ok(())
}

fn frame(kind: Kind, table: usize, rows: &[Vec<Cell>]) -> Vec<u8> {
    let table = u16::try_from(table).unwrap_or(u16::MAX).to_le_bytes();
    let count = u32::try_from(rows.len()).unwrap_or(u32::MAX).to_le_bytes();
    let mut content = [table.as_slice(), &count].concat();
    pack(&mut content, rows);
    Frame::bytes(kind, &content)
}

async fn give(to: &mpsc::Sender<Bytes>, bytes: Vec<u8>) -> Result<(), UnfinishedBackup> {
    let given = tokio::time::timeout(SEND_TIMEOUT, to.send(bytes.into())).await;
    given.ok().and_then(Result::ok).ok_or(UnfinishedBackup::NotTaken)
}
