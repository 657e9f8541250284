//! The installations that rounds run on.

use clap::ValueEnum;

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum Setup {
    /// Three nodes that were joined with tokens.
    Tokens,
    /// Three nodes that have formed a cluster by its secret.
    Secret,
    /// One node with the embedded store and a folder of files.
    Single,
    /// Five nodes that were joined with tokens.
    Five,
    /// Three nodes that begin on the previous release.
    Mixed,
    /// Three nodes whose clocks leap by days. Only messages are checked, since deliveries expire meanwhile.
    Aging,
    /// Three nodes on loopback ports, with the faults that need no root.
    Loopback,
}

impl Setup {
    /// The order in which a campaign's rounds take turns.
    pub(crate) const CYCLE: [Self; 6] =
        [Self::Tokens, Self::Secret, Self::Single, Self::Five, Self::Mixed, Self::Aging];

    pub(crate) const fn nodes(self) -> usize {
        match self {
            Self::Single => 1,
            Self::Five => 5,
            _ => 3,
        }
    }
}
