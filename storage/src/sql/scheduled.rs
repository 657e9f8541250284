//! [`ScheduledStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{MessageKey, RoomId, UserId},
    rest::ScheduledMessage,
    time::Timestamp,
};

use super::{
    Database,
    columns::Columns,
    jobs::SCHEDULED,
    select::{from, selecting},
    statement::Statement,
};
use crate::{ScheduledStore, error::StoreError, jobs::Lease, scheduled::Scheduled};

fn about(sql: &'static str, user: UserId, key: MessageKey) -> Statement {
    Statement::of(sql).bind(user.to_sql()).bind(key.0.to_string().as_str())
}

const COLUMNS: &str = "user_id, message_key, room_id, body, send_at, due_at, failure";

fn scheduled(row: &impl Columns) -> Option<Scheduled> {
    let message = ScheduledMessage {
        key: MessageKey(row.text(1).parse().ok()?),
        room: RoomId::from_sql(row.number(2)),
        text: row.text(3),
        send_at: Timestamp(row.number(4)),
        failure: row.maybe_text(6),
    };
    Some(Scheduled { user: UserId::from_sql(row.number(0)), message, due_at: row.maybe_number(5).map(Timestamp) })
}

#[async_trait]
impl<D: Database> ScheduledStore for D {
    async fn scheduled_messages(&self, user: UserId) -> Result<Vec<Scheduled>, StoreError> {
        let own = selecting(COLUMNS, from("scheduled_message WHERE user_id = $1").bind(user.to_sql()));
        Ok(self.read("scheduled messages", own).await?.iter().filter_map(scheduled).collect())
    }

    async fn put_scheduled(&self, scheduled: &Scheduled) -> Result<(), StoreError> {
        let sql = "INSERT INTO scheduled_message (user_id, message_key, room_id, body, send_at, due_at, failure) \
                   VALUES ($1, $2, $3, $4, $5, $6, $7) ON CONFLICT (user_id, message_key) DO UPDATE SET \
                   room_id = excluded.room_id, body = excluded.body, send_at = excluded.send_at, \
                   due_at = excluded.due_at, failure = excluded.failure";
        let Scheduled { user, message, due_at } = scheduled;
        let put = about(sql, *user, message.key).bind(message.room.to_sql()).bind(message.text.as_str());
        let put = put.bind(message.send_at.0).bind(due_at.map(|at| at.0)).bind(&message.failure);
        self.write("a scheduled message", vec![put]).await.map(drop)
    }

    async fn delete_scheduled(&self, user: UserId, key: MessageKey) -> Result<(), StoreError> {
        let sql = "DELETE FROM scheduled_message WHERE user_id = $1 AND message_key = $2";
        self.write("a scheduled message", vec![about(sql, user, key)]).await.map(drop)
    }

    async fn lease_scheduled(&self, lease: Lease) -> Result<Vec<Scheduled>, StoreError> {
        Ok(SCHEDULED.lease(self, COLUMNS, lease).await?.iter().filter_map(scheduled).collect())
    }
}
