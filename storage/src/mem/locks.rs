//! [`LockStore`] in memory.

use async_trait::async_trait;
use hubbub_protocol::time::Timestamp;

use super::MemStore;
use crate::{error::StoreError, locks::LockStore};

#[async_trait]
impl LockStore for MemStore {
    async fn try_lock(&self, name: &str, now: Timestamp, until: Timestamp) -> Result<bool, StoreError> {
        let all = &mut self.write("a lock").await?.metadata.locks;
        let end = all.entry(name.to_owned()).or_insert(now);
        Ok((*end <= now).then(|| *end = until).is_some())
    }

    async fn unlock(&self, name: &str) -> Result<(), StoreError> {
        self.write("a lock").await?.metadata.locks.remove(name);
        Ok(())
    }

    async fn prune_locks(&self, now: Timestamp, limit: usize) -> Result<u64, StoreError> {
        let all = &mut self.write("locks").await?.metadata.locks;
        Ok(all.extract_if(.., |_, end| *end <= now).take(limit).count() as u64)
    }

    async fn rate_limit(&self, name: &str) -> Result<Timestamp, StoreError> {
        Ok(self.read("a rate limit").await?.metadata.rate_limits.get(name).copied().unwrap_or_default())
    }

    async fn set_rate_limit(&self, name: &str, before: Timestamp, after: Timestamp) -> Result<bool, StoreError> {
        let all = &mut self.write("a rate limit").await?.metadata.rate_limits;
        let empty_at = all.entry(name.to_owned()).or_insert(before);
        Ok((*empty_at == before).then(|| *empty_at = after).is_some())
    }

    async fn reset_rate_limit(&self, name: &str) -> Result<(), StoreError> {
        self.write("a rate limit").await?.metadata.rate_limits.remove(name);
        Ok(())
    }

    async fn prune_rate_limits(&self, now: Timestamp, limit: usize) -> Result<u64, StoreError> {
        let all = &mut self.write("rate limits").await?.metadata.rate_limits;
        Ok(all.extract_if(.., |_, empty_at| *empty_at <= now).take(limit).count() as u64)
    }
}
