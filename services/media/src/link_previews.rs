//! Previews of the links in messages. The node fetches a page when a reader first asks, so that no reader's address
//! reaches the site, and keeps the result in memory.

pub mod page;

use std::{sync::Arc, time::Duration};

use base64::{Engine, engine::general_purpose::STANDARD};
use futures_util::future::try_join_all;
use hubbub_actors::{Caller, Hub, bounded_cache::BoundedCache};
use hubbub_base::{
    config::OutgoingSettings,
    limits::{Limit, UserLimit},
    outgoing::{Fetched, OutgoingClient},
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{RoomId, Seq, UserId},
    markdown::{self, Inline},
    permissions::Permissions,
    rest::LinkPreview,
};
use tokio::sync::{OnceCell, Semaphore};

use crate::files::Files;

/// Links of one message that get a preview.
const LINKS_MAX: usize = 3;
const PAGE_BYTES_MAX: usize = 1 << 20;
const PICTURE_BYTES_MAX: usize = 4 << 20;
/// Pages that are fetched at once: with their pictures, 40 MiB at most.
const FETCHES_MAX: usize = 8;
const CACHE_BYTES: u64 = 32 << 20;
/// Rate limit on fetches per reader: a burst of 60, then one per second.
const FETCHES_BY_USER: Limit = Limit { burst: 60, every_ms: 1_000 };

#[derive(Debug)]
pub struct LinkPreviews {
    hub: Hub,
    files: Arc<Files>,
    client: OutgoingClient,
    is_on: bool,
    found: BoundedCache<String, LinkPreview>,
    /// Running and recently failed fetches, so that many readers trigger only one.
    tried: BoundedCache<String, Arc<OnceCell<()>>>,
    fetches: Semaphore,
    limit: UserLimit,
}

fn links_in(text: &str) -> Vec<String> {
    // A preview would give a spoiler away.
    let (shown, mut links) = (text.split("||").step_by(2).collect::<String>(), Vec::new());
    markdown::visit(&markdown::parse(text), &mut |inline| {
        if let Inline::Link { href, .. } = inline
            && href.starts_with("http")
            && (!text.contains("||") || shown.contains(href))
            && !links.contains(href)
            && links.len() < LINKS_MAX
        {
            links.push(href.clone());
        }
    });
    links
}

impl LinkPreviews {
    pub fn new(hub: Hub, files: Arc<Files>, settings: &OutgoingSettings, rate_limits: bool) -> Self {
        let weigh = |one: &LinkPreview| {
            (2 * one.url.len() + one.description.len() + one.image.as_ref().map_or(0, String::len) + 500) as u64
        };
        Self {
            hub,
            files,
            client: OutgoingClient::new(settings.allowed_networks.clone()),
            is_on: settings.link_previews,
            found: BoundedCache::weighted(CACHE_BYTES, weigh).expiring_after(Duration::from_secs(24 * 3_600)),
            tried: BoundedCache::new(2_000).expiring_after(Duration::from_secs(600)),
            fetches: Semaphore::new(FETCHES_MAX),
            limit: UserLimit::new(FETCHES_BY_USER, rate_limits),
        }
    }

    /// The previews for a message that the caller can read, if its room has them and its author may embed links.
    pub async fn of_message(&self, caller: Caller, room: RoomId, seq: Seq) -> Result<Vec<LinkPreview>, Refusal> {
        let (message, directory) = (self.hub.rooms().message(caller, room, seq).await?, self.hub.metadata_cache());
        let above = directory.above(&directory.access(caller.user, room).await?.room).await?;
        if !self.is_on || !above.link_previews {
            return Ok(Vec::new());
        }
        match directory.access(message.by, room).await {
            Err(refusal) if refusal.retryable => return Err(refusal),
            Ok(access) if access.permissions.has(Permissions::EMBED) => {}
            _ => return Ok(Vec::new()),
        }
        let previews =
            try_join_all(links_in(&message.text).into_iter().map(|url| self.of_link(caller.user, url))).await?;
        Ok(previews.into_iter().flatten().collect())
    }

    async fn of_link(&self, reader: UserId, url: String) -> Result<Option<LinkPreview>, Refusal> {
        if let Some(found) = self.found.get(&url) {
            return Ok(Some(found));
        }
        let tried = self.tried.get(&url).unwrap_or_else(|| {
            let fresh = Arc::new(OnceCell::new());
            self.tried.insert(url.clone(), Arc::clone(&fresh));
            fresh
        });
        let fetch = async || {
            self.limit.take(reader, self.hub.now())?;
            let turn = tokio::time::timeout(Duration::from_secs(10), self.fetches.acquire()).await;
            let _turn =
                turn.map_err(|_| Refusal::new(ErrorCode::Busy, "many pages are being fetched").after_ms(2_000))?;
            if let Some(preview) = Box::pin(self.fetch(&url)).await {
                self.found.insert(url.clone(), preview);
            }
            Ok::<(), Refusal>(())
        };
        tried.get_or_try_init(fetch).await?;
        Ok(self.found.get(&url))
    }

    async fn fetch(&self, url: &str) -> Option<LinkPreview> {
        let Fetched { url: place, content_type, body } =
            self.client.fetch(url, "text/html", PAGE_BYTES_MAX).await?;
        content_type.contains("html").then_some(())?;
        let summary = tokio::task::spawn_blocking(move || page::summary(&body, &content_type)).await.ok()??;
        let image = match summary.image.and_then(|image| place.join(&image).ok()) {
            Some(image) => self.picture(image.as_str()).await,
            None => None,
        };
        let site = place.host_str()?.to_owned();
        Some(LinkPreview {
            url: url.to_owned(),
            site,
            title: summary.title,
            description: summary.description,
            image,
        })
    }

    async fn picture(&self, url: &str) -> Option<String> {
        let small = self.files.thumbnail(&self.client.fetch(url, "image/*", PICTURE_BYTES_MAX).await?.body).await?;
        Some(format!("data:image/webp;base64,{}", STANDARD.encode(small)))
    }
}
