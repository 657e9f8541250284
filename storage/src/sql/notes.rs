//! [`NoteStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, EntryId, UserId},
    time::Timestamp,
};

use super::{Database, columns::Columns, limit_of, statement::Statement};
use crate::{
    error::StoreError,
    metadata::Note,
    notes::{NoteFilter, NoteStore},
};

/// The conditions of [`NoteFilter::Unacknowledged`] on a note `t`.
pub(super) const UNACKNOWLEDGED: &str = " AND t.is_warning AND t.acknowledged_at IS NULL \
     AND (SELECT 1 FROM member m WHERE m.community_id = t.community_id AND m.user_id = t.user_id) = 1";

fn note(row: &impl Columns) -> Note {
    Note {
        community: CommunityId::from_sql(row.number(0)),
        id: EntryId::from_sql(row.number(1)),
        user: UserId::from_sql(row.number(2)),
        is_warning: row.flag(3),
        by: row.maybe_number(4).map(UserId::from_sql),
        text: row.text(5),
        created_at: Timestamp(row.number(6)),
        acknowledged_at: row.maybe_number(7).map(Timestamp),
    }
}

#[async_trait]
impl<D: Database> NoteStore for D {
    async fn notes(
        &self,
        filter: NoteFilter,
        after: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<Note>, StoreError> {
        let sql = "SELECT community_id, id, user_id, is_warning, made_by, body, created_at, acknowledged_at \
                   FROM member_note t WHERE id > $1 AND ";
        let page = Statement::of(sql).bind(after.map_or(-1, EntryId::to_sql)).bind(limit_of(limit));
        let page = match filter {
            NoteFilter::In(community) => page.then("community_id = $3").bind(community.to_sql()),
            // Adding 0 keeps the database from walking all notes of the community.
            NoteFilter::About(community, user) => {
                page.then("user_id = $3 AND community_id + 0 = $4").bind(user.to_sql()).bind(community.to_sql())
            }
            NoteFilter::By(user) => page.then("made_by = $3").bind(user.to_sql()),
            NoteFilter::WarningsTo(user) => page.then("user_id = $3 AND is_warning").bind(user.to_sql()),
            NoteFilter::Unacknowledged(user) => page.then("user_id = $3").then(UNACKNOWLEDGED).bind(user.to_sql()),
        };
        Ok(self.read("notes", page.then(" ORDER BY id LIMIT $2")).await?.iter().map(note).collect())
    }

    async fn acknowledge_warning(&self, user: UserId, id: EntryId, now: Timestamp) -> Result<bool, StoreError> {
        let sql = "UPDATE member_note SET acknowledged_at = coalesce(acknowledged_at, $3) \
                   WHERE user_id = $1 AND id = $2 AND is_warning";
        let update = Statement::of(sql).bind(user.to_sql()).bind(id.to_sql()).bind(now.0);
        Ok(self.write("a warning", vec![update]).await?.affected > 0)
    }
}
