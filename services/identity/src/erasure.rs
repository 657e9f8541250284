//! Erases accounts. A job finishes an erasure that its request could not.

use hubbub_actors::Hub;
use hubbub_jobs::{JobError, Payload, Queue, Runner};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
    rest,
};
use hubbub_storage::metadata::User;
use serde::{Deserialize, Serialize};
use tokio::sync::OwnedSemaphorePermit;

use crate::auth::Auth;

#[derive(Clone, Copy, Serialize, Deserialize)]
struct EraseAccount {
    user: UserId,
    messages: bool,
}

impl Payload for EraseAccount {
    const QUEUE: Queue = Queue::new("erase_account", 1);
}

/// See the module.
#[derive(Debug, Clone)]
pub struct Erasure {
    auth: Auth,
    hub: Hub,
}

impl Erasure {
    /// Erases the accounts of `auth`.
    #[must_use]
    pub const fn new(auth: Auth, hub: Hub) -> Self {
        Self { auth, hub }
    }

    /// Registers the finishing of erasures.
    pub fn register_jobs(&self, runner: &mut Runner) {
        runner.queue(self, |erasure, job: EraseAccount| async move {
            erasure.carry_out(job).await?;
            // Otherwise the request does this.
            let log = erasure.auth.log();
            log.record(log.event("account.erased", None, &job.user.to_string())).await;
            Ok(())
        });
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
        self.hub.personal_data().check_owns_none(user.id).await?;
        let (this, jobs, job) = (self.clone(), self.hub.jobs(), EraseAccount { user: user.id, messages });
        let work = async move {
            let _turn = turn;
            this.carry_out(job).await
        };
        Ok(jobs.run_now::<EraseAccount, _>(jobs.leased_job(&job), work).await?)
    }

    async fn carry_out(&self, EraseAccount { user, messages }: EraseAccount) -> Result<rest::Erased, JobError> {
        let personal_data = self.hub.personal_data();
        let erased = Box::pin(personal_data.erase_activity(user, messages)).await?;
        personal_data.erase_account(self.auth.disable(user, None).await?).await?;
        tracing::info!(user.id = %user, "erased account {user}");
        Ok(erased)
    }
}
