//! How commands select a node, room, community or user.

use std::{fs, process::Output};

use hubbub_tests::{Node, free_port};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{command, ended, printed};

fn text(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn config_for_other_node_is_followed_or_reported() {
    let folder = TempDir::new().expect("a temporary folder");
    let usual = Node::over(&folder.path().join("hubbub-data"), free_port(), &[]);
    let other = Node::fresh(&[]);
    let _ada = usual.person("ada").await;
    let bob = other.person("bob").await;
    let _sea: Value = bob.rest.post("/v1/communities", &json!({"name": "Sea"})).await.expect("a community");
    let run = |config: &str, line: &[&str]| {
        let mut command = command(&[&["--config", config], line].concat());
        command.current_dir(folder.path()).output().expect("the program starts")
    };
    let describe = |name: &str, port: u16| {
        let text = format!("[listen]\npublic = \"127.0.0.1:{port}\"\n");
        fs::write(folder.path().join(name), text).expect("a writable folder");
    };
    describe("other.toml", other.port());
    describe("nobody.toml", free_port());
    describe("usual.toml", usual.port());

    let rooms = run("other.toml", &["chat", "rooms", "--token", &bob.signed.access_token]);
    let (exit, output) = ended(&rooms);
    assert!(exit == Some(0) && text(&rooms).contains("Sea"), "{output}");
    assert!(output.contains(&other.url()), "the chosen node is reported: {output}");
    for line in [&["user", "list"][..], &["doctor"], &["search", "status"]] {
        let (exit, output) = ended(&run("other.toml", line));
        assert_eq!(exit, Some(0), "{line:?}: {output}");
        assert!(
            output.contains(&usual.url()) && output.contains(&other.url()),
            "{line:?} says which one: {output}"
        );
        for config in ["usual.toml", "nobody.toml"] {
            assert_eq!(ended(&run(config, line)), (Some(0), String::new()), "{line:?}: there is one node");
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn flag_overrides_variable_and_empty_variable_is_unset() {
    let (one, other) = (Node::fresh(&[]), Node::fresh(&[]));
    let (ada, _bob) = (one.person("ada").await, other.person("bob").await);
    let folder = TempDir::new().expect("a temporary folder");
    let token = folder.path().join("token");
    fs::write(&token, &ada.signed.access_token).expect("a writable folder");
    let (data, token) = (one.folder().display().to_string(), token.display().to_string());
    let run = |variables: &[(&str, &str)], line: &[&str]| {
        let mut command = command(line);
        command.envs(variables.iter().copied()).current_dir(folder.path()).output().expect("the program starts")
    };
    let elsewhere = [("HUBBUB_URL", other.url()), ("HUBBUB_TOKEN", "made.up.token".to_owned())];
    let elsewhere = elsewhere.each_ref().map(|(name, value)| (*name, value.as_str()));
    let listed = run(&elsewhere, &["user", "list", "--data-dir", &data]);
    assert!(text(&listed).contains("ada"), "the directory is named: {:?}", ended(&listed));
    let (exit, output) = ended(&run(&elsewhere, &["chat", "rooms", "--data-dir", &data, "--token-file", &token]));
    assert_eq!(exit, Some(0), "the file is named: {output}");

    let empty = ["HUBBUB_URL", "HUBBUB_CONFIG", "HUBBUB_CA", "HUBBUB_TOKEN"].map(|name| (name, ""));
    let listed = run(&[&empty[..], &[("HUBBUB_DATA_DIR", &data)]].concat(), &["user", "list"]);
    assert!(text(&listed).contains("ada"), "{:?}", ended(&listed));
    let (exit, output) = ended(&run(&[("HUBBUB_DATA_DIR", "")], &["user", "list"]));
    assert!(exit == Some(5) && output.contains("./hubbub-data"), "{output}");
    let checked = run(&[("HUBBUB_BACKUP_PASSPHRASE", "correct horse")], &["config", "check"]);
    assert_eq!(ended(&checked), (Some(0), String::new()), "it is no misspelt key");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn arguments_match_id_or_case_insensitive_name() {
    let node = Node::fresh(&[]);
    let ada = node.person("ada").await;
    let _bob = node.person("bob").await;
    let lab: Value = ada.rest.post("/v1/communities", &json!({"name": "Lab"})).await.expect("a community");
    let _sea: Value = ada.rest.post("/v1/communities", &json!({"name": "Sea Side"})).await.expect("another");
    let (data, lab) = (node.folder().display().to_string(), lab["id"].as_str().expect("an id").to_owned());
    let run = |line: &[&str]| printed(node.folder(), &[line, &["--data-dir", &data]].concat());
    for room in ["Lab/general", "#lab/general", "sea side/#General"] {
        assert!(run(&["room", "where", room]).contains("#general"), "{room}");
    }
    assert!(run(&["room", "where", "general", "--community", &lab]).contains("#general"));
    run(&["chat", "send", "Lab/#general", "hi", "--token", &ada.signed.access_token]);
    for community in ["Lab", "lab", &lab] {
        assert!(run(&["export", "jsonl", "--community", community]).contains("\"hi\""), "{community}");
        assert!(run(&["community", "hand-over", community, "--to", "@bob"]).contains("is now owned by bob"));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn wrong_url_reports_expected_form() {
    let node = Node::fresh(&[]);
    let ada = node.person("ada").await;
    let (port, token) = (node.port(), ada.signed.access_token.as_str());
    for url in [format!("http://127.0.0.1:{port}/v1"), format!("http://localhost:{port}/#/rooms")] {
        assert!(printed(node.folder(), &["chat", "rooms", "--url", &url, "--token", token]).contains("ROOM"));
    }
    let closed = format!("127.0.0.1:{}", free_port());
    for (url, exit, right) in [
        (format!("https://127.0.0.1:{port}"), 3, "write http://"),
        (node.admin().to_owned(), 1, "check --url"),
        (closed, 3, "8080 unless"),
    ] {
        for line in [&["chat", "rooms"][..], &["user", "list"]] {
            let output = command(&[line, &["--url", &url, "--token", token]].concat()).output();
            let (code, output_text) = ended(&output.expect("the program starts"));
            assert_eq!(code, Some(exit), "{line:?} at {url}: {output_text}");
            assert!(
                output_text.contains(right) && output_text.trim().lines().count() == 1,
                "{line:?} at {url}: {output_text}"
            );
        }
    }
}
