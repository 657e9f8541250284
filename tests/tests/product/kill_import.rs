//! A bulk import that is killed and repeated exports the same bytes as an uninterrupted one.

use std::{
    path::{Path, PathBuf},
    process::{Child, Command, Output, Stdio},
    time::{Duration, Instant},
};

use hubbub_tests::{Node, archive, free_port, program};
use tempfile::TempDir;

/// Lines of the archive: five batches.
const LINES: usize = 10_000;
/// How many mid-import kills to aim for.
const KILLS: usize = 2;
/// The limit on kills per import, and on imports.
const TRIES_MAX: u32 = 20;

struct Archive {
    _folder: TempDir,
    file: PathBuf,
}

fn an_archive() -> Archive {
    let folder = TempDir::new().expect("a temporary folder");
    let file = folder.path().join("archive.jsonl");
    std::fs::write(&file, archive::written(&archive::made_up(LINES))).expect("a writable folder");
    Archive { _folder: folder, file }
}

impl Archive {
    fn importing(&self, data: &Path) -> Child {
        let mut import = Command::new(program());
        import.args(["import", "jsonl"]).arg(&self.file);
        import.args(["--community", "Big", "--direct", "--data-dir"]).arg(data);
        import.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("the program starts")
    }

    fn import(&self, data: &Path) {
        let status = self.importing(data).wait().expect("wait for the child");
        assert!(status.success(), "an import that nothing disturbs: {status}");
    }

    /// The export and the duration of an uninterrupted import.
    fn undisturbed(&self) -> (Vec<u8>, Duration) {
        let folder = TempDir::new().expect("a temporary folder");
        let data = folder.path().join("data");
        let begun = Instant::now();
        self.import(&data);
        let took = begun.elapsed();
        let export = export(&data);
        assert_eq!(messages(&export), LINES);
        (export, took)
    }
}

fn exported(data: &Path) -> Output {
    let export =
        Command::new(program()).args(["export", "jsonl", "--community", "Big", "--data-dir"]).arg(data).output();
    export.expect("the program starts")
}

fn export(data: &Path) -> Vec<u8> {
    let output = exported(data);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    output.stdout
}

fn messages(export: &[u8]) -> usize {
    export.iter().filter(|byte| **byte == b'\n').count()
}

/// The number of messages imported so far; 0 if the community does not exist yet.
fn so_far(data: &Path) -> usize {
    messages(&exported(data).stdout)
}

/// Whether the killed import made progress without finishing.
const fn in_the_middle(before: usize, now: usize) -> bool {
    before < now && now < LINES
}

/// A data directory with a partial import.
struct Killed {
    _folder: TempDir,
    data: PathBuf,
    kills: usize,
}

/// Kills successive imports until some were interrupted midway. `import` starts one, kills it after the given delay,
/// and returns the message count. The delay adapts to the machine's speed.
fn killed_in_the_middle(whole: Duration, mut import: impl FnMut(&Path, Duration) -> usize) -> Killed {
    let mut after = whole / 4;
    for _ in 0..TRIES_MAX {
        let folder = TempDir::new().expect("a temporary folder");
        let data = folder.path().join("data");
        let (mut kills, mut before) = (0, 0);
        for _ in 0..TRIES_MAX {
            let now = import(&data, after);
            assert!(now >= before, "what was imported was lost: {now} after {before}");
            if in_the_middle(before, now) {
                kills += 1;
            } else if now == before {
                after = after * 3 / 2;
            }
            before = now;
            if kills >= KILLS || now == LINES {
                break;
            }
        }
        if kills > 0 {
            return Killed { _folder: folder, data, kills };
        }
        after /= 2;
    }
    panic!("no kill hit the middle of an import");
}

#[test]
fn offline_import_resumes_after_kill() {
    let archive = an_archive();
    let (expected, whole) = archive.undisturbed();
    let Killed { _folder, data, kills } = killed_in_the_middle(whole, |data, after| {
        let mut import = archive.importing(data);
        std::thread::park_timeout(after);
        import.kill().expect("kill the child");
        import.wait().expect("wait for the child");
        so_far(data)
    });
    archive.import(&data);
    assert!(export(&data) == expected, "the export differs after {kills} kills");
    archive.import(&data);
    assert!(export(&data) == expected, "importing what is there changed it");
}

#[test]
fn heavy_online_import_resumes_after_node_is_killed() {
    let archive = an_archive();
    let (expected, whole) = archive.undisturbed();
    let port = free_port();
    let Killed { _folder, data, kills } = killed_in_the_middle(whole, |data, after| {
        let mut node = Node::over(data, port, &[]);
        let mut import = archive.importing(data);
        std::thread::park_timeout(after);
        node.kill();
        let done = import.wait().expect("wait for the child").success();
        let now = so_far(data);
        assert!(!done || now == LINES, "a successful import stored only {now} messages");
        now
    });
    let mut node = Node::over(&data, port, &[]);
    archive.import(&data);
    assert!(export(&data) == expected, "the running node's export differs after {kills} kills");
    assert_eq!(node.stop(), Some(0));
    assert!(export(&data) == expected, "the stopped node's export differs");
}

#[test]
fn heavy_online_import_resumes_after_command_is_killed() {
    let archive = an_archive();
    let (expected, whole) = archive.undisturbed();
    let mut running: Option<(PathBuf, Node)> = None;
    let Killed { _folder, data, kills } = killed_in_the_middle(whole, |data, after| {
        if running.as_ref().is_none_or(|(known, _)| known != data) {
            running = Some((data.to_owned(), Node::over(data, free_port(), &[])));
        }
        let mut import = archive.importing(data);
        std::thread::park_timeout(after);
        import.kill().expect("kill the child");
        import.wait().expect("wait for the child");
        so_far(data)
    });
    archive.import(&data);
    assert!(export(&data) == expected, "the export differs after {kills} kills");
    // Stop the node before its folder is removed.
    drop(running);
}
