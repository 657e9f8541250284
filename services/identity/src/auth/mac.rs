//! HMAC-SHA256 under a key of any length.

use hmac::{Hmac, KeyInit, Mac};
use sha2::{Digest, Sha256};

/// A keyed HMAC, to be cloned for each text.
pub(super) type HmacSha256 = Hmac<Sha256>;

/// Takes a key. It is hashed first, so that every length is right; HMAC fills it up with zeros to a
/// block of SHA-256, 64 bytes.
pub(super) fn hmac(key: &[u8]) -> HmacSha256 {
    let mut block = [0; 64];
    block[..32].copy_from_slice(&Sha256::digest(key));
    HmacSha256::new(&block.into())
}

/// Compares two texts in a time that does not depend on where they differ.
pub(super) fn constant_time_eq(one: &str, other: &str) -> bool {
    let key = hmac(&rand::random::<[u8; 32]>());
    let mac = |text: &str| key.clone().chain_update(text);
    mac(one).verify(&mac(other).finalize().into_bytes()).is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_equal_texts_are_the_same() {
        assert!(constant_time_eq("token", "token"));
        for other in ["", "toke", "token ", "Token"] {
            assert!(!constant_time_eq("token", other), "{other}");
        }
    }
}
