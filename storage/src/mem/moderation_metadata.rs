//! One community's moderation metadata in memory.

use std::collections::BTreeMap;

use hubbub_protocol::{
    audit::AuditEntry,
    ids::{EntryId, UserId},
};

use crate::{
    metadata::{Policy, Report, Sanction, SanctionKind},
    moderation::ModerationEffect,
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
                if self.reports.values().all(|known| subject(known) != subject(report)) {
                    self.reports.entry(report.id).or_insert_with(|| report.clone());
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
