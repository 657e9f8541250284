//! Gets and renews the certificate for `listen.domain` (ACME, RFC 8555, with the HTTP challenge).
//!
//! The certificate and the open challenges are in the store. So all nodes behind one name show the same certificate, one
//! of them orders it, and any of them answers the authority.
//!
//! # Failure
//!
//! A failed order is repeated after a pause that doubles up to an hour. The certificate before stays in use. The reason
//! is logged, and plain HTTP shows it while there is no certificate at all.

mod order;
pub mod plain_http;

use std::{
    sync::{Arc, OnceLock},
    time::Duration,
};

use hubbub_cluster::identity::validity;
use hubbub_protocol::{error::Refusal, ports::Clock, time::Timestamp};
use parking_lot::Mutex;
use rustls::pki_types::{CertificateDer, pem::PemObject};
use serde::{Deserialize, Serialize};
use tokio::time::Instant;

use crate::{
    config::{AcmeSettings, NodeConfig},
    credentials::{Credentials, Kind, Stored},
    net::Tls,
};

/// How long one node may take for an order while the others wait.
const ORDER_WITHIN: Duration = Duration::from_secs(120);
const LOOK_EVERY: Duration = Duration::from_secs(60);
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
    /// When two thirds of its time are over.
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

/// See the module.
#[derive(Debug)]
pub struct Acme {
    domain: String,
    settings: AcmeSettings,
    tls: Arc<Tls>,
    credentials: OnceLock<Credentials>,
    /// The chain that is shown.
    shown: Mutex<String>,
    /// Why the last order failed.
    problem: Mutex<Option<String>>,
}

impl Acme {
    /// The certificates of a node that has a domain and no files for it.
    #[must_use]
    pub fn of(config: &NodeConfig, tls: Option<&Arc<Tls>>) -> Option<Arc<Self>> {
        let tls = tls.filter(|_| config.listen.tls_cert.is_empty())?.clone();
        let (domain, settings) = (config.listen.domain.clone(), config.acme.clone());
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

    /// Shows the stored certificate, and returns when it is due.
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

    /// Keeps the certificate current. It never returns, and may be dropped at any time.
    pub async fn run(&self, credentials: &Credentials, clock: &dyn Clock) {
        let credentials = self.credentials.get_or_init(|| credentials.clone());
        let name = format!("{} {}", self.domain, self.settings.directory);
        let (mut pause, mut not_before) = (LOOK_EVERY, Instant::now());
        loop {
            let mut wait = Duration::from_secs(2);
            match self.show_stored(credentials, &name).await {
                Ok(Some(due)) if due > clock.now() => {
                    wait = Duration::from_millis(due.ms_since(clock.now())).min(LOOK_EVERY)
                }
                Ok(_)
                    if Instant::now() >= not_before
                        && credentials.claim_once(&name, ORDER_WITHIN).await == Ok(true) =>
                {
                    let ordered = Box::pin(self.renew(credentials, &name, clock)).await;
                    credentials.release(&name).await;
                    let problem =
                        ordered.err().map(|why| format!("there is no new certificate for {}: {why}", self.domain));
                    if let Some(problem) = &problem {
                        tracing::warn!("{problem}; it is tried again in {} min", pause.as_secs() / 60);
                        (not_before, pause) = (Instant::now() + pause, (2 * pause).min(PAUSE_MAX));
                    } else {
                        (wait, pause) = (Duration::ZERO, LOOK_EVERY);
                    }
                    *self.problem.lock() = problem;
                }
                _ => {}
            }
            tokio::time::sleep(wait).await;
        }
    }

    async fn renew(&self, credentials: &Credentials, name: &str, clock: &dyn Clock) -> Result<(), String> {
        let is_current = |due: Option<Timestamp>| due > Some(clock.now());
        // Another node may have finished just now.
        if self.show_stored(credentials, name).await.is_ok_and(is_current) {
            return Ok(());
        }
        let ordered = tokio::time::timeout(ORDER_WITHIN, self.order(credentials)).await;
        let issued = ordered.map_err(|_| format!("{} does not answer", self.settings.directory))??;
        credentials.put(name, None, &issued, None).await.map_err(|refusal| refusal.message)?;
        // Otherwise it would be ordered again at once.
        is_current(issued.due())
            .then_some(())
            .ok_or_else(|| "the new one is due already: check this machine's clock".to_owned())
    }
}
