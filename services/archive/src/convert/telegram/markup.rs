//! Telegram's texts as Markdown. A text is a string, or a list of strings and entities, which do not nest.

use hubbub_markup::{
    fields::Fields as _,
    text::{code_block, code_span, escaped, labelled, link, marked, push_block, quoted, signs_to_escape},
};
use hubbub_protocol::markdown::plain_text;
use serde_json::Value;

/// Gives the text that mentions the user with this id, if they are known.
pub(super) type Mention<'a> = dyn FnMut(&str) -> Option<String> + 'a;

fn words_of(part: &Value) -> &str {
    part.as_str().unwrap_or_else(|| part.text("text"))
}

/// An entity with an address, unless its words alone will do. Telegram also links addresses without a scheme.
fn linked(part: &Value, raw: &str, signs: &str) -> Option<String> {
    let (kind, address) = (part.text("type"), part.any_text(&["href", "email", "text"]).trim());
    let words = escaped(raw.trim(), &signs.replace('[', "")).replace('\n', " ");
    let begins = |starts: [&str; 3]| starts.iter().any(|start| address.to_lowercase().starts_with(start));
    let has_host = address.split([':', '/']).next().is_some_and(|host| host.contains('.'));
    let linked = match kind {
        "email" => labelled(&words, &format!("mailto:{address}")),
        "link" if begins(["http://", "https://", "www."]) => return None,
        _ if begins(["http://", "https://", "mailto:"]) => link(&words, address),
        _ if has_host => labelled(&words, &format!("https://{address}")),
        // Markdown links no other scheme.
        "text_link" if address.contains("://") => format!("{words} ({address})"),
        _ => return None,
    };
    Some(raw.replacen(raw.trim(), &linked, 1))
}

fn render(parts: &[Value], signs: &str, has_emphasis: bool, mention: &mut Mention<'_>) -> String {
    let (mut text, mut is_after_block) = (String::new(), false);
    for part in parts {
        let (kind, raw) = (part.text("type"), words_of(part));
        let raw = raw.strip_prefix('\n').filter(|_| is_after_block).unwrap_or(raw);
        let words = escaped(raw, signs);
        is_after_block = matches!(kind, "pre" | "blockquote");
        match kind {
            "pre" => push_block(&mut text, &code_block(raw, part.text("language"))),
            "blockquote" => push_block(&mut text, &quoted(&words)),
            "code" => text.push_str(&code_span(raw)),
            "spoiler" => text.push_str(&marked(&words, "||")),
            "bold" if has_emphasis => text.push_str(&marked(&words, "**")),
            "italic" if has_emphasis => text.push_str(&marked(&words, "*")),
            "strikethrough" if has_emphasis => text.push_str(&marked(&words, "~~")),
            "text_link" | "link" | "email" => text.push_str(&linked(part, raw, signs).unwrap_or(words)),
            "mention_name" => text.push_str(&mention(&part.id("user_id")).unwrap_or(words)),
            _ => text.push_str(&words),
        }
    }
    text.trim_end().to_owned()
}

pub(super) fn text(text: &Value, mention: &mut Mention<'_>) -> String {
    let parts = text.as_array().map_or(std::slice::from_ref(text), Vec::as_slice);
    let prose =
        parts.iter().map(|part| if matches!(part.text("type"), "code" | "pre") { "code" } else { words_of(part) });
    let signs = signs_to_escape(&prose.collect::<String>());
    let [with, without] = [true, false].map(|has_emphasis| render(parts, &signs, has_emphasis, mention));
    // Markdown cannot emphasise every span, and would show the delimiters instead.
    if with == without || plain_text(&with, |_| None) == plain_text(&without, |_| None) { with } else { without }
}
