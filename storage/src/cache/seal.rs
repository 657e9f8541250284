//! The format of a value in the cache: one byte of version, an HMAC-SHA-256, the body.
//!
//! # Invariants
//!
//! * A value is bound to the installation's secret and to its key. One that was modified, moved or written by another
//!   installation is ignored.
//! * A stale value still verifies; the caller must detect staleness.

use bytes::Bytes;
use hmac::{Hmac, KeyInit, Mac};
use sha2::{Digest, Sha256};

/// The format version. Values with another version are ignored.
const VERSION: u8 = 1;
/// The size of the version and MAC.
pub(super) const HEAD_BYTES: usize = 1 + 32;
/// The size of a hashed name: 128 bits make collisions negligible.
const NAME_BYTES: usize = 16;

/// Domain separators for the MAC.
const VALUE: &[u8] = b"value";
const NAME: &[u8] = b"name";

/// Signs and verifies values, and hashes names.
#[derive(Clone)]
pub(super) struct Sealer(Hmac<Sha256>);

impl Sealer {
    /// Takes the installation's secret.
    pub(super) fn new(secret: &[u8]) -> Self {
        // HMAC pads its key with zeros to the SHA-256 block size of 64 bytes.
        let mut block = [0; 64];
        block[..32].copy_from_slice(&Sha256::digest(secret));
        Self(Hmac::new(&block.into()))
    }

    fn mac(&self, what: &[u8], key: &[u8], body: &[u8]) -> Hmac<Sha256> {
        let mut mac = self.0.clone();
        for part in [what, key] {
            mac.update(&u64::try_from(part.len()).unwrap_or(u64::MAX).to_be_bytes());
            mac.update(part);
        }
        mac.update(body);
        mac
    }

    /// Signs `body` for storage under `key`.
    pub(super) fn seal(&self, key: &str, body: &[u8]) -> Vec<u8> {
        let mut value = Vec::with_capacity(HEAD_BYTES + body.len());
        value.push(VERSION);
        value.extend_from_slice(&self.mac(VALUE, key.as_bytes(), body).finalize().into_bytes());
        value.extend_from_slice(body);
        value
    }

    /// The body of a value stored under `key`, if it verifies.
    pub(super) fn open(&self, key: &str, value: &Bytes) -> Option<Bytes> {
        let (head, body) = value.split_at_checked(HEAD_BYTES)?;
        let (version, seal) = head.split_first()?;
        if *version != VERSION {
            return None;
        }
        self.mac(VALUE, key.as_bytes(), body).verify_slice(seal).ok()?;
        Some(value.slice(HEAD_BYTES..))
    }

    /// A keyed hash of a name.
    pub(super) fn hidden(&self, name: &[u8]) -> String {
        let digest = self.mac(NAME, &[], name).finalize().into_bytes();
        digest[..NAME_BYTES].iter().map(|byte| format!("{byte:02x}")).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn value() -> Vec<u8> {
        Sealer::new(b"secret").seal("key", b"body")
    }

    #[test]
    fn value_opens_only_with_its_key_and_secret() {
        let value = Bytes::from(value());
        let sealer = Sealer::new(b"secret");
        assert_eq!(sealer.open("key", &value), Some(Bytes::from_static(b"body")));
        assert_eq!(sealer.open("another", &value), None);
        assert_eq!(Sealer::new(b"another").open("key", &value), None);
    }

    #[test]
    fn tampered_or_truncated_value_is_rejected() {
        let sealer = Sealer::new(b"secret");
        for at in 0..value().len() {
            let mut changed = value();
            changed[at] ^= 1;
            assert_eq!(sealer.open("key", &changed.into()), None, "byte {at}");
            assert_eq!(sealer.open("key", &Bytes::from(value()).slice(..at)), None, "cut at {at}");
        }
    }

    #[test]
    fn hashed_name_is_specific_to_installation() {
        let hidden = |secret: &[u8], name: &[u8]| Sealer::new(secret).hidden(name);
        assert_eq!(hidden(b"secret", b"ada"), hidden(b"secret", b"ada"));
        assert_ne!(hidden(b"secret", b"ada"), hidden(b"another", b"ada"));
        assert_ne!(hidden(b"secret", b"ada"), hidden(b"secret", b"bob"));
        assert_eq!(hidden(b"secret", b"ada").len(), 32);
    }
}
