//! [`PreferenceStore`] for the SQL databases.

use std::collections::{BTreeSet, HashMap};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    notification::NotificationLevel,
    rest::{Draft, RoomPreference},
    time::Timestamp,
};

use super::{
    Database, ListOf,
    columns::Columns,
    limit_of,
    notes::UNACKNOWLEDGED,
    select::numbers,
    statement::{Statement, Value},
};
use crate::{
    PreferenceStore,
    error::StoreError,
    notifications::ChosenLevel,
    preferences::{PreferenceLimits, StoredPreferences},
};

/// The kinds of rows of [`preferences_sql`].
const BLOCK: i64 = 0;
const LEVEL: i64 = 1;
const ROOM: i64 = 2;
const THREAD: i64 = 3;
const SETTINGS: i64 = 4;
const DRAFT: i64 = 5;
const WARNING: i64 = 6;

/// The statement behind [`PreferenceStore::preferences`]. A row has its kind, its user, an id, a number and a text.
/// The parameters are the users, the time, and the limits for entries and threads.
fn preferences_sql<D: Database>() -> String {
    let id_list = D::list(1, ListOf::Numbers);
    let rows = |kind: i64, columns: &str, table: &str, condition: &str, order: &str| {
        format!(
            "SELECT CAST({kind} AS bigint) AS kind, t.user_id, {columns}, \
             row_number() OVER (PARTITION BY t.user_id ORDER BY {order}) AS place \
             FROM {id_list} CROSS JOIN {table} t WHERE t.user_id = wanted.value{condition}"
        )
    };
    let active_at = "(SELECT coalesce(r.active_at, r.created_at) FROM room r WHERE r.id = t.room_id)";
    let lists = [
        rows(
            BLOCK,
            "t.blocked_id AS id, CAST(NULL AS bigint) AS number, '' AS words",
            "user_block",
            "",
            "t.blocked_id",
        ),
        rows(
            LEVEL,
            "t.room_id, t.ends_at, t.level",
            "notification_level",
            " AND coalesce(t.ends_at > $2, true)",
            "t.room_id",
        ),
        rows(
            ROOM,
            "t.room_id, t.unread_from, CASE WHEN t.favourite THEN 'favourite' ELSE '' END",
            "room_preference",
            "",
            "t.room_id",
        ),
        rows(
            THREAD,
            "t.room_id, NULL, ''",
            "thread_follow",
            " AND t.following",
            &format!("{active_at} DESC NULLS LAST, t.room_id DESC"),
        ),
        rows(DRAFT, "t.room_id, t.updated_at, t.body", "draft", " AND t.body <> ''", "t.room_id"),
        // These two have one row for a user at most. Numbering rows would need a sort.
        format!(
            "SELECT {WARNING}, wanted.value, 0, NULL, '', 1 FROM {id_list} \
             WHERE EXISTS (SELECT 1 FROM member_note t WHERE t.user_id = wanted.value{UNACKNOWLEDGED})"
        ),
        format!(
            "SELECT {SETTINGS}, t.user_id, 0, NULL, t.body, 1 \
             FROM {id_list} CROSS JOIN notification_settings t WHERE t.user_id = wanted.value"
        ),
    ];
    format!(
        "SELECT kind, user_id, id, number, words FROM ({}) found \
         WHERE place <= CASE WHEN kind IN ({THREAD}, {DRAFT}) THEN CAST($4 AS bigint) ELSE $3 END ORDER BY id",
        lists.join(" UNION ALL ")
    )
}

/// Adds a row of [`preferences_sql`] to the preferences of its user.
fn add(all: &mut HashMap<UserId, StoredPreferences>, row: &impl Columns) {
    let (user, room) = (UserId::from_sql(row.number(1)), RoomId::from_sql(row.number(2)));
    let (theirs, number, words) = (all.entry(user).or_default(), row.maybe_number(3), row.text(4));
    match row.number(0) {
        BLOCK => theirs.blocks.push(UserId::from_sql(row.number(2))),
        LEVEL => {
            let level = NotificationLevel::from_name(&words).unwrap_or_default();
            theirs.levels.push(ChosenLevel { user, room, level, until: number.map(Timestamp) });
        }
        ROOM => {
            let (favourite, unread_from) = (!words.is_empty(), number.map(Seq::from_sql));
            theirs.rooms.push(RoomPreference { room, favourite, unread_from });
        }
        DRAFT => theirs.drafts.push(Draft { room, text: words, updated_at: Timestamp(row.number(3)) }),
        WARNING => theirs.has_warnings = true,
        THREAD => theirs.followed_threads.push(room),
        _ => theirs.notification_settings = row.json(4, "notification_settings.body").unwrap_or_default(),
    }
}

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

    async fn preferences(
        &self,
        users: &[UserId],
        now: Timestamp,
        limits: PreferenceLimits,
    ) -> Result<HashMap<UserId, StoredPreferences>, StoreError> {
        let users: BTreeSet<i64> = users.iter().map(|user| user.to_sql()).collect();
        let statement = Statement::of(preferences_sql::<D>()).bind(numbers(users.into_iter())).bind(now.0);
        let statement = statement.bind(limit_of(limits.entries)).bind(limit_of(limits.threads));
        let mut all = HashMap::new();
        self.read("preferences", statement).await?.iter().for_each(|row| add(&mut all, row));
        Ok(all)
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
