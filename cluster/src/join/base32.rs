//! Base 32 (RFC 4648, lower case, no padding): numbers and hashes as text that is safe in names and on command lines.

use data_encoding::BASE32_NOPAD;

use crate::identity::ClusterId;

pub(super) fn encode(bytes: &[u8]) -> String {
    BASE32_NOPAD.encode(bytes).to_ascii_lowercase()
}

/// Decodes exactly `N` bytes. Accepts only the canonical text that [`encode`] produces.
pub(super) fn decode<const N: usize>(text: &str) -> Option<[u8; N]> {
    let bytes: [u8; N] = BASE32_NOPAD.decode(text.to_ascii_uppercase().as_bytes()).ok()?.try_into().ok()?;
    (encode(&bytes) == text).then_some(bytes)
}

/// The text of a cluster's number, as used in certificates: 26 letters and digits.
///
/// # Panics
/// Never: such a text is a [`ClusterId`].
#[must_use]
pub fn cluster_id(cluster: u128) -> ClusterId {
    encode(&cluster.to_be_bytes()).parse().expect("26 lower-case letters and digits are a cluster id")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_canonical_text_decodes() {
        assert_eq!(encode(b"foobar"), "mzxw6ytboi");
        assert_eq!(decode::<6>("mzxw6ytboi"), Some(*b"foobar"));
        for other in ["", "mzxw6ytbo", "mzxw6ytboj", "MZXW6YTBOI", "mzxw6ytboi=", "mzxw6ytboiaa", "mzxw6ytbo1"] {
            assert_eq!(decode::<6>(other), None, "{other}");
        }
        let bytes: [u8; 32] = std::array::from_fn(|n| u8::try_from(n * 7 % 256).expect("a byte"));
        assert_eq!(decode(&encode(&bytes)), Some(bytes));
    }

    #[test]
    fn cluster_number_encodes_as_cluster_id() {
        assert_eq!(cluster_id(u128::MAX).to_string().len(), 26);
        assert_ne!(cluster_id(1), cluster_id(2));
    }
}
