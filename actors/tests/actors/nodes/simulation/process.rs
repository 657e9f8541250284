//! Runs each seed in a process of its own, in which the seed is the only source of chance.
//!
//! A new process resets global counters, such as the ids of actors and tasks; `preload.c` fixes entropy and clocks.

use std::{
    env, fs,
    io::Write as _,
    path::PathBuf,
    process::{Command, Stdio},
};

use super::{Outcome, run};

/// The variable that holds the seed; `preload.c` reads it too.
pub(super) const SEED: &str = "HUBBUB_SIM_SEED";
/// Separates the trace from the outcome in a child's output.
const OUTCOME: &str = "\noutcome: ";

/// The number in an environment variable, if it is set.
pub(super) fn number(name: &str) -> Option<u64> {
    let value = env::var(name).ok()?;
    Some(value.parse().unwrap_or_else(|_| panic!("{name} is a number, not {value}")))
}

/// Starts the processes, and owns the library that they preload.
pub(super) struct Simulator {
    library: PathBuf,
}

impl Simulator {
    pub(super) fn new() -> Self {
        let library = env::temp_dir().join(format!("hubbub-simulation-{}.so", uuid::Uuid::new_v4()));
        let mut compiler = Command::new("cc")
            .args(["-shared", "-fPIC", "-x", "c", "-", "-o"])
            .arg(&library)
            .stdin(Stdio::piped())
            .spawn()
            .expect("cc is installed, since the build needs it");
        compiler.stdin.take().expect("a pipe").write_all(include_bytes!("preload.c")).expect("cc reads");
        assert!(compiler.wait().expect("cc ends").success(), "preload.c does not compile");
        Self { library }
    }

    /// The trace and the outcome of a seed. A crash is reported in the outcome.
    pub(super) fn simulate(&self, seed: u64) -> (String, Outcome) {
        let (_, module) = module_path!().split_once("::").expect("a module of a crate");
        let output = Command::new(env::current_exe().expect("the test's binary"))
            .arg(format!("{module}::invariants_hold_for_one_seed"))
            .args(["--exact", "--nocapture", "--quiet", "--test-threads=1"])
            .env("LD_PRELOAD", &self.library)
            .env(SEED, seed.to_string())
            .output()
            .expect("the test's binary starts");
        let stdout = String::from_utf8(output.stdout).expect("a trace is text");
        let (trace, rest) = stdout.rsplit_once(OUTCOME).unwrap_or((&stdout, ""));
        let mut outcome: Outcome =
            rest.lines().next().map(|json| serde_json::from_str(json).expect("an outcome")).unwrap_or_default();
        // A panic in a task or an actor shows only on standard error.
        if !output.status.success() || !output.stderr.is_empty() {
            outcome.broken.insert(0, format!("{}: {}", output.status, String::from_utf8_lossy(&output.stderr)));
        }
        (trace.to_owned(), outcome)
    }
}

impl Drop for Simulator {
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.library);
    }
}

/// Also the entry point of each seed's process, whose parent judges the outcome.
#[expect(clippy::print_stdout, reason = "the parent process reads it")]
#[test]
fn invariants_hold_for_one_seed() {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build();
    let outcome = runtime.expect("a runtime").block_on(run(number(SEED).unwrap_or(0)));
    println!("{OUTCOME}{}", serde_json::to_string(&outcome).expect("plain values"));
    assert!(number(SEED).is_some() || outcome.broken.is_empty(), "{:?}", outcome.broken);
}
