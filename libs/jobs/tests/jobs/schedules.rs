//! Periodic jobs and loops.

use std::time::Duration;

use hubbub_jobs::{JobError, Jobs, Periodic, Runner};
use hubbub_protocol::error::ErrorCode;

use crate::{Cluster, Log};

fn every(seconds: u64) -> impl Fn(&mut Runner, &Jobs, &Log) {
    move |runner, _, log| {
        runner.periodic(Periodic::new("tick", Duration::from_secs(seconds)), log, |log| async move {
            log.lock().push(1);
            Ok(None)
        });
    }
}

#[tokio::test(start_paused = true)]
async fn periodic_job_runs_once_per_cluster() {
    let cluster = Cluster::new();
    let nodes = [1, 2, 3].map(|number| cluster.start(number, every(100)));
    assert_eq!(cluster.after(550).await.len(), 5);
    nodes[..2].iter().for_each(|node| node.task.abort());
    assert_eq!(cluster.after(500).await.len(), 10);
    let id = nodes[2].jobs.list(Some("tick"), None, 9).await.unwrap()[0].id;
    assert_eq!(nodes[2].jobs.cancel(id).await.unwrap_err().code, ErrorCode::Conflict);
    nodes[2].jobs.retry(id).await.unwrap();
    assert_eq!(cluster.after(1).await.len(), 11);
}

#[tokio::test(start_paused = true)]
async fn schedule_follows_settings_of_starting_node() {
    let cluster = Cluster::new();
    let daily = cluster.start(1, every(86_400));
    cluster.after(5).await;
    daily.task.abort();
    let often = cluster.start(1, every(100));
    assert_eq!(cluster.after(150).await.len(), 1);
    often.task.abort();
    let without = cluster.start(1, |_, _, _| {});
    cluster.after(500).await;
    assert!(without.jobs.read_status().await.unwrap().iter().all(|status| status.kind != "tick"));
}

#[tokio::test(start_paused = true)]
async fn loop_survives_panic_and_is_reported_while_failing() {
    let cluster = Cluster::new();
    let node = cluster.start(1, |runner, _, log| {
        runner.repeat("poll", log, |log| async move {
            log.lock().push(0);
            let rounds = log.lock().len();
            assert!(rounds > 1, "the first round panics");
            if rounds < 13 { Err(JobError::transient("not now")) } else { Ok(Duration::from_hours(1)) }
        });
    });
    for (seconds, error) in [(20, None), (20, Some("not now")), (20, None)] {
        cluster.after(seconds).await;
        assert_eq!(node.status("poll").await.error.as_deref(), error);
    }
    node.jobs.wake("poll");
    assert_eq!((cluster.after(1).await.len(), node.status("poll").await.failed_total), (14, 12));
}
