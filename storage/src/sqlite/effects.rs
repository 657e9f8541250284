//! Batches the import records of a transaction, and each run of read markers, into one statement. Each statement is a
//! trip to the database's thread, which costs more than the row itself.

use serde::Serialize;

use crate::{
    effect::Effect,
    sql::{effects, statement::Statement},
};

const IMPORTED: &str = "INSERT INTO imported (community_id, kind, ext, id, seq) \
    SELECT value ->> 0, value ->> 1, value ->> 2, value ->> 3, value ->> 4 FROM json_each($1) WHERE true \
    ON CONFLICT (community_id, kind, ext) DO UPDATE SET id = excluded.id, seq = excluded.seq";
const MARKERS: &str = "INSERT INTO user_room (user_id, room_id, read_seq) \
    SELECT value ->> 0, value ->> 1, value ->> 2 FROM json_each($1) WHERE true \
    ON CONFLICT (user_id, room_id) DO UPDATE SET read_seq = excluded.read_seq \
    WHERE excluded.read_seq > user_room.read_seq";

/// Drains `rows` into one statement, if there are any.
fn insert(sql: &'static str, rows: &mut Vec<impl Serialize>) -> Option<Statement> {
    let rows = Some(std::mem::take(rows)).filter(|rows| !rows.is_empty())?;
    Some(Statement::of(sql).bind(serde_json::to_string(&rows).unwrap_or_default().as_str()))
}

/// The statements for effects, to be carried out in order within one transaction.
pub(super) fn batched(all: &[Effect]) -> Vec<Statement> {
    let (mut statements, mut imported, mut markers) = (Vec::new(), Vec::new(), Vec::new());
    for effect in all {
        match effect {
            Effect::PutImported { community, kind, ext, id, seq } => {
                imported.push((community.to_sql(), *kind as u8, ext.as_str(), id.cast_signed(), seq.to_sql()));
            }
            Effect::PutMarker { user, room, seq } => markers.push((user.to_sql(), room.to_sql(), seq.to_sql())),
            other => {
                statements.extend(insert(MARKERS, &mut markers));
                if matches!(other, Effect::DeleteImported { .. }) {
                    statements.extend(insert(IMPORTED, &mut imported));
                }
                if let Effect::DeleteUser(user) = other {
                    statements.push(Statement::of("DELETE FROM room_author WHERE sender = $1").bind(user.to_sql()));
                }
                statements.extend(effects::statements(other));
            }
        }
    }
    statements.extend(insert(MARKERS, &mut markers));
    statements.extend(insert(IMPORTED, &mut imported));
    statements
}
