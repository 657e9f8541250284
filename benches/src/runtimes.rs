//! The runtimes that measurements run on.

use anyhow::{Context, Result};
use tokio::runtime::{Builder, Runtime};

pub(crate) fn runtime() -> Result<Runtime> {
    Builder::new_current_thread().enable_all().build().context("starting the runtime")
}

pub(crate) fn two_threads() -> Result<Runtime> {
    Builder::new_multi_thread().worker_threads(2).enable_all().build().context("starting the runtime")
}
