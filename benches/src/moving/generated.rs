//! Exports of any size in each format: 20 rooms, 500 people, a mention in every tenth message.

use std::{
    fs,
    io::{BufWriter, Write as _},
    path::Path,
};

use anyhow::{Result, ensure};
use hubbub_protocol::time::Timestamp;
use serde_json::{Value, json};

pub(super) const FORMATS: [&str; 8] =
    ["slack", "discord", "mattermost", "zulip", "rocketchat", "gitter", "matrix", "irc"];
const ROOMS: u64 = 20;
const PEOPLE: u64 = 500;
const WORDS: [&str; 12] =
    ["harbour", "the", "anchor", "is", "tide", "we", "northern", "rope", "and", "weather", "of", "lantern"];

/// The name of a room's file, and the text before and after its messages.
fn frame(format: &str, room: u64) -> (String, String, &'static str) {
    let head = |value: Value| format!("{},\"messages\":[", value.to_string().strip_suffix('}').unwrap_or_default());
    match format {
        "slack" => (format!("room{room}/2023-11-14.json"), "[".to_owned(), "]"),
        "discord" => (
            format!("{room}.json"),
            head(json!({"guild": {}, "channel": {"id": room, "name": format!("room{room}")}})),
            "]}",
        ),
        "matrix" => (format!("{room}.json"), head(json!({"room_name": format!("room{room}")})), "]}"),
        "zulip" => (format!("messages-{room:06}.json"), r#"{"zerver_message":["#.to_owned(), "]}"),
        "gitter" => (format!("room{room}.json"), "[".to_owned(), "]"),
        "mattermost" => ("export.jsonl".to_owned(), String::new(), "\n"),
        "rocketchat" => ("rocketchat_message.bson".to_owned(), String::new(), ""),
        _ => (format!("room{room}.log"), String::new(), "\n"),
    }
}

fn bson(document: &Value) -> Vec<u8> {
    let length = |bytes: usize| i32::try_from(bytes).unwrap_or_default().to_le_bytes();
    let field = |(name, value): (&String, &Value)| {
        let (kind, bytes) = match value {
            Value::String(text) => (2, [&length(text.len() + 1), text.as_bytes(), b"\0"].concat()),
            Value::Number(number) => (9, number.as_i64().unwrap_or_default().to_le_bytes().to_vec()),
            inner => (3, bson(inner)),
        };
        [&[kind], name.as_bytes(), b"\0", &bytes].concat()
    };
    let body: Vec<u8> = document.as_object().into_iter().flatten().flat_map(field).collect();
    [&length(body.len() + 5), &body[..], b"\0"].concat()
}

fn message(format: &str, number: u64, padding: &str) -> Vec<u8> {
    let (room, ms) = (number % ROOMS, 1_700_000_000_000 + number * 1_000);
    let (user, other, time) = (number * 7 % PEOPLE, number * 11 % PEOPLE, Timestamp(ms.cast_signed()).to_string());
    let words: Vec<&str> = (0..12).map(|at| WORDS[((number >> at) + at) as usize % WORDS.len()]).collect();
    let mention = match format {
        _ if !(number / ROOMS).is_multiple_of(10) => String::new(),
        "slack" => format!(" <@U{other}>"),
        "zulip" => format!(" @**user{other}**"),
        _ => format!(" @user{other}"),
    };
    let (text, name) = (format!("{} {number}{mention}", words.join(" ")), format!("user{user}"));
    let mentions = Vec::from_iter((!mention.is_empty()).then(|| json!({"id": other, "userId": other.to_string(), "name": format!("user{other}"), "screenName": format!("user{other}")})));
    let mut message = match format {
        "slack" => {
            json!({"type": "message", "ts": format!("{}.000100", ms / 1_000), "user": format!("U{user}"), "text": text})
        }
        "discord" => {
            json!({"id": number, "timestamp": time, "author": {"id": user, "name": name}, "content": text, "mentions": mentions})
        }
        "mattermost" => {
            json!({"type": "post", "post": {"team": "a", "channel": format!("room{room}"), "user": name, "message": text, "create_at": ms}})
        }
        "zulip" => {
            json!({"id": number, "sender": user, "recipient": room, "subject": format!("topic {}", number / 1_000), "content": text, "date_sent": ms / 1_000})
        }
        "gitter" => {
            json!({"id": number.to_string(), "sent": time, "fromUser": {"id": user.to_string(), "username": name}, "text": text, "mentions": mentions})
        }
        "matrix" => {
            json!({"type": "m.room.message", "event_id": format!("${number}"), "sender": format!("@{name}:a"), "origin_server_ts": ms, "content": {"body": text}})
        }
        "rocketchat" => {
            return bson(
                &json!({"_id": number.to_string(), "rid": room.to_string(), "ts": ms, "msg": text, "u": {"_id": user.to_string(), "username": name}}),
            );
        }
        _ => return format!("[{time}] <{name}> {text}").into_bytes(),
    };
    message["unused"] = padding.into();
    message.to_string().into_bytes()
}

/// The files that list people and rooms.
fn lists(format: &str) -> Vec<(&'static str, Vec<u8>)> {
    let people =
        |one: &dyn Fn(u64, String) -> Value| (0..PEOPLE).map(|id| one(id, format!("user{id}"))).collect::<Vec<_>>();
    let rooms =
        |one: &dyn Fn(u64, String) -> Value| (0..ROOMS).map(|id| one(id, format!("room{id}"))).collect::<Vec<_>>();
    let bytes = |value: Value| value.to_string().into_bytes();
    match format {
        "slack" => vec![
            ("users.json", bytes(people(&|id, name| json!({"id": format!("U{id}"), "name": name})).into())),
            (
                "channels.json",
                bytes(rooms(&|id, name| json!({"id": format!("C{id}"), "name": name, "members": []})).into()),
            ),
        ],
        "zulip" => {
            let (users, streams) = (
                people(&|id, name| json!({"id": id, "full_name": name})),
                rooms(&|id, name| json!({"id": id, "name": name})),
            );
            let recipients = rooms(&|id, _| json!({"id": id, "type": 2, "type_id": id}));
            vec![(
                "realm.json",
                bytes(
                    json!({"zerver_userprofile": users, "zerver_stream": streams, "zerver_recipient": recipients}),
                ),
            )]
        }
        "mattermost" => {
            let channels =
                rooms(&|_, name| json!({"type": "channel", "channel": {"team": "a", "name": name, "type": "O"}}));
            let users = people(&|_, name| json!({"type": "user", "user": {"username": name}}));
            let lines = [json!({"type": "version"})].into_iter().chain(channels).chain(users);
            vec![("export.jsonl", lines.map(|line| format!("{line}\n")).collect::<String>().into_bytes())]
        }
        "rocketchat" => vec![
            (
                "users.bson",
                people(&|id, name| json!({"_id": id.to_string(), "username": name}))
                    .iter()
                    .flat_map(bson)
                    .collect(),
            ),
            (
                "rocketchat_room.bson",
                rooms(&|id, name| json!({"_id": id.to_string(), "name": name, "t": "c"}))
                    .iter()
                    .flat_map(bson)
                    .collect(),
            ),
        ],
        _ => Vec::new(),
    }
}

/// Writes an export into a new folder.
pub(super) fn write(format: &str, folder: &Path, messages: u64, padding: usize) -> Result<()> {
    ensure!(FORMATS.contains(&format), "the formats are {}", FORMATS.join(", "));
    fs::create_dir_all(folder)?;
    lists(format).into_iter().try_for_each(|(name, bytes)| fs::write(folder.join(name), bytes))?;
    let padding = "x".repeat(padding);
    for room in 0..ROOMS {
        let (name, head, tail) = frame(format, room);
        let path = folder.join(name);
        fs::create_dir_all(path.parent().unwrap_or(folder))?;
        let mut out = BufWriter::new(fs::File::options().create(true).append(true).open(path)?);
        out.write_all(head.as_bytes())?;
        for number in (room..messages).step_by(ROOMS as usize) {
            let separator = if number == room {
                ""
            } else if tail.starts_with(']') {
                ","
            } else {
                tail
            };
            out.write_all(&[separator.as_bytes(), &message(format, number, &padding)].concat())?;
        }
        out.write_all(tail.as_bytes())?;
        // Otherwise the disk writes the export while the import is being timed.
        out.into_inner()?.sync_all()?;
    }
    Ok(())
}
