//! [`RetentionStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{
    event::EventBody,
    ids::{RoomId, Seq, ShardSeq, UserId},
    shard::ShardId,
};

use super::{Database, columns::Columns, limit_of, redaction, statement::Statement};
use crate::{
    error::StoreError,
    retention::{Amount, FileUsage, RetentionStore},
};

const WHAT: &str = "old events";
/// Tables whose rows belong to one message, and have an index on room and seq.
const OF_MESSAGES: [&str; 4] = ["message", "file_use", "notification", "notification_deferred"];

/// Selects the events of the room `$1` after `$2` that gave a text or a title to a message up to `$2`.
fn later_texts<D: Database>() -> String {
    format!(
        "SELECT seq FROM message{} WHERE room_id = $1 AND target BETWEEN 1 AND $2 AND kind IN (2, 9) AND seq > $2",
        D::by_index("message_target")
    )
}

fn amount(row: &impl Columns, at: usize) -> Amount {
    Amount { count: row.count(at), bytes: row.count(at + 1) }
}

/// The final statements, once no event up to `to` is left. Purges within that range get a target, so that reads skip
/// them.
async fn conclusion<D: Database>(database: &D, room: RoomId, to: Seq) -> Result<Vec<Statement>, StoreError> {
    let purges = format!(
        "SELECT seq, body FROM message{} WHERE room_id = $1 AND kind IN (4, 7, 8) AND kind = 4 AND target IS NULL",
        D::by_index("message_mark")
    );
    let purges = database.read(WHAT, Statement::of(purges).bind(room.to_sql())).await?;
    let is_spent = |body: &EventBody| matches!(body, EventBody::MessagesPurged { to: end, .. } if *end <= to);
    let spent = purges.iter().filter_map(redaction::event_of).filter(|purge| is_spent(&purge.body));
    let skip = |seq: Seq| {
        Statement::of("UPDATE message SET target = 0 WHERE room_id = $1 AND seq = $2")
            .bind(room.to_sql())
            .bind(seq.to_sql())
    };
    // These tables are indexed only by user, and are therefore scanned just once.
    let of_users = [
        format!("DELETE FROM mention WHERE room_id = $1 AND (seq <= $2 OR seq IN ({}))", later_texts::<D>()),
        "DELETE FROM saved_message WHERE room_id = $1 AND seq <= $2".to_owned(),
    ];
    let delete = |sql: String| Statement::of(sql).bind(room.to_sql()).bind(to.to_sql());
    Ok(spent.map(|purge| skip(purge.seq)).chain(of_users.map(delete)).collect())
}

#[async_trait]
impl<D: Database> RetentionStore for D {
    async fn remove_events(&self, room: RoomId, to: Seq, limit: usize) -> Result<bool, StoreError> {
        let first = Statement::of("SELECT seq FROM message WHERE room_id = $1 ORDER BY seq LIMIT 1");
        let first = self.read(WHAT, first.bind(room.to_sql())).await?.first().map_or(0, |row| row.number(0));
        let until = first.saturating_add(limit_of(limit.max(1)) - 1).min(to.to_sql());
        let range = |sql: String| Statement::of(sql).bind(room.to_sql()).bind(first).bind(until);
        let later = range(format!(
            "SELECT seq, body FROM message{} WHERE room_id = $1 AND target BETWEEN $2 AND $3 AND kind IN (2, 9, 29) \
             AND seq > $4",
            D::by_index("message_target")
        ));
        let mut changes = redaction::redact(room, &self.read(WHAT, later.bind(to.to_sql())).await?);
        let delete = |table| range(format!("DELETE FROM {table} WHERE room_id = $1 AND seq BETWEEN $2 AND $3"));
        changes.extend(OF_MESSAGES.map(delete));
        changes.push(Statement::of("DELETE FROM room_tally WHERE room_id = $1").bind(room.to_sql()));
        let is_done = until == to.to_sql();
        if is_done {
            changes.extend(conclusion(self, room, to).await?);
        }
        self.write(WHAT, changes).await.map(|_| is_done)
    }

    async fn texts_after_cut(&self, room: RoomId, to: Seq, limit: usize) -> Result<Vec<Seq>, StoreError> {
        let later = Statement::of(format!("{} ORDER BY seq DESC LIMIT $3", later_texts::<D>()));
        let later = self.read(WHAT, later.bind(room.to_sql()).bind(to.to_sql()).bind(limit_of(limit))).await?;
        Ok(later.iter().map(|row| Seq::from_sql(row.number(0))).collect())
    }

    async fn log_usage(
        &self,
        shard: ShardId,
        after: ShardSeq,
        until: ShardSeq,
    ) -> Result<Vec<(RoomId, UserId, Amount)>, StoreError> {
        let sql = "SELECT room_id, sender, count(*) FILTER (WHERE kind = 1), CAST(sum(length(body)) AS bigint) \
                   FROM message WHERE shard_id = $1 AND shard_seq > $2 AND shard_seq <= $3 GROUP BY room_id, sender";
        let sizes = Statement::of(sql).bind(i64::from(shard.0)).bind(after.to_sql()).bind(until.to_sql());
        let of_row =
            |row: &D::Row| (RoomId::from_sql(row.number(0)), UserId::from_sql(row.number(1)), amount(row, 2));
        Ok(self.read("sizes", sizes).await?.iter().map(of_row).collect())
    }

    async fn file_usage(&self) -> Result<FileUsage, StoreError> {
        let by_room = "SELECT room_id, count(*), CAST(sum(size) AS bigint) FROM file_use GROUP BY room_id";
        let by_owner =
            "SELECT owner, count(*), CAST(sum(size) AS bigint) FROM file WHERE sha256 IS NOT NULL GROUP BY owner";
        let by_room = self.read("sizes", Statement::of(by_room)).await?;
        let by_owner = self.read("sizes", Statement::of(by_owner)).await?;
        Ok(FileUsage {
            by_room: by_room.iter().map(|row| (RoomId::from_sql(row.number(0)), amount(row, 1))).collect(),
            by_owner: by_owner.iter().map(|row| (UserId::from_sql(row.number(0)), amount(row, 1))).collect(),
        })
    }

    async fn size(&self) -> Result<u64, StoreError> {
        Ok(self.read("sizes", Statement::of(D::SIZE)).await?.first().map_or(0, |row| row.count(0)))
    }
}
