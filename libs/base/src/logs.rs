//! A node's log: lines on standard error, human-readable or JSON, and their filter.
//!
//! Per-module levels come from `log.filter`. They can be changed at run time (`hubbub log-level`), and the change
//! lasts until the node stops.
//!
//! # Invariants
//!
//! * A change of levels is itself logged, if the levels allow it, so a quiet log explains why it is quiet.
//! * An invalid filter changes nothing.
//! * No line contains user content or credentials; the end-to-end tests check for both.

use std::{fmt, sync::Arc};

use parking_lot::Mutex;
use tracing_subscriber::{EnvFilter, Layer as _, Registry, layer::SubscriberExt, reload, util::SubscriberInitExt};

use crate::config::{
    LogConfig,
    log_filter::{LevelsError, filter},
    values::LogFormat,
};

type Handle = reload::Handle<EnvFilter, Registry>;

/// The levels of a running node.
pub struct Levels {
    configured: String,
    current: Mutex<String>,
    handle: Option<Handle>,
}

impl fmt::Debug for Levels {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Levels").field("current", &*self.current.lock()).finish_non_exhaustive()
    }
}

/// Starts logging as set in `config`.
///
/// # Errors
/// [`LevelsError::Unreadable`].
pub fn begin(config: &LogConfig) -> Result<Arc<Levels>, LevelsError> {
    let (levels, handle) = reload::Layer::new(filter(&config.filter)?);
    // Losing the log's reader must not stop the node: reporting the write error on standard error would crash the
    // caller.
    let lines = tracing_subscriber::fmt::layer().with_writer(std::io::stderr).log_internal_errors(false);
    let lines = match config.format {
        LogFormat::Json => lines.json().boxed(),
        LogFormat::Human => lines.with_ansi(false).boxed(),
    };
    // Fails only if a logger is already installed, as in a test; that logger then stays.
    let begun = tracing_subscriber::registry().with(levels).with(lines).try_init();
    Ok(Levels::new(&config.filter, begun.is_ok().then_some(handle)))
}

impl Levels {
    fn new(configured: &str, handle: Option<Handle>) -> Arc<Self> {
        Arc::new(Self { configured: configured.to_owned(), current: Mutex::new(configured.to_owned()), handle })
    }

    /// The levels of a process that does not log.
    #[must_use]
    pub fn none() -> Arc<Self> {
        Self::new("off", None)
    }

    /// The filter that the node started with.
    #[must_use]
    pub fn configured(&self) -> &str {
        &self.configured
    }

    /// The current filter.
    #[must_use]
    pub fn current(&self) -> String {
        self.current.lock().clone()
    }

    /// Changes the levels, or restores the configured ones if no filter is given.
    ///
    /// # Errors
    /// [`LevelsError`]; the levels are then unchanged.
    pub fn change(&self, to: Option<&str>) -> Result<(), LevelsError> {
        let text = to.unwrap_or(&self.configured);
        let filter = filter(text)?;
        let handle = self.handle.as_ref().ok_or(LevelsError::NoLog)?;
        // Hold the lock so that, of two concurrent changes, the one logged last takes effect.
        let mut current = self.current.lock();
        handle.reload(filter).map_err(|_| LevelsError::NoLog)?;
        tracing::info!(before = %*current, now = %text, "the levels of the log have changed");
        text.clone_into(&mut current);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::log_filter::with_quiet_libraries;

    #[test]
    fn filter_sets_levels_per_module() {
        for good in ["info", "off", "WARN", "info,hubbub_actors=debug", "warn, hubbub::edge=trace"] {
            assert!(filter(good).is_ok(), "{good}");
        }
        let long = "info,".repeat(1_000);
        for bad in ["", " ", "inof", "info,hubbub_actors", "info,hubbub=loud", "info,=", "info,,debug", &long] {
            let error = filter(bad).expect_err(bad).to_string();
            assert!(error.contains("info,hubbub_actors=debug") && error.len() < 400, "{error}");
        }
    }

    #[test]
    fn global_level_caps_libraries_at_warn() {
        let levels = |text: &str| with_quiet_libraries(&text.split(',').collect::<Vec<_>>());
        assert_eq!(levels("info"), "warn,openraft=off,hubbub=info");
        assert_eq!(levels("error"), "error,openraft=off,hubbub=error");
        assert_eq!(levels("trace,openraft=debug"), "warn,openraft=off,hubbub=trace,openraft=debug");
        assert_eq!(levels("hubbub_storage=debug"), "hubbub_storage=debug");
    }

    #[test]
    fn filter_change_fails_without_logger() {
        let levels = Levels::none();
        assert_eq!(levels.change(Some("info")), Err(LevelsError::NoLog));
        assert_eq!((levels.configured(), levels.current().as_str()), ("off", "off"));
    }
}
