//! The format of an archive's lines.
//!
//! # Invariants
//!
//! * Lines written by [`Entry::write`] round-trip in both directions: keys are in the order of the fields below,
//!   with no whitespace between them and no unnecessary escapes.
//! * Equivalent forms written by other programs are accepted too ([`lenient`], [`timestamps`]).

mod extras;
mod files;
mod lenient;
mod policy;
mod settings;
mod timestamps;

use std::borrow::Cow;

use hubbub_protocol::{names, room::RoomKind, text::Mentions};
use serde::{Deserialize, Serialize};

pub(crate) use self::files::PIECE_BYTES;
pub use self::{
    extras::{LineForward, LinePoll, LineVote},
    files::{ContentLine, LineFile},
    policy::{EVERYONE, LineNote, LineOverwrite, LineSubject, PolicyLine},
    settings::{CommunityLine, EmojiLine, PersonLine, RoomLine},
};

/// Maximum line length in bytes; the longest line in any known archive is 11 KB.
pub const LINE_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Maximum reactions per archived message, so that a message and its related events fit in one commit.
pub const REACTIONS_MAX: usize = 10_000;
/// How many characters of an unreadable line are quoted.
const SHOWN_CHARS_MAX: usize = 40;

/// A message.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Line {
    /// Its id, unique in the community.
    #[serde(deserialize_with = "lenient::text")]
    pub id: String,
    /// Name of its room.
    #[serde(deserialize_with = "lenient::text")]
    pub room: String,
    /// Name of its author.
    #[serde(deserialize_with = "lenient::text")]
    pub user: String,
    /// When, RFC 3339 in UTC, with as many digits as are known.
    #[serde(deserialize_with = "lenient::text")]
    pub ts: String,
    /// The text, Markdown-ish.
    #[serde(deserialize_with = "lenient::text")]
    pub text: String,
    /// Id of the message it replies to.
    #[serde(default, deserialize_with = "lenient::optional_text", skip_serializing_if = "Option::is_none")]
    pub reply_to: Option<String>,
    /// Id of its thread.
    #[serde(default, deserialize_with = "lenient::optional_text", skip_serializing_if = "Option::is_none")]
    pub thread: Option<String>,
    /// Reactions in order.
    #[serde(default, deserialize_with = "lenient::null_as_default", skip_serializing_if = "Vec::is_empty")]
    pub reactions: Vec<Reaction>,
    /// `join`, `system`, `action` or `deleted`; none for a plain message.
    #[serde(default, deserialize_with = "lenient::optional_text", skip_serializing_if = "Option::is_none")]
    pub kind: Option<String>,
    /// Whether a bot wrote it.
    #[serde(default, deserialize_with = "lenient::null_as_default", skip_serializing_if = "std::ops::Not::not")]
    pub bot: bool,
    /// Whether it was edited.
    #[serde(default, deserialize_with = "lenient::null_as_default", skip_serializing_if = "std::ops::Not::not")]
    pub edited: bool,
    /// Whether it is pinned.
    #[serde(default, deserialize_with = "lenient::null_as_default", skip_serializing_if = "std::ops::Not::not")]
    pub pinned: bool,
    /// Its files, whose content comes earlier in the archive.
    #[serde(default, deserialize_with = "lenient::null_as_default", skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<LineFile>,
    /// The people (`@ana`) and rooms (`#general`) that the text mentions, as `<@ana>` and `<#general>`.
    #[serde(default, deserialize_with = "lenient::null_as_default", skip_serializing_if = "Vec::is_empty")]
    pub mentions: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub poll: Option<Box<LinePoll>>,
    /// Whose text it forwards.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forwarded: Option<Box<LineForward>>,
}

/// A reaction by one user, or by a number of anonymous users.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Reaction {
    /// A shortcode without colons, or the emoji itself.
    pub emoji: String,
    /// The user's name.
    #[serde(default, deserialize_with = "lenient::optional_text", skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// The number of anonymous users.
    #[serde(default, deserialize_with = "lenient::count", skip_serializing_if = "Option::is_none")]
    pub count: Option<u32>,
}

/// The title of a thread.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Title {
    /// Id of the thread.
    #[serde(deserialize_with = "lenient::text")]
    pub thread: String,
    /// Name of its room.
    #[serde(deserialize_with = "lenient::text")]
    pub room: String,
    #[serde(deserialize_with = "lenient::text")]
    pub title: String,
}

/// Any kind of line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Entry {
    Message(Box<Line>),
    /// A thread's title.
    Title(Title),
    /// A room's settings.
    Room(Box<RoomLine>),
    /// A piece of a file.
    Content(ContentLine),
    /// A person's details.
    Person(Box<PersonLine>),
    /// A custom emoji.
    Emoji(Box<EmojiLine>),
    /// The community's details.
    Community(Box<CommunityLine>),
    /// A role or rule.
    Policy(Box<PolicyLine>),
}

/// Why a line was refused.
#[derive(Debug, thiserror::Error)]
pub enum LineError {
    /// JSON, but without the expected fields.
    #[error("not a line of an archive: {0}")]
    Json(String),
    /// Something else.
    #[error("not a line of an archive: it begins with `{0}`, and each line is an object of JSON such as {EXAMPLE}")]
    Other(String),
    /// A time that cannot be read.
    #[error("`ts` is `{0}`: write it as 2015-06-06T10:00:00Z")]
    Time(String),
    /// A required field is empty.
    #[error("`{0}` is empty")]
    Empty(&'static str),
    /// A room name that has only invisible characters.
    #[error("`room` has only characters that nobody can see: give it a name")]
    Unseen,
    /// A reaction with neither a user nor a count, or with both.
    #[error("a reaction has either `user` or `count`")]
    Reaction,
    /// Too many reactions.
    #[error("more than {REACTIONS_MAX} reactions on one message")]
    Reactions,
    /// An invalid poll.
    #[error(
        "a `poll` has 2 to 10 `answers` and at most {REACTIONS_MAX} `votes`, each with the places of its answers in \
         ascending order, from 0"
    )]
    Poll,
    /// A room kind that is not valid in a community.
    #[error("`kind` of a room is `announcement`, `forum`, `dm` or `group`, or left out")]
    RoomKind,
    /// Too long.
    #[error("longer than {LINE_BYTES_MAX} bytes")]
    Long,
}

/// A line as we write it.
const EXAMPLE: &str = r#"{"id":"1","room":"general","user":"ada","ts":"2015-06-06T10:00:00Z","text":"hi"}"#;

impl From<serde_json::Error> for LineError {
    fn from(error: serde_json::Error) -> Self {
        // The caller adds the line number, and nearly every object is on a single line.
        let text = error.to_string();
        let at = format!(" at line {} column {}", error.line(), error.column());
        Self::Json(match text.strip_suffix(&at) {
            Some(text) if error.line() == 1 => format!("{text}, at column {}", error.column()),
            _ => text,
        })
    }
}

/// Fields that tell which kind of line an object was meant to be.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Fields {
    title: Option<serde::de::IgnoredAny>,
    id: Option<serde::de::IgnoredAny>,
    text: Option<serde::de::IgnoredAny>,
    room: Option<serde::de::IgnoredAny>,
    sha256: Option<serde::de::IgnoredAny>,
    person: Option<serde::de::IgnoredAny>,
    emoji: Option<serde::de::IgnoredAny>,
    description: Option<serde::de::IgnoredAny>,
    setting: Option<serde::de::IgnoredAny>,
}

impl Line {
    /// Names of its author, of those who reacted or voted, and of a forwarded text's author; may contain duplicates.
    pub fn people(&self) -> impl Iterator<Item = &str> {
        let reacted = self.reactions.iter().filter_map(|reaction| reaction.user.as_deref());
        let others = self.votes().iter().map(|vote| &vote.user).chain(self.forwarded.iter().map(|from| &from.user));
        std::iter::once(self.user.as_str()).chain(reacted).chain(others.map(String::as_str))
    }

    /// The mentioned users, once the import has resolved their names. Imported history notifies nobody, so
    /// `@everyone` is ignored.
    #[must_use]
    pub fn mentioned(&self) -> Mentions {
        let users = if self.mentions.is_empty() { Vec::new() } else { Mentions::of(&self.text).users };
        Mentions { users, ..Mentions::default() }
    }

    /// Its time in a form that sorts as text, however many digits `ts` has.
    #[must_use]
    pub fn sortable_time(&self) -> String {
        let time = self.ts.trim_end_matches('Z');
        let (seconds, fraction) = time.split_once('.').unwrap_or((time, ""));
        format!("{seconds}.{fraction:0<9}")
    }

    /// The votes of its poll.
    #[must_use]
    pub fn votes(&self) -> &[LineVote] {
        self.poll.as_ref().map_or(&[], |poll| &poll.votes)
    }

    /// Its text, with its poll or its origin written out: a replay can neither date a poll nor forward in another's name.
    #[must_use]
    pub fn spelled_out(&self) -> Cow<'_, str> {
        let mut text = Cow::Borrowed(self.text.as_str());
        if let Some(LineForward { user, .. }) = self.forwarded.as_deref() {
            text = format!("Forwarded from `{}`:\n> {}", user.replace('`', "'"), text.replace('\n', "\n> ")).into();
        }
        if let Some(poll) = &self.poll {
            poll.spell_out(text.to_mut());
        }
        text
    }

    fn normalize_extras(&mut self) -> Result<(), LineError> {
        if self.is_deleted() {
            (self.poll, self.forwarded) = (None, None);
        }
        if let Some(from) = &mut self.forwarded {
            from.ts =
                timestamps::canonical(&from.ts).ok_or_else(|| LineError::Time(std::mem::take(&mut from.ts)))?;
        }
        let is_valid = self.votes().len() <= REACTIONS_MAX && self.poll.as_ref().is_none_or(|poll| poll.is_valid());
        if is_valid { Ok(()) } else { Err(LineError::Poll) }
    }

    /// Whether it represents a deleted message.
    #[must_use]
    pub fn is_deleted(&self) -> bool {
        self.kind.as_deref() == Some("deleted")
    }
}

impl Entry {
    /// Parses a line without its terminator.
    ///
    /// # Errors
    /// The reason why the line is invalid.
    pub fn read(bytes: &[u8]) -> Result<Self, LineError> {
        let mut entry = match serde_json::from_slice::<Line>(bytes) {
            Ok(line) => Self::Message(Box::new(line)),
            Err(error) => match lenient::without_trailing_commas(bytes) {
                Some(bytes) => return Self::read(&bytes),
                None => Self::read_other(bytes, error)?,
            },
        };
        entry.normalize()?;
        Ok(entry)
    }

    /// Parses a line that is not a message; `error` is why it failed to parse as one.
    fn read_other(bytes: &[u8], error: serde_json::Error) -> Result<Self, LineError> {
        if !bytes.starts_with(b"{") {
            let begins: String = String::from_utf8_lossy(bytes).chars().take(SHOWN_CHARS_MAX).collect();
            return Err(LineError::Other(begins.trim_end().to_owned()));
        }
        // Report invalid JSON first, since it explains any other error.
        let fields: Fields = serde_json::from_slice(bytes)?;
        if fields.setting.is_some() && fields.id.is_none() {
            return Ok(Self::Policy(serde_json::from_slice(bytes)?));
        }
        if fields.sha256.is_some() {
            return Ok(Self::Content(serde_json::from_slice(bytes)?));
        }
        if fields.title.is_some() && fields.text.is_none() {
            return Ok(Self::Title(serde_json::from_slice(bytes)?));
        }
        if fields.room.is_some() && fields.id.is_none() && fields.text.is_none() {
            return Ok(Self::Room(serde_json::from_slice(bytes)?));
        }
        match fields {
            Fields { text: Some(_), .. } => Err(error.into()),
            Fields { person: Some(_), .. } => Ok(Self::Person(serde_json::from_slice(bytes)?)),
            Fields { emoji: Some(_), .. } => Ok(Self::Emoji(serde_json::from_slice(bytes)?)),
            Fields { description: Some(_), .. } => Ok(Self::Community(serde_json::from_slice(bytes)?)),
            _ => Err(error.into()),
        }
    }

    /// Converts the line to the form that is written, and validates it.
    pub(crate) fn normalize(&mut self) -> Result<(), LineError> {
        let line = match self {
            Self::Message(line) => line,
            Self::Content(_) | Self::Emoji(_) | Self::Community(_) | Self::Policy(_) => return Ok(()),
            Self::Person(person) => return require_text("person", &person.person),
            Self::Title(title) => {
                require_text("thread", &title.thread)?;
                return normalize_room(&mut title.room);
            }
            Self::Room(room) => {
                if matches!(room.kind, Some(RoomKind::Thread | RoomKind::Community)) {
                    return Err(LineError::RoomKind);
                }
                room.private |= room.is_conversation();
                return normalize_room(&mut room.room);
            }
        };
        require_text("id", &line.id)?;
        normalize_room(&mut line.room)?;
        line.ts = timestamps::canonical(&line.ts).ok_or_else(|| LineError::Time(std::mem::take(&mut line.ts)))?;
        // Some programs keep the text of deleted messages. Whitespace-only text is kept, so that the line's bytes
        // are preserved.
        if line.is_deleted() && !line.text.trim().is_empty() {
            line.text.clear();
        }
        if line.reactions.iter().any(|reaction| reaction.user.is_some() == reaction.count.is_some()) {
            return Err(LineError::Reaction);
        }
        if line.reactions.len() > REACTIONS_MAX {
            return Err(LineError::Reactions);
        }
        line.normalize_extras()?;
        line.thread.as_deref().map_or(Ok(()), |thread| require_text("thread", thread))
    }

    /// Appends the line and its terminator to `out`.
    pub fn write(&self, out: &mut Vec<u8>) {
        let written = match self {
            Self::Message(line) => serde_json::to_writer(&mut *out, line),
            Self::Title(title) => serde_json::to_writer(&mut *out, title),
            Self::Room(room) => serde_json::to_writer(&mut *out, room),
            Self::Content(content) => serde_json::to_writer(&mut *out, content),
            Self::Person(person) => serde_json::to_writer(&mut *out, person),
            Self::Emoji(emoji) => serde_json::to_writer(&mut *out, emoji),
            Self::Community(community) => serde_json::to_writer(&mut *out, community),
            Self::Policy(setting) => serde_json::to_writer(&mut *out, setting),
        };
        written.expect("strings and numbers can always be written to memory");
        out.push(b'\n');
    }
}

fn require_text(field: &'static str, value: &str) -> Result<(), LineError> {
    if value.is_empty() { Err(LineError::Empty(field)) } else { Ok(()) }
}

/// A room's name on one line: older releases allowed multi-line names.
#[must_use]
pub fn one_line(room: &str) -> Cow<'_, str> {
    if room.contains(['\n', '\r']) { room.replace(['\n', '\r'], " ").into() } else { room.into() }
}

fn normalize_room(room: &mut String) -> Result<(), LineError> {
    if let Cow::Owned(name) = one_line(room) {
        *room = name;
    }
    require_text("room", room)?;
    if names::shows_nothing(room) { Err(LineError::Unseen) } else { Ok(()) }
}

#[cfg(test)]
mod tests;
