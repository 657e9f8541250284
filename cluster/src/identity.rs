//! Node identity: a certificate from the cluster's own authority that names the node and the cluster.
//!
//! [`Authority`] signs; [`Credentials`] are a node's certificate and key; [`Trust`] verifies those of others. A node's
//! name is `n<id>.<cluster>.hubbub`, and its certificate carries that name alone.
//!
//! # Invariants
//!
//! * Both ends of a connection show a certificate of a trusted root; TLS 1.3 only, no resumption and no early data:
//!   a resumed session would skip the check of the certificate, and with it the revocation.
//! * A dialled node must carry the name that was dialled.
//! * A revoked node is refused at its next handshake; the transport closes its open connections.

mod ca;
mod key;
mod name;
mod tls;
mod trust;
mod validity;

pub use ca::{Authority, CERTIFICATE_VALID, Credentials, IdentityError, ROOT_VALID};
pub use key::{NodeKey, requested_key};
pub use name::{ClusterId, InvalidClusterId, node_name, node_number};
pub use tls::{ALPN_BULK, ALPN_NODE, CurrentCertificate};
pub(crate) use tls::{client, server};
pub use trust::Trust;
pub use validity::validity;
