//! The `rich_message` that replaces a message's `text`: nested blocks, whose texts are nested entities.
//!
//! Blocks are read by their fields, so an unknown kind keeps its words. The JSON parser bounds the depth.

use hubbub_markup::{
    fields::Fields as _,
    text::{bold, code_block, quoted, stacked},
};
use serde_json::{Value, json};

use super::markup::{self, Mention};

/// The fields with content, in reading order, each with whether it holds entities and not blocks.
const FIELDS: [(&str, bool); 17] = [
    ("title", true),
    ("author", true),
    ("text", true),
    ("formula", true),
    ("source", true),
    ("description", true),
    ("block", false),
    ("blocks", false),
    ("items", false),
    ("rows", false),
    ("articles", false),
    ("channel", false),
    ("buttons", false),
    ("button", false),
    ("caption", true),
    ("credit", true),
    ("url", true),
];

/// Appends the entities of `text` as those of a plain message, which do not nest: the innermost wins, unless the outer
/// one hides its words or leads somewhere.
fn flatten(text: &Value, outer: &Value, parts: &mut Vec<Value>) {
    match text {
        Value::String(words) => {
            let mut part = json!({"text": words});
            for field in ["type", "href", "email", "user_id"] {
                part[field] = outer[field].clone();
            }
            parts.push(part);
        }
        Value::Array(all) => all.iter().for_each(|one| flatten(one, outer, parts)),
        Value::Object(_) => {
            let keeps = matches!(text.text("type"), "" | "plain" | "concat")
                || matches!(outer.text("type"), "spoiler" | "text_link" | "link" | "email" | "mention_name");
            flatten(text.get("text").unwrap_or(&text["source"]), if keeps { outer } else { text }, parts);
            // A caption has two texts.
            if let Some(credit) = text.get("credit") {
                parts.push(json!({"text": "\n"}));
                flatten(credit, outer, parts);
            }
        }
        _ => {}
    }
}

fn entities(text: &Value) -> Vec<Value> {
    let mut parts = Vec::new();
    flatten(text, &Value::Null, &mut parts);
    parts
}

/// A block, or a list of blocks, as Markdown.
pub(super) fn text(block: &Value, mention: &mut Mention<'_>) -> String {
    match block {
        Value::Array(all) => return stacked(all.iter().map(|one| text(one, mention))),
        Value::String(_) => return markup::text(block, mention),
        Value::Object(_) => {}
        _ => return String::new(),
    }
    let mut each =
        |field: &str| -> Vec<String> { block.list(field).iter().map(|one| text(one, mention)).collect() };
    match block.text("type") {
        "code" => {
            let code: String = entities(&block["text"]).iter().map(|part| part.text("text")).collect();
            code_block(&code, block.text("language"))
        }
        "list" => stacked(each("items").iter().enumerate().map(|(at, item)| {
            if block.text("kind") == "ordered" { format!("{}. {item}", at + 1) } else { format!("- {item}") }
        })),
        _ if block["cells"].is_array() => each("cells").join(" · "),
        kind => {
            let words = stacked(FIELDS.into_iter().filter_map(|(field, has_entities)| {
                let value = block.get(field)?;
                Some(if has_entities {
                    markup::text(&Value::Array(entities(value)), mention)
                } else {
                    text(value, mention)
                })
            }));
            match kind {
                "quote" => quoted(&words),
                "heading" if !words.contains('*') => bold(&words),
                _ => words,
            }
        }
    }
}

/// The objects within `value`. Those with a file have the same fields as a message with one.
pub(super) fn objects(value: &Value) -> Vec<&Value> {
    match value {
        Value::Array(all) => all.iter().flat_map(objects).collect(),
        Value::Object(fields) => std::iter::once(value).chain(fields.values().flat_map(objects)).collect(),
        _ => Vec::new(),
    }
}
