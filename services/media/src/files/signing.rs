//! Signs the node's own upload and download addresses, with a key that all nodes share.

use std::sync::Arc;

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use hubbub_base::store::record;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    time::Timestamp,
};
use hubbub_storage::{Store, refusal::store_refusal};
use ring::hmac;
use tokio::sync::OnceCell;

/// The name under which the store keeps the key.
const KEY: &str = "file-key";

#[derive(Debug)]
pub(super) struct Signer {
    store: Arc<dyn Store>,
    key: OnceCell<hmac::Key>,
}

impl Signer {
    pub(super) fn new(store: Arc<dyn Store>) -> Self {
        Self { store, key: OnceCell::new() }
    }

    async fn key(&self) -> Result<&hmac::Key, Refusal> {
        let load = || async {
            let bytes =
                record::key_or(&*self.store, KEY, rand::random(), "signed links to files then expire").await;
            bytes.map(|bytes| hmac::Key::new(hmac::HMAC_SHA256, &bytes)).map_err(|error| store_refusal(&error))
        };
        self.key.get_or_try_init(load).await
    }

    /// A signature that allows `what` until `expires`. The time is part of it.
    pub(super) async fn sign(&self, what: &str, expires: Timestamp) -> Result<String, Refusal> {
        let tag = hmac::sign(self.key().await?, format!("{} {what}", expires.0).as_bytes());
        Ok(format!("{}.{}", expires.0, URL_SAFE_NO_PAD.encode(tag)))
    }

    /// Checks a signature, and returns when it expires.
    pub(super) async fn verify(&self, what: &str, signature: &str, now: Timestamp) -> Result<Timestamp, Refusal> {
        let (expires, tag) = signature.split_once('.').unwrap_or_default();
        let tag = URL_SAFE_NO_PAD.decode(tag).unwrap_or_default();
        if hmac::verify(self.key().await?, format!("{expires} {what}").as_bytes(), &tag).is_err() {
            let message =
                "the signature does not fit this request: use the address and the headers exactly as given";
            return Err(Refusal::new(ErrorCode::Forbidden, message));
        }
        let expires = expires.parse().ok().map(Timestamp).filter(|expires| *expires > now);
        let message = "this address has expired: ask for a new one, and if that has expired too, have the operator \
                       check the servers' clocks";
        expires.ok_or_else(|| Refusal::new(ErrorCode::Forbidden, message))
    }
}
