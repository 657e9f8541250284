//! A deterministic conversation across two nodes, under various Redis faults.

use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

use hubbub_client::rest::{Rest, RestError};
use hubbub_protocol::{
    ids::{RoomId, Seq},
    rest::SignedIn,
};
use hubbub_tests::{PASSWORD, cluster::members::Members, redis::Server};
use serde_json::{Value, json};

use super::talker::{Talker, plain};

/// Slightly more than the one-second interval at which room tails are cached.
const TAIL_CACHE_DELAY: Duration = Duration::from_millis(1_400);
/// How long to keep retrying.
const RETRY_TIMEOUT: Duration = Duration::from_secs(60);

/// The Redis fault during a conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fault {
    /// Redis is not configured.
    Absent,
    /// No fault.
    Well,
    /// Redis is killed midway, and restarts empty before a client resumes.
    Killed,
    /// Redis is killed and stays down.
    Gone,
    /// Redis is paused and resumed.
    Hangs,
    /// Redis is flushed repeatedly.
    Forgets,
}

/// What the clients received, without values that vary between runs.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Transcript {
    pub(super) log: Vec<String>,
    pub(super) ada: Vec<String>,
    pub(super) bob: Vec<String>,
    pub(super) pages: Vec<String>,
}

/// Sends `messages` messages, and edits, deletes or reacts to every second one.
fn talk(talkers: &mut [&mut Talker<'_>], room: RoomId, messages: u64) -> u64 {
    let mut newest = 0;
    for at in 0..messages {
        let count = talkers.len();
        let talker = &mut talkers[usize::try_from(at).expect("a small number") % count];
        let seq = talker.says(room, &format!("message {at}"));
        newest = seq;
        let change = match at % 8 {
            1 => json!({"op": "edit", "room": room, "seq": seq, "text": format!("edited {at}")}),
            3 => json!({"op": "react", "room": room, "seq": seq, "emoji": "👍"}),
            5 => json!({"op": "delete", "room": room, "seq": seq}),
            7 => json!({"op": "react", "room": room, "seq": seq, "emoji": "🎉"}),
            _ => continue,
        };
        newest = talker.changes(room, change);
    }
    newest
}

/// Retries on retryable errors, as clients do.
async fn with_retries<T>(call: impl AsyncFn() -> Result<T, RestError>) -> Result<T, RestError> {
    let until = Instant::now() + RETRY_TIMEOUT;
    loop {
        match call().await {
            Err(RestError::Refused(refusal)) if refusal.retryable && Instant::now() < until => {
                tokio::time::sleep(Duration::from_millis(refusal.retry_after_ms.unwrap_or(100))).await;
            }
            done => return done,
        }
    }
}

/// Blanks the text of deleted messages, which a client that catches up late never receives.
fn without_deleted(received: Vec<String>, log: &[String]) -> Vec<String> {
    let read = |line: &String| serde_json::from_str::<Value>(line).expect("our own JSON");
    let emptied: BTreeMap<String, &String> = log
        .iter()
        .map(|line| (read(line), line))
        .filter(|(event, _)| event["type"] == "message.created" && event["data"]["text"] == "")
        .map(|(event, line)| (event["seq"].to_string(), line))
        .collect();
    received
        .into_iter()
        .map(|line| emptied.get(&read(&line)["seq"].to_string()).map_or(line, |left| (*left).clone()))
        .collect()
}

/// Flushes Redis repeatedly until dropped.
struct Flusher(Arc<AtomicBool>, Option<std::thread::JoinHandle<()>>);

impl Flusher {
    fn of(redis: &Arc<Server>) -> Self {
        let (over, redis) = (Arc::new(AtomicBool::new(false)), redis.clone());
        let until = over.clone();
        let thread = std::thread::spawn(move || {
            while !until.load(Ordering::Relaxed) {
                redis.flush();
                std::thread::park_timeout(Duration::from_millis(30));
            }
        });
        Self(over, Some(thread))
    }
}

impl Drop for Flusher {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
        self.1.take().map(std::thread::JoinHandle::join);
    }
}

/// The result of a conversation.
pub(super) struct Conversation {
    pub(super) transcript: Transcript,
    /// How long the slowest answer took.
    pub(super) longest: Duration,
    /// A client that can read the room.
    reader: Rest,
    room: RoomId,
}

impl Conversation {
    /// Reads the room until `seen` holds, since Redis may lag on a busy machine.
    pub(super) async fn read_until(&self, what: &str, seen: impl Fn() -> bool) {
        let until = Instant::now() + RETRY_TIMEOUT;
        while !seen() {
            assert!(Instant::now() < until, "{what}");
            with_retries(|| self.reader.history(self.room, "limit=3")).await.expect("a page");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }
}

/// One conversation over both nodes, the same each time.
pub(super) async fn converse(members: &Members, redis: Option<&Arc<Server>>, fault: Fault) -> Conversation {
    let rest = |node: usize, signed: &SignedIn| Rest::new(&members.url(node)).with_token(&signed.access_token);
    let ports = [0, 1].map(|node| members.lab.ports(node).public);
    let mut signed = BTreeMap::new();
    let mut names = BTreeMap::new();
    for name in ["owner", "ada", "bob", "eve"] {
        let account = format!("{name}-{fault:?}").to_lowercase();
        let nobody = Rest::new(&members.url(0));
        let person = with_retries(|| nobody.register(&account, PASSWORD)).await.expect("anyone may register");
        names.extend([person.user.id.to_string(), account].map(|known_as| (known_as, name.to_owned())));
        signed.insert(name, person);
    }
    let owner = rest(0, &signed["owner"]);
    let community = with_retries(|| owner.create_community("talk", true)).await.expect("allowed for any user");
    let room =
        with_retries(|| owner.create_room(community.id, "hall", false)).await.expect("allowed for the owner").id;
    for name in ["ada", "bob", "eve"] {
        let person = rest(1, &signed[name]);
        with_retries(|| person.join(community.id)).await.expect("it is public");
    }
    let forgetting = (fault == Fault::Forgets).then(|| Flusher::of(redis.expect("a Redis")));
    let mut transcript = Transcript::default();

    let (mut ada, mut bob) = (Talker::at(ports[0], &names), Talker::at(ports[1], &names));
    ada.identify(&signed["ada"]);
    let session = bob.identify(&signed["bob"]);
    for talker in [&mut ada, &mut bob] {
        let answer = talker.send_request(json!({"op": "subscribe", "room": room, "after": 0}));
        assert!(answer["ok"]["head"].is_u64() && answer["ok"]["gap"].is_null(), "{answer}");
    }
    talk(&mut [&mut ada, &mut bob], room, 40);
    match (fault, redis) {
        (Fault::Killed | Fault::Gone, Some(redis)) => redis.kill(),
        (Fault::Hangs, Some(redis)) => redis.pause(),
        _ => {}
    }
    let seen = talk(&mut [&mut ada, &mut bob], room, 20);
    bob.until(seen);
    transcript.bob.append(&mut bob.received);
    let mut longest = bob.longest;
    drop(bob);
    let missed = talk(&mut [&mut ada], room, 40);
    if matches!(fault, Fault::Killed | Fault::Hangs) {
        // Give the nodes time to notice the outage.
        tokio::time::sleep(TAIL_CACHE_DELAY).await;
    }
    match (fault, redis) {
        (Fault::Killed, Some(redis)) => redis.start_again(),
        (Fault::Hangs, Some(redis)) => redis.go_on(),
        _ => {}
    }
    tokio::time::sleep(TAIL_CACHE_DELAY).await;
    // This ensures that the node Bob resumes on has all events.
    ada.until(missed);

    // Bob comes back to the other node, and is sent what was missed.
    let mut bob = Talker::at(ports[0], &names);
    let cursors = BTreeMap::from([(room.to_string(), seen)]);
    let token = &signed["bob"].access_token;
    let resumed = bob.send_request(json!({"op": "resume", "token": token, "session": session, "cursors": cursors}));
    transcript.pages.push(plain(&resumed["ok"]["rooms"][room.to_string()], &names).to_string());
    bob.until(missed);

    // Read history from both nodes, over the socket and REST.
    for limit in [1, 10, 50, 100] {
        transcript.pages.push(ada.page(room, limit));
        transcript.pages.push(bob.page(room, limit));
        for node in [0, 1] {
            let (reader, query) = (rest(node, &signed["ada"]), format!("limit={limit}"));
            let page = with_retries(|| reader.history(room, &query)).await.expect("a page");
            let page = serde_json::to_value(page).expect("plain data");
            transcript.pages.push(plain(&page, &names).to_string());
        }
    }

    // An acknowledged message is immediately visible on both nodes.
    let readers = [rest(0, &signed["bob"]), rest(1, &signed["bob"])];
    for at in 0..20 {
        let text = format!("found at once {at}");
        let seq = ada.says(room, &text);
        // Keep the idle connection alive.
        bob.send_request(json!({"op": "heartbeat"}));
        for reader in &readers {
            let begun = Instant::now();
            let page = with_retries(|| reader.history(room, "limit=3")).await.expect("a page");
            longest = longest.max(begun.elapsed());
            let newest = page.messages.last().map(|message| (message.seq.0, message.text.clone()));
            assert_eq!((page.head.0, newest), (seq, Some((seq, text.clone()))), "{fault:?}");
        }
    }

    // A kick takes effect immediately, despite caches.
    let eve = [rest(0, &signed["eve"]), rest(1, &signed["eve"])];
    for reader in &eve {
        with_retries(|| reader.history(room, "limit=3")).await.expect("eve is a member");
    }
    let path = format!("/v1/communities/{}/members/{}", community.id, signed["eve"].user.id);
    with_retries(|| owner.delete(&path)).await.expect("allowed for the owner");
    for reader in &eve {
        let refused = with_retries(|| reader.history(room, "limit=3")).await.expect_err("eve is no member");
        let RestError::Refused(refusal) = refused else { panic!("{refused}") };
        transcript.pages.push(format!("{:?}", refusal.code));
    }
    let last = ada.says(room, "the end");
    ada.until(last);
    bob.until(last);
    drop(forgetting);

    let mut after = Seq(0);
    loop {
        let (pushes, next) = with_retries(|| owner.events(room, after, 100)).await.expect("allowed for the owner");
        for push in pushes {
            let push: Value = serde_json::from_slice(&push).expect("JSON");
            transcript.log.push(plain(&push, &names).to_string());
        }
        let Some(next) = next else { break };
        after = next;
    }
    transcript.bob.append(&mut bob.received);
    transcript.ada = without_deleted(ada.received, &transcript.log);
    transcript.bob = without_deleted(transcript.bob, &transcript.log);
    let longest = longest.max(ada.longest).max(bob.longest);
    Conversation { transcript, longest, reader: rest(0, &signed["ada"]), room }
}
