//! Coalesces reads of the same page, as when a large room opens on thousands of clients.
//!
//! While the first request waits for a connection, others for the same page join it. No request joins a read that has
//! started: its client may have written since, and would miss its own message. So with free connections every request
//! reads on its own, and under load the number of reads is bounded by the connections.

use std::{
    collections::HashMap,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

use hubbub_protocol::ids::RoomId;
use parking_lot::Mutex;
use tokio::sync::OnceCell;

use crate::{
    error::{ErrorChain, StoreError},
    log::{MessagePage, Window},
};

type PageKey = (RoomId, Window, usize);
type SharedPage = Arc<OnceCell<Result<MessagePage, StoreError>>>;

/// Requests for pages that are not being read yet.
#[derive(Debug, Default)]
pub(super) struct PageCoalescer {
    waiting: Mutex<HashMap<PageKey, SharedPage>>,
    joined: AtomicU64,
}

impl PageCoalescer {
    /// The page for `key`. When `wait` completes, `read` receives its result and reads the page for every request
    /// that has joined by then.
    pub(super) async fn page<Permit, Read>(
        &self,
        key: PageKey,
        wait: impl Future<Output = Permit>,
        read: impl FnOnce(Permit) -> Read,
    ) -> Result<MessagePage, StoreError>
    where
        Read: Future<Output = Result<MessagePage, StoreError>>,
    {
        let waiter = Waiter::join(self, key);
        let read = async {
            let permit = wait.await;
            waiter.start();
            read(permit).await
        };
        match waiter.answer.get_or_init(|| read).await {
            Ok(page) => Ok(page.clone()),
            Err(error) => Err(clone_error(error)),
        }
    }

    /// How many requests joined another one.
    #[cfg(test)]
    pub(super) fn joined(&self) -> u64 {
        self.joined.load(Ordering::Relaxed)
    }

    /// Whether any request is waiting.
    #[cfg(test)]
    pub(super) fn has_waiters(&self) -> bool {
        !self.waiting.lock().is_empty()
    }
}

struct Waiter<'a> {
    all: &'a PageCoalescer,
    key: PageKey,
    answer: SharedPage,
}

impl<'a> Waiter<'a> {
    fn join(all: &'a PageCoalescer, key: PageKey) -> Self {
        let mut waiting = all.waiting.lock();
        if waiting.contains_key(&key) {
            all.joined.fetch_add(1, Ordering::Relaxed);
        }
        let answer = waiting.entry(key).or_default().clone();
        Self { all, key, answer }
    }

    /// The read starts: no other request joins from now on.
    fn start(&self) {
        let mut waiting = self.all.waiting.lock();
        if waiting.get(&self.key).is_some_and(|other| Arc::ptr_eq(other, &self.answer)) {
            waiting.remove(&self.key);
        }
    }
}

impl Drop for Waiter<'_> {
    /// The last request to be cancelled removes the page from the list; at that point it and the list hold the only
    /// references.
    fn drop(&mut self) {
        let mut waiting = self.all.waiting.lock();
        let is_ours = waiting.get(&self.key).is_some_and(|other| Arc::ptr_eq(other, &self.answer));
        if is_ours && Arc::strong_count(&self.answer) <= 2 {
            waiting.remove(&self.key);
        }
    }
}

/// The same error, for another request.
fn clone_error(error: &StoreError) -> StoreError {
    match error {
        StoreError::Undecodable { room, seq, source } => {
            StoreError::Undecodable { room: *room, seq: *seq, source: ErrorChain(&**source).to_string().into() }
        }
        StoreError::Read { what, source } => {
            StoreError::Read { what, source: ErrorChain(&**source).to_string().into() }
        }
        other => StoreError::Read { what: "messages", source: ErrorChain(other).to_string().into() },
    }
}
