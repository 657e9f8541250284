//! Database failovers and rollbacks, with and without data loss.

use std::{fs, process::Command, time::Duration};

use hubbub_client::{Update, Updates};
use hubbub_protocol::{event::EventBody, ids::RoomId, op::Mode};
use hubbub_tests::{
    Node, Person, free_port,
    postgres::{Server, database_of, sql},
};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{
    backup::{hubbub, text},
    formation::{Place, eventually, founder, say, start_all},
};

/// The URL of both servers, the standby first.
fn both(primary: &Server, standby: &Server) -> String {
    let hosts = format!("@127.0.0.1:{},", standby.port());
    format!("{}?target_session_attrs=read-write", primary.url().replace('@', &hosts))
}

/// A client that shows a room as a page does.
pub(crate) struct Screen {
    _client: hubbub_client::Client,
    updates: Updates,
    shown: Vec<(u64, String)>,
    pub(crate) disconnections: usize,
}

impl Screen {
    pub(crate) async fn open(url: &str, person: &Person, room: RoomId) -> Self {
        let mut config = hubbub_client::Config::new(url, &person.signed.access_token);
        config.backoff.longest = Duration::from_secs(1);
        let (client, updates) = hubbub_client::Client::connect(config).await.expect("its own token");
        client.subscribe(room, None, Mode::Live).await.expect("allowed for a member");
        Self { _client: client, updates, shown: Vec::new(), disconnections: 0 }
    }

    /// What it shows once `last` has arrived.
    pub(crate) async fn up_to(&mut self, last: &str) -> Vec<&str> {
        while self.shown.last().is_none_or(|(_, text)| text != last) {
            let update = tokio::time::timeout(Duration::from_secs(120), self.updates.next()).await;
            match update
                .unwrap_or_else(|_| panic!("no `{last}` after {:?}", self.shown))
                .expect("the client is running")
            {
                Update::Rewound { head, .. } => self.shown.retain(|(seq, _)| *seq <= head.0),
                Update::Disconnected => self.disconnections += 1,
                Update::Event(event, _) => {
                    if let EventBody::MessageCreated(created) = event.body {
                        self.shown.push((event.seq.0, created.text));
                    }
                }
                _ => {}
            }
        }
        self.shown.iter().map(|(_, text)| text.as_str()).collect()
    }
}

fn doctor(node: &Node) -> String {
    String::from_utf8_lossy(&hubbub(node.folder(), &["doctor"]).stdout).into_owned()
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_lossy_failover_rewinds_all_clients() {
    let (folder, primary) = (TempDir::new().expect("a temporary folder"), Server::start());
    let standby = primary.standby();
    let nodes = start_all(&[0, 1].map(|_| Place::new(folder.path(), &both(&primary, &standby)))).await;
    let (ada, room) = founder(&nodes[0]).await;
    let mut screens =
        [Screen::open(&nodes[0].url(), &ada, room).await, Screen::open(&nodes[1].url(), &ada, room).await];
    let kept = say(&nodes[0], &ada, room, "kept").await;
    standby.fall_behind(&primary);
    for text in ["lost 1", "lost 2", "lost 3"] {
        say(&nodes[0], &ada, room, text).await;
    }
    for screen in &mut screens {
        screen.up_to("lost 3").await;
    }
    primary.crash();
    standby.sql("SELECT pg_promote()");

    for (number, text) in (1..).zip(["new 1", "new 2", "new 3", "new 4"]) {
        assert_eq!(say(&nodes[1], &ada, room, text).await, kept + number);
    }
    for (node, screen) in nodes.iter().zip(&mut screens) {
        assert_eq!(screen.up_to("new 4").await, ["kept", "new 1", "new 2", "new 3", "new 4"]);
        assert_eq!(node.log().matches("the node restarts: ").count(), 1, "{}", node.log());
        assert!(doctor(node).contains("at least 3 acknowledged events were lost"), "{}", doctor(node));
    }
    let found = async |words: &str| {
        let answer = ada.rest.get::<Value>(&format!("/v1/search?q={words}")).await.ok()?;
        answer["items"].as_array().map(Vec::len)
    };
    eventually("the new messages in the index", async || found("new").await.filter(|hits| *hits == 4)).await;
    assert_eq!(found("lost").await, Some(0));
}

/// Regression test: without a lost event, nothing said that a disabled account or a revoked invite worked again.
#[tokio::test(flavor = "multi_thread")]
async fn heavy_failover_that_undoes_security_changes_lists_them() {
    let (folder, primary) = (TempDir::new().expect("a temporary folder"), Server::start());
    let standby = primary.standby();
    let nodes = start_all(&[0, 1].map(|_| Place::new(folder.path(), &both(&primary, &standby)))).await;
    let (ada, bob) = (nodes[0].person("ada").await, nodes[0].person("bob").await);
    let community = ada.rest.create_community("Lab", false).await.expect("allowed for any user");
    let invites = format!("/v1/communities/{}/invites", community.id);
    let invite: Value = ada.rest.post(&invites, &json!({})).await.expect("allowed for the owner");
    let code = invite["code"].as_str().expect("a code");
    standby.fall_behind(&primary);
    ada.rest.delete(&format!("{invites}/{code}")).await.expect("allowed for the owner");
    assert!(hubbub(nodes[1].folder(), &["user", "disable", "bob"]).status.success());
    ada.rest.logout().await.expect("its own session");
    primary.crash();
    standby.sql("SELECT pg_promote()");

    for node in &nodes {
        eventually("the list in the log", async || node.log().contains("must be repeated").then_some(())).await;
    }
    for node in &nodes {
        node.ready().await;
        let (report, bob) = (doctor(node), bob.signed.user.id.to_string());
        for expected in ["at least 3 entries", "invite.revoked", "account.disabled", "sign_out", bob.as_str()] {
            assert!(report.contains(expected), "{expected}: {report}");
        }
        assert!(!report.contains(code) && !report.contains("sign_in.registered"), "{report}");
        assert_eq!(node.log().matches("the node restarts: ").count(), 1, "{}", node.log());
    }
}

#[test]
fn older_embedded_store_without_security_change_is_rollback() {
    let folder = TempDir::new().expect("a temporary folder");
    let (data, copy) = (folder.path().join("data"), folder.path().join("copy"));
    assert!(hubbub(&data, &["user", "create", "bob"]).status.success());
    fs::copy(data.join("hubbub.sqlite"), &copy).expect("a writable folder");
    assert!(hubbub(&data, &["user", "disable", "bob"]).status.success());
    fs::copy(&copy, data.join("hubbub.sqlite")).expect("a writable folder");
    let report = doctor(&Node::over(&data, free_port(), &[]));
    assert!(report.contains("has gone back in time") && report.contains("account.disabled"), "{report}");
    assert!(!report.contains("account.created"), "{report}");
}

#[tokio::test(flavor = "multi_thread")]
async fn lossless_failover_keeps_clients_connected() {
    let (folder, primary) = (TempDir::new().expect("a temporary folder"), Server::start());
    let standby = primary.standby();
    let store = both(&primary, &standby);
    let mut node = Node::over(&folder.path().join("data"), free_port(), &["--store", &store]);
    let (ada, room) = founder(&node).await;
    let mut screen = Screen::open(&node.url(), &ada, room).await;
    say(&node, &ada, room, "before").await;
    standby.fall_behind(&primary);
    primary.crash();
    standby.sql("SELECT pg_promote()");
    say(&node, &ada, room, "after").await;
    assert_eq!(screen.up_to("after").await, ["before", "after"]);
    assert_eq!(screen.disconnections, 0);

    node.log_with(&["has all events that this node knows of"]).await;
    primary.start_again();
    node.stop();
    let node = Node::over(node.folder(), node.port(), &["--store", &store]);
    say(&node, &ada, room, "beside the old primary").await;
    assert_eq!(screen.up_to("beside the old primary").await.len(), 3);
    assert!(!doctor(&node).contains("back in time"), "{}", doctor(&node));
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_dump_restored_under_running_node_is_detected() {
    let (folder, server) = (TempDir::new().expect("a temporary folder"), Server::start());
    let [store, older] = ["chat", "older"].map(|name| {
        server.sql(&format!("CREATE DATABASE {name}"));
        database_of(server.url(), name)
    });
    let node = Node::over(&folder.path().join("data"), free_port(), &["--store", &store]);
    let (ada, room) = founder(&node).await;
    let mut screen = Screen::open(&node.url(), &ada, room).await;
    say(&node, &ada, room, "kept").await;
    let copied = Command::new("sh").args(["-c", "pg_dump \"$0\" | psql -q \"$1\"", &store, &older]).output();
    assert!(copied.expect("a shell").status.success());
    say(&node, &ada, room, "lost").await;
    screen.up_to("lost").await;
    server.sql("DROP DATABASE chat WITH (FORCE)");
    sql(server.url(), "ALTER DATABASE older RENAME TO chat");
    say(&node, &ada, room, "new").await;
    assert_eq!(screen.up_to("new").await, ["kept", "new"]);
    node.log_with(&["at least 1 acknowledged events were lost"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_rollback_of_embedded_store_is_detected() {
    for (put_back, message) in [("hubbub.sqlite", "at least 1 acknowledged"), (".", "may have gone back in time")] {
        let folder = TempDir::new().expect("a temporary folder");
        let (data, copy) = (folder.path().join("data"), folder.path().join("copy"));
        let cp = |from: &str, to: &str| {
            assert!(Command::new("cp").args(["-a", from, to]).status().expect("cp").success())
        };
        let mut node = Node::over(&data, free_port(), &[]);
        let (ada, room) = founder(&node).await;
        let mut screen = Screen::open(&node.url(), &ada, room).await;
        say(&node, &ada, room, "kept").await;
        screen.up_to("kept").await;
        node.stop();
        cp(text(&data), text(&copy));
        node = Node::over(&data, node.port(), &[]);
        say(&node, &ada, room, "lost").await;
        screen.up_to("lost").await;
        node.stop();
        assert!(!node.log().contains("back in time"), "{}", node.log());
        fs::remove_file(data.join("hubbub.sqlite")).expect("a writable folder");
        cp(&format!("{}/{put_back}", text(&copy)), text(&data));

        // At another port first, so that the log has grown past the client's cursor when it comes back.
        let mut elsewhere = Node::over(&data, free_port(), &[]);
        elsewhere.log_with(&[message]).await;
        say(&elsewhere, &ada, room, "new").await;
        say(&elsewhere, &ada, room, "newer").await;
        elsewhere.stop();
        let _node = Node::over(&data, node.port(), &[]);
        assert_eq!(screen.up_to("newer").await, ["kept", "new", "newer"]);
    }
}
