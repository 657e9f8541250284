//! The tree that a message's text is parsed into.

use super::emphasis::Mark;
use crate::ids::{RoomId, UserId};

/// An inline element of a text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Inline {
    /// Literal text; line breaks are kept.
    Words(String),
    /// Formatted text.
    Marked(Mark, Vec<Inline>),
    Code(String),
    Link {
        /// The target URL.
        href: String,
        /// The link text.
        children: Vec<Inline>,
    },
    /// A user mention.
    User(UserId),
    /// A role mention.
    Role(UserId),
    /// A reference to a room.
    Room(RoomId),
    /// `@everyone` or `@here`.
    Everyone(&'static str),
    /// `:wave:`; treated as text if no emoji has that name.
    Emoji(String),
}

/// How a column is aligned.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Align {
    /// At the start of the line, in reading direction.
    Start,
    /// In the middle.
    Center,
    /// At the end of the line, in reading direction.
    End,
}

/// One item of a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Item {
    /// Whether it is done, if it is a task.
    pub checked: Option<bool>,
    /// Its content.
    pub blocks: Vec<Block>,
}

/// A block-level element.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Block {
    Paragraph(Vec<Inline>),
    Heading {
        /// From 1 to 6.
        level: usize,
        /// Its text.
        children: Vec<Inline>,
    },
    /// A block of code.
    Code {
        /// Its language; empty if not given.
        language: String,
        /// The code.
        text: String,
    },
    /// A block quote.
    Quote(Vec<Block>),
    List {
        /// Its first number; none for a list with bullets.
        start: Option<u32>,
        items: Vec<Item>,
    },
    Table {
        /// The alignment of each column.
        align: Vec<Option<Align>>,
        /// Rows of cells, header first. A row may have more or fewer cells than the header.
        rows: Vec<Vec<Vec<Inline>>>,
    },
    /// A horizontal rule.
    Rule,
}
