//! What is asked of a room, and what it replies: the same whether the room is ordered here or on another node.
//!
//! # Invariants
//!
//! * Nodes send each other these types: the order of variants and fields stays, and new ones go to the end.
//! * A post that is sent again under its key is stored once. Nothing else [may be repeated](RoomRequest::may_repeat) when
//!   nobody knows what became of it.

use std::{fmt, sync::Arc};

use bytes::Bytes;
use hubbub_protocol::{
    emoji::Emoji,
    error::Refusal,
    event::{Event, EventBody},
    frame::Frame,
    ids::{MessageKey, RoomId, Seq, UserId},
    rest::{Changed, Sent, Thread},
    time::Timestamp,
};
use hubbub_storage::{Effect, facts};
use serde::{Deserialize, Serialize};

use super::json::{AsJson, Json};
use crate::{answer::unavailable, caller::Caller};

/// What is asked of a room. The reply comes once it is on disk.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum RoomRequest {
    /// Send a message.
    Post { caller: Caller, post: NewPost },
    /// Change a message.
    Change { caller: Caller, seq: Seq, change: Change },
    /// Begin a thread at a message, or find it.
    Thread { by: UserId, seq: Seq, thread: Json<Box<NewThread>> },
    /// Store an event that somebody else has judged, with facts.
    Record { record: Json<Record>, effects: Json<Vec<Effect>> },
    /// Store events of an archive from the seq `first` on, or refuse as `busy`; with no events, only tell the next seq.
    Import { first: Seq, events: Vec<Json<ImportedEvent>>, effects: Json<Vec<Effect>> },
    /// Store events of an archive, made for the seq that the first will have. Sent as `Import` once that is known.
    #[serde(skip)]
    ImportNext(ImportBuilder),
}

/// What a room replies.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum RoomReply {
    /// To a post.
    Sent { seq: Seq, ts: Timestamp, repeat: bool },
    /// To a change: the event, or none when nothing was to be done.
    Changed(Option<Seq>),
    /// To a thread.
    Thread { room: RoomId, created: bool },
    /// To a record or an archive: the seq of the first event.
    Seq(Seq),
    /// A refusal, as it is sent; on one node it is an `Err`.
    Refused(Json<Refusal>),
}

/// A message on its way to a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewPost {
    /// The client's key.
    pub key: MessageKey,
    /// The text, not yet judged.
    pub text: String,
    /// The message it answers.
    pub reply_to: Option<Seq>,
    /// Ids of files.
    pub files: Vec<String>,
    /// Whether the client says that it sent this before.
    pub retry: bool,
}

/// A thread on its way to the room of its message. Sent as the JSON of its room, which earlier releases can read.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct NewThread {
    /// Its facts.
    #[serde(flatten)]
    pub room: facts::Room,
    /// Whether its name was taken from the message, which may be edited before the thread arrives.
    #[serde(default)]
    pub is_untitled: bool,
}

impl AsJson for Box<NewThread> {
    fn into_json(self) -> Bytes {
        Bytes::from(serde_json::to_vec(&self).expect("facts have string keys and no failing parts"))
    }

    fn from_json(json: &[u8]) -> Option<Self> {
        serde_json::from_slice(json).ok()
    }
}

/// A change of one message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    /// Another text.
    Edit(String),
    /// Delete it.
    Delete(Option<String>),
    /// React.
    React(Emoji),
    /// Take a reaction back.
    Unreact(Emoji),
    /// Pin it.
    Pin,
    /// Unpin it.
    Unpin,
}

/// An event that somebody else has judged.
#[derive(Debug, Clone)]
pub struct Record {
    /// Who did it.
    pub by: UserId,
    /// What happened.
    pub body: EventBody,
    /// In a community's log: refuse as `busy` when a room of the community was changed after this seq. 0 never refuses.
    pub as_of: Seq,
}

/// An event of an archive, with the time it had there.
#[derive(Debug, Clone, PartialEq)]
pub struct ImportedEvent {
    /// Who did it.
    pub by: UserId,
    /// When.
    pub ts: Timestamp,
    /// A key, so that importing twice stores once.
    pub key: Option<MessageKey>,
    /// What happened.
    pub body: EventBody,
}

type Build = dyn Fn(Seq) -> (Vec<ImportedEvent>, Vec<Effect>) + Send + Sync;

/// Makes the events of an archive, and the facts that go with them, from the seq that the first will have.
#[derive(Clone)]
pub struct ImportBuilder(Arc<Build>);

impl fmt::Debug for ImportBuilder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ImportBuilder")
    }
}

impl ImportBuilder {
    pub(crate) fn new(build: impl Fn(Seq) -> (Vec<ImportedEvent>, Vec<Effect>) + Send + Sync + 'static) -> Self {
        Self(Arc::new(build))
    }

    pub(crate) fn build(&self, first: Seq) -> (Vec<ImportedEvent>, Vec<Effect>) {
        (self.0)(first)
    }
}

impl RoomRequest {
    /// An archive whose first event is to have the seq `first`.
    pub(crate) fn import(first: Seq, (events, effects): (Vec<ImportedEvent>, Vec<Effect>)) -> Self {
        Self::Import { first, events: events.into_iter().map(Json::Value).collect(), effects: Json::Value(effects) }
    }

    /// Asks which seq comes next.
    pub(crate) fn next_seq() -> Self {
        Self::import(Seq(0), (Vec::new(), Vec::new()))
    }

    /// Whose rights in the room it needs.
    pub(crate) const fn author(&self) -> Option<UserId> {
        match self {
            Self::Post { caller, .. } | Self::Change { caller, .. } => Some(caller.user),
            Self::Thread { by, .. } => Some(*by),
            Self::Record { .. } | Self::Import { .. } | Self::ImportNext(_) => None,
        }
    }

    /// Whether asking again does no harm when the first time may have been carried out.
    pub(crate) const fn may_repeat(&self) -> bool {
        matches!(self, Self::Post { .. })
    }

    /// The same in the form in which it is sent.
    pub(crate) fn encoded(self) -> Self {
        match self {
            Self::Thread { by, seq, thread } => Self::Thread { by, seq, thread: thread.encoded() },
            Self::Record { record, effects } => {
                Self::Record { record: record.encoded(), effects: effects.encoded() }
            }
            Self::Import { first, events, effects } => {
                let events = events.into_iter().map(Json::encoded).collect();
                Self::Import { first, events, effects: effects.encoded() }
            }
            plain @ (Self::Post { .. } | Self::Change { .. } | Self::ImportNext(_)) => plain,
        }
    }

    /// About how many bytes it takes when it is sent.
    pub(crate) fn bytes(&self) -> usize {
        let content = match self {
            Self::Post { post, .. } => {
                post.text.len() + post.files.iter().map(|file| file.len() + 8).sum::<usize>()
            }
            Self::Change { change: Change::Edit(text), .. } => text.len(),
            Self::Change { .. } => 64,
            Self::Thread { thread, .. } => thread.len(),
            Self::Record { record, effects } => record.len() + effects.len(),
            Self::Import { events, effects, .. } => {
                events.iter().map(|event| event.len() + 8).sum::<usize>() + effects.len()
            }
            Self::ImportNext(_) => 0,
        };
        content + 128
    }
}

impl RoomReply {
    /// The reply as it is sent.
    pub(crate) fn to_send(reply: Result<Self, Refusal>) -> Self {
        reply.unwrap_or_else(|refusal| Self::Refused(Json::Value(refusal)))
    }

    /// The reply as it was before it was sent.
    pub(crate) fn received(self) -> Result<Self, Refusal> {
        match self {
            Self::Refused(refusal) => Err(refusal.open().unwrap_or_else(|unreadable| unreadable)),
            reply => Ok(reply),
        }
    }

    /// The reply to a post.
    ///
    /// # Errors
    /// `unavailable` for a reply to something else, which no node of this release gives; so the others below.
    pub fn sent(self) -> Result<Sent, Refusal> {
        if let Self::Sent { seq, ts, repeat } = self { Ok(Sent { seq, ts, repeat }) } else { Err(unavailable()) }
    }

    /// The answer to request `id` of a client.
    pub(crate) fn frame(self, id: u32) -> Frame {
        match self {
            Self::Sent { seq, ts, repeat } => Frame::ok(id, &Sent { seq, ts, repeat }),
            Self::Changed(_) => self
                .changed()
                .map_or_else(|refusal| Frame::refused(id, &refusal), |changed| Frame::ok(id, &changed)),
            Self::Thread { room, created } => Frame::ok(id, &Thread { room, created }),
            Self::Seq(seq) => Frame::ok(id, &seq),
            Self::Refused(refusal) => Frame::refused(id, &refusal.open().unwrap_or_else(|unreadable| unreadable)),
        }
    }

    /// The reply to a change.
    pub(crate) fn changed(self) -> Result<Changed, Refusal> {
        match self {
            Self::Changed(Some(event_seq)) => Ok(Changed::Event { event_seq }),
            Self::Changed(None) => Ok(Changed::Repeat { repeat: true }),
            _ => Err(unavailable()),
        }
    }

    /// The reply to a thread.
    pub(crate) fn thread(self) -> Result<Thread, Refusal> {
        if let Self::Thread { room, created } = self { Ok(Thread { room, created }) } else { Err(unavailable()) }
    }

    /// The reply to a record or an archive.
    pub(crate) fn seq(self) -> Result<Seq, Refusal> {
        if let Self::Seq(seq) = self { Ok(seq) } else { Err(unavailable()) }
    }
}

/// Sent as an event whose seq is that of `as_of`.
impl AsJson for Record {
    fn into_json(self) -> Bytes {
        let Self { by, body, as_of } = self;
        Event { room: RoomId::from_raw(0), seq: as_of, ts: Timestamp(0), by, key: None, body }.encode()
    }

    fn from_json(json: &[u8]) -> Option<Self> {
        Event::decode(json).ok().map(|Event { seq: as_of, by, body, .. }| Self { by, body, as_of })
    }
}

/// Sent as an event without a seq.
impl AsJson for ImportedEvent {
    fn into_json(self) -> Bytes {
        let Self { by, ts, key, body } = self;
        Event { room: RoomId::from_raw(0), seq: Seq(0), ts, by, key, body }.encode()
    }

    fn from_json(json: &[u8]) -> Option<Self> {
        Event::decode(json).ok().map(|Event { ts, by, key, body, .. }| Self { by, ts, key, body })
    }
}
