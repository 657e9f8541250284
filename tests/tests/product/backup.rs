//! Creating, verifying and restoring backups, including with connected clients.

use std::{
    collections::BTreeMap,
    fs,
    io::Write,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    process::{Command, Output, Stdio},
    time::{Duration, Instant},
};

use bytes::Bytes;
use flate2::{Compression, write::GzEncoder};
use hubbub_client::{Update, Updates};
use hubbub_protocol::{
    ids::{MessageKey, RoomId, Seq},
    op::Mode,
};
use hubbub_tests::{Node, Person, free_port, mount::Mount, program};
use serde_json::Value;
use tempfile::TempDir;
use uuid::Uuid;

const TIMEOUT: Duration = Duration::from_secs(30);

pub(crate) fn hubbub(data_dir: &Path, arguments: &[&str]) -> Output {
    let done = Command::new(program()).arg("--data-dir").arg(data_dir).args(arguments).output();
    done.expect("the program starts")
}

/// What a command that must succeed prints as JSON.
pub(crate) fn json(data_dir: &Path, arguments: &[&str]) -> Value {
    let done = hubbub(data_dir, arguments);
    assert!(done.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&done.stderr));
    serde_json::from_slice(&done.stdout).expect("JSON")
}

/// The exit code and standard error of a command that must fail.
pub(crate) fn refused(data_dir: &Path, arguments: &[&str]) -> (i32, String) {
    let done = hubbub(data_dir, arguments);
    let stderr = String::from_utf8_lossy(&done.stderr).into_owned();
    assert!(!done.status.success(), "{arguments:?} unexpectedly succeeded: {stderr}");
    (done.status.code().expect("it ended by itself"), stderr)
}

pub(crate) fn text(path: &Path) -> &str {
    path.to_str().expect("a UTF-8 path")
}

/// All events of a room, by seq.
async fn log(person: &Person, room: RoomId) -> BTreeMap<Seq, Bytes> {
    let (mut log, mut after) = (BTreeMap::new(), Seq(0));
    loop {
        let (pushes, next) = person.rest.events(room, after, 100).await.expect("allowed for a member");
        for push in pushes {
            after = after.next();
            log.insert(after, push);
        }
        if next.is_none() {
            return log;
        }
    }
}

/// Reads updates until `predicate` matches one. Records events in `seen`, and fails on a duplicate.
async fn until<T>(
    updates: &mut Updates,
    seen: &mut BTreeMap<Seq, Bytes>,
    predicate: impl Fn(&Update, &BTreeMap<Seq, Bytes>) -> Option<T>,
) -> T {
    let reading = async {
        loop {
            let update = updates.next().await.expect("the client is running");
            if let Update::Event(event, bytes) = &update {
                assert!(seen.insert(event.seq, bytes.clone()).is_none(), "{} came twice", event.seq);
            }
            if let Some(found) = predicate(&update, seen) {
                return found;
            }
        }
    };
    tokio::time::timeout(TIMEOUT, reading).await.expect("an update before the timeout")
}

#[tokio::test(flavor = "multi_thread")]
async fn clients_rewind_to_restored_backup_without_duplicates() {
    let folder = TempDir::new().expect("a temporary folder");
    let at = |name: &str| folder.path().join(name);
    let mut node = Node::over(&at("first"), free_port(), &[]);
    let ada = node.person("ada").await;
    let community = ada.rest.create_community("c", true).await.expect("allowed for any user");
    let room = ada.rest.rooms(community.id).await.expect("visible to the owner")[0].id;
    let (client, mut updates) = ada.connects().await;
    client.subscribe(room, Some(Seq(0)), Mode::Live).await.expect("allowed for a member");
    let mut seen = BTreeMap::new();
    let sending = tokio::spawn({
        let client = client.clone();
        async move {
            for number in 0..200 {
                client
                    .send(room, &format!("during {number}"), None)
                    .await
                    .expect("sends succeed during the backup");
            }
        }
    });
    until(&mut updates, &mut seen, |_, seen| (seen.len() > 20).then_some(())).await;
    let (data, backups) = (at("first"), at("backups"));
    let made = tokio::task::spawn_blocking(move || json(&data, &["backup", "create", text(&backups), "--json"]));
    let made = made.await.expect("no panic");
    sending.await.expect("no panic");
    client.send(room, "after the cut", None).await.expect("allowed for a member");
    let last = client.send(room, "the last", None).await.expect("allowed for a member");
    until(&mut updates, &mut seen, |_, seen| seen.contains_key(&last.seq).then_some(())).await;
    node.kill();
    let file = made["file"].as_str().expect("a file").to_owned();
    assert_eq!(fs::metadata(&file).expect("the file exists").permissions().mode() & 0o777, 0o600);
    let verified = json(&at("nowhere"), &["backup", "verify", &file, "--json"]);
    assert_eq!(verified["rows"], made["rows"]);
    assert!(!at("nowhere").exists(), "a look at a backup makes no data directory");
    json(&at("second"), &["backup", "restore", &file, "--json"]);
    let (code, output) = refused(&at("second"), &["backup", "restore", &file]);
    assert!(code == 6 && output.contains("a store already exists"), "{code} {output}");

    let node = Node::over(&at("second"), node.port(), &[]);
    let head = until(&mut updates, &mut seen, |update, _| match update {
        Update::Rewound { room: of, head } if *of == room => Some(*head),
        _ => None,
    });
    let head = head.await;
    assert!(Seq(20) < head && head < last.seq, "{head}");
    let gone = seen.split_off(&head.next());
    assert!(!gone.is_empty());
    // Her token from the first node is valid on the second.
    assert_eq!(log(&ada, room).await, seen, "all that was before the cut, to the byte, and no more");
    let next = client.send(room, "a new beginning", None).await.expect("she is signed in still");
    assert_eq!(next.seq, head.next());
    until(&mut updates, &mut seen, |_, seen| seen.contains_key(&next.seq).then_some(())).await;
    assert_eq!(log(&node.signs_in("ada").await, room).await, seen);
}

/// Kills the command once `begun` says that it is half-way.
fn killed(data_dir: &Path, arguments: &[&str], begun: impl Fn() -> bool) {
    let mut command = Command::new(program());
    command.arg("--data-dir").arg(data_dir).args(arguments).stdout(Stdio::null()).stderr(Stdio::null());
    let mut child = command.spawn().expect("the program starts");
    let since = Instant::now();
    while !begun() && child.try_wait().expect("wait for the child").is_none() {
        assert!(since.elapsed() < TIMEOUT, "it never begins");
        std::thread::yield_now();
    }
    // It may have exited already.
    let _ = child.kill();
    let _ = child.wait();
}

pub(crate) fn names(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn damaged_backup_is_reported_and_leaves_no_files() {
    let folder = TempDir::new().expect("a temporary folder");
    let at = |name: &str| folder.path().join(name);
    let node = Node::over(&at("data"), free_port(), &[]);
    node.person("ada").await;
    let secret = at("secret");
    fs::write(&secret, "correct horse\n").expect("a writable folder");
    let backups = at("backups");
    let sealed = ["backup", "create", text(&backups), "--passphrase-file", text(&secret), "--json"];
    killed(&at("data"), &sealed, || names(&backups).iter().any(|name| name.ends_with(".part")));
    assert_eq!(json(&at("data"), &["backup", "list", text(&backups), "--json"]), Value::Array(Vec::new()));
    let made = json(&at("data"), &sealed);
    assert_eq!(names(&backups).len(), 1, "what was left is gone");
    let file = made["file"].as_str().expect("a file");
    let target = at("target");
    let (code, output) = refused(&target, &["backup", "restore", file]);
    assert!(code == 2 && output.contains("--passphrase-file"), "{code} {output}");
    fs::write(at("wrong"), "wrong horse").expect("a writable folder");
    let (code, output) = refused(&target, &["backup", "verify", file, "--passphrase-file", text(&at("wrong"))]);
    assert!(code == 4 && output.contains("does not open with this passphrase"), "{code} {output}");
    json(&target, &["backup", "verify", file, "--passphrase-file", text(&secret), "--json"]);

    let plain = json(&at("data"), &["backup", "create", text(&backups), "--json"]);
    let whole = fs::read(plain["file"].as_str().expect("a file")).expect("the file exists");
    let mut changed = whole.clone();
    changed[whole.len() / 2] ^= 1;
    let mut newer = GzEncoder::new(Vec::new(), Compression::none());
    newer.write_all(b"hubbub backup 9\nand so on").expect("memory");
    let newer = newer.finish().expect("memory");
    let mut resealed = fs::read(file).expect("the file exists");
    *resealed.last_mut().expect("it is not empty") ^= 1;
    fs::write(at("resealed"), resealed).expect("a writable folder");
    let changed_end =
        refused(&target, &["backup", "verify", text(&at("resealed")), "--passphrase-file", text(&secret)]);
    assert!(changed_end.0 == 7 && changed_end.1.contains("is cut short or damaged"), "{changed_end:?}");
    let (code, output) = refused(&target, &["backup", "verify", text(&backups)]);
    assert!(code == 1 && output.contains("is a folder"), "{code} {output}");
    assert!(Command::new("mkfifo").arg(at("pipe")).status().is_ok_and(|done| done.success()));
    let (code, output) = refused(&target, &["backup", "verify", text(&at("pipe"))]);
    assert!(code == 1 && output.contains("is no file on a disk"), "{code} {output}");
    let cases: [(&str, &[u8], &str); 5] = [
        ("short", b"text", "is no backup"),
        ("cut", &whole[..whole.len() - 5], "is cut short: copy"),
        ("changed", &changed, "is damaged"),
        ("newer", &newer, "made by a newer version"),
        ("other", b"something else", "is no backup"),
    ];
    for (name, bytes, sentence) in cases {
        fs::write(at(name), bytes).expect("a writable folder");
        for command in ["verify", "restore"] {
            let (code, output) = refused(&target, &["backup", command, text(&at(name))]);
            assert!(code == 7 && output.contains(sentence), "{command} {name}: {code} {output}");
        }
        assert!(!names(&target).iter().any(|name| name.contains("sqlite")), "{:?}", names(&target));
    }
    let whole: PathBuf = plain["file"].as_str().expect("a file").into();
    killed(&target, &["backup", "restore", text(&whole)], || target.join("hubbub.sqlite.restoring").exists());
    if !target.join("hubbub.sqlite").exists() {
        json(&target, &["backup", "restore", text(&whole), "--json"]);
    }
    assert!(!names(&target).iter().any(|name| name.contains("restoring")), "{:?}", names(&target));
}

#[tokio::test(flavor = "multi_thread")]
async fn restore_rebuilds_search_and_public_pages() {
    let folder = TempDir::new().expect("a temporary folder");
    let at = |name: &str| folder.path().join(name);
    let mut node = Node::over(&at("data"), free_port(), &[]);
    let ada = node.person("ada").await;
    let community = ada.rest.create_community("Sea", true).await.expect("allowed for any user").id;
    let room = ada.rest.rooms(community).await.expect("visible to the owner")[0].id;
    let say = async |text: &str| {
        let key = MessageKey(Uuid::now_v7());
        ada.rest.send_message(room, key, text).await.expect("allowed for a member")
    };
    let found = async |word: &str| {
        let answer: Value = ada.rest.get(&format!("/v1/search?q={word}")).await.expect("she may search");
        answer["items"].as_array().expect("a list").len()
    };
    say("a whale").await;
    let published = serde_json::json!({"published": true});
    ada.rest.patch::<Value>(&format!("/v1/rooms/{room}"), &published).await.expect("she owns it");
    let made = json(&at("data"), &["backup", "create", text(&at("backups")), "--json"]);
    let file = made["file"].as_str().expect("a file");
    say("a shark").await;
    assert_eq!((found("whale").await, found("shark").await), (1, 1));
    node.stop();
    // Keep the search index, which has messages that the backup lacks.
    for name in names(&at("data")).into_iter().filter(|name| name.starts_with("hubbub.sqlite")) {
        fs::remove_file(at("data").join(name)).expect("the file exists");
    }
    json(&at("data"), &["backup", "restore", file, "--json"]);
    let node = Node::over(&at("data"), node.port(), &[]);
    assert_eq!((found("whale").await, found("shark").await), (1, 0));
    say("a shark again").await;
    assert_eq!(found("shark").await, 1);
    let page = hubbub_client::trust::http().build().expect("an HTTP client");
    let page = page.get(format!("{}/c/{community}/{room}", node.url())).send().await.expect("an answer");
    assert!(page.text().await.expect("a page").contains("a whale"), "anyone reads it");
}

#[test]
fn interrupted_verify_cleans_up_and_partial_restore_is_not_served() {
    let folder = TempDir::new().expect("a temporary folder");
    let at = |name: &str| folder.path().join(name);
    let mut node = Node::over(&at("data"), free_port(), &[]);
    let file = json(&at("data"), &["backup", "create", "--json"])["file"].as_str().expect("a file").to_owned();
    node.stop();
    fs::create_dir(at("scratch")).expect("a writable folder");
    let mut verify = Command::new(program());
    verify.args(["backup", "verify", &file]).env("TMPDIR", at("scratch"));
    let mut child = verify.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("the program starts");
    while names(&at("scratch")).is_empty() && child.try_wait().expect("wait for the child").is_none() {
        std::thread::yield_now();
    }
    // It may have exited already.
    let _ = Command::new("kill").args(["-INT", &child.id().to_string()]).stderr(Stdio::null()).status();
    child.wait().expect("wait for the child");
    assert!(names(&at("scratch")).is_empty(), "keys and password hashes would be in it");

    fs::create_dir(at("half")).expect("a writable folder");
    fs::write(at("half").join("hubbub.sqlite.restoring"), "half").expect("a writable folder");
    let (code, output) =
        refused(&at("half"), &["serve", "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0"]);
    assert!(code == 7 && output.contains("repeat `hubbub backup restore`"), "{code} {output}");
    json(&at("half"), &["backup", "restore", &file, "--json"]);
    // The first node's store is unused, so a restore may replace it.
    json(&at("data"), &["backup", "restore", &file, "--json"]);
}

#[test]
fn commands_open_store_copied_without_its_directory() {
    let folder = TempDir::new().expect("a temporary folder");
    let at = |name: &str| folder.path().join(name);
    json(&at("data"), &["user", "create", "ada", "--json"]);
    fs::create_dir(at("copy")).expect("a writable folder");
    fs::copy(at("data").join("hubbub.sqlite"), at("copy").join("hubbub.sqlite")).expect("a writable folder");
    assert_eq!(json(&at("copy"), &["user", "list", "--json"])[0]["name"], "ada");
}

#[test]
fn heavy_backup_reserves_disk_space_for_store() {
    let folder = TempDir::new().expect("a temporary folder");
    let Some(mount) = Mount::tmpfs(folder.path(), "size=48m") else { return };
    let data = mount.path.join("data");
    // Text that compresses poorly.
    let text = |_| -> String { (0..200).map(|_| Uuid::new_v4().simple().to_string()).collect() };
    let line = |number: usize| serde_json::json!({"id": number.to_string(), "room": "r", "user": "u", "ts": "2020-01-01T00:00:00Z", "text": text(number)});
    let archive = folder.path().join("archive");
    fs::write(&archive, hubbub_tests::archive::written(&(0..1_500).map(line).collect::<Vec<_>>()))
        .expect("a writable folder");
    let imported = hubbub(&data, &["import", "jsonl", self::text(&archive), "--community", "c", "--direct"]);
    assert!(imported.status.success(), "{}", String::from_utf8_lossy(&imported.stderr));
    let free = || {
        let stat = Command::new("stat").args(["-f", "-c", "%a %S"]).arg(&mount.path).output().expect("a program");
        let text = String::from_utf8(stat.stdout).expect("numbers");
        text.split_whitespace().map(|number| number.parse::<usize>().expect("a number")).product::<usize>()
    };
    let left = 6 * 1024 * 1024;
    fs::write(mount.path.join("ballast"), vec![0; free() - left]).expect("enough disk space");
    let (code, output) = refused(&data, &["backup", "create"]);
    assert!(code == 1 && output.contains("beside what the store needs"), "{code} {output}");
    assert!(free() > left * 3 / 4 && names(&data.join("backups")).is_empty(), "nothing is left of it");
}

#[test]
fn scheduled_backup_reports_failed_hook() {
    let folder = TempDir::new().expect("a temporary folder");
    let at = |name: &str| folder.path().join(name);
    let config =
        format!("[backup]\nfolder = \"{}\"\ncommand = \"echo no way >&2; exit 3\"\n", text(&at("backups")));
    fs::write(at("hubbub.toml"), config).expect("a writable folder");
    let _node = Node::over(&at("data"), free_port(), &["--config", text(&at("hubbub.toml"))]);
    let since = Instant::now();
    loop {
        let report = json(&at("data"), &["doctor", "--json"]);
        let findings = report["findings"].as_array().expect("findings");
        let found = findings.iter().find(|finding| finding["check"] == "backups").expect("doctor has this check");
        if found["found"].as_str().expect("a sentence").contains("no way") {
            assert_eq!(found["state"], "warning");
            break;
        }
        assert!(since.elapsed() < TIMEOUT, "{found}");
        std::thread::park_timeout(Duration::from_millis(100));
    }
    assert_eq!(names(&at("backups")).len(), 1, "it is there all the same");
}

#[test]
fn unwritable_backup_target_reports_remedy() {
    let folder = TempDir::new().expect("a temporary folder");
    let data = folder.path().join("data");
    let password = folder.path().join("password");
    fs::write(&password, "correct horse battery").expect("a writable folder");
    json(&data, &["user", "create", "ada", "--owner", "--password-file", text(&password), "--json"]);
    fs::write(folder.path().join("file"), "").expect("a writable folder");
    let (code, output) = refused(&data, &["backup", "create", text(&folder.path().join("file"))]);
    assert!(code == 1 && output.contains("is no folder"), "{code} {output}");
    let Some(mount) = Mount::tmpfs(folder.path(), "size=8k") else { return };
    fs::write(mount.path.join("ballast"), [0; 8 * 1024]).expect("enough disk space");
    let (code, output) = refused(&data, &["backup", "create", text(&mount.path)]);
    assert!(code == 1 && output.contains("is full: free up space"), "{code} {output}");
    assert_eq!(names(&mount.path), ["ballast"]);
    mount.again("ro");
    let (code, output) = refused(&data, &["backup", "create", text(&mount.path)]);
    assert!(code == 1 && output.contains("make it writable"), "{code} {output}");
    json(&data, &["backup", "create", "--json"]);
    assert_eq!(names(&data.join("backups")).len(), 1);
}
