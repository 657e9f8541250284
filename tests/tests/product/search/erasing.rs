//! Index files keep no deleted messages, and indexing threads have the lowest priority.

use std::{fs, path::Path};

use hubbub_tests::Node;
use serde_json::Value;

use super::texts;

/// How many messages the files of the index hold, those that are marked as deleted included.
fn messages_on_disk(node: &Node) -> u64 {
    let of_index = |index: &Path| -> u64 {
        let meta = fs::read(index.join("meta.json")).expect("an index");
        let meta: Value = serde_json::from_slice(&meta).expect("JSON");
        let segments = meta["segments"].as_array().expect("segments");
        let files = fs::read_dir(index).expect("an index").flatten();
        let dictionaries = files.filter(|file| file.path().extension().is_some_and(|end| end == "term"));
        assert_eq!(dictionaries.count(), segments.len(), "no file is left of an earlier segment");
        segments.iter().map(|segment| segment["max_doc"].as_u64().expect("a number")).sum()
    };
    fs::read_dir(node.folder().join("search")).expect("a folder").flatten().map(|it| of_index(&it.path())).sum()
}

#[tokio::test(flavor = "multi_thread")]
async fn clean_stop_purges_deleted_messages_from_index() {
    let mut node = Node::fresh(&[]);
    let ada = node.person("ada").await;
    let lab = ada.rest.create_community("Lab", false).await.expect("allowed for any user").id;
    let club = ada.rest.create_community("Club", false).await.expect("allowed for any user").id;
    let general = ada.rest.rooms(lab).await.expect("visible to the owner")[0].id;
    let attic = ada.rest.create_room(lab, "attic", false).await.expect("allowed for the owner").id;
    let bar = ada.rest.rooms(club).await.expect("visible to the owner")[0].id;
    let (client, _updates) = ada.connects().await;
    for room in [general, general, general, general, attic, bar] {
        client.send(room, "swordfish", None).await.expect("allowed for a member");
    }
    assert_eq!(texts(&ada, "swordfish").await.len(), 6);
    assert_eq!(node.stop(), Some(0));
    assert_eq!(messages_on_disk(&node), 6);

    let mut node = node.kill_and_restart(&[]);
    let ada = node.signs_in("ada").await;
    assert_eq!(texts(&ada, "swordfish").await.len(), 6);
    for path in [format!("rooms/{general}/messages/1"), format!("rooms/{attic}"), format!("communities/{club}")] {
        ada.rest.delete(&format!("/v1/{path}")).await.expect("allowed for the owner");
    }
    assert_eq!(node.stop(), Some(0));
    assert_eq!(messages_on_disk(&node), 3);
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn index_threads_have_lowest_priority() {
    let node = Node::fresh(&[]);
    let ada = node.person("ada").await;
    let lab = ada.rest.create_community("Lab", false).await.expect("allowed for any user").id;
    let (client, _updates) = ada.connects().await;
    client
        .send(ada.rest.rooms(lab).await.expect("visible to the owner")[0].id, "tide", None)
        .await
        .expect("allowed for a member");
    assert_eq!(texts(&ada, "tide").await.len(), 1);
    // The nice value is the 17th field behind the name.
    let nice_of = |needle: &str| -> Option<String> {
        let threads = fs::read_dir(format!("/proc/{}/task", node.pid())).expect("it runs").flatten();
        let mut stats = threads.filter_map(|thread| fs::read_to_string(thread.path().join("stat")).ok());
        let stat = stats.find(|stat| stat.contains(needle))?;
        stat.rsplit_once(") ")?.1.split(' ').nth(16).map(str::to_owned)
    };
    let begun = std::time::Instant::now();
    while nice_of("(merge_thread").is_none() {
        assert!(begun.elapsed().as_secs() < 60, "nothing was committed");
        tokio::time::sleep(std::time::Duration::from_millis(50)).await;
    }
    for thread in ["(merge_thread", "(search-write", "(search-analyse"] {
        assert_eq!(nice_of(thread).as_deref(), Some("19"), "{thread}");
    }
}
