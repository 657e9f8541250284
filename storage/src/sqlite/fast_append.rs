//! The common append in one statement: a few events without effects and deletions.
//!
//! Each statement costs two switches to and from the database's thread, more than its work. So fence, insert and commit
//! go together: a trigger on the view `append` moves the head of the shard for each inserted row, and aborts the
//! statement if a fence does not match. Then nothing was written, and the batch takes the slow path.
//!
//! The statement is its own transaction, so the caller may be cancelled at any point.

use hubbub_protocol::ids::Seq;
use sqlx::{AssertSqlSafe, SqliteConnection};

use super::WorkError;
use crate::{append::ShardAppend, sql::events::body_of};

/// Maximum events per fast append. Each count needs its own prepared statement.
pub(super) const EVENTS_MAX: usize = 32;
/// Error of the trigger for a row whose fence does not match.
const FENCED: &str = "fenced";

/// Whether `parts` can be appended in one statement.
pub(super) fn is_eligible(parts: &[ShardAppend]) -> bool {
    let events: usize = parts.iter().map(|part| part.events.len()).sum();
    let plain = parts.iter().all(|part| part.effects.is_empty() && !part.events.is_empty());
    let deletes = parts.iter().flat_map(|part| &part.events).any(|event| event.kind.deletes());
    plain && !deletes && (1..=EVENTS_MAX).contains(&events)
}

/// Appends `parts`; returns whether all fences matched. If not, nothing was written.
///
/// # Errors
/// [`WorkError::Failed`]; nothing was written then either.
pub(super) async fn append(connection: &mut SqliteConnection, parts: &[ShardAppend]) -> Result<bool, WorkError> {
    let events: usize = parts.iter().map(|part| part.events.len()).sum();
    let values = vec!["(?,?,?,?,?,?,?,?,?,?,?)"; events].join(",");
    let sql = format!(
        "INSERT INTO append \
         (epoch, room_id, seq, shard_id, shard_seq, sender, kind, client_msg_id, ts, target, body) VALUES {values}"
    );
    let mut query = sqlx::query(AssertSqlSafe(sql));
    for part in parts {
        for event in &part.events {
            query = query
                .bind(part.epoch.to_sql())
                .bind(event.room.to_sql())
                .bind(event.seq.to_sql())
                .bind(i64::from(part.shard.0))
                .bind(event.shard_seq.to_sql())
                .bind(event.by.to_sql())
                .bind(i64::from(event.kind as u8))
                .bind(event.key.map(|key| key.0.as_bytes().to_vec()))
                .bind(event.ts.0)
                .bind(event.target.map(Seq::to_sql))
                .bind(body_of(&event.push));
        }
    }
    match query.execute(connection).await {
        Ok(_) => Ok(true),
        Err(sqlx::Error::Database(error)) if error.message() == FENCED => Ok(false),
        Err(error) => Err(WorkError::Failed(error)),
    }
}
