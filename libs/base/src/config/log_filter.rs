//! Parses `log.filter`, the filter that chooses which lines are logged.

use std::fmt;

use tracing_subscriber::EnvFilter;

/// Maximum filter length in bytes: enough for a level for each of our modules and a few others.
const FILTER_BYTES_MAX: usize = 2_000;

/// Levels, from none to all.
const LEVELS: [&str; 6] = ["off", "error", "warn", "info", "debug", "trace"];

/// The most verbose level for libraries that the filter does not name.
const LIBRARIES: &str = "warn";

/// `(crate, its modules)`: filters written for earlier releases name these modules below `hubbub::`.
const MOVED: [(&str, &str); 7] = [
    ("hubbub_base", "config datadir disk limits logs net outgoing scratch store"),
    ("hubbub_identity", "auth credentials locks mail oidc security_log"),
    ("hubbub_media", "files link_previews"),
    ("hubbub_integrations", "push webhooks"),
    ("hubbub_operations", "cache member membership startup store_cluster store_upgrade"),
    ("hubbub_app", "backup_runs doctor erasure meters node_status state"),
    ("hubbub_pages", "web"),
];

/// `(old crate, its module, the new path)` for modules that have changed crates.
const SPLIT_OFF: [(&str, &str, &str); 5] = [
    ("hubbub_actors", "communities", "hubbub_communities::communities"),
    ("hubbub_actors", "notifications", "hubbub_communities::notifications"),
    ("hubbub_actors", "personal", "hubbub_communities::personal"),
    ("hubbub_operations", "backup", "hubbub_backup"),
    ("hubbub_operations", "imports", "hubbub_app::import_upload"),
];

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
    let translated = named.iter().map(|part| moved(part).unwrap_or_else(|| (*part).to_owned()));
    let named: Vec<String> = translated.chain(split_off(&named)).collect();
    let Some(level) = general.last() else { return named.join(",") };
    let rank = |level: &str| LEVELS.iter().position(|known| level.eq_ignore_ascii_case(known));
    let libraries = if rank(level) < rank(LIBRARIES) { level } else { LIBRARIES };
    let ours = [libraries.to_owned(), "openraft=off".to_owned(), format!("hubbub={level}")];
    ours.into_iter().chain(named).collect::<Vec<_>>().join(",")
}

/// Translates a directive that names a module by its path in an earlier release.
fn moved(directive: &str) -> Option<String> {
    let path = directive.strip_prefix("hubbub::")?;
    let (module, rest) = path.split_at(path.find([':', '[', '='])?);
    match module {
        // The API's files were regrouped, so a level for one of them applies to all.
        "http" => directive.rsplit_once('=').map(|(_, level)| format!("hubbub_api={level}")),
        "backup" => Some(format!("hubbub_backup{rest}")),
        "pages" => Some(format!("hubbub_pages{rest}")),
        "search" => Some(format!("hubbub_search_service{rest}")),
        _ => {
            let (name, _) = MOVED.iter().find(|(_, modules)| modules.split(' ').any(|moved| moved == module))?;
            Some(format!("{name}::{path}"))
        }
    }
}

/// Repeats directives for the modules that they covered in an earlier release, unless the filter names the new crate.
fn split_off(directives: &[&str]) -> Vec<String> {
    let mut added = Vec::new();
    for (old_crate, module, new_path) in SPLIT_OFF {
        let new_crate = new_path.split("::").next().unwrap_or(new_path);
        if directives.iter().any(|directive| directive.starts_with(new_crate)) {
            continue;
        }
        let rests = || directives.iter().filter_map(|directive| directive.strip_prefix(old_crate));
        let for_crate = rests().filter(|rest| rest.starts_with(['=', '[']));
        let for_module = rests().filter_map(|rest| rest.strip_prefix("::")?.strip_prefix(module));
        // The last directive for a path wins.
        added.extend(for_crate.chain(for_module).map(|rest| format!("{new_path}{rest}")));
    }
    added
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn filter_follows_modules_into_new_crates() {
        assert_eq!(
            split_off(&["hubbub_operations=debug"]),
            ["hubbub_backup=debug", "hubbub_app::import_upload=debug"]
        );
        assert_eq!(split_off(&["hubbub_actors::personal::saved=off"]), ["hubbub_communities::personal::saved=off"]);
        assert!(split_off(&["hubbub_actors::room=debug"]).is_empty());
        assert!(split_off(&["hubbub_actors=debug", "hubbub_communities=warn"]).is_empty());
    }

    #[test]
    fn legacy_filter_selects_same_modules() {
        for (given, meant) in [
            ("hubbub::oidc::flow=debug", "hubbub_identity::oidc::flow=debug"),
            ("hubbub::store=trace", "hubbub_base::store=trace"),
            ("hubbub::http::guard=debug", "hubbub_api=debug"),
            ("hubbub::search=off", "hubbub_search_service=off"),
            ("hubbub::edge=debug", "hubbub::edge=debug"),
        ] {
            assert_eq!(with_quiet_libraries(&[given]), meant);
        }
    }
}
