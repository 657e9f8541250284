//! The claims of providers' tokens, and the key sets that verify them. Pure.

use hubbub_base::{
    jwt::{Jwt, base64url},
    public_key::PublicKey,
};
use serde::{Deserialize, Deserializer, de::IgnoredAny};
use serde_json::Value;

const KEYS_MAX: usize = 100;

/// A text in a provider's JSON document; empty if there is none.
pub(super) fn text<'a>(object: &'a Value, name: &str) -> &'a str {
    object[name].as_str().unwrap_or_default()
}

/// Reads a claim, treating an empty or non-string value as absent.
pub(super) fn optional_text<'de, D: Deserializer<'de>>(claim: D) -> Result<Option<String>, D::Error> {
    Ok(Value::deserialize(claim)?.as_str().filter(|text| !text.is_empty()).map(str::to_owned))
}

/// A key that a provider signs with.
#[derive(Debug, Clone)]
pub struct Jwk {
    kid: Option<String>,
    alg: Option<String>,
    key: PublicKey,
}

/// The signing keys in a key set that are of a supported type.
#[must_use]
pub fn keys_in(set: &Value) -> Vec<Jwk> {
    let read = |jwk: &Value| {
        let part = |name| base64url(jwk[name].as_str()?);
        let key = match (text(jwk, "use"), text(jwk, "kty"), text(jwk, "crv")) {
            ("enc", ..) => return None,
            (_, "RSA", _) => PublicKey::Rsa { n: part("n")?, e: part("e")? },
            (_, "EC", "P-256") => PublicKey::p256(&part("x")?, &part("y")?),
            (_, "OKP", "Ed25519") => PublicKey::Ed25519(part("x")?),
            _ => return None,
        };
        Some(Jwk { kid: optional_text(&jwk["kid"]).ok()?, alg: optional_text(&jwk["alg"]).ok()?, key })
    };
    set["keys"].as_array().into_iter().flatten().filter_map(read).take(KEYS_MAX).collect()
}

#[derive(Debug, Deserialize)]
#[serde(untagged)]
enum Audience {
    One(String),
    Several(Vec<String>),
}

/// The events of a security event token, of which only logout is known.
#[derive(Debug, Deserialize)]
pub(super) struct Events {
    #[serde(rename = "http://schemas.openid.net/event/backchannel-logout")]
    pub(super) logout: Option<serde_json::Map<String, Value>>,
}

/// A time in seconds since the Unix epoch, by the provider's clock.
#[derive(Debug, Clone, Copy, Deserialize)]
pub(super) struct NumericDate(f64);

impl NumericDate {
    pub(super) fn ms(self) -> i64 {
        (self.0.clamp(0.0, 1e12) * 1e3) as i64
    }
}

/// The claims of an ID token, an access token or a logout token that decide whether it is accepted.
#[derive(Debug, Deserialize)]
pub struct Claims {
    pub(super) iss: String,
    #[serde(default, deserialize_with = "optional_text")]
    pub(super) sub: Option<String>,
    /// The session at the provider.
    #[serde(default, deserialize_with = "optional_text")]
    pub(super) sid: Option<String>,
    /// The tenant, at Microsoft.
    #[serde(default, deserialize_with = "optional_text")]
    pub(super) tid: Option<String>,
    /// The client that it was issued to.
    #[serde(default, deserialize_with = "optional_text")]
    pub(super) azp: Option<String>,
    /// The type of the token, at Keycloak.
    #[serde(default, deserialize_with = "optional_text")]
    typ: Option<String>,
    /// The status of the session, at Clerk.
    #[serde(default, deserialize_with = "optional_text")]
    pub(super) sts: Option<String>,
    aud: Option<Audience>,
    pub(super) nonce: Option<String>,
    pub(super) exp: Option<NumericDate>,
    pub(super) nbf: Option<NumericDate>,
    pub(super) iat: Option<NumericDate>,
    pub(super) events: Option<Events>,
    at_hash: Option<IgnoredAny>,
    scope: Option<IgnoredAny>,
    scp: Option<IgnoredAny>,
}

/// A token of a provider.
pub type Token<'a> = Jwt<'a, Claims>;

impl Claims {
    pub(super) fn has_audience(&self, expected: &str) -> bool {
        match &self.aud {
            Some(Audience::One(one)) => one == expected,
            Some(Audience::Several(all)) => all.iter().any(|one| one == expected),
            None => false,
        }
    }
}

fn candidates<'k>(token: &Token<'_>, keys: &'k [Jwk]) -> impl Iterator<Item = &'k Jwk> {
    let kid = token.header.kid.as_ref().filter(|kid| !kid.is_empty());
    keys.iter().filter(move |key| kid.is_none() || key.kid.as_ref() == kid).take(3)
}

pub(super) fn names_one_of(token: &Token<'_>, keys: &[Jwk]) -> bool {
    candidates(token, keys).next().is_some()
}

/// Whether one of `keys` has signed the token, with that key's algorithm.
#[must_use]
pub fn is_signed_by_one_of(token: &Token<'_>, keys: &[Jwk]) -> bool {
    let fits = |key: &&Jwk| key.alg.as_ref().is_none_or(|alg| *alg == token.header.alg);
    candidates(token, keys).filter(fits).any(|key| token.is_signed_by(&key.key))
}

/// Whether the token is an access token for one of `audience`, and neither an ID token nor a logout token.
pub(super) fn is_access_token_for(token: &Token<'_>, audience: &[String], client_id: &str) -> bool {
    let (claims, typ) = (&token.claims, token.claims.typ.as_deref());
    let is_declared = token.header.typ.as_ref().is_some_and(|typ| typ.ends_with("at+jwt")) || typ == Some("Bearer");
    let is_id_token = claims.nonce.is_some() || claims.at_hash.is_some() || typ == Some("ID");
    // An ID token need not say that it is one, but its audience is always the client.
    let may_be_id_token = claims.has_audience(client_id) && claims.scope.is_none() && claims.scp.is_none();
    let is_meant = |one: &String| {
        if claims.aud.is_some() { claims.has_audience(one) } else { claims.azp.as_ref() == Some(one) }
    };
    claims.events.is_none() && (is_declared || !is_id_token && !may_be_id_token) && audience.iter().any(is_meant)
}
