//! Search over REST, the socket and the command line, and after the index is lost.

mod erasing;

use std::{fs, process::Command, time::Duration};

use hubbub_protocol::rest::SearchQuestion;
use hubbub_tests::{Node, Person, program};
use serde_json::Value;

fn typed(q: &str) -> SearchQuestion {
    SearchQuestion { q: Some(q.to_owned()), ..SearchQuestion::default() }
}

/// Runs a command at the node's data directory; gives what it printed.
fn command(node: &Node, person: &Person, arguments: &[&str]) -> String {
    let done = Command::new(program())
        .args(arguments)
        .args(["--data-dir", &node.folder().display().to_string()])
        .env("HUBBUB_TOKEN", &person.signed.access_token)
        .output()
        .expect("the program starts");
    assert!(done.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&done.stderr));
    String::from_utf8(done.stdout).expect("it prints text")
}

/// Repeats a search until its result is complete.
async fn texts(person: &Person, q: &str) -> Vec<String> {
    loop {
        match person.rest.search(&typed(q)).await {
            Ok(answer) if answer.complete => return answer.items.into_iter().map(|hit| hit.text).collect(),
            Ok(_) | Err(_) => tokio::time::sleep(Duration::from_millis(20)).await,
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn search_works_on_all_interfaces_and_after_index_loss() {
    let mut node = Node::fresh(&[]);
    let ada = node.person("ada").await;
    let community = ada.rest.create_community("Lab", false).await.expect("allowed for any user");
    let room = ada.rest.rooms(community.id).await.expect("visible to the owner")[0].id;
    let (client, _updates) = ada.connects().await;
    client.send(room, "the lighthouse keeper", None).await.expect("allowed for a member");
    assert_eq!(texts(&ada, "lighthouses").await, ["the lighthouse keeper"]);
    let answer = client.search(typed("keeper from:me")).await.expect("a search");
    assert_eq!(answer.items.len(), 1, "{answer:?}");
    let printed = command(&node, &ada, &["chat", "search", "keeper", "in:#general"]);
    assert!(
        printed.starts_with("Lab/general 1 ") && printed.ends_with(" ada: the lighthouse keeper\n"),
        "{printed}"
    );
    let status: Value = serde_json::from_str(&command(&node, &ada, &["search", "status", "--json"])).expect("JSON");
    assert_eq!((&status["state"], &status["documents"]), (&"following".into(), &1.into()), "{status}");
    command(&node, &ada, &["search", "rebuild"]);
    assert_eq!(texts(&ada, "lighthouses").await, ["the lighthouse keeper"]);

    assert_eq!(node.stop(), Some(0));
    let index = node.folder().join("search");
    assert!(index.is_dir());
    fs::remove_dir_all(&index).expect("it may be deleted");
    let node = node.kill_and_restart(&[]);
    let ada = node.signs_in("ada").await;
    assert_eq!(texts(&ada, "lighthouses").await, ["the lighthouse keeper"]);
}
