//! The end of a thread, as a list of threads shows it. At most two reads, however long the thread is.

use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, Seq},
    message::{Message, MessageState},
};
use hubbub_storage::Window;

use super::Rooms;
use crate::{answer::OrUnavailable as _, caller::Caller};

/// How many of a thread's newest messages are scanned, which caps the unread count.
const SCAN_MAX: u8 = 99;

#[derive(Debug, Default)]
pub struct Replies {
    /// The newest message that is not deleted.
    pub last: Option<Message>,
    /// How many messages of others are unread.
    pub new: u32,
}

impl Rooms {
    /// The replies of a thread that ends at `head`, for a caller who has read it up to `read`.
    /// Moved replies are unread only from the caller's `mark` on.
    pub async fn replies(
        &self,
        caller: Caller,
        thread: RoomId,
        read: Seq,
        head: Seq,
        mark: Option<Seq>,
    ) -> Result<Replies, Refusal> {
        if head == Seq(0) {
            return Ok(Replies::default());
        }
        self.may_read(caller, thread).await?;
        let limit = u8::try_from(head.0.saturating_sub(read.0)).unwrap_or(SCAN_MAX).clamp(1, SCAN_MAX);
        let mut page = self.store().messages(thread, Window::Newest, limit.into()).await.or_unavailable()?;
        if limit < SCAN_MAX && page.more_before && page.messages.iter().all(|message| message.deleted) {
            page = self.store().messages(thread, Window::Newest, SCAN_MAX.into()).await.or_unavailable()?;
        }
        page.messages.retain(|message| !message.deleted);
        let is_new = |message: &MessageState| {
            let counts = message.moved.is_none() || mark.is_some_and(|mark| mark <= message.seq);
            message.seq > read && message.by != caller.user && message.imported.is_none() && counts
        };
        let new = page.messages.iter().map(|message| u32::from(is_new(message))).sum();
        let last = self.seen_by(caller.user, Vec::from_iter(page.messages.pop())).await?.pop();
        Ok(Replies { last, new })
    }
}
