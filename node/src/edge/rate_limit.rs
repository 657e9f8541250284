//! The rate limit of one connection: a token bucket.

use tokio::time::Instant;

/// The burst size: enough for a client that subscribes to 200 rooms at startup.
const BURST: f64 = 200.0;
/// The refill rate. People need only a few requests a second; faster programs are throttled.
const PER_SECOND: f64 = 50.0;

/// The requests that a connection may still make.
#[derive(Debug, Clone, Copy)]
pub struct RateLimiter {
    left: f64,
    earned_at: Instant,
}

impl RateLimiter {
    /// A full bucket.
    #[must_use]
    pub const fn full(now: Instant) -> Self {
        Self { left: BURST, earned_at: now }
    }

    /// Takes one request; `false` when none is left.
    pub fn take(&mut self, now: Instant) -> bool {
        let passed = now.saturating_duration_since(self.earned_at).as_secs_f64();
        self.earned_at = now;
        self.left = passed.mul_add(PER_SECOND, self.left).min(BURST);
        let allowed = self.left >= 1.0;
        if allowed {
            self.left -= 1.0;
        }
        allowed
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn taken(allowance: &mut RateLimiter, now: Instant) -> usize {
        (0..1_000).filter(|_| allowance.take(now)).count()
    }

    #[test]
    fn burst_is_allowed_then_tokens_refill() {
        let start = Instant::now();
        let mut allowance = RateLimiter::full(start);
        assert_eq!(taken(&mut allowance, start), 200);
        assert_eq!(taken(&mut allowance, start + Duration::from_secs(2)), 100);
        assert_eq!(
            taken(&mut allowance, start + Duration::from_secs(3_600)),
            200,
            "no more than one burst is saved"
        );
    }
}
