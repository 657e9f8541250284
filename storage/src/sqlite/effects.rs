//! Batches the import records of a transaction into one statement. Each statement is a trip to the database's thread,
//! which costs more than the row itself.

use crate::{
    effect::Effect,
    sql::{effects, statement::Statement},
};

const IMPORTED: &str = "INSERT INTO imported (community_id, kind, ext, id, seq) \
    SELECT value ->> 0, value ->> 1, value ->> 2, value ->> 3, value ->> 4 FROM json_each($1) WHERE true \
    ON CONFLICT (community_id, kind, ext) DO UPDATE SET id = excluded.id, seq = excluded.seq";

/// The statements for effects, to be carried out in order within one transaction.
pub(super) fn batched(all: &[Effect]) -> Vec<Statement> {
    let (mut statements, mut rows) = (Vec::new(), Vec::new());
    let insert = |rows: &mut Vec<_>| {
        let rows = Some(std::mem::take(rows)).filter(|rows| !rows.is_empty())?;
        Some(Statement::of(IMPORTED).bind(serde_json::to_string(&rows).unwrap_or_default().as_str()))
    };
    for effect in all {
        if let Effect::PutImported { community, kind, ext, id, seq } = effect {
            rows.push((community.to_sql(), *kind as u8, ext.as_str(), id.cast_signed(), seq.to_sql()));
            continue;
        }
        if matches!(effect, Effect::DeleteImported { .. }) {
            statements.extend(insert(&mut rows));
        }
        statements.extend(effects::statements(effect));
    }
    statements.extend(insert(&mut rows));
    statements
}
