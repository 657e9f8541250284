//! The one-way wire streams of a link: one for each [`Stream`] of messages, and one for each class's replies.
//!
//! Replies have streams of their own: a message stream may be blocked by a receiver that itself waits for a reply.

use hubbub_protocol::peer::{Class, Stream};

/// Which of the two connections to a peer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Purpose {
    /// Everything but bulk.
    Main,
    /// Bulk, so that a snapshot does not fill the window of everything else.
    Bulk,
}

impl Purpose {
    pub(super) const ALL: [Self; 2] = [Self::Main, Self::Bulk];

    pub(super) const fn of(class: Class) -> Self {
        match class {
            Class::Bulk => Self::Bulk,
            Class::Raft | Class::Control | Class::Append | Class::Deliver => Self::Main,
        }
    }
}

/// Names a wire stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum StreamId {
    /// Messages and requests.
    Messages(Stream),
    /// Replies to the requests of a class.
    Replies(Class),
}

/// The stream number that stands for replies, above every message stream's.
const REPLIES: u8 = 0xff;

impl StreamId {
    /// All streams of a connection.
    pub(super) fn all(purpose: Purpose) -> impl Iterator<Item = Self> {
        Class::ALL.into_iter().filter(move |class| Purpose::of(*class) == purpose).flat_map(|class| {
            let messages = (0..class.streams()).map(move |number| Self::Messages(Stream { class, number }));
            messages.chain([Self::Replies(class)])
        })
    }

    pub(super) const fn class(self) -> Class {
        match self {
            Self::Messages(stream) => stream.class,
            Self::Replies(class) => class,
        }
    }

    /// The first bytes on the wire stream: class and number.
    pub(super) const fn preamble(self) -> [u8; 2] {
        let number = match self {
            Self::Messages(stream) => stream.number,
            Self::Replies(_) => REPLIES,
        };
        [self.class() as u8, number]
    }

    /// The stream of `purpose` that begins with `preamble`.
    pub(super) fn of(purpose: Purpose, preamble: [u8; 2]) -> Option<Self> {
        Self::all(purpose).find(|id| id.preamble() == preamble)
    }

    /// Its QUIC priority; higher goes first.
    pub(super) const fn priority(self) -> i32 {
        match self.class() {
            Class::Raft => 3,
            Class::Control => 2,
            Class::Append => 1,
            Class::Deliver | Class::Bulk => 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::transport::limits::STREAMS_MAX;

    #[test]
    fn stream_preambles_are_unique_and_stable() {
        let main: Vec<StreamId> = StreamId::all(Purpose::Main).collect();
        assert_eq!(main.len(), 2 + 1 + 8 + 8 + 4);
        assert!(u32::try_from(main.len()).expect("few") <= STREAMS_MAX);
        for id in main {
            assert_eq!(StreamId::of(Purpose::Main, id.preamble()), Some(id));
            assert_eq!(StreamId::of(Purpose::Bulk, id.preamble()), None);
        }
        assert_eq!(StreamId::Messages(Stream { class: Class::Deliver, number: 5 }).preamble(), [3, 5]);
        assert_eq!(StreamId::Replies(Class::Bulk).preamble(), [4, 255]);
        assert_eq!(StreamId::of(Purpose::Main, [2, 8]), None);
    }
}
