//! A message as plain text, for places that cannot render formatting: titles, descriptions, the search index.

use super::{
    Mark, parse,
    tree::{Block, Inline},
};
use crate::ids::{RoomId, UserId};

/// The placeholder for a spoiler in plain text.
pub const SPOILER: &str = "(spoiler)";

/// A person or room that a text refers to by id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Named {
    /// `<@ID>`
    User(UserId),
    /// `<#ID>`
    Room(RoomId),
}

/// A message's visible text: no formatting, [`SPOILER`] for each spoiler, one line per block.
///
/// `name` gives the name of a person or room without its `@` or `#`; `None` is written as `@someone` or `#room`.
pub fn plain_text(text: &str, name: impl FnMut(Named) -> Option<String>) -> String {
    plain_text_of(&parse(text), name)
}

/// Like [`plain_text`], for a text that is already parsed.
pub fn plain_text_of(blocks: &[Block], name: impl FnMut(Named) -> Option<String>) -> String {
    let mut writer = Writer { text: String::new(), name };
    writer.blocks(blocks);
    writer.text.truncate(writer.text.trim_end().len());
    writer.text
}

/// The people and rooms that [`plain_text`] looks up, in order, so that their names can be fetched in advance.
#[must_use]
pub fn named_in(text: &str) -> Vec<Named> {
    let mut all = Vec::new();
    plain_text(text, |named| {
        all.push(named);
        None
    });
    all
}

/// The emoji that `:name:` stands for.
#[must_use]
pub fn emoji_named(name: &str) -> Option<&'static str> {
    emojis::get_by_shortcode(&name.to_ascii_lowercase()).map(emojis::Emoji::as_str)
}

struct Writer<F> {
    text: String,
    name: F,
}

impl<F: FnMut(Named) -> Option<String>> Writer<F> {
    fn blocks(&mut self, blocks: &[Block]) {
        for block in blocks {
            match block {
                Block::Paragraph(children) | Block::Heading { children, .. } => {
                    self.words(children);
                    self.text.push('\n');
                }
                Block::Code { text, .. } => self.text.extend([text, "\n"]),
                Block::Quote(inner) => self.blocks(inner),
                Block::List { items, .. } => items.iter().for_each(|item| self.blocks(&item.blocks)),
                Block::Table { rows, .. } => rows.iter().for_each(|row| self.row(row)),
                Block::Rule => {}
            }
        }
    }

    fn row(&mut self, cells: &[Vec<Inline>]) {
        for (column, cell) in cells.iter().enumerate() {
            self.text.push_str(if column > 0 { " " } else { "" });
            self.words(cell);
        }
        self.text.push('\n');
    }

    fn words(&mut self, children: &[Inline]) {
        for child in children {
            match child {
                Inline::Words(words) | Inline::Code(words) => self.text.push_str(words),
                Inline::Marked(Mark::Spoiler, _) => self.text.push_str(SPOILER),
                Inline::Marked(_, inner) | Inline::Link { children: inner, .. } => self.words(inner),
                Inline::User(id) => self.mention("@", Named::User(*id), "someone"),
                Inline::Role(_) => self.text.push_str("@role"),
                Inline::Room(id) => self.mention("#", Named::Room(*id), "room"),
                Inline::Everyone(word) => self.text.push_str(word),
                Inline::Emoji(name) => match emoji_named(name) {
                    Some(emoji) => self.text.push_str(emoji),
                    None => self.text.extend([":", name.as_str(), ":"]),
                },
            }
        }
    }

    fn mention(&mut self, sign: &str, named: Named, unknown: &str) {
        let name = (self.name)(named);
        self.text.extend([sign, name.as_deref().unwrap_or(unknown)]);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_text_resolves_names_and_strips_markup_and_spoilers() {
        let text =
            "# <@0000000000001> is **high** tide\n\n- ||at <@0000000000002>|| :wave: :shipit:\n- <#0000000000003>";
        let name = |named| matches!(named, Named::User(_)).then(|| "bob".to_owned());
        assert_eq!(plain_text(text, name), "@bob is high tide\n(spoiler) 👋 :shipit:\n#room");
        assert_eq!(named_in(text), [Named::User(UserId::from_raw(1)), Named::Room(RoomId::from_raw(3))]);
    }
}
