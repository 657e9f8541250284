//! What the searches of two nodes send each other: kinds from 200 on, each for ever. A message that is to say more gets a new
//! number; a node that does not know it is treated as one that does not answer.

use std::sync::Arc;

use hubbub_actors::peers::HubInbox;
use hubbub_protocol::{
    ids::NodeId,
    peer::{BoxFuture, Envelope, LinkState, PeerInbox, PeerMessage, Rejection, Stream},
};
use hubbub_search::{Found, Request, Scope, query::Alias};
use serde::{Deserialize, Serialize};

use super::SearchService;

/// The first kind that is the search's.
const KINDS: u16 = 200;

/// To a node that searches these partitions: what matches there? Answered by [`FoundInPartitions`].
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct SearchPartitions {
    /// The partitions.
    pub(super) partitions: Vec<u32>,
    /// What is searched for. Its shards follow from the partitions.
    pub(super) request: Request,
    /// Whether the answer is wanted although many messages are not indexed yet.
    pub(super) although_behind: bool,
}

impl PeerMessage for SearchPartitions {
    const KIND: u16 = 200;
}

/// What was found; nothing when the sender does not search all of them, or is behind.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct FoundInPartitions {
    /// The answer.
    pub(super) found: Option<Found>,
}

impl PeerMessage for FoundInPartitions {
    const KIND: u16 = 201;
}

/// To a node that searches: which words begin so? Answered by [`Words`].
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct GetWords {
    /// The beginning.
    pub(super) beginning: String,
    /// Where the words must stand.
    pub(super) scope: Scope,
    /// How many.
    pub(super) limit: u32,
}

impl PeerMessage for GetWords {
    const KIND: u16 = 202;
}

/// The words, the most frequent first.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Words {
    /// The words.
    pub(super) words: Vec<String>,
}

impl PeerMessage for Words {
    const KIND: u16 = 203;
}

/// To a node that shall search a partition: does it? Answered by [`PartitionStatus`].
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct GetPartitionStatus {
    /// The partition.
    pub(super) partition: u32,
}

impl PeerMessage for GetPartitionStatus {
    const KIND: u16 = 204;
}

/// Whether the sender searches it, and has all of its messages.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct PartitionStatus {
    /// Whether it does.
    pub(super) searched: bool,
}

impl PeerMessage for PartitionStatus {
    const KIND: u16 = 205;
}

/// [`SearchPartitions`] for a query with aliases, which that message leaves out. Answered by [`FoundInPartitions`].
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct SearchWithAliases {
    /// The search.
    pub(super) search: SearchPartitions,
    /// The aliases of its query.
    pub(super) aliases: Vec<Alias>,
}

impl PeerMessage for SearchWithAliases {
    const KIND: u16 = 206;
}

/// The inbox of a node: hands over what is for the search, and leaves the rest to the actors.
#[derive(Debug)]
pub struct SearchInbox {
    search: Arc<SearchService>,
    actors: HubInbox,
}

impl SearchInbox {
    /// The inbox before `actors`.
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

    /// As released: whoever changes a message gives it a new number.
    const ASKED: &str = "AQIAAAAAAAAAAQAAAAIAAAADAAAAAAAAAAACAAAAAAAAAAAAAAAFAAAAAAAAAHRpZGVzAgAAAAoAAAAAAAAAaGlnaCB3YXRl\
        cgABAAAAAAAAAAEAAAAEAAAAAAAAAG1vb24BAQAAAAAAAAAAAAAAAwAAAAAAAABzdW4CAAAAAAAAAAAHAAAAAAAAAAAEAAAA\
        GAAAAAAAAAAxOTY5LTEyLTI5VDAwOjAwOjAwLjAwMFoAAAAAAQAAAAAAAAANAAAAAAAAADAwMDAwMDAwMDAwMDUAAAAAAAAA\
        ABQAAAAAAAAAAQAAAAAYAAAAAAAAADE5NzAtMDEtMDFUMDA6MDA6MDAuMDAxWg0AAAAAAAAAMDAwMDAwMDAwMDAwNQMAAAAA\
        AAAAAQE=";
    const FOUND: &str = "AQEBAAAAAAAAAA0AAAAAAAAAMDAwMDAwMDAwMDAwNQMAAAAAAAAADQAAAAAAAAAwMDAwMDAwMDAwMDA1GAAAAAAAAAAxOTcw\
        LTAxLTAxVDAwOjAwOjAwLjAwMVoNAAAAAAAAADAwMDAwMDAwMDAwMDcAAAA/AQAAAAAAAAAAAAAAAAAAAAABAAAAAAAAAAA=";

    /// Nodes of two releases understand each other as long as this holds.
    #[test]
    fn a_search_reads_back_on_another_node() {
        let (room, by) = (RoomId::from_raw(5), UserId::from_raw(7));
        let zone = query::Zone::utc(Timestamp(0));
        let parsed = query::parse("tides OR \"high water\" moon* -sun has:link after:3d", &zone).expect("a search");
        let query = parsed.resolve(&query::Names::default()).expect("no names");
        let after = Some(Cursor::Time(Timestamp(1), room, Seq(3)));
        let request = Request { after, counts: true, ..Request::new(query, [room].into_iter().collect(), 20) };
        let asked = SearchPartitions { partitions: vec![1, 2], request: request.clone(), although_behind: true };
        let envelope = Envelope::pack(1, &asked).expect("small");
        assert_eq!(envelope.open::<SearchPartitions>().expect("our own form").request, request);

        let hit = Hit { room, seq: Seq(3), scope: room, ts: Timestamp(1), by, score: 0.5 };
        let found = Found { hits: vec![hit], total: 1, complete: true, ..Found::default() };
        let envelope = Envelope::pack(1, &FoundInPartitions { found: Some(found.clone()) }).expect("small");
        assert_eq!(envelope.open::<FoundInPartitions>().expect("our own form").found, Some(found));

        let bytes = |envelope: &Envelope| BASE64.encode(&envelope.body);
        assert_eq!([bytes(&Envelope::pack(1, &asked).expect("small")), bytes(&envelope)], [ASKED, FOUND]);
    }
}
