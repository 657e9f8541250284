//! The validity period of a certificate.

use rustls::pki_types::CertificateDer;
use time::OffsetDateTime;

/// The `notBefore` and `notAfter` times of `certificate`; `None` if it cannot be parsed.
#[must_use]
pub fn validity(certificate: &CertificateDer<'_>) -> Option<(OffsetDateTime, OffsetDateTime)> {
    let (_, parsed) = x509_parser::parse_x509_certificate(certificate).ok()?;
    let period = parsed.validity();
    Some((period.not_before.to_datetime(), period.not_after.to_datetime()))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use hubbub_protocol::ids::NodeId;

    use super::*;
    use crate::identity::Authority;

    #[test]
    fn validity_matches_issued_period() {
        let now = OffsetDateTime::from_unix_timestamp(1_800_000_000).expect("a time");
        let authority = Authority::new("c1".parse().expect("plain"), now).expect("made");
        let hour = Duration::from_hours(1);
        let made = authority.issue_until(NodeId(1), now, now + hour).expect("issued");
        let (begin, end) = validity(&made.certificate).expect("a certificate");
        assert!(begin <= now && now - begin < hour, "{begin}");
        assert_eq!(end, now + hour);
        let (_, end) = validity(authority.root()).expect("a certificate");
        assert!(end > now + hour * 24 * 3_000);
        let bytes = made.certificate.to_vec();
        for cut in 0..bytes.len().min(200) {
            assert_eq!(validity(&bytes[..cut].to_vec().into()), None, "{cut}");
        }
    }
}
