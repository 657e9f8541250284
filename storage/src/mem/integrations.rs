//! [`IntegrationStore`] in memory.

use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, EntryId, ShardSeq},
    shard::ShardId,
    time::Timestamp,
};

use super::{MemStore, jobs};
use crate::{
    IntegrationStore,
    error::StoreError,
    integrations::{Delivery, Integration},
    jobs::Lease,
};

#[async_trait]
impl IntegrationStore for MemStore {
    async fn integration(&self, id: EntryId) -> Result<Option<Integration>, StoreError> {
        Ok(self.read("webhooks and bots").await?.metadata.integrations.get(&id).cloned())
    }

    async fn integrations(&self, community: CommunityId) -> Result<Vec<Integration>, StoreError> {
        let all = &self.read("webhooks and bots").await?.metadata.integrations;
        Ok(all.values().filter(|one| one.community == community).cloned().collect())
    }

    async fn sending_communities(&self) -> Result<BTreeSet<CommunityId>, StoreError> {
        let all = &self.read("webhooks").await?.metadata.integrations;
        Ok(all.values().filter(|one| one.sending().is_some()).map(|one| one.community).collect())
    }

    async fn webhook_positions(&self) -> Result<BTreeMap<ShardId, ShardSeq>, StoreError> {
        Ok(self.read("positions of webhooks").await?.metadata.webhook_positions.clone())
    }

    async fn add_deliveries(
        &self,
        deliveries: &[Delivery],
        positions: &[(ShardId, ShardSeq)],
    ) -> Result<(), StoreError> {
        let metadata = &mut self.write("deliveries").await?.metadata;
        for new in deliveries {
            let is_same =
                |known: &Delivery| (known.webhook, known.room, known.seq) == (new.webhook, new.room, new.seq);
            if !metadata.deliveries.values().any(is_same) {
                metadata.deliveries.insert(new.id, new.clone());
            }
        }
        for (shard, seq) in positions {
            let position = metadata.webhook_positions.entry(*shard).or_default();
            *position = (*position).max(*seq);
        }
        Ok(())
    }

    async fn lease_deliveries(&self, lease: Lease) -> Result<Vec<Delivery>, StoreError> {
        let all = &mut self.write("deliveries").await?.metadata.deliveries;
        let mut leased = jobs::lease(all.values_mut(), |delivery| &mut delivery.due_at, lease);
        leased.sort_by_key(|delivery| delivery.id);
        Ok(leased)
    }

    async fn update_deliveries(&self, deliveries: &[Delivery]) -> Result<(), StoreError> {
        let all = &mut self.write("deliveries").await?.metadata.deliveries;
        for delivery in deliveries {
            all.entry(delivery.id).and_modify(|known| known.clone_from(delivery));
        }
        Ok(())
    }

    async fn deliveries(
        &self,
        webhook: EntryId,
        before: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<Delivery>, StoreError> {
        let all = &self.read("deliveries").await?.metadata.deliveries;
        let found =
            all.values().rev().filter(|one| one.webhook == webhook && before.is_none_or(|before| one.id < before));
        Ok(found.take(limit).cloned().collect())
    }

    async fn pending_deliveries(&self, webhook: EntryId) -> Result<u64, StoreError> {
        let all = &self.read("deliveries").await?.metadata.deliveries;
        Ok(all.values().filter(|one| one.webhook == webhook && one.due_at.is_some()).count() as u64)
    }

    async fn prune_deliveries(&self, before: Timestamp, limit: usize) -> Result<u64, StoreError> {
        let all = &mut self.write("deliveries").await?.metadata.deliveries;
        Ok(all.extract_if(.., |_, one| one.created_at < before && one.due_at.is_none()).take(limit).count() as u64)
    }
}
