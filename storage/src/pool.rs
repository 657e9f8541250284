//! State of a store's connection pools, for metrics.

/// State of one pool.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PoolStatus {
    /// The pool's purpose: `lanes`, `readers` or `writers`.
    pub name: &'static str,
    /// Maximum open connections.
    pub max: usize,
    /// Open now.
    pub open: usize,
    /// Open and not in use.
    pub idle: usize,
    /// How many requests have had to wait for a connection.
    pub waits: u64,
    /// How long they waited altogether, in milliseconds.
    pub waited_ms: u64,
    /// How many connections have failed or timed out.
    pub lost: u64,
}

impl PoolStatus {
    /// The sum of both.
    #[must_use]
    pub const fn and(self, other: Self) -> Self {
        Self {
            name: self.name,
            max: self.max + other.max,
            open: self.open + other.open,
            idle: self.idle + other.idle,
            waits: self.waits + other.waits,
            waited_ms: self.waited_ms + other.waited_ms,
            lost: self.lost + other.lost,
        }
    }
}
