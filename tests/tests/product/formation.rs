//! Cluster formation from only a database URL and a shared secret.

use std::{
    fs,
    path::{Path, PathBuf},
    time::Duration,
};

use futures_util::future::join_all;
use hubbub_protocol::ids::{MessageKey, RoomId};
use hubbub_tests::{Node, Person, free_port, postgres::Server};
use tempfile::TempDir;
use tokio::time::{Instant, sleep};
use uuid::Uuid;

use crate::backup::{hubbub, json};

const SECRET: &str = "a secret of the test's own, long enough";

/// A node's folder, port and environment.
#[derive(Clone)]
pub(crate) struct Place {
    pub(crate) folder: PathBuf,
    pub(crate) port: u16,
    pub(crate) variables: Vec<(&'static str, String)>,
}

impl Place {
    pub(crate) fn new(parent: &Path, store: &str) -> Self {
        let port = free_port();
        let variables = vec![
            ("HUBBUB__STORE__URL", store.to_owned()),
            ("HUBBUB__CLUSTER__SECRET", SECRET.to_owned()),
            ("HUBBUB__CLUSTER__ADVERTISE", format!("127.0.0.1:{}", free_port())),
        ];
        Self { folder: parent.join(port.to_string()), port, variables }
    }

    pub(crate) fn with(mut self, name: &'static str, value: &str) -> Self {
        self.variables.push((name, value.to_owned()));
        self
    }

    pub(crate) fn start(&self) -> Node {
        Node::launched(&self.folder, self.port, &self.variables)
    }
}

/// Starts all at once, and waits until they are ready.
pub(crate) async fn start_all(places: &[Place]) -> Vec<Node> {
    let nodes: Vec<Node> = places.iter().map(Place::start).collect();
    join_all(nodes.iter().map(Node::ready)).await;
    nodes
}

/// Waits until `check` gives a value.
pub(crate) async fn eventually<T>(what: &str, mut check: impl AsyncFnMut() -> Option<T>) -> T {
    let deadline = Instant::now() + Duration::from_secs(120);
    loop {
        if let Some(value) = check().await {
            return value;
        }
        assert!(Instant::now() < deadline, "timed out waiting for: {what}");
        sleep(Duration::from_millis(200)).await;
    }
}

/// An account with a community, and its first room.
pub(crate) async fn founder(node: &Node) -> (Person, RoomId) {
    let ada = node.person("ada").await;
    let community = ada.rest.create_community("Lab", true).await.expect("allowed for any user");
    let room = ada.rest.rooms(community.id).await.expect("visible to the owner")[0].id;
    (ada, room)
}

/// Sends through `node` until that succeeds; returns the seq.
pub(crate) async fn say(node: &Node, by: &Person, room: RoomId, text: &str) -> u64 {
    let (rest, key) = (node.rest().with_token(&by.signed.access_token), MessageKey(Uuid::now_v7()));
    eventually(text, async || rest.send_message(room, key, text).await.ok()).await.seq.0
}

/// The numbers of the members, and how many of them vote.
fn members(node: &Node) -> (Vec<u64>, usize) {
    let listed = json(node.folder(), &["node", "list", "--json"]);
    let listed = listed.as_array().expect("a list");
    let voters = listed.iter().filter(|member| member["votes"] == true).count();
    (listed.iter().filter_map(|member| member["node"].as_u64()).collect(), voters)
}

/// The names of the nodes that have vanished, sorted.
fn vanished(node: &Node) -> Vec<String> {
    let status = json(node.folder(), &["status", "--json"]);
    let nodes = status["vanished"].as_array().expect("a list");
    let mut names: Vec<String> = nodes.iter().filter_map(|gone| gone["name"].as_str().map(str::to_owned)).collect();
    names.sort();
    names
}

/// Regression test: once a dead node was removed, the drill passed and `doctor` said that no member was down.
#[tokio::test(flavor = "multi_thread")]
async fn heavy_vanished_node_is_reported_until_replaced_or_dismissed() {
    let (folder, server) = (TempDir::new().expect("a temporary folder"), Server::start());
    let named = |name: &str| [Place::new(folder.path(), server.url()).with("HUBBUB__CLUSTER__NAME", name)];
    let first = start_all(&named("first")).await.remove(0);
    let removed = async || eventually("the removal", async || (members(&first).0.len() == 1).then_some(())).await;
    let drill: &[&str] = &["drill", "--duration", "5s"];

    start_all(&named("killed")).await[0].kill();
    removed().await;
    for command in [drill, &["doctor"]] {
        let done = hubbub(first.folder(), command);
        let report = String::from_utf8_lossy(&done.stdout);
        assert!(
            !done.status.success() && report.contains("`killed`") && report.contains("node dismiss"),
            "{report}"
        );
    }

    let mut replacement = start_all(&named("replacement")).await.remove(0);
    assert!(vanished(&first).is_empty());
    assert_eq!(replacement.stop(), Some(0));
    removed().await;
    assert!(vanished(&first).is_empty(), "a node that was stopped is not missed");

    start_all(&named("last")).await[0].kill();
    removed().await;
    assert_eq!(vanished(&first), ["last"]);
    let log = first.log();
    let (_, admin) = log.lines().find_map(|line| line.split_once("health and metrics on ")).expect("an address");
    eventually("the metric", async || {
        let page = reqwest::get(format!("{admin}/metrics")).await.ok()?.text().await.ok()?;
        page.contains("hubbub_cluster_vanished_nodes 1").then_some(())
    })
    .await;
    assert_eq!(hubbub(first.folder(), &["node", "dismiss", "first"]).status.code(), Some(5));
    json(first.folder(), &["node", "dismiss", "last", "--json"]);
    let done = hubbub(first.folder(), drill);
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stdout));
}

/// Regression test: all nodes were ready but draining, so one that stopped kept its shards.
#[tokio::test(flavor = "multi_thread")]
async fn heavy_node_stopped_right_after_database_outage_hands_over() {
    let (folder, server) = (TempDir::new().expect("a temporary folder"), Server::start());
    let first = start_all(&[Place::new(folder.path(), server.url())]).await.remove(0);
    let mut second = start_all(&[Place::new(folder.path(), server.url())]).await.remove(0);
    let listed = || json(first.folder(), &["node", "list", "--json"]);
    eventually("an even spread", async || Some(listed()).filter(|now| now[0]["shards"] == now[1]["shards"])).await;
    server.stop();
    let all_drain = |now: &serde_json::Value| now[0]["state"] == "draining" && now[1]["state"] == "draining";
    eventually("both draining", async || Some(listed()).filter(all_drain)).await;
    server.start_again();
    second.ready().await;
    assert_eq!(second.stop(), Some(0));
    assert_eq!(listed()[1]["shards"], 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_cluster_forms_and_survives_lost_disk_and_majority() {
    let (folder, server) = (TempDir::new().expect("a temporary folder"), Server::start());
    let places: Vec<Place> = (0..3).map(|_| Place::new(folder.path(), server.url())).collect();
    let mut nodes = start_all(&places).await;
    eventually("three voters", async || (members(&nodes[0]).1 == 3).then_some(())).await;
    let (ada, room) = founder(&nodes[0]).await;
    let first = say(&nodes[1], &ada, room, "formed").await;

    let mut stranger = Place::new(folder.path(), server.url()).with("HUBBUB__CLUSTER__SECRET", "another").start();
    assert_eq!(stranger.ended().await, Some(4));
    stranger.log_with(&["is not the secret of the cluster"]).await;

    let before = members(&nodes[0]).0;
    nodes[2].kill();
    fs::remove_dir_all(&places[2].folder).expect("a writable folder");
    nodes[2] = places[2].start();
    nodes[2].ready().await;
    let (after, voters) = members(&nodes[2]);
    assert!(
        after.len() == 3 && after != before && voters == 3,
        "{before:?} became {after:?}, with {voters} voters"
    );
    assert_eq!(say(&nodes[2], &ada, room, "replaced").await, first + 1);

    nodes[1..].iter_mut().for_each(Node::kill);
    eventually("a successor", async || nodes[0].log().contains("the node restarts").then_some(())).await;
    nodes[0].ready().await;
    assert_eq!(members(&nodes[0]).0.len(), 1);
    assert_eq!(say(&nodes[0], &ada, room, "alone").await, first + 2);
    assert_eq!(vanished(&nodes[0]).len(), 2, "the successor misses the lost nodes");

    nodes[1] = places[1].start();
    nodes[1].ready().await;
    assert_eq!(members(&nodes[1]).0.len(), 2, "its old membership is given up");
    assert_eq!(say(&nodes[1], &ada, room, "again").await, first + 3);
    assert_eq!(vanished(&nodes[0]).len(), 1);
    assert!(nodes.iter().all(|node| !node.log().contains("gone back in time")));
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_node_with_damaged_journal_exits_or_rejoins_by_secret() {
    let (folder, server) = (TempDir::new().expect("a temporary folder"), Server::start());
    let places = [(); 2].map(|()| Place::new(folder.path(), server.url()));
    let first = start_all(&places[..1]).await.remove(0);
    start_all(&places[1..]).await[0].kill();
    let (before, journal) = (members(&first).0, places[1].folder.join("cluster/raft/raft.journal"));
    let without_secret = places[1].clone().with("HUBBUB__CLUSTER__SECRET", "");

    fs::write(&journal, [7; 100]).expect("a writable folder");
    assert_eq!(without_secret.start().ended().await, Some(7));
    fs::remove_file(&journal).expect("a writable folder");
    let mut refused = without_secret.start();
    assert_eq!(refused.ended().await, Some(7));
    refused.log_with(&["raft.journal is missing: remove this node"]).await;

    let _second = start_all(&places[1..]).await;
    assert!(members(&first).0.iter().any(|number| !before.contains(number)));
}

#[tokio::test(flavor = "multi_thread")]
async fn node_without_database_serves_waiting_page() {
    let (folder, server) = (TempDir::new().expect("a temporary folder"), Server::start());
    server.stop();
    let secret = folder.path().join("secret");
    fs::write(&secret, format!("{SECRET}\n")).expect("a writable folder");
    let mut place =
        Place::new(folder.path(), server.url()).with("HUBBUB__CLUSTER__SECRET_FILE", crate::backup::text(&secret));
    place.variables.retain(|(name, _)| *name != "HUBBUB__CLUSTER__SECRET");
    let node = place.start();
    // Creating a client installs the TLS provider that reqwest needs.
    drop(node.rest());
    let get = async |path: &str| {
        let answer = reqwest::get(format!("{}{path}", node.url())).await.expect("it listens");
        (answer.status().as_u16(), answer.text().await.expect("a body"))
    };
    node.log_with(&["waiting for its database"]).await;
    let (page, unready) = (get("/").await, get("/readyz?exclude=store").await);
    assert!(page.0 == 200 && page.1.contains("waiting for its database"), "{page:?}");
    assert!(unready.0 == 503 && unready.1.contains("cannot reach"), "{unready:?}");
    assert_eq!(get("/v1/users/@me").await.0, 503);

    let health = || hubbub(folder.path(), &["health", "--url", &node.url()]).status.code();
    assert_eq!(health(), Some(1));

    server.start_again();
    node.ready().await;
    assert_eq!(health(), Some(0));
    server.stop();
    assert_eq!(
        (get("/readyz").await.0, get("/readyz?exclude=store").await.0, get("/first/").await.0),
        (503, 200, 200)
    );
}
