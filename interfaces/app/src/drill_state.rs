//! What a node keeps in memory for [drills](crate::drill).

use std::sync::{
    Arc, OnceLock,
    atomic::{AtomicI64, Ordering},
};

use hubbub_base::{config::NodeConfig, net::Tls};
use hubbub_communities::secrets;
use hubbub_protocol::time::Timestamp;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

/// Where a node listens for clients.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ClientListener {
    /// Its `listen.public`.
    pub address: String,
    /// With TLS, the SHA-256 of its certificate; empty while it has none.
    pub fingerprint: Option<Vec<u8>>,
}

/// The SHA-256 of a certificate in DER.
#[must_use]
pub fn fingerprint(certificate: &[u8]) -> Vec<u8> {
    Sha256::digest(certificate).to_vec()
}

#[derive(Debug)]
pub struct DrillState {
    /// The public listener's TLS, if it has any.
    pub tls: OnceLock<Arc<Tls>>,
    pub(crate) passed_at: AtomicI64,
    pub(crate) has_search: bool,
    secret_hash: Option<String>,
}

impl DrillState {
    #[must_use]
    pub fn of(config: &NodeConfig) -> Self {
        let secret = &config.auth.drill_secret.0;
        Self {
            tls: OnceLock::new(),
            passed_at: AtomicI64::new(0),
            has_search: config.search.enabled,
            secret_hash: (!secret.is_empty()).then(|| secrets::hash(secret)),
        }
    }

    /// When a drill of this installation last passed; 0 before the first.
    #[must_use]
    pub fn passed_at(&self) -> Timestamp {
        Timestamp(self.passed_at.load(Ordering::Relaxed))
    }

    /// Whether `token` is `auth.drill_secret`. Hashes are compared, so the time taken reveals nothing.
    #[must_use]
    pub fn is_secret(&self, token: &str) -> bool {
        self.secret_hash == Some(secrets::hash(token))
    }

    pub(crate) fn listener(&self, address: &str) -> ClientListener {
        let shown = |tls: &Arc<Tls>| tls.certificate().as_deref().map(fingerprint).unwrap_or_default();
        ClientListener { address: address.to_owned(), fingerprint: self.tls.get().map(shown) }
    }
}
