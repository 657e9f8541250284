//! Changes to the uses of files, as statements.

use hubbub_protocol::ids::{FileId, RoomId, Seq, UserId};

use super::statement::Statement;
use crate::files::FileEffect;

fn about(sql: &'static str, file: FileId, room: RoomId, seq: Seq) -> Statement {
    Statement::of(sql).bind(file.to_sql()).bind(room.to_sql()).bind(seq.to_sql())
}

pub(super) fn statements(effect: FileEffect) -> Vec<Statement> {
    match effect {
        FileEffect::Attach(used) => {
            let mark = Statement::of("UPDATE file SET was_attached = TRUE, unused_since = NULL WHERE id = $1");
            let add = "INSERT INTO file_use (file_id, room_id, seq, sender, ts, size, state, community_id) \
                       VALUES ($1, $2, $3, $4, $5, $6, $7, (SELECT community_id FROM room WHERE id = $2)) \
                       ON CONFLICT DO NOTHING";
            let add = about(add, used.file, used.room, used.seq).bind(used.by.to_sql()).bind(used.ts.0);
            vec![mark.bind(used.file.to_sql()), add.bind(used.size.cast_signed()).bind(used.state.as_str())]
        }
        FileEffect::Update { file, room, seq, state } => {
            let sql = "UPDATE file_use SET state = $4 WHERE file_id = $1 AND room_id = $2 AND seq = $3";
            vec![about(sql, file, room, seq).bind(state.as_str())]
        }
        FileEffect::Detach { file, room, seq } => {
            vec![about("DELETE FROM file_use WHERE file_id = $1 AND room_id = $2 AND seq = $3", file, room, seq)]
        }
        FileEffect::DetachAll { room, by, from, to } => {
            let sql =
                "DELETE FROM file_use WHERE room_id = $1 AND seq BETWEEN $2 AND $3 AND ($4 = 0 OR sender = $4)";
            let statement = Statement::of(sql).bind(room.to_sql()).bind(from.to_sql()).bind(to.to_sql());
            // No account has the id 0.
            vec![statement.bind(by.map_or(0, UserId::to_sql))]
        }
    }
}
