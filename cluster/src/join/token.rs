//! The text that lets a node join: `hub1.<pin>.<id>.<secret>`.
//!
//! The pin is the SHA-256 of the root's public key: the joiner trusts only that root. The secret is 256 random bits
//! that the cluster keeps as a hash.

use std::{fmt, str::FromStr};

use rustls::pki_types::CertificateDer;
use sha2::{Digest as _, Sha256};

use super::{
    base32::{decode, encode},
    sealing::random,
};
use crate::control::TokenId;

/// The prefix of this token format.
const FORM: &str = "hub1";

/// A complete join token, which is a secret. `Debug` masks it, `Display` does not.
#[derive(Clone, PartialEq, Eq)]
pub struct JoinToken {
    pin: [u8; 32],
    id: TokenId,
    secret: [u8; 32],
}

/// Text that is not a [`JoinToken`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TokenParseError {
    /// The token has a newer format.
    #[error("this token is of a form that this program does not know: install the release that the cluster runs")]
    Form,
    /// Cut short, mistyped, or something else.
    #[error(
        "this is no join token: copy the whole line that `hubbub token create` printed, it begins with `hub1.`"
    )]
    Text,
}

impl JoinToken {
    /// A new token of the cluster whose root is pinned by `pin`, with a secret of its own.
    #[must_use]
    pub fn new(pin: [u8; 32]) -> Self {
        Self { pin, id: TokenId(u128::from_be_bytes(random())), secret: random() }
    }

    /// The token that `secret` stands for in the cluster whose root is pinned by `pin`.
    #[must_use]
    pub const fn from_parts(pin: [u8; 32], id: TokenId, secret: [u8; 32]) -> Self {
        Self { pin, id, secret }
    }

    /// See [`pin_of`].
    #[must_use]
    pub const fn pin(&self) -> [u8; 32] {
        self.pin
    }

    /// The public half.
    #[must_use]
    pub const fn id(&self) -> TokenId {
        self.id
    }

    /// The hash that the cluster stores. It is the key of proofs, and therefore secret too.
    #[must_use]
    pub fn secret_sha256(&self) -> [u8; 32] {
        Sha256::digest(self.secret).into()
    }
}

/// SHA-256 of the public key of `root`: what tokens of its cluster begin with. `None` when it cannot be read.
#[must_use]
pub fn pin_of(root: &CertificateDer<'_>) -> Option<[u8; 32]> {
    let anchor = webpki::anchor_from_trusted_cert(root).ok()?;
    // The anchor lacks the DER header of the SubjectPublicKeyInfo, which the pin includes.
    let inside = anchor.subject_public_key_info.as_ref();
    let length = u8::try_from(inside.len()).ok().filter(|length| *length < 0x80)?;
    let mut hash = Sha256::new();
    hash.update([0x30, length]);
    hash.update(inside);
    Some(hash.finalize().into())
}

impl fmt::Display for JoinToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { pin, id, secret } = self;
        write!(f, "{FORM}.{}.{}.{}", encode(pin), encode(&id.0.to_be_bytes()), encode(secret))
    }
}

impl fmt::Debug for JoinToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "JoinToken({FORM}.{}.{}.***)", encode(&self.pin), encode(&self.id.0.to_be_bytes()))
    }
}

impl FromStr for JoinToken {
    type Err = TokenParseError;

    fn from_str(text: &str) -> Result<Self, TokenParseError> {
        let mut parts = text.trim().split('.');
        match parts.next() {
            Some(FORM) => {}
            Some(form) if form.strip_prefix("hub").is_some_and(|n| n.parse::<u32>().is_ok()) => {
                return Err(TokenParseError::Form);
            }
            _ => return Err(TokenParseError::Text),
        }
        let (Some(pin), Some(id), Some(secret), None) = (parts.next(), parts.next(), parts.next(), parts.next())
        else {
            return Err(TokenParseError::Text);
        };
        let token = || {
            Some(Self { pin: decode(pin)?, id: TokenId(u128::from_be_bytes(decode(id)?)), secret: decode(secret)? })
        };
        token().ok_or(TokenParseError::Text)
    }
}

/// How a token's id is written in lists, and on the command line that drops it.
impl fmt::Display for TokenId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&encode(&self.0.to_be_bytes()))
    }
}

impl FromStr for TokenId {
    type Err = TokenParseError;

    fn from_str(text: &str) -> Result<Self, TokenParseError> {
        decode(text).map(u128::from_be_bytes).map(Self).ok_or(TokenParseError::Text)
    }
}

#[cfg(test)]
mod tests {
    use time::OffsetDateTime;

    use super::*;
    use crate::identity::Authority;

    #[test]
    fn token_round_trips_and_debug_masks_secret() {
        let token = JoinToken::new([7; 32]);
        let text = token.to_string();
        assert_eq!(text.parse(), Ok(token.clone()));
        assert_eq!(format!(" {text}\n").parse(), Ok(token.clone()));
        let secret = text.rsplit('.').next().expect("the last part");
        assert!(!format!("{token:?}").contains(secret), "{token:?}");
        assert_eq!(token.id().to_string().parse(), Ok(token.id()));
    }

    #[test]
    fn malformed_token_is_refused() {
        let text = JoinToken::new([7; 32]).to_string();
        for other in ["", "hub1", &text[..text.len() - 1], &format!("{text}.a"), &text.to_uppercase(), "a.b.c.d"] {
            assert_eq!(other.parse::<JoinToken>(), Err(TokenParseError::Text), "{other}");
        }
        assert_eq!(text.replacen("hub1", "hub2", 1).parse::<JoinToken>(), Err(TokenParseError::Form));
    }

    #[test]
    fn root_pin_matches_authority_pin() {
        let authority = Authority::new("c1".parse().expect("plain"), OffsetDateTime::now_utc()).expect("made");
        assert_eq!(pin_of(authority.root()), Some(authority.pin()));
    }
}
