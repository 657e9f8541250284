//! A room as Element exports it in JSON: its events, and in a zip also its attachments.
//!
//! Edits, reactions and redactions are events of their own, so the file is read twice. A room is private unless its
//! events show that it was public.

use std::collections::{BTreeMap, HashMap, HashSet};

use hubbub_markup::{
    fields::Fields as _,
    text::{is_in_word, literal, outside_code, with_everyone},
    times::time_of,
};
use serde_json::Value;

use super::{
    html,
    input::{ConvertError, ExportFiles, below, split_name, stem_of},
    json::JsonReader,
    mentioned::Mentioned,
    output::Output,
    values::reactions,
};
use crate::line::{Line, PersonLine, RoomLine};

/// The state of a room and its messages, collected in the first pass.
#[derive(Debug, Default)]
struct Room {
    id: String,
    is_public: bool,
    /// Whether history was ever hidden from new members.
    hid_history: bool,
    /// Whether each person is in the room at the end.
    members: BTreeMap<String, bool>,
    displays: HashMap<String, String>,
    /// The newest content of edited messages, by message and sender.
    edits: HashMap<(String, String), Value>,
    /// The id, the emoji and the sender of each reaction, by message.
    reactions: HashMap<String, Vec<[String; 3]>>,
    redacted: HashSet<String>,
    threads: HashSet<String>,
    pins: Vec<Value>,
}

fn id_of(event: &str) -> String {
    format!("matrix:{event}")
}

impl Room {
    fn learn(&mut self, event: &Value) {
        let (content, sender) = (&event["content"], event.text("sender").to_owned());
        let (relation, target) =
            (content["m.relates_to"].text("rel_type"), content["m.relates_to"].text("event_id").to_owned());
        if self.id.is_empty() {
            event.text("room_id").clone_into(&mut self.id);
        }
        match (event.text("type"), relation) {
            ("m.room.join_rules", _) => self.is_public = content.text("join_rule") == "public",
            ("m.room.history_visibility", _) => {
                self.hid_history |= ["invited", "joined"].contains(&content.text("history_visibility"));
            }
            ("m.room.pinned_events", _) => self.pins = content.list("pinned").to_vec(),
            ("m.room.redaction", _) => {
                _ = self.redacted.insert(
                    [event, content]
                        .map(|one| one.text("redacts"))
                        .into_iter()
                        .max()
                        .unwrap_or_default()
                        .to_owned(),
                )
            }
            ("m.room.member", _) => {
                let user = event.text("state_key").to_owned();
                self.displays.extend(content["displayname"].as_str().map(|name| (user.clone(), name.to_owned())));
                self.members.insert(user, content.text("membership") == "join");
                return;
            }
            ("m.reaction", _) => self
                .reactions
                .entry(target)
                .or_default()
                .push([event.text("event_id"), content["m.relates_to"].text("key"), &sender].map(str::to_owned)),
            (_, "m.replace") => _ = self.edits.insert((target, sender.clone()), content["m.new_content"].clone()),
            (_, "m.thread") => _ = self.threads.insert(target),
            _ => {}
        }
        if !sender.is_empty() {
            self.members.entry(sender).or_insert(true);
        }
    }

    fn person(&self, out: &mut Output<'_>, user: &str) -> String {
        let name = user.trim_start_matches('@').split(':').next().unwrap_or_default();
        out.person(&id_of(user), |_| PersonLine {
            person: name.to_owned(),
            display: self.displays.get(user).cloned(),
            ..PersonLine::default()
        })
    }

    /// `body` is what was typed. The HTML beside it says which words are mentions, and replaces it if it has links or
    /// spoilers that `body` lacks.
    fn text(&self, out: &mut Output<'_>, content: &Value, is_reply: bool, mentioned: &mut Mentioned) -> String {
        let mut text = content.text("body");
        if let Some((_, answer)) = text.split_once("\n\n").filter(|_| is_reply && text.starts_with("> <")) {
            text = answer;
        }
        let html = content.text("formatted_body").rsplit("</mx-reply>").next().unwrap_or_default();
        let links = html::links(html);
        let is_lost = |(address, _): &(String, String)| {
            let bare = address.split_once("://").map(|(_, bare)| bare.trim_end_matches('/'));
            bare.is_some_and(|bare| !bare.starts_with("matrix.to/") && !text.contains(bare))
        };
        let mut mention = |address: &str| {
            let user = address.strip_prefix("https://matrix.to/#/")?.replace("%40", "@").replace("%3A", ":");
            user.starts_with('@').then(|| mentioned.person(&self.person(out, &user)))
        };
        let text = if html.is_empty() {
            literal(text)
        } else if html.contains("data-mx-spoiler") || links.iter().any(is_lost) {
            html::markdown(html, &mut mention)
        } else {
            links.iter().fold(text.to_owned(), |mut text, (address, words)| {
                let stands_alone = |at: &usize| {
                    let (before, after) = (&text[..*at], &text[at + words.len()..]);
                    !words.is_empty()
                        && !before.ends_with("<@")
                        && !before.ends_with(is_in_word)
                        && !after.starts_with(is_in_word)
                };
                let start = text.match_indices(words.as_str()).map(|(at, _)| at).find(stands_alone);
                if let Some((start, token)) = start.and_then(|start| Some((start, mention(address)?))) {
                    text.replace_range(start..start + words.len(), &token);
                }
                text
            })
        };
        outside_code(&text, &mut |part| with_everyone(part, "room"))
    }

    fn message(&self, out: &mut Output<'_>, folder: &str, room: &str, event: &Value) -> Result<(), ConvertError> {
        let (id, sender, original) = (event.text("event_id"), event.text("sender"), &event["content"]);
        let (relation, mut mentioned) = (&original["m.relates_to"], Mentioned::default());
        let bundled = &event["unsigned"]["m.relations"]["m.replace"];
        let edit = self.edits.get(&(id.to_owned(), sender.to_owned())).or(bundled["content"].get("m.new_content"));
        let content = edit.unwrap_or(original);
        let reply_to = relation["m.in_reply_to"]["event_id"].as_str().filter(|_| !relation.flag("is_falling_back"));
        let is_joining =
            content.text("membership") == "join" && event["unsigned"]["prev_content"].text("membership") != "join";
        let is_redacted = self.redacted.contains(id) || event["unsigned"]["redacted_because"].is_object();
        let (kind, text) = match event.text("type") {
            "m.room.message" if relation.text("rel_type") == "m.replace" => return Ok(()),
            "m.room.message" | "m.sticker" | "m.room.encrypted" if is_redacted => (Some("deleted"), String::new()),
            "m.room.message" | "m.sticker" if content.text("msgtype") != "m.bad.encrypted" => (
                (content.text("msgtype") == "m.emote").then_some("action"),
                self.text(out, content, reply_to.is_some(), &mut mentioned),
            ),
            "m.room.member" if is_joining => (Some("join"), "has joined".to_owned()),
            "m.room.member" if content.text("membership") == "leave" && event.text("state_key") == sender => {
                (Some("system"), "has left".to_owned())
            }
            "m.reaction" | "m.room.redaction" => return Ok(()),
            _ if event["state_key"].is_string() => return Ok(()),
            kind => {
                let is_encrypted = matches!(kind, "m.room.message" | "m.room.encrypted");
                out.preview.leave_out(
                    if is_encrypted {
                        "messages that were not decrypted for the export"
                    } else {
                        "events other than messages, such as polls and calls"
                    },
                    id,
                );
                return Ok(());
            }
        };
        let first = if relation.text("rel_type") == "m.thread" {
            relation["event_id"].as_str()
        } else {
            self.threads.get(id).map(String::as_str)
        };
        let mut line = Line {
            id: id_of(id),
            room: room.to_owned(),
            user: self.person(out, sender),
            ts: time_of(event["origin_server_ts"].as_i64()),
            text,
            reply_to: reply_to.map(id_of),
            thread: first.map(id_of),
            kind: kind.map(str::to_owned),
            bot: content.text("msgtype") == "m.notice",
            edited: edit.is_some() || bundled.is_object(),
            pinned: self.pins.iter().any(|pin| pin == id),
            mentions: mentioned.0,
            ..Line::default()
        };
        for [_, emoji, user] in
            self.reactions.get(id).into_iter().flatten().filter(|[id, ..]| !self.redacted.contains(id))
        {
            line.reactions.extend(reactions(emoji, vec![self.person(out, user)], None));
        }
        let has_file = event.text("type") == "m.sticker"
            || ["m.image", "m.file", "m.video", "m.audio"].contains(&content.text("msgtype"));
        if has_file && !is_redacted {
            let name = content.any_text(&["filename", "body"]);
            if name == content.text("body") {
                line.text.clear();
            }
            let file = attachment(out.files, folder, name, content["info"]["size"].as_u64());
            let ms = ["info", "org.matrix.msc1767.audio"].iter().find_map(|part| content[*part].count("duration"));
            let voice_ms = ms.filter(|_| content["org.matrix.msc3245.voice"].is_object());
            out.attach_voice(&mut line, file, name, "", voice_ms);
        }
        let left = (self.members.get(sender) == Some(&false)).then(|| (line.user.clone(), false));
        out.message_with_members(line, left.as_slice())
    }
}

/// Element adds the local time to a file's name, so a file is found by the beginning of its name and its size.
fn attachment<'a>(files: &'a dyn ExportFiles, folder: &str, name: &str, size: Option<u64>) -> Option<&'a str> {
    let named = ["images", "files", "videos", "audio", "stickers"]
        .iter()
        .flat_map(|kind| below(files, &format!("{folder}{kind}/{}", stem_of(name))));
    named.map(String::as_str).find(|file| size.is_none() || files.size(file) == size)
}

/// Converts the file `name`.
pub(super) fn convert(out: &mut Output<'_>, name: &str) -> Result<(), ConvertError> {
    let (head, mut room) = (JsonReader::open(out.files, name)?.head("messages", "room_name")?, Room::default());
    JsonReader::open(out.files, name)?.items_of("messages", &mut |event| {
        room.learn(&event);
        Ok(())
    })?;
    let line = RoomLine {
        room: head.text("room_name").to_owned(),
        topic: head.text("topic").to_owned(),
        private: !room.is_public,
        members: room.members.iter().filter(|(_, is_in)| **is_in).map(|(user, _)| room.person(out, user)).collect(),
        ..RoomLine::default()
    };
    let here = out.room(&id_of(if room.id.is_empty() { head.text("room_name") } else { &room.id }), line);
    if room.hid_history {
        out.preview.warn(&format!("`{here}` hid its history from later members, who will see all of it here"));
    }
    JsonReader::open(out.files, name)?
        .items_of("messages", &mut |event| room.message(out, split_name(name).0, &here, &event))
}
