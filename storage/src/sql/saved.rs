//! [`SavedStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    time::Timestamp,
};

use super::{
    Database,
    columns::Columns,
    limit_of,
    select::{from, selecting},
    statement::Statement,
};
use crate::{SavedStore, error::StoreError, saved::Saved};

fn about(sql: &'static str, user: UserId, room: RoomId, seq: Seq) -> Statement {
    Statement::of(sql).bind(user.to_sql()).bind(room.to_sql()).bind(seq.to_sql())
}

async fn read<D: Database>(database: &D, from: Statement) -> Result<Vec<Saved>, StoreError> {
    let found =
        database.read("saved messages", selecting("user_id, room_id, seq, saved_at, remind_at", from)).await?;
    let saved = |row: &D::Row| Saved {
        user: UserId::from_sql(row.number(0)),
        room: RoomId::from_sql(row.number(1)),
        seq: Seq::from_sql(row.number(2)),
        saved_at: Timestamp(row.number(3)),
        remind_at: row.maybe_number(4).map(Timestamp),
    };
    Ok(found.iter().map(saved).collect())
}

#[async_trait]
impl<D: Database> SavedStore for D {
    async fn saved_messages(&self, user: UserId) -> Result<Vec<Saved>, StoreError> {
        read(self, from("saved_message WHERE user_id = $1").bind(user.to_sql())).await
    }

    async fn put_saved(&self, saved: Saved) -> Result<(), StoreError> {
        let sql = "INSERT INTO saved_message (user_id, room_id, seq, saved_at, remind_at, due_at) \
                   VALUES ($1, $2, $3, $4, $5, $5) ON CONFLICT (user_id, room_id, seq) \
                   DO UPDATE SET remind_at = excluded.remind_at, due_at = excluded.due_at";
        let put = about(sql, saved.user, saved.room, saved.seq).bind(saved.saved_at.0);
        self.write("a saved message", vec![put.bind(saved.remind_at.map(|at| at.0))]).await.map(drop)
    }

    async fn delete_saved(&self, user: UserId, room: RoomId, seq: Seq) -> Result<(), StoreError> {
        let sql = "DELETE FROM saved_message WHERE user_id = $1 AND room_id = $2 AND seq = $3";
        self.write("a saved message", vec![about(sql, user, room, seq)]).await.map(drop)
    }

    async fn due_reminders(&self, now: Timestamp, limit: usize) -> Result<Vec<Saved>, StoreError> {
        read(
            self,
            from("saved_message WHERE due_at <= $1 ORDER BY due_at LIMIT $2").bind(now.0).bind(limit_of(limit)),
        )
        .await
    }

    async fn finish_reminder(&self, saved: Saved) -> Result<(), StoreError> {
        let sql = "UPDATE saved_message SET due_at = NULL WHERE user_id = $1 AND room_id = $2 AND seq = $3 AND due_at = $4";
        let update = about(sql, saved.user, saved.room, saved.seq).bind(saved.remind_at.map(|at| at.0));
        self.write("a reminder", vec![update]).await.map(drop)
    }
}
