//! One community's moderation metadata in memory.

use std::collections::BTreeMap;

use hubbub_protocol::{
    audit::AuditEntry,
    ids::{EntryId, UserId},
};

use crate::{
    metadata::{Policy, Report, Sanction, SanctionKind},
    moderation::{EARLIER_REASONS_CHARS_MAX, ModerationEffect},
};

/// See the module.
#[derive(Debug, Default)]
pub(super) struct ModerationMetadata {
    pub(super) policy: Option<Policy>,
    pub(super) sanctions: BTreeMap<(SanctionKind, UserId), Sanction>,
    pub(super) audit_log: BTreeMap<EntryId, AuditEntry>,
    pub(super) reports: BTreeMap<EntryId, Report>,
}

impl ModerationMetadata {
    pub(super) fn erase_reasons(&mut self, user: UserId) {
        for report in self.reports.values_mut() {
            report.excerpt.take_if(|_| report.user == user);
            if report.reporter == Some(user) {
                report.reason.clear();
            }
        }
        self.sanctions.values_mut().filter(|one| one.by == Some(user)).for_each(|one| one.reason = None);
        self.audit_log.values_mut().filter(|one| one.by == Some(user)).for_each(|one| one.reason = None);
    }

    /// Applies the part of an effect that does not concern members, rooms or invites.
    pub(super) fn apply(&mut self, effect: &ModerationEffect) {
        match effect {
            ModerationEffect::PutPolicy(policy) => self.policy = Some(policy.clone()),
            ModerationEffect::PutSanction(sanction) => {
                self.sanctions.insert((sanction.kind, sanction.user), sanction.clone());
            }
            ModerationEffect::DeleteSanction(kind, user) => drop(self.sanctions.remove(&(*kind, *user))),
            ModerationEffect::AddAuditEntry(entry) => {
                self.audit_log.entry(entry.id).or_insert_with(|| entry.clone());
            }
            ModerationEffect::AddReport(report) => {
                let subject = |report: &Report| (report.reporter, report.user, report.room, report.seq);
                match self.reports.values_mut().find(|known| subject(known) == subject(report)) {
                    Some(known) if report.reporter.is_none() || known.reason.contains(&report.reason) => {}
                    Some(known) => {
                        let earlier: String = known.reason.chars().take(EARLIER_REASONS_CHARS_MAX).collect();
                        known.reason = format!("{earlier} / {}", report.reason);
                    }
                    None => drop(self.reports.entry(report.id).or_insert_with(|| report.clone())),
                }
            }
            ModerationEffect::DeleteReport(id) => drop(self.reports.remove(id)),
            ModerationEffect::PutOverwrites(..)
            | ModerationEffect::AddRole(..)
            | ModerationEffect::RemoveRole(..)
            | ModerationEffect::ClearRole(_)
            | ModerationEffect::PutPersonalPermissions(..)
            | ModerationEffect::DeleteInvitesBy(_) => {}
        }
    }
}
