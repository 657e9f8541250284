//! The binary `hubbub`: the command line, and the choice of allocator.

use std::process::ExitCode;

/// This allocator returns memory to the system. Hashing a password briefly takes 19 MiB on whichever thread is
/// free, and the system allocator would keep that much for each thread.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    hubbub_cli::program::run()
}
