//! Finds a page's title, description and picture. It builds no tree, so nesting costs nothing.

use std::collections::HashMap;

use encoding_rs::{Encoding, UTF_8};
use html5gum::{DefaultEmitter, Token, Tokenizer};

/// A page's metadata.
#[derive(Debug, PartialEq, Eq)]
pub struct Summary {
    /// Its title: one line of at most 200 characters.
    pub title: String,
    /// Its description: one line of at most 300.
    pub description: String,
    /// The address of its picture, which may be relative.
    pub image: Option<String>,
}

fn encoding_in(text: &str) -> Option<&'static Encoding> {
    let label = text.split_once("charset=")?.1.trim_start_matches(['"', '\'']);
    Encoding::for_label(
        label.split(|char: char| !char.is_ascii_alphanumeric() && !"-_".contains(char)).next()?.as_bytes(),
    )
}

/// One line, without the characters that could reorder the text around it.
fn line(text: &str, chars_max: usize) -> String {
    let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
    let is_shown =
        |char: &char| !char.is_control() && !matches!(char, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    words.chars().filter(is_shown).take(chars_max).collect()
}

/// The summary of a page; `None` without a title.
#[must_use]
pub fn summary(bytes: &[u8], content_type: &str) -> Option<Summary> {
    let beginning = String::from_utf8_lossy(&bytes[..bytes.len().min(2_048)]).to_ascii_lowercase();
    let (html, ..) = encoding_in(content_type).or_else(|| encoding_in(&beginning)).unwrap_or(UTF_8).decode(bytes);
    let mut emitter = DefaultEmitter::<()>::default();
    emitter.naively_switch_states(true);
    let (mut found, mut is_in_title) = (HashMap::new(), false);
    for Ok(token) in Tokenizer::new_with_emitter(&*html, emitter) {
        match &token {
            Token::StartTag(tag) if tag.name == b"meta" => {
                let value = |name: &[u8]| Some(String::from_utf8_lossy(tag.attributes.get(name)?).into_owned());
                if let Some((name, content)) = value(b"property").or_else(|| value(b"name")).zip(value(b"content"))
                {
                    found.entry(name.to_ascii_lowercase()).or_insert(content);
                }
            }
            Token::String(text) if is_in_title => {
                found.entry("<title>".to_owned()).or_insert_with(|| String::from_utf8_lossy(text).into_owned());
            }
            Token::Error(_) => continue,
            _ => {}
        }
        is_in_title = matches!(&token, Token::StartTag(tag) if tag.name == b"title");
    }
    let first = |names: &[&str], chars_max| {
        names
            .iter()
            .filter_map(|name| found.get(*name))
            .map(|text| line(text, chars_max))
            .find(|text| !text.is_empty())
    };
    Some(Summary {
        title: first(&["og:title", "twitter:title", "<title>"], 200)?,
        description: first(&["og:description", "twitter:description", "description"], 300).unwrap_or_default(),
        image: first(&["og:image", "twitter:image"], 2_000),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn open_graph_overrides_title_and_scripts_are_ignored() {
        let page = b"<script>'<title>No</title>'</script><title>Plain</title><meta property=og:title content='A &amp;\n B'>";
        assert_eq!(summary(page, "text/html").expect("a title").title, "A & B");
        assert_eq!(summary(&page[..56], "text/html").expect("a title").title, "Plain");
    }

    #[test]
    fn other_encodings_are_read() {
        assert_eq!(
            summary(b"<meta charset=\"ISO-8859-1\"><title>K\xf6ln</title>", "text/html").expect("a title").title,
            "Köln"
        );
        assert_eq!(
            summary(b"<title>\xc4\xe0</title>", "text/html; charset=windows-1251").expect("a title").title,
            "Да"
        );
    }

    #[test]
    fn s14_deep_nesting_does_not_overflow_stack() {
        let page = format!("{}<title>Deep</title>", "<div>".repeat(100_000));
        assert_eq!(summary(page.as_bytes(), "text/html").expect("a title").title, "Deep");
    }
}
