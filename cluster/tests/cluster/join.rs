//! Joining: real QUIC on loopback, with valid and invalid joiners and tokens.

use crate::support;
use std::{net::SocketAddr, sync::Arc, time::Duration};

use crate::control_plane::{Agreed, CLUSTER, World};
use hubbub_cluster::{
    control::{NewMember, Role, VersionRange},
    identity::{NodeKey, validity},
    join::{Admission, Applicant, JoinError, JoinRefusal, JoinToken, Renewal, cluster_id, join},
};
use hubbub_protocol::{ids::NodeId, peer::LinkState};
use time::OffsetDateTime;

const HOUR: Duration = Duration::from_hours(1);

fn about(name: &str) -> NewMember {
    NewMember {
        name: name.to_owned(),
        addresses: vec!["127.0.0.1:9".to_owned()],
        zone: String::new(),
        region: String::new(),
        capacity: 1,
        role: Role::Worker,
        versions: VersionRange { min: 1, max: 1 },
        key_sha256: [0; 32],
        data_dir: u128::from_be_bytes(*b"0123456789abcdef") ^ u128::from(u64::from(name.as_bytes()[0])),
    }
}

fn applicant(name: &str) -> Applicant {
    Applicant { key: NodeKey::new().unwrap(), about: about(name), cluster: cluster_id(CLUSTER) }
}

async fn try_join(token: &JoinToken, seed: SocketAddr, applicant: &Applicant) -> Result<Admission, JoinError> {
    join(token, &[seed.to_string()], applicant).await
}

async fn refused(token: &JoinToken, seed: SocketAddr, applicant: &Applicant) -> String {
    try_join(token, seed, applicant).await.unwrap_err().to_string()
}

const NOBODY: &str = "this token admits nobody: make a new one with `hubbub token create`";

#[tokio::test(flavor = "multi_thread")]
async fn node_joins_via_any_member_and_retry_keeps_id() {
    let world = World::new().await;
    let token = world.leader.join_service.create_token(Role::Voter, 1, HOUR).await.unwrap();
    let bob = applicant("bob");
    let first = try_join(&token, world.worker.address, &bob).await.unwrap();
    assert_eq!((first.welcome.role, first.welcome.cluster), (Role::Voter, world.cluster));
    assert_eq!(first.sealing.as_ref(), Some(&world.sealing), "a node that may vote can unseal the authority");
    assert_eq!(first.welcome.members[0].0, NodeId(1));
    let again = try_join(&token, world.leader.address, &bob).await.unwrap();
    assert_eq!(again.welcome.node, first.welcome.node, "the answer was lost; its number is not");
    assert_eq!(refused(&token, world.leader.address, &applicant("eve")).await, NOBODY, "it was used");
}

#[tokio::test(flavor = "multi_thread")]
async fn worker_never_receives_sealing_key() {
    let world = World::new().await;
    let token = world.leader.join_service.create_token(Role::Worker, 2, HOUR).await.unwrap();
    let bob = applicant("bob");
    let joined = try_join(&token, world.leader.address, &bob).await.unwrap();
    assert_eq!(joined.welcome.role, Role::Worker);
    assert!(joined.sealing.is_none() && joined.welcome.wrapped_sealing_key.is_none());
    // A retry with a voter token does not get the key either.
    let voters = world.leader.join_service.create_token(Role::Voter, 2, HOUR).await.unwrap();
    let again = try_join(&voters, world.leader.address, &bob).await.unwrap();
    assert!(again.welcome.wrapped_sealing_key.is_none() && again.welcome.role == Role::Worker);
}

#[tokio::test(flavor = "multi_thread")]
async fn forwarding_member_cannot_read_sealing_key() {
    let world = World::new().await;
    let token = world.leader.join_service.create_token(Role::Voter, 1, HOUR).await.unwrap();
    let joined = try_join(&token, world.worker.address, &applicant("bob")).await.unwrap();
    let wrapped = joined.welcome.wrapped_sealing_key.unwrap();
    let key = world.sealing.to_bytes();
    assert!(!wrapped.windows(8).any(|part| key.windows(8).any(|other| part == other)));
}

#[tokio::test(flavor = "multi_thread")]
async fn all_invalid_tokens_get_same_refusal() {
    let world = World::new().await;
    let join_service = &world.leader.join_service;
    let eve = applicant("eve");
    let expired = join_service.create_token(Role::Worker, 1, Duration::ZERO).await.unwrap();
    assert_eq!(refused(&expired, world.leader.address, &eve).await, NOBODY);
    let dropped = join_service.create_token(Role::Worker, 1, HOUR).await.unwrap();
    join_service.drop_token(dropped.id()).await.unwrap();
    assert_eq!(refused(&dropped, world.leader.address, &eve).await, NOBODY);
    let forged = JoinToken::new(dropped.pin());
    assert_eq!(refused(&forged, world.leader.address, &eve).await, NOBODY);
    // The right id and pin, with another secret.
    let good = join_service.create_token(Role::Worker, 1, HOUR).await.unwrap();
    let secret = forged.to_string().rsplit('.').next().unwrap().to_owned();
    let text = good.to_string();
    let mixed: JoinToken = format!("{}.{secret}", text.rsplit_once('.').unwrap().0).parse().unwrap();
    assert_eq!(mixed.id(), good.id());
    assert_eq!(refused(&mixed, world.leader.address, &eve).await, NOBODY);
    assert_eq!(world.members(), 2, "nobody was admitted");
    try_join(&good, world.leader.address, &eve).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn foreign_cluster_token_fails_before_sending() {
    let (ours, theirs) = (World::new().await, World::new().await);
    let token = theirs.leader.join_service.create_token(Role::Worker, 1, HOUR).await.unwrap();
    let seed = ours.leader.address;
    let sentence = format!(
        "the node at {seed} belongs to another cluster than this token: use a token that its own cluster made, or \
         another --seed"
    );
    assert_eq!(refused(&token, seed, &applicant("bob")).await, sentence);
}

#[tokio::test(flavor = "multi_thread")]
async fn duplicate_name_directory_or_key_is_refused() {
    let world = World::new().await;
    let token = world.leader.join_service.create_token(Role::Worker, 9, HOUR).await.unwrap();
    let bob = applicant("bob");
    try_join(&token, world.leader.address, &bob).await.unwrap();
    let mut other = applicant("bob");
    other.about.data_dir += 1_000;
    let name = "a member has the name `bob` already: choose another one with --name";
    assert_eq!(refused(&token, world.leader.address, &other).await, name);
    let mut other = applicant("carol");
    other.about.data_dir = bob.about.data_dir;
    let copied = |what: &str| {
        format!(
            "a member has the same {what} already: this directory was copied or used before, choose an empty \
             --data-dir"
        )
    };
    assert_eq!(refused(&token, world.leader.address, &other).await, copied("data directory"));
    let key = NodeKey::from_pkcs8(&bob.key.to_pkcs8()).unwrap();
    let other = Applicant { key, ..applicant("carol") };
    assert_eq!(refused(&token, world.leader.address, &other).await, copied("key"));
}

#[tokio::test(flavor = "multi_thread")]
async fn node_with_foreign_database_sends_no_request() {
    let world = World::new().await;
    let token = world.leader.join_service.create_token(Role::Worker, 1, HOUR).await.unwrap();
    let seed = world.leader.address;
    let bob = Applicant { cluster: cluster_id(78), ..applicant("bob") };
    let sentence = format!(
        "the node at {seed} belongs to another cluster than this node's database, which is that of {}: set \
         `store.url` to the database that the node at {seed} has",
        bob.cluster
    );
    assert_eq!(refused(&token, seed, &bob).await, sentence);
    assert_eq!(world.members(), 2, "nobody became a member");
    let bob = Applicant { cluster: cluster_id(CLUSTER), ..bob };
    try_join(&token, seed, &bob).await.expect("the token is still unused");
}

#[tokio::test(flavor = "multi_thread")]
async fn version_mismatch_names_version_to_install() {
    let world = World::new().await;
    let token = world.leader.join_service.create_token(Role::Worker, 9, HOUR).await.unwrap();
    let mut newer = applicant("bob");
    newer.about.versions = VersionRange { min: 2, max: 3 };
    let sentence = "this program speaks the cluster's formats 2 to 3, and the cluster uses 1: install the release \
                    that the cluster runs";
    assert_eq!(refused(&token, world.leader.address, &newer).await, sentence);
    try_join(&token, world.leader.address, &applicant("bob")).await.expect("the token is still unused");
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_application_is_refused() {
    let world = World::new().await;
    let token = world.leader.join_service.create_token(Role::Worker, 9, HOUR).await.unwrap();
    let mut strange = applicant("bob");
    strange.about.capacity = 0;
    let sentence = "the cluster cannot use what this node says of itself: its capacity is wrong";
    assert_eq!(refused(&token, world.leader.address, &strange).await, sentence);
}

#[tokio::test(flavor = "multi_thread")]
async fn joiner_retries_and_reports_missing_leader() {
    let world = World::new().await;
    let token = world.leader.join_service.create_token(Role::Worker, 1, HOUR).await.unwrap();
    world.agreed.set_leader(None);
    let agreed: Arc<Agreed> = world.agreed.clone();
    let back = tokio::spawn(async move {
        tokio::time::sleep(Duration::from_millis(1_500)).await;
        agreed.set_leader(Some(NodeId(1)));
    });
    let joined = try_join(&token, world.worker.address, &applicant("bob")).await;
    back.await.unwrap();
    joined.expect("the election ended while it waited");
    world.agreed.set_leader(None);
    let fault = try_join(&token, world.worker.address, &applicant("eve")).await.unwrap_err();
    assert!(matches!(fault, JoinError::Refused(JoinRefusal::NoLeader)), "{fault}");
}

#[tokio::test(flavor = "multi_thread")]
async fn unreachable_seed_error_gives_hint() {
    let silent = std::net::UdpSocket::bind("127.0.0.1:0").unwrap();
    let seed = silent.local_addr().unwrap();
    let sentence = format!(
        "nothing answers at {seed}: is the node running, is the port that of `cluster.listen`, is UDP let through?"
    );
    assert_eq!(refused(&JoinToken::new([1; 32]), seed, &applicant("bob")).await, sentence);
    let fault = join(&JoinToken::new([1; 32]), &["nowhere".to_owned()], &applicant("bob")).await.unwrap_err();
    let sentence = "`nowhere` is no address that can be found: write --seed as host:port, with the port of \
                    `cluster.listen`";
    assert_eq!(fault.to_string(), sentence);
}

#[tokio::test(flavor = "multi_thread")]
async fn renewal_requires_members_own_key() {
    let world = World::new().await;
    let key = &world.worker.key;
    let renewed = world.worker.join_service.renew(&key.request().unwrap()).await.unwrap();
    assert!(!renewed.is_empty());
    let other = NodeKey::new().unwrap();
    let refused = world.worker.join_service.renew(&other.request().unwrap()).await.unwrap_err();
    assert_eq!(refused, JoinRefusal::OtherKey);
    world.agreed.forget(world.worker.node);
    let refused = world.worker.join_service.renew(&key.request().unwrap()).await.unwrap_err();
    assert!(refused.to_string().contains("is not a member"), "{refused}");
}

#[tokio::test(flavor = "multi_thread")]
async fn any_member_lists_tokens_without_secrets() {
    let world = World::new().await;
    let token = world.worker.join_service.create_token(Role::Voter, 3, HOUR).await.unwrap();
    let listed = world.worker.join_service.tokens().await.unwrap();
    assert_eq!(listed.len(), 1);
    assert_eq!((listed[0].id, listed[0].role, listed[0].uses_left), (token.id(), Role::Voter, 3));
}

#[tokio::test(flavor = "multi_thread")]
async fn automatic_renewal_keeps_links() {
    let world = World::new().await;
    let worker = &world.worker;
    let now = OffsetDateTime::now_utc();
    let old = world.authority.issue_until(worker.node, now - HOUR * 24, now + HOUR).unwrap();
    let (sender, mut receiver) = tokio::sync::watch::channel(Vec::new());
    let renewal = Renewal {
        transport: worker.transport.clone(),
        join_service: worker.join_service.clone(),
        key: NodeKey::from_pkcs8(&worker.key.to_pkcs8()).unwrap(),
        keep: Box::new(move |certificate| {
            sender.send_modify(|kept| kept.push(certificate.to_vec()));
            Ok(())
        }),
        poll_interval: Duration::from_millis(20),
    };
    let keeping = tokio::spawn(renewal.keep_fresh(old.certificate));
    tokio::time::timeout(support::TIMEOUT, receiver.wait_for(|kept| !kept.is_empty())).await.unwrap().unwrap();
    tokio::time::sleep(Duration::from_millis(200)).await;
    keeping.abort();
    let kept = receiver.borrow().clone();
    assert_eq!(kept.len(), 1, "a fresh one is left alone");
    let (_, end) = validity(&kept[0].clone().into()).unwrap();
    assert!(end > now + HOUR * 24 * 6, "{end}");
    assert_eq!(worker.recorder.changes(NodeId(1)), [LinkState::Up], "the link stands as it stood");
}

#[tokio::test(flavor = "multi_thread")]
async fn leaderless_voter_replaces_invalid_certificate() {
    let world = World::new().await;
    let (voter, now) = (&world.leader, OffsetDateTime::now_utc());
    world.agreed.set_leader(None);
    for begin in [now - HOUR * 48, now + HOUR * 48] {
        let old = world.authority.issue_until(voter.node, begin, begin + HOUR).unwrap();
        let (sender, mut receiver) = tokio::sync::watch::channel(false);
        let renewal = Renewal {
            transport: voter.transport.clone(),
            join_service: voter.join_service.clone(),
            key: NodeKey::from_pkcs8(&voter.key.to_pkcs8()).unwrap(),
            keep: Box::new(move |certificate| {
                sender.send_replace(validity(certificate).is_some_and(|(begin, end)| begin < now && now < end));
                Ok(())
            }),
            poll_interval: Duration::from_millis(20),
        };
        let keeping = tokio::spawn(renewal.keep_fresh(old.certificate));
        tokio::time::timeout(support::TIMEOUT, receiver.wait_for(|is_valid| *is_valid)).await.unwrap().unwrap();
        keeping.abort();
    }
}
