//! PostgreSQL servers for tests: real ones, started by `tests/postgres`.
//!
//! Most tests create a database on a shared server: `$HUBBUB_TEST_POSTGRES`, which a nextest setup script provides, or
//! else one started for this process. A test that stops its server uses a private [`Server`].

use std::{
    net::Ipv4Addr,
    os::unix::{
        fs::{MetadataExt, PermissionsExt, chown},
        process::CommandExt,
    },
    path::Path,
    process::Command,
    sync::{
        OnceLock,
        atomic::{AtomicU32, Ordering},
    },
    time::{Duration, Instant},
};

use tempfile::TempDir;

use crate::{authority::Authority, free_port, script};

/// Names the server that tests share.
const SHARED: &str = "HUBBUB_TEST_POSTGRES";
/// Set if the shared server was started for this run.
const TEMPORARY: &str = "HUBBUB_TEST_POSTGRES_TEMPORARY";

/// Names a further address that a server listens on.
const ALSO: &str = "HUBBUB_POSTGRES_ALSO";

/// How long a server may take to apply a setting.
const SETTING_TIMEOUT: Duration = Duration::from_secs(10);

fn script(arguments: &[&str]) -> String {
    script::run("postgres", arguments, None)
}

fn script_with(arguments: &[&str], also: Option<Ipv4Addr>) -> String {
    script::run("postgres", arguments, also.map(|also| (ALSO, also.to_string())))
}

/// The URL of the server that tests share, as its superuser.
///
/// # Panics
/// When there is none and none can be started; the panic says how to install one.
#[must_use]
pub fn shared() -> &'static str {
    static URL: OnceLock<String> = OnceLock::new();
    script::shared(&URL, SHARED, "postgres")
}

/// Whether the shared server is deleted when the tests end.
#[must_use]
pub fn shared_is_temporary() -> bool {
    let is_set = |name: &str| std::env::var_os(name).is_some_and(|value| !value.is_empty());
    !is_set(SHARED) || is_set(TEMPORARY)
}

/// `url` with its database replaced by `name`.
#[must_use]
pub fn database_of(url: &str, name: &str) -> String {
    url.rsplit_once('/').map_or_else(|| url.to_owned(), |(server, _)| format!("{server}/{name}"))
}

/// A fresh, empty database on the server that tests share.
///
/// # Panics
/// When the server refuses.
#[must_use]
pub fn fresh_database() -> String {
    static NEXT: AtomicU32 = AtomicU32::new(0);
    let name = format!("hubbub_whole_{}_{}", std::process::id(), NEXT.fetch_add(1, Ordering::Relaxed));
    sql(shared(), &format!("CREATE DATABASE {name}"));
    database_of(shared(), &name)
}

/// Runs SQL; returns what it printed.
///
/// # Panics
/// When the server refuses.
pub fn sql(url: &str, sql: &str) -> String {
    let done = Command::new("psql").args([url, "-Atqc", sql]).output().expect("psql runs");
    script::stdout_of("psql", &done)
}

/// A server private to one test.
#[derive(Debug)]
pub struct Server {
    folder: TempDir,
    url: String,
    also: Option<Ipv4Addr>,
}

/// A temporary folder that the server's user can enter.
fn open_folder() -> TempDir {
    let folder = TempDir::with_prefix("hubbub-postgres-").expect("a temporary folder");
    std::fs::set_permissions(folder.path(), PermissionsExt::from_mode(0o755)).expect("a writable folder");
    folder
}

impl Server {
    /// Starts a new server, on a port that stays reserved while it is down.
    ///
    /// # Panics
    /// When none can be started; the panic says how to install one.
    #[must_use]
    pub fn start() -> Self {
        Self::start_also_at(None)
    }

    /// Like [`Server::start`], but also listens on `also` and accepts clients from its /24 network.
    ///
    /// # Panics
    /// As [`Server::start`].
    #[must_use]
    pub fn start_also_at(also: Option<Ipv4Addr>) -> Self {
        Self::start_in(open_folder(), also)
    }

    /// Starts an asynchronous standby of this server.
    #[must_use]
    pub fn standby(&self) -> Self {
        let folder = open_folder();
        script(&["copy", &folder.path().display().to_string(), &self.url]);
        Self::start_in(folder, None)
    }

    /// Waits until `query` gives `expected`.
    ///
    /// # Panics
    /// On timeout.
    pub fn wait_for(&self, query: &str, expected: &str) {
        let begun = Instant::now();
        while self.sql(query) != expected {
            assert!(begun.elapsed() < SETTING_TIMEOUT, "`{query}` does not give `{expected}`");
            self.sql("SELECT pg_sleep(0.02)");
        }
    }

    /// Changes a setting of the running server.
    pub fn set(&self, name: &str, value: &str) {
        self.sql(&format!("ALTER SYSTEM SET {name} = '{value}'"));
        self.sql("SELECT pg_reload_conf()");
        self.wait_for(&format!("SHOW {name}"), value);
    }

    /// Lets this standby catch up with `primary`, and then receive nothing more.
    pub fn fall_behind(&self, primary: &Self) {
        let written = primary.sql("SELECT pg_current_wal_flush_lsn()");
        self.wait_for(&format!("SELECT pg_last_wal_replay_lsn() >= '{written}'"), "t");
        self.set("primary_conninfo", "");
        self.wait_for("SELECT count(*) FROM pg_stat_wal_receiver", "0");
    }

    fn start_in(folder: TempDir, also: Option<Ipv4Addr>) -> Self {
        let url = script_with(&["start", &folder.path().display().to_string(), &free_port().to_string()], also);
        Self { folder, url, also }
    }

    /// Its URL, as its superuser.
    #[must_use]
    pub fn url(&self) -> &str {
        &self.url
    }

    fn folder(&self) -> String {
        self.folder.path().display().to_string()
    }

    /// Its URL at the additional address, or on loopback if there is none.
    #[must_use]
    pub fn url_from_elsewhere(&self) -> String {
        self.also.map_or_else(|| self.url.clone(), |also| self.url.replacen("127.0.0.1", &also.to_string(), 1))
    }

    #[must_use]
    pub fn port(&self) -> u16 {
        let (_, rest) = self.url.rsplit_once(':').expect("a port");
        rest.split('/').next().and_then(|port| port.parse().ok()).expect("a port")
    }

    /// The postmaster's process id; `None` while it is stopped.
    #[must_use]
    pub fn pid(&self) -> Option<u32> {
        let noted = std::fs::read_to_string(self.folder.path().join("data/postmaster.pid")).ok()?;
        noted.lines().next()?.trim().parse().ok()
    }

    /// Stops it as an operator does: sessions are ended, and what was committed is kept.
    pub fn stop(&self) {
        script(&["stop", &self.folder(), "fast"]);
    }

    /// Stops it immediately, simulating a crash.
    pub fn crash(&self) {
        script(&["stop", &self.folder(), "immediate"]);
    }

    /// Starts it again, on the same port.
    pub fn start_again(&self) {
        script_with(&["start", &self.folder(), &self.port().to_string()], self.also);
    }

    /// The server's folder, which its user can read.
    #[must_use]
    pub fn place(&self) -> &Path {
        self.folder.path()
    }

    /// Gives `path` to the server's user.
    ///
    /// # Panics
    /// When this is neither root nor that user.
    pub fn give(&self, path: &Path) {
        chown(path, Some(self.owner().0), None).expect("root, or the server's own user");
    }

    /// User and group that it runs as.
    fn owner(&self) -> (u32, u32) {
        let data = self.folder.path().join("data").metadata().expect("the server's folder");
        (data.uid(), data.gid())
    }

    /// Limits the file size for new sessions.
    ///
    /// # Panics
    /// When the system refuses.
    pub fn limit_files(&self, bytes: &str) {
        let (pid, limit) = (self.pid().expect("it runs").to_string(), format!("--fsize={bytes}:unlimited"));
        let mut prlimit = Command::new("prlimit");
        prlimit.args(["--pid", &pid, &limit]);
        let (user, group) = self.owner();
        if Path::new("/proc/self").metadata().is_ok_and(|own| own.uid() != user) {
            prlimit.uid(user).gid(group);
        }
        assert!(prlimit.status().is_ok_and(|done| done.success()), "prlimit failed");
    }

    /// Enables TLS with the certificate that `authority` has issued.
    pub fn speak_tls(&self, authority: &Authority) {
        let data = self.folder.path().join("data");
        for (from, to) in [("cert.pem", "server.crt"), ("key.pem", "server.key")] {
            let to = data.join(to);
            std::fs::copy(authority.file(from), &to).expect("the server's folder is writable");
            // The server refuses a key that others may read.
            std::fs::set_permissions(&to, PermissionsExt::from_mode(0o600)).expect("our own file");
            self.give(&to);
        }
        self.set("ssl", "on");
    }

    /// Runs SQL on its first database; returns what it printed.
    pub fn sql(&self, sql: &str) -> String {
        self::sql(&self.url, sql)
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("postgres");
        // It may be stopped already.
        let _ = Command::new(script).args(["stop", &self.folder(), "immediate"]).output();
    }
}
