//! Idempotency keys for messages that no client has given one: imported lines and the parts of a long text.

use hubbub_protocol::ids::{CommunityId, MessageKey};
use sha2::{Digest, Sha256};

/// Derives a key from an external id. Keys are stored, so the result must never change.
#[must_use]
pub fn derive(community: CommunityId, ext: &str) -> MessageKey {
    let hash = Sha256::new().chain_update(community.raw().to_be_bytes()).chain_update(ext).finalize();
    let mut bytes = [0; 16];
    bytes.copy_from_slice(&hash[..16]);
    MessageKey(uuid::Builder::from_custom_bytes(bytes).into_uuid())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn key_depends_on_community_and_external_id() {
        let (one, other) = (CommunityId::from_raw(1), CommunityId::from_raw(2));
        assert_eq!(derive(one, "a:1"), derive(one, "a:1"));
        assert_ne!(derive(one, "a:1"), derive(other, "a:1"));
        assert_ne!(derive(one, "a:1"), derive(one, "a:2"));
        assert_eq!(derive(one, "a:1").0.get_version_num(), 8);
    }
}
