//! Builds the newest page of messages from the newest events.

use std::collections::HashMap;

use bytes::Bytes;
use hubbub_protocol::{
    event::{Event, EventBody},
    ids::Seq,
    message::MessageState,
};
use hubbub_storage::MessagePage;

/// The newest `limit` messages, as the store would return them, from the contiguous end of a log. `None` if `events`
/// are too few or cannot be decoded.
///
/// Every change to a message follows its creation, so the state of these messages is complete.
pub(crate) fn newest(events: &[(Seq, Bytes)], limit: usize) -> Option<MessagePage> {
    let whole = events.first()?.0 == Seq(1);
    let mut messages: Vec<MessageState> = Vec::new();
    let mut at: HashMap<Seq, usize> = HashMap::new();
    for (_, push) in events {
        let event = Event::decode(push).ok()?;
        if let Some(message) = MessageState::begin(&event) {
            at.insert(message.seq, messages.len());
            messages.push(message);
        } else if matches!(event.body, EventBody::MessagesPurged { .. }) {
            messages.iter_mut().for_each(|message| message.apply(&event));
        } else if let Some(message) = event.target().and_then(|seq| at.get(&seq)).map(|at| &mut messages[*at]) {
            message.apply(&event);
        }
    }
    let more_before = messages.len() > limit;
    if !more_before && !whole {
        return None;
    }
    messages.drain(..messages.len().saturating_sub(limit));
    Some(MessagePage { messages, more_before, more_after: false })
}
