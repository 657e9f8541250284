//! The tree that a message's text is parsed into.

use super::emphasis::Mark;
use crate::ids::{RoomId, UserId};

/// A run of words, and what stands in it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Inline {
    /// Words as they are written; a line break is kept.
    Words(String),
    /// Words that stand out.
    Marked(Mark, Vec<Inline>),
    /// Code.
    Code(String),
    /// A link.
    Link {
        /// Where it leads.
        href: String,
        /// What is shown.
        children: Vec<Inline>,
    },
    /// Somebody is mentioned.
    User(UserId),
    /// A role is mentioned.
    Role(UserId),
    /// A room is named.
    Room(RoomId),
    /// `@everyone` or `@here`.
    Everyone(&'static str),
    /// `:wave:`, if there is an emoji of that name; else these are words.
    Emoji(String),
}

/// How a column is aligned.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Align {
    /// Where reading begins.
    Start,
    /// In the middle.
    Center,
    /// Where reading ends.
    End,
}

/// One item of a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Item {
    /// Whether it is done, if it is a task.
    pub checked: Option<bool>,
    /// What it says.
    pub blocks: Vec<Block>,
}

/// What stands below each other.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Block {
    /// Words.
    Paragraph(Vec<Inline>),
    /// A heading.
    Heading {
        /// From 1 to 6.
        level: usize,
        /// Its words.
        children: Vec<Inline>,
    },
    /// A block of code.
    Code {
        /// The language that it names, or nothing.
        language: String,
        /// The code.
        text: String,
    },
    /// What somebody else said.
    Quote(Vec<Block>),
    /// A list.
    List {
        /// Its first number; none for a list with bullets.
        start: Option<u32>,
        /// Its items.
        items: Vec<Item>,
    },
    /// A table.
    Table {
        /// By column.
        align: Vec<Option<Align>>,
        /// Rows of cells, the head first. They may have more or fewer cells than it.
        rows: Vec<Vec<Vec<Inline>>>,
    },
    /// A line across.
    Rule,
}
