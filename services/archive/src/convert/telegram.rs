//! Telegram Desktop's `result.json`: one chat, or all chats of an account, with folders of files beside it.
//!
//! Only public groups and channels are open. A topic becomes a thread. Pins and people may come after the messages that
//! need them, so the file is read twice.

mod files;
mod markup;
mod rich;

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use hubbub_markup::{
    fields::Fields as _,
    text::{bold, link, literal, poll, quoted, stacked},
    times::time_of,
};
use hubbub_protocol::room::RoomKind;
use serde_json::Value;

use super::{
    input::{ConvertError, split_name},
    json::JsonReader,
    mentioned::Mentioned,
    output::{Output, UNREADABLE},
    values::{digest, reactions},
};
use crate::line::{Line, PersonLine, RoomLine};

/// The account from which Telegram sends codes for signing in.
const SERVICE_ACCOUNT: &str = "777000";
/// Fields of messages whose content has no counterpart here.
const UNSUPPORTED: [&str; 6] = [
    "game_title",
    "giveaway_information",
    "inline_bot_buttons",
    "invoice_information",
    "paid_stars_amount",
    "rich_message",
];

/// Whether a JSON object, given without white space, begins like an export.
pub(super) fn is_export(dense: &str) -> bool {
    let has = |words: &str| dense.contains(words);
    let kinds =
        ["_supergroup\"", "_group\"", "_channel\"", "\"personal_chat\"", "\"bot_chat\"", "\"saved_messages\""];
    let is_chat = has("\"messages\":[")
        && (has("\"text_entities\":") || has("\"type\":") && has("\"id\":") && kinds.into_iter().any(has));
    let lists = ["\"chats\":{", "\"contacts\":{", "\"left_chats\":{"];
    is_chat
        || has("\"personal_information\":{")
        || has("\"about\":") && has("\"list\":[") && lists.into_iter().any(has)
}

/// Gets the number of a chat, the name of one of its fields, and its value. Each message comes as a field `messages`.
type EachField<'a> = dyn FnMut(usize, &str, Value) -> Result<(), ConvertError> + 'a;

/// Reads the object that comes next as chat `number`. The whole file is chat 0.
fn walk(reader: &mut JsonReader, number: usize, each: &mut EachField<'_>) -> Result<(), ConvertError> {
    let mut last = number;
    reader.fields(&mut |field, reader| match field {
        "messages" => reader.items(&mut |message| each(number, field, message)),
        "id" | "name" | "type" | "personal_information" => each(number, field, reader.value()?),
        "chats" | "left_chats" if number == 0 => reader.fields(&mut |field, reader| {
            if field != "list" {
                return reader.skip();
            }
            reader.elements(&mut |reader| {
                last += 1;
                walk(reader, last, each)
            })
        }),
        _ => reader.skip().and_then(|()| each(number, field, Value::Null)),
    })
}

/// The id in the field `{role}_id`. Older exports have only the number of a user.
fn peer_id(object: &Value, role: &str) -> String {
    let id = object.id(&format!("{role}_id"));
    if id.starts_with(|first: char| first.is_ascii_digit()) { format!("user{id}") } else { id }
}

fn person(out: &mut Output<'_>, object: &Value, role: &str) -> String {
    let id = peer_id(object, role);
    out.person(&format!("telegram:{id}"), |_| match object.text(role) {
        "" if id.is_empty() => PersonLine { person: "Telegram".to_owned(), bot: true, ..PersonLine::default() },
        "" => PersonLine {
            person: id.clone(),
            display: Some("Deleted account".to_owned()),
            disabled: true,
            ..PersonLine::default()
        },
        name => PersonLine { person: name.to_owned(), ..PersonLine::default() },
    })
}

/// The field that names the author of a message.
fn role(message: &Value) -> &'static str {
    if message.get("actor_id").is_some() { "actor" } else { "from" }
}

/// The kind and text of a service message.
fn notice(message: &Value) -> (&'static str, String) {
    let members: Vec<&str> =
        message.list("members").iter().map(|name| name.as_str().unwrap_or("a deleted account")).collect();
    let (is_self, title) = (members == [message.text("actor")], message.any_text(&["title", "new_title"]));
    let words = match message.text("action") {
        action if action.starts_with("join_group") || action == "invite_members" && is_self => {
            return ("join", "has joined".to_owned());
        }
        "remove_members" if is_self => "has left".to_owned(),
        "invite_members" => format!("has added {}", members.join(", ")),
        "remove_members" => format!("has removed {}", members.join(", ")),
        "create_group" | "create_channel" => format!("has created {title}"),
        "edit_group_title" => format!("has renamed the room to {title}"),
        "topic_created" => format!("has created the topic {title}"),
        "topic_edit" if !title.is_empty() => format!("has renamed a topic to {title}"),
        "pin_message" => "has pinned a message".to_owned(),
        action => format!("{} {title}{}", action.replace('_', " "), message.text("information_text")),
    };
    ("system", literal(words.trim()))
}

/// The text of a message, with its poll, tasks, place or contact.
fn content(out: &Output<'_>, message: &Value, mentioned: &mut Mentioned) -> String {
    let mut mention = |id: &str| Some(mentioned.person(out.person_name(&format!("telegram:user{id}"))?));
    let blocks = rich::text(&message["rich_message"], &mut mention);
    let mut text = |text: &Value| markup::text(text, &mut mention);
    let (vote, tasks) = (&message["poll"], &message["todo_list"]);
    let (place, contact) = (&message["location_information"], &message["contact_information"]);
    let mut parts = vec![text(&message["text"]), blocks, bold(&text(&tasks["title"]))];
    parts.extend(tasks.list("answers").iter().map(|task| format!("- {}", text(&task["text"]))));
    if vote.is_object() {
        let question = text(&vote["question"]);
        parts.push(poll(
            &question,
            vote.list("answers").iter().map(|one| (text(&one["text"]), one.count("voters").unwrap_or(0))),
        ));
    }
    parts.extend(["place_name", "address"].map(|field| literal(message.text(field))));
    if place.is_object() {
        let (north, east) = (place.id("latitude"), place.id("longitude"));
        parts.push(link(
            &format!("{north}, {east}"),
            &format!("https://www.openstreetmap.org/?mlat={north}&mlon={east}"),
        ));
    }
    parts.push(literal(
        ["first_name", "last_name", "phone_number"].map(|field| contact.text(field)).join(" ").trim(),
    ));
    match message.get("forwarded_from") {
        Some(from) => stacked([
            format!("Forwarded from {}:", literal(from.as_str().unwrap_or("a deleted account"))),
            quoted(&stacked(parts)),
        ]),
        None => stacked(parts),
    }
}

fn add_reactions(out: &mut Output<'_>, folder: &str, line: &mut Line, message: &Value) -> Result<(), ConvertError> {
    for reaction in message.list("reactions") {
        let emoji = match reaction.text("type") {
            "paid" => "⭐".to_owned(),
            "custom_emoji" => {
                let name = format!("telegram_{}", &digest(reaction.text("document_id"))[..8]);
                out.custom_emoji(&name, &format!("{folder}{}", reaction.text("document_id")))?;
                name
            }
            _ => reaction.text("emoji").to_owned(),
        };
        let users = reaction.list("recent").iter().map(|user| person(out, user, "from")).collect();
        line.reactions.extend(reactions(&emoji, users, reaction.count("count")));
    }
    Ok(())
}

#[derive(Debug, Default)]
struct Chat {
    id: String,
    name: String,
    kind: String,
    /// Its room, unless it is left out.
    room: Option<String>,
    /// The name and the id of each author, by id.
    authors: BTreeMap<String, Value>,
    pins: HashSet<String>,
    /// The topic of each message that is in one.
    topics: HashMap<i64, i64>,
    /// If it has topics, the messages that are known to be in none.
    general: Option<HashSet<i64>>,
    /// The ids of its authors, by the names that they have had.
    named: HashMap<String, BTreeSet<String>>,
    /// The last message that could be read.
    last: i64,
}

impl Chat {
    fn learn(&mut self, message: &Value) {
        let (role, id) = (role(message), peer_id(message, role(message)));
        if !id.is_empty() && !self.authors.contains_key(&id) {
            self.authors.insert(id.clone(), serde_json::json!({"from": message[role], "from_id": id}));
        }
        if !id.is_empty() {
            self.named.entry(message.text(role).to_owned()).or_default().insert(id);
        }
        if message.text("action") == "topic_created" {
            self.general.get_or_insert_default();
        }
        self.pins.extend((message.text("action") == "pin_message").then(|| message.id("message_id")));
    }

    /// The authors whom a message adds (`true`) or removes. The export gives only their names, so a name that several
    /// have removes them all, and adds none.
    fn member_changes(&self, out: &Output<'_>, message: &Value) -> Vec<(String, bool)> {
        let is_in = match message.text("action") {
            "invite_members" => true,
            "remove_members" => false,
            _ => return Vec::new(),
        };
        let ids =
            message.list("members").iter().filter_map(|name| self.named.get(name.as_str().unwrap_or_default()));
        let ids = ids.filter(|ids| !is_in || ids.len() == 1).flatten();
        ids.filter_map(|id| Some((out.person_name(&format!("telegram:{id}"))?.to_owned(), is_in))).collect()
    }

    /// Adds the chat's room and people. `owner` is the id of the exported account, if the export says it.
    fn add_room(&mut self, out: &mut Output<'_>, owner: Option<&String>) {
        if ["saved_messages", "replies", "verification_codes"].contains(&self.kind.as_str())
            || self.id == SERVICE_ACCOUNT
        {
            let name = if self.name.is_empty() { &self.kind } else { &self.name };
            return out
                .preview
                .leave_out_file("chats that only the exported account could read, such as saved messages", name);
        }
        let members = self.authors.values().map(|author| person(out, author, "from")).collect();
        if ["personal_chat", "bot_chat"].contains(&self.kind.as_str()) {
            // The chat's id is just the other person's, so it is not unique across exported accounts.
            let peer = format!("user{}", self.id);
            let people: BTreeSet<&String> = self.authors.keys().chain(owner).chain([&peer]).collect();
            self.id = digest(&people.into_iter().map(String::as_str).collect::<Vec<_>>().join(" "));
            self.room = Some(out.conversation(&format!("telegram:{}", self.id), members));
            return;
        }
        let line = RoomLine {
            room: self.name.clone(),
            kind: self.kind.ends_with("_channel").then_some(RoomKind::Announcement),
            private: !self.kind.starts_with("public_"),
            ..RoomLine::default()
        };
        if line.private {
            out.preview
                .warn("the export has no lists of members, so a private group has only those who wrote in it");
        }
        self.room = Some(out.room(&format!("telegram:{}", self.id), line));
    }

    fn message(&mut self, out: &mut Output<'_>, folder: &str, message: &Value) -> Result<(), ConvertError> {
        let (Some(room), chat) = (self.room.clone(), &self.id) else { return Ok(()) };
        let id_of = |number: i64| format!("telegram:{chat}:{number}");
        let Some(number) =
            message["id"].as_i64().filter(|_| message["date"].is_string() || !message["date_unixtime"].is_null())
        else {
            let which =
                if message["id"].is_null() { format!("the one after {}", self.last) } else { message.id("id") };
            out.preview.leave_out(UNREADABLE, &format!("{which} in {room}"));
            return Ok(());
        };
        self.last = number;
        // A message in a topic replies to the topic's first message, or to another one in it.
        let target = message["reply_to_message_id"].as_i64().filter(|_| message["reply_to_peer_id"].is_null());
        let mut topic = target.and_then(|target| self.topics.get(&target).copied());
        if message.text("action") == "topic_created" {
            topic = Some(number);
            out.title(&room, &id_of(number), message.text("title"))?;
        }
        self.topics.extend(topic.map(|topic| (number, topic)));
        if let Some(general) = self.general.as_mut().filter(|_| topic.is_none()) {
            if target.is_none_or(|target| general.contains(&target)) {
                general.insert(number);
            } else {
                let why = "the topics of replies to deleted messages; they are in the room itself";
                out.preview.leave_out(why, &id_of(number));
            }
        }
        let (mut mentioned, seconds) = (Mentioned::default(), message.id("date_unixtime").parse::<i64>().ok());
        if seconds.is_none() {
            out.preview.warn("this export has times without a zone, which are read as UTC");
        }
        if UNSUPPORTED.iter().any(|field| !message[*field].is_null()) {
            out.preview
                .leave_out("games, giveaways, invoices, buttons and rich layouts in messages", &id_of(number));
        }
        let (kind, text) = match message.text("type") {
            "service" => {
                let (kind, words) = notice(message);
                (Some(kind.to_owned()), words)
            }
            _ => (None, content(out, message, &mut mentioned)),
        };
        let mut line = Line {
            id: id_of(number),
            room,
            user: person(out, message, role(message)),
            ts: seconds
                .map_or_else(|| message.text("date").to_owned(), |seconds| time_of(seconds.checked_mul(1_000))),
            text,
            reply_to: target.filter(|target| Some(*target) != topic).map(id_of),
            thread: topic.map(id_of),
            kind,
            // Older exports date the edit of an unedited message to 1970.
            edited: message.text("edited") > "1971",
            pinned: self.pins.contains(&number.to_string()),
            mentions: mentioned.0,
            ..Line::default()
        };
        add_reactions(out, folder, &mut line, message)?;
        for part in std::iter::once(message).chain(rich::objects(&message["rich_message"])) {
            files::attach(out, folder, &mut line, part);
        }
        let changes = self.member_changes(out, message);
        out.message_with_members(line, &changes)
    }
}

/// Converts the file `name`.
pub(super) fn convert(out: &mut Output<'_>, name: &str) -> Result<(), ConvertError> {
    out.has_titles = true;
    let (mut chats, mut owner) = (BTreeMap::<usize, Chat>::new(), None);
    walk(&mut JsonReader::open(out.files, name)?, 0, &mut |number, field, value| {
        let text = || {
            value
                .as_str()
                .map_or_else(|| value.as_number().map(ToString::to_string).unwrap_or_default(), str::to_owned)
        };
        match field {
            "id" => chats.entry(number).or_default().id = text(),
            "name" => chats.entry(number).or_default().name = text(),
            "type" => chats.entry(number).or_default().kind = text(),
            "messages" => chats.entry(number).or_default().learn(&value),
            "personal_information" => owner = Some(peer_id(&value, "user")).filter(|id| !id.is_empty()),
            "about" => {}
            _ => out.preview.leave_out("parts of the export other than chats", field),
        }
        Ok(())
    })?;
    chats.values_mut().for_each(|chat| chat.add_room(out, owner.as_ref()));
    out.preview.name = chats.get(&0).map_or("Telegram", |only| only.name.as_str()).to_owned();
    walk(&mut JsonReader::open(out.files, name)?, 0, &mut |number, field, value| match chats.get_mut(&number) {
        Some(chat) if field == "messages" => chat.message(out, split_name(name).0, &value),
        _ => Ok(()),
    })
}
