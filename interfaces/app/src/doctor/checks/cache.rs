//! Checks whether Redis responds, and how fast, on a node configured to use it.

use std::time::Duration;

use hubbub_storage::cache::RESPONSE_TIMEOUT;

use super::{super::facts::CacheFacts, Finding, wording::about};

/// Above this latency, responses often arrive too late to be used.
const SLOW: Duration = Duration::from_millis(RESPONSE_TIMEOUT.as_millis() as u64 / 2);

pub(super) fn check(cache: &CacheFacts) -> Finding {
    let url = &cache.url;
    match &cache.answer {
        Ok(took) if *took < SLOW => Finding::ok("redis", format!("Redis at {url} answers in {}", about(*took))),
        Ok(took) => Finding::warning(
            "redis",
            format!(
                "Redis at {url} answers in {}, and requests time out after {}",
                about(*took),
                about(RESPONSE_TIMEOUT)
            ),
            "check its load, and the network between it and this node",
        ),
        Err(why) => Finding::warning(
            "redis",
            format!(
                "Redis at {url} does not answer: {why}; the node works without it, but puts more load on the store"
            ),
            "start it, fix the network connection, or correct `redis.url`; leave that empty to run without Redis",
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::{
        super::samples::{alone, only},
        *,
    };
    use crate::doctor::{Report, State};

    fn found(answer: Result<Duration, String>, state: State) -> String {
        let mut facts = alone();
        facts.cache = Some(CacheFacts { url: "redis://cache:6379/0".to_owned(), answer });
        only(&Report::of(&facts).findings, "redis", state)
    }

    #[test]
    fn unreachable_redis_is_only_warning() {
        let message = found(Err("connection refused".to_owned()), State::Warning);
        for part in ["redis://cache:6379/0", "connection refused", "works without it", "redis.url"] {
            assert!(message.contains(part), "{part}: {message}");
        }
        assert!(found(Ok(Duration::from_millis(30)), State::Warning).contains("30 ms"));
        assert!(found(Ok(Duration::from_millis(1)), State::Ok).contains("answers in 1 ms"));
    }

    #[test]
    fn unconfigured_cache_has_no_finding() {
        assert!(Report::of(&alone()).findings.iter().all(|finding| finding.check != "redis"));
    }
}
