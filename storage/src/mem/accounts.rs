//! [`AccountStore`] in memory.

use std::ops::Bound::{Excluded, Unbounded};

use async_trait::async_trait;
use hubbub_protocol::{
    event::Event,
    ids::{ShardSeq, UserId},
    shard::ShardId,
};

use super::{MemStore, metadata::distinct};
use crate::{
    LogStore as _, StoredEvent,
    accounts::AccountStore,
    error::StoreError,
    metadata::{Profile, User},
};

#[async_trait]
impl AccountStore for MemStore {
    async fn create_user(&self, user: &User, password_hash: Option<&str>) -> Result<(), StoreError> {
        let metadata = &mut self.write("an account").await?.metadata;
        if metadata.names.contains_key(&user.name) {
            return Err(StoreError::Taken { what: "the name" });
        }
        if metadata.users.contains_key(&user.id) {
            return Err(StoreError::Taken { what: "the id" });
        }
        metadata.put_user(user);
        if let Some(hash) = password_hash {
            metadata.password_hashes.insert(user.id, hash.to_owned());
        }
        Ok(())
    }

    async fn password_hash(&self, user: UserId) -> Result<Option<String>, StoreError> {
        let state = self.read("a password hash").await?;
        Ok(state.metadata.password_hashes.get(&user).cloned())
    }

    async fn set_password_hash(&self, user: UserId, hash: &str) -> Result<(), StoreError> {
        let metadata = &mut self.write("a password hash").await?.metadata;
        metadata.password_hashes.insert(user, hash.to_owned());
        Ok(())
    }

    async fn users(&self, ids: &[UserId]) -> Result<Vec<User>, StoreError> {
        let metadata = &self.read("accounts").await?.metadata;
        Ok(distinct(ids).filter_map(|id| metadata.users.get(id)).cloned().collect())
    }

    async fn user_by_name(&self, name: &str) -> Result<Option<User>, StoreError> {
        let metadata = &self.read("an account").await?.metadata;
        let id = metadata.names.get(name);
        Ok(id.and_then(|id| metadata.users.get(id)).cloned())
    }

    async fn users_by_email(&self, email: &str, limit: usize) -> Result<Vec<User>, StoreError> {
        let has_it = |user: &&User| user.email.as_ref().is_some_and(|own| own.eq_ignore_ascii_case(email));
        Ok(self.read("users").await?.metadata.users.values().filter(has_it).take(limit).cloned().collect())
    }

    async fn list_users(&self, after: Option<UserId>, limit: usize) -> Result<Vec<User>, StoreError> {
        let metadata = &self.read("accounts").await?.metadata;
        let users = metadata.users.range((after.map_or(Unbounded, Excluded), Unbounded));
        Ok(users.take(limit).map(|(_, user)| user.clone()).collect())
    }

    async fn count_users(&self) -> Result<u64, StoreError> {
        let metadata = &self.read("accounts").await?.metadata;
        Ok(metadata.users.values().filter(|user| !user.imported && !user.bot).count() as u64)
    }

    async fn owners(&self, after: Option<UserId>, limit: usize) -> Result<Vec<User>, StoreError> {
        let metadata = &self.read("owners").await?.metadata;
        let users = metadata.users.range((after.map_or(Unbounded, Excluded), Unbounded)).map(|(_, user)| user);
        let owners = users.filter(|user| user.owner && !user.disabled && !user.imported);
        Ok(owners.take(limit).cloned().collect())
    }

    async fn replace_user(&self, before: &User, after: &User) -> Result<bool, StoreError> {
        let users = &mut self.write("an account").await?.metadata.users;
        let Some(known) = users.get_mut(&before.id) else { return Ok(false) };
        let as_stored = |user: &User| User {
            name: known.name.clone(),
            created_at: known.created_at,
            profile: known.profile.clone(),
            ..user.clone()
        };
        let unchanged = as_stored(before) == *known;
        if unchanged {
            *known = as_stored(after);
        }
        Ok(unchanged)
    }

    async fn written_by(
        &self,
        shard: ShardId,
        user: UserId,
        after: ShardSeq,
        until: ShardSeq,
        with_references: bool,
    ) -> Result<Vec<StoredEvent>, StoreError> {
        let count = usize::try_from(until.0.saturating_sub(after.0)).unwrap_or(usize::MAX);
        let (mut events, id) = (self.feed(shard, after, count).await?, user.to_string());
        events.retain(|event| {
            event.by == user || with_references && String::from_utf8_lossy(&event.push).contains(&id)
        });
        Ok(events)
    }

    async fn rewrite_events(&self, events: &[Event]) -> Result<(), StoreError> {
        let rooms = &mut self.write("erased events").await?.log.rooms;
        for event in events {
            rooms.get_mut(&event.room).into_iter().for_each(|log| log.rewrite(event));
        }
        Ok(())
    }

    async fn erase_reasons(&self, user: UserId) -> Result<(), StoreError> {
        self.write("erased reasons")
            .await?
            .metadata
            .moderation
            .values_mut()
            .for_each(|one| one.erase_reasons(user));
        Ok(())
    }

    async fn erase_profile(&self, user: UserId) -> Result<(), StoreError> {
        let metadata = &mut self.write("an erased profile").await?.metadata;
        metadata.users.entry(user).and_modify(|account| account.profile = Profile::default());
        metadata
            .members
            .values_mut()
            .filter(|member| member.user == user)
            .for_each(|member| member.nickname = None);
        metadata.moderation.values_mut().for_each(|one| one.erase_profile(user));
        Ok(())
    }
}
