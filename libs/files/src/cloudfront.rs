//! Signs addresses for Amazon CloudFront with a canned policy, using RSA and SHA-256.

use base64::{Engine, engine::general_purpose::STANDARD};
use ring::{
    rand::SystemRandom,
    signature::{RSA_PKCS1_SHA256, RsaKeyPair},
};
use rustls::pki_types::{PrivateKeyDer, pem::PemObject};

/// A key that a CloudFront distribution trusts.
#[derive(Debug)]
pub struct CloudFrontKey {
    id: String,
    key: RsaKeyPair,
}

impl CloudFrontKey {
    /// Reads an RSA key in PEM, whose public half has this id at CloudFront. `None` for anything else.
    #[must_use]
    pub fn from_pem(id: &str, pem: &[u8]) -> Option<Self> {
        let key = match PrivateKeyDer::from_pem_slice(pem).ok()? {
            PrivateKeyDer::Pkcs1(der) => RsaKeyPair::from_der(der.secret_pkcs1_der()),
            der => RsaKeyPair::from_pkcs8(der.secret_der()),
        };
        Some(Self { id: id.to_owned(), key: key.ok()? })
    }

    /// `url` with a signature that is valid until `expires_s`, in Unix time.
    #[must_use]
    pub fn sign(&self, url: &str, expires_s: i64) -> Option<String> {
        // CloudFront builds the same text to check the signature, so it may have no spaces.
        let policy = format!(
            r#"{{"Statement":[{{"Resource":"{url}","Condition":{{"DateLessThan":{{"AWS:EpochTime":{expires_s}}}}}}}]}}"#
        );
        let mut signature = vec![0; self.key.public().modulus_len()];
        self.key.sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), policy.as_bytes(), &mut signature).ok()?;
        let signature = STANDARD.encode(signature).replace('+', "-").replace('=', "_").replace('/', "~");
        let (separator, id) = (if url.contains('?') { '&' } else { '?' }, &self.id);
        Some(format!(
            "{url}{separator}Expires={expires_s}&Signature={signature}&Key-Pair-Id={id}&Hash-Algorithm=SHA256"
        ))
    }
}
