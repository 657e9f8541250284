//! A community's move from another platform: a drill with a real export, and the speed of every format.

pub(crate) mod drill;
pub(crate) mod formats;
mod generated;

use std::{
    net::TcpListener,
    path::{Path, PathBuf},
    process::Stdio,
};

use anyhow::{Context as _, Result, ensure};
use hubbub_client::rest::Rest;
use tempfile::TempDir;
use tokio::process::Command;

use crate::server::Server;

const PASSWORD: &str = "correct horse battery staple";

/// A running node in a temporary folder, with a signed-in owner.
struct Site {
    binary: PathBuf,
    folder: TempDir,
    server: Server,
    owner: Rest,
}

impl Site {
    async fn start(binary: &Path) -> Result<Self> {
        let folder = TempDir::with_prefix("hubbub-bench-")?;
        let is_free = |port: &u16| TcpListener::bind(("127.0.0.1", *port)).is_ok();
        let port = (0..100).map(|_| rand::random_range(10_000..20_000)).find(is_free).context("no port is free")?;
        let (listen, password) = (format!("127.0.0.1:{port}"), folder.path().join("password"));
        let mut serve = command(binary, folder.path());
        serve.args(["serve", "--listen", &listen, "--admin-listen", "127.0.0.1:0", "--rate-limits", "off"]);
        let (server, owner) = (Server::start("the node", serve).await?, Rest::new(&format!("http://{listen}")));
        let mut site = Self { binary: binary.to_owned(), folder, server, owner };
        std::fs::write(&password, PASSWORD)?;
        site.run(&["user", "create", "mover", "--owner", "--password-file", &password.to_string_lossy()]).await?;
        // A large export takes longer than a signed-in token lasts.
        let token = site.run(&["token", "mover", "--ttl", "1 day"]).await?;
        site.owner = site.owner.with_token(String::from_utf8(token)?.trim());
        Ok(site)
    }

    /// Runs a command on this node, and returns what it prints.
    async fn run(&self, arguments: &[&str]) -> Result<Vec<u8>> {
        let done = command(&self.binary, self.folder.path()).args(arguments).output().await?;
        ensure!(done.status.success(), "hubbub {}: {}", arguments.join(" "), String::from_utf8_lossy(&done.stderr));
        Ok(done.stdout)
    }
}

fn command(binary: &Path, folder: &Path) -> Command {
    let mut command = Command::new(binary);
    command.arg("--data-dir").arg(folder.join("data")).stdin(Stdio::null());
    command
}
