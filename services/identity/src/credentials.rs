//! Typed access to the store's credentials. Expired ones are never returned.

use std::{sync::Arc, time::Duration};

use hubbub_base::clock::millis;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
    ports::Clock,
};
use hubbub_storage::{
    OrUnavailable as _, Store,
    credentials::{Credential, CredentialChange},
};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::json;

/// The most credentials of one kind that are read at once.
pub const LIST_MAX: usize = 1_000;
/// Attempts at a change that keeps losing a race.
const TRIES_MAX: usize = 20;

/// The body of a kind of credential. Its JSON is a stored format: fields may only be added, with defaults.
pub trait Kind: Serialize + DeserializeOwned + Send + Sync {
    /// The kind's name in the store.
    const KIND: &'static str;
}

/// A credential as it was read.
#[derive(Debug)]
pub struct Stored<T> {
    pub value: T,
    pub row: Credential,
}

/// Every method can fail with `unavailable`.
#[derive(Debug, Clone)]
pub struct Credentials {
    store: Arc<dyn Store>,
    clock: Arc<dyn Clock>,
}

impl Credentials {
    pub(crate) fn new(store: Arc<dyn Store>, clock: Arc<dyn Clock>) -> Self {
        Self { store, clock }
    }

    pub(crate) fn row<T: Kind>(
        &self,
        name: &str,
        user: Option<UserId>,
        value: &T,
        life: Option<Duration>,
    ) -> Credential {
        let expires_at = life.map(|life| self.clock.now().plus_ms(millis(life).cast_signed()));
        Credential {
            kind: T::KIND.to_owned(),
            name: name.to_owned(),
            user,
            body: json!(value).to_string(),
            expires_at,
        }
    }

    /// An unreadable body is an error: taken as missing, it could turn a second factor off.
    fn decode<T: Kind>(&self, rows: impl IntoIterator<Item = Credential>) -> Result<Vec<Stored<T>>, Refusal> {
        let unreadable = |_| Refusal::new(ErrorCode::Internal, format!("a stored `{}` cannot be read", T::KIND));
        let valid = rows.into_iter().filter(|row| row.is_valid(self.clock.now()));
        valid.map(|row| Ok(Stored { value: serde_json::from_str(&row.body).map_err(unreadable)?, row })).collect()
    }

    pub async fn get<T: Kind>(&self, name: &str) -> Result<Option<Stored<T>>, Refusal> {
        Ok(self.decode(self.store.credential(T::KIND, name).await.or_unavailable()?)?.pop())
    }

    pub(crate) async fn of<T: Kind>(&self, user: UserId) -> Result<Vec<Stored<T>>, Refusal> {
        self.decode(self.store.credentials(T::KIND, Some(user), "", LIST_MAX).await.or_unavailable()?)
    }

    pub async fn put<T: Kind>(
        &self,
        name: &str,
        user: Option<UserId>,
        value: &T,
        life: Option<Duration>,
    ) -> Result<(), Refusal> {
        self.change(&[CredentialChange::Put(self.row(name, user, value, life))]).await
    }

    /// Returns whether the name was free.
    pub(crate) async fn add<T: Kind>(
        &self,
        name: &str,
        user: Option<UserId>,
        value: &T,
        life: Option<Duration>,
    ) -> Result<bool, Refusal> {
        self.store.add_credential(&self.row(name, user, value, life), self.clock.now()).await.or_unavailable()
    }

    /// Returns whether `before` was still current.
    pub(crate) async fn replace<T: Kind>(&self, before: &Stored<T>, value: &T) -> Result<bool, Refusal> {
        let after = Credential { body: json!(value).to_string(), ..before.row.clone() };
        self.store.replace_credential(&after, &before.row.body).await.or_unavailable()
    }

    /// Atomically creates or changes a credential, and returns the new body. Without `user` it keeps its account.
    pub(crate) async fn update<T: Kind + Default>(
        &self,
        name: &str,
        user: Option<UserId>,
        life: Option<Duration>,
        mut change: impl FnMut(&mut T) -> Result<(), Refusal> + Send,
    ) -> Result<T, Refusal> {
        for _ in 0..TRIES_MAX {
            let (mut value, before) =
                self.get(name).await?.map_or((T::default(), None), |found| (found.value, Some(found.row)));
            change(&mut value)?;
            let is_written = match before {
                Some(before) => {
                    let after = self.row(name, user.or(before.user), &value, life);
                    self.store.replace_credential(&after, &before.body).await.or_unavailable()?
                }
                None => self.add(name, user, &value, life).await?,
            };
            if is_written {
                return Ok(value);
            }
        }
        Err(Refusal::new(ErrorCode::Busy, "others change this at the same time"))
    }

    pub async fn delete<T: Kind>(&self, name: &str) -> Result<(), Refusal> {
        self.change(&[CredentialChange::Delete(T::KIND, name.to_owned())]).await
    }

    /// Makes all changes, or none. Fails with `conflict` if the name of an added credential is taken.
    pub(crate) async fn change(&self, changes: &[CredentialChange]) -> Result<(), Refusal> {
        self.store.change_credentials(changes).await.or_unavailable()
    }
}
