//! The JSON of DiscordChatExporter: a file for each channel and thread, and perhaps a folder of media.
//!
//! The files say nothing about permissions, so a channel is open unless the operator names it as private. Nor do they
//! give the category of a forum, which is therefore private as soon as the operator names any category.

use std::collections::{BTreeSet, HashSet};

use hubbub_markup::{
    discord::{self, embed},
    fields::Fields as _,
    text::{is_in_word, outside_code, quoted, replace_after, replace_words, stacked},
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

/// Types of messages that Discord writes itself.
const NOTICES: [&str; 12] = [
    "RecipientAdd",
    "RecipientRemove",
    "Call",
    "ChannelNameChange",
    "ChannelIconChange",
    "ChannelPinnedMessage",
    "ThreadCreated",
    "8",
    "9",
    "10",
    "11",
    "21",
];

/// A channel or a thread.
#[derive(Debug, Default)]
struct Place {
    /// The folder of its file; media paths are relative to it.
    folder: String,
    room: String,
    thread: Option<String>,
}

/// A path that the exporter wrote, as a name in the export.
fn media(folder: &str, path: &str) -> String {
    format!("{folder}{}", path.replace('\\', "/").trim_start_matches("./"))
}

fn person(out: &mut Output<'_>, folder: &str, user: &Value) -> String {
    // A webhook has one id, but can use a different name for each message.
    let is_webhook = user.flag("isBot") && user.text("discriminator") == "0000" && user.list("roles").is_empty();
    let suffix = if is_webhook { format!("/{}", digest(user.text("name"))) } else { String::new() };
    out.person(&format!("discord:{}{suffix}", user.id("id")), |out| PersonLine {
        person: user.text("name").to_owned(),
        display: Some(user.text("nickname").to_owned()),
        nickname: Some(user.text("nickname").to_owned()),
        bot: user.flag("isBot"),
        avatar: out.picture(&media(folder, user.text("avatarUrl"))),
        ..PersonLine::default()
    })
}

/// The exporter writes mentions as `@nickname` and `#name`, unless it was told to keep the tags.
fn content(out: &mut Output<'_>, place: &Place, message: &Value, mentioned: &mut Mentioned) -> String {
    let named = |user: &Value| (user.any_text(&["nickname", "name"]).to_owned(), person(out, &place.folder, user));
    let mut people: Vec<(String, String)> = message.list("mentions").iter().map(named).collect();
    people.sort_by_key(|(shown, _)| std::cmp::Reverse(shown.len()));
    let text = discord::text(message.text("content"), &mut |target| match target.split_at_checked(1)? {
        ("@", id) => Some(mentioned.person(out.person_name(&format!("discord:{id}"))?)),
        ("#", id) => Some(mentioned.room(out.room_called(out.room_name(&format!("discord:{id}"))?)?)),
        _ => None,
    });
    outside_code(&text, &mut |part| {
        let part = replace_after(part, '@', true, &mut |after| {
            let is_next = |shown: &str| after.strip_prefix(shown).is_some_and(|rest| !rest.starts_with(is_in_word));
            let (shown, name) = people.iter().find(|(shown, _)| !shown.is_empty() && is_next(shown))?;
            Some((shown.len(), mentioned.person(name)))
        });
        replace_words(&part, '#', &mut |name| Some(mentioned.room(out.room_called(name)?)))
    })
}

fn custom_emoji(out: &mut Output<'_>, place: &Place, emoji: &Value) -> Result<(), ConvertError> {
    if emoji.id("id").is_empty() {
        Ok(())
    } else {
        out.custom_emoji(emoji.text("name"), &media(&place.folder, emoji.text("imageUrl")))
    }
}

/// The embeds of a message, other than previews of its links.
fn embeds(message: &Value) -> impl Iterator<Item = &Value> {
    let is_preview =
        |embed: &Value| !embed.text("url").is_empty() && message.text("content").contains(embed.text("url"));
    message.list("embeds").iter().filter(move |embed| !is_preview(embed))
}

/// A text with the embeds and stickers of its message.
fn shown(text: String, message: &Value) -> String {
    let stickers = message.list("stickers").iter().map(|sticker| format!("(sticker: {})", sticker.text("name")));
    stacked([text].into_iter().chain(embeds(message).map(embed)).chain(stickers))
}

fn attach_files(out: &mut Output<'_>, place: &Place, line: &mut Line, message: &Value) {
    for file in message.list("attachments") {
        out.attach(line, Some(&media(&place.folder, file.text("url"))), file.text("fileName"), file.text("url"));
    }
    let stickers = message.list("stickers").iter().map(|sticker| sticker.text("sourceUrl"));
    for path in embeds(message).map(|embed| embed["image"].text("url")).chain(stickers) {
        let file = media(&place.folder, path);
        // No browser shows a sticker in Lottie's format, and the text has its name.
        if out.files.size(&file).is_some() && !file.ends_with(".json") {
            out.attach(line, Some(&file), split_name(&file).1, "");
        }
    }
}

fn message(
    out: &mut Output<'_>,
    place: &Place,
    threads: &HashSet<String>,
    message: &Value,
) -> Result<(), ConvertError> {
    let (id, kind) = (format!("discord:{}", message.id("id")), message.id("type"));
    let (user, mut mentioned) = (person(out, &place.folder, &message["author"]), Mentioned::default());
    let forwarded = &message["forwardedMessage"];
    let [own, passed_on] = [message, forwarded].map(|part| shown(content(out, place, part, &mut mentioned), part));
    let target = Some(message["reference"].id("messageId")).filter(|target| kind == "Reply" && !target.is_empty());
    let mut line = Line {
        room: place.room.clone(),
        user,
        ts: message.text("timestamp").to_owned(),
        text: stacked([own, quoted(&passed_on)]),
        reply_to: target.map(|target| format!("discord:{target}")),
        // A thread has the id of the message that it was started from.
        thread: place.thread.clone().or_else(|| threads.get(&id).cloned()),
        kind: if kind == "GuildMemberJoin" {
            Some("join")
        } else {
            NOTICES.contains(&kind.as_str()).then_some("system")
        }
        .map(str::to_owned),
        bot: message["author"].flag("isBot"),
        edited: message["timestampEdited"].is_string(),
        pinned: message.flag("isPinned"),
        mentions: mentioned.0,
        id,
        ..Line::default()
    };
    message.list("inlineEmojis").iter().try_for_each(|emoji| custom_emoji(out, place, emoji))?;
    for reaction in message.list("reactions") {
        custom_emoji(out, place, &reaction["emoji"])?;
        let users = reaction.list("users").iter().map(|user| person(out, &place.folder, user)).collect();
        line.reactions.extend(reactions(reaction["emoji"].text("name"), users, reaction.count("count")));
    }
    attach_files(out, place, &mut line, message);
    attach_files(out, place, &mut line, forwarded);
    let mut changes = Vec::new();
    if matches!(kind.as_str(), "RecipientAdd" | "RecipientRemove") {
        let whom = message.list("mentions").first().unwrap_or(&message["author"]);
        changes.push((person(out, &place.folder, whom), kind == "RecipientAdd"));
    }
    out.message_with_members(line, &changes)
}

/// `closed` collects the parents of threads that are made private for lack of a category, if that is wanted.
fn place(
    out: &mut Output<'_>,
    file: &str,
    channel: &Value,
    closed: Option<&mut BTreeSet<String>>,
) -> Result<Place, ConvertError> {
    let (id, kind, name) = (format!("discord:{}", channel.id("id")), channel.text("type"), channel.text("name"));
    let line = RoomLine {
        room: name.to_owned(),
        kind: ["GuildNews", "GuildAnnouncement"].contains(&kind).then_some(RoomKind::Announcement),
        topic: channel.text("topic").to_owned(),
        category: Some(channel.text("category").to_owned()),
        ..RoomLine::default()
    };
    let (room, thread) = match kind {
        "DirectTextChat" | "DirectGroupTextChat" => (out.conversation(&id, Vec::new()), None),
        // Hubbub has no private threads, so this becomes a private room.
        "GuildPrivateThread" => (out.room(&id, RoomLine { private: true, ..line }), None),
        _ if kind.ends_with("Thread") => {
            let (parent, called) = (format!("discord:{}", channel.id("categoryId")), channel.text("category"));
            let closed = closed.filter(|_| out.room_name(&parent).is_none() && !out.is_named_private(called));
            let line = RoomLine { room: called.to_owned(), private: closed.is_some(), ..RoomLine::default() };
            let room = out.room_of_unknown_access(&parent, line);
            closed.into_iter().for_each(|closed| _ = closed.insert(room.clone()));
            out.title(&room, &id, name)?;
            (room, Some(id))
        }
        _ => (out.room_of_unknown_access(&id, line), None),
    };
    Ok(Place { folder: split_name(file).0.to_owned(), room, thread })
}

pub(super) fn convert(out: &mut Output<'_>, names: &[&str]) -> Result<(), ConvertError> {
    out.has_titles = true;
    let (files, mut heads) = (out.files, Vec::new());
    for name in names {
        heads.push((*name, JsonReader::open(files, name)?.head("messages", "channel")?));
    }
    heads.sort_by_key(|(_, head)| head["channel"].text("type").ends_with("Thread"));
    let mut channels =
        heads.iter().map(|(_, head)| &head["channel"]).filter(|one| !one.text("type").ends_with("Thread"));
    let has_private_category = channels.any(|channel| out.is_named_private(channel.text("category")));
    let (mut places, mut closed) = (Vec::new(), BTreeSet::new());
    for (name, head) in &heads {
        places.push((*name, place(out, name, &head["channel"], has_private_category.then_some(&mut closed))?));
    }
    heads.iter().take(1).for_each(|(_, head)| head["guild"].text("name").clone_into(&mut out.preview.name));
    out.preview.warn_about(&closed, |rooms| {
        format!("these rooms are private, as the export does not give their category; open the public ones in their settings: {rooms}")
    });
    let threads: HashSet<String> = places.iter().filter_map(|(_, place)| place.thread.clone()).collect();
    for (name, place) in &places {
        JsonReader::open(files, name)?.items_of("messages", &mut |one| {
            if one.is_object() {
                return message(out, place, &threads, &one);
            }
            out.preview.leave_out(UNREADABLE, name);
            Ok(())
        })?;
    }
    Ok(())
}
