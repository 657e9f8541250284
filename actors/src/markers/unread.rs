//! The unread mentions of one person in one room.

use hubbub_protocol::ids::Seq;

/// Mentions tracked individually; older ones are only counted.
const KNOWN_MAX: usize = 100;

#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub(super) struct Unread {
    /// The number of mentions up to `counted_to`.
    counted: u64,
    counted_to: Seq,
    /// The seqs of later mentions, in order.
    known: Vec<Seq>,
}

impl Unread {
    /// The number of unread mentions, including `of_everyone`.
    pub(super) fn count(&self, of_everyone: impl Iterator<Item = Seq>) -> u64 {
        let of_everyone =
            of_everyone.filter(|seq| *seq > self.counted_to && self.known.binary_search(seq).is_err());
        self.counted + self.known.len() as u64 + of_everyone.count() as u64
    }

    pub(super) fn is_empty(&self) -> bool {
        self.counted == 0 && self.known.is_empty()
    }

    pub(super) fn add(&mut self, seq: Seq) {
        if seq <= self.counted_to {
            return;
        }
        if let Err(at) = self.known.binary_search(&seq) {
            self.known.insert(at, seq);
        }
        if self.known.len() > KNOWN_MAX {
            self.counted += 1;
            self.counted_to = self.known.remove(0);
        }
    }

    /// Withdraws an unread mention.
    pub(super) fn remove(&mut self, seq: Seq) {
        if let Ok(at) = self.known.binary_search(&seq) {
            self.known.remove(at);
        } else if seq <= self.counted_to {
            self.counted = self.counted.saturating_sub(1);
        }
    }

    /// Drops the mentions in `earlier` and the count of older ones, before a recount.
    pub(super) fn forget(&mut self, earlier: &Self) {
        (self.counted, self.counted_to) = (0, Seq(0));
        self.known.retain(|mention| earlier.known.binary_search(mention).is_err());
    }

    /// Marks the mentions up to `seq` as read.
    pub(super) fn read(&mut self, seq: Seq) {
        if seq >= self.counted_to {
            self.counted = 0;
        }
        self.known.retain(|mention| *mention > seq);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mention_counts_once_until_read_or_withdrawn() {
        let mut unread = Unread { counted: 2, counted_to: Seq(10), known: Vec::new() };
        for seq in [7, 12, 11, 12] {
            unread.add(Seq(seq));
        }
        assert_eq!(unread.count([9, 12, 13].map(Seq).into_iter()), 5, "two, 11, 12 and 13");
        unread.remove(Seq(12));
        unread.remove(Seq(3));
        assert_eq!(unread.count(std::iter::empty()), 2);
        unread.read(Seq(10));
        assert_eq!(unread.count(std::iter::empty()), 1);
        unread.read(Seq(11));
        assert_eq!(unread, Unread { counted_to: Seq(10), ..Unread::default() });
    }

    #[test]
    fn only_newest_mentions_are_tracked_individually() {
        let mut unread = Unread::default();
        (1..=250).for_each(|seq| unread.add(Seq(seq)));
        assert_eq!((unread.count(std::iter::empty()), unread.known.len()), (250, KNOWN_MAX));
    }
}
