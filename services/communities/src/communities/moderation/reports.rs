//! Reports by members and by automod, and the moderators' queue.
//!
//! Reports are not in the community's log, and the audit log does not name the reporter. Nobody but the owner sees
//! or resolves a report about themselves.

use std::{collections::BTreeSet, time::Duration};

use hubbub_actors::{Caller, answer::OrUnavailable as _, peers::wire::Who};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{CommunityId, EntryId, UserId},
    limits::{PAGE_MAX, REASON_CHARS_MAX},
    permissions::Permissions,
    rest::{self, ReportOutcome},
    text::line,
};
use hubbub_storage::{Effect, ModerationEffect, metadata::Report};
use serde_json::{Map, json};

use super::Moderation;
use crate::communities::shared::Action;

/// The right to work on the queue.
const PERMISSION: Permissions = Permissions::MANAGE_MESSAGES;
/// Limits on open reports per member and from automod.
const MEMBER_REPORTS_MAX: u64 = 25;
const AUTOMOD_REPORTS_MAX: u64 = 10_000;
/// Reports within this time are announced together, since each announcement asks every node who is connected.
const ANNOUNCE_AFTER: Duration = Duration::from_secs(1);

/// Reports that a ban closes in one transaction; with the longest reasons they fill half a message between nodes.
const CLOSED_AT_ONCE: usize = 50;

impl Moderation {
    /// Reports a message or a member. Reporting the same thing again adds the new reason to the first report.
    ///
    /// # Errors
    /// `bad_request`, `conflict` past the limit, `forbidden`, `not_found`, `unavailable`.
    pub async fn report(
        &self,
        caller: Caller,
        id: CommunityId,
        mut request: rest::CreateReport,
    ) -> Result<(), Refusal> {
        let now = self.shared.require(caller, id, Permissions::NONE, "report here").await?.now;
        let reason = line("reason", request.reason, REASON_CHARS_MAX)?;
        let user = match (request.room, request.seq, request.user) {
            (Some(room), Some(seq), None) => {
                let (place, message) = self.shared.rooms.locate(room, seq).await?;
                let is_here = self.shared.room_metadata(caller, place.room).await?.0.community == Some(id);
                (request.room, request.seq) = (Some(place.room), Some(place.seq));
                message
                    .filter(|message| is_here && !message.deleted)
                    .ok_or_else(|| Refusal::not_found("message"))?
                    .by
            }
            (None, None, Some(user)) => {
                self.shared.metadata_cache.member(id, user).await?.ok_or_else(|| Refusal::not_found("member"))?.user
            }
            _ => {
                return Err(Refusal::field(
                    "user",
                    "name either a message, by `room` and `seq`, or a member, by `user`",
                ));
            }
        };
        let report = Report::new(id, EntryId::from_raw(self.shared.env.next_id()), user, reason, now);
        let _lock = self.shared.user_locks.lock(caller.user).await;
        self.add_report(Report { reporter: Some(caller.user), room: request.room, seq: request.seq, ..report })
            .await
    }

    pub(crate) async fn add_report(&self, report: Report) -> Result<(), Refusal> {
        let (store, id) = (&self.shared.env.store, report.community);
        let max = if report.reporter.is_some() { MEMBER_REPORTS_MAX } else { AUTOMOD_REPORTS_MAX };
        if store.report_count(id, report.reporter).await.or_unavailable()? >= max {
            let message =
                format!("{max} of your reports are still waiting: try again once a moderator has seen them");
            return Err(Refusal::new(ErrorCode::Conflict, message));
        }
        store.apply(&[ModerationEffect::AddReport(report).of(id)]).await.or_unavailable()?;
        if self.shared.announcing_reports.lock().insert(id) {
            tokio::spawn(self.clone().announce_reports(id));
        }
        Ok(())
    }

    async fn announce_reports(self, id: CommunityId) {
        tokio::time::sleep(ANNOUNCE_AFTER).await;
        self.shared.announcing_reports.lock().remove(&id);
        self.shared
            .push_to_members(id, Who::Holders(PERMISSION.0), Map::from_iter([("reports".to_owned(), true.into())]))
            .await;
    }

    /// Checks that a user may work on the queue, and returns whose reports are hidden from them.
    async fn hidden_subject(&self, user: UserId, id: CommunityId) -> Result<Option<UserId>, Refusal> {
        let context = self.shared.context(user, id).await?;
        context.require(PERMISSION, "manage messages")?;
        Ok((!context.is_owner()).then_some(user))
    }

    /// Up to `limit` waiting reports after the report `after`, oldest first.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn reports(
        &self,
        caller: Caller,
        id: CommunityId,
        after: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<rest::ModerationReport>, Refusal> {
        let except = self.hidden_subject(caller.user, id).await?;
        let mut shown = Vec::new();
        for report in self.shared.env.store.reports(id, except, after, limit).await.or_unavailable()? {
            let report = self.after_moves(report).await?;
            let text = self.reported_text(caller, &report).await?;
            let Report { id, reporter, user, room, seq, reason, created_at, .. } = report;
            shown.push(rest::ModerationReport { id, reporter, user, room, seq, reason, text, created_at });
        }
        Ok(shown)
    }

    /// A report with the place that its message has now.
    async fn after_moves(&self, report: Report) -> Result<Report, Refusal> {
        let Some((room, seq)) = report.room.zip(report.seq) else { return Ok(report) };
        let (place, _) = self.shared.rooms.locate(room, seq).await?;
        Ok(Report { room: Some(place.room), seq: Some(place.seq), ..report })
    }

    async fn reported_text(&self, caller: Caller, report: &Report) -> Result<Option<String>, Refusal> {
        let Some(room) = report.room else { return Ok(report.excerpt.clone()) };
        match self.shared.metadata_cache.access(caller.user, room).await {
            Ok(access) if access.permissions.has(Permissions::HISTORY) => {}
            Err(refusal) if refusal.code == ErrorCode::Unavailable => return Err(refusal),
            _ => return Ok(None),
        }
        let Some(seq) = report.seq.filter(|_| report.excerpt.is_none()) else { return Ok(report.excerpt.clone()) };
        let message = self.shared.env.store.message(room, seq).await.or_unavailable()?;
        // Automod reports a message before it is stored; if that fails, the seq goes to another one.
        Ok(message.filter(|message| !message.deleted && message.by == report.user).map(|message| message.text))
    }

    /// Takes a report off the queue, with those of `also` that are in it, and records the verdict in the audit log.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub async fn resolve_report(
        &self,
        action: &Action,
        id: EntryId,
        also: &[EntryId],
        outcome: ReportOutcome,
    ) -> Result<(), Refusal> {
        let (store, community) = (&self.shared.env.store, action.community);
        let hidden = self.hidden_subject(action.by, community).await?;
        if also.len() > PAGE_MAX {
            return Err(Refusal::field("also", format!("`also` names at most {PAGE_MAX} reports")));
        }
        let mut effects = Vec::new();
        for id in also.iter().copied().chain([id]).collect::<BTreeSet<_>>() {
            let report = store.report(community, id).await.or_unavailable()?;
            if let Some(report) = report.filter(|report| Some(report.user) != hidden) {
                let report = self.after_moves(report).await?;
                effects.extend(self.verdict(action, &report, outcome));
            }
        }
        if effects.is_empty() {
            return Err(Refusal::not_found("report"));
        }
        store.apply(&effects).await.or_unavailable()
    }

    /// The effects that uphold the oldest reports about a user.
    pub(super) async fn upholding(&self, action: &Action, user: UserId) -> Result<Vec<Effect>, Refusal> {
        self.hidden_subject(action.by, action.community).await?;
        let reports =
            self.shared.env.store.reports_about(action.community, user, CLOSED_AT_ONCE).await.or_unavailable()?;
        Ok(reports.iter().flat_map(|report| self.verdict(action, report, ReportOutcome::Upheld)).collect())
    }

    /// Upholds all reports about a user.
    pub(super) async fn uphold_all(&self, action: &Action, user: UserId) -> Result<(), Refusal> {
        loop {
            let effects = self.upholding(action, user).await?;
            if effects.is_empty() {
                return Ok(());
            }
            self.shared.env.store.apply(&effects).await.or_unavailable()?;
        }
    }

    fn verdict(&self, action: &Action, report: &Report, outcome: ReportOutcome) -> [Effect; 2] {
        let name = if outcome == ReportOutcome::Upheld { "report.upheld" } else { "report.dismissed" };
        let entry =
            self.shared.env.audit_entry(Some(action.by), name, action.reason.clone()).about_user(report.user);
        let entry = entry.with_values(&json!({"report": report.reason, "room": report.room, "seq": report.seq}));
        let effects = [ModerationEffect::DeleteReport(report.id), ModerationEffect::AddAuditEntry(entry)];
        effects.map(|effect| effect.of(action.community))
    }
}
