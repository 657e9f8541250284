//! Judges a server's certificate as libpq does.
//!
//! webpki checks ordinary chains. It rejects three things that the recipes in PostgreSQL's manual produce, which are
//! therefore checked here, and only under roots that the operator has named: a server that shows the root itself, a
//! certificate of X.509 version 1, and a host that is only in the common name.

use std::{net::IpAddr, sync::Arc};

use ring::digest;
use rustls::{
    CertificateError, DigitallySignedStruct, Error, SignatureScheme,
    client::{
        WebPkiServerVerifier,
        danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
    },
    crypto::{WebPkiSupportedAlgorithms, verify_tls13_signature_with_raw_key},
    pki_types::{CertificateDer, ServerName, SubjectPublicKeyInfoDer, UnixTime},
};
use x509_parser::{
    certificate::X509Certificate,
    extensions::{GeneralName, ParsedExtension},
    oid_registry as oid,
    x509::X509Version,
};

/// The most authorities above a certificate of version 1; a longer chain is refused.
const DEPTH_MAX: u32 = 4;

/// Whom a connection trusts.
#[derive(Debug)]
pub(super) struct Trust {
    pub(super) chains: Arc<WebPkiServerVerifier>,
    /// The content of `sslrootcert`; empty for public authorities.
    pub(super) named: Vec<CertificateDer<'static>>,
    pub(super) has_revocations: bool,
    pub(super) checks_host: bool,
}

/// Without `trust` any certificate will do, but the server must still hold its key: channel binding relies on that.
#[derive(Debug)]
pub(super) struct Verifier {
    pub(super) trust: Option<Trust>,
    pub(super) algorithms: WebPkiSupportedAlgorithms,
}

pub(super) fn parsed(der: &[u8]) -> Result<X509Certificate<'_>, Error> {
    x509_parser::parse_x509_certificate(der)
        .map(|(_, parsed)| parsed)
        .map_err(|_| CertificateError::BadEncoding.into())
}

pub(super) fn is_self_issued(certificate: &X509Certificate<'_>) -> bool {
    certificate.subject().as_raw() == certificate.issuer().as_raw()
}

/// The hash for channel binding (RFC 5929); `None` if the signature's algorithm implies none.
pub(super) fn binding_hash(der: &[u8]) -> Option<Vec<u8>> {
    let signed_with = parsed(der).ok()?.signature_algorithm.algorithm.to_owned();
    let hashes = [
        (oid::OID_PKCS1_SHA1WITHRSA, &digest::SHA256),
        (oid::OID_PKCS1_SHA256WITHRSA, &digest::SHA256),
        (oid::OID_PKCS1_SHA384WITHRSA, &digest::SHA384),
        (oid::OID_PKCS1_SHA512WITHRSA, &digest::SHA512),
        (oid::OID_SIG_ECDSA_WITH_SHA256, &digest::SHA256),
        (oid::OID_SIG_ECDSA_WITH_SHA384, &digest::SHA384),
        (oid::OID_SIG_ECDSA_WITH_SHA512, &digest::SHA512),
    ];
    let (_, hash) = hashes.into_iter().find(|(algorithm, _)| *algorithm == signed_with)?;
    Some(digest::digest(hash, der).as_ref().to_vec())
}

impl Trust {
    fn check(
        &self,
        der: &CertificateDer<'_>,
        sent: &[CertificateDer<'_>],
        host: &ServerName<'_>,
        now: UnixTime,
    ) -> Result<(), Error> {
        if self.named.is_empty() {
            return self.chains.verify_server_cert(der, sent, host, &[], now).map(drop);
        }
        let leaf = parsed(der)?;
        let all: Vec<CertificateDer<'_>> = self.named.iter().chain(sent).cloned().collect();
        let authorities = all.iter().map(|der| parsed(der)).collect::<Result<Vec<_>, _>>()?;
        let is_root = is_self_issued(&leaf) && self.is_named(&leaf);
        if is_root || leaf.version() == X509Version::V1 {
            if self.has_revocations {
                return Err(CertificateError::UnknownRevocationStatus.into());
            }
            if !leaf.validity().is_valid() {
                return Err(CertificateError::Expired.into());
            }
            if !leaf.extended_key_usage().is_ok_and(|usage| usage.is_none_or(|usage| usage.value.server_auth)) {
                return Err(CertificateError::InvalidPurpose.into());
            }
            if !is_root && !self.reaches_root(&leaf, &authorities) {
                return Err(CertificateError::UnknownIssuer.into());
            }
        } else {
            match self.chains.verify_server_cert(der, &all, host, &[], now) {
                // The name is checked last, so the chain is sound.
                Err(Error::InvalidCertificate(
                    CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. },
                )) => {}
                other => return other.map(drop),
            }
        }
        // Nobody has compared the common name with an authority's constraints.
        let is_free = authorities.iter().all(|authority| matches!(authority.name_constraints(), Ok(None)));
        let is_host = is_free && names(&leaf, &host.to_str());
        if is_host || !self.checks_host { Ok(()) } else { Err(CertificateError::NotValidForName.into()) }
    }

    fn is_named(&self, certificate: &X509Certificate<'_>) -> bool {
        self.named.iter().any(|named| named[..] == *certificate.as_raw())
    }

    fn reaches_root<'a>(&self, mut last: &'a X509Certificate<'a>, authorities: &'a [X509Certificate<'a>]) -> bool {
        for below in 0..DEPTH_MAX {
            let has_issued = |authority: &&X509Certificate<'_>| {
                let is_old_root =
                    authority.version() == X509Version::V1 && is_self_issued(authority) && self.is_named(authority);
                (authority.is_ca() || is_old_root) && may_sign(authority, below) && has_signed(authority, last)
            };
            let Some(issuer) = authorities.iter().find(has_issued) else { return false };
            if self.is_named(issuer) {
                return true;
            }
            last = issuer;
        }
        false
    }
}

/// Whether nothing forbids `authority` to vouch for a server through `below` other authorities.
fn may_sign(authority: &X509Certificate<'_>, below: u32) -> bool {
    authority.validity().is_valid()
        && authority.extensions().iter().all(|extension| match extension.parsed_extension() {
            ParsedExtension::BasicConstraints(limits) => limits.path_len_constraint.is_none_or(|max| below <= max),
            ParsedExtension::KeyUsage(usage) => usage.key_cert_sign(),
            ParsedExtension::ExtendedKeyUsage(usage) => usage.server_auth,
            ParsedExtension::NameConstraints(_) | ParsedExtension::ParseError { .. } => false,
            _ => !extension.critical,
        })
}

fn has_signed(authority: &X509Certificate<'_>, certificate: &X509Certificate<'_>) -> bool {
    let algorithm = &certificate.signature_algorithm.algorithm;
    authority.subject().as_raw() == certificate.issuer().as_raw()
        && ![oid::OID_PKCS1_SHA1WITHRSA, oid::OID_SHA1_WITH_RSA].contains(algorithm)
        && certificate.verify_signature(Some(authority.public_key())).is_ok()
}

/// libpq's rule: the alternative names, and the common name only if none of them is of the host's kind.
fn names(certificate: &X509Certificate<'_>, host: &str) -> bool {
    let Ok(alternatives) = certificate.subject_alternative_name() else { return false };
    let address = host.parse::<IpAddr>().ok().map(|address| match address {
        IpAddr::V4(address) => address.octets().to_vec(),
        IpAddr::V6(address) => address.octets().to_vec(),
    });
    let fits = |name: &str| match (name.strip_prefix("*."), host.split_once('.')) {
        (Some(domain), Some((_, parent))) => address.is_none() && domain.eq_ignore_ascii_case(parent),
        _ => name.eq_ignore_ascii_case(host),
    };
    let mut has_kind = false;
    for name in alternatives.iter().flat_map(|extension| &extension.value.general_names) {
        match name {
            GeneralName::DNSName(name) if fits(name) => return true,
            GeneralName::IPAddress(bytes) if address.as_deref() == Some(*bytes) => return true,
            GeneralName::DNSName(_) => has_kind |= address.is_none(),
            GeneralName::IPAddress(_) => has_kind |= address.is_some(),
            _ => {}
        }
    }
    !has_kind && certificate.subject().iter_common_name().next().is_some_and(|name| name.as_str().is_ok_and(fits))
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        host: &ServerName<'_>,
        _ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if let Some(trust) = &self.trust {
            trust.check(certificate, intermediates, host, now)?;
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let certificate = parsed(certificate)?;
        let key = SubjectPublicKeyInfoDer::from(certificate.public_key().raw);
        let key = webpki::RawPublicKeyEntity::try_from(&key).map_err(|_| CertificateError::BadEncoding)?;
        let of_scheme = self.algorithms.mapping.iter().filter(|(scheme, _)| *scheme == signed.scheme);
        let mut algorithms = of_scheme.flat_map(|(_, algorithms)| algorithms.iter());
        if algorithms.any(|algorithm| key.verify_signature(*algorithm, message, signed.signature()).is_ok()) {
            Ok(HandshakeSignatureValid::assertion())
        } else {
            Err(CertificateError::BadSignature.into())
        }
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let certificate = parsed(certificate)?;
        let key = SubjectPublicKeyInfoDer::from(certificate.public_key().raw);
        verify_tls13_signature_with_raw_key(message, &key, signed, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
