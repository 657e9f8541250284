//! libpq's connection strings, and the settings that make a server follow another.

use std::collections::BTreeMap;

use hubbub_storage::PostgresUrl;
use percent_encoding::{NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

/// Seconds after which a standby tries the next host.
const CONNECT_TIMEOUT_S: &str = "10";
/// Settings that begin so belong to a server's earlier role.
const REPLACED: [&str; 3] = ["primary_conninfo", "primary_slot_name", "recovery_target"];

/// Connection parameters by keyword. It has no `Debug`, since they include the password.
#[derive(Clone)]
pub(super) struct Conninfo(BTreeMap<String, String>);

impl Conninfo {
    /// The parameters of one server.
    pub(super) fn of(server: &PostgresUrl) -> Self {
        let mut all: BTreeMap<String, String> = server.libpq_parameters().into_iter().collect();
        all.retain(|name, _| !["application_name", "options", "target_session_attrs"].contains(&name.as_str()));
        all.entry("connect_timeout".to_owned()).or_insert_with(|| CONNECT_TIMEOUT_S.to_owned());
        Self(all)
    }

    /// Adds the servers that may succeed this one as the primary.
    pub(super) fn or_primary_among(mut self, others: &[PostgresUrl]) -> Self {
        for other in others.iter().map(Self::of) {
            for name in ["host", "hostaddr", "port"] {
                if let Some(list) = self.0.get_mut(name) {
                    list.push(',');
                    list.push_str(other.get(name));
                }
            }
        }
        if others.is_empty() { self } else { self.with("target_session_attrs", "primary") }
    }

    pub(super) fn get(&self, name: &str) -> &str {
        self.0.get(name).map_or("", String::as_str)
    }

    pub(super) fn with(mut self, name: &str, value: &str) -> Self {
        self.0.insert(name.to_owned(), value.to_owned());
        self
    }

    pub(super) fn take(&mut self, name: &str) -> Option<String> {
        self.0.remove(name)
    }

    pub(super) fn text(&self) -> String {
        let escaped = |value: &str| value.replace('\\', r"\\").replace('\'', r"\'");
        self.0.iter().map(|(name, value)| format!("{name}='{}'", escaped(value))).collect::<Vec<_>>().join(" ")
    }

    pub(super) fn url(&self) -> Option<PostgresUrl> {
        let pairs =
            self.0.iter().map(|(name, value)| format!("{name}={}", utf8_percent_encode(value, NON_ALPHANUMERIC)));
        format!("postgres:///?{}", pairs.collect::<Vec<_>>().join("&")).parse().ok()
    }
}

/// The name in a `primary_conninfo`, by which `synchronous_standby_names` knows the standby.
pub(super) fn application_name(conninfo: &str) -> Option<String> {
    let mut places = conninfo.rmatch_indices("application_name");
    let (at, keyword) = places.find(|(at, _)| !conninfo[..*at].ends_with("fallback_"))?;
    let value = conninfo[at + keyword.len()..].trim_start().strip_prefix('=')?.trim_start();
    Some(match value.strip_prefix('\'') {
        Some(quoted) => quoted.split('\'').next()?.to_owned(),
        None => percent_decode_str(value.split([' ', '&']).next()?).decode_utf8_lossy().into_owned(),
    })
}

/// A server's `postgresql.auto.conf`, changed to follow `upstream`. An empty `slot` is none.
pub(super) fn following(settings: &str, upstream: &Conninfo, slot: &str) -> String {
    let kept = settings.lines().filter(|line| !REPLACED.iter().any(|name| line.trim_start().starts_with(name)));
    let (kept, conninfo) = (kept.collect::<Vec<_>>().join("\n"), upstream.text());
    let conninfo = conninfo.replace('\\', r"\\").replace('\'', "''").replace('\n', r"\n");
    format!("{kept}\nprimary_conninfo = '{conninfo}'\nprimary_slot_name = '{slot}'\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn standby_keeps_its_settings_and_lists_every_possible_primary() {
        let servers = "postgres://ada:a%27b@one:1,two:2/chat".parse::<PostgresUrl>().expect("a URL").servers();
        let upstream = Conninfo::of(&servers[1]).or_primary_among(&servers[..1]);
        let settings = following("work_mem = '7MB'\nprimary_conninfo = 'host=gone'", &upstream, "");
        for part in
            ["work_mem = '7MB'\n", "host=''two,one''", "port=''2,1''", r"password=''a\\''b''", "=''primary''"]
        {
            assert!(settings.contains(part) && !settings.contains("gone"), "{part} in {settings}");
        }
        assert_eq!(Conninfo::of(&servers[1]).url().expect("a URL").to_string(), servers[1].to_string());
    }

    #[test]
    fn application_name_is_read_in_each_form() {
        for (conninfo, name) in [
            ("host=a application_name=east port=1", Some("east")),
            ("application_name = 'db 2' fallback_application_name=other", Some("db 2")),
            ("postgres://a/b?application_name=db%202&port=1", Some("db 2")),
            ("fallback_application_name=other", None),
        ] {
            assert_eq!(application_name(conninfo).as_deref(), name);
        }
    }
}
