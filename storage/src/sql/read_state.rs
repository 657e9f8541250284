//! [`ReadStateStore`] for the SQL databases.
//!
//! In the table `mention`, the user 0 means everyone.

use std::{
    cmp::Reverse,
    collections::{BTreeSet, HashMap},
};

use async_trait::async_trait;
use hubbub_protocol::ids::{RoomId, Seq, UserId};

use super::{
    Database, ListOf,
    columns::Columns,
    select::{among, numbers, selecting},
    statement::Statement,
};
use crate::{
    error::StoreError,
    facts::MentionedThread,
    read_state::{ReadStateStore, UnreadMentions},
};

/// The user and the room in the first two columns.
fn user_and_room(row: &impl Columns) -> (UserId, RoomId) {
    (UserId::from_sql(row.number(0)), RoomId::from_sql(row.number(1)))
}

async fn unread<D: Database>(database: &D, asked: &[(UserId, RoomId)]) -> Result<UnreadMentions, StoreError> {
    let sql = format!(
        "SELECT wanted.value, wanted.other, string_agg(CAST(m.seq AS TEXT), ',') FROM {} \
         CROSS JOIN (SELECT 0 AS everyone UNION ALL SELECT 1) who CROSS JOIN mention m \
         LEFT JOIN user_room r ON r.user_id = wanted.value AND r.room_id = wanted.other \
         WHERE m.user_id = CASE who.everyone WHEN 1 THEN 0 ELSE wanted.value END \
         AND m.room_id = wanted.other AND m.seq > coalesce(r.read_seq, 0) AND NOT (who.everyone = 1 AND EXISTS \
         (SELECT 1 FROM mention o WHERE o.user_id = 9223372036854775807 - wanted.value \
         AND o.room_id = m.room_id AND o.seq = m.seq)) \
         GROUP BY wanted.value, wanted.other",
        D::pairs(1)
    );
    let pairs = asked.iter().map(|(user, room)| (user.to_sql(), room.to_sql()));
    let found = database.read("mentions", D::bind_pairs(Statement::of(sql), pairs)).await?;
    let of_row = |row: &D::Row| {
        // A user mentioned by name and by @everyone in one message counts once.
        let seqs: BTreeSet<Seq> = row.text(2).split(',').filter_map(|seq| seq.parse().ok()).map(Seq).collect();
        ((UserId::from_sql(row.number(0)), RoomId::from_sql(row.number(1))), seqs.into_iter().collect())
    };
    Ok(found.iter().map(of_row).collect())
}

/// Starts from the mentions, since a community has far more threads than mentions of one person or of everyone.
async fn threads<D: Database>(database: &D, users: &[UserId]) -> Result<Vec<MentionedThread>, StoreError> {
    // Scalar subqueries, since the planner could turn a join into a read of all threads.
    let of_room = |column: &str| format!("(SELECT t.{column} FROM room t WHERE t.id = m.room_id)");
    let sql = format!(
        "WITH newest_for_all AS MATERIALIZED (SELECT m.room_id, max(m.seq) AS seq, {parent} AS parent, \
         {community} AS community FROM mention m WHERE m.user_id = 0 GROUP BY m.room_id), \
         newest_by_name AS MATERIALIZED (SELECT m.user_id, m.room_id, max(m.seq) AS seq, {parent} AS parent \
         FROM {wanted} CROSS JOIN mention m WHERE m.user_id = wanted.value GROUP BY m.user_id, m.room_id) \
         SELECT wanted.value, room_id, newest_for_all.parent, seq FROM newest_for_all CROSS JOIN {wanted} \
         WHERE newest_for_all.parent IS NOT NULL \
         AND (SELECT 1 FROM member b WHERE b.community_id = community AND b.user_id = wanted.value) = 1 \
         AND seq > coalesce((SELECT read_seq FROM user_room r WHERE r.user_id = wanted.value \
         AND r.room_id = newest_for_all.room_id), 0) \
         UNION ALL SELECT user_id, room_id, parent, seq FROM newest_by_name WHERE parent IS NOT NULL \
         AND seq > coalesce((SELECT read_seq FROM user_room r WHERE r.user_id = newest_by_name.user_id \
         AND r.room_id = newest_by_name.room_id), 0)",
        parent = of_room("parent_room"),
        community = of_room("community_id"),
        wanted = D::list(1, ListOf::Numbers)
    );
    let asked = Statement::of(sql).bind(numbers(users.iter().map(|user| user.to_sql())));
    let of_row = |row: &D::Row| MentionedThread {
        user: UserId::from_sql(row.number(0)),
        thread: RoomId::from_sql(row.number(1)),
        parent: RoomId::from_sql(row.number(2)),
        seq: Seq::from_sql(row.number(3)),
    };
    let mut found: Vec<MentionedThread> = database.read("mentions", asked).await?.iter().map(of_row).collect();
    found.sort_unstable_by_key(|found| (found.user, found.thread, Reverse(found.seq)));
    found.dedup_by_key(|found| (found.user, found.thread));
    Ok(found)
}

#[async_trait]
impl<D: Database> ReadStateStore for D {
    async fn markers_of(&self, users: &[UserId]) -> Result<HashMap<(UserId, RoomId), Seq>, StoreError> {
        let theirs = among::<D>("user_room WHERE user_id", users.iter().map(|user| user.to_sql()));
        let found = self.read("markers", selecting("user_id, room_id, read_seq", theirs)).await?;
        Ok(found.iter().map(|row| (user_and_room(row), Seq::from_sql(row.number(2)))).collect())
    }

    async fn unread_mentions(&self, asked: &[(UserId, RoomId)]) -> Result<UnreadMentions, StoreError> {
        unread(self, asked).await
    }

    async fn mentioned_threads(&self, users: &[UserId]) -> Result<Vec<MentionedThread>, StoreError> {
        threads(self, users).await
    }
}
