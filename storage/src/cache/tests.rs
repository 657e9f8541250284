//! The cache contract on Redis and in memory, and the behaviour when Redis fails.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use bytes::Bytes;
use hubbub_protocol::ids::{RoomId, SessionId};
use hubbub_tests::redis::{Server, shared, tell};

use super::{
    BucketUsage, HINT_BYTES_MAX, Hint, HintCache, NoCache, RESPONSE_TIMEOUT, mem::MemCache, redis::RedisCache,
};

const TAIL: Hint = Hint::Tail(RoomId::from_raw(7));
const SESSION: Hint = Hint::Session(SessionId::from_raw(7));
/// Allowance for scheduling delays on a busy machine.
const SLACK: Duration = Duration::from_secs(5);

/// A cache whose calls do not time out merely because the machine is busy.
fn redis(url: &str, secret: &[u8]) -> RedisCache {
    RedisCache::with_timeout(url.parse().expect("a URL"), "c1", secret, SLACK).expect("a client")
}

/// A cache with keys of its own on the server that tests share.
fn fresh() -> RedisCache {
    let secret = format!("{}-{:?}", std::process::id(), std::thread::current().id());
    redis(shared(), secret.as_bytes())
}

/// Connects first: on a busy machine, that can take longer than a call's timeout.
async fn warm(cache: &RedisCache) {
    let begun = Instant::now();
    while let Err(why) = cache.probe().await {
        assert!(begun.elapsed() < Duration::from_secs(20), "the server does not answer: {why}");
    }
}

fn usage(bucket: &str, cost_ms: u64, full_ms: u64) -> BucketUsage {
    BucketUsage { bucket: bucket.into(), cost_ms, full_ms }
}

async fn hint_is_stored_and_replaced(cache: &dyn HintCache) {
    assert_eq!(cache.get(TAIL).await, None);
    cache.put(&[(TAIL, Bytes::from_static(b"one")), (SESSION, Bytes::from_static(b"two"))]).await.expect("kept");
    assert_eq!(cache.get(TAIL).await.as_deref(), Some(&b"one"[..]));
    assert_eq!(cache.get(SESSION).await.as_deref(), Some(&b"two"[..]));
    cache.put(&[(TAIL, Bytes::from_static(b"\0three\xff"))]).await.expect("kept");
    assert_eq!(cache.get(TAIL).await.as_deref(), Some(&b"\0three\xff"[..]));
    let status = cache.status();
    assert_eq!((status.configured, status.open, status.hits, status.misses), (true, false, 3, 1));
}

async fn only_oversized_hints_are_skipped(cache: &dyn HintCache) {
    let largest = Bytes::from(vec![7; HINT_BYTES_MAX]);
    let larger = Bytes::from(vec![7; HINT_BYTES_MAX + 1]);
    cache.put(&[(TAIL, largest.clone()), (SESSION, larger)]).await.expect("kept");
    assert_eq!(cache.get(TAIL).await, Some(largest));
    assert_eq!(cache.get(SESSION).await, None);
}

async fn bucket_usage_accumulates_up_to_capacity(cache: &dyn HintCache) {
    let near = |left: u64, expected: u64| left <= expected && expected - left < 20_000;
    let left =
        cache.add_usage(&[usage("ada", 100_000, 600_000), usage("bob", 50_000, 600_000)]).await.expect("counted");
    assert!(near(left[0], 100_000) && near(left[1], 50_000), "{left:?}");
    let left = cache.add_usage(&[usage("ada", 200_000, 600_000)]).await.expect("counted");
    assert!(near(left[0], 300_000), "{left:?}");
    for _ in 0..5 {
        cache.add_usage(&[usage("ada", 200_000, 600_000)]).await.expect("counted");
    }
    let left = cache.add_usage(&[usage("ada", 200_000, 600_000)]).await.expect("counted");
    assert!(near(left[0], 800_000), "capacity is exceeded by one cost: {left:?}");
    assert_eq!(cache.add_usage(&[]).await, Some(Vec::new()));
}

macro_rules! on_both {
    ($($case:ident),+ $(,)?) => {
        mod memory {
            $(#[tokio::test] async fn $case() { super::$case(&super::MemCache::new()).await; })+
        }
        mod server {
            $(#[tokio::test] async fn $case() {
                let cache = super::fresh();
                super::warm(&cache).await;
                super::$case(&cache).await;
            })+
        }
    };
}

on_both! {
    hint_is_stored_and_replaced,
    only_oversized_hints_are_skipped,
    bucket_usage_accumulates_up_to_capacity,
}

#[tokio::test]
async fn disabled_cache_returns_none() {
    assert_eq!(NoCache.get(TAIL).await, None);
    assert_eq!(NoCache.put(&[(TAIL, Bytes::new())]).await, None);
    assert_eq!(NoCache.add_usage(&[usage("ada", 1, 2)]).await, None);
    assert!(!NoCache.status().configured);
}

#[tokio::test]
async fn installations_on_one_server_are_isolated() {
    let server = Server::start();
    let caches = [redis(server.url(), b"one"), redis(server.url(), b"two")];
    let other_cluster =
        RedisCache::with_timeout(server.url().parse().expect("a URL"), "c2", b"one", SLACK).expect("a client");
    warm(&caches[0]).await;
    caches[0].put(&[(TAIL, Bytes::from_static(b"one"))]).await.expect("kept");
    caches[0].add_usage(&[usage("ada", 10_000, 60_000)]).await.expect("counted");
    for other in [&caches[1], &other_cluster] {
        warm(other).await;
        assert_eq!(other.get(TAIL).await, None);
        let left = other.add_usage(&[usage("ada", 1_000, 60_000)]).await.expect("counted");
        assert!(left[0] <= 1_000, "{left:?}");
    }
}

#[tokio::test]
async fn every_key_has_a_ttl() {
    let server = Server::start();
    let cache = redis(server.url(), b"one");
    warm(&cache).await;
    cache.put(&[(TAIL, Bytes::from_static(b"one")), (SESSION, Bytes::from_static(b"two"))]).await.expect("kept");
    cache.add_usage(&[usage("ada", 10_000, 60_000)]).await.expect("counted");
    assert_eq!(server.keys(), 3);
    for _ in 0..3 {
        let line = tell(server.url(), "RANDOMKEY");
        assert!(line.starts_with('$'), "{line}");
    }
    let expiring = "EVAL \"local n=0;for _,k in ipairs(redis.call('KEYS','*'))do if redis.call('PTTL',k)>0 then \
                    n=n+1 end end;return n\" 0";
    assert_eq!(tell(server.url(), expiring), ":3");
}

#[tokio::test]
async fn foreign_value_is_ignored() {
    let server = Server::start();
    let cache = redis(server.url(), b"one");
    warm(&cache).await;
    cache.put(&[(TAIL, Bytes::from_static(b"one"))]).await.expect("kept");
    let on_the_key = |what: &str| {
        let script = format!("EVAL \"local k=redis.call('KEYS','*tail*')[1];{what};return 1\" 0");
        assert_eq!(tell(server.url(), &script), ":1");
    };
    for forged in [
        "redis.call('SETRANGE',k,33,'two')",
        "redis.call('SET',k,'x')",
        "redis.call('SET',k,string.rep('x',900000))",
    ] {
        on_the_key(forged);
        assert_eq!(cache.get(TAIL).await, None, "{forged}");
    }
    assert_eq!((cache.status().unfit, cache.status().failures), (3, 0));
    on_the_key("redis.call('DEL',k);redis.call('LPUSH',k,'x')");
    assert_eq!(cache.get(TAIL).await, None, "of a wrong type");
    cache.put(&[(TAIL, Bytes::from_static(b"three"))]).await.expect("kept in its place");
    assert_eq!(cache.get(TAIL).await.as_deref(), Some(&b"three"[..]));
}

/// Polls until the cache responds; returns how long that took.
async fn until_it_answers(cache: &RedisCache) -> Duration {
    let begun = Instant::now();
    while cache.put(&[(TAIL, Bytes::from_static(b"back"))]).await.is_none() {
        assert!(begun.elapsed() < Duration::from_secs(30), "{cache:?}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    begun.elapsed()
}

#[tokio::test]
async fn killed_server_opens_breaker_until_restart() {
    let server = Server::start();
    let cache = redis(server.url(), b"one");
    warm(&cache).await;
    cache.put(&[(TAIL, Bytes::from_static(b"one"))]).await.expect("kept");
    server.kill();
    for _ in 0..200 {
        assert_eq!(cache.get(TAIL).await, None);
    }
    assert!(cache.status().skipped >= 190, "{cache:?}");
    assert!(cache.status().open, "{cache:?}");
    server.start_again();
    until_it_answers(&cache).await;
    assert_eq!(cache.get(TAIL).await.as_deref(), Some(&b"back"[..]));
    assert!(!cache.status().open);
}

#[tokio::test(flavor = "multi_thread")]
async fn calls_to_hung_server_time_out() {
    let server = Server::start();
    let cache = Arc::new(RedisCache::new(server.url().parse().expect("a URL"), "c1", b"one").expect("a client"));
    warm(&cache).await;
    server.pause();
    let calls = (0..500).map(|_| {
        let cache = cache.clone();
        tokio::spawn(async move {
            let begun = Instant::now();
            assert_eq!(cache.get(TAIL).await, None);
            begun.elapsed()
        })
    });
    let calls: Vec<_> = calls.collect();
    let mut longest = Duration::ZERO;
    for call in calls {
        longest = longest.max(call.await.expect("no call panics"));
    }
    assert!(longest < RESPONSE_TIMEOUT + SLACK, "{longest:?}");
    let status = cache.status();
    assert!(status.open && status.failures + status.skipped == 500 && status.skipped > 0, "{status:?}");
    server.go_on();
    until_it_answers(&cache).await;
    assert!(!cache.status().open);
}

#[tokio::test]
async fn server_that_starts_late_is_used() {
    let server = Server::start();
    server.kill();
    let cache = redis(server.url(), b"one");
    assert!(cache.probe().await.is_err());
    for _ in 0..20 {
        assert_eq!(cache.get(TAIL).await, None);
    }
    server.start_again();
    until_it_answers(&cache).await;
}

#[tokio::test]
async fn full_server_rejects_writes_then_recovers() {
    let server = Server::start();
    let cache = redis(server.url(), b"one");
    warm(&cache).await;
    assert_eq!(tell(server.url(), "CONFIG SET maxmemory 1"), "+OK");
    for _ in 0..5 {
        assert_eq!(cache.put(&[(TAIL, Bytes::from_static(b"one"))]).await, None);
    }
    assert_eq!(tell(server.url(), "CONFIG SET maxmemory 64mb"), "+OK");
    until_it_answers(&cache).await;
}

#[tokio::test]
async fn probe_reports_wrong_password_without_leaking_it() {
    let server = Server::start();
    let wrong = server.url().replace("redis://:", "redis://:wrong-");
    let cache = redis(&wrong, b"one");
    let why = cache.probe().await.expect_err("the password is wrong");
    assert!(!why.contains("wrong-") && !format!("{cache:?}").contains("wrong-"), "{why} {cache:?}");
    assert_eq!(cache.get(TAIL).await, None);
}
