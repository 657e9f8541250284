//! Reads the data for a page and records its dependencies.

use std::sync::Arc;

use hubbub_actors::{metadata_cache::MetadataCache, permissions::is_published};
use hubbub_app::state::App;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, Seq},
    room::RoomKind,
};
use hubbub_storage::metadata::{Community, Room};

use super::{
    address::{self, Page, Part},
    calendar::Calendars,
    facts::Facts,
    trail::Shown,
};

/// The most bytes shown of a message that is listed with others.
pub(super) const LONG_BYTES: usize = 3 * 1_024;

/// A rendered page.
#[derive(Debug)]
pub(super) struct Written {
    pub(super) path: String,
    pub(super) kind: &'static str,
    pub(super) text: String,
    pub(super) is_listed: bool,
}

/// A published room.
#[derive(Debug, Clone)]
pub(super) struct Place {
    pub(super) community: Arc<Community>,
    pub(super) room: Arc<Room>,
    pub(super) path: String,
}

/// Data that is expensive to compute, and so is cached across pages.
#[derive(Debug, Default)]
pub(super) struct Shared {
    pub(super) calendars: Calendars,
}

/// Reads the data for one page and records its dependencies.
#[derive(Debug)]
pub(super) struct Source<'a> {
    pub(super) app: &'a App,
    pub(super) shared: &'a Shared,
    pub(super) origin: &'a str,
    pub(super) facts: Facts,
    pub(super) logs: Vec<Shown>,
}

impl<'a> Source<'a> {
    pub(super) fn new(app: &'a App, shared: &'a Shared, origin: &'a str) -> Self {
        Self { app, shared, origin, facts: Facts::default(), logs: Vec::new() }
    }

    /// Renders a page; `None` when nothing is published there.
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

    pub(super) fn metadata_cache(&self) -> &'a MetadataCache {
        self.app.hub.metadata_cache()
    }

    /// A room, if it is published.
    pub(super) async fn place(&mut self, community: CommunityId, room: RoomId) -> Result<Option<Place>, Refusal> {
        let metadata_cache = self.metadata_cache();
        let Some(room) = self.facts.room(metadata_cache, room).await? else { return Ok(None) };
        let Some(community) = self.facts.community(metadata_cache, community).await? else { return Ok(None) };
        let path = address::of_room(&community, &room);
        Ok(is_published(&room, &community).then_some(Place { community, room, path }))
    }

    /// A room of any community, if it is published.
    pub(super) async fn published(&mut self, room: RoomId) -> Result<Option<Place>, Refusal> {
        match self.facts.room(self.metadata_cache(), room).await?.and_then(|room| room.community) {
            Some(community) => self.place(community, room).await,
            None => Ok(None),
        }
    }

    /// A thread that was started in a room.
    pub(super) async fn thread_of(&mut self, place: &Place, thread: RoomId) -> Result<Option<Arc<Room>>, Refusal> {
        let found = self.facts.room(self.metadata_cache(), thread).await?;
        let is_here = |thread: &Arc<Room>| {
            thread.kind == RoomKind::Thread && thread.parent.is_some_and(|parent| parent.room == place.room.id)
        };
        Ok(found.filter(is_here))
    }

    pub(super) async fn head(&self, log: RoomId) -> Result<Seq, Refusal> {
        Ok(self.metadata_cache().heads(&[log]).await?.first().copied().unwrap_or_default())
    }

    /// Notes that a part of a log is on the page. `seen` was its head before it was read.
    pub(super) fn shows(&mut self, log: RoomId, seen: Seq, first: Seq, last: Option<Seq>) {
        let last = last.unwrap_or(Seq(u64::MAX));
        self.logs.push(Shown { log, seen: seen.0.into(), first, last, shows_news: true });
    }

    /// Records that editing or deleting one of these messages invalidates the page.
    pub(super) fn depends_on(&mut self, log: RoomId, seen: Seq, seqs: &[Seq]) {
        if let Some((first, last)) = seqs.iter().min().zip(seqs.iter().max()) {
            self.logs.push(Shown { log, seen: seen.0.into(), first: *first, last: *last, shows_news: false });
        }
    }
}
