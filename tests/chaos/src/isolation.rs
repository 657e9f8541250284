//! Runs a round in namespaces of its own, so that no packet leaves it, and no process or mount outlives it.

use std::{ffi::OsStr, process::Stdio};

use anyhow::Result;
use tokio::{
    process::Command,
    signal::unix::{SignalKind, signal},
};

const INSIDE: &str = "HUBBUB_CHAOS_ISOLATED";
/// Unmounts must reach the mount namespaces that `ip netns exec` makes. The shell stays, to reap orphans.
const PREPARE: &str = r#"mount -t tmpfs tmpfs /run; mkdir -m 1777 /run/tmp; mount --make-rshared /; ip link set lo up
TMPDIR=/run/tmp "$@" || exit"#;

pub(crate) fn is_inside() -> bool {
    std::env::var_os(INSIDE).is_some()
}

/// This program in new namespaces. It ends when its standard input closes.
pub(crate) fn command(arguments: impl IntoIterator<Item = impl AsRef<OsStr>>) -> Result<Command> {
    let mut command = Command::new("unshare");
    command.args(["--net", "--mount", "--pid", "--fork", "--mount-proc", "bash", "-ec", PREPARE, "bash"]);
    command.arg(std::env::current_exe()?).args(arguments).env(INSIDE, "yes").stdin(Stdio::piped()).process_group(0);
    for proxy in ["http_proxy", "https_proxy", "all_proxy"] {
        command.env_remove(proxy).env_remove(proxy.to_uppercase());
    }
    Ok(command)
}

/// Runs a [`command`] to its end, and returns its exit code.
pub(crate) async fn run(command: &mut Command) -> Result<u8> {
    let mut child = command.spawn()?;
    // Waiting would close it.
    let _input = child.stdin.take();
    Ok(child.wait().await?.code().and_then(|code| code.try_into().ok()).unwrap_or(2))
}

/// Returns when this process is to end.
pub(crate) async fn interrupted() -> Result<()> {
    let (mut term, mut int) = (signal(SignalKind::terminate())?, signal(SignalKind::interrupt())?);
    let (mut input, mut nowhere) = (tokio::io::stdin(), tokio::io::sink());
    tokio::select! {
        _ = term.recv() => {}
        _ = int.recv() => {}
        _ = tokio::io::copy(&mut input, &mut nowhere), if is_inside() => {}
    }
    Ok(())
}
