//! Erases accounts. A job finishes an erasure that its request could not.

use std::sync::Arc;

use hubbub_actors::Hub;
use hubbub_communities::{PersonalData, SignOutBot};
use hubbub_identity::auth::Auth;
use hubbub_jobs::{JobError, Payload, Queue, Runner};
use hubbub_media::files::Files;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{EntryId, UserId},
    rest,
};
use hubbub_storage::{OrUnavailable as _, metadata::User};
use serde::{Deserialize, Serialize};
use tokio::sync::OwnedSemaphorePermit;

/// The data that every erasure retains, and that one without `messages` also retains. See `docs/exporting.md`.
const REMAINS: [&str; 5] = [
    "what others have written or quoted about the person, in messages and audit logs",
    "what the person set up for a community: rooms, roles, rules, emoji and pictures, and webhooks and bots, now paused",
    "votes and pins, without a name",
    "the security log, with the account's id and IP addresses, until `auth.log_kept` has passed",
    "earlier backups and exports, and copies of the store from before an upgrade",
];
const WORDS_REMAIN: &str =
    "the person's messages with their files, reactions, titles, reasons and notes, without a name";

#[derive(Clone, Copy, Serialize, Deserialize)]
struct EraseAccount {
    user: UserId,
    messages: bool,
}

impl Payload for EraseAccount {
    const QUEUE: Queue = Queue::new("erase_account", 1);
}

#[derive(Debug, Clone)]
pub struct Erasure {
    auth: Auth,
    hub: Hub,
    personal_data: PersonalData,
    files: Arc<Files>,
}

impl Erasure {
    /// Erases the accounts of `auth`.
    #[must_use]
    pub const fn new(auth: Auth, hub: Hub, personal_data: PersonalData, files: Arc<Files>) -> Self {
        Self { auth, hub, personal_data, files }
    }

    /// Registers the job that finishes interrupted erasures.
    pub fn register_jobs(&self, runner: &mut Runner) {
        runner.queue(self, |erasure, job: EraseAccount| async move {
            erasure.carry_out(job).await?;
            // Otherwise the request does this.
            let log = erasure.auth.log();
            log.record(log.event("account.erased", None, &job.user.to_string())).await;
            Ok(())
        });
        runner.queue(self, |erasure, job: SignOutBot| async move { Ok(erasure.sign_out_bot(job.bot).await?) });
    }

    /// Ends the token of a bot whose creator was banned or erased, unless somebody has taken it over.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn sign_out_bot(&self, bot: EntryId) -> Result<(), Refusal> {
        match self.hub.store().integration(bot).await.or_unavailable()? {
            Some(bot) if bot.orphaned => self.auth.end_all(bot.user(), None, true).await,
            _ => Ok(()),
        }
    }

    /// Erases an account, and its `messages` if asked to. `turn` is held until the attempt ends.
    ///
    /// # Errors
    /// `conflict` for an account that must stay; after `unavailable`, the erasure may go on in the background.
    pub async fn erase(
        &self,
        user: &User,
        messages: bool,
        turn: OwnedSemaphorePermit,
    ) -> Result<rest::Erased, Refusal> {
        if user.imported || user.bot {
            let message =
                "this is an imported person or a bot: remove it in its community, or with `hubbub people remove`";
            return Err(Refusal::new(ErrorCode::Conflict, message));
        }
        self.auth.ensure_other_owner(user.id, None).await?;
        self.personal_data.check_owns_none(user.id).await?;
        let (this, jobs, job) = (self.clone(), self.hub.jobs(), EraseAccount { user: user.id, messages });
        let work = async move {
            let _turn = turn;
            this.carry_out(job).await
        };
        Ok(jobs.run_now::<EraseAccount, _>(jobs.leased_job(&job), work).await?)
    }

    async fn carry_out(&self, EraseAccount { user, messages }: EraseAccount) -> Result<rest::Erased, JobError> {
        let personal_data = &self.personal_data;
        personal_data.check_owns_none(user).await?;
        // Sign out first, or concurrent writes by the account would survive.
        let account = self.auth.disable(user, None).await?;
        let (deleted, bots) = Box::pin(personal_data.erase_account(account, messages)).await?;
        for bot in bots {
            self.sign_out_bot(bot).await?;
        }
        let claimed = self.hub.store().claims_of(user).await?;
        for owner in claimed.iter().map(|claim| claim.person.user).chain([user]) {
            self.files.remove_unused_of(owner).await?;
        }
        tracing::info!(user.id = %user, "erased account {user}");
        let remains = (!messages).then_some(WORDS_REMAIN).into_iter().chain(REMAINS);
        Ok(rest::Erased { messages: deleted, remains: remains.map(str::to_owned).collect() })
    }
}
