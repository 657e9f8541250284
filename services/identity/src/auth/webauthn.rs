//! Reads what a browser returns for a passkey (WebAuthn, sections 6.1 and 7). Pure.
//!
//! Attestation is not checked: any authenticator will do, as long as it has verified its user.

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use ciborium::Value;
use hubbub_base::public_key::PublicKey;
use hubbub_protocol::time::Timestamp;
use reqwest::Url;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::credentials::Kind;

/// The flags "user present" and "user verified".
const VERIFIED: u8 = 0b101;
/// The flag "attested credential data".
const HAS_CREDENTIAL: u8 = 0x40;

/// A stored passkey.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Passkey {
    /// Its credential id, in base64url.
    pub(super) id: String,
    pub(super) key: PublicKey,
    /// The authenticator's counter; always 0 for a passkey that is synced.
    pub(super) count: u32,
    pub(super) name: String,
    pub(super) created_at: Timestamp,
    pub(super) used_at: Timestamp,
}

impl Kind for Passkey {
    const KIND: &'static str = "passkey";
}

/// The relying party's id for an origin: its host.
#[must_use]
pub fn rp_id(origin: &str) -> String {
    origin.parse::<Url>().ok().and_then(|url| url.host_str().map(str::to_owned)).unwrap_or_default()
}

/// Extracts the challenge from client data, if its type and `origin` match.
#[must_use]
pub fn challenge(client_data: &[u8], kind: &str, origin: &str) -> Option<String> {
    let data: serde_json::Value = serde_json::from_slice(client_data).ok()?;
    (data["type"] == kind && data["origin"] == origin && data["crossOrigin"] != true).then_some(())?;
    String::from_utf8(URL_SAFE_NO_PAD.decode(data["challenge"].as_str()?).ok()?).ok()
}

/// The counter in authenticator data for `origin` whose user was verified.
#[must_use]
pub fn counter(data: &[u8], origin: &str) -> Option<u32> {
    let (site, rest) = data.split_first_chunk::<32>()?;
    let (flags, rest) = rest.split_first()?;
    (site[..] == Sha256::digest(rp_id(origin))[..] && flags & VERIFIED == VERIFIED).then_some(())?;
    Some(u32::from_be_bytes(*rest.first_chunk()?))
}

fn field(map: &Value, key: impl Into<Value>) -> Option<&Value> {
    let key = key.into();
    map.as_map()?.iter().find(|(known, _)| *known == key).map(|(_, value)| value)
}

fn cbor(bytes: &[u8]) -> Option<Value> {
    ciborium::de::from_reader_with_recursion_limit(bytes, 8).ok()
}

/// The credential id, the key and the counter in an attestation object.
#[must_use]
pub fn credential(attestation: &[u8], origin: &str) -> Option<(Vec<u8>, PublicKey, u32)> {
    let object = cbor(attestation)?;
    let data = field(&object, "authData")?.as_bytes()?;
    let count = counter(data, origin).filter(|_| data[32] & HAS_CREDENTIAL != 0)?;
    // Skip the authenticator's AAGUID.
    let (length, rest) = data.get(37 + 16..)?.split_first_chunk()?;
    let (id, key) =
        rest.split_at_checked(usize::from(u16::from_be_bytes(*length))).filter(|(id, _)| id.len() < 1_024)?;
    let key = cbor(key)?;
    let bytes = |label: i32| field(&key, label)?.as_bytes().filter(|bytes| bytes.len() <= 1_025).cloned();
    let key = match i128::from(field(&key, 3)?.as_integer()?) {
        -7 => PublicKey::p256(&bytes(-2)?, &bytes(-3)?),
        -8 => PublicKey::Ed25519(bytes(-2)?),
        -257 => PublicKey::Rsa { n: bytes(-1)?, e: bytes(-2)? },
        _ => return None,
    };
    Some((id.to_vec(), key, count))
}
