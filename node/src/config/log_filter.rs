//! Parses `log.filter`, the filter that chooses which lines are logged.

use std::fmt;

use tracing_subscriber::EnvFilter;

/// Maximum filter length in bytes: enough for a level for each of our modules and a few others.
const FILTER_BYTES_MAX: usize = 2_000;

/// Levels, from none to all.
const LEVELS: [&str; 6] = ["off", "error", "warn", "info", "debug", "trace"];

/// The most verbose level for libraries that the filter does not name.
const LIBRARIES: &str = "warn";

/// Why the log levels could not be changed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LevelsError {
    /// The text is not a valid filter.
    #[error(
        "`{filter}` cannot be read ({why}): give levels by module, such as `info,hubbub_actors=debug`; a level is off, \
         error, warn, info, debug or trace"
    )]
    Unreadable {
        /// The input, possibly truncated.
        filter: String,
        /// What is wrong with it.
        why: String,
    },
    /// This process has no log filter of its own.
    #[error("this process does not log: start the node with `hubbub serve`")]
    NoLog,
}

/// Parses a filter. A bare word that is not a level would enable all logging for a module of that name, so it is
/// rejected as a typo.
///
/// # Errors
/// [`LevelsError::Unreadable`].
pub fn filter(text: &str) -> Result<EnvFilter, LevelsError> {
    let unreadable = |why: &dyn fmt::Display| LevelsError::Unreadable {
        filter: text.chars().take(100).collect(),
        why: why.to_string(),
    };
    if text.trim().is_empty() || text.len() > FILTER_BYTES_MAX {
        return Err(unreadable(&format_args!("it is empty, or longer than {FILTER_BYTES_MAX} bytes")));
    }
    let parts: Vec<&str> = text.split(',').map(str::trim).collect();
    for part in &parts {
        let level = part.rsplit_once('=').map_or(*part, |(_, level)| level);
        if !LEVELS.iter().any(|known| level.eq_ignore_ascii_case(known)) {
            return Err(unreadable(&format_args!("`{level}` is no level")));
        }
    }
    EnvFilter::try_new(with_quiet_libraries(&parts)).map_err(|error| unreadable(&error))
}

/// Rewrites a filter so that its default level applies only to this program's modules. Libraries log warnings at
/// most. openraft is silenced, because it warns several times a second about each unreachable member. Naming a
/// library in the filter overrides this.
pub(crate) fn with_quiet_libraries(parts: &[&str]) -> String {
    let (general, named): (Vec<&str>, Vec<&str>) = parts.iter().partition(|part| !part.contains('='));
    let Some(level) = general.last() else { return named.join(",") };
    let rank = |level: &str| LEVELS.iter().position(|known| level.eq_ignore_ascii_case(known));
    let libraries = if rank(level) < rank(LIBRARIES) { level } else { LIBRARIES };
    let ours = [libraries.to_owned(), "openraft=off".to_owned(), format!("hubbub={level}")];
    ours.into_iter().chain(named.into_iter().map(str::to_owned)).collect::<Vec<_>>().join(",")
}
