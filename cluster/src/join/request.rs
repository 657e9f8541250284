//! What a joiner sends, and what the member at the join endpoint adds to it.

use hubbub_protocol::codec;
use serde::{Deserialize, Serialize};

use super::limits::APPLICATION_BYTES_MAX;
use crate::control::{NewMember, TokenId};

/// The format version of applications. Raise the ALPN version with it.
pub(super) const FORM: u8 = 1;

/// A joiner's description of itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Application {
    /// The token's public half.
    pub token: TokenId,
    /// A request to sign the joiner's key, DER.
    pub request: Vec<u8>,
    /// The prospective member. The token determines its role.
    pub about: NewMember,
}

impl Application {
    pub(super) fn to_bytes(&self) -> Option<Vec<u8>> {
        codec::encode::<APPLICATION_BYTES_MAX>(FORM, self).ok()
    }

    pub(super) fn from_bytes(bytes: &[u8]) -> Option<Self> {
        codec::decode::<APPLICATION_BYTES_MAX, Self>(FORM, bytes).ok()
    }
}

/// An encoded [`Application`], and the proof over exactly those bytes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct JoinRequest {
    pub(super) application: Vec<u8>,
    pub(super) proof: Vec<u8>,
}

/// A join request as a member forwards it to the leader.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct ForwardedRequest {
    pub(super) join_request: JoinRequest,
    /// The exported key material of the joiner's TLS channel.
    pub(super) channel: [u8; 32],
}

/// A member's request to sign its key again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct RenewalRequest {
    pub(super) request: Vec<u8>,
}

/// Asks for the list of tokens.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct TokensRequest;

/// The envelope kinds that the join service handles.
pub(super) const JOIN_KINDS: std::ops::Range<u16> = 60..70;

macro_rules! kinds {
    ($($name:ident = $kind:literal,)+) => {
        $(impl hubbub_protocol::peer::PeerMessage for $name { const KIND: u16 = $kind; })+
    };
}
pub(super) use kinds;

kinds! {
    ForwardedRequest = 60,
    RenewalRequest = 62,
    TokensRequest = 64,
}
