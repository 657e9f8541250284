//! What each transport must offer to be measured, and the frames that are sent over it.

use std::time::{Duration, Instant};

use anyhow::Result;

/// Size of a request and of its response, in bytes.
pub(super) const ASK_BYTES: usize = 64;

/// Size of a streamed frame, in bytes: a message and its envelope.
pub(super) const FRAME_BYTES: usize = 400;

/// Longest wait for in-flight data when a measurement ends.
pub(super) const ARRIVES_WITHIN: Duration = Duration::from_secs(10);

/// Two connected endpoints.
pub(super) trait Way {
    /// Its name in the table.
    const NAME: &'static str;

    /// Sends [`ASK_BYTES`] and waits until they are back.
    async fn ask(&mut self) -> Result<()>;

    /// Sends frames of [`FRAME_BYTES`] until `end`, and waits for all to arrive; returns how many.
    async fn stream(&mut self, end: Instant) -> Result<u64>;
}

/// A frame of the stream, by its number.
pub(super) fn frame(number: u64) -> [u8; FRAME_BYTES] {
    let mut bytes = [7; FRAME_BYTES];
    bytes[..8].copy_from_slice(&number.to_le_bytes());
    bytes
}

/// The number of a frame.
pub(super) fn number(frame: &[u8]) -> Option<u64> {
    Some(u64::from_le_bytes(frame.get(..8)?.try_into().ok()?))
}
