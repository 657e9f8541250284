//! Operator actions on accounts: disabling, enabling, and ownership of the installation.
//!
//! # Invariants
//!
//! * An installation keeps an owner who can sign in. Two nodes may each remove one of the last two at the same time;
//!   then both find that none is left, and each restores its own.

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
};
use hubbub_storage::metadata::User;

use super::{Auth, accounts::unavailable};

/// The request field that names the successor.
const SUCCESSOR: &str = "successor";

/// `conflict`: a successor has to be named.
pub(crate) fn needs_successor(message: String) -> Refusal {
    Refusal { field: Some(SUCCESSOR.to_owned()), ..Refusal::new(ErrorCode::Conflict, message) }
}

impl Auth {
    /// Disables an account and ends its sessions. If it is the only owner of the installation, `next` becomes one first.
    ///
    /// # Errors
    /// `not_found`; `conflict` when nobody else owns the installation and nobody is named; `unavailable`.
    pub async fn disable(&self, id: UserId, next: Option<UserId>) -> Result<User, Refusal> {
        self.ensure_other_owner(id, next).await?;
        let user = self.take_from_owner(id, |user| user.disabled = true, |user| user.disabled = false).await?;
        self.end_all(id, None, true).await?;
        tracing::info!(user.id = %id, "disabled account {id}");
        Ok(user)
    }

    /// Re-enables a disabled account.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn enable(&self, id: UserId) -> Result<User, Refusal> {
        let enable = |user: &mut User| {
            user.disabled = false;
            Ok(())
        };
        let user = self.change(id, enable).await?;
        tracing::info!(user.id = %id, "enabled account {id}");
        Ok(user)
    }

    /// Makes an account an owner of the installation.
    ///
    /// # Errors
    /// `not_found`; `conflict` for an account that nobody signs in to; `unavailable`.
    pub async fn promote(&self, id: UserId) -> Result<User, Refusal> {
        let promote = |user: &mut User| {
            can_sign_in(user)?;
            if user.bot {
                return Err(Refusal::new(ErrorCode::Conflict, "a bot or a webhook cannot own the installation"));
            }
            user.owner = true;
            Ok(())
        };
        let user = self.change(id, promote).await?;
        tracing::info!(user.id = %id, "made account {id} an owner of the installation");
        Ok(user)
    }

    /// Revokes ownership of the installation. If this is the only owner, `next` becomes one first.
    ///
    /// # Errors
    /// As [`Auth::disable`].
    pub async fn demote(&self, id: UserId, next: Option<UserId>) -> Result<User, Refusal> {
        self.ensure_other_owner(id, next).await?;
        let user = self.take_from_owner(id, |user| user.owner = false, |user| user.owner = true).await?;
        tracing::info!(user.id = %id, "account {id} is no longer an owner of the installation");
        Ok(user)
    }

    /// Whether nobody but `id` owns the installation.
    async fn is_only_owner(&self, id: UserId) -> Result<bool, Refusal> {
        let owners = self.store().owners(None, 2).await.map_err(unavailable)?;
        Ok(matches!(owners.as_slice(), [only] if only.id == id))
    }

    /// Ensures that somebody else owns the installation.
    pub async fn ensure_other_owner(&self, id: UserId, next: Option<UserId>) -> Result<(), Refusal> {
        if next == Some(id) {
            return Err(Refusal::field(SUCCESSOR, "the successor has to be somebody else"));
        }
        match next {
            _ if !self.is_only_owner(id).await? => Ok(()),
            Some(next) => self.promote(next).await.map(drop),
            None => Err(no_owner_left()),
        }
    }

    /// Applies a change that ends an account's ownership, unless it is the last owner.
    async fn take_from_owner(
        &self,
        id: UserId,
        take: impl Fn(&mut User) + Send + Sync,
        give_back: impl Fn(&mut User) + Send + Sync,
    ) -> Result<User, Refusal> {
        let mut was_owner = false;
        let user = self
            .change(id, |user| {
                was_owner = user.owner && !user.disabled;
                take(user);
                Ok(())
            })
            .await?;
        if was_owner && self.store().owners(None, 1).await.map_err(unavailable)?.is_empty() {
            self.change(id, |user| {
                give_back(user);
                Ok(())
            })
            .await?;
            return Err(no_owner_left());
        }
        Ok(user)
    }
}

fn no_owner_left() -> Refusal {
    needs_successor("this is the only owner of the installation: name the next one (`successor`)".to_owned())
}

/// Rejects accounts that cannot sign in.
pub(super) fn can_sign_in(user: &User) -> Result<(), Refusal> {
    let why = match (user.imported, user.disabled) {
        (true, _) => "stands for an author of an archive, and nobody signs in to it",
        (_, true) => "is disabled: enable it first",
        _ => return Ok(()),
    };
    Err(Refusal::new(ErrorCode::Conflict, format!("the account {} {why}", user.name)))
}
