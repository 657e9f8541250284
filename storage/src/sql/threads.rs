//! [`ThreadStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, UserId},
    time::Timestamp,
};

use super::{
    Database,
    columns::Columns,
    limit_of, rows,
    select::{among, selecting},
    statement::Statement,
};
use crate::{
    ThreadStore,
    error::StoreError,
    metadata::Room,
    threads::{Follow, ThreadCursor, ThreadFilter},
};

/// The expression that the index `room_activity` is built on.
const ACTIVE_AT: &str = "coalesce(r.active_at, r.created_at)";

/// A page of the threads that `conditions` select with `$1`; their other parameters begin at `$5`.
fn page(conditions: &str, first: i64, after: ThreadCursor, limit: usize) -> Statement {
    let (at, id) = after.map_or((i64::MAX, i64::MAX), |(at, id)| (at.0, id.to_sql()));
    let sql = format!(
        "SELECT {}, {ACTIVE_AT} FROM {conditions} AND {ACTIVE_AT} <= $2 AND ({ACTIVE_AT} < $2 OR r.id < $3) \
         ORDER BY {ACTIVE_AT} DESC, r.id DESC LIMIT $4",
        rows::ROOM
    );
    Statement::of(sql).bind(first).bind(at).bind(id).bind(limit_of(limit))
}

async fn threads<D: Database>(database: &D, page: Statement) -> Result<Vec<(Room, Timestamp)>, StoreError> {
    let found = database.read("threads", page).await?;
    Ok(found.iter().map(|row| (rows::room(row), Timestamp(row.number(rows::ROOM_COLUMNS)))).collect())
}

pub(super) fn put(follow: &Follow) -> Statement {
    let sql = "INSERT INTO thread_follow (room_id, user_id, following, version) VALUES ($1, $2, $3, $4) \
               ON CONFLICT (room_id, user_id) DO UPDATE SET following = excluded.following, version = excluded.version \
               WHERE excluded.version >= thread_follow.version";
    let put = Statement::of(sql).bind(follow.thread.to_sql()).bind(follow.user.to_sql());
    put.bind(follow.following).bind(follow.version.cast_signed())
}

#[async_trait]
impl<D: Database> ThreadStore for D {
    async fn threads_by_activity(
        &self,
        parent: RoomId,
        filter: &ThreadFilter,
        after: ThreadCursor,
        limit: usize,
    ) -> Result<Vec<(Room, Timestamp)>, StoreError> {
        let conditions = format!(
            "room r{} WHERE r.parent_room = $1 AND ($5 OR $6 = (r.archived OR {ACTIVE_AT} < $7)) \
             AND ($8 OR r.solved = $9) AND ($10 = '' OR replace(r.tags, $10, '') <> r.tags)",
            D::by_index("room_activity")
        );
        let page = page(&conditions, parent.to_sql(), after, limit);
        let page =
            page.bind(filter.archived.is_none()).bind(filter.archived == Some(true)).bind(filter.idle_before.0);
        let page = page.bind(filter.solved.is_none()).bind(filter.solved == Some(true));
        threads(self, page.bind(rows::tags_text(filter.tag.as_slice()).unwrap_or_default().as_str())).await
    }

    async fn followed_threads(
        &self,
        user: UserId,
        after: ThreadCursor,
        limit: usize,
    ) -> Result<Vec<(Room, Timestamp)>, StoreError> {
        let conditions = "thread_follow f JOIN room r ON r.id = f.room_id WHERE f.user_id = $1 AND f.following";
        threads(self, page(conditions, user.to_sql(), after, limit)).await
    }

    async fn follows(&self, threads: &[RoomId], user: Option<UserId>) -> Result<Vec<Follow>, StoreError> {
        let of = among::<D>("thread_follow WHERE room_id", threads.iter().map(|thread| thread.to_sql()));
        let of = user.into_iter().fold(of, |of, user| of.then(" AND user_id = $2").bind(user.to_sql()));
        let found = self.read("followers", selecting("room_id, user_id, following, version", of)).await?;
        let follow = |row: &D::Row| Follow {
            thread: RoomId::from_sql(row.number(0)),
            user: UserId::from_sql(row.number(1)),
            following: row.flag(2),
            version: row.count(3),
        };
        Ok(found.iter().map(follow).collect())
    }

    async fn put_follow(&self, follow: Follow) -> Result<(), StoreError> {
        self.write("a follower", vec![put(&follow)]).await.map(drop)
    }
}
