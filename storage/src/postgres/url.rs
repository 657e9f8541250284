//! A database address with credentials: parsed once, and displayed without the password.

use std::{fmt, str::FromStr};

use sqlx::postgres::PgConnectOptions;

use super::hosts::Hosts;

/// Parameters that a URL may carry. Others are refused: a mistyped `sslmode` must not go unnoticed.
const PARAMETERS: [&str; 6] = ["sslmode", "sslrootcert", "sslcert", "sslkey", "options", TARGET];
/// libpq's choice among several hosts. A store always needs the primary, so it changes nothing here.
const TARGET: &str = "target_session_attrs";
const TARGETS: [&str; 3] = ["read-write", "primary", "any"];
/// Prepared statements kept by a connection; there are about 80 different ones.
const STATEMENTS_MAX: usize = 200;

/// The URL of a PostgreSQL database: `postgres://USER:PASSWORD@HOST:PORT/DATABASE?sslmode=…`, with commas between
/// several hosts.
#[derive(Clone)]
pub struct PostgresUrl {
    hosts: Hosts,
}

impl PostgresUrl {
    pub(crate) const fn options(&self) -> &Hosts {
        &self.hosts
    }

    /// The servers' addresses as HOST:PORT, excluding Unix sockets.
    #[must_use]
    pub fn addresses(&self) -> Vec<String> {
        let is_socket =
            |options: &&PgConnectOptions| options.get_socket().is_some() || options.get_host().starts_with('/');
        self.hosts.all().iter().filter(|options| !is_socket(options)).map(address).collect()
    }

    /// Whether `text` looks like a PostgreSQL URL.
    #[must_use]
    pub fn is_meant(text: &str) -> bool {
        text.starts_with("postgres://") || text.starts_with("postgresql://")
    }
}

impl FromStr for PostgresUrl {
    type Err = String;

    /// # Errors
    /// The error gives the remedy and contains no part of the password.
    fn from_str(text: &str) -> Result<Self, String> {
        let form = "write it as postgres://USER:PASSWORD@HOST:PORT/DATABASE";
        if !Self::is_meant(text) {
            return Err(format!("the store's URL is none of PostgreSQL's: {form}"));
        }
        let (place, query) = text.split_once('?').unwrap_or((text, ""));
        let mut passed_on = Vec::new();
        for pair in query.split('&').filter(|pair| !pair.is_empty()) {
            let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
            if name.contains(['@', '/']) {
                // This may be the remainder of a password.
                return Err(format!("the store's URL cannot be read: {form}, with %3F for a ? in the password"));
            }
            if !PARAMETERS.contains(&name) && !name.starts_with("options[") {
                let known = PARAMETERS.join(", ");
                return Err(format!("the store's URL has the unknown parameter `{name}`: it may have {known}"));
            }
            if name != TARGET {
                passed_on.push(pair);
            } else if !TARGETS.contains(&value) {
                return Err(format!("a store needs the primary: set `{TARGET}` to read-write, or leave it out"));
            }
        }
        let (before, hosts, after) = split_hosts(place);
        // The driver's error may quote the URL.
        let unreadable = || format!("the store's URL cannot be read: {form}");
        let of_host = |host: &str| {
            let url = format!("{before}{host}{after}?{}", passed_on.join("&"));
            let options = url.parse::<PgConnectOptions>().ok().filter(|_| !host.is_empty() || hosts.is_empty());
            options.map(|options| options.statement_cache_capacity(STATEMENTS_MAX)).ok_or_else(unreadable)
        };
        let mut all = hosts.split(',').map(of_host);
        let first = all.next().ok_or_else(unreadable)??;
        Ok(Self { hosts: Hosts::new(first, all.collect::<Result<_, _>>()?) })
    }
}

/// Splits a URL without parameters into what precedes its hosts, the hosts, and what follows them.
fn split_hosts(url: &str) -> (&str, &str, &str) {
    let authority = url.find("://").map_or(0, |at| at + "://".len());
    let end = url[authority..].find('/').map_or(url.len(), |at| authority + at);
    let start = url[..end].rfind('@').map_or(authority, |at| at + 1);
    (&url[..start], &url[start..end], &url[end..])
}

fn address(options: &PgConnectOptions) -> String {
    format!("{}:{}", options.get_host(), options.get_port())
}

impl fmt::Display for PostgresUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (first, hosts) = (self.hosts.first(), self.hosts.all().iter().map(address).collect::<Vec<_>>());
        write!(f, "postgres://{}@{}", first.get_username(), hosts.join(","))?;
        first.get_database().map_or(Ok(()), |database| write!(f, "/{database}"))
    }
}

impl fmt::Debug for PostgresUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "PostgresUrl({self})")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn url_is_shown_without_its_password() {
        let text = "postgres://ada:s%2Fecret@db.example:6000/chat?sslmode=require";
        let url: PostgresUrl = text.parse().expect("a URL");
        assert_eq!(url.to_string(), "postgres://ada@db.example:6000/chat");
        assert_eq!(format!("{url:?}"), "PostgresUrl(postgres://ada@db.example:6000/chat)");
        assert_eq!(url.addresses(), ["db.example:6000"]);
    }

    #[test]
    fn multiple_hosts_share_other_options() {
        let text =
            "postgresql://ada:a,b@one,two:6000,[::1]:7000/chat?target_session_attrs=read-write&sslmode=require";
        let url: PostgresUrl = text.parse().expect("a URL");
        assert_eq!(url.to_string(), "postgres://ada@one:5432,two:6000,[::1]:7000/chat");
        assert_eq!(url.to_string().parse::<PostgresUrl>().expect("as shown").addresses(), url.addresses());
        let requires_tls = |options: &PgConnectOptions| format!("{:?}", options.get_ssl_mode()) == "Require";
        assert!(url.options().all().iter().all(requires_tls));
    }

    proptest::proptest! {
        #[test]
        fn url_parsing_never_panics_or_leaks_password(rest in "[a-c0-9:/@,?=&%é\\[\\]]{0,24}") {
            let shown = match format!("postgres://ada:secret@{rest}").parse::<PostgresUrl>() {
                Ok(url) => url.to_string(),
                Err(refusal) => refusal,
            };
            proptest::prop_assert!(!shown.contains("secret"), "{}", shown);
        }
    }

    #[test]
    fn invalid_url_is_rejected_without_echo() {
        for text in [
            "postgres://ada:secret@host:port/x",
            "postgres://ada:secret@one,,two/x",
            "postgres://ada:secret@one,two/x?target_session_attrs=standby",
            "mysql://ada:secret@host/x",
            "postgres://ada:secret@/x?password=secret",
            "postgres://ada:a?secret@host/x",
        ] {
            let refusal = text.parse::<PostgresUrl>().expect_err("an invalid URL");
            assert!(!refusal.contains("secret"), "{refusal}");
        }
    }
}
