//! Truncates a parsed message. Truncating its source could cut off a spoiler's end marker and reveal it.

use hubbub_protocol::{
    ids::ID_CHARS,
    markdown::{Block, Inline, Mark, SPOILER},
};

/// Keeps about the first `bytes` of a message. A spoiler that does not fit is left out.
pub(super) fn shorten(blocks: &mut Vec<Block>, mut bytes: usize) {
    keep(blocks, &mut bytes, cut_block);
}

/// Keeps items while bytes are `left`. Each costs at least one byte, for its markup.
fn keep<T>(items: &mut Vec<T>, left: &mut usize, cut: fn(&mut T, &mut usize)) {
    items.retain_mut(|item| {
        let Some(rest) = left.checked_sub(1) else { return false };
        *left = rest;
        cut(item, left);
        true
    });
}

fn cut_block(block: &mut Block, left: &mut usize) {
    match block {
        Block::Paragraph(children) | Block::Heading { children, .. } => keep(children, left, cut_inline),
        Block::Code { text, .. } => cut_text(text, left),
        Block::Quote(inner) => keep(inner, left, cut_block),
        Block::List { items, .. } => keep(items, left, |item, left| keep(&mut item.blocks, left, cut_block)),
        Block::Table { rows, .. } => {
            keep(rows, left, |row, left| keep(row, left, |cell, left| keep(cell, left, cut_inline)));
        }
        Block::Rule => {}
    }
}

fn cut_inline(node: &mut Inline, left: &mut usize) {
    match node {
        Inline::Words(text) | Inline::Code(text) => cut_text(text, left),
        Inline::Marked(mark, inner) => {
            keep(inner, left, cut_inline);
            if *mark == Mark::Spoiler && *left == 0 {
                *node = Inline::Words(SPOILER.to_owned());
            }
        }
        Inline::Link { href, .. } if href.len() >= *left => {
            *left = 0;
            *node = Inline::Words("…".to_owned());
        }
        Inline::Link { href, children } => {
            *left -= href.len();
            keep(children, left, cut_inline);
        }
        Inline::User(_) | Inline::Role(_) | Inline::Room(_) | Inline::Everyone(_) | Inline::Emoji(_) => {
            *left = left.saturating_sub(ID_CHARS);
        }
    }
}

fn cut_text(text: &mut String, left: &mut usize) {
    let length = text.len();
    text.truncate(text.floor_char_boundary(*left));
    *left = left.saturating_sub(length);
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::markdown::{parse, plain_text_of};

    use super::*;

    #[test]
    fn only_long_messages_are_truncated() {
        let shortened = |text: &str| {
            let mut blocks = parse(text);
            shorten(&mut blocks, 100);
            blocks
        };
        let short = "**a** ||b||\n- [c](https://d.example)";
        assert_eq!(shortened(short), parse(short));
        for part in ["é", "*a* ", "- a\n", "---\n", "a|b\n-|-\n", "> a\n\n", "https://a.example/", "```\na\n"] {
            let blocks = shortened(&part.repeat(1_000));
            assert!(blocks.len() <= 100 && plain_text_of(&blocks, |_| None).len() <= 110, "{part:?}");
        }
    }
}
