//! The test cluster's implementation of the peer bus.

use std::{collections::HashMap, sync::Arc, time::Duration};

use hubbub_actors::peers::HubInbox;
use hubbub_protocol::{
    ids::NodeId,
    peer::{BoxFuture, Envelope, PeerBus, PeerInbox as _, Rejection, RequestError, SendError, Stream},
};
use parking_lot::Mutex;
use tokio::time::Instant;

use super::Shared;

/// The last kind of message between actors that the previous release knows.
const OLDER_KIND_MAX: u16 = 134;

/// Messages in flight, with their arrival times.
type Queue = tokio::sync::mpsc::UnboundedSender<(Instant, Envelope)>;

#[derive(Debug)]
pub(super) struct Bus {
    me: NodeId,
    shared: Arc<Shared>,
    queues: Mutex<HashMap<(NodeId, Stream), Queue>>,
}

impl Bus {
    pub(super) fn new(me: NodeId, shared: Arc<Shared>) -> Self {
        Self { me, shared, queues: Mutex::default() }
    }

    fn inbox(&self, to: NodeId) -> Result<HubInbox, SendError> {
        let reached = self.shared.reaches(self.me, to);
        let inbox = self.shared.inboxes.read().get(&to).filter(|_| reached).cloned();
        inbox.ok_or(SendError::Unreachable { node: to })
    }
}

impl PeerBus for Bus {
    fn this_node(&self) -> NodeId {
        self.me
    }

    #[expect(
        clippy::disallowed_methods,
        reason = "the tests send few messages, and say themselves when a stream is full"
    )]
    fn send(&self, to: NodeId, stream: Stream, envelope: Envelope) -> Result<(), SendError> {
        let inbox = self.inbox(to)?;
        if self.shared.full.read().contains(&to) {
            return Err(SendError::Busy { node: to, retry_after: Duration::from_millis(1) });
        }
        let from = self.me;
        self.shared.sent.lock().push((from, to, envelope.kind));
        let mut queues = self.queues.lock();
        let queue = queues.entry((to, stream)).or_insert_with(|| {
            let (queue, mut waiting) = tokio::sync::mpsc::unbounded_channel::<(Instant, Envelope)>();
            let shared = self.shared.clone();
            tokio::spawn(async move {
                while let Some((arrives, envelope)) = waiting.recv().await {
                    tokio::time::sleep_until(arrives).await;
                    // Messages in flight are lost with their link.
                    let delivered = !shared.blackholed.read().contains(&to);
                    if delivered && (shared.lag.get().is_none() || shared.reaches(from, to)) {
                        inbox.handle_message(from, stream, envelope).await;
                    }
                }
            });
            queue
        });
        let _ = queue.send((Instant::now() + self.shared.lag(from, to), envelope));
        Ok(())
    }

    fn request(
        &self,
        to: NodeId,
        stream: Stream,
        envelope: Envelope,
        timeout: Duration,
    ) -> BoxFuture<Result<Envelope, RequestError>> {
        let inbox = match self.inbox(to) {
            Ok(inbox) => inbox,
            Err(error) => return Box::pin(std::future::ready(Err(error.into()))),
        };
        let (shared, me) = (self.shared.clone(), self.me);
        shared.sent.lock().push((me, to, envelope.kind));
        let (there, back) = (shared.lag(me, to), shared.lag(to, me) + *shared.slow.read());
        let travels = shared.clone();
        let answer = async move {
            tokio::time::sleep(there).await;
            if !travels.reaches(me, to) {
                return Err(RequestError::Lost { node: to });
            }
            if envelope.kind > OLDER_KIND_MAX && travels.older.read().contains(&to) {
                return Err(Rejection::UnknownKind.into());
            }
            let answer = inbox.handle_request(me, stream, envelope).await;
            tokio::time::sleep(back).await;
            Ok(answer?)
        };
        Box::pin(async move {
            let answer = tokio::spawn(tokio::time::timeout(timeout, answer)).await;
            if !shared.reaches(to, me) {
                return Err(RequestError::Lost { node: to });
            }
            match answer {
                Ok(Ok(answer)) => answer,
                Ok(Err(_)) => Err(RequestError::TimedOut { node: to, waited: timeout }),
                Err(_) => Err(RequestError::Lost { node: to }),
            }
        })
    }

    fn send_datagram(&self, to: NodeId, envelope: Envelope) -> Result<(), SendError> {
        self.inbox(to)?.handle_datagram(self.me, envelope);
        Ok(())
    }
}
