//! Withdraws a thread's accepted answer in the transaction that deletes its message.
//!
//! Every deletion passes through the thread's actor, whether it comes from the author, a moderator, a move, an erasure,
//! retention or an import. So none of them needs to know of answers.

use hubbub_protocol::{
    event::{Event, EventBody},
    ids::{Seq, UserId},
};
use serde_json::{Map, Value};

use super::{RoomState, posting::Accepted};

impl RoomState {
    /// Adds a `room.updated` to `events` if one of them deletes the accepted answer.
    pub(super) fn withdraw_deleted_answer(&self, events: &mut Vec<Accepted>) {
        let Some((seq, author)) = self.accepted_answer else { return };
        let deletion = events.iter().find(|accepted| deletes(&accepted.event.body, seq, author));
        let (Some(by), Some(last)) = (deletion.map(|deletion| deletion.event.by), events.last_mut()) else {
            return;
        };
        let changed = Map::from_iter([("answer".to_owned(), Value::Null), ("solved".to_owned(), false.into())]);
        let body = EventBody::RoomUpdated { changed };
        let event = Event { room: self.room, seq: last.event.seq.next(), ts: last.event.ts, by, key: None, body };
        // The reply then waits until every node has dropped the answer from its cache.
        let reply = last.reply.take();
        events.push(Accepted { event, reply });
    }
}

fn deletes(body: &EventBody, seq: Seq, author: UserId) -> bool {
    match *body {
        EventBody::MessageDeleted { target, .. } => target == seq,
        EventBody::MessagesPurged { user, from, to } => {
            (from..=to).contains(&seq) && user.is_none_or(|user| user == author)
        }
        _ => false,
    }
}
