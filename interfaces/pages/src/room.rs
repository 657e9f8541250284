//! The pages of one room: its latest messages, its days, its threads and single messages.

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{RoomId, Seq},
    message::MessageState,
    room::RoomKind,
};

use super::{
    address,
    calendar::Calendar,
    day::Day,
    document::{HTML, Head, document},
    facts::read,
    html::Html,
    markup::{Names, plain},
    message::{self, ShownMessage, write_replies},
    paging::{Following, MESSAGES_MAX},
    question::Discussion,
    source::{LONG_BYTES, Place, Source, Written},
    span::Span,
    titles::ThreadLink,
};

/// Threads that are listed on a room's first page.
const THREADS_MAX: usize = 8;
/// How many later messages are shown on a message's own page.
const FOLLOWING_MAX: usize = 11;
/// The fewest bytes of text that make a page worth indexing.
const INDEXED_BYTES_MIN: usize = 200;
const ABOUT_CHARS_MAX: usize = 160;

/// A link to a day: its label and the day.
type Step = (&'static str, Day);

impl Source<'_> {
    /// The page of the latest messages and the newest threads.
    pub(super) async fn newest(&mut self, place: &Place) -> Result<Written, Refusal> {
        let (states, has_more) = self.newest_shown(place.room.id).await?;
        let earliest = states.first().map(|state| Day::of(state.written_at()));
        let messages = self.shown_messages(states, LONG_BYTES, &place.path).await?;
        let names = self.names(place, &messages).await?;

        let mut html = Html::default();
        html.markup("<h1 dir='auto'>#").text(&place.room.name).markup("</h1>");
        if !place.room.topic.is_empty() {
            html.markup("<p dir='auto'>").text(&place.room.topic).markup("</p>");
        }
        self.write_threads(&mut html, place).await?;
        message::write(&mut html, &messages, &names, true);
        if messages.is_empty() {
            html.markup(if has_more {
                "<p>Nothing is left of what was said last.</p>"
            } else {
                "<p>Nothing has been said here yet.</p>"
            });
        }
        if let Some(day) = earliest {
            write_steps(&mut html, &place.path, &[("All of ", day)]);
        }
        let about = if place.room.topic.is_empty() { about(&messages, &names) } else { place.room.topic.clone() };
        let title = format!("{} · {}", place.room.name, place.community.name);
        let is_listed = is_worth_finding(&messages);
        Ok(self.page(place, &place.path, Head { title, about, is_listed, ..Head::default() }, &html))
    }

    /// Those of a room's newest `limit` threads that have replies, with their reply counts.
    pub(super) async fn answered_threads(
        &mut self,
        place: &Place,
        limit: usize,
    ) -> Result<Vec<(ThreadLink, u64)>, Refusal> {
        let newest = read(self.app.store().threads_of(place.room.id, None, limit).await)?;
        let ids: Vec<RoomId> = newest.iter().map(|thread| thread.id).collect();
        let (mut threads, mut counts) = (Vec::new(), Vec::new());
        let replies = self.replies(&ids).await?;
        for (id, replies) in ids.into_iter().zip(replies).filter(|(_, replies)| *replies > 0) {
            // Read as a fact shared by all nodes, so that renaming the thread invalidates the page.
            if let Some(thread) = self.thread_of(place, id).await? {
                threads.push(thread);
                counts.push(replies);
            }
        }
        Ok(self.thread_links(place, &threads).await?.into_iter().zip(counts).collect())
    }

    async fn write_threads(&mut self, html: &mut Html, place: &Place) -> Result<(), Refusal> {
        let mut list = Html::default();
        for (ThreadLink { title, path }, replies) in self.answered_threads(place, THREADS_MAX).await? {
            list.markup("<li><a href='").text(&path).markup("'><bdi>").text(&title).markup("</bdi></a> <small>");
            write_replies(&mut list, replies);
            list.markup("</small></li>");
        }
        if !list.as_str().is_empty() {
            html.markup("<h2>Threads</h2><ul class='list'>").html(&list).markup("</ul>");
        }
        Ok(())
    }

    /// The page of one day's messages, starting after the seq `after`.
    pub(super) async fn day(&mut self, place: &Place, day: Day, after: Seq) -> Result<Option<Written>, Refusal> {
        let log = place.room.id;
        let seen = self.head(log).await?;
        let calendar = self.calendar(log, seen).await?;
        let logged = Span {
            first: self.last_before(log, day).await?.next(),
            last: self.last_before(log, day.plus(1)).await?,
        };
        let mut spans = calendar.spans_of(day, logged);
        let is_first_part = spans.first().is_none_or(|span| after < span.first);
        spans.retain(|span| span.last > after);
        spans.iter_mut().for_each(|span| span.first = span.first.max(after.next()));
        let Following { states, more, has_any } = self.following(log, &spans, Some(day), MESSAGES_MAX).await?;
        let Some((first, last)) = spans.first().zip(spans.last()).filter(|_| has_any || more.is_some()) else {
            let unknown = Refusal::new(ErrorCode::Busy, "the days of this room are still being read");
            return if calendar.is_complete(seen) { Ok(None) } else { Err(unknown) };
        };
        let next = if more.is_some() { None } else { self.day_after(log, &calendar, day, logged.last).await? };
        self.shows(log, seen, first.first, more.or(next.map(|_| last.last)));
        let messages = self.shown_messages(states, LONG_BYTES, &place.path).await?;
        let names = self.names(place, &messages).await?;

        let mut html = Html::default();
        html.markup("<h1><time datetime='").text(&day.to_string()).markup("'>").text(&day.words());
        html.markup("</time></h1><p>in <a href='").text(&place.path).markup("'>#").text(&place.room.name);
        html.markup("</a></p>");
        message::write(&mut html, &messages, &names, false);
        if messages.is_empty() {
            html.markup("<p>Nothing is left of what was said here.</p>");
        }
        let path = format!("{}/{day}", place.path);
        if let Some(last) = more {
            write_more(&mut html, &path, last);
        }
        let mut steps = self.earlier(log, &calendar, day).await?;
        steps.extend(next.map(|next| ("Next: ", next)));
        write_steps(&mut html, &place.path, &steps);

        let title = format!("{}, {} · {}", place.room.name, day.words(), place.community.name);
        let url = if is_first_part { path } else { format!("{path}?after={after}") };
        let (about, is_listed) = (about(&messages, &names), is_worth_finding(&messages));
        Ok(Some(self.page(place, &url, Head { title, about, is_listed, ..Head::default() }, &html)))
    }

    /// Links to the previous day with messages, and to those a month and a year earlier, so that the first day is
    /// only a few clicks away.
    async fn earlier(&self, log: RoomId, calendar: &Calendar, day: Day) -> Result<Vec<Step>, Refusal> {
        let mut steps: Vec<Step> = Vec::new();
        for (words, days) in [("Before: ", 1), ("A month before: ", 30), ("A year before: ", 365)] {
            let Some(found) = self.day_before(log, calendar, day.plus(1 - days)).await? else { break };
            if steps.iter().all(|(_, known)| *known != found) {
                steps.push((words, found));
            }
        }
        Ok(steps)
    }

    /// A thread's page: the message that started it, its accepted answer, and the replies after a seq.
    pub(super) async fn thread(
        &mut self,
        place: &Place,
        thread: RoomId,
        after: Seq,
    ) -> Result<Option<Written>, Refusal> {
        let Some(thread) = self.thread_of(place, thread).await? else { return Ok(None) };
        if let Some(first) = self.first_if_moved(&thread).await? {
            return Ok(self.path_after_moves(first.room, first.seq).await?.map(redirect));
        }
        let Some(ThreadLink { title, path }) = self.thread_links(place, std::slice::from_ref(&thread)).await?.pop()
        else {
            return Ok(None);
        };
        let seen = self.head(thread.id).await?;
        let Following { states, more, .. } =
            self.following(thread.id, &[Span::after(after)], None, MESSAGES_MAX).await?;
        self.shows(thread.id, seen, after.next(), more);
        let mut messages = match thread.parent {
            Some(parent) if after == Seq(0) => self.first_of(place, parent.seq).await?,
            _ => Vec::new(),
        };
        let answer_at = messages.len();
        if let Some(seq) = thread.answer.filter(|_| after == Seq(0)) {
            let answer = read(self.app.store().message(thread.id, seq).await)?;
            self.shows(thread.id, seen, seq, Some(seq));
            messages.extend(self.shown_messages(Vec::from_iter(answer), usize::MAX, &path).await?);
        }
        let replies_at = messages.len();
        let replies = self.shown_messages(states, LONG_BYTES, &path).await?;
        let is_answered = !replies.is_empty();
        messages.extend(replies);
        let names = self.names(place, &messages).await?;

        let mut html = Html::default();
        html.markup("<h1 dir='auto'>").text(&title).markup("</h1><p>a thread in <a href='").text(&place.path);
        html.markup("'>#").text(&place.room.name).markup("</a></p>");
        let discussion = Discussion {
            question: messages[..answer_at].first(),
            accepted: messages[answer_at..replies_at].first(),
            replies: &messages[replies_at..],
            names: &names,
        };
        discussion.write(&mut html);
        if (place.room.kind == RoomKind::Forum || discussion.accepted.is_some())
            && let Some(count) = self.replies(&[thread.id]).await?.pop()
            && let Some(data) = discussion.data(&title, self.origin, &path, count)
        {
            html.json_ld(&data);
        }
        if !is_answered && more.is_none() {
            html.markup("<p>There are no replies.</p>");
        }
        if let Some(last) = more {
            write_more(&mut html, &path, last);
        }
        let title = format!("{title} · {}", place.community.name);
        let url = if after > Seq(0) { format!("{path}?after={after}") } else { path };
        let (about, is_listed) = match discussion.accepted {
            Some(_) => (about(&messages[..replies_at], &names), true),
            None => (about(&messages, &names), is_answered && is_worth_finding(&messages)),
        };
        Ok(Some(self.page(place, &url, Head { title, about, is_listed, ..Head::default() }, &html)))
    }

    /// The message that started a thread; empty if it was deleted.
    async fn first_of(&mut self, place: &Place, seq: Seq) -> Result<Vec<ShownMessage>, Refusal> {
        let log = place.room.id;
        let seen = self.head(log).await?;
        let state = read(self.app.store().message(log, seq).await)?;
        self.shows(log, seen, seq, Some(seq));
        let state = state.map(|state| MessageState { thread: None, ..state });
        self.shown_messages(state.into_iter().collect(), LONG_BYTES, &place.path).await
    }

    /// The page that a message link leads to: the message and those that follow it.
    pub(super) async fn message(
        &mut self,
        place: &Place,
        thread: Option<RoomId>,
        seq: Seq,
    ) -> Result<Option<Written>, Refusal> {
        let (log, path) = match thread {
            Some(id) => {
                let threads = Vec::from_iter(self.thread_of(place, id).await?);
                let Some(link) = self.thread_links(place, &threads).await?.pop() else { return Ok(None) };
                (id, link.path)
            }
            None => (place.room.id, place.path.clone()),
        };
        let seen = self.head(log).await?;
        let state = match read(self.app.store().message(log, seq).await)? {
            Some(state) if message::is_shown(&state) => state,
            _ => return Ok(self.path_after_moves(log, seq).await?.map(redirect)),
        };
        let day = Day::of(state.written_at());
        let Following { states, more, .. } = self.following(log, &[Span::after(seq)], None, FOLLOWING_MAX).await?;
        self.shows(log, seen, seq, more);
        let mut messages = self.shown_messages(vec![state], usize::MAX, &path).await?;
        messages.extend(self.shown_messages(states, LONG_BYTES, &path).await?);
        let names = self.names(place, &messages).await?;

        let mut html = Html::default();
        let author = messages.first().map_or("", |first| names.of(first.by));
        let words =
            messages.first().map_or_else(String::new, |first| plain(&first.blocks, &names, ABOUT_CHARS_MAX));
        html.markup("<h1><bdi>")
            .text(author)
            .markup("</bdi>, <time datetime='")
            .text(&day.to_string())
            .markup("'>");
        html.text(&day.words()).markup("</time></h1><p>");
        match thread {
            Some(_) => html.markup("<a href='").text(&path).markup("'>The whole thread</a>"),
            None => html
                .markup("<a href='")
                .text(&place.path)
                .markup("/")
                .text(&day.to_string())
                .markup("'>All of that day</a>"),
        };
        html.markup(" in <a href='").text(&place.path).markup("'>#").text(&place.room.name).markup("</a></p>");
        message::write(&mut html, &messages, &names, false);
        let title = format!("{author} in #{} · {}", place.room.name, place.community.name);
        // Not indexed, because the day's page has the same text.
        let head = Head { title, about: words, is_listed: false, ..Head::default() };
        let mut written = self.page(place, &format!("{path}/{seq}"), head, &html);
        written.path = format!("{path}/{seq}");
        Ok(Some(written))
    }

    /// Wraps `body` in the layout common to a room's pages. `url` is the path plus its pagination query.
    fn page(&self, place: &Place, url: &str, head: Head, body: &Html) -> Written {
        let is_listed = head.is_listed;
        let head = Head {
            url: format!("{}{url}", self.origin),
            origin: self.origin.to_owned(),
            above: Some((place.community.name.clone(), address::of_community(&place.community))),
            in_client: format!("/rooms/{}", place.room.id),
            feed: Some(format!("{}/feed.xml", place.path)),
            ..head
        };
        let path = url.split('?').next().unwrap_or_default().to_owned();
        Written { path, kind: HTML, text: document(&head, body), is_listed }
    }
}

fn is_worth_finding(messages: &[ShownMessage]) -> bool {
    messages.iter().map(|one| one.length).sum::<usize>() >= INDEXED_BYTES_MIN
}

/// A page's description: the beginning of its text.
fn about(messages: &[ShownMessage], names: &Names) -> String {
    let mut words = String::new();
    for one in messages {
        if words.chars().count() >= ABOUT_CHARS_MAX / 2 {
            break;
        }
        words.push_str(if words.is_empty() { "" } else { " · " });
        words.push_str(&plain(&one.blocks, names, ABOUT_CHARS_MAX));
    }
    words
}

fn write_more(html: &mut Html, path: &str, last: Seq) {
    html.markup("<nav><a href='").text(path).markup("?after=").number(last.0).markup("'>Read on</a></nav>");
}

fn write_steps(html: &mut Html, room: &str, steps: &[Step]) {
    if steps.is_empty() {
        return;
    }
    html.markup("<nav>");
    for (words, day) in steps {
        html.markup("<a href='").text(room).markup("/").text(&day.to_string()).markup("'>").markup(words);
        html.text(&day.words()).markup("</a>");
    }
    html.markup("</nav>");
}

/// A page with another path than the requested one is a redirect.
const fn redirect(path: String) -> Written {
    Written { path, kind: HTML, text: String::new(), is_listed: false }
}
