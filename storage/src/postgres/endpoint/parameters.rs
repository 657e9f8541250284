//! Every connection parameter of libpq, and which of its values we can honour.
//!
//! As in libpq, the URL comes first, then its service, then the environment. A refusal names one parameter, and never
//! its value.

use std::{collections::BTreeMap, env, path::PathBuf};

use self::Takes::{Nothing, Number, OneOf, Text};
use super::{files, syntax};

#[derive(Clone, Copy)]
enum Takes {
    Text,
    Number,
    OneOf(&'static [&'static str]),
    Nothing,
}

const SWITCH: Takes = OneOf(&["0", "1"]);
const METHODS: [&str; 7] = ["password", "md5", "scram-sha-256", "none", "gss", "sspi", "oauth"];

/// Name, environment variable, and accepted values.
const ALL: &[(&str, &str, Takes)] = &[
    ("host", "PGHOST", Text),
    ("hostaddr", "PGHOSTADDR", Text),
    ("port", "PGPORT", Text),
    ("dbname", "PGDATABASE", Text),
    ("user", "PGUSER", Text),
    ("password", "PGPASSWORD", Text),
    ("passfile", "PGPASSFILE", Text),
    ("service", "PGSERVICE", Text),
    // The driver reads PGOPTIONS.
    ("options", "", Text),
    ("application_name", "PGAPPNAME", Text),
    ("connect_timeout", "PGCONNECT_TIMEOUT", Number),
    ("keepalives", "", Number),
    ("keepalives_idle", "", Number),
    ("keepalives_interval", "", Number),
    ("keepalives_count", "", Number),
    ("tcp_user_timeout", "", Number),
    ("require_auth", "PGREQUIREAUTH", Text),
    ("requirepeer", "PGREQUIREPEER", Text),
    ("channel_binding", "PGCHANNELBINDING", OneOf(&["disable", "prefer", "require"])),
    ("sslmode", "PGSSLMODE", OneOf(&["disable", "allow", "prefer", "require", "verify-ca", "verify-full"])),
    ("sslnegotiation", "PGSSLNEGOTIATION", OneOf(&["postgres", "direct"])),
    ("sslrootcert", "PGSSLROOTCERT", Text),
    ("sslcrl", "PGSSLCRL", Text),
    ("sslcrldir", "PGSSLCRLDIR", Text),
    ("sslcert", "PGSSLCERT", Text),
    ("sslkey", "PGSSLKEY", Text),
    ("sslsni", "PGSSLSNI", SWITCH),
    ("ssl_min_protocol_version", "PGSSLMINPROTOCOLVERSION", OneOf(&["TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"])),
    // libpq takes more values of these than we can honour.
    ("ssl_max_protocol_version", "PGSSLMAXPROTOCOLVERSION", OneOf(&["TLSv1.2", "TLSv1.3"])),
    ("sslcertmode", "PGSSLCERTMODE", OneOf(&["disable", "allow"])),
    ("gssencmode", "PGGSSENCMODE", OneOf(&["disable", "prefer"])),
    ("target_session_attrs", "", OneOf(&["read-write", "primary", "any"])),
    ("replication", "", OneOf(&["false", "off", "no", "0"])),
    ("min_protocol_version", "", OneOf(&["3.0"])),
    ("sslkeylogfile", "", Nothing),
    ("scram_client_key", "", Nothing),
    ("scram_server_key", "", Nothing),
    ("oauth_issuer", "", Nothing),
    ("oauth_client_id", "", Nothing),
    ("oauth_client_secret", "", Nothing),
    ("oauth_scope", "", Nothing),
    // These change nothing here. An encrypted key is refused when it is read, and Kerberos when a server asks for it.
    ("sslpassword", "", Text),
    ("sslcompression", "", Text),
    ("client_encoding", "", Text),
    ("fallback_application_name", "", Text),
    ("load_balance_hosts", "", OneOf(&["disable", "random"])),
    ("max_protocol_version", "", OneOf(&["3.0", "3.2", "latest"])),
    ("krbsrvname", "", Text),
    ("gsslib", "", Text),
    ("gssdelegation", "", SWITCH),
];

fn is_known(name: &str) -> bool {
    ALL.iter().any(|(known, ..)| *known == name)
}

/// Valid parameters. It has no `Debug`, since it holds the password.
#[derive(Clone)]
pub(crate) struct Parameters(BTreeMap<String, String>);

impl Parameters {
    pub(super) fn of_url(url: &str) -> Result<Self, String> {
        let mut all = syntax::split(url, is_known)?;
        let variable = |name: &str| env::var(name).ok().filter(|value| !value.is_empty());
        if let Some(service) = all.get("service").cloned().or_else(|| variable("PGSERVICE")) {
            let found = files::service(&service).filter(|pairs| pairs.iter().all(|(name, _)| is_known(name)));
            let missing =
                "`service` names no valid section of ~/.pg_service.conf or PGSERVICEFILE: correct or remove it";
            for (name, value) in found.ok_or(missing)? {
                all.entry(name).or_insert(value);
            }
        }
        for &(name, fallback, takes) in ALL {
            let (value, origin) = match (all.remove(name), variable(fallback)) {
                (Some(value), _) => (value, "the URL"),
                (None, Some(value)) => (value, fallback),
                (None, None) => continue,
            };
            // A mistyped separator would make the password part of a name that messages show.
            if !name.ends_with("password") && name != "options" && value.to_lowercase().contains("password=") {
                return Err(syntax::unreadable());
            }
            let value = checked(takes, value).map_err(|remedy| format!("`{name}` in {origin} {remedy}"))?;
            all.insert(name.to_owned(), value);
        }
        if variable("PGREQUIRESSL").is_some_and(|value| value.starts_with('1')) {
            all.entry("sslmode".to_owned()).or_insert_with(|| "require".to_owned());
        }
        all.retain(|name, value| !value.is_empty() && name != "service");
        let parameters = Self(all);
        match parameters.contradiction() {
            Some(sentence) => Err(sentence.to_owned()),
            None => Ok(parameters),
        }
    }

    fn contradiction(&self) -> Option<&'static str> {
        let is_list = |list: &str| {
            let prefix = if list.starts_with('!') { "!" } else { "" };
            list.split(',')
                .all(|method| method.strip_prefix(prefix).is_some_and(|method| METHODS.contains(&method)))
        };
        if self.is("sslrootcert", "system") && self.sslmode() != "verify-full" {
            Some("`sslrootcert=system` trusts anybody's certificate unless `sslmode` is verify-full: set that")
        } else if self.is("sslnegotiation", "direct") && !self.requires_tls() {
            Some("`sslnegotiation=direct` needs TLS: remove it, or set `sslmode` to require or more")
        } else if self.is("ssl_min_protocol_version", "TLSv1.3") && self.is("ssl_max_protocol_version", "TLSv1.2") {
            Some("`ssl_max_protocol_version` is below the minimum: remove it")
        } else if !self.get("require_auth").is_none_or(is_list) {
            Some("`require_auth` must list methods such as scram-sha-256, either all or none of them after a !")
        } else {
            None
        }
    }

    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        debug_assert!(is_known(name), "libpq has no parameter {name}");
        self.0.get(name).map(String::as_str)
    }

    pub(super) fn is(&self, name: &str, value: &str) -> bool {
        self.get(name) == Some(value)
    }

    /// A positive number; to libpq, any other means "not set".
    pub(crate) fn number(&self, name: &str) -> Option<u32> {
        self.get(name)?.parse().ok().filter(|number| *number > 0)
    }

    /// Sets a parameter; an empty value removes it.
    pub(super) fn set(&mut self, name: &str, value: &str) {
        if value.is_empty() {
            self.0.remove(name);
        } else {
            self.0.insert(name.to_owned(), value.to_owned());
        }
    }

    /// The parameters for a program that runs as another user and in another folder, with no less protection.
    pub(crate) fn pairs(&self) -> Vec<(String, String)> {
        let mut all = self.clone();
        for name in ["sslrootcert", "sslcrl", "sslcrldir", "sslcert", "sslkey"] {
            if !self.is(name, "system") {
                let path = self.file(name).and_then(|path| std::path::absolute(path).ok()).unwrap_or_default();
                all.set(name, &path.to_string_lossy());
            }
        }
        // With `require`, libpq skips the check if it cannot find the root.
        if all.get("sslrootcert").is_some() && all.sslmode() == "require" {
            all.set("sslmode", "verify-ca");
        }
        all.0.into_iter().collect()
    }

    /// A certificate or key in place of its file's name, which earlier releases took from the environment.
    pub(super) fn inline(&self, name: &str) -> Option<&str> {
        self.get(name).filter(|content| content.contains("-----BEGIN"))
    }

    /// The file that a parameter names, or else libpq's usual one if that exists.
    pub(super) fn file(&self, name: &str) -> Option<PathBuf> {
        if let Some(path) = self.get(name) {
            return self.inline(name).is_none().then(|| PathBuf::from(path));
        }
        files::in_home(match name {
            "sslrootcert" => ".postgresql/root.crt",
            "sslcrl" => ".postgresql/root.crl",
            "sslcert" => ".postgresql/postgresql.crt",
            "sslkey" => ".postgresql/postgresql.key",
            _ => return None,
        })
    }

    pub(super) fn sslmode(&self) -> &str {
        self.get("sslmode").unwrap_or(if self.is("sslrootcert", "system") { "verify-full" } else { "prefer" })
    }

    pub(super) fn requires_tls(&self) -> bool {
        !matches!(self.sslmode(), "disable" | "allow" | "prefer")
    }

    /// Whether `require_auth` lets a server use `method`.
    pub(super) fn allows(&self, method: &str) -> bool {
        self.get("require_auth").is_none_or(|list| {
            list.split(',').any(|listed| listed.trim_start_matches('!') == method) != list.starts_with('!')
        })
    }
}

/// The value in its usual spelling, or the remedy.
fn checked(takes: Takes, value: String) -> Result<String, String> {
    match takes {
        Text => Ok(value),
        Number => match value.trim().parse::<i32>() {
            Ok(number) => Ok(number.to_string()),
            Err(_) => Err("must be a whole number".to_owned()),
        },
        OneOf(words) => match words.iter().find(|word| word.eq_ignore_ascii_case(&value)) {
            Some(word) => Ok((*word).to_owned()),
            None => Err(format!("cannot be honoured: set it to {}, or remove it", words.join(" or "))),
        },
        Nothing => Err("is not supported: remove it".to_owned()),
    }
}
