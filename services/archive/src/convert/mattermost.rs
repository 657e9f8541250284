//! Mattermost's bulk export: one object a line, with attachments and emoji in folders beside it.
//!
//! Posts have no ids there, so they are known by their channel and time. Several teams become categories.

use std::collections::{BTreeMap, HashMap, HashSet};

use hubbub_markup::{
    fields::Fields as _,
    slack,
    text::{outside_code, replace_words, stacked, with_known_emoji},
    times::time_of,
};
use serde_json::{Value, json};

use super::{
    input::{ConvertError, split_name},
    json::JsonReader,
    mentioned::Mentioned,
    output::{Output, UNREADABLE},
    values::{digest, reactions},
};
use crate::line::{Line, PersonLine, RoomLine};

/// The data from the lines that precede the posts.
#[derive(Debug, Default)]
struct Server {
    /// The folder of the export's main file.
    folder: String,
    /// Ids of people by their user names.
    people: HashMap<String, String>,
}

fn channel_id(team: &str, channel: &str) -> String {
    format!("mattermost:{team}/{channel}")
}

impl Server {
    /// Newer versions put files below `data/`, and leave that out of their paths.
    fn file(&self, out: &Output<'_>, path: &str) -> String {
        let names = ["data/", "data/data/", ""]
            .map(|data| format!("{}{data}{}", self.folder, path.trim_start_matches("./")));
        names.into_iter().find(|name| out.files.size(name).is_some()).unwrap_or_default()
    }

    fn add_person(&mut self, out: &mut Output<'_>, user: &Value, bot: bool) -> String {
        let (name, full) =
            (user.text("username"), format!("{} {}", user.text("first_name"), user.text("last_name")));
        // The email address survives a rename.
        let id = format!("mattermost:{}", digest(user.any_text(&["email", "username"])));
        let display =
            [user.any_text(&["display_name", "nickname"]), full.trim()].into_iter().find(|name| !name.is_empty());
        let avatar = self.file(out, user.text("profile_image"));
        self.people.insert(name.to_owned(), id.clone());
        out.person(&id, |out| PersonLine {
            person: name.to_owned(),
            display: display.map(str::to_owned),
            nickname: Some(user.text("nickname").to_owned()),
            bio: Some(user.any_text(&["position", "description"]).to_owned()),
            email: Some(user.text("email").to_owned()),
            bot: bot || user.flag("is_bot"),
            disabled: user["delete_at"].as_i64() > Some(0),
            avatar: out.picture(&avatar),
            ..PersonLine::default()
        })
    }

    fn person(&self, out: &mut Output<'_>, name: &str) -> String {
        out.named_person(self.people.get(name).map_or(name, String::as_str), name)
    }

    fn conversation(&self, out: &mut Output<'_>, members: &[Value]) -> (String, String) {
        let mut names: Vec<&str> =
            members.iter().map(|member| member.as_str().unwrap_or_else(|| member.text("username"))).collect();
        names.sort_unstable();
        let members = names.iter().map(|name| self.person(out, name)).collect();
        let mut ids: Vec<&str> =
            names.iter().map(|name| self.people.get(*name).map_or(*name, String::as_str)).collect();
        ids.sort_unstable();
        let id = format!("mattermost:{}", digest(&ids.join(" ")));
        (out.conversation(&id, members), id)
    }

    fn line(&self, out: &mut Output<'_>, (room, channel): &(String, String), team: &str, post: &Value) -> Line {
        let user = match post["props"].text("override_username") {
            // The post's user only owns the webhook.
            name if !name.is_empty() && post["props"].text("from_webhook") == "true" => {
                out.webhook("mattermost", name)
            }
            _ => self.person(out, post.text("user")),
        };
        let mut mentioned = Mentioned::default();
        let text = outside_code(post.text("message"), &mut |part| {
            let part = replace_words(part, '@', &mut |name| match name {
                "all" | "channel" => Some("@everyone".to_owned()),
                _ => Some(mentioned.person(out.person_name(self.people.get(&name.to_lowercase())?)?)),
            });
            with_known_emoji(&replace_words(&part, '~', &mut |name| {
                Some(mentioned.room(out.room_name(&channel_id(team, name))?))
            }))
        });
        let kind = match post.text("type") {
            "system_join_channel" | "system_join_team" => Some("join"),
            "me" => Some("action"),
            kind => kind.starts_with("system_").then_some("system"),
        };
        let attachments = slack::message(&json!({"attachments": post["props"]["attachments"]}), &mut |_| None);
        let mut line = Line {
            id: format!("{channel}:{}", post.id("create_at")),
            room: room.clone(),
            user,
            ts: time_of(post["create_at"].as_i64()),
            text: stacked([text, attachments]),
            kind: kind.map(str::to_owned),
            bot: ["from_bot", "from_webhook"].iter().any(|mark| post["props"].text(mark) == "true"),
            edited: post["edit_at"].as_i64() > Some(0),
            pinned: post.flag("is_pinned"),
            mentions: mentioned.0,
            ..Line::default()
        };
        for reaction in post.list("reactions") {
            line.reactions.extend(reactions(
                reaction.text("emoji_name"),
                vec![self.person(out, reaction.text("user"))],
                None,
            ));
        }
        for path in post.list("attachments").iter().map(|file| file.text("path")) {
            out.attach(&mut line, Some(&self.file(out, path)), split_name(path).1, "");
        }
        line
    }

    fn post(&self, out: &mut Output<'_>, post: &Value) -> Result<(), ConvertError> {
        let (team, name) = (post.text("team"), post.text("channel"));
        let place = if post["channel_members"].is_array() {
            self.conversation(out, post.list("channel_members"))
        } else {
            // A channel that the export does not list may have been private.
            let id = channel_id(team, name);
            (out.room(&id, RoomLine { room: name.to_owned(), private: true, ..RoomLine::default() }), id)
        };
        let mut first = self.line(out, &place, team, post);
        let thread = Some(first.id.clone()).filter(|_| !post.list("replies").is_empty());
        first.thread.clone_from(&thread);
        let named = |field: &str| {
            let id = self.people.get(&post["props"].text(field).to_lowercase())?;
            out.person_name(id).map(str::to_owned)
        };
        let change = match post.text("type") {
            "system_leave_channel" => Some((first.user.clone(), false)),
            "system_remove_from_channel" => named("removedUsername").map(|person| (person, false)),
            "system_add_to_channel" => named("addedUsername").map(|person| (person, true)),
            _ => None,
        };
        out.message_with_members(first, change.as_slice())?;
        for reply in post.list("replies") {
            // The first message of a thread is the earliest, so no reply may be dated before it.
            let ts = time_of(reply["create_at"].as_i64().max(post["create_at"].as_i64()));
            let line = Line { thread: thread.clone(), ts, ..self.line(out, &place, team, reply) };
            out.message(line)?;
        }
        Ok(())
    }
}

/// Reads teams, channels, people and emoji.
fn read_server(out: &mut Output<'_>, name: &str) -> Result<Server, ConvertError> {
    let mut server = Server { folder: split_name(name).0.to_owned(), people: HashMap::new() };
    let (mut teams, mut channels, mut members) =
        (BTreeMap::new(), Vec::new(), HashMap::<String, Vec<String>>::new());
    let (mut conversations, mut open_teams) = (Vec::new(), HashSet::new());
    JsonReader::open(out.files, name)?.all(&mut |mut line| {
        let kind = line.text("type").to_owned();
        let object = line.get_mut(&kind).map(Value::take).unwrap_or_default();
        match kind.as_str() {
            "team" => {
                let name = object.text("name");
                teams.insert(name.to_owned(), object.any_text(&["display_name", "name"]).to_owned());
                open_teams.extend(object.flag("allow_open_invite").then(|| name.to_owned()));
            }
            "channel" => channels.push(object),
            "direct_channel" => conversations.push(object),
            "emoji" => out.custom_emoji(object.text("name"), &server.file(out, object.text("image")))?,
            "user" | "bot" => {
                let person = server.add_person(out, &object, kind == "bot");
                for team in object.list("teams") {
                    for channel in team.list("channels") {
                        members
                            .entry(channel_id(team.text("name"), channel.text("name")))
                            .or_default()
                            .push(person.clone());
                    }
                }
            }
            _ => {}
        }
        Ok(())
    })?;
    if teams.len() > 1 {
        out.preview
            .warn("each team becomes a category; the channels of a team that was not open to all are private");
    } else {
        out.preview.name = teams.values().next().cloned().unwrap_or_default();
    }
    for channel in &channels {
        let id = channel_id(channel.text("team"), channel.text("name"));
        let line = RoomLine {
            room: channel.any_text(&["display_name", "name"]).to_owned(),
            topic: channel.any_text(&["purpose", "header"]).to_owned(),
            category: teams.get(channel.text("team")).filter(|_| teams.len() > 1).cloned(),
            archived: channel["deleted_at"].as_i64() > Some(0),
            // An open channel in a closed team was not public.
            private: channel.text("type") != "O" || teams.len() > 1 && !open_teams.contains(channel.text("team")),
            members: members.remove(&id).unwrap_or_default(),
            ..RoomLine::default()
        };
        out.room(&id, line);
    }
    for conversation in &conversations {
        server.conversation(
            out,
            conversation.list(if conversation["participants"].is_array() { "participants" } else { "members" }),
        );
    }
    Ok(server)
}

/// Converts the file `name`.
pub(super) fn convert(out: &mut Output<'_>, name: &str) -> Result<(), ConvertError> {
    let (server, mut number) = (read_server(out, name)?, 0);
    JsonReader::open(out.files, name)?.all(&mut |line| {
        number += 1;
        let why = match line.text("type") {
            kind @ ("post" | "direct_post") => return server.post(out, &line[kind]),
            "version" | "team" | "channel" | "direct_channel" | "user" | "bot" | "emoji" => return Ok(()),
            "role" | "scheme" => "roles and permission schemes",
            "" => UNREADABLE,
            _ => "lines of a kind that Hubbub does not know",
        };
        out.preview.leave_out(why, &format!("line {number}"));
        Ok(())
    })
}
