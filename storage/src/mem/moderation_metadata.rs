//! One community's moderation metadata in memory.

use std::collections::BTreeMap;

use hubbub_protocol::{
    audit::AuditEntry,
    ids::{EntryId, RoleId, UserId},
};

use crate::{
    metadata::{Member, Note, Policy, Report, Sanction, SanctionKind},
    moderation::{EARLIER_REASONS_CHARS_MAX, ModerationEffect, RENAME_ACTION},
};

#[derive(Debug, Default)]
pub(super) struct ModerationMetadata {
    policy: Option<Policy>,
    self_assignable: Vec<RoleId>,
    pub(super) notes: BTreeMap<EntryId, Note>,
    pub(super) sanctions: BTreeMap<(SanctionKind, UserId), Sanction>,
    pub(super) audit_log: BTreeMap<EntryId, AuditEntry>,
    pub(super) reports: BTreeMap<EntryId, Report>,
}

impl ModerationMetadata {
    pub(super) fn policy(&self) -> Option<Policy> {
        Some(self.policy.clone()?.with_self_assignable(&self.self_assignable))
    }

    pub(super) fn erase_profile(&mut self, user: UserId) {
        self.notes.retain(|_, note| note.user != user);
        for report in self.reports.values_mut().filter(|report| report.user == user) {
            report.excerpt.take_if(|_| report.room.is_none_or(|room| room == report.community.log()));
        }
        let renames = self.audit_log.values_mut().filter(|entry| entry.action == RENAME_ACTION);
        renames.filter(|entry| entry.target == Some(user.to_string())).for_each(|entry| entry.changes.clear());
    }

    pub(super) fn erase_reasons(&mut self, user: UserId) {
        self.notes.retain(|_, note| note.by != Some(user));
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
            ModerationEffect::SetSelfAssignable(role, is_on) => {
                self.self_assignable.retain(|other| other != role);
                self.self_assignable.extend(is_on.then_some(*role));
            }
            ModerationEffect::AddNote(note) => _ = self.notes.entry(note.id).or_insert_with(|| note.clone()),
            ModerationEffect::DeleteNote(id) => drop(self.notes.remove(id)),
            ModerationEffect::PutOverwrites(..)
            | ModerationEffect::PutNickname(..)
            | ModerationEffect::AddRole(..)
            | ModerationEffect::RemoveRole(..)
            | ModerationEffect::ClearRole(_)
            | ModerationEffect::PutPersonalPermissions(..)
            | ModerationEffect::DeleteInvitesBy(_) => {}
        }
    }
}

/// Applies the part of an effect that concerns a member.
pub(super) fn change_member(member: &mut Member, effect: &ModerationEffect) {
    match effect {
        ModerationEffect::AddRole(user, role) if *user == member.user => {
            if let Err(at) = member.roles.binary_search(role) {
                member.roles.insert(at, *role);
            }
        }
        ModerationEffect::RemoveRole(user, role) if *user == member.user => {
            member.roles.retain(|held| held != role)
        }
        ModerationEffect::ClearRole(role) => member.roles.retain(|held| held != role),
        ModerationEffect::PutPersonalPermissions(user, permissions) if *user == member.user => {
            member.extra_permissions = *permissions;
        }
        ModerationEffect::PutSanction(sanction)
            if (sanction.kind, sanction.user) == (SanctionKind::Timeout, member.user) =>
        {
            member.timed_out_until = sanction.until;
        }
        ModerationEffect::DeleteSanction(SanctionKind::Timeout, user) if *user == member.user => {
            member.timed_out_until = None;
        }
        ModerationEffect::PutNickname(user, nickname) if *user == member.user => {
            member.nickname.clone_from(nickname)
        }
        _ => {}
    }
}
