//! A `mongodump` of Rocket.Chat: a BSON file for each collection.
//!
//! Uploads and emoji are found as files named by their ids, as the file system store keeps them. Those in GridFS are
//! there as well by the time that this runs: see [`grid_files`].

use std::collections::{HashMap, HashSet};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use hubbub_markup::{
    fields::Fields as _,
    slack,
    text::{doubled_marks, outside_code, replace_after, replace_words, stacked, until, with_known_emoji},
    times::time_of,
};
use hubbub_protocol::emoji::by_name;
use serde_json::{Value, json};

use super::{
    bson::documents,
    emoji::by_other_name,
    input::{ConvertError, ExportFiles, split_name},
    json::EachItem,
    mentioned::Mentioned,
    output::{Output, UNREADABLE},
    values::reactions,
};
use crate::line::{Line, PersonLine, RoomLine};

/// The collections of GridFS that hold uploads, avatars and the pictures of emoji.
pub(crate) const GRID_COLLECTIONS: [&str; 3] =
    ["rocketchat_uploads.chunks.bson", "rocketchat_avatars.chunks.bson", "custom_emoji.chunks.bson"];

/// Reads a GridFS collection, and gives each chunk with its file's id and its number.
pub(crate) fn grid_files(
    files: &dyn ExportFiles,
    name: &str,
    mut each: impl FnMut(&str, u64, &[u8]) -> Result<(), ConvertError>,
) -> Result<(), ConvertError> {
    documents(files, name, &mut |chunk| {
        each(
            chunk.text("files_id"),
            chunk["n"].as_u64().unwrap_or_default(),
            &STANDARD.decode(chunk.text("data")).unwrap_or_default(),
        )
    })
}

/// The data from all collections except the messages.
#[derive(Debug, Default)]
struct Server<'a> {
    /// Ids of people by their user names.
    people: HashMap<String, String>,
    /// The export's files by base name.
    files: HashMap<&'a str, &'a str>,
}

fn id_of(id: &str) -> String {
    format!("rocketchat:{id}")
}

/// The text for a system message, for which Rocket.Chat stores only a name or a value.
fn notice(kind: &str, text: &str) -> String {
    match kind {
        "uj" | "ujt" | "ut" => "has joined".to_owned(),
        "ul" | "ult" => "has left".to_owned(),
        "au" | "added-user-to-team" => format!("has added @{text}"),
        "ru" | "removed-user-from-team" => format!("has removed @{text}"),
        "r" => format!("has renamed the room to {text}"),
        _ => format!("{}: {text}", kind.replace(['_', '-'], " ")).trim_end_matches([':', ' ']).to_owned(),
    }
}

/// Replaces Rocket.Chat's own names for emoji.
fn with_emoji(out: &Output<'_>, text: &str) -> String {
    with_known_emoji(&replace_after(text, ':', true, &mut |after| {
        let name = until(after, ":").filter(|name| name.len() <= 64 && !name.contains(' '))?;
        Some((name.len() + 1, own_emoji(out, name)?.to_owned()))
    }))
}

fn own_emoji(out: &Output<'_>, name: &str) -> Option<&'static str> {
    if out.is_custom_emoji(name) || by_name(name).is_some() { None } else { by_other_name(name) }
}

/// Converts the cards of integrations and quotes, which use Slack's attachment and block format.
fn cards(message: &Value) -> String {
    let is_upload =
        |one: &&Value| one.text("type") == "file" || one.text("title_link").starts_with("/file-upload/");
    let cards: Vec<&Value> = message.list("attachments").iter().filter(|one| !is_upload(one)).collect();
    if cards.is_empty() && message.list("blocks").is_empty() {
        return String::new();
    }
    slack::message(&json!({"attachments": cards, "blocks": message["blocks"]}), &mut |_| None)
}

impl Server<'_> {
    fn person(&self, out: &mut Output<'_>, name: &str) -> String {
        out.named_person(self.people.get(name).map_or(name, String::as_str), name)
    }

    fn message(&self, out: &mut Output<'_>, message: &Value) -> Result<(), ConvertError> {
        let (id, kind) = (id_of(message.text("_id")), message.text("t"));
        let why = match out.room_name(&id_of(message.text("rid"))) {
            // Earlier versions of edited messages.
            _ if message.flag("_hidden") => return Ok(()),
            _ if kind == "e2e" => Err("encrypted messages"),
            room => room.map(str::to_owned).ok_or(UNREADABLE),
        };
        let Ok(room) = why.inspect_err(|why| out.preview.leave_out(why, &id)) else { return Ok(()) };
        let author = &message["u"];
        let user = match message.text("alias") {
            // The message's user only owns the integration.
            alias if !alias.is_empty() && !message["bot"].is_null() => out.webhook("rocketchat", alias),
            _ => out.named_person(&id_of(author.text("_id")), author.text("username")),
        };
        let mut mentioned = Mentioned::default();
        let described = message.list("attachments").iter().map(|one| one.text("description").to_owned());
        let written = if kind.is_empty() {
            stacked([message.text("msg").to_owned()].into_iter().chain(described))
        } else {
            notice(kind, message.text("msg"))
        };
        let text = outside_code(&written, &mut |part| {
            let part = replace_words(&with_emoji(out, &doubled_marks(part)), '@', &mut |name| match name {
                "all" => Some("@everyone".to_owned()),
                _ => Some(mentioned.person(out.person_name(self.people.get(name)?)?)),
            });
            replace_words(&part, '#', &mut |name| Some(mentioned.room(out.room_called(name)?)))
        });
        let text = if kind.is_empty() { stacked([text, cards(message)]) } else { text };
        let kind = match kind {
            "" => None,
            "uj" | "ujt" | "ut" => Some("join"),
            "rm" => Some("deleted"),
            _ => Some("system"),
        };
        let first = if message["tcount"].as_i64() > Some(0) { message.text("_id") } else { message.text("tmid") };
        let mut line = Line {
            id,
            room,
            user,
            ts: time_of(message["ts"].as_i64()),
            text,
            thread: Some(first).filter(|first| !first.is_empty()).map(id_of),
            kind: kind.map(str::to_owned),
            bot: !message["bot"].is_null(),
            edited: !message["editedAt"].is_null(),
            pinned: message.flag("pinned"),
            mentions: mentioned.0,
            ..Line::default()
        };
        for (emoji, reaction) in message["reactions"].as_object().into_iter().flatten() {
            let emoji = own_emoji(out, emoji.trim_matches(':')).unwrap_or(emoji.as_str());
            let users =
                reaction.list("usernames").iter().filter_map(Value::as_str).map(|name| self.person(out, name));
            line.reactions.extend(reactions(emoji, users.collect(), Some(0)));
        }
        // `files` repeats `file`, and has a thumbnail beside each picture.
        let first = &message["file"];
        let is_further = |file: &&Value| {
            file["_id"] != first["_id"]
                && file.text("typeGroup") != "thumb"
                && !file.text("name").starts_with("thumb-")
        };
        for file in
            first.is_object().then_some(first).into_iter().chain(message.list("files").iter().filter(is_further))
        {
            out.attach(&mut line, self.files.get(file.text("_id")).copied(), file.text("name"), "");
        }
        let named = self.people.get(message.text("msg")).and_then(|id| out.person_name(id)).map(str::to_owned);
        let change = match message.text("t") {
            "ul" | "ult" => Some((line.user.clone(), false)),
            "ru" | "removed-user-from-team" => named.map(|person| (person, false)),
            "au" | "added-user-to-team" => named.map(|person| (person, true)),
            _ => None,
        };
        out.message_with_members(line, change.as_slice())
    }
}

/// Converts the dump in the folder `root`.
pub(super) fn convert(out: &mut Output<'_>, root: &str) -> Result<(), ConvertError> {
    let files = out.files;
    let read = |name: &str, each: &mut EachItem<'_>| documents(files, &format!("{root}{name}.bson"), each);
    if files.size(&format!("{root}rocketchat_room.bson")).is_none() {
        return Err(ConvertError(
            "the dump has no `rocketchat_room.bson`: import the folder of the whole database".to_owned(),
        ));
    }
    let mut server = Server {
        files: files.names().iter().map(|name| (split_name(name).1, &name[..])).collect(),
        ..Server::default()
    };
    let (mut members, mut has_subscriptions) = (HashMap::<String, Vec<String>>::new(), false);
    let mut avatars = HashMap::new();
    read("rocketchat_avatars", &mut |avatar| {
        let file = [avatar.text("_id"), avatar.text("userId")].into_iter().find_map(|id| server.files.get(id));
        avatars.extend(file.map(|file| (avatar.text("userId").to_owned(), *file)));
        Ok(())
    })?;
    read("users", &mut |user| {
        let id = id_of(user.text("_id"));
        let name = out.person(&id, |out| PersonLine {
            avatar: avatars.get(user.text("_id")).and_then(|file| out.picture(file)),
            person: user.any_text(&["username", "name"]).to_owned(),
            display: Some(user.text("name").to_owned()),
            nickname: Some(user.text("nickname").to_owned()),
            bio: Some(user.text("bio").to_owned()),
            email: user.list("emails").first().map(|email| email.text("address").to_owned()),
            bot: user.text("type") == "bot" || user.text("type") == "app",
            disabled: user["active"] == false,
            ..PersonLine::default()
        });
        user.list("__rooms")
            .iter()
            .filter_map(Value::as_str)
            .for_each(|room| members.entry(room.to_owned()).or_default().push(name.clone()));
        server.people.insert(user.text("username").to_owned(), id);
        Ok(())
    })?;
    read("rocketchat_subscription", &mut |subscription| {
        // Subscriptions are more reliable than the users' own room lists.
        if !std::mem::replace(&mut has_subscriptions, true) {
            members.clear();
        }
        let name = out.person_name(&id_of(subscription["u"].text("_id"))).map(str::to_owned);
        members.entry(subscription.text("rid").to_owned()).or_default().extend(name);
        Ok(())
    })?;
    let mut rooms = Vec::new();
    read("rocketchat_room", &mut |mut room| {
        room.as_object_mut().map(|room| room.remove("lastMessage"));
        rooms.extend(room.is_object().then_some(room));
        Ok(())
    })?;
    let closed = rooms.iter().filter(|room| room.text("t") != "c");
    let closed: HashSet<&str> = closed
        .flat_map(|room| [room.text("_id"), if room.flag("teamMain") { room.text("teamId") } else { "" }])
        .filter(|id| !id.is_empty())
        .collect();
    for room in &rooms {
        let id = id_of(room.text("_id"));
        if room.text("t") == "d" {
            let people = room
                .list("usernames")
                .iter()
                .filter_map(Value::as_str)
                .map(|name| server.person(out, name))
                .collect();
            out.conversation(&id, people);
            continue;
        }
        let line = RoomLine {
            room: room.any_text(&["fname", "name"]).to_owned(),
            topic: room.any_text(&["topic", "description"]).to_owned(),
            archived: room.flag("archived"),
            // A public channel of a private team, and a discussion in a private room, were not open to everybody.
            private: ["_id", "teamId", "prid"].iter().any(|field| closed.contains(room.text(field)))
                || room.flag("joinCodeRequired"),
            members: members.remove(room.text("_id")).unwrap_or_default(),
            ..RoomLine::default()
        };
        out.room(&id, line);
    }
    read("rocketchat_custom_emoji", &mut |emoji| {
        let file = format!("{}.{}", emoji.text("name"), emoji.text("extension"));
        out.custom_emoji(emoji.text("name"), server.files.get(file.as_str()).copied().unwrap_or_default())
    })?;
    read("rocketchat_message", &mut |message| server.message(out, &message))
}
