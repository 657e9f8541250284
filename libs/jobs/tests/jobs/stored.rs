//! Queues of stored jobs.

use std::time::Duration;

use hubbub_jobs::{JobError, JobInfo, JobState, Jobs, Payload, Queue, Runner};
use hubbub_protocol::error::ErrorCode;
use serde::{Deserialize, Serialize};

use crate::{Cluster, Log, Node};

/// Logs a number after so many seconds, unless it fails first.
#[derive(Serialize, Deserialize)]
enum Task {
    Log { number: u64, after_s: u64 },
    Fail,
    FailForGood,
    Panic,
}

impl Payload for Task {
    const QUEUE: Queue = Queue::new("task", 2).giving_up_after(Duration::from_hours(1));
}

#[derive(Serialize, Deserialize)]
struct Other(u64);

impl Payload for Other {
    const QUEUE: Queue = Queue::new("other", 1);
}

async fn run_task(log: Log, task: Task) -> Result<(), JobError> {
    match task {
        Task::Log { number, after_s } => {
            tokio::time::sleep(Duration::from_secs(after_s)).await;
            log.lock().push(number);
            Ok(())
        }
        Task::Fail => Err(JobError::transient("not now")),
        Task::FailForGood => Err(JobError::permanent("never")),
        Task::Panic => panic!("a user's text"),
    }
}

fn queues(runner: &mut Runner, _: &Jobs, log: &Log) {
    runner.queue(log, run_task);
    runner.queue(log, |log, Other(number)| run_task(log, Task::Log { number, after_s: 0 }));
}

impl Node {
    async fn enqueue(&self, payload: &impl Payload) {
        self.jobs.enqueue(vec![self.jobs.job(payload)]).await.unwrap();
    }

    async fn tasks(&self) -> Vec<JobInfo> {
        self.jobs.list(Some("task"), None, 99).await.unwrap()
    }
}

#[tokio::test(start_paused = true)]
async fn job_runs_once_for_any_duration_and_node_count() {
    let cluster = Cluster::new();
    let nodes = [1, 2, 3].map(|number| cluster.start(number, queues));
    for number in 0..30 {
        nodes[0].enqueue(&Task::Log { number, after_s: number * 2 }).await;
    }
    let mut done = cluster.after(300).await;
    done.sort_unstable();
    assert_eq!((done, nodes[0].tasks().await), (Vec::from_iter(0..30), Vec::new()));
    assert!(nodes[2].status("task").await.done_total > 0, "the nodes share the work");
}

#[tokio::test(start_paused = true)]
async fn job_moves_after_lease_on_crash_and_immediately_on_stop() {
    for (is_killed, earliest_s, latest_s) in [(true, 12, 17), (false, 5, 8)] {
        let cluster = Cluster::new();
        let first = cluster.start(1, queues);
        first.enqueue(&Task::Log { number: 7, after_s: 5 }).await;
        cluster.after(1).await;
        assert_eq!(first.tasks().await[0].state, JobState::Running);
        if is_killed {
            first.task.abort()
        } else {
            first.stopping.cancel()
        }
        let _second = cluster.start(2, queues);
        assert!(cluster.after(earliest_s).await.is_empty());
        assert_eq!(cluster.after(latest_s - earliest_s).await, [7]);
    }
}

#[tokio::test(start_paused = true)]
async fn hung_or_failing_kind_blocks_no_other() {
    let cluster = Cluster::new();
    let node = cluster.start(1, queues);
    let hanging = Task::Log { number: 0, after_s: 99_999 };
    for task in [&Task::Panic, &Task::Fail, &Task::Log { number: 1, after_s: 0 }, &hanging, &hanging, &hanging] {
        node.enqueue(task).await;
    }
    cluster.after(60).await;
    node.enqueue(&Other(2)).await;
    assert_eq!(cluster.after(1).await, [1, 2]);
    let (status, errors) = (node.status("task").await, node.tasks().await.into_iter().filter_map(|job| job.error));
    assert_eq!((status.waiting, status.oldest_s, status.failed_total), (5, 61, 2));
    assert_eq!(Vec::from_iter(errors), ["the attempt panicked: report this bug, with the node's log", "not now"]);
}

#[tokio::test(start_paused = true)]
async fn failing_job_backs_off_gives_up_and_can_be_revived() {
    let cluster = Cluster::new();
    let node = cluster.start(1, queues);
    node.enqueue(&Task::Fail).await;
    node.enqueue(&Task::FailForGood).await;
    let states = async || Vec::from_iter(node.tasks().await.into_iter().map(|job| (job.state, job.attempts)));
    cluster.after(45).await;
    assert_eq!(states().await, [(JobState::Retrying, 5), (JobState::GivenUp, 1)]);
    cluster.after(3_900).await;
    let status = node.status("task").await;
    assert_eq!((status.waiting, status.given_up, status.given_up_total), (0, 2, 2));

    node.jobs.retry(node.tasks().await[0].id).await.unwrap();
    cluster.after(1).await;
    assert_eq!(states().await, [(JobState::Retrying, 1), (JobState::GivenUp, 1)]);
}

#[tokio::test(start_paused = true)]
async fn cancelled_job_stops_running() {
    let cluster = Cluster::new();
    let node = cluster.start(1, queues);
    node.enqueue(&Task::Log { number: 1, after_s: 10 }).await;
    cluster.after(1).await;
    let id = node.tasks().await[0].id;
    assert_eq!(node.jobs.cancel(id).await.unwrap().state, JobState::Running);
    assert!(cluster.after(60).await.is_empty());
    assert_eq!(node.jobs.cancel(id).await.unwrap_err().code, ErrorCode::NotFound);
}

#[tokio::test(start_paused = true)]
async fn request_runs_first_attempt_and_runner_finishes_rest() {
    let cluster = Cluster::new();
    let node = cluster.start(1, queues);
    let job = || node.jobs.leased_job(&Other(4));
    assert_eq!(node.jobs.run_now::<Other, _>(job(), async { Ok(9) }).await, Ok(9));
    assert!(cluster.after(60).await.is_empty());
    let failed = node.jobs.run_now::<Other, ()>(job(), async { Err(JobError::transient("not now")) }).await;
    assert_eq!(failed, Err(JobError::transient("not now")));
    assert_eq!(cluster.after(60).await, [4]);
}
