//! The addresses of the store and the cache.

use std::str::FromStr;

use hubbub_storage::{PostgresUrl, RedisUrl};

/// The name of the embedded store.
pub const EMBEDDED: &str = "sqlite";

/// Whether `url` names a supported store.
#[must_use]
pub fn is_store_url(url: &str) -> bool {
    url == EMBEDDED || PostgresUrl::from_str(url).is_ok()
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
