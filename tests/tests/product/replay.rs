//! Replays an archive while clients watch and some are repeatedly disconnected. Each must receive every event of its
//! rooms once, in order.
//!
//! The client crate tests that ledgers detect lost, duplicate and reordered events.

#![expect(clippy::print_stdout, reason = "prints a summary of the replay")]

use std::{
    collections::BTreeMap,
    path::Path,
    process::{Output, Stdio},
    time::Duration,
};

use hubbub_client::{
    Config,
    ledger::{Ledger, RecordingClient, Verdict},
    rest::Rest,
};
use hubbub_protocol::{
    event::{Event, EventBody},
    ids::{CommunityId, RoomId, Seq},
};
use hubbub_tests::{Node, Person, archive, cut::Line, program};
use serde_json::Value;
use tokio::{process::Command, time::Instant};

const CLIENTS_PER_ACCOUNT: usize = 10;
/// One client in this many is periodically disconnected.
const CUT_ONE_IN: usize = 5;
const CUT_INTERVAL: Duration = Duration::from_millis(700);
/// How long the last events may be under way on a busy machine.
const DELIVERY_TIMEOUT: Duration = Duration::from_secs(60);
const COMMUNITY: &str = "Replayed";

/// Four hundred lines of two communities: one with reactions, one with threads.
fn corpus() -> Vec<Value> {
    let from = |prefix: &'static str| {
        archive::real("small.jsonl.gz", 200, move |line| {
            line["id"].as_str().is_some_and(|id| id.starts_with(prefix))
        })
    };
    [from("htx:"), from("dd:")].concat()
}

fn text<'a>(line: &'a Value, field: &str) -> &'a str {
    line[field].as_str().unwrap_or_default()
}

/// The expected texts of each room and thread. A thread's first message is in its parent room.
fn expected_messages(lines: &[Value]) -> Vec<String> {
    let mut rooms: BTreeMap<(&str, Option<&str>), Vec<String>> = BTreeMap::new();
    // Empty messages are not sent, and start no thread.
    for line in lines.iter().filter(|line| !text(line, "text").trim().is_empty()) {
        let (room, thread) = (text(line, "room"), line["thread"].as_str());
        let place = match thread {
            Some(thread) if rooms.contains_key(&(room, Some(thread))) => Some(thread),
            Some(thread) => {
                rooms.insert((room, Some(thread)), Vec::new());
                None
            }
            None => None,
        };
        rooms.entry((room, place)).or_default().push(text(line, "text").to_owned());
    }
    sorted(rooms.into_values())
}

/// Concatenates each room's texts, since long messages are split.
fn sorted(rooms: impl Iterator<Item = Vec<String>>) -> Vec<String> {
    let mut rooms: Vec<_> = rooms.map(|texts| texts.concat()).filter(|text| !text.is_empty()).collect();
    rooms.sort();
    rooms
}

async fn replay(node: &Node, file: &Path) -> Output {
    let import = Command::new(program())
        .args(["import", "jsonl"])
        .arg(file)
        .args(["--community", COMMUNITY, "--clients", "16", "--json", "--data-dir"])
        .arg(node.folder())
        .stderr(Stdio::piped())
        .output();
    import.await.expect("the program runs")
}

fn summary(output: &Output) -> Value {
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    serde_json::from_slice(&output.stdout).expect("a summary in JSON")
}

/// The log of every room and thread, in a ledger, and what each says.
async fn logs(rest: &Rest, rooms: &[RoomId]) -> (Ledger, Vec<String>) {
    let (mut log, mut texts, mut open) = (Ledger::default(), Vec::new(), rooms.to_vec());
    while let Some(room) = open.pop() {
        let (mut output, mut after) = (Vec::new(), Some(Seq(0)));
        log.begin(room, Seq(0));
        while let Some(from) = after {
            let (pushes, next) = rest.events(room, from, 100).await.expect("a member reads the log");
            for push in pushes {
                let event: Event = Event::decode(&push).expect("an event");
                log.note(room, event.seq, &push);
                match event.body {
                    EventBody::MessageCreated(created) => output.push(created.text),
                    EventBody::ThreadCreated { room, .. } => open.push(room),
                    _ => {}
                }
            }
            after = next;
        }
        texts.push(output);
    }
    (log, sorted(texts.into_iter()))
}

async fn people(node: &Node, owner: &Person, community: CommunityId, accounts: usize) -> Vec<String> {
    let mut tokens = vec![owner.signed.access_token.clone()];
    for number in 1..accounts {
        let person = node.person(&format!("recorder{number}")).await;
        person.rest.join(community).await.expect("a public community");
        tokens.push(person.signed.access_token);
    }
    tokens
}

async fn recording_clients(node: &Node, line: &Line, tokens: &[String], rooms: &[RoomId]) -> Vec<RecordingClient> {
    let mut recording_clients = Vec::new();
    for number in 0..tokens.len() * CLIENTS_PER_ACCOUNT {
        let url = if number % CUT_ONE_IN == 0 { line.url() } else { node.url() };
        let mut config = Config::new(&url, &tokens[number % tokens.len()]);
        // Cap the backoff, or repeated cuts would make it exceed the request timeout on a slow machine.
        (config.backoff.first, config.backoff.longest) = (Duration::from_millis(20), CUT_INTERVAL);
        // Every other one follows threads too, and every third only half of the rooms.
        let rooms = if number % 3 == 0 { &rooms[..rooms.len() / 2] } else { rooms };
        let recorder = RecordingClient::follow(config, rooms, number % 2 == 0).await;
        recording_clients.push(recorder.expect("a member follows its rooms"));
    }
    recording_clients
}

#[tokio::test(flavor = "multi_thread")]
async fn replay_reaches_clients_once_in_order() {
    Box::pin(check_replay(archive::made_up(100), 1)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_replay_reaches_200_reconnecting_clients_once_in_order() {
    let cuts = Box::pin(check_replay(archive::made_up(400), 20)).await;
    assert!(cuts > 1, "the replay ended before clients were disconnected twice");
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_corpus_or_sample_replay_reaches_clients_once_in_order() {
    let lines = if archive::corpora().is_some() { corpus() } else { archive::made_up(400) };
    assert_eq!(lines.len(), 400);
    Box::pin(check_replay(lines, 2)).await;
}

/// Replays `lines` while the clients of `accounts` accounts watch. Returns how often connections were cut.
async fn check_replay(lines: Vec<Value>, accounts: usize) -> usize {
    let folder = tempfile::TempDir::new().expect("a temporary folder");
    let file = folder.path().join("archive.jsonl");
    std::fs::write(&file, archive::written(&lines)).expect("a writable folder");
    let node = Node::fresh(&[]);
    let owner = node.person("owner").await;
    let community = owner.rest.create_community(COMMUNITY, true).await.expect("allowed for any user").id;
    let tokens = people(&node, &owner, community, accounts).await;
    let mut rooms = Vec::new();
    for name in lines.iter().map(|line| text(line, "room")).collect::<std::collections::BTreeSet<_>>() {
        // Reuse `general`, which every new community has.
        let there = owner.rest.rooms(community).await.expect("an owner sees rooms");
        let there = there.into_iter().find(|room| room.name == name);
        rooms.push(match there {
            Some(room) => room.id,
            None => owner.rest.create_room(community, name, false).await.expect("an owner makes rooms").id,
        });
    }
    let line = Line::to(node.port()).await;
    let recording_clients = recording_clients(&node, &line, &tokens, &rooms).await;

    let replaying = replay(&node, &file);
    tokio::pin!(replaying);
    let mut cuts = 0;
    let output = loop {
        tokio::select! {
            output = &mut replaying => break output,
            () = tokio::time::sleep(CUT_INTERVAL) => {
                line.cut();
                cuts += 1;
            }
        }
    };
    let printed = summary(&output);
    let texts = lines.iter().filter(|line| !text(line, "text").trim().is_empty()).count();
    assert_eq!(printed["messages"], texts, "{printed}");
    assert_eq!(printed["refused"], 0, "{printed}");

    let (log, texts) = logs(&owner.rest, &rooms).await;
    let expected = expected_messages(&lines);
    let odd: Vec<_> = texts.iter().zip(&expected).filter(|(got, expected)| got != expected).take(2).collect();
    assert!(texts.len() == expected.len() && odd.is_empty(), "the archive's texts, room by room: {odd:#?}");

    let until = Instant::now() + DELIVERY_TIMEOUT;
    while !recording_clients.iter().all(|recorder| recorder.has_all_of(&log)) && Instant::now() < until {
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    let mut all = Verdict::default();
    for recorder in recording_clients {
        all += recorder.end().await.expect("the client stayed subscribed").verdict(&log);
    }
    println!("after {cuts} cuts the clients saw {all}");
    assert!(all.is_clean(), "{all}");

    let again = summary(&replay(&node, &file).await);
    assert_eq!((&again["messages"], &again["threads"], &again["reactions"]), (&0.into(), &0.into(), &0.into()));
    assert_eq!(again["repeated"], printed["messages"]);
    let (after, _) = logs(&owner.rest, &rooms).await;
    assert!(log.lines().eq(after.lines()), "a second replay changed a log");
    cuts
}

#[tokio::test]
async fn replay_into_stopped_node_reports_remedy() {
    let folder = tempfile::TempDir::new().expect("a temporary folder");
    let file = folder.path().join("archive.jsonl");
    std::fs::write(&file, archive::written(&archive::made_up(1))).expect("a writable folder");
    let output = Command::new(program())
        .args(["import", "jsonl"])
        .arg(&file)
        .args(["--community", COMMUNITY, "--data-dir"])
        .arg(folder.path().join("data"))
        .output()
        .await
        .expect("the program runs");
    let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
    assert_eq!(output.status.code(), Some(3), "{stderr}");
    assert!(stderr.contains("hubbub serve") && stderr.contains("--direct"), "{stderr}");
}
