//! A database address with credentials: parsed once, and displayed without the password.

use std::{fmt, str::FromStr};

use super::{
    endpoint::{Endpoint, without_scheme},
    hosts::Hosts,
};

/// The URL of a PostgreSQL database, as libpq reads it: `postgres://USER:PASSWORD@HOST:PORT/DATABASE?sslmode=…`, with
/// commas between several hosts.
#[derive(Clone)]
pub struct PostgresUrl {
    hosts: Hosts,
    setting: &'static str,
}

impl PostgresUrl {
    pub(crate) const fn options(&self) -> &Hosts {
        &self.hosts
    }

    /// The setting that errors tell an operator to correct.
    pub(super) const fn setting(&self) -> &'static str {
        self.setting
    }

    /// Makes errors name `setting` instead of `store.url`.
    #[must_use]
    pub fn named(self, setting: &'static str) -> Self {
        Self { setting, ..self }
    }

    /// A URL for each of its servers, in order.
    #[must_use]
    pub fn servers(&self) -> Vec<Self> {
        let alone = |server: &Endpoint| Self { hosts: Hosts::new(vec![server.clone()]), setting: self.setting };
        self.hosts.all().iter().map(alone).collect()
    }

    /// The parameters by which PostgreSQL's own programs reach its first server, whatever role that has. They include
    /// the password.
    #[must_use]
    pub fn libpq_parameters(&self) -> Vec<(String, String)> {
        let mut pairs = self.hosts.all()[0].parameters.pairs();
        let unfit = ["target_session_attrs", "load_balance_hosts", "replication", "sslpassword"];
        pairs.retain(|(name, _)| !unfit.contains(&name.as_str()));
        pairs
    }

    /// The servers' addresses as HOST:PORT, excluding Unix sockets.
    #[must_use]
    pub fn addresses(&self) -> Vec<String> {
        self.hosts.all().iter().filter(|server| !server.is_socket()).map(Endpoint::to_string).collect()
    }

    /// Whether `text` looks like a PostgreSQL URL.
    #[must_use]
    pub fn is_meant(text: &str) -> bool {
        without_scheme(text).is_some()
    }
}

impl FromStr for PostgresUrl {
    type Err = String;

    /// # Errors
    /// The error names the parameter to change, and contains no part of the password.
    fn from_str(text: &str) -> Result<Self, String> {
        Ok(Self { hosts: Hosts::new(Endpoint::all_of(text)?), setting: "store.url" })
    }
}

impl fmt::Display for PostgresUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (first, hosts) =
            (self.hosts.first(), self.hosts.all().iter().map(Endpoint::to_string).collect::<Vec<_>>());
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
        let last = url.servers()[2].libpq_parameters();
        for (name, value) in [("host", "::1"), ("port", "7000"), ("password", "a,b"), ("sslmode", "require")] {
            assert!(last.contains(&(name.to_owned(), value.to_owned())), "{name}");
        }
    }

    #[test]
    fn other_programs_cannot_miss_the_root() {
        let url: PostgresUrl = "postgres://db/chat?sslmode=require&sslrootcert=ca.pem".parse().expect("a URL");
        let given: std::collections::BTreeMap<_, _> = url.libpq_parameters().into_iter().collect();
        assert!(given["sslrootcert"].starts_with('/') && given["sslmode"] == "verify-ca");
    }

    #[test]
    fn default_user_is_that_of_the_process() {
        let own = std::process::Command::new("id").arg("-un").output().expect("it starts").stdout;
        let url: PostgresUrl = "postgres://db/chat?user=".parse().expect("a URL");
        assert_eq!(url.options().first().get_username(), String::from_utf8_lossy(&own).trim());
    }

    #[test]
    fn required_peer_is_never_sought_over_tcp() {
        let url: PostgresUrl = "postgres:///chat?host=&port=1&requirepeer=postgres".parse().expect("a URL");
        assert!(url.addresses().is_empty(), "{url}");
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
            "postgres://ada:secret@one,two/x?port=1,2,3",
            "postgres://ada:secret@one,two/x?target_session_attrs=standby",
            "mysql://ada:secret@host/x",
            "postgres://ada:secret@host/x&password=secret",
            "postgres://ada:12/secret@host/x",
            "postgres://ada:12/a?secret=b@host/x",
            "postgres://host/x?password=a&secret",
            "postgres://host/x?sslmode=secret",
            "postgres://host/x?port=secret&sslsni=secret",
        ] {
            let refusal = text.parse::<PostgresUrl>().expect_err("an invalid URL");
            assert!(!refusal.contains("secret"), "{refusal}");
        }
    }
}
