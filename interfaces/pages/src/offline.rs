//! The pages of an export, which a browser opens without a server: an index, and pages for each room and thread.

use std::collections::{BTreeSet, HashMap};

use hubbub_actors::{Hub, claims::Claims};
use hubbub_archive::bundle::{Bundle, file_path};
use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, Seq, UserId},
    markdown::{Named, named_in, parse},
    message::MessageState,
};
use hubbub_storage::{StoreError, Window, metadata::Room, refusal::store_refusal};

use super::{
    html::Html,
    markup::{self, Medium, Names},
    people::Person,
};

/// Messages on one page.
const PAGE: usize = 500;
const STYLE: &str = include_str!("offline.css");

/// The name of a room's page with this number, in the folder `pages/`.
fn page_name(room: RoomId, number: u64) -> String {
    format!("{room}-{number}.html")
}

fn begin(title: &str, root: &str) -> Html {
    let mut html = Html::default();
    html.markup(
        "<!doctype html><html lang='en'><meta charset='utf-8'><meta name='viewport' content='width=device-width'>",
    );
    html.markup("<meta http-equiv='content-security-policy' content=\"script-src 'none'\"><title>").text(title);
    html.markup("</title><link rel='stylesheet' href='")
        .text(root)
        .markup("style.css'><h1 dir='auto'>")
        .text(title)
        .markup("</h1>");
    html
}

fn write_link(html: &mut Html, href: &str, words: &str) {
    html.markup("<a dir='auto' href='").text(href).markup("'>").text(words).markup("</a>");
}

struct Writer<'a> {
    hub: &'a Hub,
    bundle: &'a Bundle,
    /// The rooms; people are loaded for each page.
    names: Names,
}

fn read<T>(result: Result<T, StoreError>) -> Result<T, Refusal> {
    result.map_err(|error| store_refusal(&error))
}

impl Writer<'_> {
    async fn load_people(&mut self, room: &Room, messages: &mut [MessageState]) -> Result<(), Refusal> {
        let claims = Claims::in_messages(self.hub.metadata_cache(), messages).await;
        messages.iter_mut().for_each(|message| claims.apply(message));
        let mentioned = messages.iter().flat_map(|message| named_in(&message.text));
        let mentioned = mentioned.filter_map(|named| if let Named::User(user) = named { Some(user) } else { None });
        let people: BTreeSet<UserId> = messages.iter().map(|message| message.by).chain(mentioned).collect();
        let people = Vec::from_iter(people);
        let users = self.hub.metadata_cache().appearances(room.community, &people).await?;
        self.names.people = users
            .into_iter()
            .map(|one| (one.user, Person { name: one.name(), initials: String::new(), hue: None }))
            .collect();
        Ok(())
    }

    async fn write_message(&self, html: &mut Html, room: &Room, message: &MessageState) -> Result<(), Refusal> {
        let (kind, time) =
            (message.imported.as_ref().and_then(|from| from.kind.as_deref()), message.written_at().to_string());
        html.markup(if matches!(kind, Some("join" | "system")) {
            "<article class='notice' id='m"
        } else {
            "<article id='m"
        });
        html.number(message.seq.0)
            .markup("'><b><bdi>")
            .text(self.names.of(message.by))
            .markup("</bdi></b> <time datetime='");
        html.text(&time)
            .markup("'>")
            .text(&time.get(..16).unwrap_or_default().replace('T', " "))
            .markup(" UTC</time>");
        let is_edited = message.edited_at.is_some() || message.imported.as_ref().is_some_and(|from| from.edited);
        for (_, mark) in [
            (message.deleted, if message.moved_to.is_some() { "moved" } else { "deleted" }),
            (room.answer == Some(message.seq), "accepted answer"),
            (is_edited, "edited"),
            (message.pinned, "pinned"),
            (message.reply_to.is_some(), "a reply"),
        ]
        .iter()
        .filter(|(is, _)| *is)
        {
            html.markup(" <small>· ").text(mark).markup("</small>");
        }
        markup::write(html, &parse(&message.text), &self.names, Medium::Page { first_heading: 2 });
        for file in &message.files {
            let stored = read(self.hub.store().file(file.id).await)?.filter(|stored| stored.state().is_ready());
            let Some(path) =
                stored.and_then(|stored| Some(file_path(&stored.sha256?, &stored.attachment.media_type)))
            else {
                continue;
            };
            html.markup("<p><a href='../").text(&path).markup("' download='").text(&file.name).markup("'>");
            if file.is_picture() {
                html.markup("<img loading='lazy' src='../")
                    .text(&path)
                    .markup("' alt='")
                    .text(file.description.as_ref().unwrap_or(&file.name))
                    .markup("'>");
            } else {
                html.text(&file.name);
            }
            html.markup("</a></p>");
        }
        if let Some(poll) = message.clone().seen_by(message.by, None).poll {
            for (answer, count) in poll.answers.iter().zip(&poll.counts) {
                html.markup("<p>○ ").text(answer).markup(": ").number(*count).markup("</p>");
            }
        }
        for reacted in &message.reactions {
            html.markup("<small>")
                .text(reacted.emoji.as_str())
                .markup(" ")
                .number(reacted.users.len() as u64 + u64::from(reacted.unnamed))
                .markup("</small> ");
        }
        if let Some((title, href)) = message.thread.as_ref().and_then(|(thread, _)| self.names.rooms.get(thread)) {
            write_link(html.markup("<p>Thread: "), href, title);
            html.markup("</p>");
        }
        html.markup("</article>\n");
        Ok(())
    }

    /// Writes the pages of a room, and returns each one's name with the day of its first message.
    async fn write_room(&mut self, room: &Room, title: &str) -> Result<Vec<(String, String)>, Refusal> {
        let (mut after, mut pages) = (Seq(0), Vec::new());
        for number in 1.. {
            let mut page = read(self.hub.store().messages(room.id, Window::After(after), PAGE).await)?;
            self.load_people(room, &mut page.messages).await?;
            let (mut html, mut links) = (begin(title, "../"), Html::default());
            write_link(links.markup("<nav>"), "../index.html", "All rooms");
            let parent = room.parent.and_then(|parent| self.names.rooms.get(&parent.room));
            parent.into_iter().for_each(|(name, href)| write_link(&mut links, href, name));
            for (_, other, words) in [(number > 1, number - 1, "Earlier"), (page.more_after, number + 1, "Later")]
                .into_iter()
                .filter(|(is, ..)| *is)
            {
                write_link(&mut links, &page_name(room.id, other), words);
            }
            html.markup("<p dir='auto'>").text(&room.topic).markup("</p>").html(links.markup("</nav>"));
            for message in &page.messages {
                self.write_message(&mut html, room, message).await?;
            }
            html.html(&links);
            let name = format!("pages/{}", page_name(room.id, number));
            self.bundle.file(&name, html.into_string().into_bytes()).await?;
            pages.push((
                name,
                page.messages
                    .first()
                    .map(|first| first.written_at().to_string().chars().take(10).collect())
                    .unwrap_or_default(),
            ));
            match page.messages.last() {
                Some(last) if page.more_after => after = last.seq,
                _ => break,
            }
        }
        Ok(pages)
    }
}

/// Writes the pages of these rooms and threads, and `index.html`.
///
/// # Errors
/// `unavailable`.
pub async fn write(hub: &Hub, community: &str, mut rooms: Vec<Room>, bundle: &Bundle) -> Result<(), Refusal> {
    rooms.sort_by(|one, other| {
        (one.community.is_none(), one.position, &one.name).cmp(&(
            other.community.is_none(),
            other.position,
            &other.name,
        ))
    });
    let links = rooms.iter().map(|room| (room.id, (room.name.clone(), page_name(room.id, 1)))).collect();
    let (mut writer, mut index) =
        (Writer { hub, bundle, names: Names { people: HashMap::new(), rooms: links } }, begin(community, ""));
    index.markup("<ul>");
    for room in &rooms {
        let title = if room.community.is_some() {
            room.name.clone()
        } else {
            let members = read(hub.store().room_members(room.id, None, 20).await)?;
            members.into_iter().map(|user| user.display).collect::<Vec<_>>().join(", ")
        };
        let pages = writer.write_room(room, &title).await?;
        if room.parent.is_none() {
            write_link(index.markup("<li>"), &format!("pages/{}", page_name(room.id, 1)), &title);
            index.markup(if room.private { " <small>private</small>" } else { "" });
            for (name, day) in pages.iter().skip(1) {
                write_link(index.markup(" <small>"), name, day);
                index.markup("</small>");
            }
        }
    }
    index.markup("</ul>");
    bundle.file("style.css", STYLE.into()).await?;
    bundle.file("index.html", index.into_string().into_bytes()).await
}
