//! What every transport promises: one suite, run over QUIC on loopback and in memory.

use std::{sync::Arc, time::Duration};

use crate::support::{self, Memory, Pair, Quic, Received, RecordingInbox, TIMEOUT, World, number};
use bytes::Bytes;
use hubbub_cluster::transport::{MemoryNetwork, Transport, limits::class_bytes_max};
use hubbub_protocol::{
    ids::NodeId,
    peer::{Class, Envelope, LinkState, PeerBus, Rejection, RequestError, SendError, Stream},
};

const A: NodeId = NodeId(1);
const B: NodeId = NodeId(2);
const RAFT: Stream = Stream { class: Class::Raft, number: 0 };
const CONTROL: Stream = Stream { class: Class::Control, number: 0 };
const BULK: Stream = Stream { class: Class::Bulk, number: 0 };

macro_rules! suite {
    ($($name:ident)*) => {
        mod over_quic { $(#[tokio::test(flavor = "multi_thread")] async fn $name() { super::$name::<super::Quic>().await; })* }
        mod in_memory { $(#[tokio::test(flavor = "multi_thread")] async fn $name() { super::$name::<super::Memory>().await; })* }
    };
}

suite! {
    messages_arrive_once_in_stream_order
    replies_may_arrive_out_of_order
    timeout_is_distinct_from_rejection
    full_class_does_not_block_others
    datagram_arrives_unless_oversized
    message_size_limit_is_exact
    unlinked_peer_is_unreachable
    broken_link_fails_requests_and_reconnects
    revoked_peer_stays_disconnected
    restarted_peer_is_relinked
    closing_transport_drops_links
}

async fn messages_arrive_once_in_stream_order<W: World>() {
    const COUNT: u32 = 2_000;
    let pair = Pair::<W>::linked().await;
    let streams = [RAFT, Class::Append.stream_for(3), Class::Append.stream_for(4), BULK];
    for n in 0..COUNT {
        for stream in streams {
            while let Err(SendError::Busy { retry_after, .. }) = pair.a.send(B, stream, number(n)) {
                tokio::time::sleep(retry_after).await;
            }
        }
    }
    let all = usize::try_from(COUNT).unwrap() * streams.len();
    pair.heard_b.until("all messages are there", |inbox| inbox.messages().count() >= all).await;
    for stream in streams {
        let got: Vec<u32> = pair.heard_b.messages_on(A, stream);
        assert_eq!(got, (0..COUNT).collect::<Vec<_>>(), "{stream:?}");
    }
}

async fn replies_may_arrive_out_of_order<W: World>() {
    let pair = Pair::<W>::linked().await;
    let slow = pair.a.request(B, CONTROL, Envelope { kind: support::SLOW, ..number(1) }, TIMEOUT);
    let quick = pair.a.request(B, CONTROL, number(2), TIMEOUT);
    assert_eq!(quick.await.unwrap().body, number(2).body, "the reply echoes the request");
    assert_eq!(slow.await.unwrap().body, number(1).body);
    assert_eq!(
        pair.b.request(A, BULK, number(3), TIMEOUT).await.unwrap().body,
        number(3).body,
        "both ways, and in bulk"
    );
    assert_eq!(pair.heard_b.requests(), [1, 2], "begun in the order of the stream");
}

async fn timeout_is_distinct_from_rejection<W: World>() {
    let pair = Pair::<W>::linked().await;
    let waited = Duration::from_millis(100);
    let silent =
        pair.a.request(B, CONTROL, Envelope { kind: support::NEVER, ..number(1) }, waited).await.unwrap_err();
    assert_eq!(silent, RequestError::TimedOut { node: B, waited });
    assert!(!silent.is_safe_to_retry());
    let refused =
        pair.a.request(B, CONTROL, Envelope { kind: support::REFUSE, ..number(1) }, TIMEOUT).await.unwrap_err();
    assert_eq!(refused, RequestError::Rejected(Rejection::Busy { retry_after_ms: 7 }));
    assert!(refused.is_safe_to_retry());
}

async fn full_class_does_not_block_others<W: World>() {
    let pair = Pair::<W>::linked().await;
    pair.heard_b.hold_class(Class::Deliver);
    let body = Bytes::from(vec![7; 256 * 1024]);
    let large = Envelope { kind: 1, map_version: 0, body };
    let stream = Class::Deliver.stream_for(0);
    // The wire holds some too: QUIC's windows take up to 4 MiB for a stream at each end.
    let most = (class_bytes_max(Class::Deliver) + (16 << 20)) / large.body.len();
    let mut sent = 0;
    let deadline = tokio::time::Instant::now() + TIMEOUT;
    let mut busy_in_a_row = 0;
    while busy_in_a_row < 20 && tokio::time::Instant::now() < deadline {
        match pair.a.send(B, stream, large.clone()) {
            Ok(()) => (sent, busy_in_a_row) = (sent + 1, 0),
            Err(SendError::Busy { node, .. }) => {
                assert_eq!(node, B);
                busy_in_a_row += 1;
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
            Err(other) => panic!("{other}"),
        }
    }
    assert_eq!(busy_in_a_row, 20, "a stuck receiver fills its class");
    assert!(sent <= most, "{sent} messages were taken, at most {most} have a place");
    let waiting = pair.a.peers()[0].waiting_bytes;
    assert!(waiting <= class_bytes_max(Class::Deliver), "{waiting} bytes wait");

    let answer = pair.a.request(B, RAFT, number(5), TIMEOUT).await;
    assert_eq!(answer.unwrap().body, number(5).body, "another class is not held up");
    pair.heard_b.release();
    pair.heard_b.until("what was taken is there", |inbox| inbox.messages().count() == sent).await;
    assert_eq!(pair.a.send(B, stream, number(1)), Ok(()), "and there is room again");
}

async fn datagram_arrives_unless_oversized<W: World>() {
    let pair = Pair::<W>::linked().await;
    let send = || {
        // A datagram may be lost, so resend it, as presence does.
        pair.a.send_datagram(B, number(9)).unwrap();
    };
    pair.heard_b.until_after("a datagram is there", send, |inbox| inbox.datagrams() > 0).await;
    let long = Envelope { kind: 1, map_version: 0, body: Bytes::from(vec![0; 1_200]) };
    assert!(matches!(pair.a.send_datagram(B, long), Err(SendError::TooLarge { .. })));
}

async fn message_size_limit_is_exact<W: World>() {
    let pair = Pair::<W>::linked().await;
    let of = |bytes| Envelope { kind: 1, map_version: 3, body: Bytes::from(vec![1; bytes]) };
    let bytes_max = hubbub_protocol::peer::PEER_MESSAGE_BYTES_MAX;
    let answer = pair.a.request(B, BULK, of(bytes_max), TIMEOUT).await.unwrap();
    assert_eq!((answer.body.len(), answer.map_version), (bytes_max, 3));
    let refused = pair.a.send(B, BULK, of(bytes_max + 1));
    assert_eq!(refused, Err(SendError::TooLarge { bytes: bytes_max + 1, bytes_max }));
    let stream = Stream { class: Class::Raft, number: 2 };
    assert_eq!(pair.a.send(B, stream, of(1)), Err(SendError::NoStream { stream }));
}

async fn unlinked_peer_is_unreachable<W: World>() {
    let pair = Pair::<W>::linked().await;
    let nobody = NodeId(9);
    assert_eq!(pair.a.send(nobody, RAFT, number(1)), Err(SendError::Unreachable { node: nobody }));
    assert_eq!(pair.a.send_datagram(nobody, number(1)), Err(SendError::Unreachable { node: nobody }));
    let response = pair.a.request(nobody, RAFT, number(1), TIMEOUT).await.unwrap_err();
    assert!(response.is_safe_to_retry());
}

async fn broken_link_fails_requests_and_reconnects<W: World>() {
    let pair = Pair::<W>::linked().await;
    let unanswered = pair.a.request(B, CONTROL, Envelope { kind: support::NEVER, ..number(1) }, TIMEOUT);
    pair.heard_b.until("the request has begun", |inbox| inbox.requests() == [1]).await;
    pair.b.remove_peer(A);
    assert_eq!(unanswered.await, Err(RequestError::Lost { node: B }));
    pair.heard_a
        .until("it comes back", |inbox| inbox.changes(B) == [LinkState::Up, LinkState::Down, LinkState::Up])
        .await;
    assert!(pair.a.wait_linked(B, TIMEOUT).await);
    assert_eq!(pair.a.request(B, CONTROL, number(2), TIMEOUT).await.unwrap().body, number(2).body);
    assert_in_bounds(&pair.heard_a.received(), B);
    assert_in_bounds(&pair.heard_b.received(), A);
}

/// `Up` before the link's first envelope, `Down` after its last.
fn assert_in_bounds(notes: &[Received], peer: NodeId) {
    let mut up = false;
    for note in notes {
        match note {
            Received::LinkChanged(node, LinkState::Up) if *node == peer => {
                assert!(!std::mem::replace(&mut up, true), "one link at a time");
            }
            Received::LinkChanged(node, LinkState::Down) if *node == peer => {
                assert!(std::mem::replace(&mut up, false), "a link that was up");
            }
            // Bulk is a connection of its own and may be a moment ahead.
            Received::Message(_, stream, _) | Received::Request(_, stream, _) if stream.class != Class::Bulk => {
                assert!(up, "{note:?}")
            }
            _ => {}
        }
    }
}

async fn revoked_peer_stays_disconnected<W: World>() {
    let pair = Pair::<W>::linked().await;
    pair.a.revoke(B);
    pair.heard_b.until("it is cut off", |inbox| inbox.changes(A).last() == Some(&LinkState::Down)).await;
    assert!(!pair.b.wait_linked(A, Duration::from_millis(700)).await, "a revoked node dials in vain");
    assert_eq!(pair.a.send(B, RAFT, number(1)), Err(SendError::Unreachable { node: B }));
}

/// Regression test: the link stayed open, so the revoked node never dialled again and was never told.
#[tokio::test(start_paused = true)]
async fn peer_revoked_while_dialling_in_memory_is_notified() {
    let network = MemoryNetwork::new(1);
    let [a, b] = [A, B].map(|node| Arc::new(network.join(node, Arc::new(RecordingInbox::default()))));
    // On one thread, tasks run in the order in which they were spawned: the dial, the revocation, the link.
    b.add_peer(A, Vec::new());
    let revoking = a.clone();
    tokio::spawn(async move { revoking.revoke(B) });
    tokio::time::timeout(TIMEOUT, b.removed()).await.expect("it learns of its removal");
    assert!(a.peers().iter().all(|peer| !peer.linked));
}

async fn restarted_peer_is_relinked<W: World>() {
    let mut pair = Pair::<W>::linked().await;
    pair.restart_b().await;
    assert!(pair.a.wait_linked(B, TIMEOUT).await);
    pair.heard_b.until("the new run hears of a", |inbox| !inbox.changes(A).is_empty()).await;
    pair.heard_a.until("a sees both runs", |inbox| inbox.changes(B).len() >= 3).await;
    assert!(pair.a.wait_linked(B, TIMEOUT).await);
    assert_eq!(pair.a.request(B, RAFT, number(4), TIMEOUT).await.unwrap().body, number(4).body);
    assert_in_bounds(&pair.heard_a.received(), B);
}

async fn closing_transport_drops_links<W: World>() {
    let pair = Pair::<W>::linked().await;
    pair.a.close().await;
    assert!(pair.a.peers().iter().all(|peer| !peer.linked && peer.waiting_bytes == 0));
    assert_eq!(pair.a.send(B, RAFT, number(1)), Err(SendError::Unreachable { node: B }));
    pair.heard_b.until("b sees it go", |inbox| inbox.changes(A) == [LinkState::Up, LinkState::Down]).await;
}
