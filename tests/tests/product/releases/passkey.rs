//! A software authenticator with one passkey. Recorded stores hold its public key, so the key must never change.

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use ring::signature::{Ed25519KeyPair, KeyPair as _};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

const SEED: [u8; 32] = [7; 32];
const CREDENTIAL_ID: &[u8] = b"recorded passkey";
const RELYING_PARTY: &str = "127.0.0.1";
/// The flags "user present" and "user verified".
const VERIFIED: u8 = 0b101;
/// The flag "attested credential data".
const HAS_CREDENTIAL: u8 = 0x40;
/// CBOR for an Ed25519 COSE key, up to its 32 bytes: `{1: 1, 3: -8, -1: 6, -2: …}`.
const COSE_KEY_PREFIX: &[u8] = b"\xa4\x01\x01\x03\x27\x20\x06\x21\x58\x20";
/// CBOR for `{"fmt": "none", "attStmt": {}, "authData": …}`, up to the data's length byte.
const ATTESTATION_PREFIX: &[u8] = b"\xa3\x63fmt\x64none\x67attStmt\xa0\x68authData\x58";

/// The request body that registers the passkey (`ceremony` is `create`) or signs in with it (`get`).
pub(super) fn body(ceremony: &str, challenge: &str, origin: &str) -> Value {
    let key = Ed25519KeyPair::from_seed_unchecked(&SEED).expect("a seed of 32 bytes");
    let kind = format!("webauthn.{ceremony}");
    let client_data = json!({"type": kind, "challenge": challenge, "origin": origin}).to_string();
    if ceremony == "create" {
        return json!({
            "name": "Laptop",
            "client_data": URL_SAFE_NO_PAD.encode(client_data),
            "attestation": URL_SAFE_NO_PAD.encode(attestation(&key)),
        });
    }
    let data = authenticator_data(VERIFIED);
    let signature = key.sign(&[&data[..], &Sha256::digest(&client_data)[..]].concat());
    json!({
        "id": URL_SAFE_NO_PAD.encode(CREDENTIAL_ID),
        "client_data": URL_SAFE_NO_PAD.encode(client_data),
        "authenticator_data": URL_SAFE_NO_PAD.encode(data),
        "signature": URL_SAFE_NO_PAD.encode(signature),
    })
}

/// The signature counter is always 0, as for a synced passkey.
fn authenticator_data(flags: u8) -> Vec<u8> {
    let mut data = Sha256::digest(RELYING_PARTY).to_vec();
    data.extend_from_slice(&[flags, 0, 0, 0, 0]);
    data
}

fn attestation(key: &Ed25519KeyPair) -> Vec<u8> {
    let mut data = authenticator_data(VERIFIED | HAS_CREDENTIAL);
    // The authenticator's model (AAGUID) is unknown.
    data.extend_from_slice(&[0; 16]);
    data.extend_from_slice(&u16::try_from(CREDENTIAL_ID.len()).expect("a short id").to_be_bytes());
    data.extend_from_slice(CREDENTIAL_ID);
    data.extend_from_slice(COSE_KEY_PREFIX);
    data.extend_from_slice(key.public_key().as_ref());
    let length = [u8::try_from(data.len()).expect("under 256 bytes")];
    [ATTESTATION_PREFIX, &length[..], &data[..]].concat()
}
