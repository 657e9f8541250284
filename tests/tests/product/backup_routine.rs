//! `hubbub backup create` and `list` follow `[backup]`, on a running, a stopped and an older node; and large work
//! stays out of `/tmp`.

use std::{fs, path::Path, process::Command};

use hubbub_tests::{Node, free_port, mount::Mount, postgres::fresh_database, program};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::backup::{hubbub, json, names, refused, text};

/// A configuration that keeps two sealed backups in `kept`, and copies each into `offsite`.
fn configure(folder: &Path, more: &str) -> String {
    let at = |name: &str| folder.join(name).display().to_string();
    fs::write(at("passphrase"), "correct horse\n").expect("a writable folder");
    fs::create_dir(at("offsite")).expect("a writable folder");
    let (kept, passphrase, offsite) = (at("kept"), at("passphrase"), at("offsite"));
    let config = format!(
        "[backup]\nfolder = '{kept}'\nkeep = 2\npassphrase_file = '{passphrase}'\ncommand = 'cp \"$1\" {offsite}'\n{more}"
    );
    fs::write(at("hubbub.toml"), config).expect("a writable folder");
    at("hubbub.toml")
}

fn backups_finding(data: &Path) -> Value {
    let report = json(data, &["doctor", "--json"]);
    let findings = report["findings"].as_array().expect("findings");
    findings.iter().find(|finding| finding["check"] == "backups").expect("doctor has this check").clone()
}

#[test]
fn manual_backup_uses_schedule_settings() {
    let folder = TempDir::new().expect("a temporary folder");
    let at = |name: &str| folder.path().join(name);
    let config = configure(folder.path(), "");
    fs::create_dir(at("kept")).expect("a writable folder");
    let old = |day: u8| at("kept").join(format!("hubbub-2020010{day}T030000Z.backup.age"));
    let create = |flags: &[&str]| {
        (1..=3).for_each(|day| fs::write(old(day), "").expect("a writable folder"));
        let made = json(&at("data"), &[&["backup", "create", "--json"], flags].concat());
        let file = Path::new(made["file"].as_str().expect("a file"));
        assert!(text(file).ends_with(".backup.age") && file.parent() == Some(&*at("kept")), "{made}");
        assert!(at("offsite").join(file.file_name().expect("a name")).exists(), "the command has run");
        assert_eq!(names(&at("kept")).len(), 2, "older ones are removed");
        let listed = json(&at("data"), &[&["backup", "list", "--json"], flags].concat());
        assert_eq!(listed[0]["file"], made["file"]);
        made
    };
    json(&at("data"), &["user", "create", "ada", "--json"]);
    let stopped = create(&["--config", &config]);

    let _node = Node::over(&at("data"), free_port(), &["--config", &config]);
    // The running node uses its own settings, even without `--config`.
    let running = create(&[]);
    assert_eq!(names(&at("offsite")).len(), 2, "the schedule has counted {stopped}");
    let file = running["file"].as_str().expect("a file");
    json(&at("data"), &["backup", "verify", file, "--config", &config, "--json"]);
    assert!(!at("data").join("backups").exists());

    fs::remove_dir_all(at("offsite")).expect("a writable folder");
    std::os::unix::fs::symlink("/nonexistent/offsite", at("offsite")).expect("a writable folder");
    let (code, output) = refused(&at("data"), &["backup", "create"]);
    assert!(code == 1 && output.contains("the backup is made, but `backup.command` failed"), "{code} {output}");
}

#[test]
#[expect(clippy::disallowed_methods, reason = "no runtime is on this thread")]
fn backup_to_other_folder_does_not_postpone_schedule() {
    let folder = TempDir::new().expect("a temporary folder");
    let at = |name: &str| folder.path().join(name);
    let mut node = Node::over(&at("data"), free_port(), &[]);
    assert_eq!(backups_finding(&at("data"))["state"], "warning");
    json(&at("data"), &["backup", "create", text(&at("elsewhere")), "--json"]);
    assert_eq!(backups_finding(&at("data"))["state"], "ok");
    node.stop();

    let _node = Node::over(&at("data"), free_port(), &["--config", &configure(folder.path(), "")]);
    let since = std::time::Instant::now();
    while names(&at("offsite")).is_empty() {
        assert!(since.elapsed().as_secs() < 30, "the first scheduled backup is due at the start");
        std::thread::sleep(std::time::Duration::from_millis(20));
    }
}

#[test]
fn first_release_backup_restores_into_both_stores() {
    let folder = TempDir::new().expect("a temporary folder");
    let at = |name: &str| folder.path().join(name);
    let release = Path::new(env!("CARGO_MANIFEST_DIR")).join("releases/de5f073");
    let (old, new) = (fresh_database(), fresh_database());
    let unpack =
        "tar -xzf \"$1/embedded.tar.gz\" && zcat \"$1/postgres.sql.gz\" | psql -q -v ON_ERROR_STOP=1 \"$2\"";
    let unpacked =
        Command::new("sh").args(["-c", unpack, "sh", text(&release), &old]).current_dir(&folder).output();
    assert!(unpacked.as_ref().is_ok_and(|done| done.status.success()), "{unpacked:?}");
    for (name, url) in [("old.toml", &old), ("new.toml", &new)] {
        fs::write(at(name), format!("[store]\nurl = '{url}'\n")).expect("a writable folder");
    }
    let before = fs::read(at("data/hubbub.sqlite")).expect("a store");
    let embedded = json(&at("data"), &["backup", "create", "--json"]);
    assert!(fs::read(at("data/hubbub.sqlite")).expect("a store") == before, "the file is as it was");
    let postgres =
        json(&at("none"), &["backup", "create", text(&at("b")), "--config", text(&at("old.toml")), "--json"]);
    assert_eq!(hubbub_tests::postgres::sql(&old, "SELECT max(version) FROM schema_version").trim(), "1");

    let new = at("new.toml");
    for (made, data, flags) in [(embedded, "one", &["--config", text(&new)][..]), (postgres, "two", &[][..])] {
        let file = made["file"].as_str().expect("a file");
        let restored = json(&at(data), &[&["backup", "restore", file, "--json"], flags].concat());
        assert!(restored["events"] == made["events"] && made["events"].as_u64() > Some(100), "{restored}");
        assert_eq!(json(&at(data), &[&["user", "list", "--json"], flags].concat())[0]["name"], "ada");
    }
}

#[test]
fn heavy_large_export_and_verify_avoid_tmpfs() {
    // The system's temporary folder may be in memory itself.
    let folder = TempDir::new_in(env!("CARGO_TARGET_TMPDIR")).expect("a temporary folder");
    let at = |name: &str| folder.path().join(name);
    let Some(tmp) = Mount::tmpfs(folder.path(), "size=1m") else { return };
    // More than an export sorts in memory, in few messages: JSON takes six bytes for each of these characters.
    let line = |number: usize| json!({"id": number.to_string(), "room": "r", "user": "u", "ts": "2020-01-01T00:00:00Z", "text": "\u{1}".repeat(8_000)});
    let archive = hubbub_tests::archive::written(&(0..1_450).map(line).collect::<Vec<_>>());
    fs::write(at("archive"), archive).expect("a writable folder");
    let imported = hubbub(&at("data"), &["import", "jsonl", text(&at("archive")), "--community", "c", "--direct"]);
    assert!(imported.status.success(), "{}", String::from_utf8_lossy(&imported.stderr));
    let run = |arguments: &[&str]| {
        let mut command = Command::new(program());
        let done = command.arg("--data-dir").arg(at("data")).args(arguments).env("TMPDIR", &tmp.path).output();
        let done = done.expect("the program starts");
        assert!(done.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&done.stderr));
    };
    // Output to a hard-linked file goes through a temporary file.
    fs::write(at("out"), "").and_then(|()| fs::hard_link(at("out"), at("link"))).expect("a writable folder");
    run(&["export", "jsonl", "--community", "c", "--output", text(&at("out"))]);
    assert!(fs::metadata(at("link")).expect("the file exists").len() > 64 << 20);
    let made = json(&at("data"), &["backup", "create", "--json"]);
    run(&["backup", "verify", made["file"].as_str().expect("a file")]);
}
