//! A numbered journal of this node's latest commits, with each other node's position in it.

use std::collections::{BTreeMap, VecDeque};

use hubbub_protocol::ids::NodeId;

use super::table::Commit;
use crate::peers::wire::Commits;

/// Commits kept: at about 100 bytes each on the wire, they fit into one message. A node that is further behind forgets
/// the heads of this node's rooms.
const COMMITS_MAX: usize = 8_192;

/// A journal's id, and the number of the next commit that a node needs of it.
pub(super) type Position = (u64, u64);

#[derive(Debug)]
pub(super) struct Journal {
    /// Distinguishes this process's numbering from that of an earlier one.
    id: u64,
    /// The number of the oldest commit kept.
    first: u64,
    commits: VecDeque<Commit>,
    /// The nodes that have asked, each with the number of the next commit to send to it.
    readers: BTreeMap<NodeId, u64>,
}

impl Journal {
    pub(super) const fn new(id: u64) -> Self {
        Self { id, first: 0, commits: VecDeque::new(), readers: BTreeMap::new() }
    }

    fn end(&self) -> u64 {
        self.first + self.commits.len() as u64
    }

    /// Adds a commit; returns whether any node wants it.
    pub(super) fn push(&mut self, commit: Commit) -> bool {
        if self.readers.is_empty() {
            return false;
        }
        if self.commits.len() == COMMITS_MAX {
            self.commits.pop_front();
            self.first += 1;
        }
        self.commits.push_back(commit);
        true
    }

    /// The commits from number `next` on, or an empty batch at the end if `next` is no longer kept.
    fn since(&self, next: Option<u64>) -> Commits {
        let from = next.filter(|next| (self.first..=self.end()).contains(next)).unwrap_or_else(|| self.end());
        let skipped = usize::try_from(from - self.first).unwrap_or(self.commits.len());
        Commits { journal: self.id, from, commits: self.commits.range(skipped..).copied().collect() }
    }

    /// Responds to a node and subscribes it to later commits.
    pub(super) fn answer(&mut self, node: NodeId, position: Option<Position>) -> Commits {
        let end = self.end();
        // Keep an existing position, so that the stream has no gap even if this response is late.
        self.readers.entry(node).or_insert(end);
        self.since(position.filter(|(id, _)| *id == self.id).map(|(_, next)| next))
    }

    /// What each node has not been sent yet.
    pub(super) fn unsent(&self) -> Vec<(NodeId, Commits)> {
        let behind = self.readers.iter().filter(|(_, next)| **next < self.end());
        behind.map(|(node, next)| (*node, self.since(Some(*next)))).collect()
    }

    pub(super) fn sent(&mut self, node: NodeId, commits: &Commits) {
        self.readers.insert(node, commits.from + commits.commits.len() as u64);
    }
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::ids::{RoomId, Seq};
    use hubbub_storage::NewestMessage;

    use super::*;

    #[test]
    fn reader_gets_missing_commits_unless_too_far_behind() {
        let commit = Commit::new(RoomId::from_raw(1), (Seq(0), Seq(1)), NewestMessage::default(), false);
        let shape = |commits: Commits| (commits.from, commits.commits.len());
        let (mut journal, node) = (Journal::new(7), NodeId(2));
        assert!(!journal.push(commit), "no node has subscribed");
        assert_eq!(shape(journal.answer(node, None)), (0, 0));
        assert!(journal.push(commit) && journal.push(commit));
        assert_eq!(shape(journal.answer(node, Some((7, 1)))), (1, 1));
        assert_eq!(shape(journal.answer(node, Some((8, 1)))), (2, 0), "a position in another journal");

        let (_, unsent) = journal.unsent().remove(0);
        journal.sent(node, &unsent);
        assert_eq!((shape(unsent), journal.unsent().len()), ((0, 2), 0));
        (0..=COMMITS_MAX).for_each(|_| _ = journal.push(commit));
        assert_eq!(shape(journal.unsent().remove(0).1), (COMMITS_MAX as u64 + 3, 0));
    }
}
