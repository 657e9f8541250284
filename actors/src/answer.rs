//! The destination of a response: a client's connection, a waiting call, or nowhere.
//!
//! # Invariant
//!
//! A request is answered exactly once. One that is dropped unanswered, because an actor died or a
//! mailbox closed, is answered `unavailable`: the client repeats it with the same key.

use std::{
    fmt,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use hubbub_protocol::error::{ErrorCode, Refusal};
use hubbub_storage::ErrorChain;
use hubbub_trace::Span;
use tokio::sync::oneshot;

type Sink<T> = Box<dyn FnOnce(Result<T, Refusal>) + Send>;

/// Set once one of an author's requests in a batch is refused. The author's later requests in that batch are then
/// skipped, because the queue may miss the refusal and resend the whole batch.
#[derive(Debug, Clone, Default)]
pub(crate) struct Refused(Arc<AtomicBool>);

/// A one-shot handle for a response of type `T`.
pub struct Answer<T> {
    sink: Option<Sink<T>>,
    /// Shared by the author's requests in one batch. Present only when a request queue awaits the response; it resends
    /// them if the room is moving.
    refused: Option<Refused>,
    /// The request's span, which lasts until the answer is given.
    pub(crate) span: Span,
}

impl<T: Send + 'static> Answer<T> {
    /// Passes the response to `sink`, which must not block.
    pub fn to(sink: impl FnOnce(Result<T, Refusal>) + Send + 'static) -> Self {
        Self { sink: Some(Box::new(sink)), refused: None, span: Span::current() }
    }

    /// An answer that is awaited by the caller.
    #[must_use]
    pub fn awaited() -> (Self, oneshot::Receiver<Result<T, Refusal>>) {
        let (sender, receiver) = oneshot::channel();
        // The receiver may be gone; a retry gets the same response.
        (Self::to(move |answer| drop(sender.send(answer))), receiver)
    }

    /// A response awaited by a local or remote request queue. An author's requests in one batch share `refused`.
    pub(crate) fn awaited_by_queue(refused: Refused) -> (Self, oneshot::Receiver<Result<T, Refusal>>) {
        let (mut answer, wait) = Self::awaited();
        answer.refused = Some(refused);
        (answer, wait)
    }

    pub(crate) const fn is_awaited_by_queue(&self) -> bool {
        self.refused.is_some()
    }

    /// Whether an earlier request by the same author in this batch was refused.
    pub(crate) fn follows_refused(&self) -> bool {
        self.refused.as_ref().is_some_and(|refused| refused.0.load(Ordering::Acquire))
    }

    /// Marks the request as refused ahead of its response, so that the author's later requests are skipped.
    pub(crate) fn mark_refused(&self) {
        self.refused.iter().for_each(|refused| refused.0.store(true, Ordering::Release));
    }

    /// Sends the response.
    pub fn give(mut self, answer: Result<T, Refusal>) {
        self.give_once(answer);
    }
}

impl<T> Answer<T> {
    fn give_once(&mut self, mut answer: Result<T, Refusal>) {
        let Some(sink) = self.sink.take() else { return };
        if let (Err(refusal), Some(trace_id)) = (&mut answer, self.span.trace_id()) {
            refusal.trace_id = Some(trace_id.into());
            if refusal.retryable {
                self.span.fail(refusal.code.as_str());
            }
        }
        if let Some(refused) = self.refused.as_ref().filter(|_| answer.is_err()) {
            refused.0.store(true, Ordering::Release);
        }
        sink(answer);
    }
}

impl<T> Drop for Answer<T> {
    fn drop(&mut self) {
        self.give_once(Err(unavailable()));
    }
}

impl<T> fmt::Debug for Answer<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Answer")
    }
}

/// Error handling for store reads made on behalf of a request.
pub trait OrUnavailable<T> {
    /// Logs a failure and turns it into `unavailable`.
    ///
    /// # Errors
    /// `unavailable`.
    fn or_unavailable(self) -> Result<T, Refusal>;
}

impl<T, E: std::error::Error + 'static> OrUnavailable<T> for Result<T, E> {
    fn or_unavailable(self) -> Result<T, Refusal> {
        self.map_err(|error| {
            tracing::warn!(error = %ErrorChain(&error), "could not read from the store");
            unavailable()
        })
    }
}

/// The refusal for a request whose outcome is unknown.
#[must_use]
pub fn unavailable() -> Refusal {
    Refusal::new(ErrorCode::Unavailable, "the store did not answer: repeat with the same key").after_ms(500)
}

/// The refusal for a request that was not executed because the room is changing owner.
#[must_use]
pub fn moving() -> Refusal {
    Refusal::new(ErrorCode::Moving, "the room is changing node: repeat with the same key").after_ms(250)
}

/// The refusal for a full queue.
#[must_use]
pub fn busy() -> Refusal {
    Refusal::new(ErrorCode::Busy, "there is too much to do: repeat with the same key").after_ms(250)
}

/// Turns a final refusal into `None`, and passes on those that a retry may overcome.
///
/// # Errors
/// `unavailable`, `busy` and the like.
pub fn unless_refused<T>(result: Result<T, Refusal>) -> Result<Option<T>, Refusal> {
    match result {
        Err(refusal) if refusal.code.retryable() => Err(refusal),
        result => Ok(result.ok()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn dropped_request_responds_unavailable() {
        let (answer, wait) = Answer::<u32>::awaited();
        drop(answer);
        let refusal = wait.await.expect("answered").expect_err("not carried out");
        assert_eq!(refusal.code, ErrorCode::Unavailable);
        assert!(refusal.retryable);
    }

    #[tokio::test]
    async fn response_reaches_waiting_caller() {
        let (answer, wait) = Answer::awaited();
        answer.give(Ok(7));
        assert_eq!(wait.await.expect("answered"), Ok(7));
    }
}
