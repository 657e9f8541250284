//! Sends each response on the connection that its request came from.

use std::sync::Arc;

use hubbub_protocol::{frame::Frame, op::Op};
use hubbub_trace::{Span, SpanKind};
use serde::Serialize;

use crate::{answer::Answer, connection::Connection, room::RoomReply};

/// The answer to request `id`.
pub(super) fn answer_to<T: Serialize + Send + 'static>(connection: Arc<dyn Connection>, id: u32) -> Answer<T> {
    Answer::to(move |answer| {
        connection.reply(match answer {
            Ok(ok) => Frame::ok(id, &ok),
            Err(refusal) => Frame::refused(id, &refusal),
        });
    })
}

/// The response handle for a request that a room executes.
pub(super) fn room_answer_to(connection: Arc<dyn Connection>, id: u32) -> Answer<RoomReply> {
    Answer::to(move |reply: Result<RoomReply, _>| {
        connection.reply(reply.map_or_else(|refusal| Frame::refused(id, &refusal), |reply| reply.frame(id)));
    })
}

/// The span of a request that writes to a room or reads the store; the others are too many and too small to trace.
pub(super) fn span_of(op: &Op) -> Span {
    let name = match op {
        Op::Send { .. } => "send",
        Op::Edit { .. } => "edit",
        Op::Delete { .. } => "delete",
        Op::React { .. } => "react",
        Op::Unreact { .. } => "unreact",
        Op::Pin { .. } => "pin",
        Op::Unpin { .. } => "unpin",
        Op::History { .. } => "history",
        Op::Search(_) => "search",
        _ => return Span::default(),
    };
    Span::root(name, SpanKind::Server)
}
