//! The server must parse the same trees and mentions as the web client: one corpus for both
//! (`web/src/parts/markdown/corpus.test.ts`).

use hubbub_protocol::{
    markdown::{Align, Block, Inline, Item, Mark, parse},
    text::Mentions,
};
use proptest::prelude::*;
use serde::Deserialize;
use serde_json::{Value, json};

#[derive(Deserialize)]
struct Case {
    text: String,
    tree: Value,
    #[serde(default)]
    mentions: Mentioned,
}

#[derive(Deserialize, Default)]
#[serde(default, deny_unknown_fields)]
struct Mentioned {
    users: Vec<String>,
    roles: Vec<String>,
    everyone: bool,
}

#[test]
fn mentions_match_shared_corpus() {
    let cases: Vec<Case> = serde_json::from_str(include_str!("markdown.json")).expect("the corpus is JSON");
    assert!(cases.len() > 100, "only {} cases", cases.len());
    for Case { text, mentions, .. } in cases {
        let found = Mentions::of(&text);
        let ids = |ids: &[hubbub_protocol::ids::UserId]| ids.iter().map(ToString::to_string).collect::<Vec<_>>();
        assert_eq!(ids(&found.users), mentions.users, "users of {text:?}");
        assert_eq!(ids(&found.roles), mentions.roles, "roles of {text:?}");
        assert_eq!(found.everyone, mentions.everyone, "everyone in {text:?}");
    }
}

#[test]
fn trees_match_shared_corpus() {
    let cases: Vec<Case> = serde_json::from_str(include_str!("markdown.json")).expect("the corpus is JSON");
    for Case { text, tree, .. } in cases {
        assert_eq!(Value::from(blocks(&parse(&text))), tree, "{text:?}");
    }
}

fn blocks(all: &[Block]) -> Vec<Value> {
    all.iter().map(block).collect()
}

fn block(block: &Block) -> Value {
    let item = |Item { checked, blocks: inner }: &Item| json!({"checked": checked, "blocks": blocks(inner)});
    let row = |row: &Vec<Vec<Inline>>| row.iter().map(|cell| words(cell)).collect::<Vec<_>>();
    match block {
        Block::Paragraph(children) => json!({"type": "paragraph", "children": words(children)}),
        Block::Heading { level, children } => {
            json!({"type": "heading", "level": level, "children": words(children)})
        }
        Block::Code { language, text } => json!({"type": "code", "language": language, "text": text}),
        Block::Quote(inner) => json!({"type": "quote", "blocks": blocks(inner)}),
        Block::List { start, items } => {
            json!({"type": "list", "start": start, "items": items.iter().map(item).collect::<Vec<_>>()})
        }
        Block::Table { align, rows } => {
            let align = align.iter().map(|align| {
                align.map(|align| match align {
                    Align::Start => "start",
                    Align::Center => "center",
                    Align::End => "end",
                })
            });
            let rows: Vec<_> = rows.iter().map(row).collect();
            json!({"type": "table", "align": align.collect::<Vec<_>>(), "rows": rows})
        }
        Block::Rule => json!({"type": "rule"}),
    }
}

fn words(children: &[Inline]) -> Vec<Value> {
    let node = |node: &Inline| match node {
        Inline::Words(words) => json!(words),
        Inline::Marked(mark, children) => {
            let name = match mark {
                Mark::Strong => "strong",
                Mark::Emphasis => "emphasis",
                Mark::Strike => "strike",
                Mark::Spoiler => "spoiler",
            };
            json!({"type": name, "children": words(children)})
        }
        Inline::Code(text) => json!({"type": "code", "text": text}),
        Inline::Link { href, children } => json!({"type": "link", "href": href, "children": words(children)}),
        Inline::User(id) => json!({"type": "user", "id": id}),
        Inline::Role(id) => json!({"type": "role", "id": id}),
        Inline::Room(id) => json!({"type": "room", "id": id}),
        Inline::Everyone(word) => json!({"type": "everyone", "word": word}),
        Inline::Emoji(name) => json!({"type": "emoji", "name": name}),
    };
    children.iter().map(node).collect()
}

/// Whom a tree mentions.
fn mentions_in(tree: &Value, found: &mut Vec<String>) {
    match tree {
        Value::Array(all) => all.iter().for_each(|one| mentions_in(one, found)),
        Value::Object(node) => {
            let id = node.get("id").and_then(Value::as_str).filter(|_| node["type"] == "user");
            found.extend(id.filter(|id| !found.iter().any(|known| known == id)).map(str::to_owned));
            node.values().for_each(|one| mentions_in(one, found));
        }
        _ => {}
    }
}

/// Random texts made of markup.
fn marked() -> impl Strategy<Value = String> {
    let parts = [
        "`",
        "```",
        "~~~",
        "\n",
        "\n\n",
        "> ",
        "- ",
        "1. ",
        "  ",
        "\t",
        "# ",
        "|",
        "--|--",
        "---",
        "**",
        "*",
        "_",
        "~~",
        "||",
        "\\",
        "[",
        "](https://a.example)",
        "![",
        "<",
        "<@0AXT000000001>",
        "<@&0AXT000000002>",
        "<#0AXT000000003>",
        "@here",
        "@everyone",
        "a@b.example",
        "https://b.example/(c)",
        "www.c.example",
        ":wave:",
        ":",
        "a",
        "é",
        "日本",
        "。",
        "👋",
        " ",
        "(",
        ")",
        "\"",
        "[ ] ",
        "mailto:",
        "!",
        "\u{202e}",
        "\r\n",
        "\u{feff}",
    ];
    prop::collection::vec(prop::sample::select(parts.to_vec()), 0..40).prop_map(|parts| parts.concat())
}

proptest! {
    #[test]
    fn rendered_mentions_are_notified_for_any_text(text in marked()) {
        let tree = Value::from(blocks(&parse(&text)));
        let mut shown = Vec::new();
        mentions_in(&tree, &mut shown);
        let mentioned: Vec<String> = Mentions::of(&text).users.iter().map(ToString::to_string).collect();
        prop_assert_eq!(shown, mentioned);
    }

    #[test]
    fn parser_never_panics(text in any::<String>()) {
        let _ = parse(&text);
    }
}

/// Pathological input is parsed quickly, even without optimisation.
#[test]
fn long_markup_only_text_is_parsed() {
    for part in [
        "`",
        "**a ",
        "*_a ",
        "[",
        "[a](https://b",
        "~~a||",
        "- ",
        "- a\n",
        "a|b\n",
        "<",
        "a@",
        "\\",
        "\\*",
        "\\[a\\](",
        "https://a“",
        ",@here",
        "> \n",
        "``` \n",
    ] {
        let _ = parse(&part.repeat(32_000 / part.len()));
    }
}
