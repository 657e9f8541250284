//! The searchable form of a message: its tokens and filterable fields.

use std::collections::HashSet;

use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    message::MessageState,
    time::Timestamp,
};

use crate::{
    analysis::{Token, tokens},
    query::Attribute,
};

/// Identifies a message.
pub(crate) type Key = (RoomId, Seq);

/// The position gap between text and title, so that no phrase spans both.
pub(crate) const TITLE_GAP: u32 = 100;

/// Kinds of imported messages that are not indexed, such as join notices.
const UNSEARCHED: [&str; 3] = ["join", "system", "deleted"];

/// A message's context, from room metadata.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Place {
    /// The room that governs access: the thread's parent room, or else the message's own.
    pub(crate) scope: RoomId,
    /// The title of the thread that it began.
    pub(crate) title: Option<String>,
}

/// A message that can be found.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Document {
    pub(crate) key: Key,
    /// The room that governs access to it.
    pub(crate) scope: RoomId,
    /// The thread that the message started, or else its own room.
    pub(crate) conversation: RoomId,
    /// Whether it began a thread that still exists, and so is found by the title.
    pub(crate) has_title: bool,
    /// When it was written: for an imported message, the time that its archive gives.
    pub(crate) ts: Timestamp,
    pub(crate) by: UserId,
    /// A bit for each [`Attribute`].
    pub(crate) attributes: u64,
    /// The raw ids of mentioned users, or [`EVERYONE`].
    pub(crate) mentions: Vec<u64>,
    /// The tokens of its text, then those of its title, which have no character range in the text.
    pub(crate) tokens: Vec<Token>,
}

/// Represents a mention of everyone. No account has the id 0.
pub(crate) const EVERYONE: u64 = 0;

impl Attribute {
    pub(crate) const ALL: [Self; 9] = [
        Self::Link,
        Self::Code,
        Self::Reaction,
        Self::Pinned,
        Self::Thread,
        Self::Reply,
        Self::File,
        Self::Image,
        Self::Video,
    ];

    pub(crate) const fn bit(self) -> u64 {
        1 << self as u64
    }

    fn is_of(self, message: &MessageState, place: &Place) -> bool {
        match self {
            Self::Link => has_link(&message.text),
            Self::Code => has_code(&message.text),
            Self::Reaction => !message.reactions.is_empty(),
            Self::Pinned => message.pinned,
            Self::Thread => message.thread.is_some() || place.scope != message.room,
            Self::Reply => message.reply_to.is_some(),
            Self::File => !message.files.is_empty(),
            Self::Image => message.files.iter().any(|file| file.media_type.starts_with("image/")),
            // Earlier releases gave voice messages the type of a video.
            Self::Video => {
                message.files.iter().any(|file| file.media_type.starts_with("video/") && file.voice.is_none())
            }
        }
    }
}

impl Document {
    /// The searchable form of a message; `None` if it is deleted or has no searchable content.
    pub(crate) fn of(message: &MessageState, place: &Place) -> Option<Self> {
        let kind = message.imported.as_ref().and_then(|from| from.kind.as_deref());
        let text = message.words();
        if message.deleted || text.is_empty() || kind.is_some_and(|kind| UNSEARCHED.contains(&kind)) {
            return None;
        }
        let has = Attribute::ALL.into_iter().filter(|attribute| attribute.is_of(message, place));
        let mut mentions: Vec<u64> = message.mentions.users.iter().map(|user| user.raw()).collect();
        mentions.extend(message.mentions.everyone.then_some(EVERYONE));
        Some(Self {
            key: (message.room, message.seq),
            scope: place.scope,
            conversation: message.thread.as_ref().map_or(message.room, |(room, _)| *room),
            has_title: place.title.is_some(),
            ts: message.written_at(),
            by: message.by,
            attributes: has.map(Attribute::bit).sum(),
            mentions,
            tokens: tokens_of(&text, place.title.as_deref()),
        })
    }
}

impl Document {
    /// How many words it has, as the index counts them.
    pub(crate) fn length(&self) -> u32 {
        let words = self.tokens.iter().filter(|token| !token.stem.is_empty()).count();
        u32::try_from(words).unwrap_or(u32::MAX)
    }
}

/// The tokens of a text, and of its title unless that only repeats the text.
pub(crate) fn tokens_of(text: &str, title: Option<&str>) -> Vec<Token> {
    let mut found = tokens(text);
    let title = title.filter(|title| !text.contains(title.trim_end_matches(['…', '.', ' '])));
    let begin = found.last().map_or(0, |last| last.position + TITLE_GAP);
    for token in title.map(tokens).unwrap_or_default() {
        found.push(Token { position: token.position + begin, at: 0..0, ..token });
    }
    found
}

/// Whether `text` contains a URL.
fn has_link(text: &str) -> bool {
    text.match_indices("://").any(|(at, sign)| {
        let scheme = text[..at].rsplit(|c: char| !c.is_ascii_alphanumeric()).next().unwrap_or_default();
        let is_web = ["http", "https"].iter().any(|web| scheme.eq_ignore_ascii_case(web));
        is_web && text[at + sign.len()..].starts_with(char::is_alphanumeric)
    })
}

/// Whether `text` contains a fenced code block, or inline code within one paragraph.
fn has_code(text: &str) -> bool {
    if !text.contains('`') && !text.contains("~~~") {
        return false;
    }
    let mut open = HashSet::new();
    text.lines().any(|line| {
        let line = line.trim();
        if line.is_empty() {
            open.clear();
        }
        let mut runs = line.split(|c| c != '`').map(str::len).filter(|length| *length > 0);
        line.starts_with("```") || line.starts_with("~~~") || runs.any(|run| !open.insert(run))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_and_code_are_detected() {
        for text in ["see https://example.org", "(HTTP://example.org/a)", "[here](https://example.org)"] {
            assert!(has_link(text), "{text}");
        }
        for text in ["https://", "a://b", "http is a protocol", "xhttps://example.org", ""] {
            assert!(!has_link(text), "{text}");
        }
        for text in ["run `ls`", "```\nls\n```", "so:\n~~~\nls", "``a ` b``", "`over\ntwo lines`"] {
            assert!(has_code(text), "{text}");
        }
        for text in ["a lone ` and no more", "` one\n\nparagraph, ` another", "~~struck~~", ""] {
            assert!(!has_code(text), "{text}");
        }
    }

    #[test]
    fn title_is_indexed_unless_it_repeats_the_text() {
        let words = |title| -> Vec<String> {
            tokens_of("How high are the tides?", title).into_iter().map(|token| token.word.into()).collect()
        };
        assert_eq!(words(None), ["how", "high", "are", "the", "tides"]);
        assert_eq!(words(Some("How high are…")), words(None));
        assert_eq!(words(Some("Moon"))[5..], ["moon"]);
        let moon = &tokens_of("How high?", Some("Moon"))[2];
        assert_eq!((moon.position, moon.at.clone()), (1 + TITLE_GAP, 0..0));
    }
}
