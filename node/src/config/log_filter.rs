//! Parses `log.filter`, the filter that chooses which lines are logged.

use std::fmt;

use tracing_subscriber::EnvFilter;

/// Longest filter in bytes: a level for each of our modules and of a few others.
const FILTER_BYTES_MAX: usize = 2_000;

/// Levels, from none to all.
const LEVELS: [&str; 6] = ["off", "error", "warn", "info", "debug", "trace"];

/// The most that libraries tell which nobody has named.
const LIBRARIES: &str = "warn";

/// Why levels are not changed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LevelsError {
    /// The text is no filter.
    #[error(
        "`{filter}` cannot be read ({why}): give levels by module, such as `info,hubbub_actors=debug`; a level is off, \
         error, warn, info, debug or trace"
    )]
    Unreadable {
        /// What was given, or its beginning.
        filter: String,
        /// What is wrong with it.
        why: String,
    },
    /// This process does not log by a filter of its own.
    #[error("this process does not log: start the node with `hubbub serve`")]
    NoLog,
}

/// Reads a filter. A word alone that is no level would count as a module that tells everything: it is a slip of the
/// pen, and refused.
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

/// The same levels, where the one for all modules is for those of this program. Libraries warn and no more; openraft,
/// which warns several times a second of each member that is away, is silent. Whoever names one hears it.
pub(crate) fn with_quiet_libraries(parts: &[&str]) -> String {
    let (general, named): (Vec<&str>, Vec<&str>) = parts.iter().partition(|part| !part.contains('='));
    let Some(level) = general.last() else { return named.join(",") };
    let rank = |level: &str| LEVELS.iter().position(|known| level.eq_ignore_ascii_case(known));
    let libraries = if rank(level) < rank(LIBRARIES) { level } else { LIBRARIES };
    let ours = [libraries.to_owned(), "openraft=off".to_owned(), format!("hubbub={level}")];
    ours.into_iter().chain(named.into_iter().map(str::to_owned)).collect::<Vec<_>>().join(",")
}
