//! Admits a new user: creates the account and joins the invite's community.
//!
//! It is independent of any route, so that every sign-up method can share it.

use hubbub_actors::{Caller, answer::unavailable};
use hubbub_base::config::values::Registration;
use hubbub_communities::{ImportedPeople, Members};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::DeviceId,
    rest::RegisterByClaim,
};
use hubbub_storage::metadata::User;

use super::{
    Auth,
    accounts::NewAccount,
    name::{check_display, check_not_reserved},
};

impl Auth {
    /// Creates `account` and makes it a member of the community that `invite` leads to. `is_local` says whether the request
    /// comes from the node's own machine. No session is started.
    ///
    /// # Errors
    /// The errors of [`Auth::register`], and of joining.
    pub async fn admit(
        &self,
        members: Members,
        account: NewAccount,
        (registration, invite): (Registration, Option<String>),
        is_local: bool,
    ) -> Result<User, Refusal> {
        let auth = self.clone();
        // In a task of its own: a client that disconnects must not leave an account without its community, or a used invite
        // without an account.
        let admission = tokio::spawn(async move {
            let (user, invite) = auth.register(account, (registration, invite.as_deref()), is_local).await?;
            if let Some(invite) = invite {
                members.admit_by(Caller { user: user.id, device: DeviceId::from_raw(0) }, &invite).await?;
            }
            Ok(user)
        });
        admission.await.unwrap_or_else(|_| Err(unavailable()))
    }

    /// Creates an account for the holder of a claim link, and claims the link's person for it.
    ///
    /// # Errors
    /// `registration_closed`, and those of the link and of creating an account.
    pub async fn admit_by_claim(&self, people: &ImportedPeople, request: RegisterByClaim) -> Result<User, Refusal> {
        let RegisterByClaim { token, name, password } = request;
        let offer = people.claim_offer(&token).await?;
        if self.config().registration == Registration::Closed {
            let message = "only an operator makes accounts here: ask for one, sign in, and open this link again";
            return Err(Refusal::new(ErrorCode::RegistrationClosed, message));
        }
        let display = check_display(&offer.person.display)
            .ok()
            .filter(|display| check_not_reserved("display", display).is_ok());
        let user = self
            .make(NewAccount { name, password: Some(password), display, email: None, owner: false }, false)
            .await?;
        people.claim_by_link(Caller::without_device(user.id), &token).await?;
        Ok(user)
    }
}
