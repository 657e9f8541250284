//! Untrusted sign-in input: tokens, key sets and passkeys. A finding is a panic, or a forged token that verifies.
#![no_main]

use hubbub_identity::{
    auth::{token, webauthn},
    oidc::tokens::{Token, is_signed_by_one_of, keys_in},
};
use libfuzzer_sys::fuzz_target;

const ORIGIN: &str = "https://a";
/// The SHA-256 of that host.
const HOST: &[u8] = b"\xca\x97\x81\x12\xca\x1b\xbd\xca\xfa\xc2\x31\xb3\x9a\x23\xdc\x4d\xa7\x86\xef\xf8\x14\x7c\x4e\x72\xb9\x80\x77\x85\xaf\xee\x48\xbb";
const KEYS: &str = r#"{"keys":[{"kty":"OKP","crv":"Ed25519","x":"O2onvM62pC1io6jQKm8Nc2UyFXcd4kOmOsBIoYtZ2ik"}]}"#;

fn seeds() -> [Vec<u8>; 4] {
    let data = [HOST, &[0x45, 0, 0, 0, 1], &[0; 16], b"\0\x01i\xa2\x03\x27\x21\x41k"].concat();
    let attestation = [&b"\xa1\x68authData\x58"[..], &[data.len() as u8], &data].concat();
    assert!(webauthn::credential(&attestation, ORIGIN).is_some());
    let client_data = r#"{"type":"webauthn.get","origin":"https://a","challenge":"YQ"}"#;
    [attestation, client_data.into(), KEYS.into(), "eyJhbGciOiJFZERTQSJ9.eyJzdWIiOiJhIn0.AAAA".into()]
}

fuzz_target!(init: hubbub_fuzz::plant(seeds()), |bytes: &[u8]| {
    let _ = (webauthn::credential(bytes, ORIGIN), webauthn::challenge(bytes, "webauthn.get", ORIGIN));
    let _ = serde_json::from_slice(bytes).map(|set| keys_in(&set));
    let text = String::from_utf8_lossy(bytes);
    let _ = token::key_id(&text);
    if let Some(jwt) = Token::read(&text) {
        assert!(!is_signed_by_one_of(&jwt, &keys_in(&serde_json::from_str(KEYS).expect("JSON"))));
    }
});
