//! Search messages between nodes. Kinds start at 200 and never change: a new layout gets a new number, and a node that
//! does not know it is treated as unresponsive.

use std::sync::Arc;

use hubbub_actors::peers::HubInbox;
use hubbub_protocol::{
    ids::NodeId,
    peer::{BoxFuture, Envelope, LinkState, PeerInbox, PeerMessage, Rejection, Stream},
};
use hubbub_search::{Found, Request, Scope, query::Alias};
use serde::{Deserialize, Serialize};

use super::SearchService;

/// The first message kind reserved for search.
const KINDS: u16 = 200;

/// Requests a search of these partitions. The response is [`FoundInPartitions`].
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct SearchPartitions {
    pub(super) partitions: Vec<u32>,
    /// Its shards are derived from the partitions.
    pub(super) request: Request,
    /// Whether to respond even if the index lags.
    pub(super) although_behind: bool,
}

impl PeerMessage for SearchPartitions {
    const KIND: u16 = 200;
}

/// The results; none if the responder lacks a partition or lags.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct FoundInPartitions {
    pub(super) found: Option<Found>,
}

impl PeerMessage for FoundInPartitions {
    const KIND: u16 = 201;
}

/// Requests completions of a prefix. The response is [`Words`].
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct GetWords {
    pub(super) beginning: String,
    /// The rooms to take words from.
    pub(super) scope: Scope,
    pub(super) limit: u32,
}

impl PeerMessage for GetWords {
    const KIND: u16 = 202;
}

/// The words, the most frequent first.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Words {
    pub(super) words: Vec<String>,
}

impl PeerMessage for Words {
    const KIND: u16 = 203;
}

/// Asks whether a node has indexed a partition. The response is [`PartitionStatus`].
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct GetPartitionStatus {
    pub(super) partition: u32,
}

impl PeerMessage for GetPartitionStatus {
    const KIND: u16 = 204;
}

/// Whether the responder serves the partition and has fully indexed it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct PartitionStatus {
    pub(super) searched: bool,
}

impl PeerMessage for PartitionStatus {
    const KIND: u16 = 205;
}

/// [`SearchPartitions`] for a query with aliases, which that message leaves out. Answered by [`FoundInPartitions`].
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct SearchWithAliases {
    pub(super) search: SearchPartitions,
    /// The aliases of its query.
    pub(super) aliases: Vec<Alias>,
}

impl PeerMessage for SearchWithAliases {
    const KIND: u16 = 206;
}

/// A node's inbox: handles search messages, and forwards all others to the actors.
#[derive(Debug)]
pub struct SearchInbox {
    search: Arc<SearchService>,
    actors: HubInbox,
}

impl SearchInbox {
    /// Wraps the inbox of `actors`.
    #[must_use]
    pub fn before(actors: HubInbox, search: Arc<SearchService>) -> Arc<Self> {
        Arc::new(Self { search, actors })
    }
}

impl PeerInbox for SearchInbox {
    fn handle_message(&self, from: NodeId, stream: Stream, envelope: Envelope) -> BoxFuture<()> {
        self.actors.handle_message(from, stream, envelope)
    }

    fn handle_request(
        &self,
        from: NodeId,
        stream: Stream,
        envelope: Envelope,
    ) -> BoxFuture<Result<Envelope, Rejection>> {
        if envelope.kind < KINDS {
            return self.actors.handle_request(from, stream, envelope);
        }
        let search = self.search.clone();
        Box::pin(async move { search.take_request(&envelope).await })
    }

    fn handle_datagram(&self, from: NodeId, envelope: Envelope) {
        self.actors.handle_datagram(from, envelope);
    }

    fn link_changed(&self, node: NodeId, state: LinkState) {
        self.actors.link_changed(node, state);
    }
}

#[cfg(test)]
mod tests {
    use base64::{Engine, prelude::BASE64_STANDARD as BASE64};
    use hubbub_protocol::{
        ids::{RoomId, Seq, UserId},
        time::Timestamp,
    };
    use hubbub_search::{Cursor, Hit, query};

    use super::*;

    /// The released encoding. A changed message needs a new kind.
    const QUERY: &str = "AQIAAAAAAAAAAQAAAAIAAAADAAAAAAAAAAACAAAAAAAAAAAAAAAFAAAAAAAAAHRpZGVzAgAAAAoAAAAAAAAAaGlnaCB3YXRl\
        cgABAAAAAAAAAAEAAAAEAAAAAAAAAG1vb24BAQAAAAAAAAAAAAAAAwAAAAAAAABzdW4CAAAAAAAAAAAHAAAAAAAAAAAEAAAA\
        GAAAAAAAAAAxOTY5LTEyLTI5VDAwOjAwOjAwLjAwMFoAAAAAAQAAAAAAAAANAAAAAAAAADAwMDAwMDAwMDAwMDUAAAAAAAAA\
        ABQAAAAAAAAAAQAAAAAYAAAAAAAAADE5NzAtMDEtMDFUMDA6MDA6MDAuMDAxWg0AAAAAAAAAMDAwMDAwMDAwMDAwNQMAAAAA\
        AAAAAQE=";
    const FOUND: &str = "AQEBAAAAAAAAAA0AAAAAAAAAMDAwMDAwMDAwMDAwNQMAAAAAAAAADQAAAAAAAAAwMDAwMDAwMDAwMDA1GAAAAAAAAAAxOTcw\
        LTAxLTAxVDAwOjAwOjAwLjAwMVoNAAAAAAAAADAwMDAwMDAwMDAwMDcAAAA/AQAAAAAAAAAAAAAAAAAAAAABAAAAAAAAAAA=";

    /// Guards compatibility between releases.
    #[test]
    fn search_messages_keep_their_wire_format() {
        let (room, by) = (RoomId::from_raw(5), UserId::from_raw(7));
        let zone = query::Zone::utc(Timestamp(0));
        let parsed = query::parse("tides OR \"high water\" moon* -sun has:link after:3d", &zone).expect("a search");
        let query = parsed.resolve(&query::Names::default()).expect("no names");
        let after = Some(Cursor::Time(Timestamp(1), room, Seq(3)));
        let request = Request { after, counts: true, ..Request::new(query, [room].into_iter().collect(), 20) };
        let pending = SearchPartitions { partitions: vec![1, 2], request: request.clone(), although_behind: true };
        let envelope = Envelope::pack(1, &pending).expect("small");
        assert_eq!(envelope.open::<SearchPartitions>().expect("our own form").request, request);

        let hit = Hit { room, seq: Seq(3), scope: room, ts: Timestamp(1), by, score: 0.5 };
        let found = Found { hits: vec![hit], total: 1, complete: true, ..Found::default() };
        let envelope = Envelope::pack(1, &FoundInPartitions { found: Some(found.clone()) }).expect("small");
        assert_eq!(envelope.open::<FoundInPartitions>().expect("our own form").found, Some(found));

        let bytes = |envelope: &Envelope| BASE64.encode(&envelope.body);
        assert_eq!([bytes(&Envelope::pack(1, &pending).expect("small")), bytes(&envelope)], [QUERY, FOUND]);
    }
}
