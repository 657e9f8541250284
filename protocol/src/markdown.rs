//! Parses a message's text into a tree of plain values, as the web client does (`web/src/parts/markdown`). The
//! rules are in `docs/markdown.md`. Both parsers are tested against the texts and trees in
//! `protocol/tests/markdown.json`.
//!
//! # Invariants
//!
//! * Parsing never fails or panics.
//! * Parsing takes linear time on any input.
//! * Every URL in a tree begins with `http:`, `https:` or `mailto:`.

mod blocks;
mod emphasis;
mod escapes;
mod inline;
mod letters;
mod lines;
mod links;
mod plain;
mod spans;
mod tree;

pub use self::tree::{Align, Block, Inline, Item};
pub use self::{
    emphasis::Mark,
    plain::{Named, SPOILER, emoji_named, named_in, plain_text, plain_text_of},
};

/// Parses a text.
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
