//! The authority's advice on when to renew (ARI, RFC 9773), by which it announces an early revocation.

use std::time::Duration;

use hubbub_cluster::identity::validity;
use hubbub_identity::credentials::Credentials;
use hubbub_protocol::time::Timestamp;
use instant_acme::{CertificateIdentifier, SuggestedWindow};
use rustls::pki_types::{CertificateDer, pem::PemObject};

use super::Acme;

const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);
/// Advice about a younger certificate is ignored, so that wrong advice cannot cause an order every few seconds.
const AGE_MIN_S: i64 = 3 * 3_600;

/// Whether a certificate that began at `begin` is due. The middle of the window leaves time for retries.
fn is_due(window: &SuggestedWindow, begin: i64, now: Timestamp) -> bool {
    let middle = window.start.unix_timestamp().midpoint(window.end.unix_timestamp());
    now.0 / 1_000 >= middle.max(begin + AGE_MIN_S)
}

impl Acme {
    /// Whether the authority advises renewing now; `false` if it gives no advice.
    pub(super) async fn is_asked_to_renew(&self, credentials: &Credentials, now: Timestamp) -> bool {
        let chain = self.shown.lock().clone();
        let request = async {
            let certificate = CertificateDer::from_pem_slice(chain.as_bytes()).ok()?;
            let (id, (begin, _)) = (CertificateIdentifier::try_from(&certificate).ok()?, validity(&certificate)?);
            let (advice, _) = self.account(credentials).await.ok()?.renewal_info(&id).await.ok()?;
            Some(is_due(&advice.suggested_window, begin.unix_timestamp(), now))
        };
        tokio::time::timeout(RESPONSE_TIMEOUT, request).await == Ok(Some(true))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn renewal_is_due_mid_window_unless_certificate_is_new() {
        let window = r#"{"start": "1970-01-10T00:00:00Z", "end": "1970-01-12T00:00:00Z"}"#;
        let (window, day) = (serde_json::from_str(window).expect("a window"), 86_400);
        let due = |begin, now: i64| is_due(&window, begin, Timestamp(now * 1_000));
        assert_eq!([due(0, 10 * day - 1), due(0, 10 * day), due(0, 20 * day)], [false, true, true]);
        assert_eq!([due(20 * day, 20 * day + 60), due(20 * day, 21 * day)], [false, true]);
    }
}
