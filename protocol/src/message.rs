//! The current state of a message: `message.created` with every later event about it applied.
//!
//! Rooms, history, export and the client all use this one function, so `apply(old state, events)` equals a fresh
//! read. That guarantee lets a client resume.

use serde::{Deserialize, Serialize};

use crate::{
    attachment::Attachment,
    emoji::Emoji,
    event::{Event, EventBody, Forwarded, Imported, MessageContent, Moved, MovedMessage, redaction::clear_words},
    ids::{MessageKey, RoomId, Seq, UserId},
    poll::{PollResults, PollState},
    text::Mentions,
    thread_title::{contains_words, is_beginning_of},
    time::Timestamp,
};

/// The full state of one message.
#[derive(Debug, Clone, PartialEq)]
pub struct MessageState {
    /// The room it was sent to.
    pub room: RoomId,
    /// Its position in the room.
    pub seq: Seq,
    /// When it was sent.
    pub ts: Timestamp,
    /// Its author.
    pub by: UserId,
    /// The author's key.
    pub key: Option<MessageKey>,
    /// The current text; empty once deleted.
    pub text: String,
    /// When it was last edited.
    pub edited_at: Option<Timestamp>,
    /// Whether it was deleted.
    pub deleted: bool,
    /// The message it replies to.
    pub reply_to: Option<Seq>,
    /// Its files; none once deleted.
    pub files: Vec<Attachment>,
    /// How many files have left it.
    pub files_removed: u32,
    /// The mentions in the current text.
    pub mentions: Mentions,
    /// The same mentions (`None` for everyone), each with the seq of the event that introduced it.
    pub mentioned: Vec<(Option<UserId>, Seq)>,
    /// Emoji in order of first use, each with its users in order; an archive's unnamed users are only counted.
    pub reactions: Vec<EmojiReactions>,
    /// The thread started from it, and its title.
    pub thread: Option<(RoomId, String)>,
    /// Who started that thread.
    pub thread_by: Option<UserId>,
    /// Whether that title was taken from an earlier version of the text; [`MessageState::has_named_thread`] also
    /// checks the current one.
    pub named_thread: bool,
    /// Whether it is pinned.
    pub pinned: bool,
    /// Its origin, if it was imported from an archive.
    pub imported: Option<Imported>,
    /// Its poll; none once deleted.
    pub poll: Option<Box<PollState>>,
    /// The message whose text it repeats; none once deleted.
    pub forwarded: Option<Forwarded>,
    /// Whether a copy appears in its thread's parent room.
    pub also_to_room: bool,
    /// Where it was before, if it was moved here.
    pub moved: Option<Moved>,
    /// Where it is now, if it was deleted by a move.
    pub moved_to: Option<MovedMessage>,
}

/// One emoji on a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EmojiReactions {
    pub emoji: Emoji,
    /// Who reacted with it, first to last.
    pub users: Vec<UserId>,
    /// People counted but not named by an archive.
    pub unnamed: u32,
}

impl MessageState {
    /// The state right after `message.created`; `None` for other events.
    #[must_use]
    pub fn begin(event: &Event) -> Option<Self> {
        let EventBody::MessageCreated(created) = &event.body else {
            return None;
        };
        let MessageContent { text, reply_to, files, mentions, imported, poll, forwarded, also_to_room, moved } =
            (**created).clone();
        let mut begun = Self {
            room: event.room,
            seq: event.seq,
            ts: event.ts,
            by: event.by,
            key: event.key,
            text,
            edited_at: moved.and_then(|moved| moved.edited_at),
            deleted: imported.as_ref().is_some_and(|from| from.kind.as_deref() == Some("deleted")),
            reply_to,
            files,
            files_removed: 0,
            mentions: Mentions::default(),
            mentioned: Vec::new(),
            reactions: Vec::new(),
            thread: None,
            thread_by: None,
            named_thread: false,
            pinned: false,
            imported,
            poll: poll.map(PollState::new).map(Box::new),
            forwarded,
            also_to_room,
            moved,
            moved_to: None,
        };
        begun.mention(mentions, event.seq);
        Some(begun)
    }

    /// Applies a later event of the same room; events about other messages change nothing.
    pub fn apply(&mut self, event: &Event) {
        if let EventBody::MessagesPurged { user, from, to } = &event.body {
            if (*from..=*to).contains(&self.seq) && user.is_none_or(|user| user == self.by) {
                self.delete();
            }
            return;
        }
        if event.body.target() != Some(self.seq) {
            return;
        }
        match &event.body {
            EventBody::MessageEdited { text, mentions, .. } if !self.deleted => {
                self.named_thread = self.has_named_thread();
                self.text.clone_from(text);
                self.mention(mentions.clone(), event.seq);
                self.edited_at = Some(event.ts);
            }
            EventBody::MessageCompleted { text, files, .. } if !self.deleted => {
                self.named_thread = self.has_named_thread();
                self.text.clone_from(text);
                self.files.extend_from_slice(files);
            }
            EventBody::MessageDeleted { moved_to, .. } => {
                self.moved_to = self.moved_to.or(*moved_to);
                self.delete();
            }
            EventBody::ReactionAdded { emoji, count, .. } => self.react(emoji, event.by, *count),
            EventBody::ReactionRemoved { emoji, .. } => self.unreact(emoji, event.by),
            EventBody::FileUpdated { file, state, size, .. } => {
                for changed in self.files.iter_mut().filter(|known| known.id == *file) {
                    (changed.state, changed.size) = (*state, *size);
                }
            }
            EventBody::FileRemoved { file, .. } => {
                self.files_removed += u32::from(self.files.iter().any(|known| known.id == *file));
                self.files.retain(|known| known.id != *file);
            }
            EventBody::MessagePinned { .. } => self.pinned = true,
            EventBody::MessageUnpinned { .. } => self.pinned = false,
            EventBody::PollVoted { answers, .. } => {
                self.poll.iter_mut().for_each(|poll| poll.vote(event.by, answers))
            }
            EventBody::PollClosed { .. } => self.poll.iter_mut().for_each(|state| state.poll.closes_at = event.ts),
            EventBody::ThreadCreated { room, title, .. } => {
                self.thread = Some((*room, if self.deleted { String::new() } else { title.clone() }));
                self.thread_by = Some(event.by);
            }
            _ => {}
        }
    }

    /// Whether its thread's title is taken from the text, as it is now or as it was when the thread began.
    #[must_use]
    pub fn has_named_thread(&self) -> bool {
        let is_taken = |title: &str| contains_words(&self.text, title) || is_beginning_of(title, &self.text);
        self.named_thread || self.thread.as_ref().is_some_and(|(_, title)| is_taken(title))
    }

    /// When it was written: the original date if it was imported or moved, else `ts`.
    #[must_use]
    pub fn written_at(&self) -> Timestamp {
        self.imported.as_ref().and_then(Imported::time).or(self.moved.map(|moved| moved.ts)).unwrap_or(self.ts)
    }

    /// The form of `emoji` already used in this message's reactions, or else `emoji` itself.
    #[must_use]
    pub fn as_reacted<'a>(&'a self, emoji: &'a Emoji) -> &'a Emoji {
        let mut known = self.reactions.iter().map(|reacted| &reacted.emoji);
        known.find(|known| *known == emoji || known.is_name_of(emoji)).unwrap_or(emoji)
    }

    /// Whether `user` has reacted with `emoji`.
    #[must_use]
    pub fn has_reacted(&self, emoji: &Emoji, user: UserId) -> bool {
        self.reactions.iter().any(|reacted| reacted.emoji == *emoji && reacted.users.contains(&user))
    }

    fn delete(&mut self) {
        self.deleted = true;
        self.pinned = false;
        clear_words(&mut self.text);
        (self.files, self.files_removed) = (Vec::new(), 0);
        (self.poll, self.forwarded) = (None, None);
        self.reactions.clear();
        self.mention(Mentions::default(), self.seq);
        if let Some((_, title)) = &mut self.thread {
            title.clear();
        }
        self.named_thread = false;
    }

    /// Sets the mentions as of the event `seq`. Existing mentions keep their earlier seq, and a user covered both
    /// by name and by a mention of everyone is mentioned only once.
    fn mention(&mut self, mentions: Mentions, seq: Seq) {
        let since = |whom: Option<UserId>| {
            let known = self.mentioned.iter().find(|(known, _)| *known == whom);
            known.map_or(seq, |(_, since)| *since)
        };
        let everyone = mentions.has_all_members().then(|| since(None));
        let users = mentions.users.iter().map(|user| Some(*user));
        let users = users.map(|user| (user, everyone.unwrap_or_else(|| since(user))));
        self.mentioned = users.chain(everyone.map(|since| (None, since))).collect();
        self.mentions = mentions;
    }

    fn react(&mut self, emoji: &Emoji, user: UserId, unnamed: Option<u32>) {
        let at = self.reactions.iter().position(|reacted| reacted.emoji == *emoji).unwrap_or_else(|| {
            self.reactions.push(EmojiReactions { emoji: emoji.clone(), users: Vec::new(), unnamed: 0 });
            self.reactions.len() - 1
        });
        let reacted = &mut self.reactions[at];
        match unnamed {
            Some(count) => reacted.unnamed += count,
            None if !reacted.users.contains(&user) => reacted.users.push(user),
            None => {}
        }
    }

    fn unreact(&mut self, emoji: &Emoji, user: UserId) {
        for reacted in &mut self.reactions {
            if reacted.emoji == *emoji {
                reacted.users.retain(|known| *known != user);
            }
        }
        self.reactions.retain(|reacted| !reacted.users.is_empty() || reacted.unnamed > 0);
    }
}

/// One emoji on a message, as `me` sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ReactionSummary {
    /// The emoji.
    pub emoji: Emoji,
    /// How many people.
    pub count: u64,
    /// Whether the caller is one of them.
    pub me: bool,
}

/// The thread of a message, in brief.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ThreadSummary {
    /// The thread's room.
    pub room: RoomId,
    /// Its title.
    pub title: String,
    /// Messages in it.
    pub replies: u64,
    /// When the newest was sent; none before the first.
    pub last_ts: Option<Timestamp>,
}

/// A message as returned by history.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Message {
    /// The room.
    pub room: RoomId,
    /// Its position in the room.
    pub seq: Seq,
    /// When it was sent.
    pub ts: Timestamp,
    /// Its author.
    pub by: UserId,
    /// The author's key.
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>))]
    pub key: Option<MessageKey>,
    /// The current text; empty when deleted.
    pub text: String,
    /// When it was last edited.
    pub edited_at: Option<Timestamp>,
    /// Whether it was deleted.
    pub deleted: bool,
    /// The message it replies to.
    pub reply_to: Option<Seq>,
    /// Its files.
    pub files: Vec<Attachment>,
    /// How many files have left it; absent if none has.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub files_removed: Option<u32>,
    /// Whom it mentions.
    pub mentions: Mentions,
    /// Reactions, in order of first use.
    pub reactions: Vec<ReactionSummary>,
    /// The thread started from it.
    pub thread: Option<ThreadSummary>,
    /// Whether it is pinned.
    pub pinned: bool,
    /// Its origin, if it was imported from an archive.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub imported: Option<Imported>,
    /// Its poll; the text is the question.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub poll: Option<PollResults>,
    /// The message whose text it repeats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub forwarded: Option<Forwarded>,
    /// In a thread: whether a copy appears in the thread's parent room.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub also_to_room: bool,
    /// Where it was before, if it was moved here.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub moved: Option<Moved>,
    /// Where it is now, if it was deleted by a move.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub moved_to: Option<MovedMessage>,
}

impl Message {
    /// When it was written: the original date if it was imported or moved, else `ts`.
    #[must_use]
    pub fn written_at(&self) -> Timestamp {
        self.imported.as_ref().and_then(Imported::time).or(self.moved.map(|moved| moved.ts)).unwrap_or(self.ts)
    }
}

impl MessageState {
    /// The message as `me` sees it, with its thread's summary.
    #[must_use]
    pub fn seen_by(self, me: UserId, thread: Option<ThreadSummary>) -> Message {
        let summary = |reacted: EmojiReactions| ReactionSummary {
            count: reacted.users.len() as u64 + u64::from(reacted.unnamed),
            me: reacted.users.contains(&me),
            emoji: reacted.emoji,
        };
        Message {
            room: self.room,
            seq: self.seq,
            ts: self.ts,
            by: self.by,
            key: self.key,
            text: if self.deleted { String::new() } else { self.text },
            edited_at: self.edited_at,
            deleted: self.deleted,
            reply_to: self.reply_to,
            files: self.files,
            files_removed: Some(self.files_removed).filter(|count| *count > 0),
            mentions: self.mentions,
            reactions: self.reactions.into_iter().map(summary).collect(),
            thread,
            pinned: self.pinned,
            poll: self.poll.map(|poll| poll.seen_by(me)),
            forwarded: self.forwarded,
            also_to_room: self.also_to_room,
            moved: self.moved,
            moved_to: self.moved_to,
            imported: self.imported,
        }
    }
}

#[cfg(test)]
mod tests;
