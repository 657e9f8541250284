//! [`MoveStore`] for the SQL databases.

use std::collections::HashMap;

use async_trait::async_trait;
use hubbub_protocol::{
    event::Event,
    ids::{RoomId, Seq, UserId},
    notification::Cause,
    time::Timestamp,
};

use super::{
    Database,
    columns::Columns,
    limit_of,
    redaction::event_of,
    select::{among, selecting},
    statement::Statement,
};
use crate::{
    error::StoreError,
    moves::{MoveStore, Place, ThreadOrigin},
};

const WHAT: &str = "moves";

/// Binds a place as the next two parameters.
fn at(statement: Statement, place: Place) -> Statement {
    statement.bind(place.room.to_sql()).bind(place.seq.to_sql())
}

fn place(row: &impl Columns) -> Place {
    Place { room: RoomId::from_sql(row.number(0)), seq: Seq::from_sql(row.number(1)) }
}

async fn linked<D: Database>(database: &D, table: &str, from: Place) -> Result<Option<Place>, StoreError> {
    let sql = format!("SELECT to_room, to_seq FROM {table} WHERE room_id = $1 AND seq = $2");
    Ok(database.read(WHAT, at(Statement::of(sql), from)).await?.first().map(place))
}

#[async_trait]
impl<D: Database> MoveStore for D {
    async fn record_move(&self, from: Place, to: Place) -> Result<(), StoreError> {
        let inbox = format!(
            "INSERT INTO notification (room_id, seq, recipient, cause, event_seq, sender, ts) \
             SELECT $3, $4, recipient, cause, 0, sender, ts FROM notification \
             WHERE room_id = $1 AND seq = $2 AND cause <= {} ON CONFLICT DO NOTHING",
            Cause::Everyone.number()
        );
        let texts = [
            "INSERT INTO moved_message VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING",
            "UPDATE moved_message SET to_room = $3, to_seq = $4 WHERE to_room = $1 AND to_seq = $2",
            "INSERT INTO saved_message (user_id, room_id, seq, saved_at, remind_at, due_at) \
             SELECT user_id, $3, $4, saved_at, remind_at, due_at FROM saved_message \
             WHERE room_id = $1 AND seq = $2 ON CONFLICT DO NOTHING",
        ];
        let all = texts.map(Statement::of).into_iter().chain([Statement::of(inbox)]);
        let mut all: Vec<Statement> = all.map(|statement| at(at(statement, from), to)).collect();
        all.push(at(Statement::of("DELETE FROM saved_message WHERE room_id = $1 AND seq = $2"), from));
        self.write(WHAT, all).await.map(drop)
    }

    async fn recorded_move(&self, from: Place) -> Result<Option<Place>, StoreError> {
        linked(self, "moved_message", from).await
    }

    async fn put_reply_copy(&self, reply: Place, copy: Place) -> Result<(), StoreError> {
        let put = Statement::of("INSERT INTO reply_copy VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING");
        self.write(WHAT, vec![at(at(put, reply), copy)]).await.map(drop)
    }

    async fn reply_copy(&self, reply: Place) -> Result<Option<Place>, StoreError> {
        linked(self, "reply_copy", reply).await
    }

    async fn events_about(&self, message: Place, by: UserId, limit: usize) -> Result<Vec<Event>, StoreError> {
        let sql = format!(
            "SELECT seq, body FROM message{} WHERE room_id = $1 AND target = $2 AND sender = $3 \
             ORDER BY seq DESC LIMIT $4",
            D::by_index("message_target")
        );
        let theirs = at(Statement::of(sql), message).bind(by.to_sql()).bind(limit_of(limit));
        Ok(self.read(WHAT, theirs).await?.iter().filter_map(event_of).collect())
    }

    async fn deletions(&self, after: Place, limit: usize) -> Result<Vec<(Place, bool)>, StoreError> {
        let sql = format!(
            "SELECT m.room_id, m.target, {} FROM message AS m{} \
             WHERE m.kind = 3 AND (m.room_id, m.target) > ($1, $2) ORDER BY 1, 2 LIMIT $3",
            D::body_contains("m", r#""moved_to":{"#),
            D::by_index("message_deleted")
        );
        let found = self.read(WHAT, at(Statement::of(sql), after).bind(limit_of(limit))).await?;
        Ok(found.iter().map(|row| (place(row), row.flag(2))).collect())
    }

    async fn thread_at(&self, first: Place) -> Result<Option<RoomId>, StoreError> {
        let thread = at(Statement::of("SELECT id FROM room WHERE parent_room = $1 AND parent_seq = $2"), first);
        Ok(self.read(WHAT, thread).await?.first().map(|row| RoomId::from_sql(row.number(0))))
    }

    async fn put_thread_origin(&self, thread: RoomId, origin: ThreadOrigin) -> Result<(), StoreError> {
        let sql = "INSERT INTO thread_origin VALUES ($1, $2, $3, $4) ON CONFLICT (room_id) DO UPDATE \
                   SET first_by = excluded.first_by, named_by = excluded.named_by, named_at = excluded.named_at";
        let put = Statement::of(sql).bind(thread.to_sql()).bind(origin.first_by.map(UserId::to_sql));
        let put = put.bind(origin.named_by.map(UserId::to_sql)).bind(origin.named_at.0);
        self.write(WHAT, vec![put]).await.map(drop)
    }

    async fn thread_origin(&self, thread: RoomId) -> Result<Option<ThreadOrigin>, StoreError> {
        let sql = "SELECT first_by, named_by, named_at FROM thread_origin WHERE room_id = $1";
        let found = self.read(WHAT, Statement::of(sql).bind(thread.to_sql())).await?;
        Ok(found.first().map(|row| ThreadOrigin {
            first_by: row.maybe_number(0).map(UserId::from_sql),
            named_by: row.maybe_number(1).map(UserId::from_sql),
            named_at: Timestamp(row.number(2)),
        }))
    }

    async fn threads_named_by(&self, user: UserId) -> Result<Vec<RoomId>, StoreError> {
        let sql = "SELECT room_id FROM thread_origin WHERE named_by = $1 ORDER BY 1";
        let found = self.read(WHAT, Statement::of(sql).bind(user.to_sql())).await?;
        Ok(found.iter().map(|row| RoomId::from_sql(row.number(0))).collect())
    }

    async fn users_with_belongings(&self, room: RoomId) -> Result<Vec<UserId>, StoreError> {
        let sql = "SELECT user_id FROM draft WHERE room_id = $1 AND body <> '' \
                   UNION SELECT user_id FROM scheduled_message WHERE room_id = $1 \
                   UNION SELECT user_id FROM notification_level WHERE room_id = $1 \
                   UNION SELECT user_id FROM room_preference WHERE room_id = $1 ORDER BY 1";
        let found = self.read(WHAT, Statement::of(sql).bind(room.to_sql())).await?;
        Ok(found.iter().map(|row| UserId::from_sql(row.number(0))).collect())
    }

    async fn unread_marks(&self, user: UserId, rooms: &[RoomId]) -> Result<HashMap<RoomId, Seq>, StoreError> {
        let of = among::<D>("room_preference WHERE room_id", rooms.iter().map(|room| room.to_sql()));
        let of = of.then(" AND user_id = $2 AND unread_from IS NOT NULL").bind(user.to_sql());
        let found = self.read(WHAT, selecting("room_id, unread_from", of)).await?;
        Ok(found.iter().map(place).map(|mark| (mark.room, mark.seq)).collect())
    }
}
