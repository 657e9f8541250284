//! Ends the process on the one kind of panic that it must not survive.
//!
//! sqlx runs each SQLite connection on a thread, which panics when memory runs out. The running query would then succeed
//! with only the rows read so far, and a backup or a check for duplicates would act on them.

use std::{panic, process, thread};

/// The prefix of sqlx's thread names.
const SQLITE_THREAD: &str = "sqlx-sqlite-worker";

/// From now on such a panic aborts after its message, as any other failed allocation does.
pub(crate) fn abort_if_sqlite_panics() {
    let report = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        report(info);
        if thread::current().name().is_some_and(|name| name.starts_with(SQLITE_THREAD)) {
            process::abort();
        }
    }));
}

#[cfg(test)]
mod tests {
    use std::{env, process::Command};

    use super::*;

    /// Makes the test a child process, in which a thread of this name panics.
    const PANICKING: &str = "HUBBUB_TEST_PANICKING_THREAD";

    #[test]
    fn only_sqlite_thread_panic_aborts_process() {
        if let Ok(name) = env::var(PANICKING) {
            abort_if_sqlite_panics();
            let thread = thread::Builder::new().name(name).spawn(|| panic!("out of memory")).expect("a thread");
            assert!(thread.join().is_err());
            return;
        }
        let folder = tempfile::tempdir().expect("a folder for a core dump");
        let exit_code = |thread: &str| {
            let mut child = Command::new(env::current_exe().expect("the test's binary"));
            child.arg("only_sqlite_thread_panic_aborts_process").env(PANICKING, thread).current_dir(&folder);
            child.output().expect("it starts").status.code()
        };
        assert_eq!(exit_code("tokio-rt-worker"), Some(0));
        assert_eq!(exit_code("sqlx-sqlite-worker-5"), None, "a signal has ended it");
    }
}
