//! A room's requests and replies, which are the same whether this node or another orders the room.
//!
//! # Invariants
//!
//! * These types are sent between nodes: variants and fields keep their order, and new ones go at the end.
//! * A post that is resent with the same key is stored once. No other request [may be
//!   retried](RoomRequest::may_repeat) when its outcome is unknown.

use std::{fmt, sync::Arc};

use bytes::Bytes;
use hubbub_protocol::{
    attachment::Attachment,
    audit::AuditEntry,
    emoji::Emoji,
    error::Refusal,
    event::{Event, EventBody, Forwarded, MovedMessage},
    frame::Frame,
    ids::{MessageKey, RoomId, Seq, UserId},
    poll::NewPoll,
    rest::{Changed, Sent, Thread},
    time::Timestamp,
};
use hubbub_storage::{Effect, jobs::Job, metadata};
use serde::{Deserialize, Serialize};

use super::{
    json::{AsJson, Json},
    moving::{Fingerprint, MessageCopy},
};
use crate::{answer::unavailable, caller::Caller};

/// A request to a room. The reply is sent once the change is on disk.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum RoomRequest {
    /// Send a message.
    Post { caller: Caller, post: NewPost },
    /// Change a message.
    Change { caller: Caller, seq: Seq, change: Change },
    /// Start a thread from a message, or return the existing one.
    Thread { by: UserId, seq: Seq, thread: Json<Box<NewThread>> },
    /// Store an event that was validated elsewhere, with its metadata.
    Record { record: Json<Record>, effects: Json<Vec<Effect>> },
    /// Store archive events starting at seq `first`, or refuse with `busy`. With no events, only return the next
    /// seq.
    Import { first: Seq, events: Vec<Json<ImportedEvent>>, effects: Json<Vec<Effect>> },
    /// The wire form of a post with [`PostExtras`], which are given as JSON.
    PostWith { caller: Caller, post: NewPost, extras: String },
    /// Store the copy of a moved message, once for each author and key.
    MoveIn { author: UserId, key: MessageKey, copy: Json<Box<MessageCopy>> },
    /// Delete a message in favour of its copy. Does nothing if it has changed since it was copied.
    MoveOut { by: UserId, seq: Seq, to: MovedMessage, copied: Fingerprint },
    /// Store archive events that are built from the first event's seq. Sent as `Import` once that seq is known.
    #[serde(skip)]
    ImportNext(ImportBuilder),
}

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
    /// A refusal in wire form; within a node it is an `Err`.
    Refused(Json<Refusal>),
}

/// A message on its way to a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewPost {
    /// The client's key.
    pub key: MessageKey,
    /// The text, not yet validated.
    pub text: String,
    /// The message it replies to.
    pub reply_to: Option<Seq>,
    /// Ids of files.
    pub files: Vec<String>,
    /// Whether the client says that it sent this before.
    pub retry: bool,
    /// Rarely used fields. Between nodes they travel in [`RoomRequest::PostWith`].
    #[serde(skip)]
    pub extras: Option<Box<PostExtras>>,
}

impl NewPost {
    /// The files that were found for it.
    #[must_use]
    pub fn attachments(&self) -> &[Attachment] {
        self.extras.as_ref().map_or(&[], |extras| &extras.files)
    }

    /// The same as the first message of a post in a forum.
    pub(super) fn headed(mut self, heading: Heading) -> Self {
        self.extras.get_or_insert_default().heading = Some(heading);
        self
    }

    /// A post that is only a text.
    #[must_use]
    pub const fn of(key: MessageKey, text: String) -> Self {
        Self { key, text, reply_to: None, files: Vec::new(), retry: false, extras: None }
    }
}

/// The rare parts of a post. They are sent between nodes as JSON, so a new field needs only a default.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct PostExtras {
    /// A poll, not yet validated.
    pub poll: Option<NewPoll>,
    /// The message whose text the post repeats.
    pub forwarded: Option<Forwarded>,
    /// Whether a copy is to appear in the thread's parent room.
    pub also_to_room: bool,
    /// The post's files, as the sender's node found them.
    pub files: Vec<Attachment>,
    /// Why the files cannot be sent. The room decides, since a retry of a stored message succeeds anyway.
    pub files_refused: Option<Refusal>,
    /// Set if the message starts a post in a forum.
    pub heading: Option<Heading>,
}

/// The title and tags of a post in a forum. Without a title it is named after its message.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Heading {
    pub title: Option<String>,
    pub tags: Vec<String>,
}

impl PostExtras {
    /// These extras, unless there are none.
    #[must_use]
    pub fn if_any(self) -> Option<Box<Self>> {
        (self != Self::default()).then(|| Box::new(self))
    }
}

/// A thread on its way to the room of its message. Sent as the JSON of its room, which earlier releases can read.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct NewThread {
    /// Its metadata.
    #[serde(flatten)]
    pub room: metadata::Room,
    /// Whether its name was taken from the message, which may be edited before the thread arrives.
    #[serde(default)]
    pub is_untitled: bool,
    /// The message's earlier thread, which has been deleted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaces: Option<hubbub_protocol::ids::RoomId>,
}

impl AsJson for Box<NewThread> {
    fn into_json(self) -> Bytes {
        Bytes::from(serde_json::to_vec(&self).expect("metadata always serialises to JSON"))
    }

    fn from_json(json: &[u8]) -> Option<Self> {
        serde_json::from_slice(json).ok()
    }
}

/// A change of one message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    /// Replace the text.
    Edit(String),
    /// Delete it.
    Delete(Option<String>),
    React(Emoji),
    /// Remove a reaction.
    Unreact(Emoji),
    Pin,
    Unpin,
    /// Choose these answers of its poll.
    Vote(Vec<u32>),
    /// Close its poll.
    ClosePoll,
}

/// An event that was validated elsewhere.
#[derive(Debug, Clone)]
pub struct Record {
    pub by: UserId,
    pub body: EventBody,
    /// In a community's log: refuse as `busy` if rooms or permissions changed after this seq. 0 never refuses.
    pub as_of: Seq,
    /// In a community's log: the entry for its audit log. It is not among the effects, so that an owner of an
    /// earlier release ignores it instead of refusing the record.
    pub audit: Option<Box<AuditEntry>>,
    /// The job that the event causes. For the same reason it is not among the effects.
    pub job: Option<Box<Job>>,
}

/// An event from an archive, with its original timestamp.
#[derive(Debug, Clone, PartialEq)]
pub struct ImportedEvent {
    pub by: UserId,
    pub ts: Timestamp,
    /// A key, so that importing twice stores once.
    pub key: Option<MessageKey>,
    pub body: EventBody,
}

type Build = dyn Fn(Seq) -> (Vec<ImportedEvent>, Vec<Effect>) + Send + Sync;

/// Builds an archive's events and their metadata, given the first event's seq.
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

    /// The user whose room permissions the request needs.
    pub(crate) const fn author(&self) -> Option<UserId> {
        match self {
            Self::Post { caller, .. } | Self::PostWith { caller, .. } | Self::Change { caller, .. } => {
                Some(caller.user)
            }
            Self::Thread { by, .. } => Some(*by),
            Self::Record { .. } | Self::Import { .. } | Self::ImportNext(_) => None,
            Self::MoveIn { .. } | Self::MoveOut { .. } => None,
        }
    }

    /// Whether a retry is safe even if the first attempt was executed.
    pub(crate) const fn may_repeat(&self) -> bool {
        matches!(self, Self::Post { .. } | Self::PostWith { .. })
    }

    /// Converts the request to wire form.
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
            Self::Post { caller, mut post } => match post.extras.take() {
                Some(extras) => Self::PostWith { caller, post, extras: serde_json::json!(extras).to_string() },
                None => Self::Post { caller, post },
            },
            Self::MoveIn { author, key, copy } => Self::MoveIn { author, key, copy: copy.encoded() },
            plain @ (Self::PostWith { .. } | Self::MoveOut { .. } | Self::Change { .. } | Self::ImportNext(_)) => {
                plain
            }
        }
    }

    /// Converts a post back from wire form. One with unreadable extras stays as it is, and the room refuses it.
    pub(crate) fn decoded(self) -> Self {
        let Self::PostWith { caller, post, extras } = self else { return self };
        match serde_json::from_str(&extras) {
            Ok(extras) => Self::Post { caller, post: NewPost { extras: Some(extras), ..post } },
            Err(_) => Self::PostWith { caller, post, extras },
        }
    }

    /// Approximate size on the wire, in bytes.
    pub(crate) fn bytes(&self) -> usize {
        let content = match self {
            Self::Post { post, .. } => {
                post.text.len() + post.files.iter().map(|file| file.len() + 8).sum::<usize>()
            }
            Self::PostWith { post, extras, .. } => post.text.len() + extras.len(),
            Self::Change { change: Change::Edit(text), .. } => text.len(),
            Self::Change { .. } | Self::MoveOut { .. } => 64,
            Self::MoveIn { copy, .. } => copy.len(),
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
    /// Converts a reply to wire form.
    pub(crate) fn to_send(reply: Result<Self, Refusal>) -> Self {
        reply.unwrap_or_else(|refusal| Self::Refused(Json::Value(refusal)))
    }

    /// Converts a reply back from wire form.
    pub(crate) fn received(self) -> Result<Self, Refusal> {
        match self {
            Self::Refused(refusal) => Err(refusal.open().unwrap_or_else(|unreadable| unreadable)),
            reply => Ok(reply),
        }
    }

    /// The reply to a post.
    ///
    /// # Errors
    /// `unavailable` for any other kind of reply, which no node of this release sends. The same applies to the
    /// methods below.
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

/// Sent as an event whose seq is that of `as_of`, with `audit` and `job` as further fields.
impl AsJson for Record {
    fn into_json(self) -> Bytes {
        let Self { by, body, as_of, audit, job } = self;
        let event = Event { room: RoomId::from_raw(0), seq: as_of, ts: Timestamp(0), by, key: None, body }.encode();
        let audit = audit.map(|audit| format!(r#","audit":{}"#, serde_json::json!(audit))).unwrap_or_default();
        let job = job.map(|job| format!(r#","job":{}"#, serde_json::json!(job))).unwrap_or_default();
        Bytes::from([event.strip_suffix(b"}").unwrap_or(&event), audit.as_bytes(), job.as_bytes(), b"}"].concat())
    }

    fn from_json(json: &[u8]) -> Option<Self> {
        #[derive(Deserialize)]
        struct Further {
            audit: Option<Box<AuditEntry>>,
            job: Option<Box<Job>>,
        }
        let Further { audit, job } = serde_json::from_slice(json).ok()?;
        Event::decode(json).ok().map(|Event { seq: as_of, by, body, .. }| Self { by, body, as_of, audit, job })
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
