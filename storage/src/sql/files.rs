//! [`FileStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{
    attachment::{Attachment, FileState},
    ids::{CommunityId, FileId, RoomId, Seq, UserId},
    time::Timestamp,
};

use super::{
    Database,
    columns::Columns,
    limit_of,
    select::{count, from, selecting},
    statement::Statement,
};
use crate::{
    error::StoreError,
    files::{File, FileFilter, FileStore, FileUse},
};

/// The first thirteen are those that [`progress`] binds.
const COLUMNS: &str = "id, media_type, size, width, height, placeholder, animated, state, reason, upload_sha256, \
                       sha256, due_at, attempts, name, description, owner, holder, was_attached, unused_since, \
                       created_at, voice";

const NOTE_REMOVAL: &str = "INSERT INTO file_removal (sha256) SELECT sha256 FROM file \
                            WHERE id = $1 AND sha256 IS NOT NULL ON CONFLICT DO NOTHING";

fn about(sql: &'static str, id: FileId) -> Statement {
    Statement::of(sql).bind(id.to_sql())
}

/// A state of a later release counts as not ready.
fn state(name: &str) -> FileState {
    FileState::from_name(name).unwrap_or(FileState::Checking)
}

fn file(row: &impl Columns) -> File {
    let small = |at| row.maybe_number(at).and_then(|number| u32::try_from(number).ok());
    let attachment = Attachment {
        id: FileId::from_sql(row.number(0)),
        media_type: row.text(1),
        size: row.count(2),
        width: small(3),
        height: small(4),
        placeholder: row.maybe_text(5),
        animated: row.flag(6),
        state: state(&row.text(7)),
        name: row.text(13),
        description: row.maybe_text(14),
        voice: row.json(20, "file.voice"),
    };
    File {
        attachment,
        reason: row.maybe_text(8),
        upload_sha256: row.maybe_text(9),
        sha256: row.maybe_text(10),
        due_at: row.maybe_number(11).map(Timestamp),
        attempts: small(12).unwrap_or_default(),
        owner: UserId::from_sql(row.number(15)),
        holder: row.maybe_number(16).map(i64::cast_unsigned),
        was_attached: row.flag(17),
        unused_since: row.maybe_number(18).map(Timestamp),
        created_at: Timestamp(row.number(19)),
    }
}

/// Binds the id and the columns that processing changes.
fn progress(statement: Statement, file: &File) -> Statement {
    let shown = &file.attachment;
    let statement =
        statement.bind(shown.id.to_sql()).bind(shown.media_type.as_str()).bind(shown.size.cast_signed());
    let statement = statement.bind(shown.width.map(i64::from)).bind(shown.height.map(i64::from));
    let statement = statement.bind(&shown.placeholder).bind(shown.animated).bind(shown.state.as_str());
    let statement = statement.bind(&file.reason).bind(&file.upload_sha256).bind(&file.sha256);
    statement.bind(file.due_at.map(|at| at.0)).bind(i64::from(file.attempts))
}

async fn files<D: Database>(database: &D, from: Statement) -> Result<Vec<File>, StoreError> {
    Ok(database.read("files", selecting(COLUMNS, from)).await?.iter().map(file).collect())
}

async fn uses<D: Database>(database: &D, from: Statement) -> Result<Vec<FileUse>, StoreError> {
    let columns = "u.file_id, u.room_id, u.seq, u.sender, u.ts, u.size, u.state";
    let used = |row: &D::Row| FileUse {
        file: FileId::from_sql(row.number(0)),
        room: RoomId::from_sql(row.number(1)),
        seq: Seq::from_sql(row.number(2)),
        by: UserId::from_sql(row.number(3)),
        ts: Timestamp(row.number(4)),
        size: row.count(5),
        state: state(&row.text(6)),
    };
    Ok(database.read("the uses of files", selecting(columns, from)).await?.iter().map(used).collect())
}

/// Whether the last statement changed a row.
async fn change<D: Database>(database: &D, statements: Vec<Statement>) -> Result<bool, StoreError> {
    Ok(database.write("a file", statements).await?.affected > 0)
}

#[async_trait]
impl<D: Database> FileStore for D {
    async fn add_file(&self, file: &File) -> Result<(), StoreError> {
        let values =
            "$1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19, $20, $21";
        let add = progress(Statement::of(format!("INSERT INTO file ({COLUMNS}) VALUES ({values})")), file);
        let add =
            add.bind(file.attachment.name.as_str()).bind(&file.attachment.description).bind(file.owner.to_sql());
        let add = add.bind(file.holder.map(u64::cast_signed)).bind(file.was_attached);
        let add = add.bind(file.unused_since.map(|at| at.0)).bind(file.created_at.0);
        let voice = file.attachment.voice.as_ref().map(|voice| serde_json::json!(voice).to_string());
        change(self, vec![add.bind(&voice)]).await.map(drop)
    }

    async fn file(&self, id: FileId) -> Result<Option<File>, StoreError> {
        Ok(files(self, about("file WHERE id = $1", id)).await?.pop())
    }

    async fn list_files(
        &self,
        filter: &FileFilter,
        after: Option<FileId>,
        limit: usize,
    ) -> Result<Vec<File>, StoreError> {
        let mut list = from("file WHERE id > $1").bind(after.map_or(-1, FileId::to_sql)).bind(limit_of(limit));
        let equal = |list: Statement, column: &str| {
            let condition = format!(" AND {column} = ${}", list.values.len() + 1);
            list.then(&condition)
        };
        if let Some(owner) = filter.owner {
            list = equal(list, "owner").bind(owner.to_sql());
        }
        if let Some(state) = filter.state {
            list = equal(list, "state").bind(state.as_str());
        }
        if filter.sha256.is_some() {
            list = equal(list, "sha256").bind(&filter.sha256);
        }
        if filter.in_no_message {
            list = list.then(" AND NOT EXISTS (SELECT 1 FROM file_use WHERE file_id = file.id)");
        }
        files(self, list.then(" ORDER BY id LIMIT $2")).await
    }

    async fn advance_file(&self, file: &File, from: FileState) -> Result<bool, StoreError> {
        let sql = "UPDATE file SET media_type = $2, size = $3, width = $4, height = $5, placeholder = $6, \
                   animated = $7, state = $8, reason = $9, upload_sha256 = $10, sha256 = $11, due_at = $12, \
                   attempts = $13 WHERE id = $1 AND state = $14";
        change(self, vec![progress(Statement::of(sql), file).bind(from.as_str())]).await
    }

    async fn reject_file(&self, id: FileId, reason: &str) -> Result<(), StoreError> {
        let reject = "UPDATE file SET state = 'rejected', reason = $2, sha256 = NULL, placeholder = NULL, \
                      due_at = NULL WHERE id = $1";
        let stale = about("UPDATE file_use SET state = 'checking' WHERE file_id = $1", id);
        change(self, vec![about(NOTE_REMOVAL, id), about(reject, id).bind(reason), stale]).await.map(drop)
    }

    async fn delete_file(&self, id: FileId) -> Result<bool, StoreError> {
        let delete = "DELETE FROM file WHERE id = $1 AND NOT EXISTS (SELECT 1 FROM file_use WHERE file_id = $1)";
        change(self, vec![about(NOTE_REMOVAL, id), about(delete, id)]).await
    }

    async fn describe_file(&self, id: FileId, description: Option<String>) -> Result<(), StoreError> {
        change(self, vec![about("UPDATE file SET description = $2 WHERE id = $1", id).bind(&description)])
            .await
            .map(drop)
    }

    async fn hold_file(&self, id: FileId, holder: u64) -> Result<bool, StoreError> {
        let sql = "UPDATE file SET holder = $2, unused_since = NULL WHERE id = $1 AND coalesce(holder, $2) = $2";
        change(self, vec![about(sql, id).bind(holder.cast_signed())]).await
    }

    async fn set_file_unused(&self, id: FileId, since: Timestamp) -> Result<(), StoreError> {
        change(self, vec![about("UPDATE file SET unused_since = $2 WHERE id = $1", id).bind(since.0)])
            .await
            .map(drop)
    }

    async fn due_files(&self, now: Timestamp, limit: usize) -> Result<Vec<File>, StoreError> {
        files(self, from("file WHERE due_at <= $1 ORDER BY due_at LIMIT $2").bind(now.0).bind(limit_of(limit)))
            .await
    }

    async fn lease_file(&self, id: FileId, seen: Timestamp, until: Timestamp) -> Result<bool, StoreError> {
        let sql = "UPDATE file SET due_at = $3 WHERE id = $1 AND due_at = $2";
        change(self, vec![about(sql, id).bind(seen.0).bind(until.0)]).await
    }

    async fn file_uses(&self, id: FileId, limit: usize) -> Result<Vec<FileUse>, StoreError> {
        let sql = "file_use u WHERE u.file_id = $1 ORDER BY u.room_id, u.seq LIMIT $2";
        uses(self, about(sql, id).bind(limit_of(limit))).await
    }

    async fn stale_file_uses(&self, after: Option<FileUse>, limit: usize) -> Result<Vec<FileUse>, StoreError> {
        let sql = format!(
            "file_use u{} WHERE u.state <> 'ready' AND u.state <> (SELECT state FROM file WHERE id = u.file_id) \
             AND (u.file_id, u.room_id, u.seq) > ($1, $2, $3) ORDER BY u.file_id, u.room_id, u.seq LIMIT $4",
            D::by_index("file_use_pending")
        );
        let (file, room, seq) = after.map_or((0, 0, 0), |at| (at.file.to_sql(), at.room.to_sql(), at.seq.to_sql()));
        uses(self, Statement::of(sql).bind(file).bind(room).bind(seq).bind(limit_of(limit))).await
    }

    async fn file_bytes_of_user(&self, user: UserId) -> Result<(u64, u64), StoreError> {
        let sql = "SELECT CAST(sum(size) AS bigint), count(*) FILTER (WHERE state = 'uploading') FROM file \
                   WHERE owner = $1 AND state <> 'rejected'";
        let found = self.read("files", from(sql).bind(user.to_sql())).await?;
        Ok(found.first().map_or((0, 0), |row| (row.count(0), row.count(1))))
    }

    async fn file_bytes_of_community(&self, community: CommunityId) -> Result<u64, StoreError> {
        let sql = "SELECT CAST(sum(bytes) AS bigint) FROM file_total WHERE community_id = $1";
        count(self, from(sql).bind(community.to_sql())).await
    }

    async fn file_removals(&self, from: &str, limit: usize) -> Result<Vec<String>, StoreError> {
        let sql = "SELECT sha256 FROM file_removal WHERE sha256 >= $1 ORDER BY sha256 LIMIT $2";
        let found = self.read("files", Statement::of(sql).bind(from).bind(limit_of(limit))).await?;
        Ok(found.iter().map(|row| row.text(0)).collect())
    }

    async fn note_file_removal(&self, sha256: &str, is_done: bool) -> Result<(), StoreError> {
        let sql = if is_done {
            "DELETE FROM file_removal WHERE sha256 = $1"
        } else {
            "INSERT INTO file_removal (sha256) VALUES ($1) ON CONFLICT DO NOTHING"
        };
        change(self, vec![from(sql).bind(sha256)]).await.map(drop)
    }
}
