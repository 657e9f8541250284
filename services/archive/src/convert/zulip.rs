//! Zulip's export: tables in `realm.json`, messages in numbered files, and folders of uploads and emoji.
//!
//! A topic becomes a thread with its title.

use std::collections::{HashMap, HashSet};

use serde_json::Value;

use super::{
    input::{ConvertError, below, split_name},
    json::{Fields as _, JsonReader},
    output::{Output, UNREADABLE},
    text::{Mentioned, outside_code, replace_after, until},
    values::{digest, reactions},
};
use crate::line::{Line, PersonLine, RoomLine};

/// The tables of `realm.json` that are read, and how they link to each other.
#[derive(Debug, Default)]
struct Realm {
    root: String,
    /// What begins the ids of everything in it.
    prefix: String,
    /// Each recipient's type (1 a person, 2 a channel, 3 a group) and the id of that.
    recipients: HashMap<i64, (i64, i64)>,
    subscribers: HashMap<i64, Vec<i64>>,
    /// The emoji and the user of each reaction, by message.
    reactions: HashMap<i64, Vec<(String, i64)>>,
    /// Ids of people by their full names.
    by_name: HashMap<String, i64>,
    titled: HashSet<String>,
}

fn number(row: &Value, field: &str) -> i64 {
    row[field].as_i64().unwrap_or_default()
}

/// The emoji of a reaction: its code points, such as `1f44d`, or the name of a custom one.
fn emoji_of(reaction: &Value) -> String {
    let points = reaction
        .text("emoji_code")
        .split('-')
        .map(|point| u32::from_str_radix(point, 16).ok().and_then(char::from_u32));
    let unicode = points.collect::<Option<String>>().filter(|_| reaction.text("reaction_type") == "unicode_emoji");
    unicode.unwrap_or_else(|| reaction.text("emoji_name").to_owned())
}

/// Turns fenced quotes and spoilers into Hubbub's.
fn without_fences(text: &str) -> String {
    let (mut out, mut open): (Vec<String>, Vec<(&str, &str)>) = (Vec::new(), Vec::new());
    for line in text.split('\n') {
        let info = line.trim_start_matches(['`', '~']);
        let (fence, info) = (&line[..line.len() - info.len()], info.split_whitespace().next().unwrap_or_default());
        let is_ours = |kind: &str| matches!(kind, "quote" | "quoted" | "spoiler");
        let (quotes, inner) =
            (open.iter().filter(|(_, kind)| kind.starts_with("quote")).count(), open.last().map(|(_, kind)| *kind));
        let is_fence = if info.is_empty() && open.last().is_some_and(|(opening, _)| *opening == fence) {
            open.pop().is_some_and(|(_, kind)| is_ours(kind))
        } else if fence.len() >= 3 && inner.is_none_or(is_ours) && open.len() < 8 {
            open.push((fence, info));
            is_ours(info)
        } else {
            false
        };
        let mark = if inner == Some("spoiler") && fence.len() < 3 && !line.trim().is_empty() { "||" } else { "" };
        out.extend((!is_fence).then(|| format!("{}{mark}{line}{mark}", "> ".repeat(quotes))));
    }
    out.join("\n")
}

impl Realm {
    fn id(&self, what: &str, id: i64) -> String {
        format!("{}:{what}{id}", self.prefix)
    }

    fn person(&self, out: &mut Output<'_>, id: i64) -> String {
        out.named_person(&self.id("user", id), &format!("user {id}"))
    }

    fn read(out: &mut Output<'_>, root: &str) -> Result<Self, ConvertError> {
        let mut realm = Self { root: root.to_owned(), ..Self::default() };
        let (mut users, mut streams, mut emoji, mut about) = (Vec::new(), Vec::new(), Vec::new(), Vec::new());
        JsonReader::open(out.files, &format!("{root}realm.json"))?.fields(&mut |table, reader| {
            let is_read = ["realm", "userprofile", "stream", "recipient", "subscription", "reaction"];
            let Some(table) =
                table.strip_prefix("zerver_").filter(|table| is_read.iter().any(|read| table.starts_with(read)))
            else {
                return reader.skip();
            };
            reader.items(&mut |mut row| {
                match table {
                    "realm" => about.push(row),
                    "realmemoji" => emoji.push(row),
                    "stream" => streams.push(row),
                    "recipient" => {
                        _ = realm
                            .recipients
                            .insert(number(&row, "id"), (number(&row, "type"), number(&row, "type_id")))
                    }
                    "subscription" if row["active"] != false => realm
                        .subscribers
                        .entry(number(&row, "recipient"))
                        .or_default()
                        .push(number(&row, "user_profile")),
                    "reaction" => realm
                        .reactions
                        .entry(number(&row, "message"))
                        .or_default()
                        .push((emoji_of(&row), number(&row, "user_profile"))),
                    "userprofile" | "userprofile_mirrordummy" | "userprofile_crossrealm" => {
                        // A row has a hundred settings besides.
                        let kept = ["id", "full_name", "email", "delivery_email", "is_bot", "is_active"];
                        row.as_object_mut()
                            .into_iter()
                            .for_each(|row| row.retain(|field, _| kept.contains(&field.as_str())));
                        users.push(row);
                    }
                    _ => {}
                }
                Ok(())
            })
        })?;
        let about = about.pop().unwrap_or_default();
        (realm.prefix, out.preview.name) =
            (format!("zulip:{}", about.text("string_id")), about.text("name").to_owned());
        for user in &users {
            realm.by_name.insert(user.text("full_name").to_owned(), number(user, "id"));
            out.person(&realm.id("user", number(user, "id")), |_| PersonLine {
                person: Some(user.text("full_name")).filter(|name| !name.is_empty()).unwrap_or("Zulip").to_owned(),
                email: Some(user.any_text(&["delivery_email", "email"]).to_owned()),
                bot: user.flag("is_bot") || user["full_name"].is_null(),
                disabled: user["is_active"] == false,
                ..PersonLine::default()
            });
        }
        realm.add_streams(out, &streams);
        let pictures: HashMap<&str, &String> =
            below(out.files, &format!("{root}emoji/")).iter().map(|name| (split_name(name).1, name)).collect();
        for one in emoji.iter().filter(|one| !one.flag("deactivated")) {
            out.custom_emoji(
                one.text("name"),
                pictures.get(one.text("file_name")).map_or("", |name| name.as_str()),
            )?;
        }
        Ok(realm)
    }

    fn add_streams(&self, out: &mut Output<'_>, streams: &[Value]) {
        let recipients: HashMap<i64, i64> = self
            .recipients
            .iter()
            .filter(|(_, (kind, _))| *kind == 2)
            .map(|(id, (_, stream))| (*stream, *id))
            .collect();
        for stream in streams {
            let (id, private) = (number(stream, "id"), stream.flag("invite_only"));
            if private && stream["history_public_to_subscribers"] == false {
                out.preview.warn(
                    "some private channels hid their history from later members, who will see all of it here",
                );
            }
            let subscribers = recipients.get(&id).and_then(|recipient| self.subscribers.get(recipient));
            let line = RoomLine {
                room: stream.text("name").to_owned(),
                topic: stream.text("description").to_owned(),
                archived: stream.flag("deactivated"),
                private,
                members: subscribers.into_iter().flatten().map(|user| self.person(out, *user)).collect(),
                ..RoomLine::default()
            };
            out.room(&self.id("stream", id), line);
        }
    }

    fn room(&self, out: &mut Output<'_>, message: &Value) -> Option<String> {
        let recipient = number(message, "recipient");
        let mut people = match *self.recipients.get(&recipient)? {
            (2, stream) => return out.room_name(&self.id("stream", stream)).map(str::to_owned),
            (1, other) => vec![number(message, "sender"), other],
            _ => self.subscribers.get(&recipient)?.clone(),
        };
        people.sort_unstable();
        let members = people.iter().map(|user| self.person(out, *user)).collect();
        Some(out.conversation(&format!("{}:{people:?}", self.prefix), members))
    }

    fn text(&self, out: &Output<'_>, content: &str, mentioned: &mut Mentioned) -> String {
        outside_code(&without_fences(content), &mut |part| {
            let part = replace_after(part, '@', false, &mut |after| {
                let marked = after.strip_prefix('_').unwrap_or(after);
                let inner = until(marked.strip_prefix("**")?, "**")?;
                let (name, id) = inner.rsplit_once('|').map_or((inner, None), |(name, id)| (name, id.parse().ok()));
                let person = id
                    .or_else(|| self.by_name.get(name).copied())
                    .and_then(|id| out.person_name(&self.id("user", id)));
                let with = match (person, name) {
                    (Some(person), _) => mentioned.person(person),
                    (None, "all" | "everyone" | "stream" | "channel") => "@everyone".to_owned(),
                    (None, _) => format!("@{name}"),
                };
                Some((after.len() - marked.len() + inner.len() + 4, with))
            });
            replace_after(&part, '#', true, &mut |after| {
                let inner = until(after.strip_prefix("**")?, "**")?;
                let (stream, topic) = inner
                    .split_once('>')
                    .map_or((inner, String::new()), |(stream, topic)| (stream, format!(" > {topic}")));
                Some((inner.len() + 4, mentioned.room(out.room_called(stream)?) + &topic))
            })
        })
    }

    fn message(&mut self, out: &mut Output<'_>, message: &Value) -> Result<(), ConvertError> {
        let id = self.id("", number(message, "id"));
        let Some(room) = self.room(out, message) else {
            out.preview.leave_out(UNREADABLE, &id);
            return Ok(());
        };
        let (content, mut mentioned, mut uploads) = (message.text("content"), Mentioned::default(), Vec::new());
        let action = content.strip_prefix("/me ");
        let text =
            replace_after(&self.text(out, action.unwrap_or(content), &mut mentioned), '[', false, &mut |after| {
                let name = until(after, "](/user_uploads/").filter(|name| !name.contains("]("))?;
                let start = name.len() + "](/user_uploads/".len();
                let path = until(&after[start..], ")")?;
                uploads.push((name.to_owned(), format!("{}uploads/{path}", self.root)));
                Some((start + path.len() + 1, name.to_owned()))
            });
        let topic = message.text("subject").trim();
        let is_topic = out.room_called(&room).is_some() && !["", "(no topic)"].contains(&topic);
        // Zulip ignores case, and marks a resolved topic in its name.
        let thread = is_topic.then(|| topic.trim_start_matches("✔ ").to_lowercase());
        if let Some(thread) =
            thread.as_ref().filter(|thread| self.titled.insert(digest(&format!("{room}\n{thread}"))))
        {
            out.title(&room, thread, topic)?;
        }
        let sent = message.get("date_sent").unwrap_or(&message["pub_date"]);
        let mut line = Line {
            id,
            room,
            user: self.person(out, number(message, "sender")),
            ts: sent
                .as_f64()
                .map_or_else(|| sent.as_str().unwrap_or_default().to_owned(), |seconds| format!("{seconds:.6}")),
            text,
            thread,
            kind: action.map(|_| "action".to_owned()),
            edited: !message["last_edit_time"].is_null(),
            mentions: mentioned.0,
            ..Line::default()
        };
        for (emoji, user) in self.reactions.remove(&number(message, "id")).unwrap_or_default() {
            line.reactions.extend(reactions(&emoji, vec![self.person(out, user)], None));
        }
        uploads.iter().for_each(|(name, file)| out.attach(&mut line, Some(file), name, ""));
        out.message(line)
    }
}

/// Converts the export in the folder `root`.
pub(super) fn convert(out: &mut Output<'_>, root: &str) -> Result<(), ConvertError> {
    let (files, mut realm) = (out.files, Realm::read(out, root)?);
    for name in below(files, &format!("{root}messages-")) {
        JsonReader::open(files, name)?.items_of("zerver_message", &mut |message| realm.message(out, &message))?;
    }
    Ok(())
}
