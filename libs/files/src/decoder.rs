//! Runs each job in a new process, so that a hostile file costs bounded memory and time and cannot harm the node.

use std::{
    fs::File,
    os::unix::process::ExitStatusExt,
    path::{Path, PathBuf},
    process::Stdio,
    time::Duration,
};

use rustix::process::Signal;
use tokio::{io::AsyncReadExt, process::Command, sync::Semaphore, time::timeout};

use crate::{
    job::{Findings, Job, JobError},
    worker,
};

/// The wall-clock limit of a job. It runs at low priority, so this far exceeds its CPU limit.
const JOB_TIMEOUT: Duration = Duration::from_secs(300);

const REPORT_BYTES_MAX: u64 = 16 * 1024;

/// Starts decoding processes, a limited number at once.
#[derive(Debug)]
pub struct Decoder {
    /// `None` decodes on a thread.
    program: Option<PathBuf>,
    running: Semaphore,
}

impl Decoder {
    /// Starts `program`, which must call [`worker::run_if_requested`] first.
    #[must_use]
    pub fn of_program(program: PathBuf, at_once: usize) -> Self {
        Self { program: Some(program), running: Semaphore::new(at_once) }
    }

    /// Starts the running program.
    #[must_use]
    pub fn of_this_program(at_once: usize) -> Self {
        // This link still works after an upgrade has replaced the file.
        let link = PathBuf::from("/proc/self/exe");
        Self::of_program(if link.exists() { link } else { std::env::current_exe().unwrap_or(link) }, at_once)
    }

    /// Decodes without a process and without limits.
    #[cfg(feature = "testing")]
    #[must_use]
    pub fn on_threads() -> Self {
        Self { program: None, running: Semaphore::new(2) }
    }

    /// Runs `job` on the file `input`. What it writes goes to `output`.
    ///
    /// # Errors
    /// [`JobError`].
    pub async fn run(&self, job: Job, input: &Path, output: Option<&Path>) -> Result<Findings, JobError> {
        let _permit = self.running.acquire().await.map_err(|closed| JobError::Failed(closed.to_string()))?;
        let (input, output) = (File::open(input)?, File::create(output.unwrap_or(Path::new("/dev/null")))?);
        let Some(program) = &self.program else {
            let done = tokio::task::spawn_blocking(move || worker::run(job, &input, &output)).await;
            return done.unwrap_or_else(|_| Err(JobError::damaged()));
        };
        let done = timeout(JOB_TIMEOUT, in_process(program, job, input, output)).await;
        done.unwrap_or_else(|_| Err(JobError::Failed("the machine is too busy".to_owned())))
    }
}

async fn in_process(program: &Path, job: Job, input: File, output: File) -> Result<Findings, JobError> {
    let mut command = Command::new(program);
    command.arg(worker::ARGUMENT).arg(serde_json::json!(job).to_string());
    // The node's environment has secrets. By default the allocator would reserve the whole memory limit at once.
    command.env_clear().env("MIMALLOC_ARENA_RESERVE", "64MiB");
    // Tells a build for `tests/coverage` where to write its profile.
    command.envs(std::env::vars_os().filter(|(name, _)| name == "LLVM_PROFILE_FILE"));
    let mut child = command.stdin(input).stdout(output).stderr(Stdio::piped()).kill_on_drop(true).spawn()?;
    let mut report = Vec::new();
    if let Some(stderr) = child.stderr.take() {
        stderr.take(REPORT_BYTES_MAX).read_to_end(&mut report).await?;
    }
    let status = child.wait().await?;
    match status.signal().and_then(Signal::from_named_raw) {
        None if status.success() => {
            serde_json::from_slice(&report).unwrap_or_else(|error| Err(JobError::Failed(error.to_string())))
        }
        Some(Signal::XCPU | Signal::XFSZ | Signal::ABORT) => Err(JobError::Rejected(
            "this file takes too much time or memory to read: send a smaller one".to_owned(),
        )),
        // These come from outside, as when the node is stopped.
        Some(Signal::KILL | Signal::TERM | Signal::INT | Signal::HUP) => Err(JobError::Failed(status.to_string())),
        _ => Err(JobError::damaged()),
    }
}
