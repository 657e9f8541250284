//! Tracks the changes to a log since a page of it was rendered.
//!
//! Otherwise every message in a busy room would invalidate all its pages, even last year's. Each event is inspected
//! once to find the messages it changes, and a page is stale only if it shows one of them.

use std::{
    collections::VecDeque,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

use hubbub_actors::bounded_cache::BoundedCache;
use hubbub_app::state::App;
use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody},
    ids::{RoomId, Seq},
};
use hubbub_storage::StoredEvent;
use parking_lot::Mutex;

use super::facts::read;

/// Rooms whose trail is kept.
const TRAILS_MAX: u64 = 1_000;
/// Changes kept per room: 32 KB.
const TOUCHES_MAX: usize = 1_000;
/// Events read at once. A trail that is further behind is reset, which invalidates its pages.
const EVENTS_MAX: usize = 500;

/// What a page has missed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Missed {
    /// Nothing that it shows.
    Nothing,
    /// New messages, reactions and the like, which may appear with a short delay.
    News,
    /// Text that it shows has been edited or deleted.
    Changes,
}

/// The part of a log that a page shows, and the seq up to which the page is known to be valid.
#[derive(Debug)]
pub(super) struct Shown {
    pub(super) log: RoomId,
    /// The newest seq known not to affect the page; initially the head of the log before it was read.
    pub(super) seen: AtomicU64,
    pub(super) first: Seq,
    /// The last message, or the maximum seq if new messages would appear on this page.
    pub(super) last: Seq,
    /// Whether the page shows new messages and reactions in this range, or only edits and deletions matter.
    pub(super) shows_news: bool,
}

#[derive(Debug, Clone, Copy)]
struct Touch {
    /// The event.
    at: Seq,
    /// The range of messages that it affects.
    first: Seq,
    last: Seq,
    what: Missed,
}

fn touch(event: &StoredEvent) -> Option<Touch> {
    let at = event.seq;
    let about = |first, last, what| Some(Touch { at, first, last, what });
    let Ok(Event { body, .. }) = Event::decode(&event.push) else {
        return about(Seq(0), Seq(u64::MAX), Missed::Changes);
    };
    match body {
        // It may belong to any day.
        EventBody::MessageCreated(created) if created.is_backdated() => {
            about(Seq(0), Seq(u64::MAX), Missed::Changes)
        }
        EventBody::MessageCreated(_) => about(at, at, Missed::News),
        EventBody::MessageEdited { target, .. }
        | EventBody::MessageDeleted { target, .. }
        | EventBody::MessageCompleted { target, .. }
        | EventBody::FileUpdated { target, .. }
        | EventBody::FileRemoved { target, .. } => about(target, target, Missed::Changes),
        EventBody::MessagesPurged { from, to, .. } => about(from, to, Missed::Changes),
        EventBody::ReactionAdded { target, .. } | EventBody::ReactionRemoved { target, .. } => {
            about(target, target, Missed::News)
        }
        // The page with the newest messages also lists the newest threads.
        EventBody::ThreadCreated { target, .. } => about(target, at, Missed::News),
        _ => None,
    }
}

/// The most recent changes to one log.
#[derive(Debug)]
struct Trail {
    /// Changes before this seq are unknown.
    from: Seq,
    upto: Seq,
    touches: VecDeque<Touch>,
}

impl Trail {
    const fn at(seq: Seq) -> Self {
        Self { from: seq, upto: seq, touches: VecDeque::new() }
    }

    fn learn(&mut self, event: &StoredEvent) {
        self.upto = self.upto.max(event.seq);
        self.touches.extend(touch(event));
        if self.touches.len() > TOUCHES_MAX
            && let Some(oldest) = self.touches.pop_front()
        {
            self.from = oldest.at;
        }
    }

    fn missed_by(&self, page: &Shown) -> Missed {
        let seen = Seq(page.seen.load(Ordering::Relaxed));
        if seen < self.from {
            return Missed::Changes;
        }
        let since = self.touches.iter().rev().take_while(|touch| touch.at > seen);
        let here = since.filter(|touch| touch.first <= page.last && touch.last >= page.first);
        let missed = here.map(|touch| touch.what).max();
        let missed = missed.filter(|missed| page.shows_news || *missed != Missed::News).unwrap_or(Missed::Nothing);
        if missed == Missed::Nothing {
            page.seen.fetch_max(self.upto.0, Ordering::Relaxed);
        }
        missed
    }
}

/// The trails of the rooms that are read on the web.
#[derive(Debug)]
pub(super) struct Trails(BoundedCache<RoomId, Arc<Mutex<Trail>>>);

impl Default for Trails {
    fn default() -> Self {
        Self(BoundedCache::new(TRAILS_MAX))
    }
}

impl Trails {
    /// What a page has missed since it was rendered.
    pub(super) async fn missed_by(&self, app: &App, page: &Shown) -> Result<Missed, Refusal> {
        let head = app.hub.metadata_cache().heads(&[page.log]).await?.first().copied().unwrap_or_default();
        let seen = Seq(page.seen.load(Ordering::Relaxed));
        if head == seen {
            return Ok(Missed::Nothing);
        }
        if head < seen {
            // The store was restored from a backup.
            return Ok(Missed::Changes);
        }
        // Two requests may each start a trail; either one is complete from its own start.
        let trail = self.0.get(&page.log).unwrap_or_else(|| {
            let trail = Arc::new(Mutex::new(Trail::at(seen)));
            self.0.insert(page.log, trail.clone());
            trail
        });
        loop {
            let upto = trail.lock().upto;
            if upto >= head {
                return Ok(trail.lock().missed_by(page));
            }
            let events = read(app.store().events(page.log, upto, EVENTS_MAX).await)?;
            let mut trail = trail.lock();
            if trail.upto != upto {
                // Another request got there first.
                continue;
            }
            if events.len() == EVENTS_MAX || events.is_empty() {
                *trail = Trail::at(head);
            }
            events.iter().filter(|event| event.seq > upto).for_each(|event| trail.learn(event));
        }
    }
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::{ids::UserId, text::Mentions, time::Timestamp};

    use super::*;

    fn event(seq: u64, body: EventBody) -> StoredEvent {
        let (room, by, ts) = (RoomId::from_raw(1), UserId::from_raw(2), Timestamp(3));
        let kind = body.kind();
        let push = Event { room, seq: Seq(seq), ts, by, key: None, body }.encode();
        StoredEvent { room, seq: Seq(seq), shard_seq: hubbub_protocol::ids::ShardSeq(seq), kind, by, ts, push }
    }

    fn page(seen: u64, first: u64, last: u64) -> Shown {
        Shown { log: RoomId::from_raw(1), seen: seen.into(), first: Seq(first), last: Seq(last), shows_news: true }
    }

    #[test]
    fn only_changes_to_shown_messages_invalidate_page() {
        let mut trail = Trail::at(Seq(50));
        let edited = |target| EventBody::MessageEdited {
            target: Seq(target),
            text: String::new(),
            mentions: Mentions::default(),
        };
        trail.learn(&event(51, EventBody::MessageCreated(Box::default())));
        trail.learn(&event(52, edited(20)));
        assert_eq!(trail.missed_by(&page(50, 1, 19)), Missed::Nothing);
        assert_eq!(trail.missed_by(&page(50, 10, 30)), Missed::Changes);
        assert_eq!(trail.missed_by(&page(52, 10, 30)), Missed::Nothing, "it was read after that");
        assert_eq!(trail.missed_by(&page(50, 40, u64::MAX)), Missed::News);
        assert_eq!(trail.missed_by(&page(49, 1, 2)), Missed::Changes, "nobody knows");
        for seq in 53..3_000 {
            trail.learn(&event(seq, edited(20)));
        }
        assert!(trail.touches.len() <= TOUCHES_MAX);
        assert_eq!(trail.missed_by(&page(52, 1, 2)), Missed::Changes, "it is too long ago");
    }
}
