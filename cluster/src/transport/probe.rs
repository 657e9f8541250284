//! Reads bytes as they arrive on a stream, for tests and fuzzing.

use bytes::BytesMut;
use hubbub_protocol::peer::Envelope;

use super::{
    frame::{self, Frame, Header},
    quic::hello,
};

/// Reads hellos.
pub(crate) fn hello(bytes: &[u8]) -> bool {
    hello::probe(bytes)
}

/// Gives `take` every message in `bytes`, until a frame cannot be read; the number of frames.
///
/// # Panics
/// If a frame does not round-trip.
pub(crate) fn stream(bytes: &[u8], mut take: impl FnMut(&Envelope)) -> usize {
    let mut read = BytesMut::from(bytes);
    let mut frames = 0;
    while let Ok(Some(frame)) = frame::take(&mut read) {
        let mut written = BytesMut::new();
        frame.write(&mut written).expect("what was read can be written");
        assert_eq!(frame::take(&mut written).ok().flatten().as_ref(), Some(&frame), "a frame is read as written");
        frames += 1;
        if let Some(envelope) = opened(frame) {
            take(&envelope);
        }
    }
    frames
}

fn opened(Frame { header, body }: Frame) -> Option<Envelope> {
    match header {
        Header::Message { kind, map_version }
        | Header::Request { kind, map_version, .. }
        | Header::Reply { kind, map_version, .. }
        | Header::Datagram { kind, map_version } => Some(Envelope { kind, map_version, body }),
        Header::Rejected { .. } => None,
    }
}

pub(crate) fn golden_frames() -> Vec<Vec<u8>> {
    frame::GOLDEN.iter().map(|bytes| bytes.to_vec()).collect()
}

pub(crate) fn hellos() -> Vec<Vec<u8>> {
    hello::samples()
}

/// `envelope` as it is written to a stream.
pub(crate) fn on_a_stream(envelope: Envelope) -> Vec<u8> {
    let mut out = BytesMut::new();
    Frame::message(envelope).write(&mut out).expect("small");
    out.to_vec()
}
