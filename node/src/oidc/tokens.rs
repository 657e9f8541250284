//! Reads the tokens and the key sets of providers. Pure.

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use serde_json::Value;

use crate::public_key::PublicKey;

/// Tokens with many groups reach several thousand bytes.
const TOKEN_BYTES_MAX: usize = 16 * 1024;
const KEYS_MAX: usize = 100;

/// A text in a JSON object; empty if there is none.
pub(super) fn text<'a>(object: &'a Value, name: &str) -> &'a str {
    object[name].as_str().unwrap_or_default()
}

fn bytes(text: &str) -> Option<Vec<u8>> {
    URL_SAFE_NO_PAD.decode(text.trim_end_matches('=')).ok()
}

/// A key that a provider signs with.
#[derive(Debug, Clone)]
pub struct Jwk {
    kid: String,
    /// Empty if the provider names none.
    alg: String,
    key: PublicKey,
}

/// The signing keys in a key set that are of a supported type.
#[must_use]
pub fn keys_in(set: &Value) -> Vec<Jwk> {
    let read = |jwk: &Value| {
        let part = |name| bytes(jwk[name].as_str()?);
        let key = match (text(jwk, "use"), text(jwk, "kty"), text(jwk, "crv")) {
            ("enc", ..) => return None,
            (_, "RSA", _) => PublicKey::Rsa { n: part("n")?, e: part("e")? },
            (_, "EC", "P-256") => PublicKey::p256(&part("x")?, &part("y")?),
            (_, "OKP", "Ed25519") => PublicKey::Ed25519(part("x")?),
            _ => return None,
        };
        Some(Jwk { kid: text(jwk, "kid").to_owned(), alg: text(jwk, "alg").to_owned(), key })
    };
    set["keys"].as_array().into_iter().flatten().filter_map(read).take(KEYS_MAX).collect()
}

/// A token that has been read, and not verified.
pub struct Jwt<'a> {
    header: Value,
    /// What it claims.
    pub claims: Value,
    signed: &'a str,
    signature: Vec<u8>,
}

impl std::fmt::Debug for Jwt<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Jwt")
    }
}

impl<'a> Jwt<'a> {
    /// Reads a token. One whose header brings keys of its own, or critical extensions, is none.
    #[must_use]
    pub fn read(token: &'a str) -> Option<Self> {
        let (signed, signature) = token.rsplit_once('.').filter(|_| token.len() <= TOKEN_BYTES_MAX)?;
        let (header, claims) = signed.split_once('.')?;
        let object = |part| serde_json::from_slice(&bytes(part)?).ok().filter(Value::is_object);
        let header = object(header)
            .filter(|header| ["crit", "jku", "jwk", "x5u"].iter().all(|name| header[name].is_null()))?;
        Some(Self { header, claims: object(claims)?, signed, signature: bytes(signature)? })
    }

    fn candidates<'k>(&self, keys: &'k [Jwk]) -> impl Iterator<Item = &'k Jwk> {
        let kid = text(&self.header, "kid");
        keys.iter().filter(move |key| kid.is_empty() || key.kid == kid).take(3)
    }

    pub(super) fn names_one_of(&self, keys: &[Jwk]) -> bool {
        self.candidates(keys).next().is_some()
    }

    /// Whether one of `keys` has signed it, with that key's algorithm.
    #[must_use]
    pub fn is_signed_by(&self, keys: &[Jwk]) -> bool {
        let alg = text(&self.header, "alg");
        let mut fitting = self.candidates(keys).filter(|key| key.alg.is_empty() || key.alg == alg);
        fitting.any(|key| key.key.verifies_jwt(alg, self.signed.as_bytes(), &self.signature))
    }

    pub(super) fn has_audience(&self, wanted: &str) -> bool {
        let aud = &self.claims["aud"];
        aud == wanted || aud.as_array().is_some_and(|all| all.iter().any(|one| one == wanted))
    }

    /// Whether it is an access token for one of `audience`, and neither an ID token nor a logout token.
    pub(super) fn is_access_token_for(&self, audience: &[String], client_id: &str) -> bool {
        let has = |name: &str| !self.claims[name].is_null();
        let is_declared = text(&self.header, "typ").ends_with("at+jwt") || self.claims["typ"] == "Bearer";
        let is_other =
            has("events") || !is_declared && (has("nonce") || has("at_hash") || self.claims["typ"] == "ID");
        // An ID token need not say that it is one, but its audience is always the client.
        let may_be_id_token = !is_declared && self.has_audience(client_id) && !has("scope") && !has("scp");
        let is_meant = |one: &String| if has("aud") { self.has_audience(one) } else { self.claims["azp"] == **one };
        !is_other && !may_be_id_token && audience.iter().any(is_meant)
    }

    /// A time among its claims, in milliseconds by the provider's clock.
    pub(super) fn time(&self, name: &str) -> Option<i64> {
        self.claims[name].as_f64().map(|seconds| (seconds.clamp(0.0, 1e12) * 1e3) as i64)
    }
}
