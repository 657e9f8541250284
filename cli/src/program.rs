//! The program from its command line to its exit code.
//!
//! It is in the library since a crate compiles anew every future that it waits for: a program that waited for a node by
//! itself would take a minute more to build.

mod environment;
mod other_node;

use std::process::ExitCode;

use hubbub::{datadir::owner::Handover, output};

use crate::commands::Command;

/// Threads that run the tasks of a node: one core is left to the store, which works on a thread or in a process of
/// its own and would else take turns with them.
fn workers() -> usize {
    std::thread::available_parallelism().map_or(1, |cores| cores.get() - 1).max(1)
}

/// Does what the command line says, and gives the exit code.
#[must_use]
pub fn run() -> ExitCode {
    if rustls::crypto::ring::default_provider().install_default().is_err() {
        output::to_stderr("hubbub: another TLS provider was installed first; this is a fault in the program");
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
        other_node::tell(&cli).await;
        cli.run().await
    });
    // Also after a failure, which may have left files too.
    let handed_over = handover.map_or(Ok(()), Handover::finish);
    match done.and(handed_over).and_then(|()| output::finish()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            output::to_stderr(&format!("hubbub: {failure}"));
            ExitCode::from(failure.exit_code())
        }
    }
}
