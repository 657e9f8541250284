//! Which commands upgrade a store of the first release, and how an upgrade affects other database clients.

use std::{
    fs::{self, File},
    io::{BufRead as _, BufReader, Write as _},
    path::Path,
    process::{Child, Command, Stdio},
    thread::sleep,
    time::{Duration, Instant},
};

use hubbub_tests::{
    Node, free_port,
    postgres::{fresh_database, sql},
    program,
};
use serde_json::Value;
use tempfile::TempDir;

const RELEASE: &str = "de5f073";
const TIMEOUT: Duration = Duration::from_secs(60);

/// A data directory, and a store of that release in it or in a database.
struct OldStore {
    folder: TempDir,
    url: String,
}

fn shell(script: &str, arguments: &[&Path]) {
    let done = Command::new("sh").args(["-ec", script, "sh"]).args(arguments).output().expect("a shell");
    assert!(done.status.success(), "{script}: {}", String::from_utf8_lossy(&done.stderr));
}

/// The schema of an embedded store that was closed: `user_version` in the header of its file.
fn schema_of(file: &Path) -> u32 {
    let bytes = fs::read(file).expect("a store");
    u32::from_be_bytes(bytes[60..64].try_into().expect("four bytes"))
}

impl OldStore {
    fn embedded() -> Self {
        let folder = TempDir::new().expect("a temporary folder");
        let packed = super::folder().join(RELEASE).join("embedded.tar.gz");
        shell(r#"tar -xzf "$1" -C "$2" --strip-components 1"#, &[&packed, folder.path()]);
        Self { folder, url: "sqlite".to_owned() }
    }

    fn database() -> Self {
        let (url, dump) = (fresh_database(), super::folder().join(RELEASE).join("postgres.sql.gz"));
        shell(r#"gzip -dc "$1" | psql "$2" -1 -qv ON_ERROR_STOP=1 -f -"#, &[&dump, Path::new(&url)]);
        Self { folder: TempDir::new().expect("a temporary folder"), url }
    }

    fn schema(&self) -> u32 {
        if self.url == "sqlite" {
            return schema_of(&self.folder.path().join("hubbub.sqlite"));
        }
        sql(&self.url, "SELECT max(version) FROM schema_version").parse().expect("a number")
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(program());
        command.args(arguments).arg("--data-dir").arg(self.folder.path()).env("HUBBUB__STORE__URL", &self.url);
        command
    }

    /// Runs a command that must end with `code`; returns its standard output and standard error.
    fn run(&self, code: i32, arguments: &[&str]) -> (String, String) {
        let done = self.command(arguments).output().expect("the program starts");
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        assert_eq!(done.status.code(), Some(code), "{arguments:?}: {}", text(&done.stderr));
        (text(&done.stdout), text(&done.stderr))
    }
}

fn commands_leave_the_format_to_store_upgrade(store: &OldStore) {
    let old = store.schema();
    let export = ["export", "jsonl", "--community", "Sea"];
    assert!(store.run(0, &["user", "list"]).0.contains("ada"));
    assert_eq!(store.schema(), old, "`user list` upgraded the store");
    let archive = store.run(0, &export).0;
    assert!(archive.contains("better words"), "{archive}");
    assert!(store.run(0, &["doctor"]).0.contains("hubbub backup create"));
    let changing: [&[&str]; 4] = [
        &["user", "create", "zoe"],
        &["user", "disable", "eve"],
        &["token", "ada"],
        &["community", "hand-over", "Sea", "--to", "bob"],
    ];
    for command in changing {
        assert!(store.run(4, command).1.contains("hubbub store upgrade"), "{command:?}");
    }
    assert_eq!(store.schema(), old);
    assert!(!store.folder.path().join("upgraded-copy").exists());

    let upgraded: Value = serde_json::from_str(&store.run(0, &["store", "upgrade", "--json"]).0).expect("JSON");
    assert!(upgraded["from"] == old && upgraded["to"] == store.schema() && store.schema() > old, "{upgraded}");
    assert_eq!(store.run(0, &export).0, archive, "the copy gave what the upgraded store gives");
    store.run(0, &["user", "create", "zoe"]);
    assert!(store.run(0, &["store", "upgrade"]).0.contains("already"));
}

#[test]
fn commands_read_old_embedded_store_without_upgrading() {
    let store = OldStore::embedded();
    assert!(store.run(0, &["community", "list"]).0.contains("Cave"));
    store.run(0, &["token", "list"]);
    let first_release = 3;
    assert_eq!(store.schema(), first_release);
    commands_leave_the_format_to_store_upgrade(&store);
}

#[test]
fn commands_read_old_database_without_upgrading() {
    commands_leave_the_format_to_store_upgrade(&OldStore::database());
}

#[test]
fn migrate_restore_init_and_refused_start_do_not_upgrade() {
    let (embedded, database) = (OldStore::embedded(), OldStore::database());
    let before = (embedded.schema(), database.schema());
    embedded.run(6, &["store", "migrate", "--from", "sqlite", "--to", &database.url]);
    assert_eq!((embedded.schema(), database.schema()), before);
    let moved = OldStore { folder: TempDir::new().expect("a temporary folder"), url: fresh_database() };
    embedded.run(0, &["store", "migrate", "--from", "sqlite", "--to", &moved.url]);
    assert!(moved.run(0, &["user", "list"]).0.contains("ada"));

    let backups = moved.folder.path().join("backups");
    moved.run(0, &["backup", "create", &backups.display().to_string()]);
    let backup = fs::read_dir(backups).expect("a folder").next().expect("a backup").expect("an entry").path();
    database.run(6, &["backup", "restore", &backup.display().to_string()]);
    database.run(0, &["init", "--advertise", &format!("127.0.0.1:{}", free_port())]);
    let stranger = OldStore { folder: TempDir::new().expect("a temporary folder"), url: database.url.clone() };
    stranger.run(6, &["serve", "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0"]);
    assert_eq!((embedded.schema(), database.schema()), before);
}

#[test]
fn serve_logs_upgrade_and_keeps_copy_of_embedded_store() {
    let store = OldStore::embedded();
    let old = store.schema();
    let name = format!("hubbub-schema-{old}.sqlite");
    let mut node = Node::over(store.folder.path(), free_port(), &[]);
    let said = node.startup_log().join("\n");
    assert!(said.contains("upgrading the store") && said.contains(&name), "{said}");
    assert_eq!(node.stop(), Some(0));
    assert!(store.schema() > old);

    let back = OldStore { folder: TempDir::new().expect("a temporary folder"), url: store.url.clone() };
    fs::copy(store.folder.path().join(name), back.folder.path().join("hubbub.sqlite")).expect("the copy is there");
    assert_eq!(back.schema(), old);
    assert!(back.run(0, &["user", "list"]).0.contains("ada"));
}

#[test]
fn failed_copy_blocks_upgrade_unless_no_copy() {
    let store = OldStore::embedded();
    let old = store.schema();
    // Makes the copy fail, as a full disk would.
    fs::create_dir(store.folder.path().join(format!("hubbub-schema-{old}.sqlite.new"))).expect("our own folder");
    assert!(store.run(1, &["store", "upgrade"]).1.contains("--no-copy"));
    assert_eq!(store.schema(), old);
    store.run(0, &["store", "upgrade", "--no-copy"]);
    assert!(store.schema() > old);
}

/// A process that ends with the test.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Holds a snapshot and the tables as `pg_dump` does, until it is dropped.
fn dump_in_progress(url: &str) -> Running {
    let mut psql = Command::new("psql");
    psql.args([url, "-Atq"]).env("PGAPPNAME", "pg_dump").stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut psql = Running(psql.spawn().expect("psql starts"));
    let hold = "BEGIN ISOLATION LEVEL REPEATABLE READ; \
                LOCK TABLE message, room, session, user_account IN ACCESS SHARE MODE; SELECT 'held';";
    writeln!(psql.0.stdin.as_mut().expect("piped"), "{hold}").expect("psql reads");
    let response = BufReader::new(psql.0.stdout.as_mut().expect("piped")).lines().next();
    assert_eq!(response.expect("an answer").expect("text"), "held");
    psql
}

#[test]
#[expect(clippy::disallowed_methods, reason = "no runtime is on this thread")]
fn upgrade_waits_for_dump_without_blocking_queries() {
    let store = OldStore::database();
    let old = store.schema();
    let dump = dump_in_progress(&store.url);
    let log = store.folder.path().join("log");
    let mut serve = store.command(&["serve", "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0"]);
    let mut node = Running(serve.stderr(File::create(&log).expect("our own folder")).spawn().expect("it starts"));
    let mut until_logged = |text: &str, meanwhile: &dyn Fn()| {
        let begun = Instant::now();
        loop {
            let said = fs::read_to_string(&log).expect("a log");
            if said.contains(text) {
                return said;
            }
            assert!(node.0.try_wait().expect("our child").is_none() && begun.elapsed() < TIMEOUT, "{said}");
            meanwhile();
            sleep(Duration::from_millis(50));
        }
    };
    // These fail if they have to queue behind a request for an exclusive lock.
    let others_work = || {
        let work = "SET lock_timeout = 1; UPDATE session SET used_at = used_at; UPDATE room SET topic = topic; \
                    SELECT count(*) FROM user_account";
        sql(&store.url, work);
    };
    let said = until_logged("waits for pg_dump (pid ", &others_work);
    assert!(said.contains("upgrading the store") && said.contains("hubbub backup create"), "{said}");
    others_work();
    assert_eq!(store.schema(), old, "the release before can still start");
    drop(dump);
    until_logged("listening on http", &|| {});
    assert!(store.schema() > old);
}
