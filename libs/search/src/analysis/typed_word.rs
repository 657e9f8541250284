//! A word of a search, with the stems that it matches.

/// The weight of identifier parts and emoji names, relative to a standalone word: `java` should rank Java above
/// `JavaScript`.
pub(crate) const PART_WEIGHT: f32 = 0.4;

/// A word of a search.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Typed {
    /// As typed, with case and accents folded.
    pub(crate) word: String,
    /// The stems that it matches, each with its weight.
    pub(crate) stems: Vec<(String, f32)>,
    /// Its word position.
    pub(crate) position: u32,
    /// Whether it is a character pair from a script without spaces.
    pub(crate) is_pair: bool,
}
