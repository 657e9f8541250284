//! Gets and renews the certificate for `listen.domain` (ACME, RFC 8555, with the HTTP challenge).
//!
//! The certificate and pending challenges are in the store, so all nodes behind one name serve the same certificate.
//! One node orders it, and any node can answer a challenge.
//!
//! # Failure
//!
//! A failed order is retried with exponential backoff of up to an hour, and the previous certificate stays in use. The
//! reason is logged, and shown over plain HTTP while there is no certificate.

mod order;
pub mod plain_http;
mod renewal_info;

use std::{
    sync::{Arc, OnceLock},
    time::Duration,
};

use hubbub_base::{
    config::{AcmeSettings, ListenConfig},
    net::Tls,
};
use hubbub_cluster::identity::validity;
use hubbub_identity::credentials::{Credentials, Kind, Stored};
use hubbub_jobs::{Backoff, JobError, Periodic, Runner};
use hubbub_protocol::{error::Refusal, ports::Clock, time::Timestamp};
use parking_lot::Mutex;
use rustls::pki_types::{CertificateDer, pem::PemObject};
use serde::{Deserialize, Serialize};

/// The poll interval while a certificate is missing or due for renewal.
const RECHECK_DELAY: Duration = Duration::from_secs(2);
/// How long an order may take.
const ORDER_TIMEOUT: Duration = Duration::from_secs(120);
const POLL_INTERVAL: Duration = Duration::from_secs(60);
/// The initial backoff. Doubling puts the sixth attempt after an hour: Let's Encrypt allows five failures per hour.
const INITIAL_BACKOFF: Duration = Duration::from_secs(150);
const PAUSE_MAX: Duration = Duration::from_secs(3_600);

/// A certificate with its key, in PEM.
#[derive(Serialize, Deserialize)]
struct Issued {
    chain: String,
    key: String,
}

impl Kind for Issued {
    const KIND: &'static str = "certificate";
}

impl Issued {
    /// The renewal time: two thirds into its lifetime.
    fn due(&self) -> Option<Timestamp> {
        let (begin, end) = validity(&CertificateDer::from_pem_slice(self.chain.as_bytes()).ok()?)?;
        Some(Timestamp((begin.unix_timestamp() + 2 * end.unix_timestamp()) * 1_000 / 3))
    }
}

/// The answer to an open challenge.
#[derive(Serialize, Deserialize)]
struct Challenge(String);

impl Kind for Challenge {
    const KIND: &'static str = "acme_challenge";
}

#[derive(Debug)]
pub struct Acme {
    domain: String,
    settings: AcmeSettings,
    tls: Arc<Tls>,
    credentials: OnceLock<Credentials>,
    /// The chain being served.
    shown: Mutex<String>,
    /// Why the last order failed.
    problem: Mutex<Option<String>>,
}

impl Acme {
    /// Enables ACME if the node has a domain but no certificate files.
    #[must_use]
    pub fn of(listen: &ListenConfig, settings: &AcmeSettings, tls: Option<&Arc<Tls>>) -> Option<Arc<Self>> {
        let tls = tls.filter(|_| listen.tls_cert.is_empty())?.clone();
        let (domain, settings) = (listen.domain.clone(), settings.clone());
        Some(Arc::new(Self {
            domain,
            settings,
            tls,
            credentials: OnceLock::new(),
            shown: Mutex::default(),
            problem: Mutex::default(),
        }))
    }

    /// Why HTTPS does not work yet, if it does not.
    fn blocker(&self) -> Option<String> {
        let waiting = || format!("the certificate for {} is being ordered: try again in a minute", self.domain);
        self.shown.lock().is_empty().then(|| self.problem.lock().clone().unwrap_or_else(waiting))
    }

    /// Serves the stored certificate, and returns its renewal time.
    async fn show_stored(&self, credentials: &Credentials, name: &str) -> Result<Option<Timestamp>, Refusal> {
        let Some(Stored { value: issued, .. }) = credentials.get::<Issued>(name).await? else { return Ok(None) };
        if *self.shown.lock() != issued.chain {
            if self.tls.install(&issued.chain, &issued.key).is_err() {
                return Ok(None);
            }
            self.shown.lock().clone_from(&issued.chain);
            tracing::info!("the certificate for {} is in use", self.domain);
        }
        Ok(issued.due())
    }

    /// Registers the jobs that order certificates on one node and load them on this one.
    pub fn register_jobs(self: &Arc<Self>, credentials: &Credentials, clock: Arc<dyn Clock>, runner: &mut Runner) {
        let credentials = self.credentials.get_or_init(|| credentials.clone()).clone();
        let name = format!("{} {}", self.domain, self.settings.directory);
        let backoff = Backoff { first: INITIAL_BACKOFF, max: PAUSE_MAX };
        let schedule = Periodic {
            key: name.clone(),
            first: Duration::ZERO,
            backoff,
            ..Periodic::new("certificate", PAUSE_MAX)
        };
        let renewal = Arc::new(Renewal { acme: self.clone(), credentials, clock, name });
        runner.periodic(schedule, &renewal, Renewal::order_if_due);
        runner.repeat("load_certificate", &renewal, |renewal| async move {
            Ok(renewal.time_left().await?.map_or(RECHECK_DELAY, |left| left.min(POLL_INTERVAL)))
        });
    }
}

/// The state of the renewal jobs.
struct Renewal {
    acme: Arc<Acme>,
    credentials: Credentials,
    clock: Arc<dyn Clock>,
    /// The certificate's name in the store.
    name: String,
}

impl Renewal {
    /// Serves the stored certificate, and returns the time until renewal, unless it is due or missing.
    async fn time_left(&self) -> Result<Option<Duration>, Refusal> {
        let (due, now) = (self.acme.show_stored(&self.credentials, &self.name).await?, self.clock.now());
        Ok(due.filter(|due| *due > now).map(|due| Duration::from_millis(due.ms_since(now))))
    }

    async fn order_if_due(self: Arc<Self>) -> Result<Option<Duration>, JobError> {
        if let Some(left) = self.time_left().await?
            && let Some(wait) = Box::pin(self.acme.advised_wait(&self.credentials, self.clock.now())).await
        {
            return Ok(Some(left.min(wait)));
        }
        let problem = Box::pin(self.order()).await.err();
        let problem = problem.map(|why| format!("there is no new certificate for {}: {why}", self.acme.domain));
        self.acme.problem.lock().clone_from(&problem);
        self.time_left().await?;
        problem.map_or(Ok(Some(RECHECK_DELAY)), |problem| Err(JobError::transient(problem)))
    }

    async fn order(&self) -> Result<(), String> {
        let ordered = tokio::time::timeout(ORDER_TIMEOUT, self.acme.order(&self.credentials)).await;
        let issued = ordered.map_err(|_| format!("{} does not answer", self.acme.settings.directory))??;
        self.credentials.put(&self.name, None, &issued, None).await.map_err(|refusal| refusal.message)?;
        // Otherwise it would be ordered again at once.
        (issued.due() > Some(self.clock.now()))
            .then_some(())
            .ok_or_else(|| "the new one is due already: check this machine's clock".to_owned())
    }
}
