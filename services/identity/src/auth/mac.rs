//! HMAC-SHA256 under a key of any length.

use hmac::{Hmac, KeyInit, Mac};
use sha2::{Digest, Sha256};

/// A keyed HMAC, to be cloned for each text.
pub(super) type HmacSha256 = Hmac<Sha256>;

/// Creates a keyed HMAC. The key is hashed, so any length works, and zero-padded to SHA-256's 64-byte block.
pub(super) fn hmac(key: &[u8]) -> HmacSha256 {
    let mut block = [0; 64];
    block[..32].copy_from_slice(&Sha256::digest(key));
    HmacSha256::new(&block.into())
}

/// Compares two strings in constant time.
pub(super) fn constant_time_eq(one: &str, other: &str) -> bool {
    let key = hmac(&rand::random::<[u8; 32]>());
    let mac = |text: &str| key.clone().chain_update(text);
    mac(one).verify(&mac(other).finalize().into_bytes()).is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn constant_time_eq_matches_only_equal_strings() {
        assert!(constant_time_eq("token", "token"));
        for other in ["", "toke", "token ", "Token"] {
            assert!(!constant_time_eq("token", other), "{other}");
        }
    }
}
