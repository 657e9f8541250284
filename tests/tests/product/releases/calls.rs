//! REST and WebSocket requests get the responses that earlier releases gave.

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use hubbub_tests::Node;
use serde_json::Value;

use super::{interface, lines, play::Replay, recorded, releases, write_lines};

/// While recording, pushes are collected until none has arrived for this long.
const QUIET_PERIOD: Duration = Duration::from_secs(2);

/// Wrong responses that have been corrected, by release: the start of the reported difference, and the reason.
const CORRECTED: [(&str, &[(&str, &str)]); 1] = [("de5f073", &CORRECTED_SINCE_DE5F073)];

const CORRECTED_SINCE_DE5F073: [(&str, &str); 7] = [
    ("hubbub.v1.json.limits.frame_bytes", "the longest text may be fully escaped"),
    ("hubbub.v1.msgpack.limits.frame_bytes", "the same"),
    (r#"{"device":"laptop"#, "a mention that an edit took away does not count"),
    (r#"{"device":"phone"#, "a change of a room's settings leaves it read"),
    (
        r#"bob 2 did not receive {"by":"<bob>","data":{"mentions"#,
        "the words of a deleted message are gone from its events",
    ),
    (
        r#"bob 2 did not receive {"by":"<bob>","data":{"room"#,
        "and so is the title of its thread, which the thread's room has",
    ),
    ("POST /v1/communities/<cave>/rooms", "room names are unique in a community"),
];

fn node() -> Node {
    Node::fresh(&["--rate-limits", "on"])
}

/// Binds `<setup>` to the token in the set-up link that the node prints.
pub(super) fn replay(node: &Node) -> Replay {
    let mut replay = Replay::of(node);
    let link = node.startup_log().iter().find_map(|line| line.split_once("/setup#")).expect("a link for the owner");
    replay.names.keep("setup", link.1);
    replay
}

async fn record(folder: &Path) {
    let node = node();
    let mut replay = replay(&node);
    let mut steps = lines(&super::folder().join("calls.jsonl"));
    for step in &mut steps {
        match step["on"].as_str().filter(|_| step.get("told").is_some()) {
            Some(on) => {
                let pushes = replay.collect_pushes(on, QUIET_PERIOD).await;
                step["told"] = pushes.iter().map(|event| replay.names.named(event)).collect();
            }
            None => {
                let actual = replay.play(step).await;
                step["answer"] = replay.names.named(&actual);
            }
        }
    }
    write_lines(&folder.join("calls.jsonl"), &steps);
}

/// Replays `steps` on a fresh node, and returns the differences from the recording.
async fn differences(steps: &[Value]) -> Vec<String> {
    let node = node();
    let mut replay = replay(&node);
    let mut found = Vec::new();
    for step in steps {
        let name = |field: &str| step[field].as_str().unwrap_or_default();
        if let Some(pushes) = step["told"].as_array() {
            let missing = replay.missing(name("on"), pushes).await;
            let received = replay.pushes(name("on"));
            found.extend(
                missing.iter().map(|event| format!("{} did not receive {event} but {received:?}", name("on"))),
            );
            continue;
        }
        let actual = replay.play(step).await;
        let expected = interface::ordered(step["answer"].clone());
        if let Err(why) = replay.names.compare(&expected, &interface::ordered(actual)) {
            let request = [name("call"), name("connect"), name("raw")].concat();
            let request = if request.is_empty() { step["send"].to_string() } else { request };
            found.push(format!("{request}{why}"));
        }
    }
    found
}

/// A release's steps without their results.
fn script(release: &Path) -> Vec<Value> {
    let mut steps = lines(&release.join("calls.jsonl"));
    for step in steps.iter_mut().filter_map(Value::as_object_mut) {
        step.remove("answer");
        step.remove("told");
    }
    steps
}

/// The newest release with each distinct script, and all other releases.
fn distinct_and_repeated() -> (Vec<PathBuf>, Vec<PathBuf>) {
    let mut seen: Vec<Vec<Value>> = Vec::new();
    releases().into_iter().rev().partition(|release| {
        let script = script(release);
        let is_new = !seen.contains(&script);
        seen.push(script);
        is_new
    })
}

async fn check(releases: &[PathBuf]) {
    for release in releases {
        let mut found = differences(&lines(&release.join("calls.jsonl"))).await;
        let corrected = CORRECTED.iter().filter(|(name, _)| release.ends_with(name)).flat_map(|(_, list)| *list);
        for (begin, why) in corrected {
            let before = found.len();
            found.retain(|difference| !difference.starts_with(begin));
            assert!(found.len() < before, "{begin:?} ({why}) no longer differs: remove it from CORRECTED");
        }
        assert!(found.is_empty(), "{} differs from this build:\n{}", release.display(), found.join("\n"));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn distinct_scripts_get_recorded_responses() {
    match recorded() {
        Some(folder) => record(&folder).await,
        None => check(&distinct_and_repeated().0).await,
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn heavy_repeated_scripts_get_recorded_responses() {
    check(&distinct_and_repeated().1).await;
}
