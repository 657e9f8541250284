//! The cluster's certificate authority, as the control plane stores it.

use serde::{Deserialize, Serialize};

/// The certificate authority: the trusted roots, and the signing key, sealed with a key file that only nodes
/// eligible to vote have.
#[derive(Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct CaFacts {
    /// Certificates in DER: one, or two while a root is replaced by the next.
    pub roots: Vec<Vec<u8>>,
    /// The signing key as ciphertext.
    pub sealed_key: Vec<u8>,
}

impl std::fmt::Debug for CaFacts {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "CaFacts({} roots)", self.roots.len())
    }
}

impl CaFacts {
    /// One root or two of at most 4 KiB each, and a key of at most 4 KiB.
    #[must_use]
    pub fn in_bounds(&self) -> bool {
        (1..=2).contains(&self.roots.len())
            && self.roots.iter().all(|root| root.len() <= 4_096)
            && self.sealed_key.len() <= 4_096
    }
}
