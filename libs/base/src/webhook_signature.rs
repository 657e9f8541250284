//! Signatures as Standard Webhooks specifies them, for the webhooks that a node sends and those that it receives.

use base64::{Engine as _, engine::general_purpose::STANDARD};
use ring::hmac;

/// The value of `webhook-signature`.
#[must_use]
pub fn signature(secret: &str, id: &str, seconds: i64, body: &[u8]) -> String {
    let key = STANDARD.decode(secret.trim_start_matches("whsec_")).unwrap_or_default();
    let signed = [format!("{id}.{seconds}.").as_bytes(), body].concat();
    format!("v1,{}", STANDARD.encode(hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &key), &signed)))
}
