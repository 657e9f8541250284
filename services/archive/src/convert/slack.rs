//! Slack's export: lists of users and channels, and a folder for each channel with a file for each day.
//!
//! Slack's own export has only the addresses of files. Those that slackdump has downloaded are found by their ids.

use std::collections::{HashMap, HashSet};

use hubbub_markup::{fields::Fields as _, slack};
use hubbub_protocol::names::folded;
use serde_json::{Value, json};

use super::{
    input::{ConvertError, ExportFiles, below, split_name},
    json::{EachItem, JsonReader},
    mentioned::Mentioned,
    output::{Output, UNREADABLE},
    stand_ins::DELETED_FILE,
    values::{digest, reactions},
};
use crate::line::{Line, PersonLine, RoomLine};

/// The lists of conversations, each with whether they are private.
const LISTS: [(&str, bool); 4] =
    [("channels.json", false), ("groups.json", true), ("mpims.json", true), ("dms.json", true)];
/// Subtypes of messages that people or bots wrote. All others are notices.
const WRITTEN: [&str; 7] =
    ["", "bot_message", "file_share", "file_comment", "file_mention", "thread_broadcast", "reply_broadcast"];

/// The channel context for converting one day's messages.
#[derive(Debug, Clone, Default)]
struct Channel {
    id: String,
    room: String,
    pins: HashSet<String>,
}

/// Whether this is the name of one day's messages.
pub(super) fn is_day(name: &str) -> bool {
    let day = split_name(name).1.strip_suffix(".json").unwrap_or_default();
    day.len() == 10
        && day
            .bytes()
            .enumerate()
            .all(|(at, byte)| if at == 4 || at == 7 { byte == b'-' } else { byte.is_ascii_digit() })
}

/// The folded names of the channels in all lists among `files`, as far as they can be read.
pub(crate) fn listed_names(files: &dyn ExportFiles) -> HashSet<String> {
    let mut names = HashSet::new();
    for list in files.names().iter().filter(|name| LISTS.iter().any(|(list, _)| *list == split_name(name).1)) {
        let mut add = |channel: Value| {
            names.insert(folded(channel.text("name")));
            Ok(())
        };
        // The conversion reports a damaged list.
        drop(JsonReader::open(files, list).and_then(|reader| reader.all(&mut add)));
    }
    names
}

fn person(out: &mut Output<'_>, id: &str, user: &Value, profile: &Value) -> String {
    let names = [user.text("name"), profile.text("name"), id];
    let displays = [profile.any_text(&["display_name", "real_name"]), user.text("real_name")];
    out.person(&format!("slack:{id}"), |_| PersonLine {
        person: names.into_iter().find(|name| !name.is_empty()).unwrap_or_default().to_owned(),
        display: displays.into_iter().find(|name| !name.is_empty()).map(str::to_owned),
        nickname: Some(profile.text("display_name").to_owned()),
        bio: Some(profile.text("title").to_owned()),
        pronouns: Some(profile.text("pronouns").to_owned()),
        time_zone: Some(user.text("tz").to_owned()),
        email: Some(profile.text("email").to_owned()),
        bot: user.flag("is_bot") || id == "USLACKBOT",
        disabled: user.flag("deleted"),
        ..PersonLine::default()
    })
}

fn people(out: &mut Output<'_>, ids: &[Value]) -> Vec<String> {
    ids.iter().filter_map(Value::as_str).map(|id| person(out, id, &Value::Null, &Value::Null)).collect()
}

fn author(out: &mut Output<'_>, message: &Value) -> String {
    let user = [message.text("user"), message["comment"].text("user")].into_iter().find(|id| !id.is_empty());
    if let Some(id) = user {
        let known = if id == "USLACKBOT" { json!({"name": "slackbot"}) } else { Value::Null };
        return person(out, id, &known, &message["user_profile"]);
    }
    // One webhook may write under several names.
    let name = [message.text("username"), message["bot_profile"].text("name"), "bot"]
        .into_iter()
        .find(|name| !name.is_empty());
    let name = name.unwrap_or_default();
    person(
        out,
        &format!("{}/{}", message.text("bot_id"), digest(name)),
        &json!({"name": name, "is_bot": true}),
        &Value::Null,
    )
}

fn channel(out: &mut Output<'_>, list: &str, private: bool, channel: &Value) -> Channel {
    let (id, mut members) = (channel.text("id"), Vec::new());
    let private = private || channel.flag("is_private");
    if private || !out.options.private.is_empty() {
        members = people(out, channel.list("members"));
    }
    let room = if list.ends_with("ms.json") {
        out.conversation(&format!("slack:{id}"), members)
    } else {
        let topic = [channel["topic"].text("value"), channel["purpose"].text("value")]
            .into_iter()
            .find(|topic| !topic.is_empty());
        let topic = slack::text(topic.unwrap_or_default(), &mut |_| None);
        let line = RoomLine {
            room: channel.text("name").to_owned(),
            topic,
            archived: channel.flag("is_archived"),
            private,
            members,
            ..RoomLine::default()
        };
        out.room(&format!("slack:{id}"), line)
    };
    Channel { id: id.to_owned(), room, pins: channel.list("pins").iter().map(|pin| pin.id("id")).collect() }
}

fn message(
    out: &mut Output<'_>,
    channel: &Channel,
    uploads: &HashMap<&str, &str>,
    message: &Value,
) -> Result<(), ConvertError> {
    let id = |ts: String| format!("slack:{}:{ts}", channel.id);
    let (user, mut mentioned) = (author(out, message), Mentioned::default());
    let text = slack::message(message, &mut |target| match target.split_at(1) {
        ("@", id) => Some(mentioned.person(out.person_name(&format!("slack:{id}"))?)),
        (_, id) => Some(mentioned.room(out.room_called(out.room_name(&format!("slack:{id}"))?)?)),
    });
    let subtype = message.text("subtype");
    let kind = match subtype {
        "channel_join" | "group_join" => Some("join"),
        "me_message" => Some("action"),
        "tombstone" => Some("deleted"),
        _ => (!WRITTEN.contains(&subtype)).then_some("system"),
    };
    let shared = Some(&message["file"]).filter(|file| file.is_object() && subtype == "file_share");
    let files: Vec<&Value> = message.list("files").iter().chain(shared).collect();
    let is_pinned = |id: &str| channel.pins.contains(id);
    let mut line = Line {
        id: id(message.id("ts")),
        room: channel.room.clone(),
        user,
        ts: message.id("ts"),
        text,
        thread: message.get("thread_ts").filter(|ts| !ts.is_null()).map(|_| id(message.id("thread_ts"))),
        kind: kind.map(str::to_owned),
        bot: kind.is_none() && (subtype == "bot_message" || !message.text("bot_id").is_empty()),
        edited: message["edited"].is_object(),
        pinned: is_pinned(&message.id("ts"))
            || !message.list("pinned_to").is_empty()
            || files.iter().any(|file| is_pinned(file.text("id"))),
        mentions: mentioned.0,
        ..Line::default()
    };
    for reaction in message.list("reactions") {
        line.reactions.extend(reactions(
            reaction.text("name"),
            people(out, reaction.list("users")),
            reaction.count("count"),
        ));
    }
    for file in files {
        // The free plan hides old files, and of these and of deleted ones only the id is left.
        if file.any_text(&["name", "title", "permalink"]).is_empty() && !uploads.contains_key(file.text("id")) {
            out.note_missing(&mut line, if file.text("mode") == "tombstone" { DELETED_FILE } else { "a file" });
            continue;
        }
        // `url_private` has a token of the workspace in it, so it is never kept.
        out.attach_voice(
            &mut line,
            uploads.get(file.text("id")).copied(),
            file.any_text(&["name", "title", "id"]),
            file.text("permalink"),
            file.count("duration_ms").filter(|_| file.text("subtype") == "slack_audio"),
        );
    }
    let left = matches!(subtype, "channel_leave" | "group_leave").then(|| (line.user.clone(), false));
    out.message_with_members(line, left.as_slice())
}

/// Downloaded files by their ids: `__uploads/F123/name` or `attachments/F123-name`.
fn uploads(names: &[String]) -> HashMap<&str, &str> {
    fn id(name: &str) -> Option<&str> {
        let (folder, file) = split_name(name);
        let own_folder =
            folder.strip_suffix('/').and_then(|folder| folder.rsplit_once("__uploads/")).map(|(_, id)| id);
        own_folder.or_else(|| Some(file.split_once('-').filter(|_| folder.ends_with("attachments/"))?.0))
    }
    names.iter().filter_map(|name| Some((id(name)?, name.as_str()))).collect()
}

/// Converts the export in the folder `root`.
pub(super) fn convert(out: &mut Output<'_>, root: &str) -> Result<(), ConvertError> {
    let files = out.files;
    let list = |name: &str, each: &mut EachItem<'_>| match format!("{root}{name}") {
        name if files.size(&name).is_some() => JsonReader::open(files, &name)?.all(each),
        _ => Ok(()),
    };
    if files.size(&format!("{root}users.json")).is_none() {
        out.preview.warn("`users.json` is missing, so some people have only their ids as names");
    }
    for name in ["users.json", "org_users.json"] {
        list(name, &mut |user| {
            if user.is_object() {
                person(out, user.text("id"), &user, &user["profile"]);
            }
            Ok(())
        })?;
    }
    let mut channels = HashMap::new();
    for (name, private) in LISTS {
        list(name, &mut |listed| {
            if listed.is_object() {
                // The folder name and the list may use different Unicode normalisation forms.
                channels.insert(folded(listed.any_text(&["name", "id"])), channel(out, name, private, &listed));
            }
            Ok(())
        })?;
    }
    let names = below(files, root);
    let uploads = uploads(names);
    for name in names.iter().filter(|name| is_day(name)) {
        let Some((folder, _)) = name[root.len()..].split_once('/').filter(|(_, day)| !day.contains('/')) else {
            continue;
        };
        let channel = channels.entry(folded(folder)).or_insert_with(|| {
            out.preview.warn(
                "some folders are in no list of channels; their rooms are private, for those who wrote there",
            );
            let room = out.room(folder, RoomLine { room: folder.to_owned(), private: true, ..RoomLine::default() });
            Channel { id: folder.to_owned(), room, pins: HashSet::new() }
        });
        JsonReader::open(files, name)?.all(&mut |one| {
            if one["ts"].is_null() {
                out.preview.leave_out(UNREADABLE, name);
                return Ok(());
            }
            message(out, channel, &uploads, &one)
        })?;
    }
    Ok(())
}
