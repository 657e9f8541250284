//! A node that changes its store, or becomes a cluster: no step leaves it on the wrong data unnoticed.

use std::{
    fs,
    path::Path,
    process::Command,
    time::{Duration, Instant},
};

use hubbub_tests::{
    Node, free_port,
    postgres::{fresh_database, sql},
    program,
};
use serde_json::Value;
use tempfile::TempDir;

use super::node_on;
use crate::formation::Place;

const SERVE: [&str; 5] = ["serve", "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0"];

/// Runs a command over `data` and the store at `url`; it must end with `code`. Returns all that it printed.
fn run(code: i32, data: &Path, url: &str, arguments: &[&str]) -> String {
    // `timeout` ends a node that serves where it should have refused.
    let mut command = Command::new("timeout");
    command.arg("60").arg(program()).args(arguments).arg("--data-dir").arg(data).env("HUBBUB__STORE__URL", url);
    let done = command.output().expect("the program starts");
    let output = format!("{}{}", String::from_utf8_lossy(&done.stdout), String::from_utf8_lossy(&done.stderr));
    assert_eq!(done.status.code(), Some(code), "{arguments:?}: {output}");
    output
}

/// A data directory with the account `ada`, moved to a database.
fn moved() -> (TempDir, String) {
    let (folder, url) = (TempDir::new().expect("a temporary folder"), fresh_database());
    run(0, folder.path(), "sqlite", &["user", "create", "ada"]);
    run(0, folder.path(), &url, &["store", "migrate", "--from", "sqlite"]);
    (folder, url)
}

fn assert_names_without_password(output: &str, url: &str) {
    let (account, place) = url.split_once('@').expect("a user");
    let password = account.rsplit(':').next().expect("a password");
    assert!(output.contains(place) && !output.contains(password), "{output}");
}

#[test]
fn migrated_store_names_its_destination() {
    let (folder, url) = moved();
    let data = folder.path();
    let commands: [(i32, &[&str]); 8] = [
        (6, &["user", "list"]),
        (6, &SERVE),
        (6, &["user", "create", "bob"]),
        (6, &["export", "jsonl", "--community", "Lab"]),
        (6, &["backup", "create"]),
        (6, &["store", "upgrade"]),
        (4, &["init"]),
        (8, &["doctor"]),
    ];
    for (code, command) in commands {
        assert_names_without_password(&run(code, data, "sqlite", command), &url);
    }
    // The store file and the data directory each record the move.
    let elsewhere = TempDir::new().expect("a temporary folder");
    fs::rename(data.join("hubbub.sqlite"), elsewhere.path().join("hubbub.sqlite")).expect("a writable folder");
    for data in [elsewhere.path(), data] {
        assert_names_without_password(&run(6, data, "sqlite", &SERVE), &url);
    }
    assert!(run(0, data, &url, &["user", "list"]).contains("ada"));
}

#[test]
fn heavy_reusing_sqlite_retires_the_database() {
    let (folder, url) = moved();
    let data = folder.path();
    run(0, data, &url, &["user", "create", "bob"]);
    run(0, data, "sqlite", &["store", "reuse"]);
    let listed = run(0, data, "sqlite", &["user", "list"]);
    assert!(listed.contains("ada") && !listed.contains("bob"), "{listed}");
    assert_names_without_password(&run(6, data, &url, &SERVE), &url);
    run(8, data, &url, &["doctor"]);

    // The other way back, which keeps what was written to the database.
    run(0, data, &url, &["store", "reuse"]);
    assert_eq!(sql(&url, "SELECT count(*) FROM secret WHERE name = 'restored-at'"), "1", "clients are told");
    let backups = data.join("way-back");
    run(0, data, &url, &["backup", "create", &backups.display().to_string()]);
    let backup = fs::read_dir(backups).expect("a folder").next().expect("a backup").expect("an entry").path();
    fs::remove_file(data.join("hubbub.sqlite")).expect("a writable folder");
    run(0, data, "sqlite", &["backup", "restore", &backup.display().to_string()]);
    assert!(run(0, data, "sqlite", &["user", "list"]).contains("bob"));
    run(6, data, &url, &["user", "list"]);
}

/// Regression test: the node served an empty installation, after which it could neither migrate nor go back.
#[tokio::test(flavor = "multi_thread")]
async fn used_node_refuses_empty_database_until_migrated() {
    let (folder, url) = (TempDir::new().expect("a temporary folder"), fresh_database());
    let place = Place::new(folder.path(), &url);
    let data = place.folder.as_path();
    run(0, data, "sqlite", &["user", "create", "ada"]);
    let commands: [(i32, &[&str]); 4] =
        [(6, &["user", "create", "bob"]), (6, &SERVE), (6, &["init"]), (8, &["doctor"])];
    for (code, command) in commands {
        let output = run(code, data, &url, command);
        assert!(output.contains("store migrate --from sqlite"), "{output}");
        assert_names_without_password(&output, &url);
    }
    let mut with_secret = place.start();
    assert_eq!(with_secret.ended().await, Some(6));
    with_secret.log_with(&["store migrate --from sqlite"]).await;

    assert!(run(0, data, "sqlite", &["user", "list"]).contains("ada"));
    run(0, data, &url, &["store", "migrate", "--from", "sqlite"]);
    assert!(run(0, data, &url, &["user", "list"]).contains("ada"));
}

/// Regression test: after `store reuse`, the membership kept the node from starting.
#[test]
fn member_goes_back_to_embedded_store_and_returns() {
    let (folder, url) = moved();
    let data = folder.path();
    run(0, data, &url, &["init", "--advertise", &format!("127.0.0.1:{}", free_port())]);
    assert!(run(4, data, "sqlite", &SERVE).contains("hubbub store reuse"));
    run(0, data, "sqlite", &["store", "reuse"]);
    assert_eq!(Node::over(data, free_port(), &[]).stop(), Some(0));
    run(0, data, &url, &["store", "reuse"]);
    assert_eq!(node_on(&url, data).stop(), Some(0));
}

#[test]
fn change_to_used_database_without_migration_warns() {
    let (_other, url) = moved();
    let folder = TempDir::new().expect("a temporary folder");
    run(0, folder.path(), "sqlite", &["user", "create", "ada"]);
    let mut node = node_on(&url, folder.path());
    assert!(
        node.startup_log().iter().any(|line| line.contains("hubbub store migrate")),
        "{:#?}",
        node.startup_log()
    );
    assert_eq!(node.stop(), Some(0));
    assert_names_without_password(&run(6, folder.path(), "sqlite", &SERVE), &url);
}

#[tokio::test]
async fn heavy_init_is_refused_while_node_uses_database() {
    let (folder, url) = (TempDir::new().expect("a temporary folder"), fresh_database());
    let (service, shell) = (folder.path().join("service"), folder.path().join("shell"));
    let init = ["init", "--advertise", &format!("127.0.0.1:{}", free_port())];
    let mut node = node_on(&url, &service);
    assert!(run(6, &shell, &url, &init).contains("in use by a running node"));
    assert!(!shell.exists(), "a refused command leaves nothing behind");
    assert!(run(6, &service, &url, &init).contains("in use by process"));
    // As after a restart of the server, which an idle node has to notice by itself.
    let end_sessions = "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity \
                        WHERE datname = current_database() AND pid <> pg_backend_pid()";
    sql(&url, end_sessions);
    let begun = Instant::now();
    let sessions = "SELECT count(*) FROM pg_stat_activity \
                    WHERE datname = current_database() AND application_name LIKE 'hubbub readers %'";
    while sql(&url, sessions) == "0" {
        assert!(begun.elapsed() < Duration::from_secs(60), "the node does not connect again");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    run(6, &shell, &url, &init);

    // What `init` of an earlier release did beside a running node.
    sql(&url, "INSERT INTO secret VALUES ('cluster', '0123456789abcdef')");
    assert_eq!(node.ended().await, Some(6), "a node stops serving from a cluster's database");
    node.log_with(&["no member of it"]).await;
    assert!(run(8, &service, &url, &["doctor"]).contains("no member of it"));

    sql(&url, "DELETE FROM secret WHERE name = 'cluster'");
    run(0, &service, &url, &init);
}

#[test]
fn status_describes_standalone_node() {
    let node = Node::fresh(&[]);
    let output = run(0, node.folder(), "sqlite", &["status"]);
    assert!(output.contains("standalone node") && output.contains(&node.port().to_string()), "{output}");
    let status: Value =
        serde_json::from_str(&run(0, node.folder(), "sqlite", &["status", "--json"])).expect("JSON");
    assert!(status["cluster"].is_null() && status["store"] == "sqlite", "{status}");
}
