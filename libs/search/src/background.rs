//! Threads for the heavy work of the index, which must not delay people's messages.
//!
//! On Linux a [`Background`] thread has the lowest CPU priority. Its I/O priority follows from that, and threads that it
//! starts, such as Tantivy's, inherit both. Elsewhere a priority belongs to the whole process and is left alone.
//!
//! # Invariants
//!
//! A busy machine may not schedule such a thread for a long time. So a job
//!
//! * never calls the store, whose connections the message path needs, and
//! * never takes a lock that a task of the runtime waits for.

use std::{
    io,
    panic::{AssertUnwindSafe, catch_unwind},
    sync::mpsc::{SyncSender, sync_channel},
    thread,
};

use tokio::sync::oneshot;

/// Jobs that may wait. Callers await each job, so only abandoned ones queue up; a job beyond this is refused.
const QUEUED_MAX: usize = 4;

type Job = Box<dyn FnOnce() + Send>;

/// A thread of the lowest priority. It ends when this is dropped.
#[derive(Debug)]
pub(crate) struct Background(Option<SyncSender<Job>>);

impl Background {
    /// Starts the thread. If the system refuses, jobs run on the runtime's blocking threads instead.
    pub(crate) fn start(name: &str) -> Self {
        let (sender, jobs) = sync_channel::<Job>(QUEUED_MAX);
        let started = thread::Builder::new().name(name.to_owned()).spawn(move || {
            if let Err(error) = lower_priority() {
                tracing::warn!(%error, "cannot lower the priority of indexing; it competes with messages");
            }
            for job in jobs {
                // The hook has logged the panic, and the caller gets `None`.
                let _ = catch_unwind(AssertUnwindSafe(job));
            }
        });
        Self(started.is_ok().then_some(sender))
    }

    /// Runs `work` on the thread, unless the caller is cancelled first; `None` if it panics or the queue is full.
    pub(crate) async fn run<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> Option<T> {
        let Some(jobs) = &self.0 else { return tokio::task::spawn_blocking(work).await.ok() };
        let (answer, answered) = oneshot::channel();
        let job = move || {
            if !answer.is_closed() {
                let _ = answer.send(work());
            }
        };
        jobs.try_send(Box::new(job)).ok()?;
        answered.await.ok()
    }
}

/// Runs `work` at normal priority; `None` when it panics. Unlike `spawn_blocking`, it does not keep the process from ending.
pub(crate) async fn detached<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Option<T> {
    let (answer, answered) = oneshot::channel();
    thread::Builder::new().spawn(move || drop(answer.send(work()))).ok()?;
    answered.await.ok()
}

fn lower_priority() -> io::Result<()> {
    const LOWEST: i32 = 19;
    if cfg!(target_os = "linux") {
        rustix::process::setpriority_process(None, LOWEST)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[cfg(target_os = "linux")]
    #[tokio::test]
    async fn only_jobs_and_their_threads_get_lowest_priority() {
        let priority = || rustix::process::getpriority_process(None).expect("a priority");
        let before = priority();
        let both = move || (priority(), thread::spawn(priority).join().expect("a thread"));
        assert_eq!(Background::start("test").run(both).await, Some((19, 19)));
        assert_eq!(priority(), before);
    }

    #[tokio::test]
    async fn thread_survives_panicking_job() {
        let background = Background::start("test");
        assert_eq!(background.run(|| -> u8 { panic!("a bug") }).await, None);
        assert_eq!(background.run(|| 7).await, Some(7));
    }
}
