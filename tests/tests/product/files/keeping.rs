//! Files in backups, archives and searches, and on the command line.

use std::fs;

use hubbub_tests::{
    Node,
    file_servers::{Bucket, files_below},
    free_port,
};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::{PICTURE, Sender};
use crate::backup::{hubbub, json, refused, text};

#[tokio::test(flavor = "multi_thread")]
async fn backup_includes_local_files_and_lists_bucket_files() {
    let bucket = Bucket::start();
    for (settings, counted_as) in [(String::new(), "included"), (bucket.settings(), "found")] {
        let (node, folder) = (Node::configured(&settings), TempDir::new().expect("a temporary folder"));
        let mut ada = Sender::at(&node).await;
        let (picture, notes) = (ada.send("owl.gif", PICTURE).await, ada.send("notes", b"notes").await);
        let (config, data) = (node.folder().with_file_name("hubbub.toml"), folder.path().join("data"));
        let made = json(node.folder(), &["backup", "create", text(folder.path()), "--json"]);
        let with = |command| {
            ["backup", command, made["file"].as_str().expect("a path"), "--config", text(&config), "--json"]
        };
        for command in ["verify", "restore"] {
            assert_eq!(json(&data, &with(command))["files"][counted_as], 2, "{command}");
        }
        let restored = Node::over(&data, free_port(), &["--config", text(&config)]);
        (ada.person, ada.url) = (restored.signs_in("ada").await, restored.url());
        assert_eq!([ada.bytes(&picture).await, ada.bytes(&notes).await], [PICTURE, b"notes"]);
        assert_eq!(&ada.bytes(&format!("{picture}/medium")).await[8..12], b"WEBP");
        if counted_as == "found" {
            let stored = files_below(&bucket.objects())
                .into_iter()
                .find(|path| fs::read(path).is_ok_and(|bytes| bytes == b"notes"));
            fs::write(stored.expect("the notes"), "NOTES").expect("a writable folder");
            assert!(refused(&data, &with("verify")).1.contains("1 uploaded files are missing or damaged"));
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_incomplete_backup_fails_and_keeps_older_backups() {
    let bucket = Bucket::start();
    for settings in [String::new(), bucket.settings()] {
        let backups = TempDir::new().expect("a temporary folder");
        let schedule = format!("\n[backup]\nfolder = \"{}\"\nkeep = 1\n", text(backups.path()));
        let node = Node::configured(&format!("{settings}{schedule}"));
        let ada = Sender::at(&node).await;
        for (name, bytes) in [("owl.gif", PICTURE), ("notes", b"notes")] {
            let id = ada.send(name, bytes).await;
            ada.until(&format!("/v1/files/{id}/info"), |file| file["state"] == "ready").await;
        }
        let complete = json(node.folder(), &["backup", "create", "--json"]);
        assert_eq!(complete[if settings.is_empty() { "files_included" } else { "files_listed" }], 2);
        let doctor = || String::from_utf8_lossy(&hubbub(node.folder(), &["doctor"]).stdout).into_owned();
        assert!(doctor().contains("a sample of 2 can be read"), "{}", doctor());

        let stored = files_below(&if settings.is_empty() { node.folder().join("files") } else { bucket.objects() });
        let notes = stored.into_iter().find(|path| fs::read(path).is_ok_and(|bytes| bytes == b"notes"));
        match notes.expect("the notes") {
            notes if settings.is_empty() => fs::remove_file(notes).expect("a writable folder"),
            notes => bucket.remove(&notes),
        }
        let lost = json(node.folder(), &["file", "list", "--missing", "--json"]);
        assert_eq!((&lost[0]["name"], &lost[1]), (&json!("notes"), &Value::Null));
        for _ in 0..2 {
            assert!(refused(node.folder(), &["backup", "create"]).1.contains("1 uploaded files are missing"));
        }
        assert!(fs::exists(complete["file"].as_str().expect("a path")).expect("a writable folder"));
        assert_eq!(files_below(backups.path()).len(), 2, "the complete one, and the newest incomplete one");
        let output = doctor();
        assert!(
            output.contains("1 of 2 sampled files are missing") && output.contains("is incomplete"),
            "{output}"
        );

        json(node.folder(), &["file", "remove", lost[0]["id"].as_str().expect("an id"), "--json"]);
        json(node.folder(), &["backup", "create", "--json"]);
        assert_eq!(files_below(backups.path()).len(), 1);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn archive_imports_files_once() {
    let (old, new) = (Node::fresh(&[]), Node::fresh(&[]));
    let ada = Sender::at(&old).await;
    let large: Vec<u8> = (0..3_000_000).map(|at: u32| at.to_le_bytes()[1]).collect();
    for (name, bytes) in [("owl.gif", PICTURE), ("large", &large), ("same.gif", PICTURE)] {
        ada.send(name, bytes).await;
    }
    let export = |node: &Node| hubbub(node.folder(), &["export", "jsonl", "--community", "Lab"]).stdout;
    let (archive, exported) = (new.folder().join("archive.jsonl"), export(&old));
    fs::write(&archive, &exported).expect("a writable folder");
    for _ in 0..2 {
        json(new.folder(), &["import", "jsonl", text(&archive), "--community", "Lab", "--direct", "--json"]);
    }
    assert_eq!(json(new.folder(), &["file", "list", "--json"]).as_array().map(Vec::len), Some(3));
    assert!(export(&new) == exported);
    for _ in 0..2 {
        let done = hubbub(old.folder(), &["import", "jsonl", text(&archive), "--community", "Replayed"]);
        assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    }
    let copies = json(old.folder(), &["file", "list", "--json"]);
    assert_eq!(
        [&copies[3]["name"], &copies[4]["size"], &copies[5]["description"], &copies[6]],
        [&json!("owl.gif"), &json!(large.len()), &json!("about it"), &Value::Null]
    );
    assert_eq!(json(old.folder(), &["file", "remove-unused", "--older-than", "0", "--json"])["files"], 0);
    assert!(
        files_below(&new.folder().join("files"))
            .iter()
            .any(|path| fs::read(path).is_ok_and(|bytes| bytes == large))
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn files_sent_by_cli_are_searchable() {
    let node = Node::fresh(&[]);
    let ada = Sender::at(&node).await;
    let (picture, token) = (node.folder().join("Barn_owl.gif"), &ada.person.signed.access_token);
    let send = ["chat", "send", "general", "--url", &ada.url, "--token", token, "--json", "--file", text(&picture)];
    assert!(refused(node.folder(), &send).1.contains("Barn_owl.gif"));
    fs::write(&picture, PICTURE).expect("a writable folder");
    json(node.folder(), &[&send[..], &["--description", "At dusk"]].concat());
    ada.send("budget.txt", b"figures").await;

    let finds = async |query: &str, seqs: Value| {
        let found = |answer: &Value| {
            answer["items"].as_array().expect("hits").iter().map(|hit| hit["seq"].clone()).collect::<Value>()
        };
        ada.until(&format!("/v1/search?sort=newest&q={query}"), |answer| found(answer) == seqs).await;
    };
    finds("has:file", json!([2, 1])).await;
    for (query, seqs) in [
        ("has:image", json!([1])),
        ("owl", json!([1])),
        ("dusk", json!([1])),
        ("budget", json!([2])),
        ("has:video", json!([])),
    ] {
        finds(query, seqs).await;
    }
    let listed = json(node.folder(), &["file", "list", "--json"]);
    json(node.folder(), &["file", "remove", listed[1]["id"].as_str().expect("an id"), "--json"]);
    finds("budget", json!([])).await;
    finds("look", json!([2])).await;
}
