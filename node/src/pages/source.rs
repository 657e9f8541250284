//! Reads what a page needs, and remembers what it was made of.

use std::{collections::HashMap, sync::Arc};

use hubbub_actors::directory::{Directory, is_published};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, Seq, UserId},
    markdown::{Inline, visit},
    message::MessageState,
    room::RoomKind,
};
use hubbub_storage::{
    StoreError,
    facts::{Community, Room},
};

use super::{
    address::{self, Page, Part},
    calendar::Calendars,
    facts::Facts,
    markup::Names,
    message::{Said, is_shown},
    people::{Namesakes, named},
    trail::Shown,
};
use crate::{state::App, store::store_refusal};

/// Bytes of one message among others.
pub(super) const LONG_BYTES: usize = 3 * 1_024;
/// People and rooms that one page names.
const NAMES_MAX: usize = 200;

/// A page as it was written.
#[derive(Debug)]
pub(super) struct Written {
    /// Where it is.
    pub(super) path: String,
    pub(super) kind: &'static str,
    pub(super) text: String,
    pub(super) is_listed: bool,
}

/// A room that the web may read.
#[derive(Debug, Clone)]
pub(super) struct Place {
    pub(super) community: Arc<Community>,
    pub(super) room: Arc<Room>,
    pub(super) path: String,
}

/// What takes long to find out, and is kept from page to page.
#[derive(Debug, Default)]
pub(super) struct Shared {
    pub(super) calendars: Calendars,
    pub(super) namesakes: Namesakes,
}

/// See the module.
#[derive(Debug)]
pub(super) struct Source<'a> {
    pub(super) app: &'a App,
    pub(super) shared: &'a Shared,
    pub(super) origin: &'a str,
    pub(super) facts: Facts,
    pub(super) logs: Vec<Shown>,
}

pub(super) fn read<T>(read: Result<T, StoreError>) -> Result<T, Refusal> {
    read.map_err(|error| store_refusal(&error))
}

impl<'a> Source<'a> {
    pub(super) fn new(app: &'a App, shared: &'a Shared, origin: &'a str) -> Self {
        Self { app, shared, origin, facts: Facts::default(), logs: Vec::new() }
    }

    /// Writes a page; `None` when there is nothing that the web may read.
    pub(super) async fn write(&mut self, page: Page) -> Result<Option<Written>, Refusal> {
        match page {
            Page::Communities => self.communities().await.map(Some),
            Page::Sitemap => self.sitemap().await.map(Some),
            Page::RoomsSitemap => self.rooms_sitemap().await.map(Some),
            Page::Community(id) => self.community(id).await,
            Page::Room(community, room, part) => {
                let Some(place) = self.place(community, room).await? else { return Ok(None) };
                match part {
                    Part::Newest => self.newest(&place).await.map(Some),
                    Part::Feed => self.feed(&place).await.map(Some),
                    Part::Sitemap => self.room_sitemap(&place).await.map(Some),
                    Part::Day(day, after) => self.day(&place, day, after).await,
                    Part::Thread(thread, after) => self.thread(&place, thread, after).await,
                    Part::Message(thread, seq) => self.message(&place, thread, seq).await,
                }
            }
        }
    }

    pub(super) fn directory(&self) -> &'a Directory {
        self.app.hub.directory()
    }

    /// A room, if the web may read it.
    pub(super) async fn place(&mut self, community: CommunityId, room: RoomId) -> Result<Option<Place>, Refusal> {
        let directory = self.directory();
        let Some(room) = self.facts.room(directory, room).await? else { return Ok(None) };
        let Some(community) = self.facts.community(directory, community).await? else { return Ok(None) };
        let path = address::of_room(&community, &room);
        Ok(is_published(&room, &community).then_some(Place { community, room, path }))
    }

    /// A room of any community, if the web may read it.
    pub(super) async fn published(&mut self, room: RoomId) -> Result<Option<Place>, Refusal> {
        match self.facts.room(self.directory(), room).await?.and_then(|room| room.community) {
            Some(community) => self.place(community, room).await,
            None => Ok(None),
        }
    }

    /// A thread that grew out of a room.
    pub(super) async fn thread_of(&mut self, place: &Place, thread: RoomId) -> Result<Option<Arc<Room>>, Refusal> {
        let found = self.facts.room(self.directory(), thread).await?;
        let is_here = |thread: &Arc<Room>| {
            thread.kind == RoomKind::Thread && thread.parent.is_some_and(|parent| parent.room == place.room.id)
        };
        Ok(found.filter(is_here))
    }

    pub(super) async fn head(&self, log: RoomId) -> Result<Seq, Refusal> {
        Ok(self.directory().heads(&[log]).await?.first().copied().unwrap_or_default())
    }

    /// Notes that a part of a log is on the page. `seen` was its head before it was read.
    pub(super) fn shows(&mut self, log: RoomId, seen: Seq, first: Seq, last: Option<Seq>) {
        let last = last.unwrap_or(Seq(u64::MAX));
        self.logs.push(Shown { log, seen: seen.0.into(), first, last, shows_news: true });
    }

    /// Notes that the page is renewed when one of these messages is edited or deleted.
    pub(super) fn depends_on(&mut self, log: RoomId, seen: Seq, seqs: &[Seq]) {
        if let Some((first, last)) = seqs.iter().min().zip(seqs.iter().max()) {
            self.logs.push(Shown { log, seen: seen.0.into(), first: *first, last: *last, shows_news: false });
        }
    }

    /// Messages as they are shown, of a log whose page is at `path`.
    pub(super) async fn said(
        &mut self,
        states: Vec<MessageState>,
        length_max: usize,
        path: &str,
    ) -> Result<Vec<Said>, Refusal> {
        let states: Vec<MessageState> = states.into_iter().filter(is_shown).collect();
        let gone = self.answered_and_gone(&states).await?;
        let threads: Vec<RoomId> = states.iter().filter_map(|state| Some(state.thread.as_ref()?.0)).collect();
        let mut replies = self.replies(&threads).await?.into_iter();
        let mut said = Vec::with_capacity(states.len());
        for state in states {
            let mut thread = None;
            if let Some((id, _)) = &state.thread
                && let Some(replies) = replies.next().filter(|replies| *replies > 0)
                && let Some(room) = self.facts.room(self.directory(), *id).await?
            {
                thread = Some((self.thread_link(path, &room, Some(&state)).await?, replies));
            }
            said.push(Said::new(state, length_max, path, thread, &gone));
        }
        Ok(said)
    }

    /// The messages that `states` answer and that have no page.
    async fn answered_and_gone(&mut self, states: &[MessageState]) -> Result<Vec<Seq>, Refusal> {
        let answered = states.iter().filter_map(|state| state.reply_to);
        let elsewhere = distinct(answered.filter(|seq| states.iter().all(|state| state.seq != *seq)).collect());
        let Some(log) = states.first().map(|state| state.room).filter(|_| !elsewhere.is_empty()) else {
            return Ok(Vec::new());
        };
        let seen = self.head(log).await?;
        self.depends_on(log, seen, &elsewhere);
        let mut gone = Vec::new();
        for seq in elsewhere {
            if !read(self.app.store().message(log, seq).await)?.as_ref().is_some_and(is_shown) {
                gone.push(seq);
            }
        }
        Ok(gone)
    }

    /// How many replies threads have.
    pub(super) async fn replies(&self, threads: &[RoomId]) -> Result<Vec<u64>, Refusal> {
        if threads.is_empty() {
            return Ok(Vec::new());
        }
        let counts = read(self.app.store().counts(threads).await)?;
        Ok(counts.into_iter().map(|(replies, _)| replies).collect())
    }

    /// Who and what is named in messages, authors first.
    pub(super) async fn names(&mut self, place: &Place, said: &[Said]) -> Result<Names, Refusal> {
        let (mut people, mut rooms): (Vec<UserId>, Vec<RoomId>) =
            (said.iter().map(|one| one.by).collect(), Vec::new());
        for one in said {
            visit(&one.blocks, &mut |node: &Inline| match node {
                Inline::User(id) => people.push(*id),
                Inline::Room(id) => rooms.push(*id),
                _ => {}
            });
        }
        let people = distinct(people);
        let accounts = self.facts.users(self.directory(), &people).await?;
        let shared = self.shared_names(place.community.id).await?;
        let mut names = Names { people: named(&people, &accounts, &shared), rooms: HashMap::new() };
        for id in distinct(rooms) {
            if let Some(Place { room, path, .. }) = self.published(id).await? {
                names.rooms.insert(id, (room.name.clone(), path));
            }
        }
        Ok(names)
    }
}

fn distinct<T: PartialEq + Copy>(all: Vec<T>) -> Vec<T> {
    let mut found = Vec::new();
    for one in all {
        if found.len() < NAMES_MAX && !found.contains(&one) {
            found.push(one);
        }
    }
    found
}
