//! [`MailStore`] in memory.

use async_trait::async_trait;
use hubbub_protocol::{ids::UserId, time::Timestamp};

use super::MemStore;
use crate::{
    error::StoreError,
    jobs::Job,
    mail::{MailAddress, MailStore},
};

const WHAT: &str = "mail addresses";

#[async_trait]
impl MailStore for MemStore {
    async fn mail_address(&self, user: UserId) -> Result<Option<MailAddress>, StoreError> {
        Ok(self.read(WHAT).await?.metadata.mail_addresses.get(&user).cloned())
    }

    async fn put_mail_address(&self, address: &MailAddress) -> Result<(), StoreError> {
        self.write(WHAT).await?.metadata.mail_addresses.insert(address.user, address.clone());
        Ok(())
    }

    async fn set_mail_settings(
        &self,
        user: UserId,
        digests: Option<bool>,
        language: Option<String>,
    ) -> Result<(), StoreError> {
        if let Some(stored) = self.write(WHAT).await?.metadata.mail_addresses.get_mut(&user) {
            stored.digests = digests.unwrap_or(stored.digests);
            stored.language = language.unwrap_or_else(|| stored.language.clone());
        }
        Ok(())
    }

    async fn due_digests(&self, before: Timestamp, limit: usize) -> Result<Vec<MailAddress>, StoreError> {
        let all = &self.read(WHAT).await?.metadata.mail_addresses;
        let mut due: Vec<_> =
            all.values().filter(|one| one.digests && one.digested_at <= before).cloned().collect();
        due.sort_by_key(|one| one.digested_at);
        due.truncate(limit);
        Ok(due)
    }

    async fn set_digested(&self, user: UserId, at: Timestamp, job: Option<&Job>) -> Result<(), StoreError> {
        let metadata = &mut self.write(WHAT).await?.metadata;
        metadata.mail_addresses.entry(user).and_modify(|stored| stored.digested_at = at);
        job.into_iter().for_each(|job| metadata.add_job(job));
        Ok(())
    }
}
