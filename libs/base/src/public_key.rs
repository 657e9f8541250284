//! Public keys of others: of sign-in providers, and of passkeys.

use ring::signature::{self, RsaParameters, RsaPublicKeyComponents, UnparsedPublicKey, VerificationAlgorithm};
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PublicKey {
    /// RSA, with big-endian numbers.
    Rsa {
        /// The modulus.
        n: Vec<u8>,
        /// The exponent.
        e: Vec<u8>,
    },
    /// An uncompressed point of P-256.
    P256(Vec<u8>),
    Ed25519(Vec<u8>),
}

impl PublicKey {
    /// The key with these coordinates.
    #[must_use]
    pub fn p256(x: &[u8], y: &[u8]) -> Self {
        Self::P256([&[4], x, y].concat())
    }

    fn verifies_as(
        &self,
        rsa: &RsaParameters,
        p256: &'static dyn VerificationAlgorithm,
        message: &[u8],
        signed: &[u8],
    ) -> bool {
        let verified = match self {
            Self::Rsa { n, e } => RsaPublicKeyComponents { n: n.strip_prefix(&[0]).unwrap_or(n), e: &e[..] }
                .verify(rsa, message, signed),
            Self::P256(point) => UnparsedPublicKey::new(p256, point).verify(message, signed),
            Self::Ed25519(point) => UnparsedPublicKey::new(&signature::ED25519, point).verify(message, signed),
        };
        verified.is_ok()
    }

    /// Whether it has signed a JWT with the algorithm `alg`, which must be one for this type of key.
    #[must_use]
    pub fn verifies_jwt(&self, alg: &str, message: &[u8], signed: &[u8]) -> bool {
        let rsa = match (self, alg) {
            (Self::Rsa { .. }, "RS256") | (Self::P256(_), "ES256") | (Self::Ed25519(_), "EdDSA" | "Ed25519") => {
                &signature::RSA_PKCS1_2048_8192_SHA256
            }
            (Self::Rsa { .. }, "RS384") => &signature::RSA_PKCS1_2048_8192_SHA384,
            (Self::Rsa { .. }, "RS512") => &signature::RSA_PKCS1_2048_8192_SHA512,
            (Self::Rsa { .. }, "PS256") => &signature::RSA_PSS_2048_8192_SHA256,
            _ => return false,
        };
        self.verifies_as(rsa, &signature::ECDSA_P256_SHA256_FIXED, message, signed)
    }

    /// Whether it has signed a WebAuthn assertion.
    #[must_use]
    pub fn verifies_assertion(&self, message: &[u8], signed: &[u8]) -> bool {
        self.verifies_as(
            &signature::RSA_PKCS1_2048_8192_SHA256,
            &signature::ECDSA_P256_SHA256_ASN1,
            message,
            signed,
        )
    }
}
