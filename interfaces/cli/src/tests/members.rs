//! Growing from one node to several with operator commands, without the components that serve clients.

mod expired;

use std::{
    net::UdpSocket,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use clap::Parser as _;
use hubbub_app::doctor::collect::stopped;
use hubbub_base::{clock::SystemClock, config::NodeConfig, datadir::DataDir, failure::Failure};
use hubbub_cluster::{
    control::{MemberState, Role},
    join::JoinToken,
    transport::Transport as _,
};
use hubbub_operations::{member::Member, membership, membership::Membership};
use hubbub_protocol::ids::NodeId;
use hubbub_tests::postgres::{database_of, fresh_database};
use time::OffsetDateTime;

use crate::commands::Cli;

/// Timeout for any step, long enough for a busy machine.
const TIMEOUT: Duration = Duration::from_secs(30);

/// A node's directory and configuration; it runs on a port of its own.
struct TestNode {
    folder: tempfile::TempDir,
    address: String,
}

impl TestNode {
    fn new(store: &str) -> Self {
        let folder = tempfile::TempDir::new().expect("a temporary folder");
        let socket = UdpSocket::bind("127.0.0.1:0").expect("a free port");
        let address = socket.local_addr().expect("bound").to_string();
        let toml = format!("store.url = \"{store}\"\ncluster.listen = \"{address}\"\n");
        std::fs::write(folder.path().join("hubbub.toml"), toml).expect("written");
        Self { folder, address }
    }

    /// A node with an empty database.
    fn member() -> Self {
        Self::new(&fresh_database())
    }

    /// Another node with the same database and its own port.
    fn same_database(&self) -> Self {
        Self::new(&self.store())
    }

    fn store(&self) -> String {
        self.config().store.url
    }

    fn config(&self) -> NodeConfig {
        NodeConfig::read(Some(&self.file())).expect("good")
    }

    /// Switches to a new port for the next start: tasks from the previous run may hold the old one for a while.
    fn change_port(&self) {
        let other = self.same_database();
        std::fs::copy(other.file(), self.file()).expect("copied");
    }

    fn file(&self) -> PathBuf {
        self.folder.path().join("hubbub.toml")
    }

    fn data(&self) -> PathBuf {
        self.folder.path().join("data")
    }

    /// Runs `hubbub LINE` on it.
    async fn run(&self, line: &[&str]) -> Result<(), Failure> {
        let (data, file) = (self.data(), self.file());
        let text = |path: &Path| path.to_str().expect("plain").to_owned();
        let head = ["hubbub".to_owned(), "--data-dir".into(), text(&data), "--config".into(), text(&file)];
        let line = head.into_iter().chain(line.iter().map(|word| (*word).to_owned()));
        Cli::try_parse_from(line).expect("a command line").run().await
    }

    async fn refused(&self, line: &[&str]) -> (u8, String) {
        let failure = self.run(line).await.expect_err("refused");
        (failure.exit_code(), failure.to_string())
    }

    async fn serve(&self) -> Member {
        let data = DataDir::lock(&self.data()).expect("the lock is free");
        let config = self.config();
        let deadline = tokio::time::Instant::now() + TIMEOUT;
        let mut faults = std::collections::BTreeSet::new();
        let member = loop {
            let membership = Membership::load(&data).expect("whole").expect("a member's");
            match Member::start(membership, &config, Arc::new(SystemClock)).await {
                Ok(member) => break member,
                // Tasks from the previous run in this process hold the port until they end.
                Err(failure) => {
                    faults.insert(failure.to_string());
                    assert!(tokio::time::Instant::now() < deadline, "{faults:?}");
                }
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        };
        assert!(member.cluster.ready(TIMEOUT).await, "{:?}", member.cluster.status());
        member
    }

    async fn join(&self, token: &JoinToken, seed: &Self, name: &str) -> Result<(), Failure> {
        self.run(&["join", "--token", &token.to_string(), "--seed", &seed.address, "--name", name]).await
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn three_nodes_form_cluster_and_survive_restart() {
    let ada = TestNode::member();
    let (bob, eve) = (ada.same_database(), ada.same_database());
    ada.run(&["init", "--name", "ada"]).await.expect("a pristine directory");
    let first = ada.serve().await;
    assert!(first.cluster.facts(|control| control.is_bootstrapped()), "it was founded");
    assert_eq!(first.join_service.tokens().await.expect("it leads").len(), 1, "the token that init printed");
    let token = first.join_service.create_token(Role::Voter, 1, TIMEOUT).await.expect("a leader");
    bob.join(&token, &ada, "bob").await.expect("admitted");
    let second = bob.serve().await;
    assert!(second.membership.sealing.is_some(), "it may vote, and sign when it leads");
    let token = second.join_service.create_token(Role::Worker, 1, TIMEOUT).await.expect("made at any member");
    eve.join(&token, &bob, "eve").await.expect("admitted through a follower");
    let third = eve.serve().await;
    assert!(third.membership.sealing.is_none(), "a worker never signs");
    assert!(!membership::directory(&eve.data()).join("sealing.key").exists());
    let up = |member: &Member| {
        let map = member.cluster.map();
        map.members.values().filter(|member| member.state == MemberState::Up).count() == 3
    };
    let deadline = tokio::time::Instant::now() + TIMEOUT;
    while !up(&third) {
        assert!(tokio::time::Instant::now() < deadline, "{:?}", third.cluster.status());
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    let slots: std::collections::BTreeSet<_> = [&first, &second, &third].map(|m| m.membership.id_slot).into();
    assert_eq!(slots.len(), 3, "ids do not collide");
    let (other, own) = (second.membership.node, third.membership.node);
    for node in [NodeId(1), other] {
        assert!(third.transport.wait_linked(node, TIMEOUT).await, "{node}: {:?}", third.transport.peers());
    }
    let text = hubbub::metrics::page::render(|page| hubbub::metrics::collect::cluster(page, &third));
    for line in [
        "hubbub_cluster_members{state=\"up\"} 3",
        "hubbub_raft_leader_known 1",
        "hubbub_peer_linked{peer=\"1\"} 1",
        &format!("hubbub_peer_linked{{peer=\"{}\"}} 1", other.0),
        "hubbub_peer_queued_bytes{peer=\"1\",class=\"bulk\"} 0",
        "hubbub_peer_busy_total{class=\"append\"} 0",
    ] {
        assert!(text.lines().any(|text| text == line), "{line} in {text}");
    }
    for name in ["hubbub_peer_rtt_seconds", "hubbub_peer_sent_bytes_total", "hubbub_peer_received_bytes_total"] {
        let row = text.lines().find_map(|line| line.strip_prefix(&format!("{name}{{peer=\"1\"}} ")));
        assert!(row.is_some_and(|value| value.parse::<f64>().is_ok_and(|value| value > 0.0)), "{name} in {text}");
    }
    assert!(!text.contains(&format!("peer=\"{}\"", own.0)), "a node has no link to itself: {text}");
    first.close().await;
    drop(first);
    ada.change_port();
    let first = ada.serve().await;
    assert_eq!(first.membership.node, NodeId(1));
    assert!(first.membership.founding.is_none(), "it is founded once");
    for member in [first, second, third] {
        member.close().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn init_refuses_embedded_store_with_remedy() {
    let node = TestNode::new("sqlite");
    let sentence = |what: &str, remedy: &str| {
        format!("a node with the embedded store cannot {what}, since nodes share one PostgreSQL database: {remedy}")
    };
    let set = "set `store.url`, or type `export \
               HUBBUB__STORE__URL=postgres://USER:PASSWORD@HOST:PORT/DATABASE` before the command";
    assert_eq!(node.refused(&["init"]).await, (4, sentence("create a cluster", set)));
    let token = JoinToken::new([1; 32]).to_string();
    let join = ["join", "--token", &token, "--seed", "127.0.0.1:9"];
    assert_eq!(node.refused(&join).await, (4, sentence("join a cluster", set)));
    assert!(!node.data().exists(), "nothing was written");
    // A node that has run before has data to migrate.
    std::fs::create_dir(node.data()).expect("a writable folder");
    std::fs::write(node.data().join("hubbub.sqlite"), "").expect("a writable folder");
    let moved = format!(
        "move the data with `hubbub --data-dir {} store migrate --from sqlite --to \
         postgres://USER:PASSWORD@HOST:PORT/DATABASE`, then set `store.url` to that",
        node.data().display()
    );
    assert_eq!(node.refused(&["init"]).await, (4, sentence("create a cluster", &moved)));
}

/// In a second terminal, without the variable that was exported in the first.
#[tokio::test(flavor = "multi_thread")]
async fn member_without_database_url_refuses_stale_backup() {
    let node = TestNode::member();
    node.run(&["init", "--name", "ada"]).await.expect("an empty database");
    // Its earlier data has been migrated.
    let store = hubbub_storage::SqliteStore::open(&node.data().join("hubbub.sqlite")).await.expect("a fresh store");
    store.close().await;
    std::fs::write(node.file(), "").expect("written");
    let (exit, refused) = node.refused(&["backup", "create"]).await;
    assert_eq!(exit, 4, "{refused}");
    for output in [Some(refused), stopped(&node.data(), &node.config()).await.data_fault] {
        let output = output.expect("a fault");
        assert!(output.contains("set `store.url` to that of the other members"), "{output}");
        assert!(!output.contains("migrate"), "{output}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn foreign_database_is_reported_before_start() {
    let ada = TestNode::member();
    ada.run(&["init", "--name", "ada"]).await.expect("an empty database");
    assert_eq!(stopped(&ada.data(), &ada.config()).await.data_fault, None, "it is its own");
    let stranger = ada.same_database();
    drop(DataDir::lock(&stranger.data()).expect("a fresh directory"));
    let fault = stopped(&stranger.data(), &stranger.config()).await.data_fault.expect("a fault");
    assert!(fault.contains("this node is no member of it"), "{fault}");
}

#[tokio::test(flavor = "multi_thread")]
async fn data_directory_stays_bound_to_one_member() {
    let node = TestNode::member();
    node.run(&["init", "--name", "ada"]).await.expect("a pristine directory");
    let sentence = format!(
        "the data directory {} is that of a member (node 1 `ada`) already: `hubbub serve` runs it; choose an empty \
         --data-dir for another node",
        node.data().display()
    );
    assert_eq!(node.refused(&["init"]).await, (6, sentence.clone()));
    let token = JoinToken::new([1; 32]).to_string();
    let join = ["join", "--token", &token, "--seed", "127.0.0.1:9"];
    assert_eq!(node.refused(&join).await, (6, sentence));
}

#[tokio::test(flavor = "multi_thread")]
async fn join_options_are_validated_before_connecting() {
    let node = TestNode::member();
    let wrong = node.refused(&["join", "--token", "hub1.abc", "--seed", "127.0.0.1:9"]).await;
    let sentence = "--token: this is no join token: copy the whole line that `hubbub token create` printed, it begins \
                    with `hub1.`";
    assert_eq!(wrong, (2, sentence.to_owned()));
    let toml = format!("store.url = \"{}\"\ncluster.listen = \"0.0.0.0:7400\"\n", node.store());
    std::fs::write(node.file(), toml).expect("written");
    let sentence = "`cluster.listen` is 0.0.0.0:7400, which other nodes cannot connect to: specify an address \
                    they can reach with --advertise HOST:7400";
    assert_eq!(node.refused(&["init"]).await, (2, sentence.to_owned()));
    node.run(&["init", "--advertise", "chat-1.example:7400"]).await.expect("the suggested remedy works");
}

#[tokio::test(flavor = "multi_thread")]
async fn database_takeover_requires_naming_its_cluster() {
    let ada = TestNode::member();
    ada.run(&["init", "--name", "ada"]).await.expect("an empty database");
    let founded = member_of(&ada).cluster_id;
    let bob = ada.same_database();
    let url = hubbub_base::config::urls::display_url(&ada.store());
    let sentence = format!(
        "{url} belongs to the cluster {founded} already, and a database is one cluster's: add this node to that \
         cluster with `hubbub join`, or set `store.url` to a database of its own; only if every node of {founded} is \
         gone for good, found its successor with `hubbub init --instead-of {founded}`"
    );
    assert_eq!(bob.refused(&["init"]).await, (6, sentence.clone()));
    assert_eq!(bob.refused(&["init", "--instead-of", "another"]).await, (6, sentence));
    assert!(Membership::load(&DataDir::lock(&bob.data()).expect("free")).expect("whole").is_none());
    // An `init` that was interrupted before it wrote everything can be repeated.
    let node = membership::directory(&ada.data()).join("node.json");
    std::fs::remove_file(node).expect("it was there");
    ada.run(&["init", "--name", "ada"]).await.expect("the same cluster");
    assert_eq!(member_of(&ada).cluster_id, founded);
    bob.run(&["init", "--instead-of", &founded.to_string()]).await.expect("the suggested remedy works");
    let successor = member_of(&bob).cluster_id;
    assert_ne!(successor, founded);
    let (code, sentence) = ada.refused(&["serve"]).await;
    let text = format!(
        "{url} belongs to the cluster {successor}, and this is node 1 of the cluster {founded}: set `store.url` to \
         the database that the other members have; if {successor} took its place, join that one with an empty \
         --data-dir"
    );
    assert_eq!((code, sentence), (6, text));
    let alone = ada.same_database();
    let (data, config) = (DataDir::lock(&alone.data()).expect("free"), alone.config());
    let store = hubbub_base::store::open(&data, &config.store).await.expect("it can be read");
    let refusal =
        hubbub_operations::store_cluster::check(&*store, &config.store.url, None).await.expect_err("no member");
    let text = format!(
        "{url} belongs to the cluster {successor}, and this node is no member of it: add it with `hubbub join` or \
         the cluster's `cluster.secret`, or set `store.url` to a database of its own"
    );
    assert_eq!((refusal.exit_code(), refusal.to_string()), (6, text));
}

fn member_of(node: &TestNode) -> Membership {
    Membership::load(&DataDir::lock(&node.data()).expect("the lock is free")).expect("whole").expect("a member's")
}

#[tokio::test(flavor = "multi_thread")]
async fn unusable_database_leaves_no_partial_state() {
    let (wrong, gone) = (TestNode::new("postgres://ada:no@127.0.0.1:1/chat"), fresh_database());
    let missing_voters = TestNode::new(&database_of(&gone, "missing"));
    let empty = TestNode::new(&gone);
    let token = JoinToken::new([1; 32]).to_string();
    let join = ["join", "--token", &token, "--seed", "127.0.0.1:9"];
    for (node, line, code, part) in [
        (&wrong, ["init"].as_slice(), 1, "cannot reach postgres://ada@127.0.0.1:1/chat: start the server"),
        (&wrong, &join, 1, "cannot reach postgres://ada@127.0.0.1:1/chat: start the server"),
        (&missing_voters, &["init"], 1, "make it with `createdb missing`"),
        (&missing_voters, &join, 1, "make it with `createdb missing`"),
        (&empty, &join, 6, "is the database of no cluster: set `store.url` to the one that the other members have"),
    ] {
        let (exit, sentence) = node.refused(line).await;
        assert!(sentence.contains(part), "{sentence}");
        assert_eq!((exit, sentence.lines().count()), (code, 1), "{sentence}");
        assert!(!membership::directory(&node.data()).exists(), "nothing of a member was written");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn interrupted_founding_resumes() {
    let node = TestNode::member();
    node.run(&["init"]).await.expect("a pristine directory");
    let founding = membership::directory(&node.data()).join("founding.json");
    let kept = std::fs::read(&founding).expect("not founded yet");
    let member = node.serve().await;
    assert!(!founding.exists());
    member.close().await;
    drop(member);
    std::fs::write(&founding, kept).expect("as if it had been cut off");
    node.change_port();
    let member = node.serve().await;
    assert_eq!(member.join_service.tokens().await.expect("it leads").len(), 1, "one token, made once");
    assert!(!founding.exists());
    member.close().await;
}
