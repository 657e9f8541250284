//! The rules for voting in a poll and for closing it. `None` means that nothing would change.

use std::collections::BTreeSet;

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::UserId,
    message::MessageState,
    poll::PollState,
    time::Timestamp,
};

fn poll_of(message: &MessageState) -> Result<&PollState, Refusal> {
    message.poll.as_deref().ok_or_else(|| Refusal::not_found("poll"))
}

/// The event by which `user` chooses `answers`.
///
/// # Errors
/// `not_found` for a message without a poll, `conflict` once it is closed, `bad_request`.
pub fn vote(
    message: &MessageState,
    user: UserId,
    answers: &[u32],
    now: Timestamp,
) -> Result<Option<EventBody>, Refusal> {
    let state = poll_of(message)?;
    let answers: Vec<u32> = answers.iter().copied().collect::<BTreeSet<_>>().into_iter().collect();
    if answers == state.vote_of(user) {
        return Ok(None);
    }
    if state.poll.closes_at <= now {
        return Err(Refusal::new(ErrorCode::Conflict, "this poll is closed"));
    }
    let offered = state.poll.answers.len();
    if answers.last().is_some_and(|last| *last as usize >= offered) {
        return Err(Refusal::field("answers", format!("this poll has the answers 0 to {}", offered - 1)));
    }
    if answers.len() > 1 && !state.poll.multiple {
        return Err(Refusal::field("answers", "this poll takes one answer from each voter"));
    }
    let (counts, voters) = state.totals_with(user, &answers);
    Ok(Some(EventBody::PollVoted { target: message.seq, answers, counts, voters }))
}

/// The event that closes the poll.
///
/// # Errors
/// `not_found` for a message without a poll.
pub fn close(message: &MessageState, now: Timestamp) -> Result<Option<EventBody>, Refusal> {
    Ok((poll_of(message)?.poll.closes_at > now).then_some(EventBody::PollClosed { target: message.seq }))
}
