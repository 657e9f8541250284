//! A node's configuration: read from a file, then the environment, then flags, and validated once into precise
//! types.
//!
//! `hubbub.toml` has one table per component. `HUBBUB__EDGE__HEARTBEAT=5s` sets `edge.heartbeat`, and so does
//! `HUBBUB_EDGE_HEARTBEAT`. With `_file` after its name, a key is read from a file. Every key is declared and validated in [`keys`].
//!
//! # Failure
//!
//! All errors are reported at once. An unknown key is reported with the closest known one; an invalid value with
//! its key, its origin, what was found and what is accepted. Passwords are never shown.

pub mod address;
pub mod given;
pub mod keys;
pub mod log_filter;
mod masking;
pub mod networks;
pub mod origins;
mod parts;
pub mod peer_address;
pub mod providers;
mod public_address;
pub mod reference;
pub mod setting;
pub mod units;
pub mod urls;
pub mod values;
pub mod variables;

use std::{collections::BTreeMap, path::Path};

use figment::value::Value;

pub use self::given::Problem;
pub use self::{
    given::Origin,
    keys::{
        AcmeSettings, AuthSettings, BackupSettings, ClusterSettings, EdgeSettings, FileSettings, LimitSettings,
        ListenConfig, LogConfig, MailSettings, MetricSettings, NodeConfig, OutgoingSettings, SearchSettings,
        StoreConfig,
    },
    networks::Networks,
    parts::{MailConfig, OidcConfig},
};
use self::{
    given::RawValue,
    keys::{KEYS, Key, TABLES},
};
use crate::failure::Failure;

/// The configuration as far as it could be read.
#[derive(Debug, Default)]
pub struct PartialConfig {
    config: NodeConfig,
    origins: BTreeMap<&'static str, (Origin, String)>,
    problems: Vec<Problem>,
    warnings: Vec<Problem>,
    /// The origins of the keys of providers.
    provider_origins: BTreeMap<String, Origin>,
}

impl PartialConfig {
    /// Reads the file, if there is one, and the environment.
    #[must_use]
    pub fn read(file: Option<&Path>) -> Self {
        Self::of(file, variables::of_environment())
    }

    /// Reads the file, if there is one, and then the `further` values.
    #[must_use]
    pub fn of(file: Option<&Path>, further: Vec<RawValue>) -> Self {
        let mut loaded = Self::default();
        match file.map(given::of_file) {
            Some(Ok(given)) => given.into_iter().for_each(|given| loaded.apply(given)),
            Some(Err(problem)) => loaded.problems.push(problem),
            None => {}
        }
        further.into_iter().for_each(|given| loaded.apply(given));
        loaded
    }

    /// Sets `key` from a flag, if the flag was given.
    #[must_use]
    pub fn flag(mut self, name: &'static str, key: &str, value: Option<impl Into<Value>>) -> Self {
        if let Some(value) = value {
            self.apply(RawValue { key: key.to_owned(), value: value.into(), origin: Origin::Flag(name) });
        }
        self
    }

    fn apply(&mut self, given: RawValue) {
        let is_key = |name: &str| known(name).is_some() || providers::is_key(name);
        let given = match given.key.strip_suffix("_file") {
            Some(name) if is_key(name) && !is_key(&given.key) => given::from_secret_file(name, &given),
            _ => Ok(Some(given)),
        };
        match given {
            Ok(given) => given.into_iter().for_each(|given| self.set(given)),
            Err(problem) => self.problems.push(problem),
        }
    }

    fn set(&mut self, RawValue { key: name, value, origin }: RawValue) {
        if let Some(path) = name.strip_prefix("oidc.") {
            match providers::set(&mut self.config.oidc, path, &value) {
                Ok(()) => drop(self.provider_origins.insert(name, origin)),
                Err(message) => self.problems.push(Problem { key: Some(name), origin, message }),
            }
            return;
        }
        let Some((key, unit)) = known(&name) else {
            if !(TABLES.iter().any(|(table, _)| *table == name) && matches!(value, Value::Dict(..))) {
                let list = if origin.is_doubtful() { &mut self.warnings } else { &mut self.problems };
                list.push(Problem { message: unknown(&name, &origin), key: Some(name), origin });
            }
            return;
        };
        let twice = self
            .origins
            .get(key.name)
            .filter(|(before, under)| before.has_same_precedence(&origin) && (*under != name || *before != origin));
        if let Some((before, under)) = twice {
            let message = if *under == name {
                format!("{before} sets `{name}` as well: keep one")
            } else {
                format!("`{under}` and `{name}` are the same key: keep one")
            };
            self.problems.push(Problem { key: Some(name), origin, message });
            return;
        }
        let read = match (unit, &value) {
            (Some(unit), Value::Num(..)) => Value::from(format!("{}{unit}", setting::describe(&value))),
            _ => value.clone(),
        };
        if !(key.set)(&mut self.config, &read) {
            let message = invalid(&name, key, &value);
            self.problems.push(Problem { key: Some(name.clone()), origin: origin.clone(), message });
        }
        self.origins.insert(key.name, (origin, name));
        if !self.origins.contains_key("listen.public") {
            self.config.listen.public = self.config.listen.default_public();
        }
    }

    /// Where the value of a provider's key, such as `oidc.google.client_id`, comes from.
    #[must_use]
    pub fn provider_origin(&self, name: &str) -> Origin {
        self.provider_origins.get(name).cloned().unwrap_or(Origin::Default)
    }

    /// Where the value of `key` comes from.
    #[must_use]
    pub fn origin(&self, key: &Key) -> Origin {
        self.origins.get(key.name).map_or(Origin::Default, |(origin, _)| origin.clone())
    }

    /// All errors found.
    #[must_use]
    pub fn problems(&self) -> &[Problem] {
        &self.problems
    }

    /// Likely mistakes that do no harm.
    #[must_use]
    pub fn warnings(&self) -> &[Problem] {
        &self.warnings
    }

    /// The configuration; keys with invalid values keep their previous value.
    #[must_use]
    pub const fn config(&self) -> &NodeConfig {
        &self.config
    }

    /// Returns the validated configuration.
    ///
    /// # Errors
    /// All problems, on one line.
    pub fn finish(self) -> Result<NodeConfig, Failure> {
        refuse(&self.problems)?;
        Ok(self.config)
    }
}

/// Refuses a configuration with problems.
///
/// # Errors
/// All of them, in one line.
pub fn refuse(problems: &[Problem]) -> Result<(), Failure> {
    if problems.is_empty() {
        return Ok(());
    }
    Err(Failure::Usage(problems.iter().map(ToString::to_string).collect::<Vec<_>>().join("; ")))
}

impl ListenConfig {
    /// Whether client connections use TLS.
    #[must_use]
    pub fn has_tls(&self) -> bool {
        !self.tls_cert.is_empty() || !self.domain.is_empty()
    }
}

impl NodeConfig {
    /// Reads the file, if there is one, and the environment.
    ///
    /// # Errors
    /// All problems, on one line.
    pub fn read(file: Option<&Path>) -> Result<Self, Failure> {
        PartialConfig::read(file).finish()
    }
}

/// Finds a key by name. If `name` is the key's alias for plain numbers, also returns their unit.
fn known(name: &str) -> Option<(&'static Key, Option<&'static str>)> {
    KEYS.iter().find_map(|key| match key.number {
        Some((number, unit)) if number == name => Some((key, Some(unit))),
        _ => (key.name == name).then_some((key, None)),
    })
}

/// The message for a value that `key` does not accept.
fn invalid(name: &str, key: &Key, value: &Value) -> String {
    let accepted = (key.accepts)();
    let database = value.as_str().filter(|_| matches!(key.name, "store.url" | "cluster.other_region"));
    // What is no URL may hold the password in any form, such as a secret manager's JSON, or Base64.
    let has_login = database.is_some() || matches!(key.name, "mail.url" | "redis.url");
    match database.and_then(urls::database_fault) {
        Some(fault) => format!("`{name}` must be {accepted}; {fault}"),
        None if key.is_secret || has_login => format!("`{name}` must be {accepted}"),
        None => format!("`{name}` is {}, and must be {accepted}", setting::describe(value)),
    }
}

/// The message for an unknown key, with the one that was probably meant.
fn unknown(name: &str, origin: &Origin) -> String {
    let plain = name.to_lowercase().replace('-', "_");
    let names = || KEYS.iter().flat_map(|key| std::iter::once(key.name).chain(key.number.map(|(name, _)| name)));
    let of_table = |table: &str| names().find(|key| key.split('.').next() == Some(table));
    // A table name takes precedence over a key of the same name in another table.
    let mut meant: Vec<&str> = match of_table(&plain) {
        Some(first) => vec![first],
        None => names().filter(|key| plain == *key || plain == reference::own_name(key)).collect(),
    };
    if meant.is_empty() {
        let nearest = names().map(|known| (edit_distance(&plain, known), known)).min();
        let nearest =
            nearest.filter(|(far, known)| *far <= reference::own_name(known).len() / 2).map(|(_, known)| known);
        meant.extend(nearest.or_else(|| of_table(plain.split('.').next()?)));
    }
    let shown = |key: &&str| match origin {
        Origin::Variable(_) => format!("{} (`{key}`)", keys::variable(key)),
        _ => format!("`{key}`"),
    };
    match meant.iter().map(shown).collect::<Vec<_>>().join(" or ") {
        none if none.is_empty() => {
            format!("there is no key `{name}`: `hubbub config reference` lists those there are")
        }
        meant => format!("there is no key `{name}`; did you mean {meant}?"),
    }
}

/// Edit distance of two words.
fn edit_distance(one: &str, other: &str) -> usize {
    let other: Vec<char> = other.chars().collect();
    let mut row: Vec<usize> = (0..=other.len()).collect();
    for (at, letter) in one.chars().enumerate() {
        let mut diagonal = row[0];
        row[0] = at + 1;
        for (place, known) in other.iter().enumerate() {
            let changed = diagonal + usize::from(letter != *known);
            diagonal = row[place + 1];
            row[place + 1] = changed.min(row[place] + 1).min(row[place + 1] + 1);
        }
    }
    row[other.len()]
}

#[cfg(test)]
mod tests;
