//! [`ReadStateStore`] for the SQL databases.
//!
//! In the table `mention`, the user 0 means everyone.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use async_trait::async_trait;
use hubbub_protocol::ids::{RoomId, Seq, UserId};

use super::{
    Database, ListOf,
    columns::Columns,
    rows,
    select::{among, numbers, selecting},
    statement::Statement,
};
use crate::{
    effect::EffectStore as _,
    error::StoreError,
    read_state::{MentionedRoom, ReadState, ReadStateStore, UnreadMentions, put_markers},
};

/// The kinds of rows of [`read_states_sql`].
const OF_USER: i64 = 0;
const BY_NAME: i64 = 1;
const OF_EVERYONE: i64 = 2;

/// The user and the room in the first two columns.
fn user_and_room(row: &impl Columns) -> (UserId, RoomId) {
    (UserId::from_sql(row.number(0)), RoomId::from_sql(row.number(1)))
}

async fn unread<D: Database>(database: &D, query: &[(UserId, RoomId)]) -> Result<UnreadMentions, StoreError> {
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
    let pairs = query.iter().map(|(user, room)| (user.to_sql(), room.to_sql()));
    let found = database.read("mentions", D::bind_pairs(Statement::of(sql), pairs)).await?;
    let of_row = |row: &D::Row| {
        // A user mentioned by name and by @everyone in one message counts once.
        let seqs: BTreeSet<Seq> = row.text(2).split(',').filter_map(|seq| seq.parse().ok()).map(Seq).collect();
        ((UserId::from_sql(row.number(0)), RoomId::from_sql(row.number(1))), seqs.into_iter().collect())
    };
    Ok(found.iter().map(of_row).collect())
}

/// The statement behind [`ReadStateStore::read_states`]. Its rows, told apart by the first column, are:
///
/// | | | | | | | |
/// |---|---|---|---|---|---|---|
/// | [`OF_USER`] | user | | | markers | own mentions of everyone | communities and own rooms |
/// | [`BY_NAME`] | user | room | parent | unread seqs | | |
/// | [`OF_EVERYONE`] | scope | room | parent | all seqs | | |
///
/// Lists are texts, because a row costs the drivers more than the database. Mentions of everyone are read once for all
/// users. Subqueries are scalar, since the planner could turn a join into a read of all threads.
fn read_states_sql<D: Database>() -> String {
    let id_list = D::list(1, ListOf::Numbers);
    let places = |seq: &str| format!("string_agg(CAST(room_id AS text) || ':' || CAST({seq} AS text), ',')");
    let (markers, own) = (places("read_seq"), places("seq"));
    let seqs = "SELECT string_agg(CAST(m.seq AS text), ',') FROM mention m";
    let parent = "SELECT t.parent_room FROM room t WHERE t.id";
    format!(
        "WITH wanted_scopes AS MATERIALIZED (SELECT CAST(0 AS bigint) AS scope \
         UNION SELECT b.community_id FROM {id_list} CROSS JOIN member b WHERE b.user_id = wanted.value \
         UNION SELECT b.room_id FROM {id_list} CROSS JOIN room_member b WHERE b.user_id = wanted.value), \
         wanted_rooms AS MATERIALIZED (SELECT DISTINCT e.room_id FROM wanted_scopes CROSS JOIN everyone_room e \
         WHERE e.scope = wanted_scopes.scope), \
         newest_by_name AS MATERIALIZED (SELECT m.user_id, m.room_id, max(m.seq) AS seq, coalesce((SELECT r.read_seq \
         FROM user_room r WHERE r.user_id = m.user_id AND r.room_id = m.room_id), 0) AS read_seq \
         FROM {id_list} CROSS JOIN mention m WHERE m.user_id = wanted.value GROUP BY m.user_id, m.room_id) \
         SELECT CAST({OF_USER} AS bigint), wanted.value, 0, 0, \
         (SELECT {markers} FROM user_room WHERE user_id = wanted.value), \
         (SELECT {own} FROM mention WHERE user_id = 9223372036854775807 - wanted.value), \
         coalesce((SELECT string_agg(CAST(community_id AS text), ',') FROM member WHERE user_id = wanted.value), '') \
         || ',' || \
         coalesce((SELECT string_agg(CAST(room_id AS text), ',') FROM room_member WHERE user_id = wanted.value), '') \
         FROM {id_list} \
         UNION ALL SELECT {BY_NAME}, user_id, room_id, ({parent} = newest_by_name.room_id), \
         ({seqs} WHERE m.user_id = newest_by_name.user_id AND m.room_id = newest_by_name.room_id \
         AND m.seq > newest_by_name.read_seq), '', '' FROM newest_by_name WHERE seq > read_seq \
         UNION ALL SELECT {OF_EVERYONE}, \
         (SELECT coalesce(t.community_id, t.id) FROM room t WHERE t.id = wanted_rooms.room_id), room_id, \
         ({parent} = wanted_rooms.room_id), ({seqs} WHERE m.user_id = 0 AND m.room_id = wanted_rooms.room_id), '', '' \
         FROM wanted_rooms"
    )
}

/// The sorted pairs of a list like `room:seq,room:seq`.
fn places(text: &str) -> Vec<(RoomId, Seq)> {
    let place = |place: &str| {
        let (room, seq) = place.split_once(':')?;
        Some((RoomId::from_sql(room.parse().ok()?), Seq::from_sql(seq.parse().ok()?)))
    };
    let mut places: Vec<_> = text.split(',').filter_map(place).collect();
    places.sort_unstable();
    places
}

/// The rows of one kind, by their user or scope.
fn mentioned_rooms(found: &[impl Columns], kind: i64) -> HashMap<i64, Vec<MentionedRoom>> {
    let mut rooms: HashMap<i64, Vec<MentionedRoom>> = HashMap::new();
    for row in found.iter().filter(|row| row.number(0) == kind) {
        let mut seqs: Vec<Seq> = rows::listed(&row.text(4)).map(Seq::from_sql).collect();
        seqs.sort_unstable();
        let (room, parent) = (RoomId::from_sql(row.number(2)), row.maybe_number(3).map(RoomId::from_sql));
        rooms.entry(row.number(1)).or_default().push(MentionedRoom { room, parent, seqs });
    }
    rooms
}

/// The state of the user of an [`OF_USER`] row.
fn read_state(
    row: &impl Columns,
    by_name: Vec<MentionedRoom>,
    of_everyone: &HashMap<i64, Vec<MentionedRoom>>,
) -> ReadState {
    let (markers, own, scopes) = (places(&row.text(4)), places(&row.text(5)), row.text(6));
    let mut mentioned: BTreeMap<RoomId, MentionedRoom> = by_name.into_iter().map(|one| (one.room, one)).collect();
    for &MentionedRoom { room, parent, ref seqs } in
        rows::listed(&scopes).filter_map(|scope| of_everyone.get(&scope)).flatten()
    {
        let read = markers.binary_search_by_key(&room, |(room, _)| *room).map_or(Seq(0), |at| markers[at].1);
        let unread = &seqs[seqs.partition_point(|seq| *seq <= read)..];
        for seq in unread.iter().filter(|seq| own.binary_search(&(room, **seq)).is_err()) {
            mentioned
                .entry(room)
                .or_insert_with(|| MentionedRoom { room, parent, seqs: Vec::new() })
                .seqs
                .push(*seq);
        }
    }
    for MentionedRoom { seqs, .. } in mentioned.values_mut() {
        // A user mentioned by name and by @everyone in one message counts once.
        seqs.sort_unstable();
        seqs.dedup();
    }
    ReadState { markers, mentioned: mentioned.into_values().collect() }
}

#[async_trait]
impl<D: Database> ReadStateStore for D {
    async fn markers_of(&self, users: &[UserId]) -> Result<HashMap<(UserId, RoomId), Seq>, StoreError> {
        let theirs = among::<D>("user_room WHERE user_id", users.iter().map(|user| user.to_sql()));
        let found = self.read("markers", selecting("user_id, room_id, read_seq", theirs)).await?;
        Ok(found.iter().map(|row| (user_and_room(row), Seq::from_sql(row.number(2)))).collect())
    }

    async fn unread_mentions(&self, query: &[(UserId, RoomId)]) -> Result<UnreadMentions, StoreError> {
        unread(self, query).await
    }

    async fn put_new_markers(&self, markers: &[(UserId, RoomId, Seq)]) -> Result<(), StoreError> {
        if let Some(sql) = D::INSERT_MARKERS {
            let insert = Statement::of(sql).bind(numbers(markers.iter().map(|(user, ..)| user.to_sql())));
            let insert = insert.bind(numbers(markers.iter().map(|(_, room, _)| room.to_sql())));
            let insert = insert.bind(numbers(markers.iter().map(|(.., seq)| seq.to_sql())));
            match self.write("markers", vec![insert.or_taken("a marker")]).await {
                Err(StoreError::Taken { .. }) => {}
                written => return written.map(drop),
            }
        }
        self.apply(&put_markers(markers)).await
    }

    async fn read_states(&self, users: &[UserId]) -> Result<HashMap<UserId, ReadState>, StoreError> {
        let users: BTreeSet<i64> = users.iter().map(|user| user.to_sql()).collect();
        let query = Statement::of(read_states_sql::<D>()).bind(numbers(users.into_iter()));
        let found = self.read("read markers", query).await?;
        let (mut by_name, of_everyone) = (mentioned_rooms(&found, BY_NAME), mentioned_rooms(&found, OF_EVERYONE));
        let of_user = |row: &D::Row| {
            let by_name = by_name.remove(&row.number(1)).unwrap_or_default();
            (UserId::from_sql(row.number(1)), read_state(row, by_name, &of_everyone))
        };
        Ok(found.iter().filter(|row| row.number(0) == OF_USER).map(of_user).collect())
    }
}
