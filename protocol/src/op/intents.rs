//! Which pushes a session wants: a set of classes, named on the wire.

/// Which pushes a session wants.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Intents(u8);

impl Intents {
    const NAMES: [&'static str; 7] = ["messages", "reactions", "members", "typing", "presence", "unread", "sync"];
    /// Messages, edits, deletions, pins, threads.
    pub const MESSAGES: Self = Self(1);
    /// Reactions.
    pub const REACTIONS: Self = Self(2);
    /// Members.
    pub const MEMBERS: Self = Self(4);
    /// Who is typing.
    pub const TYPING: Self = Self(8);
    /// Presence.
    pub const PRESENCE: Self = Self(16);
    /// Unread counts.
    pub const UNREAD: Self = Self(32);
    /// The session gets its lists from `sync`, and is spared what would repeat them. It is not part of [`Self::ALL`].
    pub const SYNC: Self = Self(64);
    /// None: only responses and pushes about the account itself.
    pub const NONE: Self = Self(0);
    /// All, the default.
    pub const ALL: Self = Self(63);

    /// Whether `required` is among them.
    #[must_use]
    pub const fn has(self, required: Self) -> bool {
        self.0 & required.0 == required.0
    }

    /// These, and `more`.
    #[must_use]
    pub const fn with(self, more: Self) -> Self {
        Self(self.0 | more.0)
    }

    /// Parses a list of names, ignoring unknown ones.
    #[must_use]
    pub fn named(names: &[String]) -> Self {
        let bit = |name: &String| Self::NAMES.iter().position(|known| known == name).map_or(0, |at| 1 << at);
        Self(names.iter().map(bit).fold(0, |bits, bit| bits | bit))
    }

    #[must_use]
    pub fn names(self) -> Vec<&'static str> {
        (0..Self::NAMES.len()).filter(|at| self.0 & (1 << at) != 0).map(|at| Self::NAMES[at]).collect()
    }
}
