//! Access tokens: short-lived JWTs, signed with the keys of [`super::keys`].
//!
//! # Invariants
//!
//! * The algorithm is that of the key that the token names, EdDSA; the token's own `alg` can only make it invalid.
//!   Headers that point to keys elsewhere are refused.
//! * A token without one of `iss`, `aud`, `sub`, `exp`, `jti`, `sid` is refused.
//! * A token is never accepted after its `exp`, to the second.
//!
//! Whether the session is still valid is checked by [`super::session_status`].

use std::time::Duration;

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use hubbub_actors::caller::Caller;
use hubbub_protocol::{
    ids::{DeviceId, UserId},
    time::Timestamp,
};
use jsonwebtoken::{Algorithm, Header, Validation, decode, decode_header, encode, errors::Error};
use serde::{Deserialize, Serialize};

use super::keys::{Keys, SigningKey};

/// `typ` of our access tokens (RFC 9068), so that no other JWT is mistaken for one.
const TYPE: &str = "at+jwt";
/// Maximum token length in bytes; ours are about 400.
pub const TOKEN_BYTES_MAX: usize = 4_096;

/// The claims of a token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claims {
    /// Who issued it.
    pub iss: String,
    /// The audience.
    pub aud: String,
    /// The user.
    pub sub: UserId,
    /// When it expires, in seconds since the Unix epoch.
    pub exp: i64,
    /// When it was issued, likewise.
    pub iat: i64,
    /// The token's unique id.
    pub jti: String,
    /// The signed-in device.
    pub sid: DeviceId,
}

impl Claims {
    /// The caller that the token identifies.
    #[must_use]
    pub const fn caller(&self) -> Caller {
        Caller { user: self.sub, device: self.sid }
    }

    /// Whether this is a long-lived token for a program that does not refresh it.
    #[must_use]
    pub const fn lasts(&self) -> bool {
        self.exp.saturating_sub(self.iat) > ACCESS_TTL_MAX.as_secs().cast_signed()
    }

    /// When the token expires.
    #[must_use]
    pub const fn expires_at(&self) -> Timestamp {
        Timestamp(self.exp.saturating_mul(1_000))
    }
}

/// Why a token is not accepted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TokenError {
    /// We did not issue it, or it was tampered with.
    #[error("the token is not valid")]
    Invalid,
    /// We issued it, but it has expired.
    #[error("the token has expired")]
    Expired,
}

/// Signs `claims`.
///
/// # Errors
/// When the key does not work.
pub fn sign(claims: &Claims, key: &SigningKey) -> Result<String, Error> {
    let header = Header {
        typ: Some(TYPE.to_owned()),
        alg: Algorithm::EdDSA,
        kid: Some(key.kid.clone()),
        ..Header::default()
    };
    encode(&header, claims, &key.encoding_key)
}

/// Whether a header has no extensions.
fn is_plain_header(header: &Header) -> bool {
    header.alg == Algorithm::EdDSA
        && header.typ.as_deref() == Some(TYPE)
        && header.jku.is_none()
        && header.jwk.is_none()
        && header.x5u.is_none()
        && header.x5c.is_none()
}

/// The key that a token names, if its header could be one of ours.
#[must_use]
pub fn key_id(token: &str) -> Option<String> {
    decode_header(Some(token).filter(|token| token.len() <= TOKEN_BYTES_MAX)?).ok().filter(is_plain_header)?.kid
}

/// Reads the claims of a token that one of `keys` signed for `issuer` and `audience`.
/// Its times are checked by [`check_times`].
///
/// # Errors
/// [`TokenError::Invalid`].
pub fn verify(token: &str, keys: &Keys, issuer: &str, audience: &str) -> Result<Claims, TokenError> {
    if token.len() > TOKEN_BYTES_MAX {
        return Err(TokenError::Invalid);
    }
    let header = decode_header(token).map_err(|_| TokenError::Invalid)?;
    let kid = header.kid.as_deref().ok_or(TokenError::Invalid)?;
    let key = keys.find(kid).ok_or(TokenError::Invalid)?;
    if !is_plain_header(&header) {
        return Err(TokenError::Invalid);
    }
    let mut rules = Validation::new(Algorithm::EdDSA);
    rules.set_issuer(&[issuer]);
    rules.set_audience(&[audience]);
    rules.set_required_spec_claims(&["iss", "aud", "sub", "exp"]);
    rules.validate_exp = false;
    decode::<Claims>(token, &key.decoding_key, &rules).map(|token| token.claims).map_err(|_| TokenError::Invalid)
}

/// Whether a token has expired according to its own claim, for holders that cannot verify it.
#[must_use]
pub fn has_expired(token: &str, now: Timestamp) -> bool {
    let claims = token.split('.').nth(1).and_then(|claims| URL_SAFE_NO_PAD.decode(claims).ok());
    let claims: Option<Claims> = claims.and_then(|json| serde_json::from_slice(&json).ok());
    claims.is_some_and(|claims| claims.expires_at() <= now)
}

/// Checks the times of verified claims. An issue time in the future is accepted: it means that a clock was ahead,
/// here or on another node, and rejecting the token would sign its holder out.
///
/// # Errors
/// [`TokenError::Expired`] once `exp` is reached.
pub fn check_times(claims: &Claims, now: Timestamp) -> Result<(), TokenError> {
    if claims.exp <= now.0.div_euclid(1_000) { Err(TokenError::Expired) } else { Ok(()) }
}

/// Maximum lifetime of an access token.
pub const ACCESS_TTL_MAX: Duration = Duration::from_secs(15 * 60);

#[cfg(test)]
mod tests {
    use std::sync::LazyLock;

    use base64::Engine as _;
    use jsonwebtoken::EncodingKey;
    use serde_json::{Value, json};

    use super::*;

    const NOW: Timestamp = Timestamp(1_800_000_000_000);

    fn keys() -> &'static Keys {
        static KEYS: LazyLock<Keys> = LazyLock::new(|| Keys::of_seeds([1, 2, 3]));
        &KEYS
    }

    fn claims() -> Claims {
        Claims {
            iss: "hubbub".to_owned(),
            aud: "hubbub".to_owned(),
            sub: UserId::from_raw(1),
            exp: 1_800_000_900,
            iat: 1_800_000_000,
            jti: "one".to_owned(),
            sid: DeviceId::from_raw(2),
        }
    }

    fn check(token: &str) -> Result<Claims, TokenError> {
        verify(token, keys(), "hubbub", "hubbub")
    }

    fn part(value: &Value) -> String {
        URL_SAFE_NO_PAD.encode(value.to_string())
    }

    /// Signs any header and claims with the current key.
    fn signed(header: &Header, claims: &Value) -> String {
        encode(header, claims, &keys().current().encoding_key).expect("the key works")
    }

    fn header() -> Header {
        let token = sign(&claims(), keys().current()).expect("the key works");
        decode_header(token).expect("our own header")
    }

    fn plain_claims() -> Value {
        serde_json::to_value(claims()).expect("plain data")
    }

    #[test]
    fn a_token_of_any_key_in_force_is_accepted() {
        for key in [1, 2, 3] {
            let key = SigningKey::from_seed(&[key; 32]).expect("a seed");
            let token = sign(&claims(), &key).expect("the key works");
            assert_eq!(check(&token), Ok(claims()));
        }
    }

    #[test]
    fn a_token_without_a_signature_is_refused() {
        let kid = keys().current().kid.clone();
        for alg in ["none", "None", "nOnE", ""] {
            let header = part(&json!({"typ": TYPE, "alg": alg, "kid": kid}));
            let unsigned = format!("{header}.{}.", part(&plain_claims()));
            assert_eq!(check(&unsigned), Err(TokenError::Invalid), "{alg}");
        }
        let token = signed(&header(), &plain_claims());
        let (head, _) = token.rsplit_once('.').expect("three parts");
        assert_eq!(check(&format!("{head}.")), Err(TokenError::Invalid));
        assert_eq!(check(head), Err(TokenError::Invalid));
    }

    #[test]
    fn a_token_signed_by_hmac_with_the_public_key_is_refused() {
        let jwks = serde_json::to_value(keys().jwks()).expect("plain data");
        let x = jwks["keys"][1]["x"].as_str().expect("a public key");
        let raw = URL_SAFE_NO_PAD.decode(x).expect("base64");
        for secret in [raw.as_slice(), x.as_bytes()] {
            let forged = Header { alg: Algorithm::HS256, ..header() };
            let key = EncodingKey::from_secret(secret);
            let token = encode(&forged, &claims(), &key).expect("HMAC takes any key");
            assert_eq!(check(&token), Err(TokenError::Invalid));
        }
    }

    #[test]
    fn a_token_of_a_key_that_is_not_ours_is_refused() {
        let other = SigningKey::from_seed(&[9; 32]).expect("a seed");
        let token = sign(&claims(), &other).expect("the key works");
        assert_eq!(check(&token), Err(TokenError::Invalid));
        let ours = keys().current().kid.clone();
        let mut named = other;
        named.kid = ours;
        let token = sign(&claims(), &named).expect("the key works");
        assert_eq!(check(&token), Err(TokenError::Invalid));
        for kid in [None, Some("../../etc/passwd"), Some("' OR 1=1 --"), Some("")] {
            let header = Header { kid: kid.map(str::to_owned), ..header() };
            let token = signed(&header, &plain_claims());
            assert_eq!(check(&token), Err(TokenError::Invalid), "{kid:?}");
        }
    }

    #[test]
    fn a_token_that_brings_its_own_key_or_is_of_another_type_is_refused() {
        let elsewhere = Some("https://example.org/keys".to_owned());
        let jwk = serde_json::to_value(keys().jwks()).expect("plain data")["keys"][1].clone();
        let headers = [
            Header { jku: elsewhere.clone(), ..header() },
            Header { x5u: elsewhere, ..header() },
            Header { jwk: serde_json::from_value(jwk).expect("a key"), ..header() },
            Header { typ: Some("JWT".to_owned()), ..header() },
            Header { typ: None, ..header() },
        ];
        for header in headers {
            let token = signed(&header, &plain_claims());
            assert_eq!(check(&token), Err(TokenError::Invalid), "{header:?}");
        }
    }

    #[test]
    fn a_token_for_another_installation_or_with_a_claim_missing_is_refused() {
        for (claim, value) in [("iss", "elsewhere"), ("aud", "elsewhere"), ("sub", "nobody")] {
            let mut claims = plain_claims();
            claims[claim] = json!(value);
            let token = signed(&header(), &claims);
            assert_eq!(check(&token), Err(TokenError::Invalid), "{claim}");
        }
        for claim in ["iss", "aud", "sub", "exp", "iat", "jti", "sid"] {
            let mut claims = plain_claims();
            claims.as_object_mut().expect("an object").remove(claim);
            let token = signed(&header(), &claims);
            assert_eq!(check(&token), Err(TokenError::Invalid), "{claim}");
        }
    }

    #[test]
    fn a_token_that_was_cut_or_changed_is_refused() {
        let token = signed(&header(), &plain_claims());
        for end in 0..token.len() {
            assert_eq!(check(&token[..end]), Err(TokenError::Invalid), "{end}");
        }
        for at in 0..token.len() {
            let mut bytes = token.clone().into_bytes();
            bytes[at] = if bytes[at] == b'B' { b'C' } else { b'B' };
            let changed = String::from_utf8(bytes).expect("ASCII");
            // The last base64 character has unused bits, which the decoder requires to be 0.
            assert_eq!(check(&changed), Err(TokenError::Invalid), "{at}");
        }
        let long = format!("{token}{}", "A".repeat(TOKEN_BYTES_MAX));
        for garbage in ["", ".", "..", "a.b.c", "\u{0}", "😀.😀.😀", &long] {
            assert_eq!(check(garbage), Err(TokenError::Invalid));
        }
    }

    #[test]
    fn a_token_ends_to_the_second_whatever_the_clock_showed_when_it_was_issued() {
        let claims = claims();
        let at = |s: i64| check_times(&claims, Timestamp(s * 1_000));
        assert_eq!(check_times(&claims, NOW), Ok(()));
        assert_eq!(at(1_800_000_899), Ok(()));
        assert_eq!(at(1_800_000_900), Err(TokenError::Expired));
        assert_eq!(at(1_799_900_000), Ok(()), "a clock a day behind");
    }
}
