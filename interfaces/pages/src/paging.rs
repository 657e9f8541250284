//! Reads the messages of one page, skipping hidden ones so that deletions never leave a page empty.

use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, Seq},
    message::MessageState,
};
use hubbub_storage::Window;

use super::{
    day::Day,
    facts::read,
    message::is_shown,
    source::{LONG_BYTES, Source},
    span::Span,
};

/// Messages per page. With the text limit below, a page is about 10 kB compressed.
pub(super) const MESSAGES_MAX: usize = 40;
/// Bytes of text per page; a message shown on its own may be longer.
const TEXT_BYTES_MAX: usize = 12 * 1_024;
/// The overhead of a message, excluding its text.
const MESSAGE_BYTES: usize = 100;
/// Messages read at once when the first read did not fill the page.
const BATCH: usize = 250;
/// Messages scanned per page. At this limit the page is cut short and links to the rest.
const SCANNED_MAX: usize = 5_000;

/// The messages of a page that is read forwards.
#[derive(Debug, Default)]
pub(super) struct Following {
    pub(super) states: Vec<MessageState>,
    /// The seq after which the next page begins, if there is one.
    pub(super) more: Option<Seq>,
    /// Whether there was any message, even a deleted one.
    pub(super) has_any: bool,
}

/// How many messages, in this order, fit on one page.
fn fitting<'a>(messages: impl Iterator<Item = &'a MessageState>, limit: usize) -> usize {
    let mut bytes = 0;
    let fits = |message: &&MessageState| {
        bytes += message.text.len().min(LONG_BYTES) + MESSAGE_BYTES;
        bytes <= TEXT_BYTES_MAX
    };
    messages.take(limit).take_while(fits).count()
}

impl Source<'_> {
    /// The newest visible messages, oldest first, and whether the log has earlier ones.
    pub(super) async fn newest_shown(&mut self, log: RoomId) -> Result<(Vec<MessageState>, bool), Refusal> {
        let seen = self.head(log).await?;
        let (mut states, mut has_more) = self.shown_before(log, Window::Newest).await?;
        if states.is_empty() && has_more {
            // The store can find the start of a run of deleted messages, however long.
            let newest = read(self.app.store().newest(&[log]).await)?.first().copied().unwrap_or_default();
            (states, has_more) = self.shown_before(log, Window::Before(newest.seq.next())).await?;
        }
        self.shows(log, seen, states.first().map_or(Seq(0), |state| state.seq), None);
        Ok((states, has_more))
    }

    async fn shown_before(&self, log: RoomId, mut window: Window) -> Result<(Vec<MessageState>, bool), Refusal> {
        let (mut states, mut scanned, mut has_more) = (Vec::new(), 0, true);
        while has_more && states.len() < MESSAGES_MAX && scanned < SCANNED_MAX {
            let limit = if scanned == 0 { MESSAGES_MAX } else { BATCH };
            let page = read(self.app.store().messages(log, window, limit).await)?;
            has_more = page.more_before && !page.messages.is_empty();
            scanned += page.messages.len();
            window = page.messages.first().map_or(window, |oldest| Window::Before(oldest.seq));
            states.extend(page.messages.into_iter().rev().filter(is_shown));
        }
        let fits = fitting(states.iter(), MESSAGES_MAX);
        has_more |= fits < states.len();
        states.truncate(fits);
        states.reverse();
        Ok((states, has_more))
    }

    /// The first `limit` visible messages in `spans`, which are sorted and disjoint. With a `day`, only those
    /// written on that day.
    pub(super) async fn following(
        &self,
        log: RoomId,
        spans: &[Span],
        day: Option<Day>,
        limit: usize,
    ) -> Result<Following, Refusal> {
        let (mut found, mut scanned) = (Following::default(), 0);
        'spans: for span in spans {
            let mut after = span.before();
            while after < span.last {
                if scanned >= SCANNED_MAX {
                    found.more = Some(after);
                    break 'spans;
                }
                // Read one extra to learn whether there is a next page.
                let needed = if scanned == 0 { limit + 1 } else { BATCH };
                let needed = needed.min(usize::try_from(span.last.0 - after.0).unwrap_or(usize::MAX));
                let page = read(self.app.store().messages(log, Window::After(after), needed).await)?;
                scanned += page.messages.len();
                after = page.messages.last().filter(|_| page.more_after).map_or(span.last, |state| state.seq);
                let is_asked = |state: &MessageState| {
                    state.seq <= span.last && day.is_none_or(|day| day == Day::of(state.written_at()))
                };
                found.has_any |= page.messages.iter().any(is_asked);
                found.states.extend(page.messages.into_iter().filter(is_asked).filter(is_shown));
                if found.states.len() > limit {
                    break 'spans;
                }
            }
        }
        let fits = fitting(found.states.iter(), limit);
        if fits < found.states.len() {
            found.states.truncate(fits);
            found.more = found.states.last().map(|state| state.seq);
        }
        Ok(found)
    }
}
