//! JSON Web Tokens in the compact form (RFC 7519): the one reader and writer, for our own tokens and providers'. Pure.
//!
//! # Invariants
//!
//! * A token that points to keys elsewhere, or has critical extensions, is not read.
//! * A signature counts only under an algorithm that fits the key, whatever the token says of itself.

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use serde::{
    Deserialize, Serialize,
    de::{DeserializeOwned, IgnoredAny},
};
use serde_json::{Value, json};

use crate::public_key::PublicKey;

/// Tokens with many groups reach several thousand bytes.
const TOKEN_BYTES_MAX: usize = 16 * 1024;

/// Decodes base64url. Some providers pad it.
#[must_use]
pub fn base64url(text: &str) -> Option<Vec<u8>> {
    URL_SAFE_NO_PAD.decode(text.trim_end_matches('=')).ok()
}

/// The header of a token.
#[derive(Debug, Deserialize)]
pub struct Header {
    /// The algorithm.
    pub alg: String,
    /// The type of the token.
    pub typ: Option<String>,
    /// The id of the key.
    pub kid: Option<String>,
    crit: Option<IgnoredAny>,
    jku: Option<IgnoredAny>,
    jwk: Option<IgnoredAny>,
    x5u: Option<IgnoredAny>,
}

/// A token that has been read, and not verified.
pub struct Jwt<'a, C> {
    pub header: Header,
    /// What it claims.
    pub claims: C,
    /// The header and the claims, as they were signed.
    pub signed: &'a str,
    payload: Vec<u8>,
    signature: Vec<u8>,
}

impl<C> std::fmt::Debug for Jwt<'_, C> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Jwt")
    }
}

/// Serde would also fill a struct from an array.
fn object<T: DeserializeOwned>(json: &[u8]) -> Option<T> {
    json.trim_ascii_start().starts_with(b"{").then(|| serde_json::from_slice(json).ok())?
}

impl<'a, C: DeserializeOwned> Jwt<'a, C> {
    /// Reads a token whose claims have the shape of `C`.
    #[must_use]
    pub fn read(token: &'a str) -> Option<Self> {
        let (signed, signature) = token.rsplit_once('.').filter(|_| token.len() <= TOKEN_BYTES_MAX)?;
        let (header, payload) = signed.split_once('.')?;
        let (header, payload): (Header, _) = (object(&base64url(header)?)?, base64url(payload)?);
        if [header.crit, header.jku, header.jwk, header.x5u].iter().any(Option::is_some) {
            return None;
        }
        Some(Self { header, claims: object(&payload)?, signed, payload, signature: base64url(signature)? })
    }

    /// All claims, for those whose names an operator chooses.
    #[must_use]
    pub fn all_claims(&self) -> Value {
        object(&self.payload).unwrap_or_default()
    }

    /// Whether `key` has signed it.
    #[must_use]
    pub fn is_signed_by(&self, key: &PublicKey) -> bool {
        key.verifies_jwt(&self.header.alg, self.signed.as_bytes(), &self.signature)
    }
}

/// The part of a token that is signed.
#[must_use]
pub fn signing_input(header: &Value, claims: &impl Serialize) -> String {
    [header, &json!(claims)].map(|part| URL_SAFE_NO_PAD.encode(part.to_string())).join(".")
}

/// A token from its [`signing_input`] and the signature of that.
#[must_use]
pub fn with_signature(input: &str, signature: impl AsRef<[u8]>) -> String {
    format!("{input}.{}", URL_SAFE_NO_PAD.encode(signature))
}
