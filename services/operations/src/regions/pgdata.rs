//! A data directory of PostgreSQL on this machine, and its replacement by a copy of another server's.
//!
//! # Failure
//!
//! The server is stopped only once the copy is complete. If the copy does not start, the old directory is put back, and
//! started if it was running.

use std::{
    fs::{self, File, Metadata},
    io::{self, Read as _, Seek as _, SeekFrom, Write as _},
    net::IpAddr,
    os::unix::fs::{MetadataExt as _, OpenOptionsExt as _, chown, fchown},
    path::{Path, PathBuf},
    process::Stdio,
};

use hubbub_base::{clock::SystemClock, failure::Failure};
use hubbub_protocol::ports::Clock as _;
use hubbub_storage::PostgresUrl;
use tokio::process::Command;

use super::{
    conninfo::{self, Conninfo},
    database::connect,
};

/// How long the server may take to stop, or to accept connections.
const WAIT: &str = "--timeout=600";
/// Where the server logs until something else restarts it, and how much of a log an error quotes.
const LOG: &str = "rejoin.log";
const QUOTED_BYTES: u64 = 4_096;
const QUOTED_LINES: usize = 8;
const SETTINGS: &str = "postgresql.auto.conf";
/// With the folders `pg_*`, what a copy takes from its source. Everything else describes the server.
const DATA: [&str; 6] = ["base", "global", "PG_VERSION", "backup_label", "backup_manifest", "tablespace_map"];
/// What describes only the server's last run.
const TRANSIENT: [&str; 6] =
    ["postmaster.pid", "standby.signal", "recovery.signal", "current_logfiles", "lost+found", LOG];

#[derive(Debug)]
pub(super) struct Pgdata {
    path: PathBuf,
    owner: Metadata,
    /// The folder of PostgreSQL's programs, which distributions keep off the search path.
    programs: PathBuf,
    /// The arguments of its last start.
    arguments: Vec<String>,
    has_setpriv: bool,
}

impl Pgdata {
    pub(super) async fn open(path: &Path) -> Result<Self, Failure> {
        let path = fs::canonicalize(path).map_err(|error| Failure::unread(path, &error))?;
        let owner = fs::metadata(&path).map_err(|error| Failure::unread(&path, &error))?;
        let file = path.join("postmaster.opts");
        let started_by = fs::read_to_string(&file).map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => Failure::NotFound(format!(
                "{} is missing: name the data directory of a server that has been started before",
                file.display()
            )),
            _ => Failure::unread(&file, &error),
        })?;
        let mut words = started_by.trim_end().split(" \"").map(|word| word.trim_end_matches('"').to_owned());
        let programs = PathBuf::from(words.next().unwrap_or_default()).with_file_name("");
        let mut pgdata = Self { path, owner, programs, arguments: words.collect(), has_setpriv: true };
        pgdata.has_setpriv = run(pgdata.program("pg_ctl").arg("--version")).await.is_ok();
        run(pgdata.program("pg_ctl").arg("--version")).await.map_err(|why| {
            Failure::Failed(format!(
                "cannot run pg_ctl in {}: run this on the database's machine ({why})",
                pgdata.programs.display()
            ))
        })?;
        Ok(pgdata)
    }

    /// One of PostgreSQL's programs, run as the directory's owner.
    fn program(&self, name: &str) -> Command {
        let (file, user, group) = (self.programs.join(name), self.owner.uid(), self.owner.gid());
        let mut command = Command::new(&file);
        if rustix::process::geteuid().is_root() {
            if self.has_setpriv {
                // The standard library drops the user's other groups, through which Debian's server reads its TLS key.
                command = Command::new("setpriv");
                command
                    .args([format!("--reuid={user}"), format!("--regid={group}")])
                    .arg("--init-groups")
                    .arg(file);
            } else {
                command.uid(user).gid(group);
            }
            // libpq would look for certificates in root's home.
            command.env_remove("HOME");
        }
        command.current_dir("/").env("PGDATA", &self.path);
        command
    }

    /// The value that the server's files give a setting; empty if they cannot be read.
    async fn setting(&self, name: &str) -> String {
        let mut postgres = self.program("postgres");
        run(postgres.args(["-C", name]).args(&self.arguments).arg("-D").arg(&self.path)).await.unwrap_or_default()
    }

    async fn is_running(&self) -> bool {
        run(self.program("pg_ctl").arg("status")).await.is_ok()
    }

    /// A line of the running server's lock file.
    fn lock_line(&self, index: usize) -> Option<String> {
        let lines = fs::read_to_string(self.path.join("postmaster.pid")).ok()?;
        lines.lines().nth(index).map(|line| line.trim().to_owned()).filter(|line| !line.is_empty())
    }

    /// Whether `url` leads to this directory's server: a session there is a child of its process.
    pub(super) async fn is_served_at(&self, url: &PostgresUrl) -> bool {
        let Some(postmaster) = self.lock_line(0) else { return false };
        let Ok(mut server) = connect(url).await else { return false };
        let Ok(process) = server.process().await else { return false };
        let status = fs::read_to_string(format!("/proc/{process}/status")).unwrap_or_default();
        status.lines().any(|line| line.strip_prefix("PPid:").is_some_and(|parent| parent.trim() == postmaster))
    }

    /// Where the running server itself says that it listens, with the credentials of `like`.
    pub(super) async fn local_url(&self, like: &PostgresUrl) -> Option<PostgresUrl> {
        let (host, port) = (self.lock_line(5).or_else(|| self.lock_line(4))?, self.lock_line(3)?);
        let host = if ["*", "0.0.0.0", "localhost"].contains(&host.as_str()) { "127.0.0.1" } else { &host };
        let mut local = Conninfo::of(like).with("port", &port);
        local.take("hostaddr");
        // With an address, `host` remains the name that a certificate must have.
        let local = local.with(if host.parse::<IpAddr>().is_ok() { "hostaddr" } else { "host" }, host);
        if self.is_running().await { local.url() } else { None }
    }

    fn beside(&self, ending: &str) -> PathBuf {
        PathBuf::from(format!("{}.{ending}", self.path.display()))
    }

    /// Replaces the data by a copy of `source`, and starts it as a standby of `upstream`. Returns where the old
    /// data is.
    pub(super) async fn replace(&self, source: &PostgresUrl, upstream: Conninfo) -> Result<PathBuf, Failure> {
        // Two runs would remove each other's copy.
        let lock = File::open(&self.path).map_err(|error| Failure::unread(&self.path, &error))?;
        if matches!(lock.try_lock(), Err(fs::TryLockError::WouldBlock)) {
            return Err(Failure::Conflict(format!(
                "{} is being copied already: wait for that",
                self.path.display()
            )));
        }
        let fresh = self.beside("rejoining");
        // Left by an interrupted run. If it cannot be removed, creating it fails.
        let _ = fs::remove_dir_all(&fresh);
        let replaced = async {
            self.prepare(&fresh)?;
            Box::pin(self.copy(source, upstream, &fresh)).await?;
            Box::pin(self.swap(&fresh)).await
        };
        let replaced = replaced.await;
        // It is there only after a failure.
        let _ = fs::remove_dir_all(&fresh);
        replaced
    }

    /// Creates `fresh`, and checks that it can take this directory's place.
    fn prepare(&self, fresh: &Path) -> Result<(), Failure> {
        let probe = || -> io::Result<()> {
            fs::create_dir(fresh)?;
            // Unlike a comparison of devices, this also finds a bind mount.
            let (from, to) = (fresh.join("rejoin.probe"), self.path.join("rejoin.probe"));
            fs::create_dir(&from)?;
            fs::rename(&from, &to)?;
            fs::remove_dir(&to)?;
            fs::set_permissions(fresh, self.owner.permissions())?;
            chown(fresh, Some(self.owner.uid()), self.group())
        };
        probe().map_err(|error| {
            let why = if error.kind() == io::ErrorKind::CrossesDevices {
                "it is a mount point: move the data into a folder on that volume, or use --command".to_owned()
            } else {
                format!("run this as root, or let PostgreSQL's user write to the folder above it ({error})")
            };
            Failure::Refused(format!(
                "{} cannot be moved aside, so nothing was changed: {why}",
                self.path.display()
            ))
        })
    }

    /// The group for new files, which only root is sure to be able to set.
    fn group(&self) -> Option<u32> {
        rustix::process::geteuid().is_root().then(|| self.owner.gid())
    }

    async fn copy(&self, source: &PostgresUrl, mut upstream: Conninfo, fresh: &Path) -> Result<(), Failure> {
        let (mut from, mut backup) = (Conninfo::of(source), self.program("pg_basebackup"));
        // Every user of a machine can read a command line.
        backup.envs(from.take("password").map(|password| ("PGPASSWORD", password)));
        backup.args(["--checkpoint=fast", "--no-password", "-d", &from.text(), "-D"]).arg(fresh);
        run(&mut backup).await.map_err(|why| {
            Failure::Failed(format!(
                "cannot copy {source}, so nothing was changed. The user needs REPLICATION and a `replication` line in \
                 that server's pg_hba.conf, and this disk needs room for the copy: {why}"
            ))
        })?;
        if let Some(name) = conninfo::application_name(&self.setting("primary_conninfo").await) {
            upstream = upstream.with("application_name", &name);
        }
        let slot = self.setting("primary_slot_name").await;
        self.configure(fresh, &upstream, &slot).await.map_err(|error| {
            let path = self.path.display();
            Failure::Failed(format!("cannot copy the settings in {path}, so nothing was changed: {error}"))
        })?;
        if !slot.is_empty() {
            connect(source).await?.renew_slot(&slot).await?;
        }
        Ok(())
    }

    /// Gives the copy this server's settings, certificates and logs in place of its source's.
    async fn configure(&self, fresh: &Path, upstream: &Conninfo, slot: &str) -> io::Result<()> {
        for theirs in server_files(fresh)? {
            if theirs.is_dir() {
                fs::remove_dir_all(theirs)?;
            } else {
                fs::remove_file(theirs)?;
            }
        }
        let mut ours = server_files(&self.path)?;
        ours.retain(|file| !file.ends_with(SETTINGS) && !TRANSIENT.iter().any(|name| file.ends_with(name)));
        run(Command::new("cp").arg("-a").args(ours).arg(fresh)).await.map_err(io::Error::other)?;
        let settings = match fs::read_to_string(self.path.join(SETTINGS)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => String::new(),
            read => read?,
        };
        for (name, text) in
            [(SETTINGS, conninfo::following(&settings, upstream, slot)), ("standby.signal", String::new())]
        {
            let mut file = File::options().write(true).create_new(true).mode(0o600).open(fresh.join(name))?;
            fchown(&file, Some(self.owner.uid()), self.group())?;
            file.write_all(text.as_bytes())?;
            file.sync_all()?;
        }
        // Without `standby.signal`, the copy would start as a second primary.
        File::open(fresh)?.sync_all()
    }

    async fn swap(&self, fresh: &Path) -> Result<PathBuf, Failure> {
        let (path, kept) = (self.path.display(), self.beside(&format!("before-{}", SystemClock.now().0)));
        let was_running = self.is_running().await;
        self.stop().await.map_err(|why| Failure::Failed(format!("cannot stop the server in {path}: {why}")))?;
        let why = match self.exchange(&kept, fresh) {
            Ok(()) => {
                let Err(why) = self.start().await else { return Ok(kept) };
                if let Err(error) = self.stop().await.and_then(|()| self.exchange(fresh, &kept)) {
                    let kept = kept.display();
                    return Err(Failure::Failed(format!(
                        "the copy in {path} does not start, and the old data remains in {kept} ({error}): {why}"
                    )));
                }
                why
            }
            Err(why) => why,
        };
        let state = if was_running && self.start().await.is_ok() { "running again" } else { "stopped" };
        Err(Failure::Failed(format!(
            "the copy could not be started, so {path} has its old data, and is {state}. Correct the following, and run \
             this again: {why}"
        )))
    }

    /// Moves the directory to `aside`, and `replacement` into its place.
    fn exchange(&self, aside: &Path, replacement: &Path) -> Result<(), String> {
        let rename = |from: &Path, to: &Path| {
            fs::rename(from, to)
                .map_err(|error| format!("cannot move {} to {}: {error}", from.display(), to.display()))
        };
        rename(&self.path, aside)?;
        rename(replacement, &self.path).or_else(|why| rename(aside, &self.path).and(Err(why)))
    }

    async fn stop(&self) -> Result<(), String> {
        if self.is_running().await {
            run(self.program("pg_ctl").args(["stop", "--mode=fast", WAIT])).await?;
        }
        Ok(())
    }

    async fn start(&self) -> Result<(), String> {
        // The last start may have named the directory by a relative path.
        let mut words = self.arguments.clone();
        while let Some(at) = words.iter().position(|word| word == "-D") {
            let value = words.get(at + 1).map(PathBuf::from).unwrap_or_default();
            if value.is_absolute() {
                break;
            }
            words.drain(at..words.len().min(at + 2));
        }
        let quoted: Vec<String> = words.iter().map(|word| format!("'{}'", word.replace('\'', r"'\''"))).collect();
        let mut start = self.program("pg_ctl");
        start.args(["start", WAIT, "-o", &quoted.join(" "), "-l"]).arg(self.path.join(LOG));
        run(&mut start).await.map(drop).map_err(|why| format!("{why}\n{}", self.log()))
    }

    /// The end of what the server has logged since it was started here.
    pub(super) fn log(&self) -> String {
        let collected = fs::read_to_string(self.path.join("current_logfiles")).unwrap_or_default();
        let collected = collected.lines().next().and_then(|line| line.split_once(' ')).map(|(_, file)| file);
        let ends = [LOG].into_iter().chain(collected).filter_map(|file| tail(&self.path.join(file)).ok());
        format!("The server's log ends:\n{}", ends.collect::<Vec<_>>().join("\n"))
    }
}

/// What a data directory holds beside the data.
fn server_files(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let (name, path) = (entry.file_name().to_string_lossy().into_owned(), entry.path());
        let is_data =
            DATA.contains(&name.as_str()) || (name.starts_with("pg_") && !name.contains('.') && path.is_dir());
        // A server may keep its socket here.
        if !is_data && !name.starts_with(".s.PGSQL") {
            files.push(path);
        }
    }
    Ok(files)
}

fn tail(file: &Path) -> io::Result<String> {
    let (mut file, mut bytes) = (File::open(file)?, Vec::new());
    let start = file.metadata()?.len().saturating_sub(QUOTED_BYTES);
    file.seek(SeekFrom::Start(start))?;
    file.take(QUOTED_BYTES).read_to_end(&mut bytes)?;
    let text = String::from_utf8_lossy(&bytes);
    let lines: Vec<&str> = text.lines().collect();
    Ok(lines[lines.len().saturating_sub(QUOTED_LINES)..].join("\n"))
}

/// Returns a program's output, or what it said when it failed.
async fn run(command: &mut Command) -> Result<String, String> {
    let ended = command.stdin(Stdio::null()).output().await.map_err(|error| error.to_string())?;
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim().to_owned();
    if ended.status.success() { Ok(text(&ended.stdout)) } else { Err(text(&ended.stderr)) }
}
