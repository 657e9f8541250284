//! Keeps a member's certificate fresh: at two thirds of its life the leader signs the same key again.
//!
//! The new certificate is saved on disk first and used from the next handshake on; existing links stay.
//!
//! # Failure
//!
//! A failed renewal is retried during the last third of the lifetime, which is over two days. Each new kind of
//! failure is logged, and `doctor` shows the age. A node with an expired certificate joins again, or signs its own
//! if it is eligible to vote ([`JoinService::sign_locally`]).

use std::{fmt, io, sync::Arc, time::Duration};

use rustls::pki_types::CertificateDer;
use time::OffsetDateTime;

use super::{answer::JoinRefusal, service::JoinService};
use crate::{
    identity::{Credentials, NodeKey, validity},
    transport::QuicTransport,
};

/// How often a certificate's age is checked, and how soon a renewal that failed is tried again. A machine that
/// wakes up with an expired certificate stays out for this long.
pub const POLL_INTERVAL: Duration = Duration::from_secs(10);

/// Saves a certificate for the next start of the node.
type SaveCertificate = Box<dyn Fn(&CertificateDer<'static>) -> io::Result<()> + Send + Sync>;

/// The task that renews a member's certificate.
pub struct Renewal {
    /// Presents the certificate.
    pub transport: Arc<QuicTransport>,
    /// Sends the request to the leader.
    pub join_service: Arc<JoinService>,
    /// The key that is signed again.
    pub key: NodeKey,
    /// Saves a new certificate. Blocks.
    pub keep: SaveCertificate,
    /// See [`POLL_INTERVAL`].
    pub poll_interval: Duration,
}

impl fmt::Debug for Renewal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Renewal({:?})", self.join_service)
    }
}

/// Why a certificate was not renewed.
#[derive(Debug, thiserror::Error)]
enum RenewalFault {
    #[error(transparent)]
    Refused(#[from] JoinRefusal),
    #[error("the new certificate cannot be shown: {0}")]
    Present(String),
    #[error("the new certificate cannot be kept: {0}")]
    Save(#[from] io::Error),
}

/// Whether two thirds of its life are over. One that cannot be read, or was signed by a clock far ahead, is due too.
#[must_use]
pub fn is_due(certificate: &CertificateDer<'_>, now: OffsetDateTime) -> bool {
    validity(certificate).is_none_or(|(begin, end)| !(begin..begin + (end - begin) * 2 / 3).contains(&now))
}

impl Renewal {
    /// Renews `certificate`, and each that follows it, for as long as the task runs.
    pub async fn keep_fresh(self, mut certificate: CertificateDer<'static>) {
        let mut last = String::new();
        loop {
            if is_due(&certificate, self.join_service.time()) {
                match self.renew(&certificate).await {
                    Ok(renewed) => {
                        tracing::info!("renewed this node's certificate");
                        (certificate, last) = (renewed, String::new());
                    }
                    Err(fault) => {
                        let sentence = fault.to_string();
                        if sentence != last {
                            tracing::warn!("this node's certificate is not renewed yet: {sentence}");
                        }
                        last = sentence;
                    }
                }
            }
            tokio::time::sleep(self.poll_interval).await;
        }
    }

    async fn renew(&self, current: &CertificateDer<'_>) -> Result<CertificateDer<'static>, RenewalFault> {
        let shown = |error: &dyn fmt::Display| RenewalFault::Present(error.to_string());
        let request = self.key.request().map_err(|error| shown(&error))?;
        let is_valid =
            validity(current).is_some_and(|(begin, end)| (begin..end).contains(&self.join_service.time()));
        let certificate = CertificateDer::from(match self.join_service.renew(&request).await {
            // Without a valid certificate, no new link to the leader can be made.
            Err(refusal) if !is_valid => self.join_service.sign_locally(&request).map_err(|_| refusal)?,
            signed => signed?,
        });
        (self.keep)(&certificate)?;
        let credentials = Credentials { certificate: certificate.clone(), key: self.key.for_tls() };
        self.transport.renew(credentials).map_err(|error| shown(&error))?;
        Ok(certificate)
    }
}
