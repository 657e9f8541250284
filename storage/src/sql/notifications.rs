//! [`NotificationStore`] for the SQL databases.

use std::collections::HashMap;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, UserId},
    notification::NotificationLevel,
    rest::NotificationSettings,
    time::Timestamp,
};
use serde_json::json;

use super::{
    Database, ListOf,
    columns::Columns,
    limit_of,
    select::{among, from, numbers, selecting},
    statement::Statement,
};
use crate::{NotificationStore, StoreError, notifications::ChosenLevel};

async fn levels<D: Database>(database: &D, from: Statement) -> Result<Vec<ChosenLevel>, StoreError> {
    let found = database.read("notification levels", selecting("user_id, room_id, level, ends_at", from)).await?;
    let level = |row: &D::Row| ChosenLevel {
        user: UserId::from_sql(row.number(0)),
        room: RoomId::from_sql(row.number(1)),
        // A level that a later release wrote counts as the default.
        level: NotificationLevel::from_name(&row.text(2)).unwrap_or_default(),
        until: row.maybe_number(3).map(Timestamp),
    };
    Ok(found.iter().map(level).collect())
}

async fn settings<D: Database>(
    database: &D,
    from: Statement,
) -> Result<HashMap<UserId, NotificationSettings>, StoreError> {
    let found = database.read("notification settings", selecting("user_id, body", from)).await?;
    let of = |row: &D::Row| {
        (UserId::from_sql(row.number(0)), row.json(1, "notification_settings.body").unwrap_or_default())
    };
    Ok(found.iter().map(of).collect())
}

#[async_trait]
impl<D: Database> NotificationStore for D {
    async fn notification_levels(
        &self,
        user: UserId,
        now: Timestamp,
        after: Option<RoomId>,
        limit: usize,
    ) -> Result<Vec<ChosenLevel>, StoreError> {
        let of = from(
            "notification_level WHERE user_id = $1 AND room_id > $2 AND (ends_at IS NULL OR ends_at > $3) \
             ORDER BY room_id LIMIT $4",
        );
        let page = of.bind(user.to_sql()).bind(after.map_or(-1, RoomId::to_sql)).bind(now.0);
        levels(self, page.bind(limit_of(limit))).await
    }

    async fn levels_of(&self, users: &[UserId], rooms: &[RoomId]) -> Result<Vec<ChosenLevel>, StoreError> {
        let theirs = among::<D>("notification_level WHERE user_id", users.iter().map(|user| user.to_sql()));
        let there = format!(" AND room_id {}", D::in_list(2, ListOf::Numbers));
        levels(self, theirs.then(&there).bind(numbers(rooms.iter().map(|room| room.to_sql())))).await
    }

    async fn pushed_levels(&self, rooms: &[RoomId]) -> Result<Vec<ChosenLevel>, StoreError> {
        let there = among::<D>(
            "notification_level l WHERE level = 'all' AND room_id",
            rooms.iter().map(|room| room.to_sql()),
        );
        let pushed = " AND (SELECT 1 FROM push_subscription p WHERE p.user_id = l.user_id LIMIT 1) = 1";
        levels(self, there.then(pushed)).await
    }

    async fn put_notification_level(&self, level: ChosenLevel) -> Result<(), StoreError> {
        let sql = "INSERT INTO notification_level (user_id, room_id, level, ends_at) VALUES ($1, $2, $3, $4) \
                   ON CONFLICT (user_id, room_id) DO UPDATE SET level = excluded.level, ends_at = excluded.ends_at";
        let put = Statement::of(sql).bind(level.user.to_sql()).bind(level.room.to_sql()).bind(level.level.as_str());
        self.write("a notification level", vec![put.bind(level.until.map(|until| until.0))]).await.map(drop)
    }

    async fn delete_notification_level(&self, user: UserId, room: RoomId) -> Result<(), StoreError> {
        let delete = Statement::of("DELETE FROM notification_level WHERE user_id = $1 AND room_id = $2");
        self.write("a notification level", vec![delete.bind(user.to_sql()).bind(room.to_sql())]).await.map(drop)
    }

    async fn notification_settings(
        &self,
        users: &[UserId],
    ) -> Result<HashMap<UserId, NotificationSettings>, StoreError> {
        settings(self, among::<D>("notification_settings WHERE user_id", users.iter().map(|user| user.to_sql())))
            .await
    }

    async fn notification_settings_since(
        &self,
        since: Timestamp,
    ) -> Result<HashMap<UserId, NotificationSettings>, StoreError> {
        settings(self, from("notification_settings WHERE changed_at >= $1").bind(since.0)).await
    }

    async fn put_notification_settings(
        &self,
        user: UserId,
        settings: &NotificationSettings,
        now: Timestamp,
    ) -> Result<(), StoreError> {
        let sql = "INSERT INTO notification_settings (user_id, body, changed_at) VALUES ($1, $2, $3) \
                   ON CONFLICT (user_id) DO UPDATE SET body = excluded.body, changed_at = excluded.changed_at";
        let put = Statement::of(sql).bind(user.to_sql()).bind(json!(settings).to_string().as_str()).bind(now.0);
        self.write("notification settings", vec![put]).await.map(drop)
    }
}
