//! [`DraftStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, UserId},
    rest::Draft,
    time::Timestamp,
};

use super::{Database, columns::Columns, limit_of, statement::Statement};
use crate::{DraftStore, drafts::REMOVALS_MAX, error::StoreError};

#[async_trait]
impl<D: Database> DraftStore for D {
    async fn drafts(&self, user: UserId) -> Result<Vec<Draft>, StoreError> {
        let sql = "SELECT room_id, body, updated_at FROM draft WHERE user_id = $1 ORDER BY room_id";
        let draft = |row: &D::Row| Draft {
            room: RoomId::from_sql(row.number(0)),
            text: row.text(1),
            updated_at: Timestamp(row.number(2)),
        };
        Ok(self.read("drafts", Statement::of(sql).bind(user.to_sql())).await?.iter().map(draft).collect())
    }

    async fn put_draft(&self, user: UserId, draft: &Draft, max: usize) -> Result<bool, StoreError> {
        let sql = "INSERT INTO draft (user_id, room_id, body, updated_at) SELECT $1, $2, $3, $4 \
                   WHERE (SELECT count(*) FROM draft WHERE user_id = $1 AND room_id <> $2 AND body <> '') < $5 \
                   ON CONFLICT (user_id, room_id) DO UPDATE SET body = excluded.body, updated_at = excluded.updated_at";
        let put = Statement::of(sql).bind(user.to_sql()).bind(draft.room.to_sql()).bind(draft.text.as_str());
        Ok(self.write("a draft", vec![put.bind(draft.updated_at.0).bind(limit_of(max))]).await?.affected > 0)
    }

    async fn delete_draft(&self, user: UserId, room: RoomId, now: Timestamp) -> Result<(), StoreError> {
        let clear =
            "UPDATE draft SET body = '', updated_at = $3 WHERE user_id = $1 AND room_id = $2 AND body <> ''";
        let prune = "DELETE FROM draft WHERE user_id = $1 AND body = '' AND room_id NOT IN \
                     (SELECT room_id FROM draft WHERE user_id = $1 AND body = '' ORDER BY updated_at DESC LIMIT $2)";
        let [clear, prune] = [clear, prune].map(|sql| Statement::of(sql).bind(user.to_sql()));
        let statements = vec![clear.bind(room.to_sql()).bind(now.0), prune.bind(limit_of(REMOVALS_MAX))];
        self.write("a draft", statements).await.map(drop)
    }

    async fn delete_old_drafts(&self, room: RoomId, before: Timestamp) -> Result<(), StoreError> {
        let sql = "DELETE FROM draft WHERE updated_at < $2 \
                   AND room_id IN (SELECT $1 UNION ALL SELECT id FROM room WHERE parent_room = $1)";
        self.write("drafts", vec![Statement::of(sql).bind(room.to_sql()).bind(before.0)]).await.map(drop)
    }
}
