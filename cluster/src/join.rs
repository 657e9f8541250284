//! How a node becomes a member: it proves that it knows a token's secret, and gets a number and a certificate.
//!
//! The token contains the hash of the cluster's root certificate, so the joiner authenticates the cluster first. It
//! connects to any member's peer port, where a [`JoinEndpoint`] receives its [`Application`] with a proof: an HMAC
//! over the application and the TLS channel's exported key material, keyed with the hash of the secret. The member
//! forwards both to the leader's [`JoinService`], which checks them, proposes the join, and signs the joiner's key.
//!
//! # Invariants
//!
//! * The secret and the joiner's private key are never sent; a proof is valid for one TLS channel and one
//!   application.
//! * An invalid token always gets the same answer, whatever is wrong with it.
//! * The key that unseals the authority's key goes to nodes eligible to vote, wrapped so that the forwarding member
//!   cannot read it. A worker never receives it.
//! * A retry with the same key from the same data directory gets the same number, even if the token is used up.
//! * The cost of join requests is bounded by [`limits`], and they take no resources from the links between nodes.
//!
//! # Failure
//!
//! The cluster answers with a [`JoinRefusal`]; the joiner reports a [`JoinError`]: one sentence with a remedy.

mod answer;
mod base32;
mod client;
mod control_plane;
mod endpoint;
mod inbox;
pub mod limits;
mod over_cluster;
#[cfg(any(test, feature = "probe"))]
pub(crate) mod probe;
mod proof;
pub mod renewal;
mod request;
mod sealing;
mod service;
mod token;
mod verifier;

pub use answer::TokenFacts;
pub use answer::{JoinRefusal, Welcome};
pub use base32::cluster_id;
pub use client::{Admission, Applicant, JoinError, join};
pub use control_plane::ControlPlane;
pub use inbox::JoinInbox;
pub use renewal::Renewal;
pub use request::Application;
pub use sealing::{SealingKey, UnsealError};
pub use service::{JoinService, JoinServiceParts};
pub use token::{JoinToken, TokenParseError, pin_of};

pub(crate) use endpoint::{JoinEndpoint, is_joiner};
