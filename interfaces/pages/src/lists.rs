//! Index pages: open communities, the rooms of each, and sitemaps.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use hubbub_actors::permissions::is_published;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, Seq},
};
use hubbub_storage::{Window, metadata::Community};

use super::{
    address::{self, ROOMS_SITEMAP},
    day::Day,
    document::{HTML, Head, document},
    facts::read,
    html::Html,
    source::{Place, Source, Written},
};

const XML: &str = "application/xml; charset=utf-8";
const SITEMAP: &str =
    "<?xml version='1.0' encoding='UTF-8'?><urlset xmlns='http://www.sitemaps.org/schemas/sitemap/0.9'>";
/// The most rooms listed; a sitemap may hold 50,000 entries.
const ROOMS_MAX: usize = 10_000;
const THREADS_MAX: usize = 1_000;
/// Days listed in a room's sitemap; each day's page links to earlier ones.
const DAYS_MAX: usize = 30;
/// Additional days listed for messages that were imported later.
const IMPORTED_DAYS_MAX: usize = 5_000;

impl Source<'_> {
    /// Every published room.
    pub(super) async fn places(&mut self) -> Result<Vec<Place>, Refusal> {
        let mut places = Vec::new();
        for room in read(self.app.store().published_rooms(None, ROOMS_MAX).await)? {
            if let Some(community) = room.community {
                places.extend(self.place(community, room.id).await?);
            }
        }
        Ok(places)
    }

    /// The page of communities that have a published room.
    pub(super) async fn communities(&mut self) -> Result<Written, Refusal> {
        let mut rooms: BTreeMap<CommunityId, (Arc<Community>, u64)> = BTreeMap::new();
        for place in self.places().await? {
            rooms.entry(place.community.id).or_insert((place.community, 0)).1 += 1;
        }
        let mut html = Html::default();
        html.markup("<h1>Open communities</h1><p>Rooms here can be read without an account.</p>");
        if rooms.is_empty() {
            html.markup("<p>No community has published a room yet.</p>");
        }
        html.markup("<ul class='list'>");
        for (community, rooms) in rooms.values() {
            html.markup("<li><a href='").text(&address::of_community(community)).markup("'><bdi>");
            html.text(&community.name).markup("</bdi></a> <small>").number(*rooms);
            html.markup(if *rooms == 1 { " room" } else { " rooms" }).markup("</small>");
            if !community.description.is_empty() {
                html.markup("<br><bdi>").text(&community.description).markup("</bdi>");
            }
            html.markup("</li>");
        }
        html.markup("</ul>");
        let head = Head {
            title: "Open communities".to_owned(),
            about: "Communities whose rooms can be read without an account.".to_owned(),
            url: format!("{}/c", self.origin),
            origin: self.origin.to_owned(),
            in_client: "/".to_owned(),
            is_listed: !rooms.is_empty(),
            ..Head::default()
        };
        let text = document(&head, &html);
        Ok(Written { path: "/c".to_owned(), kind: HTML, text, is_listed: head.is_listed })
    }

    /// The page of a community's published rooms; `None` when there are none.
    pub(super) async fn community(&mut self, id: CommunityId) -> Result<Option<Written>, Refusal> {
        let directory = self.metadata_cache();
        let Some(community) = self.facts.community(directory, id).await? else { return Ok(None) };
        let rooms = self.facts.rooms_of(directory, id).await?;
        let mut list = Html::default();
        for room in rooms.iter().filter(|room| is_published(room, &community)) {
            list.markup("<li><a href='").text(&address::of_room(&community, room)).markup("'>#<bdi>");
            list.text(&room.name).markup("</bdi></a>");
            if !room.topic.is_empty() {
                list.markup("<br><bdi>").text(&room.topic).markup("</bdi>");
            }
            list.markup("</li>");
        }
        if list.as_str().is_empty() {
            return Ok(None);
        }
        let mut html = Html::default();
        html.markup("<h1 dir='auto'>").text(&community.name).markup("</h1>");
        if !community.description.is_empty() {
            html.markup("<p dir='auto'>").text(&community.description).markup("</p>");
        }
        html.markup("<h2>Rooms</h2><ul class='list'>").html(&list).markup("</ul>");
        let path = address::of_community(&community);
        let head = Head {
            title: community.name.clone(),
            about: community.description.clone(),
            url: format!("{}{path}", self.origin),
            origin: self.origin.to_owned(),
            in_client: format!("/communities/{id}"),
            is_listed: true,
            ..Head::default()
        };
        Ok(Some(Written { path, kind: HTML, text: document(&head, &html), is_listed: true }))
    }

    /// The sitemap index, which points to each room's sitemap.
    pub(super) async fn sitemap(&mut self) -> Result<Written, Refusal> {
        let mut xml = Html::default();
        xml.markup("<?xml version='1.0' encoding='UTF-8'?>");
        xml.markup("<sitemapindex xmlns='http://www.sitemaps.org/schemas/sitemap/0.9'>");
        xml.markup("<sitemap><loc>").text(self.origin).markup(ROOMS_SITEMAP).markup("</loc></sitemap>");
        for place in self.places().await? {
            xml.markup("<sitemap><loc>").text(self.origin).text(&place.path).markup("/sitemap.xml</loc></sitemap>");
        }
        xml.markup("</sitemapindex>");
        Ok(Written { path: address::SITEMAP.to_owned(), kind: XML, text: xml.into_string(), is_listed: false })
    }

    /// The sitemap of the front pages of communities and rooms, which a room's own sitemap may not list.
    pub(super) async fn rooms_sitemap(&mut self) -> Result<Written, Refusal> {
        let mut paths = BTreeSet::from(["/c".to_owned()]);
        for place in self.places().await? {
            paths.extend([address::of_community(&place.community), place.path]);
        }
        Ok(self.urls(ROOMS_SITEMAP.to_owned(), paths))
    }

    /// The sitemap of a room's threads and most recent days.
    pub(super) async fn room_sitemap(&mut self, place: &Place) -> Result<Written, Refusal> {
        let log = place.room.id;
        let seen = self.head(log).await?;
        // An import adds days anywhere.
        self.depends_on(log, seen, &[Seq(0)]);
        let threads = self.answered_threads(place, THREADS_MAX).await?.into_iter().map(|(link, _)| link.path);
        let days = self.last_days(log, seen).await?.into_iter().rev().map(|day| format!("{}/{day}", place.path));
        Ok(self.urls(format!("{}/sitemap.xml", place.path), threads.chain(days)))
    }

    /// The sitemap at `path` that names these pages.
    fn urls(&self, path: String, pages: impl IntoIterator<Item = String>) -> Written {
        let mut xml = Html::default();
        xml.markup(SITEMAP);
        for page in pages {
            xml.markup("<url><loc>").text(self.origin).text(&page).markup("</loc></url>");
        }
        xml.markup("</urlset>");
        Written { path, kind: XML, text: xml.into_string(), is_listed: false }
    }

    /// The most recent days that have messages.
    async fn last_days(&self, log: RoomId, head: Seq) -> Result<BTreeSet<Day>, Refusal> {
        let calendar = self.calendar(log, head).await?;
        let mut days: BTreeSet<Day> = calendar.days().rev().take(IMPORTED_DAYS_MAX).collect();
        let mut last = head;
        for _ in 0..DAYS_MAX {
            let Some(day) = self.logged_day(log, &calendar, Window::Before(last.next())).await? else { break };
            days.insert(day);
            last = self.last_before(log, day).await?;
        }
        Ok(days)
    }
}
