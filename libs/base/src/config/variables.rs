//! Variables of the environment that set keys: `HUBBUB__EDGE__HEARTBEAT`, and the other forms that people give them.
//!
//! One `_` between the words does as well as two. Such a name may also mean something else: container systems create
//! variables for a service that is called `hubbub`, and operators have their own. So an unknown one is only a
//! warning, and only when it looks like a key.

use std::env;

use figment::value::{Dict, Value};

use super::{
    given::{Origin, RawValue, flatten},
    keys::{KEYS, TABLES},
    providers::{PROVIDER_KEYS, ProviderKey},
    reference::own_name,
};

/// The prefix of our variables.
const OURS: &str = "hubbub_";
/// Variables that replace a command's flag rather than set a key.
const FLAGS: [&str; 8] =
    ["backup_passphrase", "ca", "config", "data_dir", "join_token", "migrate_to", "token", "url"];

/// Reads the values in the environment.
#[must_use]
pub fn of_environment() -> Vec<RawValue> {
    // A variable that is not UTF-8 cannot be one of ours.
    let text =
        env::vars_os().filter_map(|(name, value)| Some((name.into_string().ok()?, value.into_string().ok()?)));
    of_variables(text)
}

/// Reads the values in `variables`.
pub fn of_variables(variables: impl Iterator<Item = (String, String)>) -> Vec<RawValue> {
    let mut values = Vec::new();
    for (name, text) in variables {
        let Some(key) = key_of(&name, &text) else { continue };
        let origin = Origin::Variable(name);
        let dict = Dict::from([(key, value(&text))]);
        flatten("", dict, &mut |key, value| values.push(RawValue { key, value, origin: origin.clone() }));
    }
    values
}

/// Parses a value in TOML or shell syntax, including the quotes that an env file leaves in place.
fn value(text: &str) -> Value {
    let bare = text.trim();
    let inner = bare.strip_prefix('\'').and_then(|rest| rest.strip_suffix('\''));
    match inner.unwrap_or(bare).parse() {
        Ok(value) => value,
        Err(never) => match never {},
    }
}

/// The key that a variable is meant for, whether there is one of that name or not.
fn key_of(name: &str, value: &str) -> Option<String> {
    let name = name.to_ascii_lowercase();
    let words = name.strip_prefix(OURS)?;
    if let Some(words) = words.strip_prefix('_') {
        return Some(words.replace("__", "."));
    }
    if FLAGS.contains(&words.strip_suffix("_file").unwrap_or(words)) || is_of_containers(words, value) {
        return None;
    }
    if let Some(path) = words.strip_prefix("oidc_") {
        let of_key = |key: &ProviderKey, ending: &str| {
            let provider = path.strip_suffix(ending)?.strip_suffix(key.name)?.strip_suffix('_')?.trim_matches('_');
            Some(format!("oidc.{provider}.{}{ending}", key.name))
        };
        return PROVIDER_KEYS.iter().find_map(|key| of_key(key, "").or_else(|| of_key(key, "_file")));
    }
    let within = |table: &str| Some(words.strip_prefix(table)?.strip_prefix('_')?.trim_start_matches('_'));
    let key = TABLES.iter().find_map(|(table, _)| Some(format!("{table}.{}", within(table)?)));
    let is_half =
        TABLES.iter().any(|(table, _)| *table == words) || KEYS.iter().any(|key| own_name(key.name) == words);
    key.or_else(|| is_half.then(|| words.to_owned()))
}

/// Whether Kubernetes or Docker makes such a variable, where a service or a container is called `hubbub`.
fn is_of_containers(words: &str, value: &str) -> bool {
    let is_address = ["tcp://", "udp://"].iter().any(|begin| value.starts_with(begin));
    let is_path = words.ends_with("name") && value.starts_with('/');
    let parts = ["_service_", "_port_", "_env_"];
    is_address || is_path || parts.iter().any(|part| format!("_{words}").contains(part))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::config::PartialConfig;

    fn load(variables: &[(&str, &str)]) -> PartialConfig {
        let variables = variables.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
        PartialConfig::of(None, of_variables(variables))
    }

    #[test]
    fn variables_accept_common_forms() {
        for (name, value) in [
            ("HUBBUB__EDGE__HEARTBEAT", "5s"),
            ("HUBBUB_EDGE_HEARTBEAT", "5s"),
            ("HUBBUB_EDGE__HEARTBEAT", "\"5s\""),
            ("hubbub_edge_heartbeat", "'5s'"),
            ("HUBBUB_EDGE_HEARTBEAT_MS", "5000"),
            ("HUBBUB__EDGE", "{heartbeat = 5s}"),
        ] {
            let loaded = load(&[(name, value)]);
            assert_eq!((loaded.problems(), loaded.warnings()), (&[][..], &[][..]), "{name}");
            assert_eq!(loaded.config().edge.heartbeat, Duration::from_secs(5), "{name}");
        }
    }

    #[test]
    fn misspelt_variable_suggests_correct_name() {
        for (name, value, right) in [
            ("HUBBUB_EDGE_HEARTBEATS", "5s", "HUBBUB__EDGE__HEARTBEAT"),
            ("HUBBUB_HEARTBEAT", "5s", "HUBBUB__EDGE__HEARTBEAT"),
            ("HUBBUB_LISTEN", "0.0.0.0:80", "HUBBUB__LISTEN__PUBLIC"),
            ("HUBBUB_LISTEN_PORT", "80", "HUBBUB__LISTEN__PUBLIC"),
        ] {
            let loaded = load(&[(name, value)]);
            let warnings: Vec<String> = loaded.warnings().iter().map(ToString::to_string).collect();
            assert!(warnings.len() == 1 && warnings[0].contains(right), "{name}: {warnings:?}");
            assert!(warnings[0].contains(&format!("environment variable {name}: ")), "{warnings:?}");
            assert_eq!(loaded.problems(), [], "{name} may be somebody else's");
        }
        let loaded = load(&[("HUBBUB__EDGE__HEARTBEATS", "5s")]);
        assert!(loaded.problems()[0].to_string().contains("HUBBUB__EDGE__HEARTBEAT"), "{:?}", loaded.problems());
    }

    #[test]
    fn unrelated_variables_are_ignored() {
        let loaded = load(&[
            ("HUBBUB_TOKEN", "x"),
            ("HUBBUB_BACKUP_PASSPHRASE", "x"),
            ("HUBBUB_TEST_POSTGRES", "postgres://db/x"),
            ("HUBBUB_PORT", "tcp://10.0.0.9:8080"),
            ("HUBBUB_SERVICE_HOST", "10.0.0.9"),
            ("HUBBUB_STORE_SERVICE_PORT", "5432"),
            ("HUBBUB_STORE_PORT_5432_TCP_ADDR", "10.0.0.9"),
            ("HUBBUB_STORE_PORT", "tcp://10.0.0.9:5432"),
            ("HUBBUB_NAME", "/web/hubbub"),
            ("EDGE_HEARTBEAT", "5s"),
        ]);
        assert_eq!((loaded.problems(), loaded.warnings()), (&[][..], &[][..]));
    }

    #[test]
    fn key_set_by_two_variables_is_reported() {
        let loaded = load(&[("HUBBUB__EDGE__HEARTBEAT", "5s"), ("HUBBUB_EDGE_HEARTBEAT", "6s")]);
        let error = loaded.finish().expect_err("the key is set twice").to_string();
        assert!(error.contains("HUBBUB__EDGE__HEARTBEAT") && error.contains("HUBBUB_EDGE_HEARTBEAT"), "{error}");
    }
}
