//! A range of seqs in a log.

use hubbub_protocol::ids::Seq;

/// The seqs from `first` to `last`, both included.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Span {
    pub(super) first: Seq,
    pub(super) last: Seq,
}

impl Span {
    /// Everything after a seq.
    pub(super) fn after(seq: Seq) -> Self {
        Self { first: seq.next(), last: Seq(u64::MAX) }
    }

    /// The seq before its first.
    pub(super) const fn before(self) -> Seq {
        Seq(self.first.0.saturating_sub(1))
    }
}
