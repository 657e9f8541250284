//! The place an answer goes to: a client's connection, a waiting call, or nowhere.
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

/// Whether something that an author asked of a room was refused. What the author asked after it in the same batch is not
/// carried out then: the queue may never hear of the refusal, and send the whole batch again.
#[derive(Debug, Clone, Default)]
pub(crate) struct Refused(Arc<AtomicBool>);

/// Takes one answer of type `T`.
pub struct Answer<T> {
    sink: Option<Sink<T>>,
    /// Shared with its author's others of the batch. Set only when a queue of requests waits for the answer, which sends
    /// them again when told that the room is moving.
    refused: Option<Refused>,
    /// The request's span, which lasts until the answer is given.
    pub(crate) span: Span,
}

impl<T: Send + 'static> Answer<T> {
    /// An answer that `sink` carries away. `sink` must not block.
    pub fn to(sink: impl FnOnce(Result<T, Refusal>) + Send + 'static) -> Self {
        Self { sink: Some(Box::new(sink)), refused: None, span: Span::current() }
    }

    /// An answer that is awaited by the caller.
    #[must_use]
    pub fn awaited() -> (Self, oneshot::Receiver<Result<T, Refusal>>) {
        let (sender, receiver) = oneshot::channel();
        // A caller that has stopped waiting repeats its request and is told the same.
        (Self::to(move |answer| drop(sender.send(answer))), receiver)
    }

    /// An answer that is awaited by the queue, here or on another node, in which the request stands. Its author's others
    /// of the batch share `refused`.
    pub(crate) fn awaited_by_queue(refused: Refused) -> (Self, oneshot::Receiver<Result<T, Refusal>>) {
        let (mut answer, wait) = Self::awaited();
        answer.refused = Some(refused);
        (answer, wait)
    }

    pub(crate) const fn is_awaited_by_queue(&self) -> bool {
        self.refused.is_some()
    }

    /// Whether one that its author asked for before, in the same batch, was refused.
    pub(crate) fn follows_refused(&self) -> bool {
        self.refused.as_ref().is_some_and(|refused| refused.0.load(Ordering::Acquire))
    }

    /// Makes a refusal that is given later count for the author's other requests now.
    pub(crate) fn mark_refused(&self) {
        self.refused.iter().for_each(|refused| refused.0.store(true, Ordering::Release));
    }

    /// Answers.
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

/// For what is read of the store on behalf of a request.
pub trait OrUnavailable<T> {
    /// Turns a failure into `unavailable`, with a line in the log.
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

/// What is answered when it is not known whether the request was carried out.
#[must_use]
pub fn unavailable() -> Refusal {
    Refusal::new(ErrorCode::Unavailable, "the store did not answer: repeat with the same key").after_ms(500)
}

/// What is answered when nothing was done, as the room is about to be ordered elsewhere.
#[must_use]
pub fn moving() -> Refusal {
    Refusal::new(ErrorCode::Moving, "the room is changing node: repeat with the same key").after_ms(250)
}

/// What is answered when a queue is full.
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
