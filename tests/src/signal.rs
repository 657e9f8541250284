//! Signals to the processes that a test has started.

use std::{
    fmt::Display,
    fs,
    process::Command,
    thread,
    time::{Duration, Instant},
};

use anyhow::ensure;

/// How long the threads of a process may take to stop. One that is writing to a disk finishes that first.
const STOP_TIMEOUT: Duration = Duration::from_secs(30);

/// Sends the signal `name`, such as `-TERM`.
pub fn send(pid: impl Display, name: &str) -> anyhow::Result<()> {
    let sent = Command::new("kill").args([name, &pid.to_string()]).status()?;
    ensure!(sent.success(), "process {pid} is gone");
    Ok(())
}

/// Sends `SIGSTOP` and waits until every thread has stopped. `kill` returns earlier, and on a busy machine the threads
/// keep working until the one that received the signal is scheduled.
#[expect(clippy::disallowed_methods, reason = "what follows must not begin before the process has stopped")]
pub fn pause(pid: impl Display) -> anyhow::Result<()> {
    send(&pid, "-STOP")?;
    let begun = Instant::now();
    while !is_paused(&pid)? {
        ensure!(begun.elapsed() < STOP_TIMEOUT, "process {pid} does not stop");
        thread::sleep(Duration::from_millis(2));
    }
    Ok(())
}

fn is_paused(pid: impl Display) -> anyhow::Result<bool> {
    for thread in fs::read_dir(format!("/proc/{pid}/task"))? {
        // A thread that has just exited has no status.
        let Ok(status) = fs::read_to_string(thread?.path().join("status")) else { continue };
        if !status.contains("State:\tT") {
            return Ok(false);
        }
    }
    Ok(true)
}
