//! The addresses of the store, the cache and the file storage.

use std::str::FromStr;

use hubbub_storage::{PostgresUrl, RedisUrl};

/// The name of the embedded store.
pub const EMBEDDED: &str = "sqlite";

/// Whether `url` names a supported store.
#[must_use]
pub fn is_store_url(url: &str) -> bool {
    url == EMBEDDED || PostgresUrl::from_str(url).is_ok()
}

/// What to change in a URL that is meant for PostgreSQL, if anything.
pub(super) fn database_fault(url: &str) -> Option<String> {
    PostgresUrl::from_str(url).err().filter(|_| PostgresUrl::is_meant(url))
}

/// The store URL without its password, for display.
#[must_use]
pub fn display_url(url: &str) -> String {
    PostgresUrl::from_str(url).map_or_else(|_| EMBEDDED.to_owned(), |url| url.to_string())
}

/// Whether `url` names a supported cache or is empty.
#[must_use]
pub fn is_cache_url(url: &str) -> bool {
    url.is_empty() || RedisUrl::from_str(url).is_ok()
}

/// The bucket and the prefix in a value of `files.url`, if it names a bucket.
#[must_use]
pub fn bucket_of(url: &str) -> Option<(&str, &str)> {
    let path = url.strip_prefix("s3://")?.trim_end_matches('/');
    Some(path.split_once('/').unwrap_or((path, "")))
}

/// Whether `url` names a folder or a bucket, or is empty.
#[must_use]
pub fn is_files_url(url: &str) -> bool {
    let is_plain = |name: &str| name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_./".contains(&byte));
    bucket_of(url)
        .map_or(!url.contains("://"), |(bucket, prefix)| !bucket.is_empty() && is_plain(bucket) && is_plain(prefix))
}

/// Whether `url` is empty, or an HTTP address that paths can be appended to.
#[must_use]
pub fn is_web_url(url: &str) -> bool {
    let is_base = |url: reqwest::Url| matches!(url.scheme(), "http" | "https") && url.username().is_empty();
    url.is_empty() || url.is_ascii() && !url.contains(['?', '#', ' ', '"', ';']) && url.parse().is_ok_and(is_base)
}

/// Whether `url` is empty, or an HTTP address without a path.
#[must_use]
pub fn is_origin(url: &str) -> bool {
    url.is_empty() || is_web_url(url) && url.parse().is_ok_and(|url: reqwest::Url| url.path() == "/")
}

/// Whether `name` is empty, or a host name that a certificate can be issued for.
#[must_use]
pub fn is_domain(name: &str) -> bool {
    let is_plain = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-');
    let is_label = |label: &str| (1..64).contains(&label.len()) && label.bytes().all(is_plain);
    name.is_empty() || name.split('.').all(is_label) && name.parse::<std::net::IpAddr>().is_err()
}

/// Whether `url` names an SMTP server or is empty.
#[must_use]
pub fn is_mail_url(url: &str) -> bool {
    let is_smtp = |url: reqwest::Url| {
        let is_plain = matches!(url.query(), None | Some("tls=off" | "tls=required")) && url.path().len() <= 1;
        matches!(url.scheme(), "smtp" | "smtps") && url.has_host() && is_plain && url.fragment().is_none()
    };
    url.is_empty() || url.parse().is_ok_and(is_smtp)
}
