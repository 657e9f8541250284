//! Nodes on PostgreSQL: server restarts, migration from SQLite, backups and error messages.

mod hosted;
mod moving;
mod secrets;
mod urls;

use std::{
    collections::BTreeMap,
    path::Path,
    process::{Command, Output},
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};

use hubbub_protocol::{
    event::{Event, EventBody},
    ids::{MessageKey, RoomId, Seq},
};
use hubbub_tests::{
    Node, PASSWORD, Person, free_port,
    postgres::{Server, database_of, fresh_database, sql},
    program,
    raw::get,
};
use tempfile::TempDir;
use uuid::Uuid;

/// Messages of each sender while the server restarts.
const MESSAGES: usize = 300;

fn node_on(url: &str, folder: &Path) -> Node {
    Node::over(folder, free_port(), &["--store", url])
}

fn hubbub(arguments: &[&str]) -> Output {
    Command::new(program()).args(arguments).output().expect("the program starts")
}

fn output_text(done: &Output) -> String {
    String::from_utf8_lossy(&done.stderr).into_owned()
}

/// Every message of a room by its key, and the room's head; the log has no hole.
async fn stored(person: &Person, room: RoomId) -> (BTreeMap<MessageKey, Vec<Seq>>, Seq) {
    let mut stored: BTreeMap<MessageKey, Vec<Seq>> = BTreeMap::new();
    let mut after = Seq(0);
    loop {
        let (pushes, next) = person.rest.events(room, after, 100).await.expect("allowed for a member");
        for push in pushes {
            let event = Event::decode(&push).expect("a valid event");
            assert_eq!(event.seq, after.next(), "a hole in room {room}");
            after = event.seq;
            if let (EventBody::MessageCreated(_), Some(key)) = (&event.body, event.key) {
                stored.entry(key).or_default().push(event.seq);
            }
        }
        if next.is_none() {
            return (stored, after);
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_database_restart_under_load_stores_each_message_once() {
    let server = Arc::new(Server::start());
    let folder = TempDir::new().expect("a temporary folder");
    let node = node_on(server.url(), &folder.path().join("data"));
    let owner = node.person("owner").await;
    let community = owner.rest.create_community("testers", true).await.expect("allowed for any user");
    let room = owner.rest.create_room(community.id, "hall", false).await.expect("allowed for the owner").id;
    let reported = Arc::new(AtomicUsize::new(0));
    let mut senders = Vec::new();
    for number in 0..3 {
        let person = node.person(&format!("person-{number}")).await;
        person.rest.join(community.id).await.expect("it is public");
        let (client, mut quiet) = person.connects().await;
        tokio::spawn(async move { while quiet.next().await.is_some() {} });
        let reported = reported.clone();
        senders.push(tokio::spawn(async move {
            let mut acknowledged = Vec::new();
            for count in 0..MESSAGES {
                let key = MessageKey(Uuid::now_v7());
                let sent = client
                    .send_as(room, key, &format!("{count}"), None)
                    .await
                    .expect("the send eventually succeeds");
                acknowledged.push((key, sent.seq));
                reported.fetch_add(1, Ordering::Relaxed);
            }
            acknowledged
        }));
    }
    for stop in [Server::stop, Server::crash] {
        let before = reported.load(Ordering::Relaxed);
        while reported.load(Ordering::Relaxed) < (before + 60).min(3 * MESSAGES) {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        let server = server.clone();
        let stopped = tokio::task::spawn_blocking(move || {
            stop(&server);
            server.start_again();
        });
        stopped.await.expect("the server stops and starts");
    }
    assert!(reported.load(Ordering::Relaxed) < 3 * MESSAGES, "the server was stopped while they sent");
    let mut acknowledged = Vec::new();
    for sender in senders {
        acknowledged.extend(sender.await.expect("no sender panicked"));
    }
    let (stored, head) = stored(&owner, room).await;
    assert_eq!(acknowledged.len(), 3 * MESSAGES);
    for (key, seq) in acknowledged {
        assert_eq!(stored.get(&key), Some(&vec![seq]), "acknowledged once, stored once");
    }
    assert!(head.0 >= 3 * MESSAGES as u64);
    let (_, metrics) = get(node.admin(), "/metrics", "");
    let lost =
        metrics.lines().find_map(|line| line.strip_prefix("hubbub_store_connections_lost_total{pool=\"lanes\"} "));
    assert!(lost.is_some_and(|lost| lost != "0"), "{metrics}");
    for line in
        ["hubbub_store_connections_max{pool=\"readers\"} 8", "hubbub_store_connections_idle{pool=\"writers\"}"]
    {
        assert!(metrics.contains(line), "{line} in {metrics}");
    }
}

fn export(folder: &Path, flags: &[&str]) -> Vec<u8> {
    let folder = folder.display().to_string();
    let first = ["export", "jsonl", "--community", "testers", "--private", "--data-dir", folder.as_str()];
    let done = hubbub(&[&first, flags].concat());
    assert!(done.status.success(), "{}", output_text(&done));
    done.stdout
}

#[tokio::test(flavor = "multi_thread")]
async fn migration_from_sqlite_keeps_all_data() {
    let folder = TempDir::new().expect("a temporary folder");
    let data = folder.path().join("data");
    let mut node = Node::over(&data, free_port(), &[]);
    let owner = node.person("owner").await;
    let community = owner.rest.create_community("testers", true).await.expect("allowed for any user");
    for name in ["hall", "garden"] {
        let room =
            owner.rest.create_room(community.id, name, name == "garden").await.expect("allowed for the owner");
        for number in 0..80 {
            let text = format!("message {number} of {name} — ünï\u{E000}cödé");
            owner
                .rest
                .send_message(room.id, MessageKey(Uuid::now_v7()), &text)
                .await
                .expect("allowed for a member");
        }
    }
    assert_eq!(node.stop(), Some(0));
    let before = export(&data, &[]);
    let messages = String::from_utf8_lossy(&before).lines().filter(|line| line.contains("message ")).count();
    assert_eq!(messages, 160, "two rooms are in it");

    let url = fresh_database();
    let place = data.display().to_string();
    let migrate = ["store", "migrate", "--from", "sqlite", "--to", &url, "--data-dir", &place];
    let done = hubbub(&migrate);
    assert_eq!(done.status.code(), Some(0), "{}", output_text(&done));
    let reported = String::from_utf8_lossy(&done.stdout).into_owned();
    assert!(
        reported.starts_with("moved ") && reported.contains("start the node with the store postgres://"),
        "{reported}"
    );
    let password = url.split_once("hubbub:").and_then(|(_, rest)| rest.split_once('@')).expect("a password").0;
    assert!(!reported.contains(password), "{reported}");
    let again = hubbub(&migrate);
    assert_eq!(again.status.code(), Some(6), "{}", output_text(&again));
    assert!(
        output_text(&again).contains("is not empty") && output_text(&again).lines().count() == 1,
        "{}",
        output_text(&again)
    );

    // With the node stopped, the command reads the configured store.
    let set = [("HUBBUB__STORE__URL", url.as_str())];
    let mut command = Command::new(program());
    command.args(["export", "jsonl", "--community", "testers", "--private", "--data-dir", &place]).envs(set);
    let after = command.output().expect("the program starts");
    assert!(after.status.success(), "{}", output_text(&after));
    assert!(after.stdout == before, "the export of the moved store is the same, byte for byte");

    let node = node_on(&url, &data);
    assert!(!node.startup_log().iter().any(|line| line.contains(password)), "{:?}", node.startup_log());
    node.rest().login("owner", PASSWORD).await.expect("the account moved");
    let kept = node.rest().with_token(&owner.signed.access_token);
    let hall = kept.rooms(community.id).await.expect("keys and sessions moved, so the token still counts");
    let hall = hall.iter().find(|room| room.name == "hall").expect("the room moved").id;
    let sent =
        kept.send_message(hall, MessageKey(Uuid::now_v7()), "after the move").await.expect("allowed for a member");
    assert_eq!(kept.history(hall, "limit=1").await.expect("allowed for a member").head, sent.seq);
    let epochs = sql(&url, "SELECT max(epoch) > 1 FROM shard_fence");
    assert_eq!(epochs, "t", "the shard was taken over at a fresh epoch");
}

#[tokio::test(flavor = "multi_thread")]
async fn postgres_backup_restores_into_sqlite() {
    let folder = TempDir::new().expect("a temporary folder");
    let path = |name: &str| folder.path().join(name).display().to_string();
    let url = fresh_database();
    let mut node = node_on(&url, &folder.path().join("first"));
    let owner = node.person("owner").await;
    let community = owner.rest.create_community("testers", true).await.expect("allowed for any user");
    let room = owner.rest.rooms(community.id).await.expect("visible to the owner")[0].id;
    for number in 0..20 {
        let text = format!("message {number}");
        owner.rest.send_message(room, MessageKey(Uuid::now_v7()), &text).await.expect("allowed for a member");
    }
    let before = stored(&owner, room).await;
    let at_work = hubbub(&["backup", "create", &path("one"), "--data-dir", &path("first")]);
    assert!(at_work.status.success(), "{}", output_text(&at_work));
    node.kill();
    let mut command = Command::new(program());
    command.args(["backup", "create", &path("two"), "--data-dir", &path("none")]).env("HUBBUB__STORE__URL", &url);
    let stopped = command.output().expect("the program starts");
    assert!(stopped.status.success(), "{}", output_text(&stopped));
    for name in ["one", "two"] {
        let file =
            std::fs::read_dir(path(name)).expect("a folder").next().expect("a backup").expect("an entry").path();
        let data = path(&format!("{name} restored"));
        let restored = hubbub(&["backup", "restore", &file.display().to_string(), "--data-dir", &data]);
        assert!(restored.status.success(), "{}", output_text(&restored));
        let node = Node::over(Path::new(&data), free_port(), &[]);
        assert_eq!(stored(&node.signs_in("owner").await, room).await, before);
    }
}

#[test]
fn restore_keeps_cluster_identity_only_for_member() {
    let folder = TempDir::new().expect("a temporary folder");
    let path = |name: &str| folder.path().join(name).display().to_string();
    let run = |url: &str, data: &str, arguments: &[&str]| {
        let mut command = Command::new(program());
        command.args(arguments).args(["--data-dir", &path(data)]).env("HUBBUB__STORE__URL", url);
        let done = command.output().expect("the program starts");
        assert!(done.status.success(), "{arguments:?}: {}", output_text(&done));
    };
    let url = fresh_database();
    run(&url, "member", &["init", "--advertise", &format!("127.0.0.1:{}", free_port())]);
    run(&url, "member", &["backup", "create", &path("backups")]);
    let mut backups = std::fs::read_dir(path("backups")).expect("a folder");
    let file = backups.next().expect("a backup").expect("an entry").path().display().to_string();
    for (data, kept) in [("member", "1"), ("stranger", "0")] {
        let url = fresh_database();
        run(&url, data, &["backup", "restore", &file]);
        assert_eq!(sql(&url, "SELECT count(*) FROM secret WHERE name = 'cluster'"), kept, "{data}");
    }
}

#[test]
fn store_errors_are_one_line_without_password() {
    let folder = TempDir::new().expect("a temporary folder");
    let path = |name: &str| folder.path().join(name).display().to_string();
    let good = fresh_database();
    let password = good.split_once("hubbub:").and_then(|(_, rest)| rest.split_once('@')).expect("a password").0;
    let wrong = good.replace(password, "guessed-wrong");
    let gone = "postgres://chat:hunter22@127.0.0.1:1/chat";
    let newer = fresh_database();
    sql(&newer, "CREATE TABLE schema_version (version bigint, made_at timestamptz)");
    sql(&newer, "INSERT INTO schema_version VALUES (9999, now())");
    let serve = |name: &str, url: &str| {
        let free = "127.0.0.1:0";
        hubbub(&["serve", "--data-dir", &path(name), "--store", url, "--listen", free, "--admin-listen", free])
    };
    let migrate = |name: &str, url: &str| {
        hubbub(&["store", "migrate", "--from", "sqlite", "--to", url, "--data-dir", &path(name)])
    };
    let cases = [
        (serve("a", &wrong), 1, "correct user name and password in `store.url`"),
        (serve("b", gone), 1, "cannot reach postgres://chat@127.0.0.1:1/chat: start the server"),
        (serve("c", &database_of(&good, "missing")), 1, "make it with `createdb missing`"),
        (serve("d", &newer), 7, "was written by a newer version of Hubbub (schema 9999"),
        (serve("e", "postgres://chat:hunter22@host/chat?sslmod=require"), 2, "must be \"sqlite\", or a URL"),
        (migrate("f", &good), 5, "there is no embedded store in"),
        (migrate("g", "postgres:/chat:hunter22@nowhere"), 2, "write it as postgres://USER:PASSWORD@HOST"),
    ];
    for (done, code, sentence) in cases {
        let text = output_text(&done);
        assert_eq!(done.status.code(), Some(code), "{text}");
        assert!(text.contains(sentence), "{sentence} in {text}");
        let sentences = text.lines().filter(|line| line.starts_with("hubbub: ")).count();
        assert_eq!(sentences, 1, "{text}");
        for secret in [password, "guessed-wrong", "hunter22"] {
            assert!(!text.contains(secret), "{text}");
        }
    }
}
