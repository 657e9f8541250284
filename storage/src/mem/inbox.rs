//! [`InboxStore`] in memory.

use std::{cmp::Reverse, collections::BTreeMap};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, Seq, ShardSeq, UserId},
    shard::ShardId,
    time::Timestamp,
};

use super::{MemStore, jobs, threads};
use crate::{
    InboxStore,
    error::StoreError,
    inbox::{Decisions, Deferred, InboxPlace, Notification},
    jobs::Lease,
};

fn raise<K: Ord + Copy, V: Ord + Copy>(stored: &mut BTreeMap<K, V>, values: &BTreeMap<K, V>) {
    for (key, value) in values {
        stored.entry(*key).and_modify(|stored| *stored = (*stored).max(*value)).or_insert(*value);
    }
}

#[async_trait]
impl InboxStore for MemStore {
    async fn notification_positions(&self) -> Result<BTreeMap<ShardId, ShardSeq>, StoreError> {
        Ok(self.read("positions").await?.metadata.notification_positions.clone())
    }

    async fn deferred_events(&self) -> Result<Vec<Deferred>, StoreError> {
        Ok(self.read("deferred events").await?.metadata.deferred_events.iter().copied().collect())
    }

    async fn record_decisions(&self, decisions: &Decisions) -> Result<(), StoreError> {
        let mut state = self.write("notifications").await?;
        state.apply(&decisions.effects)?;
        let metadata = &mut state.metadata;
        for one in &decisions.withdrawn {
            metadata.notifications.remove(&one.key());
        }
        for one in &decisions.added {
            metadata.notifications.entry(one.key()).or_insert(*one);
        }
        decisions.follows.iter().for_each(|follow| threads::put(metadata, *follow));
        metadata.deferred_events.extend(&decisions.deferred);
        metadata.deferred_events.retain(|one| Some(*one) != decisions.finished);
        raise(&mut metadata.activity, &decisions.activity);
        raise(&mut metadata.notification_positions, &decisions.positions);
        Ok(())
    }

    async fn notifications_about(
        &self,
        room: RoomId,
        first: Seq,
        last: Seq,
        limit: usize,
    ) -> Result<Vec<Notification>, StoreError> {
        let all = &self.read("notifications").await?.metadata.notifications;
        Ok(all
            .values()
            .filter(|one| one.room == room && (first..=last).contains(&one.seq))
            .take(limit)
            .copied()
            .collect())
    }

    async fn inbox(
        &self,
        recipients: &[UserId],
        before: Option<InboxPlace>,
        limit: usize,
    ) -> Result<Vec<Notification>, StoreError> {
        let all = &self.read("notifications").await?.metadata.notifications;
        let theirs = all.values().filter(|one| recipients.contains(&one.recipient) && one.cause.is_in_inbox());
        let mut found: Vec<Notification> =
            theirs.filter(|one| before.is_none_or(|before| one.place() < before)).copied().collect();
        found.sort_by_key(|one| (Reverse(one.place()), one.cause));
        found.truncate(limit);
        Ok(found)
    }

    async fn next_push_at(&self, after: Timestamp) -> Result<Option<Timestamp>, StoreError> {
        let all = &self.read("notifications").await?.metadata.notifications;
        Ok(all.values().filter_map(|one| one.push_at).filter(|at| *at > after).min())
    }

    async fn lease_pushes(&self, lease: Lease) -> Result<Vec<Notification>, StoreError> {
        let all = &mut self.write("notifications").await?.metadata.notifications;
        Ok(jobs::lease(all.values_mut(), |one| &mut one.push_at, lease))
    }

    async fn set_push_at(&self, notifications: &[Notification], at: Option<Timestamp>) -> Result<(), StoreError> {
        let all = &mut self.write("notifications").await?.metadata.notifications;
        for one in notifications {
            if at.is_some() || one.cause.is_in_inbox() {
                all.entry(one.key()).and_modify(|stored| stored.push_at = at);
            } else {
                all.remove(&one.key());
            }
        }
        Ok(())
    }

    async fn prune_notifications(&self, before: Timestamp, limit: usize) -> Result<u64, StoreError> {
        let all = &mut self.write("notifications").await?.metadata.notifications;
        Ok(all.extract_if(.., |_, one| one.ts < before).take(limit).count() as u64)
    }
}
