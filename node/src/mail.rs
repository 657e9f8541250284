//! Mail to members, by SMTP.
//!
//! `addresses` confirms addresses, `links` sends what leads into an account or a community, `digests` tells those who are
//! away what they have missed. `letter` lays a mail out, `texts` has its words, and `smtp` talks to the server.
//!
//! # Failure
//!
//! Mails wait in memory, and are tried again for about half an hour. Those that wait when the node stops are lost, as
//! are those that a server accepts and drops: every link can be asked for again, and earlier ones stay valid.

mod addresses;
mod digests;
mod letter;
mod links;
pub mod smtp;
mod texts;

use std::{collections::VecDeque, time::Duration};

use hubbub_actors::Hub;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
};
use lettre::Message;
use parking_lot::Mutex;
use tokio::{sync::Notify, time::Instant};

use self::{letter::Letter, smtp::Smtp};
use crate::{
    auth::Auth,
    config::NodeConfig,
    failure::Failure,
    limits::{KeyLimit, Limit},
};

pub use self::texts::Language;

/// Mails that wait: about 25 MB.
const QUEUE_MAX: usize = 5_000;
/// The pauses before further attempts, in seconds.
const PAUSES_S: [u64; 4] = [5, 60, 300, 1_500];
/// Mails that anybody can cause to one address: five at once, then one every ten minutes.
const TO_ONE_ADDRESS: Limit = Limit { burst: 5, every_ms: 600_000 };
/// Mails that one member can cause to others: 30 at once, then one every three minutes.
const BY_ONE_USER: Limit = Limit { burst: 30, every_ms: 180_000 };

#[derive(Debug)]
struct Queued {
    message: Message,
    attempts: usize,
    due: Instant,
}

/// A node's mail.
#[derive(Debug)]
pub struct Mailer {
    smtp: Option<Smtp>,
    auth: Auth,
    hub: Hub,
    digest_after: Duration,
    queue: Mutex<VecDeque<Queued>>,
    queued: Notify,
    to_address: KeyLimit<String>,
    by_user: KeyLimit<UserId>,
}

impl Mailer {
    /// Mail as configured. The server is not contacted yet.
    ///
    /// # Errors
    /// The settings are incomplete.
    pub fn new(config: &NodeConfig, auth: Auth, hub: Hub) -> Result<Self, Failure> {
        Ok(Self {
            smtp: Smtp::of(config).map_err(Failure::Usage)?,
            auth,
            hub,
            digest_after: config.mail.digest_after,
            queue: Mutex::default(),
            queued: Notify::new(),
            to_address: KeyLimit::new(TO_ONE_ADDRESS, config.edge.rate_limits),
            by_user: KeyLimit::new(BY_ONE_USER, config.edge.rate_limits),
        })
    }

    /// Whether there is a server to send through.
    #[must_use]
    pub const fn is_on(&self) -> bool {
        self.smtp.is_some()
    }

    /// The server; without one, a refusal that names the way `instead`.
    pub(crate) fn server(&self, instead: &str) -> Result<&Smtp, Refusal> {
        self.smtp
            .as_ref()
            .ok_or_else(|| Refusal::new(ErrorCode::Conflict, format!("this server sends no mail: {instead}")))
    }

    /// Refuses unless `count` more mails fit, and leave half of the queue to those that people wait for.
    pub(crate) fn check_space(&self, count: usize) -> Result<(), Refusal> {
        let busy = || {
            Refusal::new(ErrorCode::RateLimited, "many mails wait to be sent: try again in a moment")
                .after_ms(5_000)
        };
        (self.queue.lock().len() + count <= QUEUE_MAX / 2).then_some(()).ok_or_else(busy)
    }

    fn enqueue(&self, smtp: &Smtp, to: &str, letter: &Letter) -> Result<(), Refusal> {
        let message = smtp
            .message(to, letter)
            .ok_or_else(|| Refusal::field("email", "no mail can be sent to this address: correct it"))?;
        let mut queue = self.queue.lock();
        if queue.len() >= QUEUE_MAX {
            return Err(
                Refusal::new(ErrorCode::Busy, "many mails wait to be sent: try again later").after_ms(60_000)
            );
        }
        // What somebody waits for goes before the backlog.
        let queued = Queued { message, attempts: 0, due: Instant::now() };
        if letter.is_bulk {
            queue.push_back(queued)
        } else {
            queue.push_front(queued)
        }
        self.queued.notify_one();
        Ok(())
    }

    /// Sends a mail that somebody has asked for.
    fn send_asked(&self, smtp: &Smtp, to: &str, letter: &Letter) -> Result<(), Refusal> {
        self.to_address.take(to.to_lowercase(), self.hub.now())?;
        self.enqueue(smtp, to, letter)
    }

    fn next_due(&self) -> Option<Queued> {
        let mut queue = self.queue.lock();
        let at = queue.iter().position(|one| one.due <= Instant::now())?;
        queue.remove(at)
    }

    async fn deliver(&self, smtp: &Smtp) {
        loop {
            let Some(mail) = self.next_due() else {
                // Woken early by a new mail.
                let _ = tokio::time::timeout(Duration::from_secs(1), self.queued.notified()).await;
                continue;
            };
            let Err(failure) = smtp.send(mail.message.clone()).await else { continue };
            let pause = PAUSES_S.get(mail.attempts).filter(|_| !failure.is_final);
            tracing::warn!(
                "a mail {}: {}",
                if pause.is_some() { "is tried again" } else { "is given up" },
                failure.reason
            );
            let again = |seconds: &u64| Queued {
                attempts: mail.attempts + 1,
                due: Instant::now() + Duration::from_secs(*seconds),
                ..mail
            };
            self.queue.lock().extend(pause.map(again));
        }
    }

    /// Sends mails and digests. With a server it never returns, and may be dropped at any time.
    pub async fn run(&self) {
        if let Some(smtp) = &self.smtp {
            tokio::join!(self.deliver(smtp), self.deliver(smtp), self.send_digests(smtp));
        }
    }
}
