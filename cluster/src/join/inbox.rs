//! Routes requests to the join service, and everything else to the next inbox.

use std::sync::{Arc, OnceLock, Weak};

use hubbub_protocol::{
    ids::NodeId,
    peer::{BoxFuture, Envelope, LinkState, PeerInbox, PeerMessage, Rejection, Stream},
};

use super::{
    answer::{JoinReply, RenewalReply, TokensReply},
    request::{ForwardedRequest, JOIN_KINDS, RenewalRequest, TokensRequest},
    service::JoinService,
};

/// Retry delay for requests that arrive before the join service is set.
const NOT_OPEN_RETRY_MS: u32 = 200;

/// The first inbox behind a member's transport. Its join service is set later.
#[derive(Debug)]
pub struct JoinInbox {
    service: OnceLock<Weak<JoinService>>,
    next: Arc<dyn PeerInbox>,
}

impl JoinInbox {
    /// Wraps `next`.
    #[must_use]
    pub fn over(next: Arc<dyn PeerInbox>) -> Arc<Self> {
        Arc::new(Self { service: OnceLock::new(), next })
    }

    /// Routes join requests to `service` for as long as it lives. A second call does nothing.
    pub fn set_join_service(&self, service: &Arc<JoinService>) {
        // The first join service stays in use.
        drop(self.service.set(Arc::downgrade(service)));
    }
}

impl PeerInbox for JoinInbox {
    fn handle_message(&self, from: NodeId, stream: Stream, envelope: Envelope) -> BoxFuture<()> {
        self.next.handle_message(from, stream, envelope)
    }

    fn handle_request(
        &self,
        from: NodeId,
        stream: Stream,
        envelope: Envelope,
    ) -> BoxFuture<Result<Envelope, Rejection>> {
        if !JOIN_KINDS.contains(&envelope.kind) {
            return self.next.handle_request(from, stream, envelope);
        }
        match self.service.get().and_then(Weak::upgrade) {
            Some(service) => Box::pin(async move { answer(&service, from, &envelope).await }),
            None => Box::pin(std::future::ready(Err(Rejection::Busy { retry_after_ms: NOT_OPEN_RETRY_MS }))),
        }
    }

    fn handle_datagram(&self, from: NodeId, envelope: Envelope) {
        self.next.handle_datagram(from, envelope);
    }

    fn link_changed(&self, node: NodeId, change: LinkState) {
        self.next.link_changed(node, change);
    }
}

async fn answer(service: &JoinService, from: NodeId, envelope: &Envelope) -> Result<Envelope, Rejection> {
    let version = service.map_version();
    match envelope.kind {
        ForwardedRequest::KIND => pack(version, &JoinReply(service.decide(&envelope.open()?).await)),
        RenewalRequest::KIND => {
            let RenewalRequest { request } = envelope.open()?;
            pack(version, &RenewalReply(service.renew_certificate(from, &request.into()).await))
        }
        TokensRequest::KIND => {
            let TokensRequest = envelope.open()?;
            pack(version, &TokensReply(service.list_tokens().await))
        }
        _ => Err(Rejection::UnknownKind),
    }
}

fn pack<M: PeerMessage>(version: u64, message: &M) -> Result<Envelope, Rejection> {
    Envelope::pack(version, message).map_err(|_| Rejection::Malformed)
}
