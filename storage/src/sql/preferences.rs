//! [`PreferenceStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    rest::RoomPreference,
};

use super::{
    Database,
    columns::Columns,
    limit_of,
    statement::{Statement, Value},
};
use crate::{PreferenceStore, error::StoreError};

/// Sets one column, and deletes the row if nothing is left in it.
async fn set<D: Database>(
    database: &D,
    user: UserId,
    room: RoomId,
    column: &str,
    value: Value,
) -> Result<(), StoreError> {
    let put = format!(
        "INSERT INTO room_preference (user_id, room_id, {column}) VALUES ($1, $2, $3) \
         ON CONFLICT (user_id, room_id) DO UPDATE SET {column} = excluded.{column}"
    );
    let empty =
        "DELETE FROM room_preference WHERE user_id = $1 AND room_id = $2 AND NOT favourite AND unread_from IS NULL";
    let [put, empty] =
        [Statement::of(put), Statement::of(empty)].map(|sql| sql.bind(user.to_sql()).bind(room.to_sql()));
    database.write("a room preference", vec![put.bind(value), empty]).await.map(drop)
}

#[async_trait]
impl<D: Database> PreferenceStore for D {
    async fn room_preferences(
        &self,
        user: UserId,
        after: Option<RoomId>,
        limit: usize,
    ) -> Result<Vec<RoomPreference>, StoreError> {
        let sql = "SELECT room_id, favourite, unread_from FROM room_preference WHERE user_id = $1 AND room_id > $2 \
                   ORDER BY room_id LIMIT $3";
        let page = Statement::of(sql).bind(user.to_sql()).bind(after.map_or(-1, RoomId::to_sql));
        let found = self.read("room preferences", page.bind(limit_of(limit))).await?;
        let of = |row: &D::Row| RoomPreference {
            room: RoomId::from_sql(row.number(0)),
            favourite: row.flag(1),
            unread_from: row.maybe_number(2).map(Seq::from_sql),
        };
        Ok(found.iter().map(of).collect())
    }

    async fn set_favourite(&self, user: UserId, room: RoomId, favourite: bool) -> Result<(), StoreError> {
        set(self, user, room, "favourite", favourite.into()).await
    }

    async fn set_unread_from(&self, user: UserId, room: RoomId, seq: Option<Seq>) -> Result<(), StoreError> {
        set(self, user, room, "unread_from", seq.map(Seq::to_sql).into()).await
    }

    async fn set_invisible(&self, user: UserId, invisible: bool) -> Result<(), StoreError> {
        let update = Statement::of("UPDATE user_account SET invisible = $2 WHERE id = $1");
        self.write("a status", vec![update.bind(user.to_sql()).bind(invisible)]).await.map(drop)
    }
}
