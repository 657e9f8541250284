//! Redis and the bucket fail.

use anyhow::{Result, ensure};
use hubbub_tests::redis;

use super::injection::Injection;
use crate::{site::proxy::Failure, wait::within};

pub(crate) async fn bucket(at: &Injection<'_>, failure: Failure) -> Result<String> {
    at.site.services()?.to_bucket.fail(failure, at.hold()).await
}

pub(crate) async fn cut_redis(at: &Injection<'_>) -> Result<String> {
    at.site.services()?.to_redis.fail(Failure::Withheld, at.hold()).await
}

pub(crate) async fn flush_redis(at: &Injection<'_>) -> Result<String> {
    let redis = &at.site.services()?.redis;
    crate::wait::until(60, "Redis holds nothing", || redis.keys() > 0).await?;
    let keys = redis.keys();
    redis.flush();
    Ok(format!("{keys} keys flushed"))
}

/// Holds from `begin` to `end`, and until a node has counted a failure.
pub(crate) async fn break_redis(
    at: &Injection<'_>,
    begin: fn(&redis::Server),
    end: fn(&redis::Server),
) -> Result<String> {
    let failures = async || -> Result<f64> {
        let counts = at.all().into_iter().map(|node| at.metric(node, "hubbub_redis_failures_total"));
        Ok(futures_util::future::try_join_all(counts).await?.into_iter().sum())
    };
    let (redis, before) = (&at.site.services()?.redis, failures().await?);
    begin(redis);
    at.hold().await;
    let proof = within(60, || async {
        let failed = failures().await? - before;
        ensure!(failed > 0.0, "no call has failed");
        Ok(format!("{failed} calls failed"))
    })
    .await;
    end(redis);
    proof
}

pub(crate) async fn fill_redis(at: &Injection<'_>) -> Result<String> {
    let lower = |server: &redis::Server| drop(redis::tell(server.url(), "CONFIG SET maxmemory 1"));
    break_redis(at, lower, |server| drop(redis::tell(server.url(), "CONFIG SET maxmemory 64mb"))).await
}
