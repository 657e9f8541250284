//! The command that follows a backup, such as one that copies it elsewhere.

use std::{path::Path, process::Stdio, time::Duration};

use hubbub_base::failure::Failure;
use rustix::process::{Pid, Signal, kill_process_group};
use tokio::{
    io::{AsyncReadExt, copy, sink},
    process::Command,
};

/// Bytes of its standard error that are reported when it fails.
const STDERR_BYTES_MAX: u64 = 1_000;

/// The process group of a running command, killed when this is dropped.
struct Group(Option<Pid>);

impl Group {
    /// Disarms the guard after the command has exited, so that its background processes survive.
    const fn release(&mut self) {
        self.0 = None;
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        if let Some(group) = self.0 {
            // It may just have ended.
            let _ = kill_process_group(group, Signal::KILL);
        }
    }
}

/// Runs `command` by the shell, with the backup as `$1`; does nothing for an empty one. After `within`, or when
/// the future is dropped, its whole process group is killed.
///
/// # Errors
/// [`Failure::Failed`] with its standard error. The backup stays.
pub async fn run(command: &str, backup: &Path, within: Duration) -> Result<(), Failure> {
    if command.is_empty() {
        return Ok(());
    }
    let failed = |why: String| Failure::Failed(format!("the backup is made, but `backup.command` {why}"));
    let mut child = Command::new("/bin/sh")
        .args(["-c", command, "backup.command"])
        .arg(backup)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .process_group(0)
        .kill_on_drop(true)
        .spawn()
        .map_err(|error| failed(format!("cannot be started: {error}")))?;
    let mut group = Group(child.id().and_then(|id| Pid::from_raw(id.cast_signed())));
    let stderr = child.stderr.take();
    let ended = async {
        let mut output = Vec::new();
        if let Some(mut stderr) = stderr {
            // The rest is read too, or the command would block.
            let _ = (&mut stderr).take(STDERR_BYTES_MAX).read_to_end(&mut output).await;
            let _ = copy(&mut stderr, &mut sink()).await;
        }
        let status = child.wait().await;
        group.release();
        (status, output)
    };
    match tokio::time::timeout(within, ended).await {
        Ok((Ok(status), _)) if status.success() => Ok(()),
        Ok((Ok(status), output)) => {
            let output = String::from_utf8_lossy(&output).trim().replace('\n', "; ");
            Err(failed(format!("failed ({status}){}{output}", if output.is_empty() { "" } else { ": " })))
        }
        Ok((Err(error), _)) => Err(failed(format!("is lost: {error}"))),
        Err(_) => Err(failed(format!("was ended after {} s: see `backup.command_within`", within.as_secs()))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn hook_receives_file_and_reports_failure() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let (file, copy) = (folder.path().join("a b"), folder.path().join("copy"));
        std::fs::write(&file, "x").expect("a writable folder");
        let long = Duration::from_secs(60);
        run("", &file, long).await.expect("there is nothing to do");
        run(&format!("cp \"$1\" '{}'", copy.display()), &file, long).await.expect("it is copied");
        assert!(copy.exists());
        let failed = run("echo no way >&2; exit 3", &file, long).await.expect_err("it fails");
        assert!(failed.to_string().contains("exit status: 3): no way"), "{failed}");
        let hanging = run("sleep 60 & sleep 60", &file, Duration::from_millis(50)).await.expect_err("it hangs");
        assert!(hanging.to_string().contains("was ended"), "{hanging}");
    }
}
