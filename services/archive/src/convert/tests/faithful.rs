//! Conversion preserves privacy and message content.

use hubbub_markup::text::literal;
use hubbub_protocol::markdown::plain_text;

use super::*;
use crate::convert::{emoji::by_other_name, html};

fn file(name: &'static str, value: &Value) -> (&'static str, Vec<u8>) {
    (name, value.to_string().into_bytes())
}

fn channel(name: &'static str, channel: &Value, mut message: Value) -> (&'static str, Vec<u8>) {
    (message["id"], message["timestamp"]) = (json!(name), json!("2024-03-30T10:00:00Z"));
    message["author"] = json!({"id": "1", "name": "ana"});
    file(name, &json!({"guild": {}, "channel": channel, "messages": [message]}))
}

#[test]
fn uncategorised_forum_is_private_if_any_category_is() {
    let export = vec![
        channel("a.json", &json!({"id": "1", "name": "mods", "category": "Staff"}), json!({})),
        channel("b.json", &json!({"id": "2", "name": "lobby", "category": "Talk"}), json!({})),
        channel("c.json", &json!({"id": "3", "name": "lobby", "category": "Talk"}), json!({})),
        channel(
            "d.json",
            &json!({"id": "4", "type": "GuildPublicThread", "categoryId": "5", "category": "appeals"}),
            json!({}),
        ),
    ];
    let options = Options { private: vec!["Staff".to_owned(), "lobby (2)".to_owned()], date: None };
    let discord = convert_with(export, &options).expect("an export");
    assert_eq!(
        discord.columns(&["private", "room"]),
        json!([[true, "appeals"], [true, "lobby (2)"], [true, "mods"]])
    );
    assert!(discord.0.warnings[0].ends_with("`appeals`") && discord.0.warnings[1].contains("will see `lobby`,"));
}

#[test]
fn discord_keeps_message_details_and_reports_truncated_topic() {
    let message = json!({
        "content": "@M, ask @Mods", "mentions": [{"id": "2", "name": "m", "nickname": "M"}],
        "forwardedMessage": {"content": "plan", "embeds": [{"title": "Hall"}], "attachments": [{"url": "media/a", "fileName": "a"}]},
        "reactions": [{"emoji": {"name": "🇫"}, "count": "3"}, {"emoji": {"name": "👍"}, "count": 3.0}],
    });
    let about = json!({"id": "1", "name": "long", "topic": "t".repeat(2_000)});
    let discord = convert(vec![channel("a.json", &about, message), ("media/a", vec![1])]);
    assert_eq!(discord.columns(&["text"]), json!([["<@m>, ask @Mods\n> plan\n> > **Hall**"]]));
    assert_eq!((discord.0.files, discord.0.reactions, discord.left_out()), (1, 6, vec![(1, "long")]));
}

#[test]
fn matrix_keeps_addresses_links_spoilers_and_stickers() {
    let event = |kind: &str, content: Value| json!({"type": kind, "event_id": content["body"], "sender": "@a:b", "origin_server_ts": 1, "content": content});
    let message = |body: &str, html: &str| event("m.room.message", json!({"body": body, "formatted_body": html}));
    let mut history = event("m.room.history_visibility", json!({"history_visibility": "joined"}));
    history["state_key"] = json!("");
    let events = [
        history,
        message("@room: a@room.example @roomy", ""),
        message("issue 5", "<b>issue</b> <a href=\"https://a.example/5\">5</a>"),
        message("he dies", "he <span data-mx-spoiler>dies</span>"),
        message("Also Al", "Also <a href=\"https://matrix.to/#/@al:b\">Al</a>"),
        event("m.sticker", json!({"body": "cat"})),
    ];
    let export = format!(r#"{{"room_name": "Tea", "messages": {}}}"#, json!(events));
    let matrix = convert(vec![("export.json", export.into()), ("stickers/cat-1.png", vec![1])]);
    assert_eq!(
        matrix.columns(&["text"]),
        json!([
            ["@everyone: a@room.example @roomy"],
            ["**issue** [5](https://a.example/5)"],
            ["he ||dies||"],
            ["Also <@al>"],
            [""]
        ])
    );
    assert!(matrix.0.files == 1 && matrix.0.warnings[0].starts_with("`Tea` hid its history"));
}

#[test]
fn slack_omits_hidden_file_ids_and_keeps_underscores() {
    let day = json!([
        {"type": "message", "ts": "1700000000.1", "files": [{"id": "F1", "mode": "hidden_by_limit"}]},
        {"type": "message", "ts": "1700000000.2", "text": "_see_ __init__.py and a__b"},
    ]);
    let texts = convert(vec![file("a/2023-11-14.json", &day)]).columns(&["text"]);
    assert_eq!(texts[0][0], "(a file, not in the export)");
    assert_eq!(plain_text(texts[1][0].as_str().expect("a text"), |_| None), "see __init__.py and a__b");
}

#[test]
fn integrations_keep_their_names_and_cards() {
    let post = json!({"channel": "a", "user": "ana", "create_at": 1, "message": "x", "props": {"from_webhook": "true", "override_username": "Dog"}});
    assert_eq!(
        convert(vec![file("a.jsonl", &json!({"type": "post", "post": post}))]).columns(&["user"]),
        json!([["Dog"]])
    );
    let card = json!({"title": "Build", "text": "red", "fields": [{"title": "Branch", "value": "main"}]});
    let message = json!({"_id": "m", "rid": "r2", "ts": 1, "msg": ":clap_tone2:", "alias": "CI", "bot": {"i": "1"}, "attachments": [card]});
    let mut dump = samples::rocket_chat();
    dump[2] = samples::collection("rocketchat_message.bson", &[message]);
    assert_eq!(
        convert(dump).columns(&["text", "user"]),
        json!([["👏🏼\n> **Build**\n> red\n> **Branch** main", "CI"]])
    );
    assert_eq!(
        ["slight_smile", "flag_de", "nerd", "own"].map(by_other_name),
        [Some("🙂"), Some("🇩🇪"), Some("🤓"), None]
    );
}

#[test]
fn zulip_keeps_avatars_emoji_times_pictures_and_votes() {
    let change =
        |sender: u8, content: Value| json!({"message": 2, "sender": sender, "content": content.to_string()});
    let realm = json!({
        "zerver_userprofile": [{"id": 1, "full_name": "Ana"}],
        "zerver_stream": [{"id": 1, "name": "a"}],
        "zerver_recipient": [{"id": 5, "type": 2, "type_id": 1}],
        "zerver_submessage": [
            change(1, json!({"widget_type": "poll", "extra_data": {"question": "Tea?", "options": ["yes"]}})),
            change(2, json!({"type": "new_option", "idx": 1, "option": "no"})),
            change(1, json!({"type": "vote", "key": "canned,0", "vote": 1})),
            change(1, json!({"type": "vote", "key": "2,1", "vote": 1})),
            change(1, json!({"type": "vote", "key": "canned,0", "vote": -1})),
        ],
    });
    let message = |id: u8, content: &str| {
        json!({
            "id": id, "sender": 1, "recipient": 5, "date_sent": 1_700_000_000, "content": content,
            "rendered_content": "<span class=\"emoji emoji-1f642\" role=\"img\">:smile:</span>",
        })
    };
    let messages =
        [message(1, ":smile: <time:2024-03-30T11:00:00+01:00> ![a](/user_uploads/a)"), message(2, "/poll Tea?")];
    let zulip = convert(vec![
        file("realm.json", &realm),
        file("messages-1.json", &json!({"zerver_message": messages})),
        file("avatars/records.json", &json!([{"user_profile_id": 1, "path": "a.original"}])),
        ("avatars/a.original", vec![1]),
        ("uploads/a", vec![2]),
    ]);
    assert_eq!(
        zulip.columns(&["text"]),
        json!([["🙂 2024-03-30 10:00 UTC a"], ["**Poll: Tea?**\n- yes (0 votes)\n- no (1 vote)"]])
    );
    assert_eq!(zulip.columns(&["avatar"])[0][0]["name"], "a.original");
}

#[test]
fn misnested_html_loses_no_text() {
    let pieces = [
        "word",
        "<b>",
        "</b>",
        "<pre>",
        "</pre>",
        "<li>",
        "</ol>",
        "<ol>",
        "<a href='é'>",
        "</a>",
        "<br>",
        "&#xd800;",
        "&é",
        "</>",
        "<code>",
        "`",
    ];
    let mut rng = StdRng::seed_from_u64(11);
    for _ in 0..500 {
        let text: String =
            (0..rng.random_range(0..200)).map(|_| pieces[rng.random_range(0..pieces.len())]).collect();
        assert_eq!(
            html::markdown(&text, &mut |_| None).matches("word").count(),
            text.matches("word").count(),
            "{text}"
        );
    }
}

#[test]
fn literal_escapes_only_formatting_characters() {
    for text in ["`a` in snake_case #1", r"C:\dir *a* b > c"] {
        assert_eq!(plain_text(&literal(text), |_| None), text);
    }
}

#[test]
fn discord_author_who_was_removed_is_no_member() {
    let user = |name: &str| json!({"id": name, "name": name});
    let message = |id: u32, kind: &str, by: &str| {
        let mut one = json!({"id": id.to_string(), "type": kind, "author": user(by), "content": "hi"});
        (one["timestamp"], one["mentions"]) = (json!(format!("2024-01-0{id}T10:00:00Z")), json!([user("bob")]));
        one
    };
    let export = json!({
        "guild": {"id": "1", "name": "Lab"},
        "channel": {"id": "2", "type": "GuildPrivateThread", "name": "staff"},
        "messages": [message(2, "RecipientRemove", "ana"), message(1, "Default", "bob")],
    });
    let converted = convert(vec![("staff.json", export.to_string().into_bytes())]);
    assert_eq!(converted.columns(&["members"]), json!([[["ana"]]]));
}
