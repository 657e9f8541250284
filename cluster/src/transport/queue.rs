//! The queue of one stream of a link, bounded in frames and, together with its class, in bytes.

use std::sync::{
    Arc,
    atomic::{AtomicUsize, Ordering},
};

use bytes::BytesMut;
use tokio::sync::mpsc;

use super::{
    frame::Frame,
    limits::{BATCH_BYTES, STREAM_FRAMES_MAX},
};

/// Bytes queued in one class, over all its streams.
#[derive(Debug, Clone)]
pub(super) struct Budget {
    used: Arc<AtomicUsize>,
    bytes_max: usize,
}

impl Budget {
    pub(super) fn new(bytes_max: usize) -> Self {
        Self { used: Arc::default(), bytes_max }
    }

    fn reserve(&self, bytes: usize) -> bool {
        let fits = |used: usize| used.checked_add(bytes).filter(|sum| *sum <= self.bytes_max);
        self.used.fetch_update(Ordering::Relaxed, Ordering::Relaxed, fits).is_ok()
    }

    fn free(&self, bytes: usize) {
        self.used.fetch_sub(bytes, Ordering::Relaxed);
    }

    pub(super) fn used(&self) -> usize {
        self.used.load(Ordering::Relaxed)
    }
}

/// Why a frame was not queued.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum QueueError {
    /// The stream, or its class, is full.
    Full,
    /// The link is closed.
    Closed,
}

/// The sending end.
#[derive(Debug, Clone)]
pub(super) struct Queue {
    frames: mpsc::Sender<Frame>,
    budget: Budget,
}

/// The receiving end, for the task that writes to the wire.
#[derive(Debug)]
pub(super) struct QueueReader {
    frames: mpsc::Receiver<Frame>,
    budget: Budget,
    /// Size of the last batch, which counts until it is written.
    in_write: usize,
}

pub(super) fn queue(budget: Budget) -> (Queue, QueueReader) {
    let (sender, receiver) = mpsc::channel(STREAM_FRAMES_MAX);
    (Queue { frames: sender, budget: budget.clone() }, QueueReader { frames: receiver, budget, in_write: 0 })
}

impl Queue {
    pub(super) fn push(&self, frame: Frame) -> Result<(), QueueError> {
        let bytes = frame.size();
        if !self.budget.reserve(bytes) {
            return Err(QueueError::Full);
        }
        self.frames.try_send(frame).map_err(|error| {
            self.budget.free(bytes);
            match error {
                mpsc::error::TrySendError::Full(_) => QueueError::Full,
                mpsc::error::TrySendError::Closed(_) => QueueError::Closed,
            }
        })
    }
}

impl QueueReader {
    /// Waits for a frame and encodes it with those behind it, up to [`BATCH_BYTES`]. Call it again once the batch is
    /// written. `None` when the queue is closed. Cancellation before the first frame loses nothing.
    pub(super) async fn next_batch(&mut self) -> Option<BytesMut> {
        self.budget.free(std::mem::take(&mut self.in_write));
        let mut next = Some(self.frames.recv().await?);
        let mut out = BytesMut::with_capacity(BATCH_BYTES.min(next.as_ref().map_or(0, Frame::size) * 4));
        while let Some(frame) = next {
            self.in_write += frame.size();
            if let Err(error) = frame.write(&mut out) {
                tracing::error!(%error, "a frame header does not fit its bound");
            }
            next = if out.len() < BATCH_BYTES { self.frames.try_recv().ok() } else { None };
        }
        Some(out)
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use hubbub_protocol::peer::Envelope;

    use super::*;
    use crate::transport::limits::FRAME_HEADER_BYTES_MAX;

    fn frame(bytes: usize) -> Frame {
        Frame::message(Envelope { kind: 1, map_version: 0, body: Bytes::from(vec![0; bytes]) })
    }

    #[tokio::test]
    async fn full_class_accepts_frames_only_after_write() {
        let budget = Budget::new(2 * (1_000 + FRAME_HEADER_BYTES_MAX));
        let (first, mut reader) = queue(budget.clone());
        let (second, _second_reader) = queue(budget.clone());
        assert_eq!(first.push(frame(1_000)), Ok(()));
        assert_eq!(second.push(frame(1_000)), Ok(()));
        assert_eq!(first.push(frame(0)), Err(QueueError::Full), "streams of a class share its bound");

        assert!(reader.next_batch().await.is_some());
        assert_eq!(first.push(frame(0)), Err(QueueError::Full), "taken is not yet written");
        drop(tokio::time::timeout(std::time::Duration::ZERO, reader.next_batch()).await);
        assert_eq!(first.push(frame(1_000)), Ok(()));
    }

    #[test]
    fn stream_queue_limits_frame_count() {
        let (queue, reader) = queue(Budget::new(usize::MAX));
        (0..STREAM_FRAMES_MAX).for_each(|_| assert_eq!(queue.push(frame(0)), Ok(())));
        assert_eq!(queue.push(frame(0)), Err(QueueError::Full));
        drop(reader);
        assert_eq!(queue.push(frame(0)), Err(QueueError::Closed));
        assert_eq!(
            queue.budget.used(),
            STREAM_FRAMES_MAX * FRAME_HEADER_BYTES_MAX,
            "what was refused does not count"
        );
    }
}
