//! Renders lists of messages.

use hubbub_protocol::{
    attachment::Attachment,
    ids::{Seq, UserId},
    markdown::{Block, parse},
    message::MessageState,
    time::Timestamp,
};

use super::{
    attachments,
    day::Day,
    html::Html,
    markup::{self, Medium, Names},
    shorten::shorten,
    titles::ThreadLink,
};

/// An author's messages within this interval are grouped under one name, as in the client.
const GROUP_MS: u64 = 7 * 60_000;

/// A message that is shown.
#[derive(Debug)]
pub(super) struct ShownMessage {
    pub(super) seq: Seq,
    /// When it was written: for an imported or moved message, its original time.
    pub(super) ts: Timestamp,
    pub(super) edited_at: Option<Timestamp>,
    pub(super) by: UserId,
    pub(super) is_imported: bool,
    pub(super) blocks: Vec<Block>,
    /// Bytes of its text.
    pub(super) length: usize,
    /// Whether it is truncated.
    is_cut: bool,
    /// Its own page.
    pub(super) path: String,
    answers: Option<Answered>,
    reactions: Vec<(String, u64)>,
    /// Its files that are ready.
    pub(super) files: Vec<Attachment>,
    /// The answers of its poll.
    poll: Vec<String>,
    is_forwarded: bool,
    /// Its thread, with the number of replies.
    thread: Option<(ThreadLink, u64)>,
}

/// The target of a reply.
#[derive(Debug)]
enum Answered {
    /// The path of its page.
    At(String),
    Gone,
}

impl ShownMessage {
    /// Prepares a message for display, truncated to `length_max` bytes. `log` is the path of its room or thread,
    /// `thread` is its own thread with the reply count, and `gone` lists messages that have no page.
    pub(super) fn new(
        state: MessageState,
        length_max: usize,
        log: &str,
        thread: Option<(ThreadLink, u64)>,
        gone: &[Seq],
    ) -> Self {
        let (mut blocks, is_cut) = (parse(&state.text), state.text.len() > length_max);
        if is_cut {
            shorten(&mut blocks, length_max);
        }
        let answered =
            |seq| if gone.contains(&seq) { Answered::Gone } else { Answered::At(format!("{log}/{seq}")) };
        let count = |reacted: &hubbub_protocol::message::EmojiReactions| {
            (reacted.emoji.to_string(), reacted.users.len() as u64 + u64::from(reacted.unnamed))
        };
        Self {
            seq: state.seq,
            ts: state.written_at(),
            edited_at: state.edited_at,
            poll: state.poll.iter().flat_map(|state| state.poll.answers.clone()).collect(),
            files: state.files.iter().filter(|file| file.state.is_ready()).cloned().collect(),
            is_forwarded: state.forwarded.is_some_and(|from| !from.from_thread),
            by: state.by,
            is_imported: state.imported.is_some(),
            blocks,
            length: state.text.len().min(length_max),
            is_cut,
            path: format!("{log}/{}", state.seq),
            answers: state.reply_to.map(answered),
            reactions: state.reactions.iter().map(count).collect(),
            thread,
        }
    }

    /// Whether it is grouped with `before`, without repeating the author.
    fn continues(&self, before: &Self) -> bool {
        let is_near = self.ts.0.abs_diff(before.ts.0) < GROUP_MS && Day::of(self.ts) == Day::of(before.ts);
        self.by == before.by && is_near && self.answers.is_none()
    }
}

/// Whether a message is displayed. Deleted messages and imported join notices are not.
pub(super) fn is_shown(state: &MessageState) -> bool {
    let kind = state.imported.as_ref().and_then(|from| from.kind.as_deref());
    let has_content = !state.text.trim().is_empty() || state.files.iter().any(|file| file.state.is_ready());
    !state.deleted && has_content && !matches!(kind, Some("join" | "system"))
}

/// Writes messages, with a heading for each day if `by_day` is set.
pub(super) fn write<'a>(
    html: &mut Html,
    message: impl IntoIterator<Item = &'a ShownMessage>,
    names: &Names,
    by_day: bool,
) {
    let medium = Medium::Page { first_heading: if by_day { 3 } else { 2 } };
    let mut before: Option<&ShownMessage> = None;
    for one in message {
        let is_new_day = before.is_none_or(|before| Day::of(before.ts) != Day::of(one.ts));
        if by_day && is_new_day {
            let day = Day::of(one.ts);
            html.markup("<h2><time datetime='").text(&day.to_string()).markup("'>").text(&day.words());
            html.markup("</time></h2>");
        }
        write_one(html, one, before.is_some_and(|before| one.continues(before)), names, medium);
        before = Some(one);
    }
}

/// Writes a thread's accepted answer in a box of its own.
pub(super) fn write_accepted(html: &mut Html, answer: &ShownMessage, names: &Names) {
    let day = Day::of(answer.ts);
    html.markup("<section class='answer' id='answer'><h2>Accepted answer <time datetime='").text(&day.to_string());
    html.markup("'>").text(&day.words()).markup("</time></h2>");
    write_one(html, answer, false, names, Medium::Page { first_heading: 3 });
    html.markup("</section>");
}

fn write_one(html: &mut Html, message: &ShownMessage, is_continued: bool, names: &Names, medium: Medium) {
    if is_continued {
        html.markup("<article class='on'><a class='at' rel='nofollow' href='");
        write_time(html, message);
    } else {
        html.markup("<article>");
        write_face(html, message.by, names);
        html.markup("<header><b><bdi>").text(names.of(message.by)).markup("</bdi></b> <a rel='nofollow' href='");
        write_time(html, message);
        match &message.answers {
            Some(Answered::At(path)) => {
                html.markup(" <small><a rel='nofollow' href='").text(path).markup("'>in reply</a></small>");
            }
            Some(Answered::Gone) => {
                html.markup(" <small>in reply to a deleted message</small>");
            }
            None => {}
        }
        html.markup("</header>");
    }
    html.markup("<div class='text'>");
    if message.is_forwarded {
        html.markup("<p><small>Forwarded</small></p>");
    }
    markup::write(html, &message.blocks, names, medium);
    if !message.poll.is_empty() {
        html.markup("<ul>");
        for answer in &message.poll {
            html.markup("<li><bdi>").text(answer).markup("</bdi></li>");
        }
        html.markup("</ul>");
    }
    html.markup("</div>");
    attachments::write(html, &message.files);
    if message.is_cut || message.edited_at.is_some() || !message.reactions.is_empty() || message.thread.is_some() {
        html.markup("<p class='marks'>");
        write_marks(html, message);
        html.markup("</p>");
    }
    html.markup("</article>");
}

/// Completes an open link tag with the message's path, and its time as the text.
fn write_time(html: &mut Html, message: &ShownMessage) {
    let time = message.ts.to_string();
    html.text(&message.path).markup("'><time datetime='").text(&time).markup("'>");
    html.text(time.get(11..16).unwrap_or_default()).markup("</time></a>");
}

fn write_face(html: &mut Html, by: UserId, names: &Names) {
    let person = names.people.get(&by);
    match person.and_then(|person| person.hue) {
        Some(hue) => html.markup("<i aria-hidden='true' class='h").number(hue).markup("'>"),
        None => html.markup("<i aria-hidden='true'>"),
    };
    html.text(person.map_or("", |person| &person.initials)).markup("</i>");
}

fn write_marks(html: &mut Html, message: &ShownMessage) {
    if message.is_cut {
        html.markup("<a rel='nofollow' href='").text(&message.path).markup("'>Read all of it</a>");
    }
    if message.edited_at.is_some() {
        html.markup("<span>edited</span>");
    }
    for (emoji, count) in &message.reactions {
        html.markup("<span>").text(emoji).markup(" ").number(*count).markup("</span>");
    }
    if let Some((ThreadLink { title, path }, replies)) = &message.thread {
        html.markup("<span><a href='").text(path).markup("'><bdi>").text(title).markup("</bdi></a>, ");
        write_replies(html, *replies);
        html.markup("</span>");
    }
}

/// `1 reply`, `2 replies`
pub(super) fn write_replies(html: &mut Html, replies: u64) {
    html.number(replies).markup(if replies == 1 { " reply" } else { " replies" });
}
