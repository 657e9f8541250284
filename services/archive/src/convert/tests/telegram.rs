//! Telegram Desktop's exports.

use hubbub_protocol::markdown::plain_text;

use super::{samples::telegram_message as message, *};

fn export(value: &Value) -> Converted {
    convert(vec![("result.json", value.to_string().into_bytes())])
}

fn chat(id: u32, kind: &str, messages: &[Value]) -> Value {
    json!({"id": id, "name": kind, "type": kind, "messages": messages})
}

fn markdown(text: &Value) -> String {
    let chat = export(&chat(1, "public_supergroup", &[message(1, json!({"text": text}))]));
    chat.columns(&["text"])[0][0].as_str().expect("a text").to_owned()
}

#[test]
fn group_converts_topics_replies_reactions_pins_and_files() {
    let group = convert(samples::telegram());
    assert_eq!(
        group.columns(&["text", "thread", "reply_to", "pinned"]),
        json!([
            ["has created the topic Plans", "telegram:9:1", NO, NO],
            ["Hi <@Bob>", "telegram:9:1", NO, true],
            ["(photo, not in the export)", "telegram:9:1", "telegram:9:2", NO],
            ["has pinned a message", NO, NO, NO],
            ["Forwarded from News:\n> **Poll: Tea?**\n> - yes (2 votes)", NO, NO, NO],
        ])
    );
    assert_eq!(group.columns(&["title"]), json!([["Plans"]]));
    assert_eq!(
        group.columns(&["reactions"]),
        json!([[[{"emoji": "👍", "user": "Bob"}, {"emoji": "👍", "count": 2}]]])
    );
    assert_eq!((group.0.name.as_str(), group.0.files, group.0.rooms[0].private), ("Tea", 1, false));
}

#[test]
fn account_export_opens_only_public_groups_and_channels() {
    let messages = [message(1, json!({"text": "hi"}))];
    let kinds = [
        "public_channel",
        "private_supergroup",
        "private_channel",
        "later_kind",
        "personal_chat",
        "saved_messages",
    ];
    let mut chats: Vec<Value> = (2..).zip(kinds).map(|(id, kind)| chat(id, kind, &messages)).collect();
    chats.push(chat(777_000, "personal_chat", &messages));
    let account = export(
        &json!({"about": "", "chats": {"list": chats}, "left_chats": {"list": [chat(20, "private_group", &messages)]}}),
    );
    let open: Vec<&str> =
        account.0.rooms.iter().filter(|room| !room.private).map(|room| room.name.as_str()).collect();
    assert_eq!(
        (open, account.0.rooms.len(), account.0.conversations, account.0.messages),
        (vec!["public_channel"], 5, 1, 6)
    );
    assert_eq!(account.left_out(), [(2, "saved_messages")]);
}

#[test]
fn direct_chats_of_different_accounts_stay_separate() {
    let room = |author: &str| {
        export(&chat(7, "personal_chat", &[message(1, json!({"from_id": author, "text": "hi"}))]))
            .columns(&["source_id", "room"])
    };
    assert_ne!(room("user1")[1], room("user2")[1]);
}

#[test]
fn entities_become_markdown() {
    let entity = |kind: &str, text: &str| json!({"type": kind, "text": text, "href": "https://a.example", "language": "rust"});
    for (text, expected) in [
        (json!([entity("bold", "a "), entity("italic", "b"), " ", entity("spoiler", "c")]), "**a** *b* ||c||"),
        (json!([entity("text_link", "map"), " ", entity("code", "a`b")]), "[map](https://a.example) `` a`b ``"),
        (
            json!(["see", entity("pre", "x"), "\n", entity("blockquote", "a\nb"), "c"]),
            "see\n```rust\nx\n```\n> a\n> b\nc",
        ),
        (json!([{"type": "link", "text": "a.example:81/b"}]), "[a.example:81/b](https://a.example:81/b)"),
        (json!([{"type": "link", "text": "http://a.example"}]), "http://a.example"),
        (json!([{"type": "email", "text": "a@b.example"}]), "[a@b.example](mailto:a@b.example)"),
        (json!([{"type": "text_link", "text": "map", "href": "a.example"}]), "[map](https://a.example)"),
        (json!([{"type": "text_link", "text": "map", "href": "ftp://a.example"}]), "map (ftp://a.example)"),
        (json!("*a*"), "\\*a\\*"),
    ] {
        assert_eq!(markdown(&text), expected);
    }
}

#[test]
fn emphasis_never_changes_the_words() {
    let (kinds, pieces) =
        (["plain", "bold", "italic", "strikethrough", "underline"], ["a", "é", " b ", "!", "(", "語", "*", "__"]);
    let mut rng = StdRng::seed_from_u64(5);
    for _ in 0..500 {
        let mut part = |_| json!({"type": kinds[rng.random_range(0..kinds.len())], "text": pieces[rng.random_range(0..pieces.len())]});
        let parts: Vec<Value> = [json!({"text": "x"})].into_iter().chain((0..4).map(&mut part)).collect();
        let typed: String = parts.iter().filter_map(|part| part["text"].as_str()).collect();
        assert_eq!(plain_text(&markdown(&json!(parts)), |_| None), typed.trim_end(), "{parts:?}");
    }
}

#[test]
fn replies_that_lose_their_topic_are_counted() {
    let reply = |number, to: u32| message(number, json!({"text": "hi", "reply_to_message_id": to}));
    let topic = message(2, json!({"type": "service", "action": "topic_created", "title": "Plans"}));
    let messages = [topic, reply(4, 3), reply(5, 4), reply(6, 2), message(7, json!({"text": "hi"})), reply(8, 7)];
    assert_eq!(export(&chat(1, "public_supergroup", &messages)).left_out(), [(2, "telegram:1:4")]);
    assert!(export(&chat(1, "public_supergroup", &messages[1..])).left_out().is_empty());
}
