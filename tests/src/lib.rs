//! The harness for end-to-end tests: real nodes, servers and clients.
//!
//! A [`Node`] runs the binary on a free loopback port with its own data directory, and is killed when dropped. The
//! harness uses only the product's public interfaces.

pub mod archive;
pub mod authority;
pub mod cluster;
pub mod collector;
pub mod cut;
pub mod file_servers;
pub mod history;
pub mod mount;
mod port;
pub mod postgres;
pub mod proxy;
pub mod raw;
pub mod recording_sender;
pub mod redis;
mod script;
pub mod secrets;
pub mod signal;

use std::{
    fs,
    io::{BufRead, BufReader, Write},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    sync::{Arc, Mutex, mpsc},
    thread,
    time::{Duration, Instant},
};

pub use port::{free_port, free_ports};

use hubbub_client::{Client, Config, Updates, rest::Rest};
use hubbub_protocol::rest::SignedIn;
use tempfile::TempDir;

/// How long a node may take until it listens.
const START_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a cluster may take to form, or to be replaced.
const READY_TIMEOUT: Duration = Duration::from_secs(120);
/// How long to wait for an expected log line.
const READ_TIMEOUT: Duration = Duration::from_secs(20);
/// The capacity of the channel for startup output. Further lines are dropped.
const LINES_MAX: usize = 1_024;
/// How much of a node's log is kept in memory. The rest is dropped.
const LOG_BYTES_MAX: usize = 16 * 1024 * 1024;
/// A password that is long enough.
pub const PASSWORD: &str = "correct horse battery";

/// A node under test.
#[derive(Debug)]
pub struct Node {
    child: Child,
    port: u16,
    folder: PathBuf,
    startup_lines: Vec<String>,
    log: Arc<Mutex<String>>,
    /// The temporary folder, if this node created it.
    owned: Option<TempDir>,
}

/// The binary under test: `$HUBBUB_BIN`, or the one built with this test.
///
/// # Panics
/// If it has not been built.
#[must_use]
pub fn program() -> PathBuf {
    if let Some(named) = std::env::var_os("HUBBUB_BIN").filter(|named| !named.is_empty()) {
        return named.into();
    }
    let test = std::env::current_exe().expect("the test binary's path");
    let built = test.ancestors().nth(2).expect("the test binary is in target/…/deps");
    let program = built.join("hubbub");
    assert!(
        program.is_file(),
        "the binary is missing: run the tests with --workspace and without selecting a target"
    );
    program
}

impl Node {
    /// Starts a fresh node where anyone may register, with further flags.
    #[must_use]
    pub fn fresh(flags: &[&str]) -> Self {
        let folder = TempDir::new().expect("a temporary folder");
        let path = folder.path().join("data");
        let mut node = Self::over(&path, free_port(), flags);
        node.owned = Some(folder);
        node
    }

    /// Starts a fresh node with this text as its configuration file.
    ///
    /// # Panics
    /// As [`Node::over`] does.
    #[must_use]
    pub fn configured(text: &str) -> Self {
        let folder = TempDir::new().expect("a temporary folder");
        let config = folder.path().join("hubbub.toml");
        fs::write(&config, text).expect("a writable folder");
        let mut node =
            Self::over(&folder.path().join("data"), free_port(), &["--config", &config.display().to_string()]);
        node.owned = Some(folder);
        node
    }

    /// Starts a fresh node without search, for memory measurements: indexing makes usage vary by about 20 MB.
    #[must_use]
    pub fn without_search() -> Self {
        Self::configured("[search]\nenabled = false\n")
    }

    /// Starts a node over a data directory, on a port.
    ///
    /// # Panics
    /// If it does not listen within 30 s.
    #[must_use]
    pub fn over(folder: &Path, port: u16, flags: &[&str]) -> Self {
        Self::start(folder, port, flags, secrets::levels())
    }

    /// Starts a fresh node with this log filter.
    #[must_use]
    pub fn logging(levels: &str, flags: &[&str]) -> Self {
        let folder = TempDir::new().expect("a temporary folder");
        let path = folder.path().join("data");
        let mut node = Self::start(&path, free_port(), flags, Some(levels));
        node.owned = Some(folder);
        node
    }

    /// Starts a node with these variables, and does not wait for it: see [`Node::ready`].
    #[must_use]
    pub fn launched(folder: &Path, port: u16, variables: &[(&str, String)]) -> Self {
        Self::spawn(folder, port, &[], secrets::levels(), variables).0
    }

    /// Waits until `/readyz` says that it is ready.
    ///
    /// # Panics
    /// On timeout.
    pub async fn ready(&self) {
        let begun = Instant::now();
        let rest = self.rest();
        while rest.get::<serde_json::Value>("/readyz").await.is_err() {
            assert!(begun.elapsed() < READY_TIMEOUT, "the node is not ready: {}", self.log());
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }

    /// Waits until it ends by itself, and returns its exit code.
    ///
    /// # Panics
    /// On timeout.
    pub async fn ended(&mut self) -> Option<i32> {
        let begun = Instant::now();
        loop {
            if let Some(status) = self.child.try_wait().expect("wait for the child") {
                return status.code();
            }
            assert!(begun.elapsed() < READY_TIMEOUT, "the node did not exit: {}", self.log());
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }

    fn start(folder: &Path, port: u16, flags: &[&str], levels: Option<&str>) -> Self {
        let (mut node, receiver) = Self::spawn(folder, port, flags, levels, &[]);
        while !node.startup_lines.iter().any(|line| line.starts_with("listening on http")) {
            match receiver.recv_timeout(START_TIMEOUT) {
                Ok(line) => node.startup_lines.push(line),
                Err(_) => panic!("the node did not start; it said {:#?}", node.startup_lines),
            }
        }
        node
    }

    fn spawn(
        folder: &Path,
        port: u16,
        flags: &[&str],
        levels: Option<&str>,
        variables: &[(&str, String)],
    ) -> (Self, mpsc::Receiver<String>) {
        let mut child = Command::new(program())
            .arg("serve")
            .args(["--data-dir", &folder.display().to_string()])
            .args(["--listen", &format!("127.0.0.1:{port}"), "--admin-listen", "127.0.0.1:0"])
            .args(["--registration", "open"])
            .args(["--rate-limits", "off"].into_iter().filter(|_| !flags.contains(&"--rate-limits")))
            .args(flags)
            .envs(levels.map(|levels| (secrets::LEVELS_VARIABLE, levels)))
            .envs(variables.iter().cloned())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the program starts");
        let (sender, receiver) = mpsc::sync_channel(LINES_MAX);
        let stderr = child.stderr.take().expect("standard error is piped");
        let (log, mut file) = (Arc::<Mutex<String>>::default(), secrets::log());
        let keep = Arc::clone(&log);
        thread::spawn(move || {
            for line in BufReader::new(stderr).lines().map_while(Result::ok) {
                if let Some(file) = &mut file {
                    // A full disk fails elsewhere.
                    let _ = writeln!(file, "{line}");
                }
                let mut kept = keep.lock().expect("not poisoned");
                if kept.len() < LOG_BYTES_MAX {
                    kept.push_str(&line);
                    kept.push('\n');
                }
                drop(kept);
                // The receiver is dropped after startup.
                let _ = sender.try_send(line);
            }
        });
        (Self { child, port, folder: folder.to_owned(), startup_lines: Vec::new(), log, owned: None }, receiver)
    }

    #[must_use]
    pub fn url(&self) -> String {
        let tls = self.startup_lines.iter().any(|line| line.starts_with("listening on https://"));
        format!("{}://127.0.0.1:{}", if tls { "https" } else { "http" }, self.port)
    }

    #[must_use]
    pub const fn port(&self) -> u16 {
        self.port
    }

    /// The lines that it printed before it began listening.
    #[must_use]
    pub fn startup_log(&self) -> &[String] {
        &self.startup_lines
    }

    /// Its log so far.
    #[must_use]
    pub fn log(&self) -> String {
        self.log.lock().expect("not poisoned").clone()
    }

    /// Waits until the log contains all of `texts`, and returns it.
    ///
    /// # Panics
    /// On timeout.
    pub async fn log_with(&self, texts: &[&str]) -> String {
        let begun = Instant::now();
        loop {
            let log = self.log();
            let missing: Vec<_> = texts.iter().filter(|text| !log.contains(**text)).collect();
            if missing.is_empty() {
                return log;
            }
            assert!(begun.elapsed() < READ_TIMEOUT, "nothing was logged of {missing:?}: {log}");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// The address of its admin listener.
    #[must_use]
    pub fn admin(&self) -> &str {
        let announced = self.startup_lines.iter().find_map(|line| line.split_once("health and metrics on http://"));
        announced.expect("the node logs its admin address").1
    }

    /// Its data directory.
    #[must_use]
    pub fn folder(&self) -> &Path {
        &self.folder
    }

    #[must_use]
    pub fn pid(&self) -> u32 {
        self.child.id()
    }

    /// An unauthenticated REST client.
    #[must_use]
    pub fn rest(&self) -> Rest {
        Rest::new(&self.url())
    }

    /// Registers a user.
    ///
    /// # Panics
    /// When the node refuses.
    pub async fn person(&self, name: &str) -> Person {
        let signed = self.rest().register(name, PASSWORD).await.expect("anyone may register");
        planted(&signed);
        Person { rest: self.rest().with_token(&signed.access_token), signed, url: self.url() }
    }

    /// Signs in an existing user with [`PASSWORD`].
    ///
    /// # Panics
    /// When the node refuses.
    pub async fn signs_in(&self, name: &str) -> Person {
        let signed = self.rest().login(name, PASSWORD).await.expect("the account is there");
        planted(&signed);
        Person { rest: self.rest().with_token(&signed.access_token), signed, url: self.url() }
    }

    /// Sends SIGKILL.
    pub fn kill(&mut self) {
        // It may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }

    fn signal(&self, name: &str) {
        signal::send(self.pid(), name).expect("the node runs");
    }

    /// Pauses the node while `meanwhile` runs. The kernel buffers what clients send.
    ///
    /// # Panics
    /// When it does not run.
    pub fn paused<T>(&self, meanwhile: impl FnOnce() -> T) -> T {
        signal::pause(self.pid()).expect("the node runs");
        let outcome = meanwhile();
        self.signal("-CONT");
        outcome
    }

    /// Sends SIGTERM, waits, and returns the exit code.
    pub fn stop(&mut self) -> Option<i32> {
        self.signal("-TERM");
        self.child.wait().expect("wait for the child").code()
    }

    /// Kills it and starts it again over the same data, on the same port.
    #[must_use]
    pub fn kill_and_restart(mut self, flags: &[&str]) -> Self {
        self.kill();
        let mut next = Self::over(&self.folder, self.port, flags);
        next.owned = self.owned.take();
        next
    }

    /// Its resident memory.
    ///
    /// # Panics
    /// When it does not run.
    #[must_use]
    pub fn memory_bytes(&self) -> u64 {
        let status = fs::read_to_string(format!("/proc/{}/status", self.pid())).expect("the node runs");
        let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:")).expect("a size");
        let kib: u64 = line.trim().trim_end_matches(" kB").parse().expect("a number");
        kib * 1024
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.kill();
    }
}

fn planted(signed: &SignedIn) {
    secrets::plant("password", PASSWORD);
    secrets::plant("access-token", &signed.access_token);
    secrets::plant("refresh-token", &signed.refresh_token);
}

/// A signed-in user.
#[derive(Debug)]
pub struct Person {
    /// REST as this person.
    pub rest: Rest,
    /// Tokens and account.
    pub signed: SignedIn,
    url: String,
}

impl Person {
    pub async fn connects(&self) -> (Client, Updates) {
        let config = Config::new(&self.url, &self.signed.access_token);
        Client::connect(config).await.expect("the token is accepted")
    }
}
