//! A small export of each format.

use serde_json::{Value, json};

/// Files by name.
pub(crate) type Sample = Vec<(&'static str, Vec<u8>)>;

fn file(name: &'static str, value: &Value) -> (&'static str, Vec<u8>) {
    (name, format!("{value:#}").into_bytes())
}

/// The samples whose truncation is detectable, which excludes IRC logs.
pub(crate) fn all() -> Vec<Sample> {
    vec![slack(), discord(), mattermost(), zulip(), rocket_chat(), matrix(), gitter(), telegram()]
}

pub(crate) fn slack() -> Sample {
    let thread = "1700000001.000200";
    let profile = json!({"real_name": "Ana Lima", "email": "ana@example.org", "title": "Pilot", "pronouns": "she"});
    let ana = json!({"id": "U1", "name": "ana", "tz": "Europe/Lisbon", "profile": profile});
    let joined = json!({"type": "message", "subtype": "channel_join", "ts": "1700000000.000100", "user": "U1", "text": "<@U1> has joined the channel"});
    let first = json!({
        "type": "message", "ts": thread, "thread_ts": thread, "user": "U1", "edited": {"user": "U1"},
        "text": "*Hello* <@U2>, see <#C1|> &amp; <https://example.org/map|the map>",
        "attachments": [{"from_url": "https://example.org/map", "title": "A preview"}],
        "reactions": [{"name": "+1::skin-tone-4", "users": ["U2"], "count": 3}],
    });
    let reply = json!({
        "type": "message", "ts": "1700000002.000100", "thread_ts": thread, "user": "U2", "text": "A picture",
        "files": [{"id": "F1", "name": "notes.txt"}],
    });
    let bot = json!({
        "type": "message", "subtype": "bot_message", "ts": "1700000003.000100", "bot_id": "B1", "username": "ci",
        "attachments": [{"title": "Build 7", "fields": [{"title": "State", "value": "passed"}]}],
    });
    let plan = json!({
        "id": "F2", "name": "plan.pdf", "permalink": "https://old.slack.com/files/F2",
        "url_private": "https://files.slack.com/F2?t=xoxe-1",
    });
    vec![
        file(
            "users.json",
            &json!([ana, {"id": "U2", "name": "bob"}, {"id": "U3", "name": "cleo", "deleted": true}]),
        ),
        file(
            "channels.json",
            &json!([{"id": "C1", "name": "general", "members": ["U1"], "pins": [{"id": thread}]}]),
        ),
        file("groups.json", &json!([{"id": "G1", "name": "staff", "members": ["U1"]}])),
        file("dms.json", &json!([{"id": "D1", "members": ["U1", "U2"]}])),
        file("general/2023-11-14.json", &json!([bot, reply, joined, first])),
        file(
            "staff/2023-11-14.json",
            &json!([{"ts": "1700000004.000100", "user": "U1", "text": "Secret plans", "files": [plan]}]),
        ),
        file("D1/2023-11-14.json", &json!([{"ts": "1700000005.000100", "user": "U2", "text": "Just us"}])),
        ("__uploads/F1/notes.txt", b"notes".to_vec()),
    ]
}

pub(crate) fn discord() -> Sample {
    let (ana, bob) = (
        json!({"id": "1", "name": "ana", "nickname": "Ana"}),
        json!({"id": "2", "name": "bob", "nickname": "Bob B"}),
    );
    let guild = json!({"id": "9", "name": "Harbour"});
    let first = json!({
        "id": "20", "type": "Default", "timestamp": "2024-03-30T12:00:00.5+02:00", "author": ana,
        "content": "Hi @Bob B :Party-Time: in #general", "mentions": [bob],
        "inlineEmojis": [{"id": "7", "name": "Party-Time", "imageUrl": "media\\party.png"}],
        "attachments": [{"url": "media\\a.txt", "fileName": "a.txt"}],
    });
    let reply = json!({
        "id": "21", "type": "Reply", "timestamp": "2024-03-30T10:01:00+00:00", "author": bob, "content": "Yes",
        "reference": {"messageId": "20"},
    });
    let inner = json!({"id": "22", "type": "Default", "timestamp": "2024-03-30T10:02:00Z", "author": bob, "content": "In the thread"});
    let channel = json!({"id": "10", "type": "GuildTextChat", "category": "Text Channels", "name": "general"});
    let thread = json!({"id": "20", "type": "GuildPublicThread", "categoryId": "10", "category": "general", "name": "Plans"});
    vec![
        file("a thread.json", &json!({"guild": guild, "channel": thread, "messages": [inner]})),
        file("general.json", &json!({"guild": guild, "channel": channel, "messages": [first, reply]})),
        ("media/a.txt", b"a".to_vec()),
        ("media/party.png", b"a picture".to_vec()),
    ]
}

pub(crate) fn mattermost() -> Sample {
    let line = |kind: &str, object: Value| format!("{}\n", json!({"type": kind, kind: object}));
    let (at, team) = (1_700_000_000_000_i64, |name: &str| json!([{"name": name, "channels": [{"name": "town"}]}]));
    let post = json!({
        "team": "a", "channel": "town", "user": "ana", "create_at": at, "message": "Hi @bob. See ~town `@bob`",
        "attachments": [{"path": "2023/a.txt"}],
        "replies": [{"user": "bob", "create_at": at - 5, "message": "Dated before its thread"}],
    });
    let lines = [
        line("version", json!(1)),
        line("team", json!({"name": "a", "allow_open_invite": true})),
        line("team", json!({"name": "b"})),
        line("channel", json!({"team": "a", "name": "town", "display_name": "Town", "type": "O"})),
        line("channel", json!({"team": "b", "name": "town", "display_name": "Town", "type": "O"})),
        line("user", json!({"username": "ana", "nickname": "Ana", "position": "Pilot", "teams": team("a")})),
        line("user", json!({"username": "bob", "teams": team("b")})),
        line("post", post),
        line(
            "direct_post",
            json!({"channel_members": ["bob", "ana"], "user": "ana", "create_at": at + 9, "message": "Just us"}),
        ),
        line("playbook", json!({})),
    ];
    vec![("import.jsonl", lines.concat().into_bytes()), ("data/2023/a.txt", b"a".to_vec())]
}

pub(crate) fn zulip() -> Sample {
    let realm = json!({
        "zerver_realm": [{"string_id": "tea", "name": "Tea"}],
        "zerver_userprofile": [{"id": 1, "full_name": "Ana A", "timezone": "Europe/Lisbon"}, {"id": 2, "full_name": "Bob B"}],
        "zerver_customprofilefieldvalue": [{"field": 1, "user_profile": 1, "value": "Pilot"}, {"field": 2, "user_profile": 1, "value": "she"}],
        "zerver_customprofilefield": [{"id": 1, "name": "Biography", "field_type": 2}, {"id": 2, "name": "Pronomes", "field_type": 8}],
        "zerver_stream": [{"id": 1, "name": "general"}, {"id": 2, "name": "staff", "invite_only": true}],
        "zerver_recipient": [{"id": 5, "type": 2, "type_id": 1}, {"id": 6, "type": 2, "type_id": 2}, {"id": 7, "type": 1, "type_id": 2}],
        "zerver_subscription": [{"recipient": 6, "user_profile": 1}, {"recipient": 6, "user_profile": 2, "active": false}],
        "zerver_reaction": [{"message": 1, "user_profile": 2, "emoji_code": "1f44d", "reaction_type": "unicode_emoji"}],
    });
    let message = |id: u32, recipient: u32, subject: &str, content: &str| json!({"id": id, "sender": 1, "recipient": recipient, "subject": subject, "content": content, "date_sent": 1_700_000_000.5 + f64::from(id)});
    let quote = "@_**Bob B|2** said:\n```quote\nit is `late`\n```\n[map.png](/user_uploads/2/ab/map.png)";
    let messages =
        [message(1, 5, "Plans", quote), message(2, 5, "✔ plans", "/me waves"), message(3, 7, "", "Just us")];
    vec![
        file("tea/realm.json", &realm),
        file("tea/messages-000001.json", &json!({"zerver_message": messages, "zerver_usermessage": [{"id": 1}]})),
        ("tea/uploads/2/ab/map.png", b"a picture".to_vec()),
    ]
}

fn bson(document: &Value) -> Vec<u8> {
    let fields: Vec<(String, &Value)> = match document {
        Value::Array(items) => items.iter().enumerate().map(|(at, item)| (at.to_string(), item)).collect(),
        other => other.as_object().expect("a document").iter().map(|(name, value)| (name.clone(), value)).collect(),
    };
    let length = |bytes: usize| i32::try_from(bytes).expect("a small document").to_le_bytes();
    let field = |(name, value): (String, &Value)| {
        let (kind, bytes) = match value {
            Value::String(text) => (2, [&length(text.len() + 1), text.as_bytes(), b"\0"].concat()),
            Value::Bool(flag) => (8, vec![u8::from(*flag)]),
            Value::Number(number) => (9, number.as_i64().expect("a whole number").to_le_bytes().to_vec()),
            inner => (if inner.is_array() { 4 } else { 3 }, bson(inner)),
        };
        [&[kind], name.as_bytes(), b"\0", &bytes].concat()
    };
    let body: Vec<u8> = fields.into_iter().flat_map(field).collect();
    [&length(body.len() + 5), &body[..], b"\0"].concat()
}

pub(crate) fn collection(name: &'static str, documents: &[Value]) -> (&'static str, Vec<u8>) {
    (name, documents.iter().flat_map(bson).collect())
}

pub(crate) fn rocket_chat() -> Sample {
    let message = |number: i64, mut fields: Value| {
        (fields["_id"], fields["ts"]) = (json!(format!("m{number}")), json!(1_700_000_000_000 + number));
        (fields["rid"], fields["u"]) = (json!("r2"), json!({"_id": "u1", "username": "ana"}));
        fields
    };
    let team = json!({"_id": "r1", "t": "p", "name": "team", "teamMain": true, "teamId": "t1"});
    vec![
        collection(
            "users.bson",
            &[json!({"_id": "u1", "username": "ana", "nickname": "Ana", "bio": "Pilot", "__rooms": ["r1", "r2"]})],
        ),
        collection(
            "rocketchat_room.bson",
            &[team, json!({"_id": "r2", "t": "c", "name": "inner", "teamId": "t1"})],
        ),
        collection(
            "rocketchat_message.bson",
            &[
                message(1, json!({"t": "uj", "msg": "ana"})),
                message(2, json!({"msg": "*Hi* @ana", "tcount": 1, "file": {"_id": "f1", "name": "a.txt"}})),
                message(3, json!({"msg": "Yes", "tmid": "m2"})),
                message(4, json!({"msg": "An earlier version", "_hidden": true})),
                message(5, json!({"t": "e2e", "msg": "ciphertext"})),
            ],
        ),
        ("uploads/f1", b"a".to_vec()),
    ]
}

pub(crate) fn matrix() -> Sample {
    let event = |number: u64, sender: &str, kind: &str, content: Value| {
        let sender = format!("@{sender}:a.example");
        let mut event = json!({
            "event_id": format!("${number}"), "room_id": "!tea:a.example", "sender": sender, "type": kind,
            "origin_server_ts": 1_700_000_000_000 + number, "content": content,
        });
        if kind == "m.room.member" {
            event["state_key"] = sender.into();
        }
        event
    };
    let pill = json!({"body": "Hello Ana", "formatted_body": "Hello <a href=\"https://matrix.to/#/@ana:a.example\">Ana</a>"});
    let edit = |content: Value| json!({"m.new_content": content, "m.relates_to": {"rel_type": "m.replace", "event_id": "$2"}});
    let reply =
        json!({"body": "> <@bob:a.example> Hello\n\nHi", "m.relates_to": {"m.in_reply_to": {"event_id": "$2"}}});
    let events = [
        event(1, "ana", "m.room.member", json!({"membership": "join", "displayname": "Ana"})),
        event(2, "bob", "m.room.message", json!({"body": "Helo"})),
        event(3, "bob", "m.room.message", edit(pill)),
        event(4, "ana", "m.room.message", edit(json!({"body": "An edit by somebody else"}))),
        event(5, "ana", "m.room.message", reply),
        event(
            6,
            "ana",
            "m.reaction",
            json!({"m.relates_to": {"rel_type": "m.annotation", "event_id": "$2", "key": "🎉"}}),
        ),
        event(7, "bob", "m.room.message", json!({"body": "Regretted"})),
        event(8, "bob", "m.room.redaction", json!({"redacts": "$7"})),
        event(9, "bob", "m.room.encrypted", json!({})),
    ];
    vec![("export.json", format!(r#"{{"room_name": "Tea", "messages": {}}}"#, json!(events)).into_bytes())]
}

pub(crate) fn gitter() -> Sample {
    let newest = json!({
        "id": "2", "sent": "2016-06-02T20:55:00.000Z", "text": "Hi @Bob", "fromUser": {"id": "a", "username": "ana"},
        "mentions": [{"screenName": "Bob", "userId": "b"}],
    });
    let first = json!({"id": "1", "sent": "2016-06-02T20:54:00.000Z", "text": "First", "fromUser": {"id": "b", "username": "bob"}});
    vec![file("lobby.json", &json!([newest, first]))]
}

/// A message by Ana, unless `fields` say otherwise.
pub(crate) fn telegram_message(id: u32, fields: Value) -> Value {
    let mut message = json!({"id": id, "type": "message", "date_unixtime": (1_700_000_000 + id).to_string(), "from": "Ana", "from_id": "user1", "text_entities": []});
    if let (Some(message), Value::Object(fields)) = (message.as_object_mut(), fields) {
        message.extend(fields);
    }
    message
}

pub(crate) fn telegram() -> Sample {
    let reaction =
        json!({"type": "emoji", "emoji": "👍", "count": 3, "recent": [{"from": "Bob", "from_id": "user2"}]});
    let text = json!(["Hi ", {"type": "mention_name", "text": "B", "user_id": 2}]);
    let messages = [
        json!({"type": "service", "action": "topic_created", "title": "Plans", "actor": "Ana", "actor_id": "user1"}),
        json!({"reply_to_message_id": 1, "text": text, "file": "voice_messages/a.ogg", "reactions": [reaction]}),
        json!({"reply_to_message_id": 2, "from": "Bob", "from_id": "user2", "photo": "(File not included.)"}),
        json!({"type": "service", "action": "pin_message", "message_id": 2}),
        json!({"forwarded_from": "News", "poll": {"question": "Tea?", "answers": [{"text": "yes", "voters": 2}]}}),
    ];
    let messages: Vec<Value> = (1..).zip(messages).map(|(id, fields)| telegram_message(id, fields)).collect();
    let chat = json!({"name": "Tea", "type": "public_supergroup", "id": 9, "messages": messages});
    vec![file("result.json", &chat), ("voice_messages/a.ogg", b"a".to_vec())]
}
