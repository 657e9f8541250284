//! [`ModerationStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{
    audit::AuditEntry,
    ids::{CommunityId, EntryId, RoomId, Seq, UserId},
    time::Timestamp,
};

use super::{
    Database, ListOf,
    columns::Columns,
    limit_of, rows,
    select::{after_of, among, count, from, selecting},
    statement::Statement,
};
use crate::{
    error::StoreError,
    metadata::{Policy, Report, Sanction, SanctionKind},
    moderation::{AuditFilter, ModerationStore},
};

const POLICY: &str = "community_id, body, (SELECT string_agg(CAST(role_id AS text), ',') \
     FROM self_assignable_role chosen WHERE chosen.community_id = policy.community_id)";
const SANCTION: &str = "community_id, kind, user_id, made_by, reason, created_at, ends_at";
const AUDIT_ENTRY: &str = "id, ts, made_by, action, target, name, reason, changes";
const REPORT: &str = "community_id, id, reporter, user_id, room_id, seq, reason, excerpt, created_at";

fn sanction(row: &impl Columns) -> Sanction {
    Sanction {
        community: CommunityId::from_sql(row.number(0)),
        kind: if row.number(1) == i64::from(SanctionKind::Ban as u8) {
            SanctionKind::Ban
        } else {
            SanctionKind::Timeout
        },
        user: UserId::from_sql(row.number(2)),
        by: row.maybe_number(3).map(UserId::from_sql),
        reason: row.maybe_text(4),
        created_at: Timestamp(row.number(5)),
        until: row.maybe_number(6).map(Timestamp),
    }
}

fn audit_entry(row: &impl Columns) -> Result<AuditEntry, StoreError> {
    let unreadable = |error: serde_json::Error| StoreError::Read { what: "the audit log", source: error.into() };
    Ok(AuditEntry {
        id: EntryId::from_sql(row.number(0)),
        ts: Timestamp(row.number(1)),
        by: row.maybe_number(2).map(UserId::from_sql),
        action: row.text(3),
        target: row.maybe_text(4),
        name: row.maybe_text(5),
        reason: row.maybe_text(6),
        changes: serde_json::from_str(&row.text(7)).map_err(unreadable)?,
    })
}

fn report(row: &impl Columns) -> Report {
    let unless_zero = |at| Some(row.number(at)).filter(|number| *number != 0);
    Report {
        community: CommunityId::from_sql(row.number(0)),
        id: EntryId::from_sql(row.number(1)),
        reporter: unless_zero(2).map(UserId::from_sql),
        user: UserId::from_sql(row.number(3)),
        room: unless_zero(4).map(RoomId::from_sql),
        seq: unless_zero(5).map(Seq::from_sql),
        reason: row.text(6),
        excerpt: row.maybe_text(7),
        created_at: Timestamp(row.number(8)),
    }
}

#[async_trait]
impl<D: Database> ModerationStore for D {
    async fn policies(&self, communities: &[CommunityId]) -> Result<Vec<(CommunityId, Policy)>, StoreError> {
        let theirs = among::<D>("policy WHERE community_id", communities.iter().map(|id| id.to_sql()));
        let found = self.read("roles", selecting(POLICY, theirs)).await?;
        let policy = |row: &D::Row| match serde_json::from_str::<Policy>(&row.text(1)) {
            Ok(policy) => {
                Ok((CommunityId::from_sql(row.number(0)), policy.with_self_assignable(&rows::roles(&row.text(2)))))
            }
            Err(error) => Err(StoreError::Read { what: "roles", source: error.into() }),
        };
        found.iter().map(policy).collect()
    }

    async fn sanctions_of_all(&self, keys: &[(CommunityId, UserId)]) -> Result<Vec<Sanction>, StoreError> {
        let sql = format!(
            "SELECT {SANCTION} FROM {} CROSS JOIN sanction \
             WHERE community_id = wanted.value AND kind IN (1, 2) AND user_id = wanted.other ORDER BY kind",
            D::pairs(1)
        );
        let pairs = keys.iter().map(|(community, user)| (community.to_sql(), user.to_sql()));
        let theirs = D::bind_pairs(Statement::of(sql), pairs);
        Ok(self.read("sanctions", theirs).await?.iter().map(sanction).collect())
    }

    async fn sanctions(
        &self,
        community: CommunityId,
        kind: SanctionKind,
        now: Timestamp,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<Sanction>, StoreError> {
        let sql = "sanction WHERE community_id = $1 AND kind = $2 AND user_id > $3 \
                   AND (ends_at IS NULL OR ends_at > $4) ORDER BY user_id LIMIT $5";
        let page = from(sql).bind(community.to_sql()).bind(i64::from(kind as u8)).bind(after_of(after));
        let page = selecting(SANCTION, page.bind(now.0).bind(limit_of(limit)));
        Ok(self.read("sanctions", page).await?.iter().map(sanction).collect())
    }

    async fn audit_entries(
        &self,
        community: CommunityId,
        filter: &AuditFilter,
        before: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<AuditEntry>, StoreError> {
        let sql = "audit_entry WHERE community_id = $1 AND id < $2 AND ($3 = -1 OR made_by = $3) \
                   AND ($4 = '' OR action = $4) AND ($5 = '' OR target = $5) ORDER BY id DESC LIMIT $6";
        let page = from(sql).bind(community.to_sql()).bind(before.map_or(i64::MAX, EntryId::to_sql));
        let page =
            page.bind(filter.by.map_or(-1, UserId::to_sql)).bind(filter.action.as_deref().unwrap_or_default());
        let page = page.bind(filter.target.as_deref().unwrap_or_default()).bind(limit_of(limit));
        self.read("the audit log", selecting(AUDIT_ENTRY, page)).await?.iter().map(audit_entry).collect()
    }

    async fn reports(
        &self,
        community: CommunityId,
        except: Option<UserId>,
        after: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<Report>, StoreError> {
        let page = from("report WHERE community_id = $1 AND id > $2 AND user_id <> $3 ORDER BY id LIMIT $4");
        let page = page.bind(community.to_sql()).bind(after.map_or(-1, EntryId::to_sql));
        let page = page.bind(except.map_or(-1, UserId::to_sql)).bind(limit_of(limit));
        Ok(self.read("reports", selecting(REPORT, page)).await?.iter().map(report).collect())
    }

    async fn audit_entries_about(
        &self,
        community: CommunityId,
        user: UserId,
        actions: &[String],
        before: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<AuditEntry>, StoreError> {
        let sql = format!(
            "audit_entry WHERE target = $1 AND community_id = $2 AND id < $3 AND action {} \
             ORDER BY id DESC LIMIT $5",
            D::in_list(4, ListOf::Texts)
        );
        let page = Statement::of(sql).bind(user.to_string().as_str()).bind(community.to_sql());
        let page = page.bind(before.map_or(i64::MAX, EntryId::to_sql)).bind(actions).bind(limit_of(limit));
        self.read("the audit log", selecting(AUDIT_ENTRY, page)).await?.iter().map(audit_entry).collect()
    }

    async fn reports_about(
        &self,
        community: CommunityId,
        user: UserId,
        limit: usize,
    ) -> Result<Vec<Report>, StoreError> {
        let page = from("report WHERE user_id = $1 AND community_id = $2 ORDER BY id LIMIT $3");
        let page = page.bind(user.to_sql()).bind(community.to_sql()).bind(limit_of(limit));
        Ok(self.read("reports", selecting(REPORT, page)).await?.iter().map(report).collect())
    }

    async fn report(&self, community: CommunityId, id: EntryId) -> Result<Option<Report>, StoreError> {
        let one = from("report WHERE community_id = $1 AND id = $2").bind(community.to_sql()).bind(id.to_sql());
        Ok(self.read("a report", selecting(REPORT, one)).await?.first().map(report))
    }

    async fn report_count(&self, community: CommunityId, reporter: Option<UserId>) -> Result<u64, StoreError> {
        let theirs = from("SELECT count(*) FROM report WHERE community_id = $1 AND reporter = $2");
        count(self, theirs.bind(community.to_sql()).bind(reporter.map_or(0, UserId::to_sql))).await
    }

    async fn rooms_written_in(
        &self,
        community: CommunityId,
        user: UserId,
        since: Timestamp,
    ) -> Result<Vec<RoomId>, StoreError> {
        let sql = format!(
            "SELECT room_id FROM (SELECT DISTINCT room_id FROM {}) AS who \
             WHERE (SELECT community_id FROM room WHERE id = who.room_id) = $3 ORDER BY 1",
            D::WRITTEN_SINCE
        );
        let theirs = Statement::of(sql).bind(user.to_sql()).bind(since.0).bind(community.to_sql());
        Ok(self.read("rooms", theirs).await?.iter().map(|row| RoomId::from_sql(row.number(0))).collect())
    }

    async fn messages_by(
        &self,
        room: RoomId,
        user: UserId,
        after: Seq,
        until: Seq,
    ) -> Result<Vec<(Seq, Timestamp)>, StoreError> {
        let sql = "SELECT seq, ts FROM message WHERE room_id = $1 AND seq > $2 AND seq <= $3 AND kind = 1 \
                   AND sender = $4 ORDER BY seq";
        let theirs = from(sql).bind(room.to_sql()).bind(after.to_sql()).bind(until.to_sql()).bind(user.to_sql());
        let found = self.read("messages", theirs).await?;
        Ok(found.iter().map(|row| (Seq::from_sql(row.number(0)), Timestamp(row.number(1)))).collect())
    }
}
