//! Collects queued jobs into the next batch.

use tokio::sync::mpsc;

use super::job::{APPENDER_QUEUE_MAX, Append, BATCH_EVENTS_MAX, BetweenBatches, Job};

/// Bytes of one batch, for rooms full of long messages.
const BATCH_BYTES_MAX: usize = 1024 * 1024;

pub(super) async fn next_job(left: &mut Option<Job>, queue: &mut mpsc::Receiver<Job>) -> Option<Job> {
    match left.take() {
        Some(job) => Some(job),
        None => queue.recv().await,
    }
}

/// Dequeues appends up to the batch limits or the first between-batches job. Also returns any dequeued job that is not
/// part of the batch.
pub(super) fn collect(
    first: Job,
    queue: &mut mpsc::Receiver<Job>,
    after: &mut Vec<BetweenBatches>,
) -> (Vec<Append>, Option<Job>) {
    let (mut appends, mut events, mut bytes) = (Vec::new(), 0, 0);
    let mut next = Some(first);
    while let Some(job) = next.take() {
        match job {
            Job::Append(append) => {
                events += append.events.len();
                bytes += append.events.iter().map(|(_, frame)| frame.payload().len()).sum::<usize>();
                appends.push(*append);
            }
            Job::BetweenBatches(job) => {
                after.push(job);
                return (appends, collect_rest(queue, after));
            }
        }
        if events < BATCH_EVENTS_MAX && bytes < BATCH_BYTES_MAX {
            next = queue.try_recv().ok();
        }
    }
    (appends, None)
}

/// Dequeues further between-batches jobs, so that rooms loading concurrently activate their shards together. Stops
/// after a release, so that no later activation overtakes it.
fn collect_rest(queue: &mut mpsc::Receiver<Job>, after: &mut Vec<BetweenBatches>) -> Option<Job> {
    while after.len() < APPENDER_QUEUE_MAX && !matches!(after.last(), Some(BetweenBatches::Release(..))) {
        match queue.try_recv().ok()? {
            Job::BetweenBatches(job) => after.push(job),
            append @ Job::Append(_) => return Some(append),
        }
    }
    None
}
