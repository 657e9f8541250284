//! Renders message text as HTML and as plain text.

use std::collections::HashMap;

use hubbub_protocol::{
    ids::{RoomId, UserId},
    markdown::{Align, Block, Inline, Mark, Named, SPOILER, emoji_named, plain_text_of},
};

use super::{
    html::Html,
    people::{Person, UNNAMED},
};

/// The names of the people and rooms on a page.
#[derive(Debug, Default)]
pub(super) struct Names {
    pub(super) people: HashMap<UserId, Person>,
    /// The names and paths of other published rooms.
    pub(super) rooms: HashMap<RoomId, (String, String)>,
}

impl Names {
    pub(super) fn of(&self, user: UserId) -> &str {
        self.people.get(&user).map_or(UNNAMED, |person| &person.name)
    }
}

/// Where a message is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Medium {
    /// On a page, where the message's first heading has this rank.
    Page { first_heading: usize },
    /// In a feed reader, which has no style to cover spoilers: they are left out.
    Feed,
}

/// The context for rendering a message's blocks.
struct Context<'a> {
    names: &'a Names,
    medium: Medium,
    /// The levels of the preceding headings, as the author wrote them.
    outline: Vec<usize>,
}

/// Writes the blocks of one message.
pub(super) fn write(html: &mut Html, blocks: &[Block], names: &Names, medium: Medium) {
    write_blocks(html, blocks, &mut Context { names, medium, outline: Vec::new() });
}

fn write_blocks(html: &mut Html, blocks: &[Block], context: &mut Context<'_>) {
    blocks.iter().for_each(|block| write_block(html, block, context));
}

/// The size follows the author's level, but the rank never skips one, so that the page's outline has no gaps.
fn write_heading(html: &mut Html, level: usize, children: &[Inline], context: &mut Context<'_>) {
    context.outline.retain(|above| *above < level);
    let first = match context.medium {
        Medium::Page { first_heading } => first_heading,
        Medium::Feed => 3,
    };
    let rank = (first + context.outline.len()).min(6) as u64;
    context.outline.push(level);
    html.markup("<h").number(rank).markup(" dir='auto' class='size").number(level as u64).markup("'>");
    write_words(html, children, context);
    html.markup("</h").number(rank).markup(">");
}

/// `dir='auto'` would pass over the text of lists and headings, which have their own.
fn begins_right_to_left(blocks: &[Block]) -> bool {
    let first = plain_text_of(blocks, |_| None).chars().find(|char| char.is_alphabetic());
    matches!(first, Some('\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fefc}'))
}

fn write_block(html: &mut Html, block: &Block, context: &mut Context<'_>) {
    match block {
        Block::Paragraph(children) => {
            html.markup("<p>");
            write_words(html, children, context);
            html.markup("</p>");
        }
        Block::Heading { level, children } => write_heading(html, *level, children, context),
        Block::Code { text, .. } => {
            html.markup("<pre dir='ltr' tabindex='0'><code>").text(text).markup("</code></pre>");
        }
        Block::Quote(inner) => {
            html.markup(if begins_right_to_left(inner) { "<blockquote dir='rtl'>" } else { "<blockquote>" });
            write_blocks(html, inner, context);
            html.markup("</blockquote>");
        }
        Block::List { start, items } => {
            match start {
                Some(start) => html.markup("<ol start='").number(u64::from(*start)).markup("'>"),
                None => html.markup("<ul>"),
            };
            for item in items {
                html.markup(match item.checked {
                    None => "<li dir='auto'>",
                    Some(true) => {
                        "<li dir='auto' class='task'><input type='checkbox' disabled checked aria-label='done'>"
                    }
                    Some(false) => {
                        "<li dir='auto' class='task'><input type='checkbox' disabled aria-label='to do'>"
                    }
                });
                write_blocks(html, &item.blocks, context);
                html.markup("</li>");
            }
            html.markup(if start.is_some() { "</ol>" } else { "</ul>" });
        }
        Block::Table { align, rows } => write_table(html, align, rows, context),
        Block::Rule => {
            html.markup("<hr>");
        }
    }
}

fn write_table(html: &mut Html, align: &[Option<Align>], rows: &[Vec<Vec<Inline>>], context: &Context<'_>) {
    html.markup("<div class='table' tabindex='0'><table>");
    for (number, row) in rows.iter().enumerate() {
        html.markup("<tr>");
        for (column, cell) in row.iter().enumerate() {
            html.markup(if number == 0 { "<th dir='auto'" } else { "<td dir='auto'" });
            html.markup(match align.get(column).copied().flatten() {
                Some(Align::Center) => " class='center'>",
                Some(Align::End) => " class='end'>",
                Some(Align::Start) | None => ">",
            });
            write_words(html, cell, context);
            html.markup(if number == 0 { "</th>" } else { "</td>" });
        }
        html.markup("</tr>");
    }
    html.markup("</table></div>");
}

fn write_words(html: &mut Html, children: &[Inline], context: &Context<'_>) {
    let names = context.names;
    for child in children {
        match child {
            Inline::Words(words) => {
                html.text(words);
            }
            Inline::Marked(Mark::Spoiler, _) if context.medium == Medium::Feed => {
                html.markup(SPOILER);
            }
            Inline::Marked(mark, inner) => {
                let (begin, end) = match mark {
                    Mark::Strong => ("<strong>", "</strong>"),
                    Mark::Emphasis => ("<em>", "</em>"),
                    Mark::Strike => ("<del>", "</del>"),
                    Mark::Spoiler => ("<span class='spoiler' tabindex='0' data-nosnippet>", "</span>"),
                };
                html.markup(begin);
                write_words(html, inner, context);
                html.markup(end);
            }
            Inline::Code(text) => {
                html.markup("<code>").text(text).markup("</code>");
            }
            Inline::Link { href, children: inner } => write_link(html, href, inner, context),
            Inline::User(id) => {
                html.markup("<bdi class='name'>@").text(names.of(*id)).markup("</bdi>");
            }
            Inline::Role(_) => {
                html.markup("<span class='name'>@role</span>");
            }
            Inline::Room(id) => match names.rooms.get(id) {
                Some((name, path)) => {
                    html.markup("<a class='name' href='").text(path).markup("'>#").text(name).markup("</a>");
                }
                None => {
                    html.markup("<span class='name'>#room</span>");
                }
            },
            Inline::Everyone(word) => {
                html.text(word);
            }
            Inline::Emoji(name) => write_emoji(html, name),
        }
    }
}

fn write_emoji(html: &mut Html, name: &str) {
    match emoji_named(name) {
        Some(emoji) => html.text(emoji),
        None => html.markup(":").text(name).markup(":"),
    };
}

fn write_link(html: &mut Html, href: &str, children: &[Inline], context: &Context<'_>) {
    html.markup("<a href='").text(href).markup("' rel='nofollow ugc noopener'>");
    write_words(html, children, context);
    html.markup("</a>");
    let words = plain(&[Block::Paragraph(children.to_vec())], context.names, usize::MAX);
    // If the link text looks like a different address, show the real host.
    let host = host_of(href);
    if host_in(&words).is_some_and(|shown| shown.trim_start_matches("www.") != host.trim_start_matches("www.")) {
        html.markup(" <small>(").text(&host).markup(")</small>");
    }
}

fn host_of(href: &str) -> String {
    let rest = href.split_once("://").or_else(|| href.split_once(':')).map_or(href, |(_, rest)| rest);
    let host = rest.split(['/', '?', '#']).next().unwrap_or_default();
    let host = host.rsplit('@').next().unwrap_or_default();
    host.split(':').next().unwrap_or_default().to_lowercase()
}

/// The first part of the text that looks like a host name.
fn host_in(words: &str) -> Option<String> {
    let mut parts = words.split(|char: char| !(char.is_alphanumeric() || char == '-' || char == '.'));
    let host = parts.find(|part| {
        let mut labels = part.trim_end_matches('.').rsplit('.');
        let is_domain =
            labels.next().is_some_and(|last| last.chars().count() > 1 && last.chars().all(char::is_alphabetic));
        is_domain && labels.next().is_some_and(|label| !label.is_empty())
    });
    host.map(|host| host.trim_end_matches('.').to_lowercase())
}

/// The text of blocks on one line, at most `chars_max` characters.
pub(super) fn plain(blocks: &[Block], names: &Names, chars_max: usize) -> String {
    let words = plain_text_of(blocks, |named| match named {
        Named::User(id) => Some(names.of(id).to_owned()),
        Named::Room(id) => names.rooms.get(&id).map(|(name, _)| name.clone()),
    });
    let line: Vec<&str> = words.split_whitespace().collect();
    let line = line.join(" ");
    match line.char_indices().nth(chars_max) {
        Some((end, _)) => format!("{}…", line[..end].trim_end()),
        None => line,
    }
}

#[cfg(test)]
mod tests;
