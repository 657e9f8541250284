//! Peer authentication, over real QUIC on loopback with invalid certificates.

use std::{net::SocketAddr, sync::Arc, time::Duration};

use crate::support::{self, Pair, Quic, RecordingInbox, TIMEOUT, number};
use hubbub_cluster::{
    identity::{Credentials, Trust},
    transport::{QuicTransport, Transport},
};
use hubbub_protocol::{
    ids::NodeId,
    peer::{Class, LinkState, PeerBus as _, Stream},
};
use time::OffsetDateTime;

const A: NodeId = NodeId(1);
const B: NodeId = NodeId(2);
const CONTROL: Stream = Stream { class: Class::Control, number: 0 };

/// A node's transport, inbox and address.
struct Node(QuicTransport, Arc<RecordingInbox>, SocketAddr);

fn node(credentials: Credentials, trust: Arc<Trust>) -> Node {
    let inbox = Arc::new(RecordingInbox::default());
    let transport = Quic::start_as(credentials, trust, inbox.clone());
    let address = transport.local_addr().unwrap();
    Node(transport, inbox, address)
}

fn of(world: &Quic, id: NodeId) -> Node {
    node(world.credentials(id), world.trust())
}

/// Waits for the fault that `node` reports about `peer`.
async fn fault(node: &Node, peer: NodeId) -> String {
    let deadline = tokio::time::Instant::now() + TIMEOUT;
    loop {
        let status = node.0.peers().into_iter().find(|status| status.node == peer).unwrap();
        if let Some(fault) = status.fault {
            return fault;
        }
        assert!(tokio::time::Instant::now() < deadline, "node {peer} was linked, or never refused: {status:?}");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

async fn assert_refused(dialler: &Node, dialled: &Node, named: NodeId, sentence: &str) {
    dialler.0.add_peer(named, vec![dialled.2]);
    assert_eq!(fault(dialler, named).await, sentence);
    assert!(dialler.1.received().is_empty() && dialled.1.received().is_empty(), "no inbox heard of it");
}

#[tokio::test(flavor = "multi_thread")]
async fn foreign_cluster_is_refused_in_both_directions() {
    let (ours, theirs) = (Quic::of("c1"), Quic::of("c1"));
    let (a, stranger) = (of(&ours, A), of(&theirs, B));
    assert_refused(&a, &stranger, B, "it shows a certificate of another cluster").await;
    // It trusts our root, but presents a certificate from its own authority.
    let spy = node(theirs.credentials(B), ours.trust());
    assert_refused(&spy, &a, A, "this node shows a certificate of another cluster").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn dialled_node_must_match_certificate() {
    let world = Quic::of("c1");
    let (a, b) = (of(&world, A), of(&world, B));
    let other = "it shows a certificate for another name: is the address that of another node?";
    assert_refused(&a, &b, NodeId(3), other).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn removed_node_learns_of_removal_when_dialling() {
    let world = Quic::of("c1");
    let (trust, removed) = (world.trust(), of(&world, B));
    trust.revoke(B);
    let a = node(world.credentials(A), trust);
    let sentence = "this node was removed from the cluster: join it anew, with an empty data directory";
    assert_refused(&removed, &a, A, sentence).await;
    tokio::time::timeout(TIMEOUT, removed.0.removed()).await.expect("it learns of its removal");
    assert_refused(&a, &removed, B, "it was removed from the cluster: join it anew, with an empty data directory")
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn expired_certificate_is_refused() {
    let world = Quic::of("c1");
    let then = OffsetDateTime::now_utc() - Duration::from_hours(24);
    let late = world.authority.issue_until(B, then, then + Duration::from_hours(1)).unwrap();
    let (a, late) = (of(&world, A), node(late, world.trust()));
    let out_of_date = "shows a certificate that is out of date: compare the clocks, then renew it";
    assert_refused(&a, &late, B, &format!("it {out_of_date}")).await;
    assert_refused(&late, &a, A, &format!("this node {out_of_date}")).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn renewed_certificate_applies_from_next_handshake() {
    let world = Quic::of("c1");
    let (a, b) = (of(&world, A), of(&world, B));
    b.0.renew(world.credentials(B)).unwrap();
    a.0.add_peer(B, vec![b.2]);
    assert!(a.0.wait_linked(B, TIMEOUT).await, "a certificate renewed while the node runs is shown");
    assert!(b.0.renew(world.credentials(A)).is_err(), "another node's certificate is no renewal");
}

#[tokio::test(flavor = "multi_thread")]
async fn all_configured_roots_are_trusted() {
    let (old, new) = (Quic::of("c1"), Quic::of("c1"));
    let both = [old.authority.root().clone(), new.authority.root().clone()];
    let trust = |roots| Trust::new("c1".parse().unwrap(), roots).unwrap();
    let a = node(old.credentials(A), trust(&both));
    let c = node(new.credentials(NodeId(3)), trust(&both));
    a.0.add_peer(NodeId(3), vec![c.2]);
    assert!(a.0.wait_linked(NodeId(3), TIMEOUT).await, "one of another root");
    let e = node(new.credentials(NodeId(5)), trust(&both[1..]));
    let d = of(&old, NodeId(4));
    e.0.add_peer(NodeId(4), vec![d.2]);
    assert_eq!(fault(&e, NodeId(4)).await, "it shows a certificate of another cluster");
}

#[tokio::test(flavor = "multi_thread")]
async fn unresponsive_address_is_reported() {
    let world = Quic::of("c1");
    let a = of(&world, A);
    // Bound and never read: silence, rather than a port that is closed.
    let silent = std::net::UdpSocket::bind(("127.0.0.1", support::port())).unwrap();
    a.0.add_peer(B, vec![silent.local_addr().unwrap()]);
    assert_eq!(fault(&a, B).await, "nothing answers at its address: is it running, and is UDP let through?");
    a.0.add_peer(B, Vec::new());
    let b = of(&world, B);
    a.0.add_peer(B, vec![silent.local_addr().unwrap(), b.2]);
    assert!(a.0.wait_linked(B, TIMEOUT).await, "the next address is tried");
}

#[tokio::test(flavor = "multi_thread")]
async fn simultaneous_dials_keep_one_link() {
    for _ in 0..5 {
        let pair = Pair::<Quic>::linked().await;
        tokio::time::sleep(Duration::from_millis(400)).await;
        assert_eq!(pair.heard_a.changes(B), [LinkState::Up], "the link does not flap");
        assert_eq!(pair.heard_b.changes(A), [LinkState::Up]);
        assert_eq!(pair.a.send(B, CONTROL, number(1)), Ok(()));
        pair.heard_b.until("it works", |inbox| inbox.messages_on(A, CONTROL) == [1]).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn peer_port_survives_garbage() {
    use rand::{Rng as _, SeedableRng as _};
    let pair = Pair::<Quic>::linked().await;
    let target = pair.b.local_addr().unwrap();
    let socket = std::net::UdpSocket::bind(("127.0.0.1", support::port())).unwrap();
    let mut chance = rand::rngs::SmallRng::seed_from_u64(7);
    for length in 0..1_200 {
        let mut bytes = vec![0; length];
        chance.fill_bytes(&mut bytes);
        if length % 2 == 0 && length > 0 {
            bytes[0] |= 0xc0; // a long header, as a first packet has
        }
        socket.send_to(&bytes, target).unwrap();
    }
    assert_eq!(pair.a.request(B, CONTROL, number(6), TIMEOUT).await.unwrap().body, number(6).body);
    assert_eq!(pair.heard_a.changes(B), [LinkState::Up]);
}
