//! Finds the part of a room's log that is older than its retention.

use hubbub_protocol::{
    event::{Event, EventBody, EventKind},
    ids::{RoomId, Seq},
    message::MessageState,
    time::Timestamp,
};
use hubbub_storage::{LogStore, StoreError, StoredEvent};
use tokio::time::Instant;

/// Initial and maximum page size, in events. Most rooms need only the first page.
const PAGE_MIN: usize = 4;
const PAGE_MAX: usize = 1_000;

/// The events before a room's oldest retained message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) struct Expired {
    /// The last of these events that is a message or has itself expired; 0 if there is none.
    pub(super) to: Seq,
    /// When the first of their messages was written, deleted ones included.
    pub(super) oldest: Option<Timestamp>,
    /// The messages that are not deleted, with their files.
    pub(super) messages: u64,
    pub(super) files: u64,
    pub(super) file_bytes: u64,
    /// The room's head, if no message stays.
    pub(super) emptied_at: Option<Seq>,
    /// Whether the search has ended at its deadline.
    pub(super) is_partial: bool,
}

impl Expired {
    /// Reads the log from its start. An imported message counts by its original date.
    pub(super) async fn find(
        store: &dyn LogStore,
        room: RoomId,
        before: Timestamp,
        deadline: Option<Instant>,
    ) -> Result<Self, StoreError> {
        let (mut expired, mut after, mut limit) = (Self::default(), Seq(0), PAGE_MIN);
        while deadline.is_none_or(|deadline| Instant::now() < deadline) {
            let events = store.events(room, after, limit).await?;
            if !events.iter().all(|event| expired.take(event, before)) {
                return Ok(expired);
            }
            after = events.last().map_or(after, |last| last.seq);
            if events.len() < limit {
                return Ok(Self { emptied_at: Some(after), ..expired });
            }
            limit = PAGE_MAX.min(limit * 8);
        }
        Ok(Self { is_partial: true, ..expired })
    }

    /// Adds an event; false for a message that stays.
    fn take(&mut self, stored: &StoredEvent, before: Timestamp) -> bool {
        let event = (stored.kind == EventKind::MessageCreated).then(|| Event::decode(&stored.push).ok()).flatten();
        let Some((written_at, EventBody::MessageCreated(created))) =
            event.and_then(|event| Some((MessageState::begin(&event)?.written_at(), event.body)))
        else {
            self.to = if stored.ts < before { stored.seq } else { self.to };
            return true;
        };
        if written_at >= before {
            return false;
        }
        self.to = stored.seq;
        self.oldest.get_or_insert(written_at);
        // A deletion leaves neither text nor files.
        self.messages += u64::from(!created.text.is_empty() || !created.files.is_empty());
        self.files += created.files.len() as u64;
        self.file_bytes += created.files.iter().map(|file| file.size).sum::<u64>();
        true
    }
}
