//! One connection to a peer, as the sending side sees it: its queues, its pending requests, and how it closes.

use std::{collections::BTreeMap, fmt, time::Duration};

use bytes::Bytes;
use hubbub_protocol::{
    ids::NodeId,
    peer::{Class, Envelope, PEER_MESSAGE_BYTES_MAX, SendError, Stream},
};
use parking_lot::Mutex;
use tokio_util::sync::CancellationToken;

use super::{
    Traffic,
    frame::Frame,
    limits::{BUSY_RETRY_AFTER, DATAGRAM_BYTES_MAX, class_bytes_max},
    pending::{PendingRequest, PendingRequests},
    queue::{Budget, Queue, QueueError, QueueReader, queue},
    stream_id::{Purpose, StreamId},
};

/// The connection under a link, for what is not sent on a stream.
pub(super) trait Wire: Send + Sync + fmt::Debug {
    /// Sends a datagram, or drops it.
    fn transmit(&self, datagram: Bytes);

    /// Its counters, if it has any.
    fn traffic(&self) -> Traffic {
        Traffic::default()
    }
}

/// Who opened a link; decides which of two links to a peer is kept.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Origin {
    /// The node that dialled.
    pub(super) dialled_by: NodeId,
    /// The peer's process: a number that it draws at each start.
    pub(super) incarnation: u64,
}

/// An open link.
#[derive(Debug)]
pub(super) struct Link {
    pub(super) peer: NodeId,
    pub(super) purpose: Purpose,
    pub(super) origin: Origin,
    pub(super) pending: PendingRequests,
    /// Cancelled to close the link; its task then stops.
    pub(super) closed: CancellationToken,
    queues: BTreeMap<StreamId, Queue>,
    budgets: BTreeMap<Class, Budget>,
    readers: Mutex<Vec<(StreamId, QueueReader)>>,
    wire: Box<dyn Wire>,
}

impl Link {
    pub(super) fn new(peer: NodeId, purpose: Purpose, origin: Origin, wire: Box<dyn Wire>) -> Self {
        let budgets: BTreeMap<Class, Budget> =
            Class::ALL.map(|class| (class, Budget::new(class_bytes_max(class)))).into();
        let mut queues = BTreeMap::new();
        let mut readers = Vec::new();
        for id in StreamId::all(purpose) {
            // Replies have a budget of their own: a class full of messages must not block them.
            let budget = match id {
                StreamId::Messages(stream) => budgets[&stream.class].clone(),
                StreamId::Replies(class) => Budget::new(class_bytes_max(class)),
            };
            let (queue, reader) = queue(budget);
            queues.insert(id, queue);
            readers.push((id, reader));
        }
        Self {
            peer,
            purpose,
            origin,
            pending: PendingRequests::default(),
            closed: CancellationToken::new(),
            queues,
            budgets,
            readers: readers.into(),
            wire,
        }
    }

    /// The queues' reading ends, for the tasks that write to the wire. Empty after the first call.
    pub(super) fn take_readers(&self) -> Vec<(StreamId, QueueReader)> {
        std::mem::take(&mut *self.readers.lock())
    }

    /// Bytes queued in `class`.
    pub(super) fn queued_bytes(&self, class: Class) -> usize {
        self.budgets[&class].used()
    }

    pub(super) fn traffic(&self) -> Traffic {
        self.wire.traffic()
    }

    /// Whether this link replaces `older`, which leads to the same peer. Both ends keep the one that the lower node
    /// dialled; but a peer that was restarted has lost its links, and the new one counts.
    pub(super) fn replaces(&self, older: &Self, me: NodeId) -> bool {
        let lower = me.min(self.peer);
        self.origin.incarnation != older.origin.incarnation
            || self.origin.dialled_by == lower
            || older.origin.dialled_by != lower
    }

    pub(super) fn send(&self, stream: Stream, envelope: Envelope) -> Result<(), SendError> {
        self.enqueue(StreamId::Messages(stream), Frame::message(envelope))
    }

    pub(super) fn request(
        &self,
        stream: Stream,
        envelope: Envelope,
        timeout: Duration,
    ) -> Result<PendingRequest, SendError> {
        let pending = self.pending.add().ok_or_else(|| self.busy())?;
        let deadline_ms = u32::try_from(timeout.as_millis()).unwrap_or(u32::MAX);
        self.enqueue(StreamId::Messages(stream), Frame::request(pending.id, deadline_ms, envelope))?;
        Ok(pending)
    }

    pub(super) fn send_datagram(&self, envelope: Envelope) -> Result<(), SendError> {
        let frame = Frame::datagram(envelope);
        let bytes = frame.size();
        let datagram = frame.to_bytes().ok().filter(|_| bytes <= DATAGRAM_BYTES_MAX);
        let datagram = datagram.ok_or(SendError::TooLarge { bytes, bytes_max: DATAGRAM_BYTES_MAX })?;
        self.wire.transmit(datagram.freeze());
        Ok(())
    }

    /// Queues `frame` on a stream.
    pub(super) fn enqueue(&self, id: StreamId, frame: Frame) -> Result<(), SendError> {
        if frame.body.len() > PEER_MESSAGE_BYTES_MAX {
            return Err(SendError::TooLarge { bytes: frame.body.len(), bytes_max: PEER_MESSAGE_BYTES_MAX });
        }
        if self.closed.is_cancelled() {
            return Err(SendError::Unreachable { node: self.peer });
        }
        let Some(queue) = self.queues.get(&id) else {
            let number = id.preamble()[1];
            return Err(SendError::NoStream { stream: Stream { class: id.class(), number } });
        };
        queue.push(frame).map_err(|error| match error {
            QueueError::Full => self.busy(),
            QueueError::Closed => SendError::Unreachable { node: self.peer },
        })
    }

    fn busy(&self) -> SendError {
        SendError::Busy { node: self.peer, retry_after: BUSY_RETRY_AFTER }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug)]
    struct Nowhere;
    impl Wire for Nowhere {
        fn transmit(&self, _datagram: Bytes) {}
    }

    fn link(me_dialled: bool, incarnation: u64) -> Link {
        let dialled_by = if me_dialled { NodeId(1) } else { NodeId(2) };
        Link::new(NodeId(2), Purpose::Main, Origin { dialled_by, incarnation }, Box::new(Nowhere))
    }

    #[test]
    fn duplicate_links_keep_one_dialled_by_lower_node() {
        let me = NodeId(1);
        assert!(link(true, 5).replaces(&link(false, 5), me));
        assert!(!link(false, 5).replaces(&link(true, 5), me));
        assert!(link(true, 5).replaces(&link(true, 5), me), "a node that dials again has lost the first");
        assert!(link(false, 6).replaces(&link(true, 5), me), "a peer that started anew has lost all links");
    }

    #[test]
    fn unsendable_messages_return_specific_errors() {
        let link = link(true, 5);
        let envelope = |bytes| Envelope { kind: 1, map_version: 0, body: Bytes::from(vec![0; bytes]) };
        let stream = |class, number| Stream { class, number };
        let none = stream(Class::Append, 8);
        assert_eq!(link.send(none, envelope(1)), Err(SendError::NoStream { stream: none }));
        let bulk = stream(Class::Bulk, 0);
        assert_eq!(
            link.send(bulk, envelope(1)),
            Err(SendError::NoStream { stream: bulk }),
            "bulk has its own link"
        );
        let bytes = PEER_MESSAGE_BYTES_MAX + 1;
        let too_large = SendError::TooLarge { bytes, bytes_max: PEER_MESSAGE_BYTES_MAX };
        assert_eq!(link.send(stream(Class::Raft, 0), envelope(bytes)), Err(too_large));
        assert!(matches!(link.send_datagram(envelope(DATAGRAM_BYTES_MAX)), Err(SendError::TooLarge { .. })));
        link.closed.cancel();
        let gone = SendError::Unreachable { node: NodeId(2) };
        assert_eq!(link.send(stream(Class::Raft, 0), envelope(1)), Err(gone));
    }
}
