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

/// The time between two questions if the authority names none, and the bounds on one that it names.
const INTERVAL: Duration = Duration::from_secs(6 * 3_600);
const INTERVAL_MAX: Duration = Duration::from_secs(24 * 3_600);
const INTERVAL_MIN: Duration = Duration::from_secs(60);

/// How long to wait with a certificate that began at `begin`; `None` if it is due. The middle of the window leaves time
/// for retries.
fn wait(window: &SuggestedWindow, retry_after: Duration, begin: i64, now: Timestamp) -> Option<Duration> {
    let middle = window.start.unix_timestamp().midpoint(window.end.unix_timestamp());
    let left = u64::try_from(middle.max(begin + AGE_MIN_S) - now.0 / 1_000).ok().filter(|left| *left > 0)?;
    Some(Duration::from_secs(left).min(retry_after.clamp(INTERVAL_MIN, INTERVAL_MAX)))
}

impl Acme {
    /// The time until the authority is to be asked again; `None` if it advises renewing now.
    pub(super) async fn advised_wait(&self, credentials: &Credentials, now: Timestamp) -> Option<Duration> {
        let chain = self.shown.lock().clone();
        let request = async {
            let certificate = CertificateDer::from_pem_slice(chain.as_bytes()).ok()?;
            let (id, (begin, _)) = (CertificateIdentifier::try_from(&certificate).ok()?, validity(&certificate)?);
            let (advice, retry_after) = self.account(credentials).await.ok()?.renewal_info(&id).await.ok()?;
            Some(wait(&advice.suggested_window, retry_after, begin.unix_timestamp(), now))
        };
        tokio::time::timeout(RESPONSE_TIMEOUT, request).await.ok().flatten().unwrap_or(Some(INTERVAL))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn renewal_is_due_mid_window_unless_certificate_is_new() {
        let window = r#"{"start": "1970-01-10T00:00:00Z", "end": "1970-01-12T00:00:00Z"}"#;
        let (window, day) = (serde_json::from_str(window).expect("a window"), 86_400);
        let due = |begin, now: i64| wait(&window, INTERVAL, begin, Timestamp(now * 1_000)).is_none();
        for (asked, now, expected) in [(600, 0, 600), (0, 0, 60), (u64::MAX, 0, 86_400), (600, 10 * day - 5, 5)] {
            let found = wait(&window, Duration::from_secs(asked), 0, Timestamp(now * 1_000));
            assert_eq!(found, Some(Duration::from_secs(expected)));
        }
        assert_eq!([due(0, 10 * day - 1), due(0, 10 * day), due(0, 20 * day)], [false, true, true]);
        assert_eq!([due(20 * day, 20 * day + 60), due(20 * day, 21 * day)], [false, true]);
    }
}
