//! The newest messages of rooms, which tell clients what is unread.

use std::collections::HashMap;

use hubbub_protocol::{
    event::Event,
    ids::{RoomId, Seq, UserId},
};

use super::{
    Database,
    columns::Columns,
    imported_spans::{is_imported, newest_not_imported},
    statement::Statement,
};
use crate::{error::StoreError, log::NewestMessage};

/// Whether the message of the row `m`, in the room `room`, is not deleted. A scalar subquery, since the
/// planner could turn `NOT EXISTS` into a join that reads the deletions of all rooms.
pub(crate) fn not_deleted<D: Database>(m: &str, room: &str) -> String {
    format!(
        "(SELECT d.seq FROM message AS d{} WHERE d.room_id = {room} AND d.kind = 3 AND d.target = {m}.seq \
         AND d.seq > d.target LIMIT 1) IS NULL",
        D::by_index("message_deleted")
    )
}

/// The same, and not purged either. A purge does not list its messages, but they are the only locally written ones with
/// neither text nor files.
fn is_shown<D: Database>(m: &str, room: &str) -> String {
    format!(
        "{} AND CASE WHEN {} AND {} THEN (SELECT p.seq FROM message AS p{} WHERE p.room_id = {room} \
         AND p.kind IN (4, 7, 8) AND p.kind = 4 AND p.seq > {m}.seq LIMIT 1) IS NULL ELSE TRUE END",
        not_deleted::<D>(m, room),
        D::body_contains(m, r#""text":"""#),
        D::body_contains(m, r#""files":[]"#),
        D::by_index("message_mark")
    )
}

/// The newest messages of each room, in the order asked.
pub(crate) async fn read<D: Database>(database: &D, rooms: &[RoomId]) -> Result<Vec<NewestMessage>, StoreError> {
    let ends: Vec<(RoomId, Seq)> = rooms.iter().map(|room| (*room, Seq::from_sql(i64::MAX))).collect();
    let mut found = up_to(database, &ends).await?;
    let imported = found.extract_if(|_, (_, is_imported)| *is_imported);
    let imported: Vec<(RoomId, Seq)> = imported.map(|(room, (newest, _))| (room, newest.seq)).collect();
    if !imported.is_empty() {
        let ends = newest_not_imported(database, &imported, &is_shown::<D>("m", "wanted.value")).await?;
        if !ends.is_empty() {
            // A concurrent deletion may uncover an imported message.
            found.extend(up_to(database, &ends).await?.into_iter().filter(|(_, (_, is_imported))| !is_imported));
        }
    }
    Ok(rooms.iter().map(|room| found.get(room).map(|(newest, _)| *newest).unwrap_or_default()).collect())
}

/// The newest message of rooms up to a seq, and whether it is imported.
async fn up_to<D: Database>(
    database: &D,
    ends: &[(RoomId, Seq)],
) -> Result<HashMap<RoomId, (NewestMessage, bool)>, StoreError> {
    // Not a join: a plan made while the log was small would scan all of it.
    let its_row = "FROM message n WHERE n.room_id = newest.room_id AND n.seq = newest.seq";
    // The rows up to a cut stay as they are until a job has deleted them, which gives the cut a target.
    let pending_cut = format!(
        "SELECT c.body FROM message AS c{} WHERE c.room_id = newest.room_id AND c.kind IN (4, 7, 8) AND c.kind = 4 \
         AND c.target IS NULL AND c.seq > newest.seq - {} AND {} ORDER BY c.seq DESC LIMIT 1",
        D::by_index("message_mark"),
        NewestMessage::REACH,
        D::body_contains("c", r#""from":0,"#),
    );
    let sql = format!(
        "WITH newest AS MATERIALIZED (SELECT wanted.value AS room_id, (SELECT m.seq FROM message m \
         WHERE m.room_id = wanted.value AND m.seq <= wanted.other AND m.kind = 1 AND {} \
         ORDER BY m.seq DESC LIMIT 1) AS seq FROM {}) \
         SELECT room_id, seq, (SELECT n.sender {its_row}), \
         (SELECT CASE WHEN {} THEN -1 ELSE (SELECT o.seq FROM message o \
         WHERE o.room_id = newest.room_id AND o.kind = 1 AND o.seq < newest.seq AND o.seq > newest.seq - {} \
         AND o.sender <> n.sender AND NOT ({}) AND {} ORDER BY o.seq DESC LIMIT 1) END {its_row}), \
         ({pending_cut}) FROM newest WHERE seq IS NOT NULL",
        is_shown::<D>("m", "wanted.value"),
        D::pairs(1),
        is_imported::<D>("n"),
        NewestMessage::REACH,
        is_imported::<D>("o"),
        is_shown::<D>("o", "newest.room_id"),
    );
    let statement = D::bind_pairs(Statement::of(sql), ends.iter().map(|(room, seq)| (room.to_sql(), seq.to_sql())));
    let found = database.read("the newest messages", statement.planned_once()).await?;
    let of_row = |row: &D::Row| {
        let (seq, by) = (Seq::from_sql(row.number(1)), UserId::from_sql(row.number(2)));
        let cut = row.bytes(4).get(1..).and_then(|body| Event::decode(body).ok()?.body.cut());
        let kept = |seq: Seq| Some(seq).filter(|seq| Some(*seq) > cut);
        let newest = NewestMessage { seq: kept(seq)?, by, by_others: kept(Seq(row.count(3))).unwrap_or_default() };
        Some((RoomId::from_sql(row.number(0)), (newest, row.number(3) < 0)))
    };
    Ok(found.iter().filter_map(of_row).collect())
}
