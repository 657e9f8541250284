//! Creates and changes accounts, and checks who may use one.

use std::{sync::atomic::Ordering, time::Duration};

use hubbub_actors::Caller;
use hubbub_base::config::values::Registration;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{DeviceId, UserId},
    rest,
};
use hubbub_storage::{
    Effect, ErrorChain, StoreError,
    metadata::{Invite, User},
    placeholder_owner,
    refusal::store_refusal,
};
use tokio::time::Instant;

use super::{
    Auth,
    codes::read_invite,
    name::{check_display, check_email, check_name, check_not_reserved},
    sessions::Device,
    setup, unauthorized,
};

/// An account to create.
#[derive(Clone, Default)]
pub struct NewAccount {
    pub name: String,
    /// Its password; without one nobody can sign in by password.
    pub password: Option<String>,
    /// The display name; defaults to `name`.
    pub display: Option<String>,
    pub email: Option<String>,
    /// Whether it owns the installation.
    pub owner: bool,
}

impl std::fmt::Debug for NewAccount {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("NewAccount").field("name", &self.name).field("owner", &self.owner).finish_non_exhaustive()
    }
}

pub(super) fn unavailable(error: StoreError) -> Refusal {
    store_refusal(&error)
}

/// Maximum attempts at a change that keeps losing a race with another node.
const TRIES_MAX: u32 = 20;
/// Maximum attempts while the store does not respond.
const STORE_TRIES_MAX: u32 = 4;
/// No retries after this time: a hanging store takes four seconds to fail.
const STORE_RETRY_PERIOD: Duration = Duration::from_secs(5);
/// Pause between two tries.
const STORE_PAUSE: Duration = Duration::from_millis(250);
/// How long a repeated registration counts as a retry after a lost response.
const REPEAT_MS: u64 = 10 * 60 * 1_000;

fn name_taken() -> Refusal {
    let mut refusal = Refusal::new(ErrorCode::Conflict, "the name is taken");
    refusal.field = Some("name".to_owned());
    refusal
}

/// Calls the store and retries while it does not respond, so that a few seconds of database load do not cost users
/// the form they filled in. An unreachable database is reported immediately. Only for idempotent operations.
async fn with_store_retries<T, F>(attempt: impl Fn() -> F) -> Result<T, StoreError>
where
    F: Future<Output = Result<T, StoreError>>,
{
    let begun = Instant::now();
    for _ in 1..STORE_TRIES_MAX {
        match attempt().await {
            Err(error @ (StoreError::Read { .. } | StoreError::Write { .. }))
                if !error.is_unavailable() && begun.elapsed() < STORE_RETRY_PERIOD =>
            {
                tokio::time::sleep(STORE_PAUSE).await;
            }
            answer => return answer,
        }
    }
    attempt().await
}

/// Runs the checks on a new account that do not need the store.
fn check(account: &NewAccount) -> Result<(), Refusal> {
    check_name(&account.name)?;
    account.display.as_deref().map_or(Ok(()), |display| check_not_reserved("display", display))?;
    account.email.as_deref().map_or(Ok(()), check_email)
}

/// Applies a change to one's own account.
fn apply(user: &mut User, change: &rest::UpdateMe) -> Result<(), Refusal> {
    if let Some(display) = &change.display {
        let display = check_display(display)?;
        // A user who already has this display name may keep it.
        if display != user.display {
            check_not_reserved("display", &display)?;
        }
        user.display = display;
    }
    if let Some(email) = &change.email {
        user.email = Some(email.clone()).filter(|email| !email.is_empty());
        user.email.as_deref().map_or(Ok(()), check_email)?;
    }
    if let Some(avatar) = &change.avatar {
        user.avatar = Some(avatar.clone()).filter(|avatar| !avatar.is_empty());
    }
    user.unnamed_on_web = change.unnamed_on_web.unwrap_or(user.unnamed_on_web);
    Ok(())
}

impl Auth {
    /// Reads an account, changes it and writes it back. Serialised on this node, and retried if another node
    /// changed the account in the meantime.
    pub(super) async fn change(
        &self,
        id: UserId,
        mut change: impl FnMut(&mut User) -> Result<(), Refusal>,
    ) -> Result<User, Refusal> {
        let _one_at_a_time = self.parts.account_lock.lock().await;
        for _ in 0..TRIES_MAX {
            let found = self.store().user(id).await.map_err(unavailable)?;
            let before = found.ok_or_else(|| Refusal::not_found("user"))?;
            let mut after = before.clone();
            change(&mut after)?;
            if before.is_erased() && after != before {
                return Err(Refusal::new(ErrorCode::Conflict, "this account was erased, which cannot be undone"));
            }
            if after == before || self.store().replace_user(&before, &after).await.map_err(unavailable)? {
                return Ok(after);
            }
        }
        Err(Refusal::new(ErrorCode::Busy, "others change this account at the same time"))
    }

    async fn check_name_free(&self, account: &NewAccount) -> Result<(), Refusal> {
        check(account)?;
        account.password.as_deref().map_or(Ok(()), |password| self.check_new_password(password))?;
        let found = with_store_retries(|| self.store().user_by_name(&account.name)).await;
        found.map_err(unavailable)?.map_or(Ok(()), |_| Err(name_taken()))
    }

    /// Creates an account on behalf of an operator. The first account, or the first owner, inherits previously
    /// imported communities.
    ///
    /// # Errors
    /// `bad_request` with the field, `conflict` for a name that is taken, `busy`, `unavailable`.
    pub async fn create(&self, account: NewAccount) -> Result<User, Refusal> {
        let inherits = account.owner || self.has_no_accounts().await?;
        self.make(account, inherits).await
    }

    async fn has_no_accounts(&self) -> Result<bool, Refusal> {
        let is_known = &self.parts.has_accounts;
        if !is_known.load(Ordering::Relaxed)
            && with_store_retries(|| self.store().count_users()).await.map_err(unavailable)? > 0
        {
            is_known.store(true, Ordering::Relaxed);
        }
        Ok(!is_known.load(Ordering::Relaxed))
    }

    pub(super) async fn make(&self, account: NewAccount, inherits: bool) -> Result<User, Refusal> {
        self.check_name_free(&account).await?;
        let display = account.display.as_deref().unwrap_or(&account.name);
        let user = User {
            display: check_display(display)?,
            email: account.email,
            owner: account.owner,
            ..User::new(UserId::from_raw(self.next_id()), account.name, self.now())
        };
        let hash = match &account.password {
            Some(password) => Some(self.parts.passwords.hash(password).await?),
            None => None,
        };
        let placeholder =
            if inherits { placeholder_owner::find(self.store()).await.map_err(unavailable)? } else { None };
        let user = User { id: placeholder.unwrap_or(user.id), ..user };
        let made = match placeholder {
            Some(id) => self.replace_placeholder(id, &user, hash.as_deref()).await,
            None => with_store_retries(|| self.write_new(&user, hash.as_deref())).await,
        };
        made.map_err(|error| match error {
            StoreError::Taken { .. } => name_taken(),
            other => unavailable(other),
        })?;
        if user.owner {
            with_store_retries(|| setup::close(self.store())).await.map_err(unavailable)?;
        }
        tracing::info!(user.id = %user.id, owner = user.owner, "created account {}", user.id);
        Ok(user)
    }

    /// Writes a new account. If an earlier write got no response, the account may already exist under the same id.
    async fn write_new(&self, user: &User, hash: Option<&str>) -> Result<(), StoreError> {
        match self.store().create_user(user, hash).await {
            Err(StoreError::Taken { .. }) if self.store().user(user.id).await?.is_some() => Ok(()),
            written => written,
        }
    }

    /// Turns the placeholder owner of imported communities into this user, who then owns them.
    async fn replace_placeholder(&self, id: UserId, user: &User, hash: Option<&str>) -> Result<(), StoreError> {
        self.store().apply(&[Effect::PutUser(Box::new(user.clone()))]).await?;
        if let Some(hash) = hash {
            self.store().set_password_hash(id, hash).await?;
        }
        placeholder_owner::forget(self.store()).await
    }

    /// Registers an account; returns the invite that was used. The first account inherits previously imported
    /// communities only if `is_local`: a remote stranger could otherwise register before the person who imported
    /// them.
    ///
    /// # Errors
    /// `registration_closed`, and those of [`Auth::create`]. The invite is consumed before the account is created,
    /// and restored if no account results.
    pub async fn register(
        &self,
        account: NewAccount,
        (registration, invite): (Registration, Option<&str>),
        is_local: bool,
    ) -> Result<(User, Option<Invite>), Refusal> {
        let closed = |field: Option<&str>| {
            let mut refusal =
                Refusal::new(ErrorCode::RegistrationClosed, "accounts are made by invite or by an operator here");
            refusal.field = field.map(str::to_owned);
            refusal
        };
        let needed = match registration {
            Registration::Open => false,
            Registration::Invite => true,
            Registration::Closed => return Err(closed(None)),
        };
        if needed && invite.is_none() {
            return Err(closed(Some("invite")));
        }
        self.check_name_free(&account).await?;
        let inherits = is_local && self.has_no_accounts().await?;
        let used = match invite {
            Some(code) => {
                let used = self.store().use_invite(&read_invite(code), self.now()).await;
                let unknown = || match needed {
                    true => closed(Some("invite")),
                    false => Refusal::not_found("invite"),
                };
                Some(used.map_err(unavailable)?.ok_or_else(unknown)?)
            }
            None => None,
        };
        let name = account.name.clone();
        let made = self.make(NewAccount { owner: false, ..account }, inherits).await;
        if let (Err(refusal), Some(invite)) = (&made, &used) {
            self.restore_invite_use(invite, refusal, &name).await;
        }
        Ok((made?, used))
    }

    /// Gives an invite its use back when no account was created. A failed write may still have created one, which
    /// shows as its name being taken; if that cannot be checked, the invite stays used.
    async fn restore_invite_use(&self, invite: &Invite, refusal: &Refusal, name: &str) {
        let none_made =
            refusal.code != ErrorCode::Unavailable || matches!(self.store().user_by_name(name).await, Ok(None));
        if none_made && let Err(error) = self.store().give_back_invite(&invite.code).await {
            tracing::warn!(error = %ErrorChain(&error), "could not restore an invite's use count");
        }
    }

    /// The account that `name` and `password` belong to.
    ///
    /// # Errors
    /// `unauthorized`, after the same delay whatever was wrong; `busy`, `unavailable`.
    pub async fn authenticate(&self, name: &str, password: &str) -> Result<User, Refusal> {
        let (user, _) = self.verified_account(name, password).await?;
        self.check_not_one_time(&user).await?;
        Ok(user)
    }

    /// The account of a user who registers again with the same name and password because the first response was
    /// lost. This reveals no more than signing in would.
    ///
    /// # Errors
    /// `unauthorized` when it is not a retry, `busy`, `unavailable`.
    pub async fn recently_registered(&self, name: &str, password: &str) -> Result<User, Refusal> {
        let user = self.authenticate(name, password).await?;
        let is_new = self.now().ms_since(user.created_at) <= REPEAT_MS;
        let is_retry = is_new && !self.has_second_factor(user.id).await?;
        Some(user).filter(|_| is_retry).ok_or_else(unauthorized)
    }

    /// The account that `name` and `password` belong to, and its password hash. Also accepts a one-time password.
    pub(super) async fn verified_account(
        &self,
        name: &str,
        password: &str,
    ) -> Result<(User, Option<String>), Refusal> {
        let user = self.store().user_by_name(name).await.map_err(unavailable)?;
        let (mut hash, mut once) = (None, None);
        if let Some(user) = &user {
            hash = self.store().password_hash(user.id).await.map_err(unavailable)?;
            once = self.as_one_time(user.id, password).await?;
        }
        let fits = self.parts.passwords.verify(once.as_deref().unwrap_or(password), hash.clone()).await?;
        let user = user.filter(|user| fits && !user.disabled).ok_or_else(unauthorized)?;
        Ok((user, hash))
    }

    /// Signs in by name and password, and by `code` if the account has a second factor.
    ///
    /// # Errors
    /// The errors of [`Auth::authenticate`] and [`Auth::begin`].
    pub async fn sign_in(
        &self,
        name: &str,
        password: &str,
        code: Option<&str>,
        device: Device<'_>,
    ) -> Result<rest::SignedIn, Refusal> {
        let (user, hash) = self.verified_account(name, password).await?;
        self.check_not_one_time(&user).await?;
        self.check_second_factor(user.id, code).await?;
        let (session, signed) = self.start(&user, self.new_session(device)).await?;
        // A password change ends only existing sessions, so check again now that ours exists.
        if self.store().password_hash(user.id).await.map_err(unavailable)? != hash {
            self.end(session.id).await?;
            return Err(unauthorized());
        }
        Ok(signed)
    }

    /// Creates the owner of a new installation.
    ///
    /// # Errors
    /// `unauthorized` for a wrong or used token, and those of [`Auth::create`], which leave the token valid.
    pub async fn set_up(&self, token: &str, account: NewAccount) -> Result<User, Refusal> {
        self.check_name_free(&account).await?;
        if !setup::claim(self.store(), token).await.map_err(unavailable)? {
            let message = "the set-up token is wrong or was used";
            return Err(Refusal::new(ErrorCode::Unauthorized, message));
        }
        let made = self.create(NewAccount { owner: true, ..account });
        match made.await {
            Ok(user) => Ok(user),
            Err(refusal) => {
                setup::reopen(self.store(), token).await.map_err(unavailable)?;
                Err(refusal)
            }
        }
    }

    /// Changes the caller's own account. A new password ends their other sessions, including program tokens, unless
    /// the request asks to keep them.
    ///
    /// # Errors
    /// `bad_request` with the field; `forbidden` for a wrong `current_password`.
    pub async fn update(&self, user: UserId, sid: DeviceId, change: rest::UpdateMe) -> Result<User, Refusal> {
        let hash = match &change.password {
            Some(password) => {
                let current = change.current_password.as_deref();
                Some(self.rehash(Caller { user, device: sid }, password, current).await?)
            }
            None => None,
        };
        let user = self.change(user, |user| apply(user, &change)).await?;
        if let Some(hash) = hash {
            self.set_password(user.id, &hash).await?;
            if !change.keep_sessions {
                self.end_all(user.id, Some(sid), true).await?;
            }
        }
        Ok(user)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn hanging_store_is_tried_twice() {
        let (begun, started) = (Instant::now(), std::cell::Cell::new(0));
        let hangs = || async {
            started.set(started.get() + 1);
            tokio::time::sleep(Duration::from_secs(4)).await;
            Err::<(), _>(StoreError::Read { what: "accounts", source: "no answer".into() })
        };
        assert!(with_store_retries(hangs).await.is_err());
        assert_eq!((started.get(), begun.elapsed().as_secs()), (2, 8));
    }
}
