//! Tickets: signed, expiring values carried by a browser or a mail, so that unauthenticated requests cause no
//! writes.
//!
//! Tickets are not encrypted. Each is valid only for the purpose that it was issued for.

use std::time::Duration;

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use hmac::Mac;
use hubbub_base::clock::millis;
use serde::{Serialize, de::DeserializeOwned};
use serde_json::json;

use super::{Auth, mac::HmacSha256};

impl Auth {
    fn ticket_mac(&self, purpose: &str, content: &str) -> HmacSha256 {
        self.parts.ticket_key.clone().chain_update(purpose).chain_update([0]).chain_update(content)
    }

    /// Issues a ticket.
    pub(crate) fn issue(&self, purpose: &str, value: &impl Serialize, life: Duration) -> String {
        let end = self.now().plus_ms(millis(life).cast_signed());
        let content = URL_SAFE_NO_PAD.encode(json!([end.0, rand::random::<u64>(), value]).to_string());
        format!("{content}.{}", URL_SAFE_NO_PAD.encode(self.ticket_mac(purpose, &content).finalize().into_bytes()))
    }

    /// The value of a ticket that was issued here and has not expired.
    pub(crate) fn redeem<T: DeserializeOwned>(&self, purpose: &str, ticket: &str) -> Option<T> {
        let (content, tag) = ticket.split_once('.')?;
        self.ticket_mac(purpose, content).verify_slice(&URL_SAFE_NO_PAD.decode(tag).ok()?).ok()?;
        let (end, _, value): (i64, u64, T) = serde_json::from_slice(&URL_SAFE_NO_PAD.decode(content).ok()?).ok()?;
        (self.now().0 < end).then_some(value)
    }
}
