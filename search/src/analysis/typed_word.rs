//! A word of a search, with the stems that it matches.

/// Stems of parts of identifiers and of names of emoji count so much of a word that stands for itself: `java` should find
/// Java before `JavaScript`.
pub(crate) const PART_WEIGHT: f32 = 0.4;

/// A word of a search.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Typed {
    /// As it was typed, but for case and accents.
    pub(crate) word: String,
    /// The stems that texts may have it by, each with what it counts.
    pub(crate) stems: Vec<(String, f32)>,
    /// Its place among the words.
    pub(crate) position: u32,
    /// Whether it is a pair of characters of a script without blanks.
    pub(crate) is_pair: bool,
}
