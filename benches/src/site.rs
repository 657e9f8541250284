//! A running node in a temporary folder, with a signed-in owner.

use std::{
    net::TcpListener,
    path::{Path, PathBuf},
    process::Stdio,
    time::{Duration, Instant},
};

use anyhow::{Context as _, Result, ensure};
use hubbub_client::rest::Rest;
use hubbub_protocol::ids::{MessageKey, RoomId};
use tempfile::TempDir;
use tokio::process::Command;
use uuid::Uuid;

use crate::server::Server;

pub(crate) const PASSWORD: &str = "correct horse battery staple";

pub(crate) struct Site {
    pub(crate) binary: PathBuf,
    pub(crate) folder: TempDir,
    pub(crate) server: Server,
    pub(crate) owner: Rest,
    pub(crate) port: u16,
}

impl Site {
    pub(crate) async fn start(binary: &Path) -> Result<Self> {
        Self::start_with(binary, &["--rate-limits", "off"]).await
    }

    pub(crate) async fn start_with(binary: &Path, flags: &[&str]) -> Result<Self> {
        let folder = TempDir::with_prefix("hubbub-bench-")?;
        let is_free = |port: &u16| TcpListener::bind(("127.0.0.1", *port)).is_ok();
        let port = (0..100).map(|_| rand::random_range(10_000..20_000)).find(is_free).context("no port is free")?;
        let (listen, password) = (format!("127.0.0.1:{port}"), folder.path().join("password"));
        let mut serve = command(binary, folder.path());
        serve.args(["serve", "--listen", &listen, "--admin-listen", "127.0.0.1:0"]).args(flags);
        let (server, owner) = (Server::start("the node", serve).await?, Rest::new(&format!("http://{listen}")));
        let mut site = Self { binary: binary.to_owned(), folder, server, owner, port };
        std::fs::write(&password, PASSWORD)?;
        site.run(&["user", "create", "mover", "--owner", "--password-file", &password.to_string_lossy()]).await?;
        // A large export takes longer than a signed-in token lasts.
        let token = site.run(&["token", "mover", "--ttl", "1 day"]).await?;
        site.owner = site.owner.with_token(String::from_utf8(token)?.trim());
        Ok(site)
    }

    /// Runs a command on this node, and returns what it prints.
    pub(crate) async fn run(&self, arguments: &[&str]) -> Result<Vec<u8>> {
        let done = command(&self.binary, self.folder.path()).args(arguments).output().await?;
        ensure!(done.status.success(), "hubbub {}: {}", arguments.join(" "), String::from_utf8_lossy(&done.stderr));
        Ok(done.stdout)
    }
}

pub(crate) fn command(binary: &Path, folder: &Path) -> Command {
    let mut command = Command::new(binary);
    command.arg("--data-dir").arg(folder.join("data")).stdin(Stdio::null());
    command
}

const SEND_INTERVAL: Duration = Duration::from_millis(20);

/// Sends messages while `should_continue` returns true, and returns their p99 latency.
pub(crate) async fn p99_ms(
    site: &Site,
    room: RoomId,
    mut should_continue: impl FnMut(usize) -> Result<bool>,
) -> Result<f64> {
    let mut times = Vec::new();
    while times.is_empty() || should_continue(times.len())? {
        let began = Instant::now();
        site.owner.send_message(room, MessageKey(Uuid::now_v7()), "Still here").await?;
        times.push(began.elapsed());
        tokio::time::sleep(SEND_INTERVAL.saturating_sub(began.elapsed())).await;
    }
    times.sort_unstable();
    Ok(times[times.len() * 99 / 100].as_secs_f64() * 1e3)
}
