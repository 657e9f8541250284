//! How commands find their node and credentials, and report the choice.

use std::{
    fs::{self, Permissions},
    io::{BufRead, BufReader},
    net::TcpListener,
    os::unix::{
        fs::{MetadataExt, PermissionsExt, chown},
        process::CommandExt,
    },
    path::Path,
    process::Stdio,
    time::{Duration, Instant},
};

use hubbub_tests::{Node, PASSWORD, Person, free_port};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{command, ended, printed};

/// The uid of `nobody`.
const NOBODY: u32 = 65_534;

/// A person with a community and its room `general`, and a token of theirs that lasts.
async fn in_a_community(node: &Node, name: &str, community: &str) -> Person {
    let person = node.person(name).await;
    let _made: Value = person.rest.post("/v1/communities", &json!({"name": community})).await.expect("a community");
    person
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn chat_finds_node_by_data_directory_or_config() {
    let (one, other) = (Node::fresh(&[]), Node::fresh(&[]));
    let (ada, bob) = (in_a_community(&one, "ada", "Lab").await, in_a_community(&other, "bob", "Sea").await);
    let folder = TempDir::new().expect("a temporary folder");
    let rooms = |node: &Node, of: &Person| {
        let data = node.folder().display().to_string();
        printed(folder.path(), &["chat", "rooms", "--data-dir", &data, "--token", &of.signed.access_token])
    };
    assert!(rooms(&one, &ada).contains("Lab") && rooms(&other, &bob).contains("Sea"));

    let config = folder.path().join("hubbub.toml");
    fs::write(&config, format!("[listen]\npublic = \"127.0.0.1:{}\"\n", other.port())).expect("a writable folder");
    let mut chat = command(&["chat", "rooms", "--config", "hubbub.toml", "--token", &bob.signed.access_token]);
    let output = chat.current_dir(folder.path()).output().expect("the program starts");
    let (exit, output_text) = ended(&output);
    assert_eq!(exit, Some(0), "{output_text}");
    assert!(output_text.contains(&other.url()), "the chosen node is reported: {output_text}");
    assert!(String::from_utf8_lossy(&output.stdout).contains("Sea"));

    let plain = format!("localhost:{}/", one.port());
    for url in [plain.as_str(), &format!("127.0.0.1:{}", one.port())] {
        let printed_text =
            printed(folder.path(), &["chat", "rooms", "--url", url, "--token", &ada.signed.access_token]);
        assert!(printed_text.contains("Lab"), "{url}: {printed_text}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn long_data_directory_path_works() {
    let folder = TempDir::new().expect("a temporary folder");
    let deep = folder.path().join("a".repeat(60)).join("b".repeat(60)).join("c".repeat(60));
    let mut node = Node::over(&deep, free_port(), &[]);
    let data = deep.display().to_string();
    printed(folder.path(), &["user", "create", "ada", "--data-dir", &data]);
    assert!(printed(folder.path(), &["user", "list", "--data-dir", &data]).contains("ada"));
    assert_eq!(node.stop(), Some(0));
    assert!(!deep.join("admin.sock").exists());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn token_lifetime_and_expiry_are_reported() {
    let node = Node::fresh(&[]);
    let ada = in_a_community(&node, "ada", "Lab").await;
    let data = node.folder().display().to_string();
    let token = |more: &[&str]| {
        let output = command(&[&["token", "ada", "--data-dir", &data], more].concat()).output().expect("it starts");
        let (exit, output_text) = ended(&output);
        assert_eq!(exit, Some(0), "{output_text}");
        (String::from_utf8(output.stdout).expect("a token").trim().to_owned(), output_text)
    };
    let (_usual, output_text) = token(&[]);
    assert!(output_text.contains("valid for 15min") && output_text.contains("--ttl"), "{output_text}");
    let (short, output_text) = token(&["--ttl", "1s"]);
    assert!(output_text.contains("valid for 1s"), "{output_text}");
    let (long, output_text) = token(&["--ttl", "90 days"]);
    assert!(output_text.contains("valid for 90 days"), "{output_text}");
    let rest = ada.rest.with_token(&short);
    while rest.get::<Value>("/v1/users/@me").await.is_ok() {
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    let communities: Value =
        ada.rest.with_token(&long).get("/v1/communities").await.expect("the other token lasts");
    let rooms = format!("/v1/communities/{}/rooms", communities["items"][0]["id"].as_str().expect("an id"));
    let rooms: Value = ada.rest.with_token(&long).get(&rooms).await.expect("its rooms");
    let general = rooms["items"][0]["id"].as_str().expect("an id");
    // With a room id, the first request is the WebSocket upgrade.
    for talk in [&["chat", "rooms"][..], &["chat", "live", general], &["chat", "send", general, "late"]] {
        let all = [talk, &["--data-dir", &data, "--token", &short]].concat();
        let (exit, output_text) = ended(&command(&all).stdin(Stdio::piped()).output().expect("the program starts"));
        assert_eq!(exit, Some(4), "{talk:?}: {output_text}");
        assert!(
            output_text.contains("token has expired") && output_text.contains("hubbub token NAME"),
            "{talk:?}: {output_text}"
        );
    }
    printed(node.folder(), &["chat", "send", general, "in time", "--data-dir", &data, "--token", &long]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rooms_and_users_resolve_by_name() {
    let node = Node::fresh(&[]);
    let ada = in_a_community(&node, "ada", "Lab").await;
    let data = node.folder().display().to_string();
    let reach = ["--data-dir", data.as_str(), "--token", ada.signed.access_token.as_str()];
    let chat = |rest: &[&str]| command(&[&["chat"], rest, &reach].concat()).output().expect("the program starts");
    for room in ["general", "#general", "Lab/general", "#General"] {
        let (exit, output) = ended(&chat(&["send", room, "hi"]));
        assert_eq!(exit, Some(0), "{room}: {output}");
    }
    let shown = String::from_utf8(chat(&["messages", "general", "--limit", "1"]).stdout).expect("text");
    assert!(shown.trim().ends_with(" ada: hi"), "{shown}");
    let _made: Value = ada.rest.post("/v1/communities", &json!({"name": "Sea"})).await.expect("a community");
    let (exit, output) = ended(&chat(&["send", "general", "hi"]));
    assert_eq!(exit, Some(2));
    assert!(output.contains("`Lab/general`") && output.contains("`Sea/general`"), "{output}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn windows_text_files_are_accepted() {
    let node = Node::fresh(&[]);
    let folder = TempDir::new().expect("a temporary folder");
    let wide =
        |text: &str| -> Vec<u8> { format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect() };
    let marked = |text: &str| format!("\u{feff}{text}").into_bytes();
    let data = node.folder().display().to_string();
    for (name, file) in [("ann", marked(&format!("{PASSWORD}\r\n"))), ("ben", wide(&format!("{PASSWORD}\r\n\r\n")))]
    {
        fs::write(folder.path().join("password"), file).expect("a writable folder");
        printed(folder.path(), &["user", "create", name, "--password-file", "password", "--data-dir", &data]);
        node.signs_in(name).await;
        let token = printed(folder.path(), &["token", name, "--data-dir", &data]);
        fs::write(folder.path().join("token"), wide(&token)).expect("a writable folder");
        printed(folder.path(), &["chat", "rooms", "--token-file", "token", "--data-dir", &data]);
    }
    for file in [marked("[edge]\r\nheartbeat = \"5s\"\r\n"), wide("[edge]\r\nheartbeat = \"5s\"\r\n")] {
        fs::write(folder.path().join("hubbub.toml"), file).expect("a writable folder");
        let shown = printed(folder.path(), &["config", "show", "--config", "hubbub.toml"]);
        assert!(shown.contains("\"5s\""), "{shown}");
    }
}

/// As with `/var/lib/hubbub`, whose user is the service's.
#[test]
fn foreign_data_directory_is_reported_and_root_backup_is_chowned() {
    let folder = TempDir::new().expect("a temporary folder");
    let data = folder.path().join("data");
    let place = data.display().to_string();
    printed(folder.path(), &["user", "create", "ada", "--data-dir", &place]);
    let is_root = fs::metadata("/proc/self").expect("a process").uid() == 0;
    let mut list = command(&["user", "list", "--data-dir", &place]);
    list.current_dir("/");
    if is_root {
        list.uid(NOBODY);
    } else {
        fs::set_permissions(&data, Permissions::from_mode(0o000)).expect("our own");
    }
    let (exit, output) = ended(&list.output().expect("the program starts"));
    fs::set_permissions(&data, Permissions::from_mode(0o700)).expect("our own");
    assert!(exit == Some(4) && output.contains("as the user that the node runs as"), "{output}");

    if is_root {
        chown(&data, Some(NOBODY), Some(NOBODY)).expect("allowed for root");
    }
    let made = printed(folder.path(), &["backup", "create", "--data-dir", &place]);
    let file = made.split(": ").next().expect("its name").to_owned();
    let user = |path: &Path| fs::metadata(path).expect("the file exists").uid();
    assert_eq!([user(&data.join("backups")), user(Path::new(&file))], [user(&data); 2]);
}

#[test]
fn folder_given_as_file_is_reported() {
    let node = Node::fresh(&[]);
    let folder = TempDir::new().expect("a temporary folder");
    let (data, place) = (node.folder().display().to_string(), folder.path().display().to_string());
    for line in [
        &["import", "jsonl", &place, "--community", "Lab", "--direct"][..],
        &["import", "jsonl", &place, "--community", "Lab"],
        &["user", "create", "eve", "--password-file", &place],
        &["chat", "rooms", "--token-file", &place],
        &["backup", "create", "--passphrase-file", &place],
    ] {
        let (exit, output) = ended(&command(&[line, &["--data-dir", &data]].concat()).output().expect("it starts"));
        assert_eq!(exit, Some(1), "{line:?}: {output}");
        assert!(output.contains(&format!("{place} is a folder: name a file in it")), "{line:?}: {output}");
    }
    assert!(
        !printed(folder.path(), &["community", "list", "--data-dir", &data]).contains("Lab"),
        "nothing was begun"
    );
}

/// Regression: with standard error closed, each log line ended the task that wrote it.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn node_survives_closed_log_pipe() {
    let folder = TempDir::new().expect("a temporary folder");
    let port = free_port();
    let listen = format!("127.0.0.1:{port}");
    let mut serve = command(&["serve", "--listen", &listen, "--admin-listen", "127.0.0.1:0"]);
    let mut node = serve.current_dir(folder.path()).stderr(Stdio::piped()).spawn().expect("the program starts");
    let mut log = BufReader::new(node.stderr.take().expect("standard error is piped"));
    let mut line = String::new();
    while !line.starts_with("listening on") {
        line.clear();
        assert!(log.read_line(&mut line).expect("text") > 0, "it listens");
    }
    drop(log);
    for level in ["debug", "info"] {
        assert_eq!(printed(folder.path(), &["log-level", level]).trim(), level);
        printed(folder.path(), &["user", "create", level]);
    }
    let signalled = std::process::Command::new("kill").args(["-TERM", &node.id().to_string()]).status();
    assert!(signalled.expect("kill runs").success(), "it runs");
    assert_eq!(node.wait().expect("wait for the child").code(), Some(0));
}

/// A firewall, or a server whose process is stopped.
#[test]
fn unresponsive_database_is_reported_promptly() {
    let silent = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let store = format!("postgres://ada@{}/chat", silent.local_addr().expect("it listens"));
    let folder = TempDir::new().expect("a temporary folder");
    let begun = Instant::now();
    let output = command(&["user", "list"]).env("HUBBUB__STORE__URL", &store).current_dir(folder.path()).output();
    let (took, (exit, printed)) = (begun.elapsed(), ended(&output.expect("the program starts")));
    assert!(exit == Some(1) && printed.contains("cannot reach"), "{printed}");
    assert!(took < Duration::from_secs(9), "{took:?}");
}
