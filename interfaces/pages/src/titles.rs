//! The titles and addresses of threads on the web.
//!
//! A stored name that was derived from a message is not shown: it may name people and rooms that are not public,
//! and earlier releases stored it with spoilers, markup and words that were later edited out. The title is derived
//! from the message's current text instead.

use std::sync::Arc;

use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody},
    ids::Seq,
    markdown::{Named, named_in},
    message::MessageState,
    room::THREAD_NAME,
    thread_title::{is_beginning_of, title_of, updated},
};
use hubbub_storage::metadata::Room;

use super::{
    address,
    facts::read,
    people::UNNAMED,
    source::{Place, Source},
};

/// Messages read at the same time.
const READS_MAX: usize = 4;
/// People and rooms looked up for one title; a title has no space for more.
const NAMED_MAX: usize = 25;
/// Versions of a message that its thread's name is compared with.
const VERSIONS_MAX: usize = 100;

/// How a page refers to a thread.
#[derive(Debug, Clone)]
pub(super) struct ThreadLink {
    pub(super) title: String,
    pub(super) path: String,
}

impl Source<'_> {
    /// Links to a room's threads, in the given order. A change to any of their first messages invalidates the page.
    pub(super) async fn thread_links(
        &mut self,
        place: &Place,
        threads: &[Arc<Room>],
    ) -> Result<Vec<ThreadLink>, Refusal> {
        let (log, store) = (place.room.id, self.app.store());
        let seqs: Vec<Seq> =
            threads.iter().map(|thread| thread.parent.map_or(Seq(0), |parent| parent.seq)).collect();
        let seen = self.head(log).await?;
        self.depends_on(log, seen, &seqs);
        let reads = stream::iter(seqs).map(|seq| store.message(log, seq)).buffered(READS_MAX);
        let firsts: Vec<Option<MessageState>> = read(reads.try_collect().await)?;
        let mut links = Vec::with_capacity(threads.len());
        for (thread, first) in threads.iter().zip(firsts) {
            links.push(self.thread_link(&place.path, thread, first.as_ref()).await?);
        }
        Ok(links)
    }

    /// The link to the thread that started from the message `first`, in the room at `room_path`.
    pub(super) async fn thread_link(
        &mut self,
        room_path: &str,
        thread: &Room,
        first: Option<&MessageState>,
    ) -> Result<ThreadLink, Refusal> {
        let title = match first {
            Some(first) if self.is_taken_from(&thread.name, first).await? => {
                self.beginning_of(thread, &first.text).await?
            }
            _ => thread.name.clone(),
        };
        Ok(ThreadLink { path: address::of_thread(room_path, &title, thread.id), title })
    }

    /// The first line of a text, in its public form. It is the same on every page, since addresses are derived from
    /// it.
    async fn beginning_of(&mut self, thread: &Room, text: &str) -> Result<String, Refusal> {
        let community = thread.community.ok_or_else(|| Refusal::not_found("community"))?;
        let mut known = Vec::new();
        for named in named_in(text).into_iter().take(NAMED_MAX) {
            let name = match named {
                Named::User(id) => {
                    let person = self.facts.people(self.metadata_cache(), community, &[id]).await?.pop().flatten();
                    person.map(|person| person.appearance.name())
                }
                Named::Room(id) => self.published(id).await?.map(|place| place.room.name.clone()),
            };
            known.push(name);
        }
        let mut known = known.into_iter();
        let name =
            |named| known.next().flatten().or_else(|| matches!(named, Named::User(_)).then(|| UNNAMED.into()));
        Ok(title_of(text, name))
    }

    /// Whether a thread's name is the beginning of its first message, or quotes text that is no longer visible
    /// there.
    async fn is_taken_from(&self, name: &str, first: &MessageState) -> Result<bool, Refusal> {
        let has_spoiler = || name.contains("||") && first.text.contains(name.trim_end_matches('…'));
        if name == THREAD_NAME || is_beginning_of(name, &first.text) || has_spoiler() {
            return Ok(true);
        }
        if first.edited_at.is_none() || !first.has_named_thread() {
            return Ok(false);
        }
        let events = read(self.app.store().edits(first.room, first.seq, VERSIONS_MAX).await)?;
        let text_of = |body| match body {
            EventBody::MessageCreated(created) => Some(created.text),
            EventBody::MessageEdited { text, .. } => Some(text),
            _ => None,
        };
        let texts: Vec<String> =
            events.iter().filter_map(|event| text_of(Event::decode(&event.push).ok()?.body)).collect();
        let earlier: Vec<&str> = texts.iter().map(String::as_str).collect();
        Ok(updated(name, &earlier, &first.text, |_| None).is_some())
    }
}
