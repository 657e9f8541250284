//! A message's text as a tree of plain values, read as the web client reads it (`web/src/parts/markdown`): the rules are in
//! `docs/markdown.md`. `protocol/tests/markdown.json` has texts with their trees, which both readers pass.
//!
//! # Invariants
//!
//! * No text is an error, and none panics.
//! * Reading takes a time that grows with the text and no faster, whatever it holds.
//! * An address in a tree begins with `http:`, `https:` or `mailto:`.

mod blocks;
mod emphasis;
mod escapes;
mod inline;
mod letters;
mod lines;
mod links;
mod plain;
mod spans;

use crate::ids::{RoomId, UserId};

pub use self::{
    emphasis::Mark,
    plain::{Named, SPOILER, emoji_named, named_in, plain_text, plain_text_of},
};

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

/// Reads a text.
#[must_use]
pub fn parse(text: &str) -> Vec<Block> {
    let lines: Vec<&str> = text.split('\n').map(|line| line.strip_suffix('\r').unwrap_or(line)).collect();
    blocks::read(&lines, 0)
}

/// Calls `see` with every node of the blocks, in reading order.
pub fn visit(blocks: &[Block], see: &mut impl FnMut(&Inline)) {
    fn words(children: &[Inline], see: &mut impl FnMut(&Inline)) {
        for child in children {
            see(child);
            if let Inline::Marked(_, inner) | Inline::Link { children: inner, .. } = child {
                words(inner, see);
            }
        }
    }
    for block in blocks {
        match block {
            Block::Paragraph(children) | Block::Heading { children, .. } => words(children, see),
            Block::Quote(inner) => visit(inner, see),
            Block::List { items, .. } => items.iter().for_each(|item| visit(&item.blocks, see)),
            Block::Table { rows, .. } => rows.iter().flatten().for_each(|cell| words(cell, see)),
            Block::Code { .. } | Block::Rule => {}
        }
    }
}
