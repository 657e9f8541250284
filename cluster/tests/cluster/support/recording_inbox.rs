//! An inbox that records what it receives, echoes requests, and can be made to block a class.

use std::{
    collections::BTreeSet,
    sync::{Arc, Mutex},
    time::Duration,
};

use hubbub_protocol::{
    ids::NodeId,
    peer::{BoxFuture, Class, Envelope, LinkState, PeerInbox, Rejection, Stream},
};
use tokio::sync::watch;

/// Requests of this kind get a late response.
pub(crate) const SLOW: u16 = 20;
/// Requests of this kind get no response.
pub(crate) const NEVER: u16 = 21;
/// Requests of this kind are rejected. All other kinds are echoed.
pub(crate) const REFUSE: u16 = 22;

/// Something received.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Received {
    Message(NodeId, Stream, u32),
    Request(NodeId, Stream, u32),
    Datagram(NodeId, u32),
    LinkChanged(NodeId, LinkState),
}

#[derive(Debug)]
pub(crate) struct RecordingInbox {
    notes: Arc<Mutex<Vec<Received>>>,
    held: watch::Sender<BTreeSet<Class>>,
}

impl Default for RecordingInbox {
    fn default() -> Self {
        Self { notes: Arc::default(), held: watch::Sender::new(BTreeSet::new()) }
    }
}

fn value(envelope: &Envelope) -> u32 {
    envelope.body.first_chunk().map_or(0, |bytes| u32::from_le_bytes(*bytes))
}

impl RecordingInbox {
    fn note(&self, note: Received) {
        self.notes.lock().unwrap().push(note);
    }

    pub(crate) fn received(&self) -> Vec<Received> {
        self.notes.lock().unwrap().clone()
    }

    pub(crate) fn messages(&self) -> impl Iterator<Item = Received> {
        self.received().into_iter().filter(|note| matches!(note, Received::Message(..)))
    }

    pub(crate) fn messages_on(&self, from: NodeId, on: Stream) -> Vec<u32> {
        let one = |note| match note {
            Received::Message(node, stream, n) if node == from && stream == on => Some(n),
            _ => None,
        };
        self.received().into_iter().filter_map(one).collect()
    }

    pub(crate) fn requests(&self) -> Vec<u32> {
        let one = |note| if let Received::Request(_, _, n) = note { Some(n) } else { None };
        self.received().into_iter().filter_map(one).collect()
    }

    pub(crate) fn datagrams(&self) -> usize {
        self.received().iter().filter(|note| matches!(note, Received::Datagram(..))).count()
    }

    pub(crate) fn changes(&self, of: NodeId) -> Vec<LinkState> {
        let one = |note| match note {
            Received::LinkChanged(node, change) if node == of => Some(change),
            _ => None,
        };
        self.received().into_iter().filter_map(one).collect()
    }

    /// Takes no more messages of `class` until [`release`](Self::release).
    pub(crate) fn hold_class(&self, class: Class) {
        self.held.send_modify(|held| {
            held.insert(class);
        });
    }

    pub(crate) fn release(&self) {
        self.held.send_modify(BTreeSet::clear);
    }

    pub(crate) async fn until(&self, what: &str, is: impl Fn(&Self) -> bool) {
        self.until_after(what, || (), is).await;
    }

    /// Repeats `again` until `is` returns true.
    pub(crate) async fn until_after(&self, what: &str, again: impl Fn(), is: impl Fn(&Self) -> bool) {
        let deadline = tokio::time::Instant::now() + super::TIMEOUT;
        while !is(self) {
            let notes = self.received();
            let last = &notes[notes.len().saturating_sub(10)..];
            assert!(tokio::time::Instant::now() < deadline, "until {what}; last heard: {last:?}");
            again();
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }
}

impl PeerInbox for RecordingInbox {
    fn handle_message(&self, from: NodeId, stream: Stream, envelope: Envelope) -> BoxFuture<()> {
        let mut held = self.held.subscribe();
        let (notes, n) = (self.notes.clone(), value(&envelope));
        Box::pin(async move {
            drop(held.wait_for(|held| !held.contains(&stream.class)).await);
            notes.lock().unwrap().push(Received::Message(from, stream, n));
        })
    }

    fn handle_request(
        &self,
        from: NodeId,
        stream: Stream,
        envelope: Envelope,
    ) -> BoxFuture<Result<Envelope, Rejection>> {
        self.note(Received::Request(from, stream, value(&envelope)));
        Box::pin(async move {
            match envelope.kind {
                SLOW => tokio::time::sleep(Duration::from_millis(200)).await,
                NEVER => std::future::pending().await,
                REFUSE => return Err(Rejection::Busy { retry_after_ms: 7 }),
                _ => {}
            }
            Ok(envelope)
        })
    }

    fn handle_datagram(&self, from: NodeId, envelope: Envelope) {
        self.note(Received::Datagram(from, value(&envelope)));
    }

    fn link_changed(&self, node: NodeId, change: LinkState) {
        self.note(Received::LinkChanged(node, change));
    }
}
