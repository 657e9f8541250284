//! [`ModerationStore`] in memory.

use async_trait::async_trait;
use hubbub_protocol::{
    audit::AuditEntry,
    event::EventKind,
    ids::{CommunityId, EntryId, RoomId, Seq, UserId},
    time::Timestamp,
};

use super::{MemStore, metadata::distinct};
use crate::{
    error::StoreError,
    metadata::{Policy, Report, Sanction, SanctionKind},
    moderation::{AuditFilter, ModerationStore},
};

fn matches(entry: &AuditEntry, filter: &AuditFilter) -> bool {
    (filter.by.is_none() || filter.by == entry.by)
        && filter.action.as_ref().is_none_or(|action| *action == entry.action)
        && (filter.target.is_none() || filter.target == entry.target)
}

#[async_trait]
impl ModerationStore for MemStore {
    async fn policies(&self, communities: &[CommunityId]) -> Result<Vec<(CommunityId, Policy)>, StoreError> {
        let all = &self.read("roles").await?.metadata.moderation;
        Ok(distinct(communities).filter_map(|id| Some((*id, all.get(id)?.policy()?))).collect())
    }

    async fn sanctions_of_all(&self, pairs: &[(CommunityId, UserId)]) -> Result<Vec<Sanction>, StoreError> {
        let all = &self.read("sanctions").await?.metadata.moderation;
        let of = |&(community, user): &(CommunityId, UserId)| {
            let sanctions = all.get(&community).into_iter().flat_map(|metadata| metadata.sanctions.values());
            sanctions.filter(move |sanction| sanction.user == user)
        };
        Ok(pairs.iter().flat_map(of).cloned().collect())
    }

    async fn sanctions(
        &self,
        community: CommunityId,
        kind: SanctionKind,
        now: Timestamp,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<Sanction>, StoreError> {
        let all = &self.read("sanctions").await?.metadata.moderation;
        let sanctions = all.get(&community).into_iter().flat_map(|metadata| metadata.sanctions.values());
        let matching = sanctions.filter(|one| one.kind == kind && one.is_active(now) && Some(one.user) > after);
        Ok(matching.take(limit).cloned().collect())
    }

    async fn audit_entries(
        &self,
        community: CommunityId,
        filter: &AuditFilter,
        before: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<AuditEntry>, StoreError> {
        let all = &self.read("the audit log").await?.metadata.moderation;
        let entries = all.get(&community).into_iter().flat_map(|metadata| metadata.audit_log.values().rev());
        let matching =
            entries.filter(|entry| before.is_none_or(|before| entry.id < before) && matches(entry, filter));
        Ok(matching.take(limit).cloned().collect())
    }

    async fn reports(
        &self,
        community: CommunityId,
        except: Option<UserId>,
        after: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<Report>, StoreError> {
        let all = &self.read("reports").await?.metadata.moderation;
        let reports = all.get(&community).into_iter().flat_map(|metadata| metadata.reports.values());
        let matching = reports.filter(|report| Some(report.id) > after && Some(report.user) != except);
        Ok(matching.take(limit).cloned().collect())
    }

    async fn audit_entries_about(
        &self,
        community: CommunityId,
        user: UserId,
        actions: &[String],
        before: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<AuditEntry>, StoreError> {
        let filter = AuditFilter { target: Some(user.to_string()), ..AuditFilter::default() };
        let all = self.audit_entries(community, &filter, before, usize::MAX).await?;
        Ok(all.into_iter().filter(|entry| actions.contains(&entry.action)).take(limit).collect())
    }

    async fn reports_about(
        &self,
        community: CommunityId,
        user: UserId,
        limit: usize,
    ) -> Result<Vec<Report>, StoreError> {
        let all = self.reports(community, None, None, usize::MAX).await?;
        Ok(all.into_iter().filter(|report| report.user == user).take(limit).collect())
    }

    async fn report(&self, community: CommunityId, id: EntryId) -> Result<Option<Report>, StoreError> {
        let all = &self.read("a report").await?.metadata.moderation;
        Ok(all.get(&community).and_then(|metadata| metadata.reports.get(&id)).cloned())
    }

    async fn report_count(&self, community: CommunityId, reporter: Option<UserId>) -> Result<u64, StoreError> {
        let all = &self.read("reports").await?.metadata.moderation;
        let reports = all.get(&community).into_iter().flat_map(|metadata| metadata.reports.values());
        Ok(reports.filter(|report| report.reporter == reporter).count() as u64)
    }

    async fn rooms_written_in(
        &self,
        community: CommunityId,
        user: UserId,
        since: Timestamp,
    ) -> Result<Vec<RoomId>, StoreError> {
        let state = self.read("rooms").await?;
        let has_written = |room: &RoomId| {
            let events = state.log.rooms.get(room).map_or_else(Vec::new, |log| log.after(Seq(0), usize::MAX));
            events
                .iter()
                .any(|event| event.by == user && event.kind == EventKind::MessageCreated && event.ts >= since)
        };
        let here = state.metadata.rooms.values().filter(|room| room.community == Some(community));
        Ok(here.map(|room| room.id).filter(has_written).collect())
    }

    async fn messages_by(
        &self,
        room: RoomId,
        user: UserId,
        after: Seq,
        until: Seq,
    ) -> Result<Vec<(Seq, Timestamp)>, StoreError> {
        let state = self.read("messages").await?;
        let count = usize::try_from(until.0.saturating_sub(after.0)).unwrap_or(usize::MAX);
        let events = state.log.rooms.get(&room).map_or_else(Vec::new, |log| log.after(after, count));
        let theirs = events.iter().filter(|event| event.by == user && event.kind == EventKind::MessageCreated);
        Ok(theirs.map(|event| (event.seq, event.ts)).collect())
    }
}
