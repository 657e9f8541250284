//! Opens the configured cache.

use std::{str::FromStr, sync::Arc};

use hubbub_base::{failure::Failure, store::record};
use hubbub_storage::{HintCache, NoCache, RedisCache, RedisUrl, Store, StoreError};

use crate::membership::Membership;

/// The placeholder cluster name for a standalone node.
const NO_CLUSTER: &str = "alone";
/// The name under which the store keeps the key of hints.
pub const KEY: &str = "cache-key";

/// The cache URL without its password, for display; empty if there is no cache.
#[must_use]
pub fn display_url(url: &str) -> String {
    RedisUrl::from_str(url).map_or_else(|_| String::new(), |url| url.to_string())
}

/// Opens a node's cache for the cluster of `membership`. An unreachable cache is logged but still returned.
///
/// # Errors
/// A message with the remedy: the URL is invalid, or the store cannot provide the installation's secret.
pub async fn open(
    url: &str,
    membership: Option<&Membership>,
    store: &dyn Store,
) -> Result<Arc<dyn HintCache>, Failure> {
    if url.is_empty() {
        return Ok(Arc::new(NoCache) as Arc<dyn HintCache>);
    }
    let cache = to_redis(url, membership, &secret(store).await?).map_err(Failure::Usage)?;
    match cache.probe().await {
        Ok(_) => tracing::info!(redis = %cache.url(), "using Redis as the shared hint cache"),
        Err(why) => tracing::warn!(
            redis = %cache.url(),
            "Redis does not answer ({why}): the node goes on without it, and tries again"
        ),
    }
    Ok(Arc::new(cache))
}

/// Creates the Redis cache without logging anything.
pub fn to_redis(url: &str, membership: Option<&Membership>, secret: &[u8]) -> Result<RedisCache, String> {
    let url = RedisUrl::from_str(url).map_err(|why| format!("`redis.url`: {why}"))?;
    let cluster = membership.map_or_else(|| NO_CLUSTER.to_owned(), |membership| membership.cluster_id.to_string());
    RedisCache::new(url, &cluster, secret)
}

/// The secret that seals cached values, shared by all nodes.
async fn secret(store: &dyn Store) -> Result<Vec<u8>, StoreError> {
    record::key_or(store, KEY, rand::random(), "the cache then fills again").await.map(Vec::from)
}

#[cfg(test)]
mod tests {
    use hubbub_base::config::urls::is_cache_url;

    use super::*;

    #[test]
    fn cache_url_must_be_empty_or_redis() {
        assert!(is_cache_url("") && is_cache_url("redis://:secret@127.0.0.1:6379/1"));
        assert!(!is_cache_url("127.0.0.1:6379") && !is_cache_url("rediss://127.0.0.1"));
        assert_eq!(display_url("redis://:secret@127.0.0.1:6379/1"), "redis://127.0.0.1:6379/1");
        assert_eq!(display_url(""), "");
    }
}
