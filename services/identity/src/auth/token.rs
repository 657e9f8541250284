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

use hubbub_actors::caller::Caller;
use hubbub_base::{jwt, jwt::Jwt};
use hubbub_protocol::{
    ids::{DeviceId, UserId},
    time::Timestamp,
};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::keys::{Keys, SigningKey};

/// `typ` of our access tokens (RFC 9068), so that no other JWT is mistaken for one.
const TYPE: &str = "at+jwt";
const ALGORITHM: &str = "EdDSA";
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
#[must_use]
pub fn sign(claims: &Claims, key: &SigningKey) -> String {
    let input = jwt::signing_input(&json!({"typ": TYPE, "alg": ALGORITHM, "kid": key.kid}), claims);
    jwt::with_signature(&input, key.sign(&input))
}

/// Reads a token that could be one of ours.
fn read(token: &str) -> Option<Jwt<'_, Claims>> {
    let jwt = Jwt::read(Some(token).filter(|token| token.len() <= TOKEN_BYTES_MAX && !token.contains('='))?)?;
    (jwt.header.alg == ALGORITHM && jwt.header.typ.as_deref() == Some(TYPE)).then_some(jwt)
}

/// The key that a token names, if it could be one of ours.
#[must_use]
pub fn key_id(token: &str) -> Option<String> {
    read(token)?.header.kid
}

/// Reads the claims of a token that one of `keys` signed for `issuer` and `audience`.
/// Its times are checked by [`check_times`].
///
/// # Errors
/// [`TokenError::Invalid`].
pub fn verify(token: &str, keys: &Keys, issuer: &str, audience: &str) -> Result<Claims, TokenError> {
    let jwt = read(token).ok_or(TokenError::Invalid)?;
    let key = jwt.header.kid.as_deref().and_then(|kid| keys.find(kid)).ok_or(TokenError::Invalid)?;
    let is_valid = jwt.is_signed_by(&key.public) && jwt.claims.iss == issuer && jwt.claims.aud == audience;
    is_valid.then_some(jwt.claims).ok_or(TokenError::Invalid)
}

/// Whether a token has expired according to its own claim, for holders that cannot verify it.
#[must_use]
pub fn has_expired(token: &str, now: Timestamp) -> bool {
    read(token).is_some_and(|jwt| jwt.claims.expires_at() <= now)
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

    use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
    use ring::hmac;
    use serde_json::Value;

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
    fn signed(header: &Value, claims: &Value) -> String {
        let input = jwt::signing_input(header, claims);
        jwt::with_signature(&input, keys().current().sign(&input))
    }

    fn header() -> Value {
        json!({"typ": TYPE, "alg": ALGORITHM, "kid": keys().current().kid})
    }

    fn header_with(name: &str, value: Value) -> Value {
        let mut header = header();
        header[name] = value;
        header
    }

    fn plain_claims() -> Value {
        serde_json::to_value(claims()).expect("plain data")
    }

    #[test]
    fn token_signed_by_any_active_key_is_accepted() {
        for key in [1, 2, 3] {
            let key = SigningKey::from_seed(&[key; 32]).expect("a seed");
            let token = sign(&claims(), &key);
            assert_eq!(check(&token), Ok(claims()));
        }
    }

    #[test]
    fn unsigned_token_is_refused() {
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
    fn hmac_with_public_key_is_refused() {
        let jwks = keys().jwks();
        let x = jwks["keys"][1]["x"].as_str().expect("a public key");
        let raw = URL_SAFE_NO_PAD.decode(x).expect("base64");
        for secret in [raw.as_slice(), x.as_bytes()] {
            let input = jwt::signing_input(&header_with("alg", json!("HS256")), &claims());
            let token = jwt::with_signature(
                &input,
                hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret), input.as_bytes()),
            );
            assert_eq!(check(&token), Err(TokenError::Invalid));
        }
    }

    #[test]
    fn token_with_unknown_key_is_refused() {
        let other = SigningKey::from_seed(&[9; 32]).expect("a seed");
        let token = sign(&claims(), &other);
        assert_eq!(check(&token), Err(TokenError::Invalid));
        let ours = keys().current().kid.clone();
        let mut named = other;
        named.kid = ours;
        let token = sign(&claims(), &named);
        assert_eq!(check(&token), Err(TokenError::Invalid));
        for kid in [None, Some("../../etc/passwd"), Some("' OR 1=1 --"), Some("")] {
            let header = header_with("kid", json!(kid));
            let token = signed(&header, &plain_claims());
            assert_eq!(check(&token), Err(TokenError::Invalid), "{kid:?}");
        }
    }

    #[test]
    fn embedded_key_or_wrong_type_is_refused() {
        let headers = [
            header_with("jku", json!("https://example.org/keys")),
            header_with("x5u", json!("https://example.org/keys")),
            header_with("jwk", keys().jwks()["keys"][1].clone()),
            header_with("crit", json!(["b64"])),
            header_with("typ", json!("JWT")),
            header_with("typ", Value::Null),
        ];
        assert_eq!(check(&signed(&header(), &plain_claims())), Ok(claims()));
        for header in headers {
            let token = signed(&header, &plain_claims());
            assert_eq!(check(&token), Err(TokenError::Invalid), "{header:?}");
        }
    }

    #[test]
    fn foreign_installation_or_missing_claim_is_refused() {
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
    fn truncated_or_modified_token_is_refused() {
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
    fn token_expires_exactly_regardless_of_issue_time() {
        let claims = claims();
        let at = |s: i64| check_times(&claims, Timestamp(s * 1_000));
        assert_eq!(check_times(&claims, NOW), Ok(()));
        assert_eq!(at(1_800_000_899), Ok(()));
        assert_eq!(at(1_800_000_900), Err(TokenError::Expired));
        assert_eq!(at(1_799_900_000), Ok(()), "a clock a day behind");
    }
}
