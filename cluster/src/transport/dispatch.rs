//! Hands the frames that arrive on a link to the inbox, in the order of their stream.

use std::{sync::Arc, time::Duration};

use bytes::Bytes;
use hubbub_protocol::peer::{Envelope, PeerInbox, Rejection, Stream};
use tokio::sync::Semaphore;

use super::{
    frame::{Frame, FrameError, Header},
    limits::{REQUEST_TIMEOUT_MAX, REQUESTS_IN_PROGRESS_MAX},
    link::Link,
    stream_id::StreamId,
};

/// A peer broke the protocol. The link is closed with this sentence.
#[derive(Debug, thiserror::Error)]
pub(super) enum Violation {
    #[error("the peer sent {0}")]
    Frame(#[from] FrameError),
    #[error("the peer sent a frame where its kind does not belong")]
    Misplaced,
    #[error("the peer opened an unknown stream, or one twice")]
    Stream,
}

/// Receives for one link.
#[derive(Debug, Clone)]
pub(super) struct Dispatcher {
    link: Arc<Link>,
    inbox: Arc<dyn PeerInbox>,
    in_progress: Arc<Semaphore>,
}

impl Dispatcher {
    pub(super) fn new(link: Arc<Link>, inbox: Arc<dyn PeerInbox>) -> Self {
        Self { link, inbox, in_progress: Arc::new(Semaphore::new(REQUESTS_IN_PROGRESS_MAX)) }
    }

    /// Handles one frame; the stream's next one waits until this is done.
    pub(super) async fn dispatch(&self, id: StreamId, frame: Frame) -> Result<(), Violation> {
        let Frame { header, body } = frame;
        match (id, header) {
            (StreamId::Messages(stream), Header::Message { kind, map_version }) => {
                self.inbox.handle_message(self.link.peer, stream, Envelope { kind, map_version, body }).await;
            }
            (StreamId::Messages(stream), Header::Request { id, deadline_ms, kind, map_version }) => {
                let deadline = Duration::from_millis(deadline_ms.into());
                self.handle_request(stream, id, deadline, Envelope { kind, map_version, body }).await;
            }
            (StreamId::Replies(_), Header::Reply { id, kind, map_version }) => {
                self.link.pending.complete(id, Ok(Envelope { kind, map_version, body }));
            }
            (StreamId::Replies(_), Header::Rejected { id, rejection }) => {
                self.link.pending.complete(id, Err(rejection));
            }
            _ => return Err(Violation::Misplaced),
        }
        Ok(())
    }

    /// Handles a datagram. One that cannot be read is a violation: datagrams arrive whole or not at all.
    pub(super) fn dispatch_datagram(&self, datagram: &Bytes) -> Result<(), Violation> {
        let Frame { header, body } = Frame::from_bytes(datagram).map_err(FrameError::from)?;
        let Header::Datagram { kind, map_version } = header else { return Err(Violation::Misplaced) };
        self.inbox.handle_datagram(self.link.peer, Envelope { kind, map_version, body });
        Ok(())
    }

    /// Starts a request; a task of its own sends the reply, so the stream goes on meanwhile.
    async fn handle_request(&self, stream: Stream, id: u64, deadline: Duration, envelope: Envelope) {
        // The semaphore is never closed; the permit bounds the requests in progress.
        let Ok(permit) = self.in_progress.clone().acquire_owned().await else { return };
        let link = self.link.clone();
        let replies = StreamId::Replies(stream.class);
        if deadline.is_zero() {
            drop(link.enqueue(replies, Frame::reply(id, Err(Rejection::Late))));
            return;
        }
        let reply = self.inbox.handle_request(link.peer, stream, envelope);
        tokio::spawn(async move {
            let _permit = permit;
            let within = tokio::time::timeout(deadline.min(REQUEST_TIMEOUT_MAX), reply);
            let reply = tokio::select! {
                reply = within => reply,
                () = link.closed.cancelled() => return,
            };
            // After the deadline nobody waits for it. A full queue drops the reply, and the request times out.
            if let Ok(reply) = reply
                && let Err(error) = link.enqueue(replies, Frame::reply(id, reply))
            {
                tracing::warn!(node.id = %link.peer, %error, "dropped a response");
            }
        });
    }
}
