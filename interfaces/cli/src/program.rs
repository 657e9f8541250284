//! The whole program, from command line to exit code.
//!
//! It lives in the library because a crate recompiles every future that it awaits: a binary that awaited the node
//! itself would take a minute longer to build.

mod environment;
mod other_node;

use std::process::ExitCode;

use hubbub_base::{datadir::owner::Handover, output};

use crate::commands::Command;

/// Number of worker threads for a node's tasks. One core is left for the store, which runs in its own thread or
/// process and would otherwise compete with them.
fn workers() -> usize {
    std::thread::available_parallelism().map_or(1, |cores| cores.get() - 1).max(1)
}

/// Runs the command line and returns the exit code.
#[must_use]
pub fn run() -> ExitCode {
    crate::panics::abort_if_sqlite_panics();
    if let Some(code) = hubbub_files::worker::run_if_requested() {
        return code;
    }
    if rustls::crypto::ring::default_provider().install_default().is_err() {
        output::to_stderr("hubbub: another TLS provider was installed first; this is a bug");
        return ExitCode::FAILURE;
    }
    let cli = environment::command_line();
    let mut builder = tokio::runtime::Builder::new_multi_thread();
    if matches!(cli.command, Command::Serve(_)) && std::env::var_os("TOKIO_WORKER_THREADS").is_none() {
        builder.worker_threads(workers());
    }
    let runtime = match builder.enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => {
            output::to_stderr(&format!("hubbub: cannot start: {error}"));
            return ExitCode::FAILURE;
        }
    };
    let handover = Handover::begin(&cli.data_dir);
    let done = runtime.block_on(async {
        other_node::print_note(&cli).await;
        cli.run().await
    });
    // Also after a failure, since a failed command may leave files behind.
    let handed_over = handover.map_or(Ok(()), Handover::finish);
    match done.and(handed_over).and_then(|()| output::finish()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            output::to_stderr(&format!("hubbub: {failure}"));
            ExitCode::from(failure.exit_code())
        }
    }
}
