//! The nodes of a lab, run as an operator would run them: `init`, `token create`, `join`, `serve`, and signals.
//!
//! # Invariants
//!
//! * A node is addressed by its index in the lab, starting at 0; only this module knows its number in the cluster.
//! * Every process is a child, and is killed by its id when this value is dropped.

use std::{
    fs::File,
    path::{Path, PathBuf},
    process::{Child, Command, ExitStatus, Output, Stdio},
    sync::{Arc, Mutex},
    time::Duration,
};

use anyhow::{Context as _, bail};
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
    time::{Instant, sleep, timeout},
};

use super::{lab::Lab, load_balancer::Health};
use crate::{postgres::Server, secrets};

mod asking;
mod founding;

/// How long a node may take to become ready. An election and settling as a member take 5 s; the rest allows for a
/// busy machine.
pub const READY_TIMEOUT: Duration = Duration::from_secs(60);
/// How long a node may take to hand everything over and exit.
const EXIT_TIMEOUT: Duration = Duration::from_secs(90);
/// The interval and timeout of health checks.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(1);
/// How long an operator command may take.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(60);

/// How a node and its commands are started.
#[derive(Debug, Clone)]
pub struct Launch {
    pub program: PathBuf,
    /// Its environment variables; of two with one name, the later counts.
    pub environment: Vec<(String, String)>,
}

#[derive(Debug)]
pub struct Members {
    /// Where they run. Its places beyond [`Members::len`] are spare.
    pub lab: Lab,
    /// The database server; without one, a single node uses the embedded store.
    pub server: Option<Arc<Server>>,
    nodes: usize,
    folder: PathBuf,
    launches: Vec<Mutex<Launch>>,
    children: Vec<Mutex<Option<Child>>>,
}

fn signal(child: &Child, name: &str) -> anyhow::Result<()> {
    crate::signal::send(child.id(), name)
}

impl Members {
    /// Configures `nodes` nodes and the spare ones, and starts none.
    ///
    /// # Errors
    /// If `folder` cannot be written.
    pub fn new(
        lab: Lab,
        nodes: usize,
        server: Option<Server>,
        launch: &Launch,
        folder: &Path,
    ) -> anyhow::Result<Self> {
        let children = (0..lab.nodes()).map(|_| Mutex::new(None)).collect();
        let launches = (0..lab.nodes()).map(|_| Mutex::new(launch.clone())).collect();
        let members =
            Self { lab, server: server.map(Arc::new), nodes, folder: folder.to_owned(), launches, children };
        (0..members.lab.nodes()).try_for_each(|node| members.configure(node))?;
        Ok(members)
    }

    /// How a node is started from now on.
    pub fn launch(&self, node: usize) -> std::sync::MutexGuard<'_, Launch> {
        self.launches[node].lock().expect("not poisoned")
    }

    /// A node's data directory.
    #[must_use]
    pub fn folder(&self, node: usize) -> PathBuf {
        self.folder.join(format!("n{node}"))
    }

    fn config(&self, node: usize) -> PathBuf {
        self.folder.join(format!("n{node}.toml"))
    }

    /// Uses the default settings, apart from addresses, open registration and disabled rate limits.
    fn configure(&self, node: usize) -> anyhow::Result<()> {
        let (address, ports) = (self.lab.address(node), self.lab.ports(node));
        let text = format!(
            "[listen]\npublic = \"{address}:{}\"\nadmin = \"{address}:{}\"\n\n[cluster]\nlisten = \"{address}:{}\"\n\
             name = \"n{node}\"\n\n[store]\nurl = \"{}\"\n\n[auth]\nregistration = \"open\"\n\n[edge]\n\
             rate_limits = false\n",
            ports.public,
            ports.admin,
            ports.cluster,
            self.server.as_ref().map_or_else(|| "sqlite".to_owned(), |server| server.url_from_elsewhere()),
        );
        Ok(std::fs::write(self.config(node), text)?)
    }

    /// The program, with a node's data directory and configuration.
    #[must_use]
    pub fn command(&self, node: usize) -> Command {
        let Launch { program, environment } = self.launch(node).clone();
        let mut command = self.lab.command(node, &program);
        command.arg("--data-dir").arg(self.folder(node)).arg("--config").arg(self.config(node));
        command.stdin(Stdio::null()).envs(environment);
        command
    }

    /// Runs an operator command on a node; returns its exit status and output.
    ///
    /// # Errors
    /// If it does not exit.
    pub async fn run(&self, node: usize, arguments: &[&str]) -> anyhow::Result<Output> {
        let mut command = self.command(node);
        command.args(arguments);
        let mut command = tokio::process::Command::from(command);
        let done = timeout(COMMAND_TIMEOUT, command.kill_on_drop(true).output()).await;
        Ok(done.with_context(|| format!("hubbub {arguments:?} did not end"))??)
    }

    /// Runs an operator command on a node; returns what it printed.
    ///
    /// # Errors
    /// The command's error output.
    pub async fn run_cli(&self, node: usize, arguments: &[&str]) -> anyhow::Result<String> {
        let done = self.run(node, arguments).await?;
        if !done.status.success() {
            let stderr = String::from_utf8_lossy(&done.stderr);
            // Some commands have a token among their arguments.
            bail!("hubbub {} of n{node}: {}", arguments.first().unwrap_or(&""), stderr.trim());
        }
        Ok(String::from_utf8_lossy(&done.stdout).into_owned())
    }

    /// The number of nodes.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.nodes
    }

    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.nodes == 0
    }

    /// Where clients reach each node.
    #[must_use]
    pub fn urls(&self) -> Vec<String> {
        (0..self.len()).map(|node| self.url(node)).collect()
    }

    /// Where clients reach a node.
    #[must_use]
    pub fn url(&self, node: usize) -> String {
        format!("http://{}:{}", self.lab.address(node), self.lab.ports(node).public)
    }

    /// The path of a node's log file.
    #[must_use]
    pub fn log(&self, node: usize) -> PathBuf {
        let own = self.folder.file_name().unwrap_or_default().to_string_lossy();
        match secrets::folder() {
            Some(kept) => kept.join(format!("{}-{own}-n{node}.log", std::process::id())),
            None => self.folder.join(format!("n{node}.log")),
        }
    }

    fn child(&self, node: usize) -> std::sync::MutexGuard<'_, Option<Child>> {
        self.children[node].lock().expect("not poisoned")
    }

    /// Starts a stopped node.
    ///
    /// # Errors
    /// If the program cannot be started.
    pub fn start(&self, node: usize) -> anyhow::Result<()> {
        let log = File::options().create(true).append(true).open(self.log(node))?;
        let mut command = self.command(node);
        secrets::plant("text", secrets::TEXT);
        command.envs(secrets::levels().map(|levels| (secrets::LEVELS_VARIABLE, levels)));
        command.arg("serve").stdout(Stdio::null()).stderr(log);
        *self.child(node) = Some(command.spawn().context("the program cannot be started")?);
        Ok(())
    }

    /// The process id of a running node.
    #[must_use]
    pub fn pid(&self, node: usize) -> Option<u32> {
        self.child(node).as_ref().map(Child::id)
    }

    /// Whether the node's process is alive, even if paused.
    #[must_use]
    pub fn runs(&self, node: usize) -> bool {
        self.child(node).as_mut().is_some_and(|child| matches!(child.try_wait(), Ok(None)))
    }

    /// How a node has ended, if it did so by itself.
    #[must_use]
    pub fn exit(&self, node: usize) -> Option<ExitStatus> {
        self.child(node).as_mut()?.try_wait().ok()?
    }

    /// Kills a node.
    pub fn kill(&self, node: usize) {
        if let Some(mut child) = self.child(node).take() {
            // It does not matter if it has already died.
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    /// Pauses a node: it keeps its connections and does nothing.
    ///
    /// # Errors
    /// When it is gone.
    pub fn pause(&self, node: usize) -> anyhow::Result<()> {
        self.child(node).as_ref().map_or_else(|| bail!("n{node} does not run"), |child| signal(child, "-STOP"))
    }

    /// Resumes a paused node.
    ///
    /// # Errors
    /// If it is gone.
    pub fn go_on(&self, node: usize) -> anyhow::Result<()> {
        self.child(node).as_ref().map_or_else(|| bail!("n{node} does not run"), |child| signal(child, "-CONT"))
    }

    /// Asks a node to shut down, and waits for it to exit.
    ///
    /// # Errors
    /// If it does not exit, or exits with an error. The process is dead either way.
    pub async fn stop(&self, node: usize) -> anyhow::Result<()> {
        let Some(mut child) = self.child(node).take() else { bail!("n{node} does not run") };
        signal(&child, "-TERM")?;
        let until = Instant::now() + EXIT_TIMEOUT;
        while Instant::now() < until {
            if let Some(status) = child.try_wait()? {
                if status.success() {
                    return Ok(());
                }
                bail!("n{node} was asked to end and said {status}");
            }
            sleep(Duration::from_millis(20)).await;
        }
        child.kill()?;
        child.wait()?;
        bail!("n{node} did not end within {} s of SIGTERM", EXIT_TIMEOUT.as_secs())
    }

    /// Waits until a node is serving.
    ///
    /// # Errors
    /// If it is not ready in time; includes the tail of its log.
    pub async fn wait_until_ready(&self, node: usize, within: Duration) -> anyhow::Result<()> {
        let until = Instant::now() + within;
        while Instant::now() < until {
            if self.is_ready(node).await {
                return Ok(());
            }
            if !self.runs(node) {
                if !self.exited_without_database(node) {
                    bail!("n{node} ended by itself; it said:\n{}", self.log_tail(node));
                }
                self.start(node)?;
            }
            sleep(Duration::from_millis(100)).await;
        }
        bail!("n{node} is not ready after {} s; it said:\n{}", within.as_secs(), self.log_tail(node))
    }

    /// Whether a node aborted its startup because the database was unavailable; its service would restart it
    /// (`deploy/systemd`). A node that is already serving must not exit for that reason.
    #[must_use]
    pub fn exited_without_database(&self, node: usize) -> bool {
        let output = std::fs::read_to_string(self.log(node)).unwrap_or_default();
        // Every start logs the first phrase, and logs the second once the node is serving.
        let since_start = output.rsplit("clients may hold").next().unwrap_or_default();
        let last = since_start.lines().next_back().unwrap_or_default();
        last.starts_with("hubbub: ") && last.contains("the database") && !since_start.contains("this is node")
    }

    /// The tail of a node's log.
    #[must_use]
    pub fn log_tail(&self, node: usize) -> String {
        let output = std::fs::read_to_string(self.log(node)).unwrap_or_default();
        let lines: Vec<&str> = output.lines().collect();
        lines[lines.len().saturating_sub(12)..].join("\n")
    }

    /// Whether a node reports that it is ready.
    pub async fn is_ready(&self, node: usize) -> bool {
        let address = (self.lab.address(node), self.lab.ports(node).admin);
        let request = async {
            let mut stream = TcpStream::connect(address).await?;
            stream.write_all(b"GET /readyz HTTP/1.1\r\nHost: lab\r\nConnection: close\r\n\r\n").await?;
            let mut begun = [0; 12];
            stream.read_exact(&mut begun).await?;
            Ok::<_, std::io::Error>(begun.ends_with(b" 200"))
        };
        timeout(RESPONSE_TIMEOUT, request).await.is_ok_and(|answered| answered.unwrap_or(false))
    }

    /// Polls the health of all nodes, as a load balancer does. Stops when the last receiver is dropped.
    #[must_use]
    pub fn watched(self: &Arc<Self>) -> Health {
        let (sender, health) = tokio::sync::watch::channel(vec![true; self.len()]);
        let members = Arc::downgrade(self);
        tokio::spawn(async move {
            while !sender.is_closed() {
                let Some(members) = members.upgrade() else { return };
                let checks = (0..members.len()).map(|node| members.is_ready(node));
                let health = futures_util::future::join_all(checks).await;
                drop(members);
                sender.send_if_modified(|known| {
                    let news = *known != health;
                    *known = health;
                    news
                });
                sleep(POLL_INTERVAL).await;
            }
        });
        health
    }
}

impl Drop for Members {
    fn drop(&mut self) {
        for node in 0..self.children.len() {
            self.kill(node);
        }
    }
}
