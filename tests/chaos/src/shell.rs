//! Runs the system's tools. A round works in its own folder, so its paths need no quoting.

use std::process::{Child, Command, Stdio};

use anyhow::{Result, ensure};

fn bash(script: &str) -> Command {
    let mut command = Command::new("bash");
    command.args(["-euo", "pipefail", "-c", script]).stdin(Stdio::null());
    command
}

/// Runs `script`, and returns what it printed.
pub(crate) fn sh(script: &str) -> Result<String> {
    let done = bash(script).output()?;
    ensure!(done.status.success(), "`{script}`: {}", String::from_utf8_lossy(&done.stderr).trim());
    Ok(String::from_utf8_lossy(&done.stdout).trim().to_owned())
}

/// A process that is killed when this is dropped.
pub(crate) struct Background(pub(crate) Child);

impl Background {
    pub(crate) fn of(command: &mut Command) -> Result<Self> {
        Ok(Self(command.stdout(Stdio::null()).stderr(Stdio::null()).spawn()?))
    }

    pub(crate) fn sh(script: &str) -> Result<Self> {
        Self::of(&mut bash(script))
    }
}

impl Drop for Background {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// A script that runs when this is dropped, so that a fault ends even if its round is interrupted.
pub(crate) struct Undo(pub(crate) String);

impl Drop for Undo {
    fn drop(&mut self) {
        // What stays broken fails the recovery that follows.
        let _ = sh(&self.0);
    }
}
