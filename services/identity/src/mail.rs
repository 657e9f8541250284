//! Mail to members, by SMTP.
//!
//! `addresses` confirms addresses, `links` sends reset, invite and claim links, and `digests` sends missed messages
//! that `mailed` has not recorded. `letter` has the layout and `texts` the wording. `smtp` talks to the server,
//! `failure` classifies its errors, and `pace` keeps bulk mail within its quota.
//!
//! # Invariant
//!
//! A job only identifies a mail, which is rendered when it is sent. Its link is therefore always fresh, it quotes
//! no deleted message, and it is dropped if it is no longer needed.

mod addresses;
mod digests;
mod failure;
mod letter;
mod links;
mod mailed;
mod pace;
mod payloads;
pub mod smtp;
mod texts;

use std::{sync::Arc, time::Duration};

use hubbub_actors::Hub;
use hubbub_base::{
    config::MailConfig,
    failure::Failure,
    limits::{KeyLimit, Limit},
};
use hubbub_communities::{Communities, Notifications};
use hubbub_jobs::{JobError, Payload, Periodic, Runner};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
};
use hubbub_storage::{OrUnavailable as _, jobs::Job};

use self::{letter::Letter, payloads::Requested, smtp::Smtp};
pub use self::{payloads::LinkRequest, texts::Language};
use crate::auth::Auth;

/// Maximum queued mails of one kind.
const WAITING_MAX: u64 = 5_000;
/// Rate limit per recipient: a burst of five, then one every ten minutes.
const RATE_PER_ADDRESS: Limit = Limit { burst: 5, every_ms: 600_000 };
/// Rate limit per sending member: a burst of 30, then one every three minutes.
const RATE_PER_SENDER: Limit = Limit { burst: 30, every_ms: 180_000 };

/// A node's mail.
#[derive(Debug)]
pub struct Mailer {
    smtp: Option<Smtp>,
    auth: Auth,
    hub: Hub,
    communities: Communities,
    notifications: Notifications,
    digest_after: Duration,
    to_address: KeyLimit<String>,
    by_user: KeyLimit<UserId>,
}

impl Mailer {
    /// Mail as configured. The server is not contacted yet.
    ///
    /// # Errors
    /// The settings are incomplete.
    pub fn new(
        config: &MailConfig,
        auth: Auth,
        hub: Hub,
        communities: Communities,
        notifications: Notifications,
    ) -> Result<Arc<Self>, Failure> {
        Ok(Arc::new(Self {
            smtp: Smtp::of(config).map_err(Failure::Usage)?,
            auth,
            hub,
            communities,
            notifications,
            digest_after: config.settings.digest_after,
            to_address: KeyLimit::new(RATE_PER_ADDRESS, config.rate_limits),
            by_user: KeyLimit::new(RATE_PER_SENDER, config.rate_limits),
        }))
    }

    /// Registers the sending of mail, if there is a server.
    pub fn register_jobs(self: &Arc<Self>, runner: &mut Runner) {
        if !self.is_on() {
            return;
        }
        runner.queue(self, Self::send_requested);
        runner.queue(self, Self::handle_link_request);
        runner.queue(self, Self::send_claim_link);
        runner.queue(self, Self::send_digest);
        let every = (self.digest_after / 4).clamp(Duration::from_millis(500), Duration::from_mins(15));
        runner.periodic(Periodic::new("find_digests", every), self, Self::find_digests);
    }

    /// Whether there is a server to send through.
    #[must_use]
    pub const fn is_on(&self) -> bool {
        self.smtp.is_some()
    }

    /// The SMTP server, or a refusal that suggests the alternative `instead`.
    pub fn server(&self, instead: &str) -> Result<&Smtp, Refusal> {
        self.smtp
            .as_ref()
            .ok_or_else(|| Refusal::new(ErrorCode::Conflict, format!("this server sends no mail: {instead}")))
    }

    /// The server, for a job.
    fn smtp(&self) -> Result<&Smtp, Refusal> {
        self.server("set `mail.url`")
    }

    /// Whether `count` more jobs of a kind may wait.
    async fn has_space<P: Payload>(&self, count: usize) -> Result<bool, Refusal> {
        Ok(self.hub.store().job_count(P::QUEUE.name).await.or_unavailable()? + count as u64 <= WAITING_MAX)
    }

    /// Stores a job, which the erasure of `user` deletes.
    async fn enqueue<P: Payload>(&self, user: Option<UserId>, payload: &P) -> Result<(), Refusal> {
        if !self.has_space::<P>(1).await? {
            return Err(
                Refusal::new(ErrorCode::Busy, "many mails wait to be sent: try again later").after_ms(60_000)
            );
        }
        let jobs = self.hub.jobs();
        jobs.enqueue(vec![Job { user, ..jobs.job(payload) }]).await.or_unavailable()
    }

    /// Enqueues a requested mail on behalf of `user`.
    async fn request(&self, user: UserId, to: &str, mail: &Requested) -> Result<(), Refusal> {
        if !smtp::is_address(to) {
            return Err(Refusal::field("email", "no mail can be sent to this address: correct it"));
        }
        self.to_address.take(to.to_lowercase(), self.hub.now())?;
        self.enqueue(Some(user), mail).await
    }

    async fn send_requested(self: Arc<Self>, mail: Requested) -> Result<(), JobError> {
        let written = match mail {
            Requested::Confirmation { user, address_hash, language } => {
                self.write_confirmation(user, address_hash, language).await
            }
            Requested::Reset { user, state, language } => self.write_reset(user, state, language).await,
            Requested::Invite { by, code, to, language } => self.write_invite(by, &code, to, language).await,
            Requested::Claim { person, language } => self.write_claim(person, None, language).await,
        };
        self.send(written).await
    }

    /// Sends a mail. A permanent refusal means that the mail is no longer needed.
    async fn send(&self, written: Result<(String, Letter), Refusal>) -> Result<(), JobError> {
        match hubbub_actors::answer::unless_refused(written)? {
            Some((to, letter)) => Ok(self.smtp()?.send(&to, &letter).await?),
            None => Ok(()),
        }
    }
}
