//! The rules for moving a message: building its copy, and catching the copy up with later changes.

use hubbub_protocol::{
    emoji::Emoji,
    event::{Event, EventBody, MessageContent, Moved},
    ids::{MessageKey, Seq, UserId},
    message::MessageState,
    room::THREAD_NAME,
    text::Text,
    thread_title::is_beginning_of,
    time::Timestamp,
};
use hubbub_storage::{Effect, metadata::Room, moves::Place};
use serde::{Deserialize, Serialize};
use serde_json::json;
use sha2::{Digest as _, Sha256};

/// A title that was chosen later than this after its message keeps its own date, which a purge goes by.
const TITLED_WITHIN_MS: i64 = 3_600_000;

/// A message on its way into another room.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MessageCopy {
    content: MessageContent,
    /// Reactions that an archive only counted. Adding them twice would count them twice, so they come with the message.
    unnamed: Vec<(Emoji, u32)>,
    thread: Option<ThreadCopy>,
}

/// The thread that a copy gets in the same transaction, still without replies.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct ThreadCopy {
    pub(super) room: Room,
    /// Who chose the title. The new thread is started in their name, so that erasing them still removes it.
    pub(super) named_by: UserId,
}

impl MessageCopy {
    /// The copy of `original`, which `by` moves. `reply_to` is a message of the new room.
    pub(super) fn of(
        original: &MessageState,
        by: UserId,
        reply_to: Option<Seq>,
        thread: Option<ThreadCopy>,
    ) -> Self {
        let MessageState { room, seq, edited_at, .. } = *original;
        let content = MessageContent {
            text: original.text.clone(),
            reply_to,
            files: original.files.clone(),
            mentions: original.mentions.clone(),
            imported: original.imported.clone(),
            poll: original.poll.as_ref().map(|state| state.poll.clone()),
            forwarded: original.forwarded,
            also_to_room: false,
            moved: Some(Moved { room, seq, ts: original.written_at(), by, edited_at }),
        };
        let counted = original.reactions.iter().filter(|reacted| reacted.unnamed > 0);
        Self { content, unnamed: counted.map(|reacted| (reacted.emoji.clone(), reacted.unnamed)).collect(), thread }
    }

    /// The events that create it, each with its author, and their metadata. The first event gets the seq `target`.
    pub(super) fn events(self, author: UserId, target: Seq) -> (Vec<(UserId, EventBody)>, Vec<Effect>) {
        let mut events = vec![(author, EventBody::MessageCreated(Box::new(self.content)))];
        let react = |(emoji, count)| (author, EventBody::ReactionAdded { target, emoji, count: Some(count) });
        events.extend(self.unnamed.into_iter().map(react));
        let Some(ThreadCopy { mut room, named_by }) = self.thread else { return (events, Vec::new()) };
        if let Some(parent) = &mut room.parent {
            parent.seq = target;
        }
        events.push((named_by, EventBody::ThreadCreated { target, room: room.id, title: room.name.clone() }));
        (events, vec![Effect::PutRoom(Box::new(room))])
    }
}

/// The key of a reply's copy. It follows from the key of the thread's first message, so every attempt uses the same.
pub fn reply_key(first: MessageKey, reply: Seq) -> MessageKey {
    // The low 62 bits of a version 7 UUID are random, and a seq is far smaller.
    MessageKey(uuid::Uuid::from_u128(first.0.as_u128() ^ u128::from(reply.0)))
}

/// The keys of the messages that keep the title and the topic of a merged thread. No reply has such a seq.
pub(super) fn heading_keys(first: MessageKey) -> [MessageKey; 2] {
    [1 << 60, 1 << 59].map(|seq| reply_key(first, Seq(seq)))
}

/// A message that no log has. Without a text, it is a deleted one.
pub(super) fn stand_in(Place { room, seq }: Place, by: UserId, ts: Timestamp, text: String) -> MessageState {
    let deleted = text.is_empty();
    let body = EventBody::MessageCreated(Box::new(MessageContent { text, ..MessageContent::default() }));
    let begun = MessageState::begin(&Event { room, seq, ts, by, key: None, body });
    MessageState { deleted, ..begun.expect("the event creates a message") }
}

/// What becomes of the title of a thread that is merged into another.
#[derive(Debug)]
pub(super) enum MergedTitle {
    /// The first message says the same.
    Dropped,
    /// The first message gets this text, which begins with the title.
    Joined(String),
    /// It is a message of its own: the words are somebody else's or newer, or the first message cannot take them.
    Apart,
}

impl MergedTitle {
    pub(super) fn of(title: &str, named_by: UserId, named_at: Timestamp, first: &MessageState) -> Self {
        if title == THREAD_NAME || is_beginning_of(title, &first.text) || first.text.contains(title) {
            return Self::Dropped;
        }
        // A later import would put the archive's text back.
        let is_fixed =
            first.deleted || first.poll.is_some() || first.forwarded.is_some() || first.imported.is_some();
        let is_own = named_by == first.by && named_at <= first.written_at().plus_ms(TITLED_WITHIN_MS);
        match Text::parse(format!("{title}\n\n{}", first.text).trim_end().to_owned()) {
            Ok(text) if is_own && !is_fixed => Self::Joined(text.into_string()),
            _ => Self::Apart,
        }
    }
}

/// Whether `other` is about the same emoji as the added reaction `body`, or both are votes.
pub(super) fn is_same_subject(other: &EventBody, body: &EventBody) -> bool {
    use EventBody::{PollVoted, ReactionAdded, ReactionRemoved};
    match (other, body) {
        (
            ReactionAdded { emoji: other, .. } | ReactionRemoved { emoji: other, .. },
            ReactionAdded { emoji, .. },
        ) => other == emoji,
        (PollVoted { .. }, PollVoted { .. }) => true,
        _ => false,
    }
}

/// A hash of a message's mutable parts. The original is deleted only if it still matches the copied state.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fingerprint([u8; 32]);

impl Fingerprint {
    pub(crate) fn of(message: &MessageState) -> Self {
        let reactions: Vec<_> = message.reactions.iter().map(|reacted| (&reacted.emoji, &reacted.users)).collect();
        let poll = message.poll.as_ref().map(|state| (state.poll.closes_at, Vec::from_iter(state.votes())));
        Self(Sha256::digest(json!([message.text, reactions, poll]).to_string()).into())
    }
}

/// The events that `copy` lacks, each with its author. They only add, because people may already be using the copy.
pub(crate) fn missing_events(original: &MessageState, copy: &MessageState) -> Vec<(UserId, EventBody)> {
    let (target, mut events) = (copy.seq, Vec::new());
    if copy.deleted {
        return events;
    }
    if original.deleted {
        let by = copy.moved.map_or(copy.by, |moved| moved.by);
        return vec![(by, EventBody::MessageDeleted { target, reason: None, moved_to: None })];
    }
    if original.text != copy.text && original.edited_at >= copy.edited_at {
        // The edit of the original has already notified newly mentioned users.
        let (text, mentions) = (original.text.clone(), copy.mentions.clone());
        events.push((copy.by, EventBody::MessageEdited { target, text, mentions }));
    }
    for reacted in &original.reactions {
        let users = reacted.users.iter().filter(|user| !copy.has_reacted(&reacted.emoji, **user));
        let body = EventBody::ReactionAdded { target, emoji: reacted.emoji.clone(), count: None };
        events.extend(users.map(|user| (*user, body.clone())));
    }
    if let (Some(original), Some(mut poll)) = (&original.poll, copy.poll.clone()) {
        for (user, answers) in original.votes() {
            if poll.vote_of(user).is_empty() {
                let (counts, voters) = poll.totals_with(user, answers);
                poll.vote(user, answers);
                events.push((user, EventBody::PollVoted { target, answers: answers.to_vec(), counts, voters }));
            }
        }
        if original.poll.closes_at < poll.poll.closes_at {
            events.push((copy.by, EventBody::PollClosed { target }));
        }
    }
    events
}
