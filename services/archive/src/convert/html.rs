//! Reads the simple HTML of Matrix messages and of IRC logs on the web. Unknown tags are dropped, and their text kept.

use std::collections::BTreeMap;

use html5gum::{Token, Tokenizer};
use hubbub_markup::text::{code_block, code_span, link, literal, marked, push_block, quoted};

/// Maximum nesting depth; deeper tags are dropped.
const DEPTH_MAX: usize = 64;

type Attributes = BTreeMap<String, String>;

/// A tag or a run of text, with its character references decoded.
enum Piece {
    Start(String, Attributes),
    End(String),
    Text(String),
}

fn pieces(html: &str) -> Vec<Piece> {
    let string = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    // IRC logs write ordinary spaces this way.
    let html = html.replace("&nbsp;", " ");
    let mut pieces = Vec::new();
    for Ok(token) in Tokenizer::new(html.as_str()) {
        match token {
            Token::StartTag(tag) => {
                let attributes = tag.attributes.iter().map(|(name, value)| (string(name), string(value))).collect();
                pieces.push(Piece::Start(string(&tag.name), attributes));
            }
            Token::EndTag(tag) => pieces.push(Piece::End(string(&tag.name))),
            Token::String(text) => match pieces.last_mut() {
                Some(Piece::Text(before)) => before.push_str(&string(&text)),
                _ => pieces.push(Piece::Text(string(&text))),
            },
            _ => {}
        }
    }
    pieces
}

/// The text without its tags.
pub(super) fn plain(html: &str) -> String {
    pieces(html)
        .into_iter()
        .filter_map(|piece| if let Piece::Text(text) = piece { Some(text) } else { None })
        .collect()
}

/// The value of the first attribute of this name.
pub(super) fn attribute(html: &str, name: &str) -> Option<String> {
    pieces(html).into_iter().find_map(|piece| match piece {
        Piece::Start(_, mut attributes) => attributes.remove(name),
        _ => None,
    })
}

/// The address and the text of each link.
pub(super) fn links(html: &str) -> Vec<(String, String)> {
    let mut links = Vec::new();
    let mut open: Option<(String, String)> = None;
    for piece in pieces(html) {
        match piece {
            Piece::Start(name, mut attributes) if name == "a" => {
                open = attributes.remove("href").map(|address| (address, String::new()));
            }
            Piece::Text(text) => open = open.map(|(address, words)| (address, words + text.as_str())),
            Piece::End(name) if name == "a" => links.extend(open.take()),
            _ => {}
        }
    }
    links
}

/// An element that has not been closed yet.
#[derive(Default)]
struct Open {
    name: String,
    attributes: Attributes,
    text: String,
    items: usize,
}

/// Gives the text for a link that is a mention.
type Mention<'a> = dyn FnMut(&str) -> Option<String> + 'a;

/// Ends the innermost element.
fn close(open: &mut Vec<Open>, mention: &mut Mention<'_>) {
    let (Some(Open { name, attributes, text, .. }), Some(outer)) = (open.pop(), open.last_mut()) else { return };
    let block = match name.as_str() {
        "pre" => code_block(&text, ""),
        "blockquote" => quoted(text.trim()),
        "h1" | "h2" | "h3" | "h4" | "h5" | "h6" => format!("### {}", text.trim()),
        "li" => {
            outer.items += 1;
            let mark = if outer.name == "ol" { format!("{}.", outer.items) } else { "-".to_owned() };
            format!("{mark} {}", text.trim().replace('\n', "\n  "))
        }
        "p" | "div" | "ul" | "ol" | "tr" => text.trim().to_owned(),
        _ => {
            let inline = match (name.as_str(), attributes.get("href")) {
                _ if outer.name == "pre" => text,
                _ if attributes.contains_key("data-mx-spoiler") => marked(&text, "||"),
                ("a", Some(address)) => {
                    mention(address).unwrap_or_else(|| link(&text.replace("\\[", "["), address))
                }
                ("b" | "strong", _) => marked(&text, "**"),
                ("i" | "em", _) => marked(&text, "*"),
                ("s" | "del" | "strike", _) => marked(&text, "~~"),
                ("code", _) => code_span(&text),
                ("td" | "th", _) => text + " ",
                _ => text,
            };
            return outer.text.push_str(&inline);
        }
    };
    push_block(&mut outer.text, &block);
}

/// Converts HTML to Markdown.
pub(super) fn markdown(html: &str, mention: &mut Mention<'_>) -> String {
    let mut open = vec![Open::default()];
    for piece in pieces(html) {
        let is_code = open.iter().any(|one| one.name == "code" || one.name == "pre");
        let Some(inner) = open.last_mut() else { break };
        match piece {
            Piece::Text(text) if is_code => inner.text.push_str(&text),
            Piece::Text(text) => {
                let text = if inner.text.ends_with('\n') { text.trim_start() } else { text.as_str() };
                inner.text.push_str(&literal(text));
            }
            Piece::Start(name, _) | Piece::End(name) if name == "br" || name == "hr" => inner.text.push('\n'),
            Piece::Start(name, attributes) if name == "img" => {
                inner.text.push_str(attributes.get("alt").map_or("", String::as_str));
            }
            Piece::Start(name, attributes) => {
                open.extend((open.len() < DEPTH_MAX).then(|| Open { name, attributes, ..Open::default() }));
            }
            Piece::End(name) => {
                let depth = open.iter().rposition(|one| one.name == name).unwrap_or(open.len());
                (depth..open.len()).for_each(|_| close(&mut open, mention));
            }
        }
    }
    (1..open.len()).for_each(|_| close(&mut open, mention));
    open.pop().map(|whole| whole.text.trim().to_owned()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Only six named entities were known; the others were imported as written.
    #[test]
    fn named_entities_are_decoded() {
        assert_eq!(markdown("<b>caf&eacute;</b>", &mut |_| None), "**café**");
        assert_eq!(plain("<td>a&nbsp;&hellip; &amp;lt;</td>"), "a … &lt;");
    }

    #[test]
    fn links_are_found_with_any_quoting_and_case() {
        let found = links("<A title='a > b' HREF=/x?a&amp;b>one <b>two</b></A><a name=x>three</a>");
        assert_eq!(found, [("/x?a&b".to_owned(), "one two".to_owned())]);
    }
}
