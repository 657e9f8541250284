//! With a read-only database, no free connections or a full disk, sends fail promptly and `/readyz` gives the remedy.
//! The node then recovers by itself, without lost or duplicate messages.
//!
//! The full-disk tests mount a small file system, and are skipped without root. The file size limit needs no root.

use std::{
    fs,
    io::{ErrorKind, Read, Write},
    path::{Path, PathBuf},
    process::{Child, Command, Output, Stdio},
    time::{Duration, Instant},
};

use hubbub_tests::{
    Node, free_port,
    mount::Mount,
    postgres::{Server, database_of, sql},
    program,
    recording_sender::{RecordingSender, noise, wait_until_ready, wait_until_unready},
};
use tempfile::TempDir;

/// How long a server may take to apply a setting.
const SETTING_TIMEOUT: Duration = Duration::from_secs(20);
/// Connection slots for non-superusers.
const SLOTS: usize = 16;
/// A text that is stored outside its row, so that every send needs room.
const LONG: usize = 7_000;

const TERMINATE_SESSIONS: &str = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'chat'";

/// The URL of a database on `server` whose owner is no superuser, as a node's user should be.
fn database(server: &Server, place: &str) -> String {
    server.sql("CREATE ROLE chat LOGIN PASSWORD 'chat'");
    server.sql(&format!("CREATE DATABASE chat OWNER chat {place}"));
    let host = server.url().split_once('@').expect("a host").1;
    database_of(&format!("postgres://chat:chat@{host}"), "chat")
}

fn node_on(url: &str, folder: &TempDir) -> Node {
    Node::over(&folder.path().join("data"), free_port(), &["--store", url])
}

/// A `serve` that should end by itself.
fn served(url: &str, folder: &Path) -> Output {
    let folder = folder.display().to_string();
    let free = "127.0.0.1:0";
    let flags = ["serve", "--data-dir", &folder, "--store", url, "--listen", free, "--admin-listen", free];
    Command::new(program()).args(flags).output().expect("the program starts")
}

fn assert_refused(done: &Output, remedy: &str) {
    let stderr = String::from_utf8_lossy(&done.stderr);
    assert_eq!(done.status.code(), Some(1), "{stderr}");
    let sentences: Vec<&str> = stderr.lines().filter(|line| line.starts_with("hubbub: ")).collect();
    assert!(sentences.len() == 1 && sentences[0].contains(remedy), "{remedy:?} in {stderr}");
}

async fn until(what: &str, mut holds: impl FnMut() -> bool) {
    let begun = Instant::now();
    while !holds() {
        assert!(begun.elapsed() < SETTING_TIMEOUT, "timed out waiting for: {what}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

/// Asserts that the node recovers by itself and has all messages, also after a restart.
async fn assert_recovers(node: Node, url: &str, mut sender: RecordingSender, text: &str) {
    let (before, refused) = sender.counts();
    sender.retry_refused(text).await;
    wait_until_ready(&node).await;
    assert!(sender.sends("after"), "sends go on");
    assert_eq!(sender.counts(), (before + refused + 1, 0));
    sender.assert_all_there(&node.signs_in("ada").await).await;
    assert!(!node.log().contains("panicked"), "{}", node.log());
    let node = node.kill_and_restart(&["--store", url]);
    sender.assert_all_there(&node.signs_in("ada").await).await;
}

#[tokio::test]
async fn node_recovers_from_read_only_database() {
    let (server, folder) = (Server::start(), TempDir::new().expect("a temporary folder"));
    let url = database(&server, "");
    let node = node_on(&url, &folder);
    let mut sender = RecordingSender::of(&node, &node.person("ada").await).await;
    for _ in 0..20 {
        assert!(sender.sends("before"));
    }
    server.sql("ALTER SYSTEM SET default_transaction_read_only = on");
    server.sql("SELECT pg_reload_conf()");
    until("read-only", || sql(&url, "SHOW transaction_read_only") == "on").await;
    server.sql(TERMINATE_SESSIONS);
    sender.sends_until_refused("meanwhile", 3, 0);
    wait_until_unready(
        &node,
        "set `store.url` to the primary server, or its `default_transaction_read_only` to off",
    )
    .await;
    assert_refused(&served(&url, &folder.path().join("other")), "is read-only, as a standby is: set `store.url`");
    server.sql("ALTER SYSTEM RESET default_transaction_read_only");
    server.sql("SELECT pg_reload_conf()");
    until("writable", || sql(&url, "SHOW transaction_read_only") == "off").await;
    assert_recovers(node, &url, sender, "meanwhile").await;
}

/// A `psql` process that holds a connection.
struct Hog(Child);

impl Hog {
    /// Connects, unless the server has no connection left.
    fn connect(url: &str) -> Option<Self> {
        let mut psql = Command::new("psql");
        let psql = psql.args([url, "-Atq"]).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut hog = Self(psql.spawn().expect("psql runs"));
        hog.0.stdin.as_mut()?.write_all(b"SELECT 1;\n").ok()?;
        hog.0.stdout.as_mut()?.read_exact(&mut [0; 2]).ok()?;
        Some(hog)
    }
}

impl Drop for Hog {
    fn drop(&mut self) {
        // It has exited already if it was refused.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Takes every connection that is no superuser's, also those that the node has. The node is paused meanwhile, or it
/// would reconnect sooner than `psql` starts.
fn exhaust_connections(server: &Server, url: &str, node: &Node) -> Vec<Hog> {
    node.paused(|| {
        let (mut hogs, begun) = (Vec::new(), Instant::now());
        while hogs.len() < SLOTS {
            assert!(begun.elapsed() < SETTING_TIMEOUT * 3, "only {} connections were taken", hogs.len());
            if let Some(hog) = Hog::connect(url) {
                hogs.push(hog);
            } else {
                server.sql(&format!("{TERMINATE_SESSIONS} AND application_name <> 'psql'"));
            }
        }
        hogs
    })
}

#[tokio::test]
async fn heavy_node_recovers_from_exhausted_connections() {
    let (server, folder) = (Server::start(), TempDir::new().expect("a temporary folder"));
    let url = database(&server, "");
    let all: usize = server.sql("SHOW max_connections").parse().expect("a number");
    server.sql(&format!("ALTER SYSTEM SET superuser_reserved_connections = {}", all - SLOTS));
    // A paused node that is halfway through signing in holds a slot, which cannot be terminated.
    server.sql("ALTER SYSTEM SET authentication_timeout = '10s'");
    server.stop();
    server.start_again();
    let node = node_on(&url, &folder);
    let mut sender = RecordingSender::of(&node, &node.person("ada").await).await;
    for _ in 0..20 {
        assert!(sender.sends("before"));
    }
    let hogs = exhaust_connections(&server, &url, &node);
    sender.sends_until_refused("meanwhile", 3, 0);
    let remedy = "raise the server's max_connections, or lower `store.lanes`, `store.readers` and `store.writers`";
    wait_until_unready(&node, remedy).await;
    assert_refused(&served(&url, &folder.path().join("other")), remedy);
    drop(hogs);
    assert_recovers(node, &url, sender, "meanwhile").await;
}

/// Fills the disk of `folder`, and returns the filler file.
fn ballast(folder: &Path) -> PathBuf {
    let path = folder.join("ballast");
    let mut file = fs::File::create(&path).expect("a writable folder");
    for size in [64 * 1024, 512] {
        loop {
            match file.write_all(&vec![7; size]) {
                Ok(()) => {}
                Err(error) if error.kind() == ErrorKind::StorageFull => break,
                Err(error) => panic!("{error}"),
            }
        }
    }
    path
}

#[tokio::test]
async fn heavy_node_recovers_from_full_database_disk() {
    let (server, folder) = (Server::start(), TempDir::new().expect("a temporary folder"));
    let Some(mount) = Mount::tmpfs(server.place(), "size=48m") else { return };
    let place = mount.path.join("tables");
    fs::create_dir(&place).expect("a disk with room");
    server.give(&place);
    server.sql(&format!("CREATE TABLESPACE small LOCATION '{}'", place.display()));
    let url = database(&server, "TABLESPACE small");
    let node = node_on(&url, &folder);
    let (mut sender, text) = (RecordingSender::of(&node, &node.person("ada").await).await, noise(LONG));
    for _ in 0..20 {
        assert!(sender.sends(&text));
    }
    let ballast = ballast(&mount.path);
    sender.sends_until_refused(&text, 3, 50);
    wait_until_unready(&node, "the disk of the database is full: free up space on its server").await;
    fs::remove_file(ballast).expect("our own file");
    assert_recovers(node, &url, sender, &text).await;
}

/// PostgreSQL stops when it cannot write its WAL, and cannot start until there is space.
#[tokio::test]
async fn heavy_node_recovers_from_full_wal_disk() {
    let (server, folder) = (Server::start(), TempDir::new().expect("a temporary folder"));
    let Some(mount) = Mount::tmpfs(server.place(), "size=100m") else { return };
    server.stop();
    let journal = server.place().join("data/pg_wal");
    let elsewhere = mount.path.join("pg_wal");
    let moved = Command::new("mv").args([&journal, &elsewhere]).status();
    assert!(moved.is_ok_and(|moved| moved.success()), "the journal moves to the small disk");
    std::os::unix::fs::symlink(&elsewhere, &journal).expect("the server's folder is writable");
    server.start_again();
    let url = database(&server, "");
    let node = node_on(&url, &folder);
    let (mut sender, text) = (RecordingSender::of(&node, &node.person("ada").await).await, noise(LONG));
    for _ in 0..20 {
        assert!(sender.sends(&text));
    }
    let ballast = ballast(&mount.path);
    server.sql("SELECT pg_switch_wal()");
    sender.sends_until_refused(&text, 3, 10_000);
    wait_until_unready(&node, "the database cannot be reached: start it, or check the network to it").await;
    let output = fs::read_to_string(server.place().join("data/server.log")).expect("the server's log");
    assert!(output.contains("No space left on device"), "{output}");
    fs::remove_file(ballast).expect("our own file");
    server.start_again();
    assert_recovers(node, &url, sender, &text).await;
}

/// A file size limit simulates a full disk without root.
#[tokio::test]
async fn heavy_node_recovers_from_database_file_size_limit() {
    // More than a segment of the journal, 16 MiB, and not at the end of a page, so that half a page is written.
    const FILE_BYTES_MAX: usize = 17 * 1024 * 1024 + 4_096;
    let (server, folder) = (Server::start(), TempDir::new().expect("a temporary folder"));
    let url = database(&server, "");
    let node = node_on(&url, &folder);
    let (mut sender, text) = (RecordingSender::of(&node, &node.person("ada").await).await, noise(LONG));
    for _ in 0..20 {
        assert!(sender.sends(&text));
    }
    let limit = |bytes: &str| {
        server.limit_files(bytes);
        server.sql(TERMINATE_SESSIONS);
    };
    limit(&FILE_BYTES_MAX.to_string());
    sender.sends_until_refused(&text, 3, FILE_BYTES_MAX / LONG + 100);
    wait_until_unready(&node, "free up space").await;
    limit("unlimited");
    assert_recovers(node, &url, sender, &text).await;
}

#[tokio::test]
async fn heavy_commands_fail_promptly_when_database_is_down() {
    let (server, folder) = (Server::start(), TempDir::new().expect("a temporary folder"));
    let node = node_on(&database(&server, ""), &folder);
    let _lab = node.person("ada").await.rest.create_community("Lab", true).await.expect("allowed for any user");
    server.crash();
    let data = node.folder().display().to_string();
    let begun = Instant::now();
    let top = Command::new(program()).args(["top", "--once", "--data-dir", &data]).output().expect("it starts");
    assert!(top.status.success() && String::from_utf8_lossy(&top.stdout).contains("Hot rooms"), "{top:?}");
    assert!(begun.elapsed() < Duration::from_secs(9), "figures do not wait for names: {:?}", begun.elapsed());
    for line in [&["user", "create", "eve"][..], &["user", "list"], &["token", "ada"], &["backup", "create"]] {
        let begun = Instant::now();
        let done = Command::new(program()).args(line).args(["--data-dir", &data]).output().expect("it starts");
        let (took, output) = (begun.elapsed(), String::from_utf8_lossy(&done.stderr).into_owned());
        assert!(done.status.code() == Some(1) && output.contains("`hubbub doctor` says why"), "{line:?}: {output}");
        assert!(took < Duration::from_secs(9), "{line:?} took {took:?}: {output}");
    }
    // An outage of minutes does not fill the log.
    let log = node.log();
    assert!(log.matches("could not read the logs for the search").count() <= 1, "{log}");
}
