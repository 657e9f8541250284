//! Redis failures affect latency, but never what clients see.

mod conversation;
mod talker;

use std::{
    fmt::Write as _,
    process::{Command, Output},
    sync::Arc,
    time::Duration,
};

use hubbub_tests::{
    Node,
    cluster::{lab::Lab, members::Members},
    postgres, program,
    raw::get,
    redis::Server,
};
use serde_json::Value;
use tempfile::TempDir;

use conversation::{Fault, Transcript, converse};

/// Extra latency allowed over the run without Redis: its 50 ms timeout, plus a margin for a busy machine.
const EXTRA_LATENCY_MAX: Duration = Duration::from_secs(3);

fn metric(members: &Members, name: &str) -> u64 {
    let of = |node: usize| {
        let (_, text) = get(&format!("127.0.0.1:{}", members.lab.ports(node).admin), "/metrics", "");
        let line = text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
        line.and_then(|number| number.trim().parse::<u64>().ok()).unwrap_or_else(|| panic!("{name} in {text}"))
    };
    (0..members.len()).map(of).sum()
}

async fn cluster(folder: &TempDir, redis: Option<&Server>) -> Members {
    let environment = redis.map(|redis| ("HUBBUB__REDIS__URL".to_owned(), redis.url().to_owned()));
    let environment = environment.into_iter().collect();
    let (lab, program) = (Lab::open(2, true), program());
    let founded = Members::found_with(lab, postgres::Server::start(), &program, folder.path(), environment);
    Box::pin(founded).await.expect("a cluster can be founded")
}

/// The first differing line in each part of two transcripts.
fn difference(one: &Transcript, other: &Transcript) -> String {
    let mut output = String::new();
    for (what, one, other) in [
        ("log", &one.log, &other.log),
        ("ada", &one.ada, &other.ada),
        ("bob", &one.bob, &other.bob),
        ("pages", &one.pages, &other.pages),
    ] {
        let at = one.iter().zip(other).position(|(one, other)| one != other);
        let at = at.or_else(|| (one.len() != other.len()).then(|| one.len().min(other.len())));
        if let Some(at) = at {
            let _ = write!(output, "{what} {at}:\n  {:?}\n  {:?}\n", one.get(at), other.get(at));
        }
    }
    output
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_redis_faults_do_not_change_what_clients_see() {
    let folders = [(); 2].map(|()| TempDir::new().expect("a temporary folder"));
    let without = {
        let members = cluster(&folders[0], None).await;
        converse(&members, None, Fault::Absent).await
    };
    assert!(without.transcript.log.len() > 150 && without.transcript.bob.len() > 150, "they talked");
    let redis = Arc::new(Server::start());
    let members = cluster(&folders[1], Some(&redis)).await;
    let hits = || metric(&members, "hubbub_redis_hits_total");
    let missed =
        || metric(&members, "hubbub_redis_failures_total") + metric(&members, "hubbub_redis_skipped_total");
    for fault in [Fault::Well, Fault::Forgets, Fault::Hangs, Fault::Killed, Fault::Gone] {
        let before = (hits(), missed());
        let with = converse(&members, Some(&redis), fault).await;
        assert!(
            with.transcript == without.transcript,
            "{fault:?}:\n{}",
            difference(&without.transcript, &with.transcript)
        );
        let longest_allowed = without.longest + EXTRA_LATENCY_MAX;
        assert!(
            with.longest < longest_allowed,
            "{fault:?}: an answer took {:?} of {longest_allowed:?}",
            with.longest
        );
        match fault {
            Fault::Well => with.read_until("no tail is ever read", || hits() > before.0).await,
            Fault::Hangs | Fault::Killed => assert!(missed() > before.1, "{fault:?}: it was missed"),
            Fault::Gone => {
                let left_alone = || metric(&members, "hubbub_redis_left_alone") > 0;
                with.read_until("Redis is gone, and never left alone", left_alone).await;
            }
            Fault::Absent | Fault::Forgets => {}
        }
    }
    assert_eq!(metric(&members, "hubbub_redis_configured"), 2);
}

fn hubbub(arguments: &[&str]) -> Output {
    Command::new(program()).args(arguments).output().expect("the program starts")
}

#[test]
fn invalid_redis_url_is_refused_without_password() {
    let folder = TempDir::new().expect("a temporary folder");
    for (url, why) in
        [("redis://:secret@host:port", "redis://USER:PASSWORD@HOST"), ("rediss://:secret@host", "TLS")]
    {
        let config = folder.path().join("hubbub.toml");
        std::fs::write(&config, format!("[redis]\nurl = \"{url}\"\n")).expect("a writable folder");
        let data = folder.path().join("data");
        let files = ["--config", &config.display().to_string(), "--data-dir", &data.display().to_string()];
        let done = hubbub(&[&["serve"], &files[..]].concat());
        let stderr = String::from_utf8_lossy(&done.stderr);
        assert_eq!(done.status.code(), Some(2), "{stderr}");
        assert!(stderr.contains("`redis.url`") && stderr.contains(why) && !stderr.contains("secret"), "{stderr}");
    }
}

#[tokio::test]
async fn node_starts_without_redis_and_doctor_warns() {
    let redis = Server::start();
    redis.kill();
    let folder = TempDir::new().expect("a temporary folder");
    let config = folder.path().join("hubbub.toml");
    std::fs::write(&config, format!("[redis]\nurl = \"{}\"\n", redis.url())).expect("a writable folder");
    let config = config.display().to_string();
    let node = Node::fresh(&["--config", &config]);
    let output = node.startup_log().join("\n");
    assert!(output.contains("Redis does not answer") && output.contains("goes on without it"), "{output}");
    let password = redis.url().split([':', '@']).nth(2).expect("it has one");
    let data = node.folder().display().to_string();
    let looks = || hubbub(&["doctor", "--json", "--data-dir", &data, "--config", &config]);
    let found = |done: Output| {
        let report: Value = serde_json::from_slice(&done.stdout).expect("a report");
        let of_redis = |finding: &&Value| finding["check"] == "redis";
        let finding = report["findings"].as_array().and_then(|all| all.iter().find(of_redis)).cloned();
        (done.status.code(), finding.unwrap_or_else(|| panic!("{report}")))
    };
    let (code, finding) = found(looks());
    assert_eq!((code, finding["state"].as_str()), (Some(0), Some("warning")), "{finding}");
    assert!(finding["remedy"].as_str().is_some_and(|remedy| remedy.contains("redis.url")), "{finding}");
    for text in [&output, &finding.to_string()] {
        assert!(!text.contains(password), "the password is in {text}");
    }
    redis.start_again();
    let (_, finding) = found(looks());
    // The latency depends on the machine, so the finding's state is not checked.
    assert!(finding["found"].as_str().is_some_and(|found| found.contains("answers in")), "{finding}");
}
