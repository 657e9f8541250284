//! [`NotificationStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, UserId},
    notification::NotificationLevel,
};

use super::{Database, columns::Columns as _, limit_of, statement::Statement};
use crate::{error::StoreError, notifications::NotificationStore};

#[async_trait]
impl<D: Database> NotificationStore for D {
    async fn notification_levels(
        &self,
        user: UserId,
        after: Option<RoomId>,
        limit: usize,
    ) -> Result<Vec<(RoomId, NotificationLevel)>, StoreError> {
        let sql = "SELECT room_id, level FROM notification_level WHERE user_id = $1 AND room_id > $2 \
                   ORDER BY room_id LIMIT $3";
        let page = Statement::of(sql).bind(user.to_sql()).bind(after.map_or(-1, RoomId::to_sql));
        let found = self.read("notification levels", page.bind(limit_of(limit))).await?;
        // A level that a later release wrote counts as the default.
        let level = |row: &D::Row| NotificationLevel::from_name(&row.text(1)).unwrap_or_default();
        Ok(found.iter().map(|row| (RoomId::from_sql(row.number(0)), level(row))).collect())
    }

    async fn set_notification_level(
        &self,
        user: UserId,
        room: RoomId,
        level: Option<NotificationLevel>,
    ) -> Result<(), StoreError> {
        let sql = match level {
            Some(_) => {
                "INSERT INTO notification_level (user_id, room_id, level) VALUES ($1, $2, $3) \
                 ON CONFLICT (user_id, room_id) DO UPDATE SET level = excluded.level"
            }
            None => "DELETE FROM notification_level WHERE user_id = $1 AND room_id = $2",
        };
        let statement = Statement::of(sql).bind(user.to_sql()).bind(room.to_sql());
        let statement = level.map(NotificationLevel::as_str).into_iter().fold(statement, Statement::bind);
        self.write("a notification level", vec![statement]).await.map(drop)
    }
}
