//! Makes the passive region's database a standby of the active one.

use std::{
    fs,
    os::unix::fs::{MetadataExt as _, chown},
    path::{Path, PathBuf},
    process::Stdio,
    time::Duration,
};

use hubbub_base::{clock::SystemClock, config::ClusterSettings, failure::Failure};
use hubbub_protocol::ports::Clock as _;
use serde::Serialize;
use tokio::{
    process::Command,
    time::{Instant, sleep},
};

use super::{
    active::Regions,
    switch::{reach, run_shell},
};

/// How long the new standby may take to start and to catch up.
const STANDBY_TIMEOUT: Duration = Duration::from_secs(600);
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The files of a data directory that describe its server, not its data.
const SERVER_FILES: [&str; 6] =
    ["postgresql.conf", "pg_hba.conf", "pg_ident.conf", "postmaster.opts", "server.crt", "server.key"];

/// How the database becomes a standby.
#[derive(Debug, Clone, Copy)]
pub enum Rejoin<'a> {
    /// This data directory of PostgreSQL is moved aside, and replaced by a copy of the active region's.
    Copy(&'a Path),
    /// Runs a shell command, for an externally managed database.
    Command(&'a str),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Rejoined {
    /// The events that only this region had; `None` if its database was not running.
    pub lost_events: Option<u64>,
    /// Where the old data directory is now.
    pub kept_in: Option<PathBuf>,
}

impl Rejoin<'_> {
    /// Returns once this region's database is a standby that has caught up.
    ///
    /// # Errors
    /// [`Failure::Refused`] unless the other region is active; otherwise a sentence with the remedy.
    pub async fn run(self, regions: &Regions, config: &ClusterSettings) -> Result<Rejoined, Failure> {
        let (other, own) = tokio::join!(reach(&regions.other), reach(&regions.own));
        let ((_, other), own) = (other?, own.ok().map(|(_, own)| own));
        let is_later = own.as_ref().is_none_or(|own| own.generation() <= other.generation());
        let active = other.active.as_ref().filter(|active| active.region != regions.name);
        let Some(active) = active.filter(|_| !other.is_read_only && is_later) else {
            return Err(Failure::Refused(format!(
                "{} is not the database of the active region, so nothing was changed: run this in the region that is not \
                 active",
                regions.other
            )));
        };
        let mut rejoined = Rejoined { lost_events: None, kept_in: None };
        if own.as_ref().is_some_and(|own| own.is_standby && own.active == other.active) {
            return Ok(rejoined);
        }
        rejoined.lost_events = own.map(|own| own.events.saturating_sub(active.events));
        match self {
            Self::Copy(pgdata) => rejoined.kept_in = Some(copy(pgdata, &config.other_region).await?),
            Self::Command(command) => run_shell("--command", command).await?,
        }
        let deadline = Instant::now() + STANDBY_TIMEOUT;
        while !reach(&regions.own).await.is_ok_and(|(_, own)| own.is_standby && own.active == other.active) {
            if Instant::now() >= deadline {
                return Err(Failure::Failed(format!(
                    "{} does not follow {}: see its log",
                    regions.own, regions.other
                )));
            }
            sleep(POLL_INTERVAL).await;
        }
        Ok(rejoined)
    }
}

/// Replaces `pgdata` by a copy of the server at `source`, and starts it. Returns where the old one is.
async fn copy(pgdata: &Path, source: &str) -> Result<PathBuf, Failure> {
    let pgdata = fs::canonicalize(pgdata).map_err(|error| Failure::unread(pgdata, &error))?;
    let started_by = pgdata.join("postmaster.opts");
    let started_by = fs::read_to_string(&started_by).map_err(|error| Failure::unread(&started_by, &error))?;
    // Distributions keep PostgreSQL's programs off the search path.
    let programs = started_by.split_whitespace().next().map(Path::new).and_then(Path::parent);
    let owner = fs::metadata(&pgdata).map_err(|error| Failure::unread(&pgdata, &error))?;
    let program = |name: &str| {
        let mut program = Command::new(programs.map_or_else(|| name.into(), |programs| programs.join(name)));
        if rustix::process::geteuid().is_root() {
            program.uid(owner.uid()).gid(owner.gid()).current_dir("/");
        }
        program
    };
    let beside = |ending: &str| PathBuf::from(format!("{}.{ending}", pgdata.display()));
    let (fresh, kept) = (beside("rejoining"), beside(&format!("before-{}", SystemClock.now().0 / 1_000)));
    let moved = |error: std::io::Error| Failure::Failed(format!("cannot replace {}: {error}", pgdata.display()));

    // Left by an interrupted run. If it cannot be removed, the copy fails and says why.
    let _ = fs::remove_dir_all(&fresh);
    let (source, password) = without_password(source);
    let mut backup = program("pg_basebackup");
    backup.args(["--write-recovery-conf", "--checkpoint=fast", "--no-password", "-d", &source, "-D"]).arg(&fresh);
    run(backup.envs(password.map(|password| ("PGPASSWORD", password)))).await?;
    for name in SERVER_FILES.iter().filter(|name| pgdata.join(name).exists()) {
        fs::copy(pgdata.join(name), fresh.join(name)).map_err(moved)?;
        chown(fresh.join(name), Some(owner.uid()), None).map_err(moved)?;
    }
    let status = program("pg_ctl").arg("status").arg("-D").arg(&pgdata).stdout(Stdio::null()).status().await;
    if status.is_ok_and(|status| status.success()) {
        run(program("pg_ctl").args(["stop", "-m", "fast", "-D"]).arg(&pgdata)).await?;
    }
    fs::rename(&pgdata, &kept).and_then(|()| fs::rename(&fresh, &pgdata)).map_err(moved)?;
    // Unlike `start`, this uses the options of the last start.
    run(program("pg_ctl").args(["restart", "-l"]).arg(pgdata.join("rejoin.log")).arg("-D").arg(&pgdata)).await?;
    Ok(kept)
}

async fn run(command: &mut Command) -> Result<(), Failure> {
    let name = Path::new(command.as_std().get_program()).display().to_string();
    match command.stdin(Stdio::null()).stdout(Stdio::null()).output().await {
        Ok(ended) if ended.status.success() => Ok(()),
        Ok(ended) => Err(Failure::Failed(format!(
            "{name} has failed; run this as root or PostgreSQL's user, with a `cluster.other_region` whose user has REPLICATION: {}",
            String::from_utf8_lossy(&ended.stderr).trim()
        ))),
        Err(error) => {
            Err(Failure::Failed(format!("cannot run {name}: run this on the database's machine ({error})")))
        }
    }
}

/// Splits the password off a URL, since every user of a machine can read a command line.
fn without_password(url: &str) -> (String, Option<String>) {
    let split = || {
        let (scheme, rest) = url.split_once("://")?;
        let at = rest[..rest.find(['/', '?']).unwrap_or(rest.len())].rfind('@')?;
        let (user, password) = rest[..at].split_once(':')?;
        let password = percent_encoding::percent_decode_str(password).decode_utf8_lossy().into_owned();
        Some((format!("{scheme}://{user}{}", &rest[at..]), Some(password)))
    };
    split().unwrap_or_else(|| (url.to_owned(), None))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn password_is_kept_off_the_command_line() {
        let split = without_password("postgres://ada:a%2Fb+c@one,two:6000/chat?sslmode=require");
        assert_eq!(
            split,
            ("postgres://ada@one,two:6000/chat?sslmode=require".to_owned(), Some("a/b+c".to_owned()))
        );
        assert_eq!(without_password("postgres://ada@one:1/chat"), ("postgres://ada@one:1/chat".to_owned(), None));
    }
}
