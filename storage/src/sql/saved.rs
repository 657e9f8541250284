//! [`SavedStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    time::Timestamp,
};

use super::{
    Database,
    columns::Columns,
    jobs::REMINDERS,
    select::{from, selecting},
    statement::Statement,
};
use crate::{SavedStore, error::StoreError, jobs::Lease, saved::Saved};

fn about(sql: &'static str, user: UserId, room: RoomId, seq: Seq) -> Statement {
    Statement::of(sql).bind(user.to_sql()).bind(room.to_sql()).bind(seq.to_sql())
}

const COLUMNS: &str = "user_id, room_id, seq, saved_at, remind_at";

fn saved(row: &impl Columns) -> Saved {
    Saved {
        user: UserId::from_sql(row.number(0)),
        room: RoomId::from_sql(row.number(1)),
        seq: Seq::from_sql(row.number(2)),
        saved_at: Timestamp(row.number(3)),
        remind_at: row.maybe_number(4).map(Timestamp),
    }
}

#[async_trait]
impl<D: Database> SavedStore for D {
    async fn saved_messages(&self, user: UserId) -> Result<Vec<Saved>, StoreError> {
        let own = selecting(COLUMNS, from("saved_message WHERE user_id = $1").bind(user.to_sql()));
        Ok(self.read("saved messages", own).await?.iter().map(saved).collect())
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

    async fn lease_reminders(&self, lease: Lease) -> Result<Vec<Saved>, StoreError> {
        Ok(REMINDERS.lease(self, COLUMNS, lease).await?.iter().map(saved).collect())
    }

    async fn finish_reminder(&self, saved: Saved) -> Result<(), StoreError> {
        let sql = "UPDATE saved_message SET due_at = NULL WHERE user_id = $1 AND room_id = $2 AND seq = $3 AND remind_at = $4";
        let update = about(sql, saved.user, saved.room, saved.seq).bind(saved.remind_at.map(|at| at.0));
        self.write("a reminder", vec![update]).await.map(drop)
    }
}
