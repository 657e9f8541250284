//! Removes the text of deleted messages from all rows that contain it.
//!
//! It happens in the transaction that stores the deletion. Rows keep everything else, above all the idempotency key: a
//! deleted message that is sent again is still a duplicate. Earlier releases left the text in the rows; it is removed when
//! their store is opened ([`redact_earlier_deletions`]).

use hubbub_protocol::{
    event::{Event, EventBody},
    ids::{RoomId, Seq, UserId},
    message::MessageState,
};

use super::{Database, columns::Columns, effects, events::body_of, limit_of, statement::Statement};
use crate::{append::NewEvent, effect::Effect, error::StoreError};

/// Earlier deletions handled in one transaction.
const BATCH_SIZE: usize = 200;

/// The event, if it deletes messages.
pub(crate) fn deletion(event: &NewEvent) -> Option<Event> {
    if event.kind.deletes() { Event::decode(&event.push).ok() } else { None }
}

/// Selects the rows with text that `deletion` deletes, in order; `None` if the event deletes nothing.
pub(crate) fn texts_to_redact<D: Database>(deletion: &Event) -> Option<Statement> {
    let (user, from, to) = match deletion.body {
        // Its rows are deleted right afterwards, without holding up appends.
        _ if deletion.body.cut().is_some() => return None,
        EventBody::MessageDeleted { target, .. } => (None, target, target),
        EventBody::MessagesPurged { user, from, to } => (user, from, to),
        _ => return None,
    };
    let gone = "SELECT seq FROM message WHERE room_id = $1 AND kind = 1 AND seq BETWEEN $2 AND $3 AND seq < $4 \
                AND ($5 = 0 OR sender = $5)";
    let sql = format!(
        "SELECT seq, body FROM message WHERE room_id = $1 AND kind = 1 AND seq IN ({gone}) UNION ALL \
         SELECT seq, body FROM message{} WHERE room_id = $1 AND kind IN (2, 9, 29) AND target IN ({gone}) \
         AND seq < $4 ORDER BY 1",
        D::by_index("message_target")
    );
    let statement = Statement::of(sql).bind(deletion.room.to_sql()).bind(from.to_sql()).bind(to.to_sql());
    // No account has the id 0.
    Some(statement.bind(deletion.seq.to_sql()).bind(user.map_or(0, UserId::to_sql)))
}

pub(super) fn event_of(row: &impl Columns) -> Option<Event> {
    Event::decode(row.bytes(1).get(1..)?).ok()
}

/// Overwrites these rows without their text.
pub(crate) fn redact<Row: Columns>(room: RoomId, rows: &[Row]) -> Vec<Statement> {
    let overwrite = |row: &Row| {
        let update = Statement::of("UPDATE message SET body = $1 WHERE room_id = $2 AND seq = $3");
        let update = update.bind(body_of(&event_of(row)?.redacted().encode()).as_slice());
        Some(update.bind(room.to_sql()).bind(Seq::from_sql(row.number(0)).to_sql()))
    };
    rows.iter().filter_map(overwrite).collect()
}

/// Redacts what earlier releases deleted.
pub(crate) async fn redact_earlier_deletions<D: Database>(database: &D) -> Result<(), StoreError> {
    let mut done = 0;
    loop {
        let deletions = Statement::of("SELECT seq, body, room_id FROM to_empty ORDER BY room_id, seq LIMIT $1");
        let deletions = database.read("what was deleted", deletions.bind(limit_of(BATCH_SIZE))).await?;
        if deletions.is_empty() {
            return Ok(());
        }
        if done == 0 {
            tracing::info!("erasing the text of deleted messages (once, after this upgrade)");
        }
        let mut changes = Vec::new();
        for row in &deletions {
            if let Some(deletion) = event_of(row)
                && let Some(find) = texts_to_redact::<D>(&deletion)
            {
                let rows = database.read("what was deleted", find).await?;
                changes.extend(redact(deletion.room, &rows));
                changes.extend(forget_thread_name(&rows).iter().flat_map(effects::statements));
            }
            let forget = Statement::of("DELETE FROM to_empty WHERE room_id = $1 AND seq = $2");
            changes.push(forget.bind(row.number(2)).bind(row.number(0)));
        }
        database.write("what was deleted", changes).await?;
        done += deletions.len();
    }
}

/// Removes the name of a thread that was named after the deleted text.
fn forget_thread_name<Row: Columns>(rows: &[Row]) -> Option<Effect> {
    let mut events = rows.iter().filter_map(event_of);
    let mut message = MessageState::begin(&events.next()?)?;
    events.for_each(|event| message.apply(&event));
    let named = message.has_named_thread();
    let (room, name) = message.thread.filter(|_| named)?;
    Some(Effect::ForgetName { room, name })
}
