//! Operator commands on a node that has lost its majority.

use std::{
    process::Output,
    time::{Duration, Instant},
};

use hubbub_tests::{
    cluster::{lab::Lab, members::Members},
    postgres::Server,
    program,
};
use tempfile::TempDir;

/// The promised 5 s, plus a margin for a busy machine.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(9);

/// The log lines at the default level.
fn lines(log: &str) -> Vec<&str> {
    let levels = [" INFO ", " WARN ", "ERROR "];
    log.lines().filter(|line| levels.iter().any(|level| line.contains(level))).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_node_without_majority_names_missing_peers() {
    let folder = TempDir::new().expect("a temporary folder");
    let nodes = Members::found(Lab::open(3, true), Server::start(), &program(), folder.path()).await;
    let nodes = nodes.expect("a cluster of three");
    nodes.run_cli(0, &["user", "create", "ada", "--owner"]).await.expect("an account");

    // Three nodes have started, met and chosen their voters.
    for node in 0..3 {
        let log = std::fs::read_to_string(nodes.log(node)).expect("a log");
        let lines = lines(&log);
        assert!(lines.len() <= 40, "n{node} wrote {} lines:\n{}", lines.len(), lines.join("\n"));
        assert!(!lines.iter().any(|line| line.contains("ERROR ")), "nothing failed:\n{}", lines.join("\n"));
    }

    for node in 0..3 {
        nodes.kill(node);
    }
    let stopped = nodes.run(1, &["user", "list"]).await.expect("it terminates");
    assert_eq!(stopped.status.code(), Some(3), "a member that does not run: {}", output_text(&stopped));
    nodes.start(0).expect("the program starts");
    let begun = Instant::now();
    while !folder.path().join("n0/admin.sock").exists() {
        assert!(begun.elapsed() < RESPONSE_TIMEOUT, "it listens to its operator at once");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    // The node reports opening its store before it reports missing peers.
    while !output_text(&nodes.run(0, &["status"]).await.expect("it terminates")).contains("majority") {
        assert!(begun.elapsed() < Duration::from_secs(30), "its store is opened");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    let commands: [&[&str]; 9] = [
        &["status"],
        &["doctor"],
        &["node", "list"],
        &["user", "list"],
        &["token", "ada"],
        &["token", "list"],
        &["top", "--once"],
        &["node", "drain", "n1"],
        &["shard", "list"],
    ];
    for command in commands {
        let begun = Instant::now();
        let output = nodes.run(0, command).await.expect("it terminates");
        let (took, output) = (begun.elapsed(), output_text(&output));
        assert!(took < RESPONSE_TIMEOUT, "{command:?} took {took:?}: {output}");
        for what in ["majority", "`n1`", "`n2`"] {
            assert!(output.contains(what), "{command:?} says nothing of {what}: {output}");
        }
    }
    nodes.start(1).expect("the program starts");
    nodes.wait_until_ready(0, Duration::from_secs(60)).await.expect("two of three are a majority");
}

fn output_text(output: &Output) -> String {
    let text = |bytes| String::from_utf8_lossy(bytes).into_owned();
    format!("{}{}", text(&output.stdout), text(&output.stderr))
}
