//! [`CredentialStore`] in memory.

use async_trait::async_trait;
use hubbub_protocol::{ids::UserId, time::Timestamp};

use super::{MemStore, metadata::Metadata};
use crate::{
    credentials::{Credential, CredentialChange, CredentialStore, SECOND_FACTOR},
    error::StoreError,
};

impl Metadata {
    /// Whether an account has a second factor.
    pub(super) fn has_second_factor(&self, user: UserId) -> bool {
        self.credentials.contains_key(&(SECOND_FACTOR.to_owned(), user.to_string()))
    }

    fn set_credential(&mut self, kind: &str, name: &str, new: Option<&Credential>) {
        let key = (kind.to_owned(), name.to_owned());
        let old = match new {
            Some(new) => self.credentials.insert(key, new.clone()),
            None => self.credentials.remove(&key),
        };
        if let Some(user) = new.or(old.as_ref()).and_then(|one| one.user).filter(|_| kind == SECOND_FACTOR) {
            let own = self.members.values_mut().filter(|member| member.user == user);
            own.for_each(|member| member.has_second_factor = new.is_some());
        }
    }

    fn put_credential_if(&mut self, new: &Credential, predicate: impl Fn(Option<&Credential>) -> bool) -> bool {
        let is_wanted = predicate(self.credentials.get(&(new.kind.clone(), new.name.clone())));
        if is_wanted {
            self.set_credential(&new.kind, &new.name, Some(new));
        }
        is_wanted
    }
}

#[async_trait]
impl CredentialStore for MemStore {
    async fn credential(&self, kind: &str, name: &str) -> Result<Option<Credential>, StoreError> {
        Ok(self.read("credentials").await?.metadata.credentials.get(&(kind.to_owned(), name.to_owned())).cloned())
    }

    async fn credentials(
        &self,
        kind: &str,
        user: Option<UserId>,
        after: &str,
        limit: usize,
    ) -> Result<Vec<Credential>, StoreError> {
        let all = &self.read("credentials").await?.metadata.credentials;
        let is_wanted =
            |one: &&Credential| one.kind == kind && *one.name > *after && (user.is_none() || one.user == user);
        Ok(all.values().filter(is_wanted).take(limit).cloned().collect())
    }

    async fn change_credentials(&self, changes: &[CredentialChange]) -> Result<(), StoreError> {
        let metadata = &mut self.write("credentials").await?.metadata;
        let is_taken = |one: &Credential| metadata.credentials.contains_key(&(one.kind.clone(), one.name.clone()));
        if changes.iter().any(|change| matches!(change, CredentialChange::Add(one) if is_taken(one))) {
            return Err(StoreError::Taken { what: "the credential's name" });
        }
        for change in changes {
            match change {
                CredentialChange::Add(one) | CredentialChange::Put(one) => {
                    metadata.set_credential(&one.kind, &one.name, Some(one));
                }
                CredentialChange::Delete(kind, name) => metadata.set_credential(kind, name, None),
            }
        }
        Ok(())
    }

    async fn add_credential(&self, credential: &Credential, now: Timestamp) -> Result<bool, StoreError> {
        let metadata = &mut self.write("a credential").await?.metadata;
        Ok(metadata.put_credential_if(credential, |old| old.is_none_or(|old| !old.is_valid(now))))
    }

    async fn replace_credential(&self, credential: &Credential, before: &str) -> Result<bool, StoreError> {
        let metadata = &mut self.write("a credential").await?.metadata;
        Ok(metadata.put_credential_if(credential, |old| old.is_some_and(|old| old.body == before)))
    }

    async fn prune_credentials(&self, now: Timestamp, limit: usize) -> Result<u64, StoreError> {
        let all = &mut self.write("credentials").await?.metadata.credentials;
        Ok(all.extract_if(.., |_, one| !one.is_valid(now)).take(limit).count() as u64)
    }
}
