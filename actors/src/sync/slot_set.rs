//! A set of followers by their slots: 64 to a word, and only the words that are in use.

use std::collections::{BTreeMap, btree_map::Entry};

/// A follower's index on its node.
pub(super) type Slot = usize;

const BITS: usize = u64::BITS as usize;

#[derive(Debug, Default)]
pub(super) struct SlotSet(BTreeMap<usize, u64>);

impl SlotSet {
    /// Returns whether the slot is new.
    pub(super) fn insert(&mut self, slot: Slot) -> bool {
        let (word, bit) = (self.0.entry(slot / BITS).or_default(), 1 << (slot % BITS));
        let is_new = *word & bit == 0;
        *word |= bit;
        is_new
    }

    /// Returns whether the slot was there.
    pub(super) fn remove(&mut self, slot: Slot) -> bool {
        let Entry::Occupied(mut word) = self.0.entry(slot / BITS) else { return false };
        let (before, bit) = (*word.get(), 1 << (slot % BITS));
        *word.get_mut() &= !bit;
        if *word.get() == 0 {
            word.remove();
        }
        before & bit != 0
    }

    pub(super) fn set(&mut self, slot: Slot, is_in: bool) {
        _ = if is_in { self.insert(slot) } else { self.remove(slot) };
    }

    pub(super) fn contains(&self, slot: Slot) -> bool {
        self.word(slot / BITS) & (1 << (slot % BITS)) != 0
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn word(&self, at: usize) -> u64 {
        self.0.get(&at).copied().unwrap_or(0)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = Slot> {
        self.iter_from(0)
    }

    /// The slots from `first` on.
    pub(super) fn iter_from(&self, first: Slot) -> impl Iterator<Item = Slot> {
        self.0.range(first / BITS..).flat_map(|(at, word)| slots(*at, *word)).filter(move |slot| *slot >= first)
    }

    /// The slots that are in none of `others`, at a cost that grows with the words and not with the slots left out.
    pub(super) fn without<const N: usize>(&self, others: [&Self; N]) -> impl Iterator<Item = Slot> {
        let left = move |at: usize, word: u64| others.iter().fold(word, |word, other| word & !other.word(at));
        self.0.iter().flat_map(move |(at, word)| slots(*at, left(*at, *word)))
    }
}

fn slots(at: usize, mut word: u64) -> impl Iterator<Item = Slot> {
    std::iter::from_fn(move || {
        let lowest = (word != 0).then(|| word.trailing_zeros() as usize)?;
        word &= word - 1;
        Some(at * BITS + lowest)
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn slot_set_matches_reference_set(steps in prop::collection::vec((0..2_usize, 0..200_usize, any::<bool>()), 0..300)) {
            let (mut sets, mut models) = ([SlotSet::default(), SlotSet::default()], [BTreeSet::new(), BTreeSet::new()]);
            for (which, slot, inserts) in steps {
                let (set, model) = (&mut sets[which], &mut models[which]);
                if inserts {
                    prop_assert_eq!(set.insert(slot), model.insert(slot));
                } else {
                    prop_assert_eq!(set.remove(slot), model.remove(&slot));
                }
                prop_assert_eq!((set.contains(slot), set.is_empty()), (inserts, model.is_empty()));
            }
            prop_assert!(sets[0].without([&sets[1]]).eq(models[0].difference(&models[1]).copied()));
            prop_assert!(sets[0].iter_from(70).eq(models[0].range(70..).copied()));
        }
    }
}
