//! `/readyz` on a degraded node.

use std::path::{Path, PathBuf};

use hubbub_base::config::NodeConfig;
use hubbub_operations::testing::cluster_status;

use super::*;

fn found(status: &ClusterStatus) -> (Vec<String>, Vec<String>) {
    let mut found = Findings::default();
    of_cluster(&mut found, status);
    (found.reasons, found.warnings)
}

#[test]
fn isolated_node_stays_ready_with_warnings() {
    assert_eq!(found(&cluster_status()), (vec![], vec![]));
    assert_eq!(found(&ClusterStatus { coasting: true, last_contact: None, ..cluster_status() }), (vec![], vec![]));
    let last_contact = Some(Duration::from_secs(9));
    let lost = ClusterStatus { leader: None, coasting: true, last_contact, ..cluster_status() };
    let (reasons, warnings) = found(&lost);
    assert_eq!((reasons.len(), warnings.len()), (0, 2), "{warnings:?}");
    assert!(warnings[0].contains("majority") && warnings[1].contains("fence"), "{warnings:?}");
}

#[test]
fn store_failure_is_not_reported_as_drain() {
    let warned = |leaving| {
        let mut status = cluster_status();
        status.members[0].member.state = MemberState::Draining;
        status.members[0].member.leaving = leaving;
        found(&status).1.join("; ")
    };
    assert!(warned(true).contains("being drained"));
    assert!(warned(false).contains("its store or its links fail"));
}

#[test]
fn superseded_node_is_not_ready() {
    let (reasons, _) = found(&ClusterStatus { superseded: true, map_version: 0, ..cluster_status() });
    assert_eq!(reasons.len(), 2, "{reasons:?}");
    assert!(reasons[0].contains("join anew") && reasons[1].contains("map"), "{reasons:?}");
}

/// The readiness of a starting node with the default configuration.
fn starting() -> Arc<Readiness> {
    let startup = Startup::of(Path::new("/"), &NodeConfig::default());
    Readiness::starting(Disk { path: PathBuf::from("/"), space_min_bytes: 0 }, startup)
}

#[tokio::test]
async fn starting_and_stopping_node_reports_reason() {
    let readiness = starting();
    assert_eq!(
        readiness.findings(false).await.reasons,
        ["the node is starting: it opens its store, or upgrades it, as its log says"]
    );
    readiness.stop(Some(&Failure::Refused("nobody knows it".into())));
    let reasons = readiness.findings(false).await.reasons;
    assert_eq!((reasons.len(), reasons[0].as_str()), (2, "the node is stopping: nobody knows it"));
    let answer = metrics(State(readiness)).await;
    assert_eq!(answer.status(), StatusCode::OK);
}

#[tokio::test(start_paused = true)]
async fn hung_check_is_shared_and_times_out_within_second() {
    let readiness = starting();
    let (sender, receiver) = watch::channel(None);
    *readiness.check.lock() = Some(receiver);
    let begun = tokio::time::Instant::now();
    let (one, other) = tokio::join!(readiness.findings(false), readiness.findings(false));
    assert!(begun.elapsed() < Duration::from_secs(1), "{:?}", begun.elapsed());
    assert!(one.reasons[0].contains("has not answered"), "{one:?}");
    assert_eq!(one, other);
    assert_eq!(sender.receiver_count(), 1, "no second check has started");
    readiness.last.lock().push("the server is read-only".to_owned());
    assert_eq!(
        readiness.findings(false).await.reasons[1],
        "the server is read-only",
        "the previous failure is reported"
    );
    sender.send_replace(Some(Findings::default()));
    assert_eq!(readiness.findings(false).await.reasons.len(), 1, "the next check passes");
}
