//! Identifies the installation to push services (RFC 8292). Browsers bind a subscription to this key, so it is kept
//! in the store, where all nodes and backups have it.

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use hubbub_base::{jwt, store::record};
use hubbub_protocol::time::Timestamp;
use hubbub_storage::{Store, StoreError};
use ring::{
    rand::SystemRandom,
    signature::{ECDSA_P256_SHA256_FIXED_SIGNING as ES256, EcdsaKeyPair, KeyPair as _},
};
use serde_json::json;

const SECRET: &str = "web push key";
/// How long a token is valid: half of what push services accept, which leaves room for a wrong clock.
const VALID_S: i64 = 12 * 3_600;
/// Some push services require a contact, and a page on localhost has no origin that they accept as one.
const NO_CONTACT: &str = "mailto:push@example.org";

#[derive(Debug)]
pub(super) struct Vapid(EcdsaKeyPair);

impl Vapid {
    /// The installation's key, created if there is none; `None` if the system provides no randomness.
    pub(super) async fn load(store: &dyn Store) -> Result<Option<Self>, StoreError> {
        let Ok(fresh) = EcdsaKeyPair::generate_pkcs8(&ES256, &SystemRandom::new()) else { return Ok(None) };
        let stored = store.secret_or(SECRET, fresh.as_ref()).await?;
        match EcdsaKeyPair::from_pkcs8(&ES256, &stored, &SystemRandom::new()) {
            Ok(key) => Ok(Some(Self(key))),
            Err(error) => {
                Err(record::damaged(SECRET, &error, "members must then turn push notifications on again"))
            }
        }
    }

    pub(super) fn public_key(&self) -> String {
        URL_SAFE_NO_PAD.encode(self.0.public_key())
    }

    /// The `Authorization` header for the push service at the origin `audience`.
    pub(super) fn authorization(&self, audience: &str, contact: Option<&str>, now: Timestamp) -> Option<String> {
        let claims = json!({"aud": audience, "exp": now.0 / 1_000 + VALID_S, "sub": contact.unwrap_or(NO_CONTACT)});
        let input = jwt::signing_input(&json!({"typ": "JWT", "alg": "ES256"}), &claims);
        let token = jwt::with_signature(&input, self.0.sign(&SystemRandom::new(), input.as_bytes()).ok()?);
        Some(format!("vapid t={token}, k={}", self.public_key()))
    }
}
