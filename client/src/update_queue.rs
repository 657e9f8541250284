//! Updates that wait for the application, so that heartbeats go on while it is busy.
//!
//! # Invariants
//!
//! * No input is read while the queue is non-empty, so it holds at most what one frame or page can release: the 256
//!   events behind a gap, a page of 100, and the results of 32 responses.

use std::collections::VecDeque;

use tokio::sync::mpsc;

use crate::update::Update;

/// Updates on their way to the application.
#[derive(Debug)]
pub(crate) struct UpdateQueue {
    waiting: VecDeque<Update>,
    sender: mpsc::Sender<Update>,
}

impl UpdateQueue {
    pub(crate) const fn new(sender: mpsc::Sender<Update>) -> Self {
        Self { waiting: VecDeque::new(), sender }
    }

    /// Adds one, and delivers it at once if the application takes it.
    pub(crate) fn push(&mut self, update: Update) {
        self.waiting.push_back(update);
        while let Some(update) = self.waiting.pop_front() {
            match self.sender.try_send(update) {
                Ok(()) => {}
                Err(mpsc::error::TrySendError::Full(update)) => return self.waiting.push_front(update),
                // The application has dropped its `Updates`.
                Err(mpsc::error::TrySendError::Closed(_)) => self.waiting.clear(),
            }
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Delivers the oldest update once the channel has room. Cancel-safe.
    pub(crate) async fn deliver_next(&mut self) {
        match self.sender.reserve().await {
            Ok(room) => {
                if let Some(update) = self.waiting.pop_front() {
                    room.send(update);
                }
            }
            Err(_) => self.waiting.clear(),
        }
    }

    /// Delivers all queued updates.
    pub(crate) async fn deliver_all(&mut self) {
        while !self.is_empty() {
            self.deliver_next().await;
        }
    }
}
