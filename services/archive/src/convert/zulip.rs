//! Zulip's export: tables in `realm.json`, messages in numbered files, and folders of uploads and emoji.
//!
//! A topic becomes a thread with its title.

mod markup;
mod profiles;

use std::collections::{HashMap, HashSet};

use hubbub_markup::{
    fields::Fields as _,
    text::{outside_code, replace_after, until},
};
use serde_json::Value;

use self::profiles::ProfileFields;
use super::{
    input::{ConvertError, ExportFiles, below, split_name},
    json::JsonReader,
    mentioned::Mentioned,
    output::{Output, UNREADABLE},
    values::{digest, reactions},
};
use crate::line::{Line, PersonLine, RoomLine};

/// The tables of `realm.json` that are read, and how they link to each other.
#[derive(Debug, Default)]
struct Realm {
    root: String,
    /// The prefix of all ids from this realm.
    prefix: String,
    /// Each recipient's type (1 a person, 2 a channel, 3 a group) and the id of that.
    recipients: HashMap<i64, (i64, i64)>,
    subscribers: HashMap<i64, Vec<i64>>,
    /// The emoji and the user of each reaction, by message.
    reactions: HashMap<i64, Vec<(String, i64)>>,
    /// The sender and the content of each change to a poll or a list of tasks, by message.
    submessages: HashMap<i64, Vec<(i64, Value)>>,
    /// Ids of people by their full names.
    by_name: HashMap<String, i64>,
    titled: HashSet<String>,
}

fn number(row: &Value, field: &str) -> i64 {
    row[field].as_i64().unwrap_or_default()
}

/// The emoji of a reaction: its code points, such as `1f44d`, or the name of a custom one.
fn emoji_of(reaction: &Value) -> String {
    let unicode =
        markup::emoji_of(reaction.text("emoji_code")).filter(|_| reaction.text("reaction_type") == "unicode_emoji");
    unicode.unwrap_or_else(|| reaction.text("emoji_name").to_owned())
}

/// The files of uploaded avatars, by the ids of their users.
fn avatars(files: &dyn ExportFiles, root: &str) -> Result<HashMap<i64, String>, ConvertError> {
    let (list, mut avatars) = (format!("{root}avatars/records.json"), HashMap::new());
    if files.size(&list).is_some() {
        JsonReader::open(files, &list)?.all(&mut |record| {
            let (user, path) = (number(&record, "user_profile_id"), record.text("path"));
            // The others are scaled copies.
            if path.ends_with(".original") || !avatars.contains_key(&user) {
                avatars.insert(user, format!("{root}avatars/{path}"));
            }
            Ok(())
        })?;
    }
    Ok(avatars)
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
        let mut profiles = ProfileFields::default();
        JsonReader::open(out.files, &format!("{root}realm.json"))?.fields(&mut |table, reader| {
            let is_read = [
                "realm",
                "userprofile",
                "stream",
                "recipient",
                "subscription",
                "reaction",
                "submessage",
                "customprofilefield",
            ];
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
                    "customprofilefield" => profiles.add_field(&row),
                    "customprofilefieldvalue" => profiles.add_value(&row),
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
                    "submessage" => realm.submessages.entry(number(&row, "message")).or_default().push((
                        number(&row, "sender"),
                        serde_json::from_str(row.text("content")).unwrap_or_default(),
                    )),
                    "userprofile" | "userprofile_mirrordummy" | "userprofile_crossrealm" => {
                        // Drop the row's hundred or so other settings.
                        let kept =
                            ["id", "full_name", "email", "delivery_email", "is_bot", "is_active", "timezone"];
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
        let avatars = avatars(out.files, root)?;
        for user in &users {
            realm.by_name.insert(user.text("full_name").to_owned(), number(user, "id"));
            out.person(&realm.id("user", number(user, "id")), |out| PersonLine {
                avatar: avatars.get(&number(user, "id")).and_then(|file| out.picture(file)),
                person: Some(user.text("full_name")).filter(|name| !name.is_empty()).unwrap_or("Zulip").to_owned(),
                bio: profiles.bio(user),
                pronouns: profiles.pronouns(user),
                time_zone: Some(user.text("timezone").to_owned()),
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

    fn text(&self, out: &Output<'_>, content: &str, html: &str, mentioned: &mut Mentioned) -> String {
        outside_code(&markup::without_fences(content), &mut |part| {
            // An uploaded picture is attached like any other file.
            let part =
                replace_after(&markup::with_times(&markup::with_emoji(part, html)), '!', false, &mut |after| {
                    let name = until(after.strip_prefix('[')?, "](/user_uploads/")?;
                    (!name.contains(']')).then(|| (0, String::new()))
                });
            let part = replace_after(&part, '@', false, &mut |after| {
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
        let poll = self.submessages.remove(&number(message, "id")).and_then(|all| markup::poll_result(&all));
        if poll.is_none() && ["/poll", "/todo"].iter().any(|widget| content.starts_with(widget)) {
            out.preview.leave_out("votes in polls, and changes to lists of tasks", &id);
        }
        let text = poll.unwrap_or_else(|| {
            self.text(out, action.unwrap_or(content), message.text("rendered_content"), &mut mentioned)
        });
        let text = replace_after(&text, '[', false, &mut |after| {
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
