//! [`SecurityLogStore`] in memory.

use async_trait::async_trait;

use super::MemStore;
use crate::{
    error::StoreError,
    security_log::{SecurityEntry, SecurityLogStore},
};

#[async_trait]
impl SecurityLogStore for MemStore {
    async fn security_entries(&self, after: u64, limit: usize) -> Result<Vec<SecurityEntry>, StoreError> {
        let log = &self.read("the security log").await?.metadata.security_log;
        Ok(log.values().filter(|entry| entry.seq > after).take(limit).cloned().collect())
    }

    async fn last_security_entry(&self) -> Result<Option<SecurityEntry>, StoreError> {
        Ok(self.read("the security log").await?.metadata.security_log.values().next_back().cloned())
    }

    async fn add_security_entries(&self, entries: &[SecurityEntry], delete_through: u64) -> Result<(), StoreError> {
        let log = &mut self.write("the security log").await?.metadata.security_log;
        if entries.iter().any(|entry| log.contains_key(&entry.seq)) {
            return Err(StoreError::Taken { what: "the entry's number" });
        }
        log.extend(entries.iter().map(|entry| (entry.seq, entry.clone())));
        log.retain(|seq, _| *seq > delete_through);
        Ok(())
    }
}
