//! What hosted databases put in a node's way: PgBouncer, and functions that they refuse.

use std::{
    fs,
    process::{Child, Command},
    time::Duration,
};

use hubbub_protocol::ids::MessageKey;
use hubbub_tests::{Node, free_port, postgres::Server, program};
use tempfile::TempDir;
use tokio::{
    net::TcpStream,
    time::{sleep, timeout},
};
use uuid::Uuid;

/// A real PgBouncer in front of a server.
struct Pooler {
    process: Child,
    url: String,
}

impl Pooler {
    async fn start(server: &Server, settings: &[&str]) -> Self {
        let (port, mut command) = (free_port(), Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/postgres")));
        command
            .arg("pooler")
            .arg(server.place())
            .args([server.port().to_string(), port.to_string()])
            .args(settings);
        let url = server.url().replace(&format!(":{}/", server.port()), &format!(":{port}/"));
        let pooler = Self { process: command.spawn().expect("the script starts"), url };
        let listening = async {
            while TcpStream::connect(("127.0.0.1", port)).await.is_err() {
                sleep(Duration::from_millis(20)).await;
            }
        };
        timeout(Duration::from_secs(30), listening).await.expect("PgBouncer starts: run `tests/postgres install`");
        pooler
    }
}

impl Drop for Pooler {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

async fn chat_over(url: &str) {
    let folder = TempDir::new().expect("a temporary folder");
    let mut node = Node::over(&folder.path().join("data"), free_port(), &["--store", url]);
    let owner = node.person("owner").await;
    let community = owner.rest.create_community("testers", true).await.expect("allowed for any user");
    let room = owner.rest.create_room(community.id, "hall", false).await.expect("allowed for the owner").id;
    let (client, _updates) = owner.connects().await;
    client.send_as(room, MessageKey(Uuid::now_v7()), "hello", None).await.expect("it is stored");
    assert_eq!(node.stop(), Some(0));
}

/// It used to refuse the driver's `extra_float_digits`.
#[tokio::test(flavor = "multi_thread")]
async fn pgbouncer_works_unconfigured() {
    let server = Server::start();
    let pooler = Pooler::start(&server, &[]).await;
    chat_over(&pooler.url).await;
}

/// A node's session settings did not hold there, so a crash could lose acknowledged messages.
#[tokio::test]
async fn pgbouncer_that_shares_sessions_is_refused_by_name() {
    let (server, folder) = (Server::start(), TempDir::new().expect("a temporary folder"));
    for settings in [
        ["pool_mode = transaction", ""],
        ["pool_mode = transaction", "server_round_robin = 1\nmin_pool_size = 2"],
        ["pool_mode = transaction", "default_pool_size = 1"],
        ["pool_mode = statement", ""],
    ] {
        let pooler = Pooler::start(&server, &settings).await;
        for line in ["store upgrade", "doctor", "serve"] {
            let mut command = Command::new(program());
            command.args(line.split(' ')).current_dir(folder.path()).env("HUBBUB__STORE__URL", &pooler.url);
            command.env("HUBBUB__LISTEN__PUBLIC", "127.0.0.1:0").env("HUBBUB__LISTEN__ADMIN", "127.0.0.1:0");
            let done = command.output().expect("the program starts");
            assert!(!done.status.success(), "{line} with {settings:?}");
            let said = String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).into_owned();
            assert!(said.contains("`pool_mode = session`"), "{line} with {settings:?}: {said}");
        }
    }
    assert_eq!(server.sql("SELECT to_regclass('schema_version') IS NULL"), "t");
}

/// Aurora refuses the function with this code, which used to stop the node.
#[tokio::test(flavor = "multi_thread")]
async fn hidden_timeline_is_asked_for_once() {
    let server = Server::start();
    server.sql(
        "ALTER FUNCTION pg_current_wal_lsn RENAME TO hidden_wal_lsn; \
         CREATE FUNCTION pg_current_wal_lsn() RETURNS pg_lsn LANGUAGE plpgsql \
         AS $$ BEGIN RAISE 'wal_level must be logical' USING ERRCODE = '55000'; END $$",
    );
    chat_over(server.url()).await;
    let log = fs::read_to_string(server.place().join("data/server.log")).expect("the server's log");
    assert_eq!(log.matches("wal_level must be logical").count(), 1, "{log}");
}
