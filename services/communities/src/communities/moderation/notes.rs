//! Notes and warnings about a person, and the history that they form with the sanctions in the audit log.
//!
//! Nobody reads their own history. Notes stay out of the audit log, which their subject may be allowed to read.

use std::cmp::Reverse;

use hubbub_actors::{Caller, answer::OrUnavailable as _, permissions::MemberContext};
use hubbub_protocol::{
    audit::AuditEntry,
    error::{ErrorCode, Refusal},
    ids::{CommunityId, EntryId, UserId},
    limits::{NOTE_CHARS_MAX, NOTES_MAX},
    permissions::Permissions,
    rest::{MemberRecord, MemberRecordKind, Warning},
    text::line,
};
use hubbub_storage::{ModerationEffect, NoteFilter, metadata::Note};

use super::Moderation;
use crate::communities::shared::Action;

/// Any one of these is enough.
const PERMISSIONS: [Permissions; 3] = [Permissions::TIMEOUT, Permissions::KICK, Permissions::BAN];
/// The actions of the audit log that are part of a history.
const SANCTIONS: [(&str, MemberRecordKind); 4] = [
    ("member.timed_out", MemberRecordKind::Timeout),
    ("member.kicked", MemberRecordKind::Kick),
    ("member.banned", MemberRecordKind::Ban),
    ("member.unbanned", MemberRecordKind::Unban),
];
/// Moderators who write at the same moment can exceed [`NOTES_MAX`] a little.
const NOTES_READ_MAX: usize = 2 * NOTES_MAX;

fn of_note(Note { id, is_warning, by, text, created_at, acknowledged_at, .. }: Note) -> MemberRecord {
    let kind = if is_warning { MemberRecordKind::Warning } else { MemberRecordKind::Note };
    MemberRecord { id, kind, by, text: Some(text), created_at, acknowledged_at }
}

fn of_sanction(AuditEntry { id, ts, by, action, reason, .. }: AuditEntry) -> Option<MemberRecord> {
    let (_, kind) = SANCTIONS.into_iter().find(|(name, _)| *name == action)?;
    Some(MemberRecord { id, kind, by, text: reason, created_at: ts, acknowledged_at: None })
}

/// A moderator's access to one person's history.
struct HistoryAccess {
    actor: MemberContext,
    subject: MemberContext,
    /// The first of [`PERMISSIONS`] that the actor has.
    permission: Permissions,
    is_erased: bool,
    /// The subject, and the imported people whom the subject has claimed.
    people: Vec<UserId>,
}

impl HistoryAccess {
    fn check_outranks(&self) -> Result<(), Refusal> {
        self.actor.check_outranks(&self.subject, self.permission)
    }
}

impl Moderation {
    async fn history_access(&self, by: UserId, id: CommunityId, user: UserId) -> Result<HistoryAccess, Refusal> {
        let actor = self.shared.context(by, id).await?;
        let permission = PERMISSIONS
            .into_iter()
            .find(|permission| actor.in_community().has(*permission))
            .unwrap_or(PERMISSIONS[0]);
        actor.require(permission, "time out, remove or ban members")?;
        let account = self.shared.metadata_cache.user(user).await?.ok_or_else(|| Refusal::not_found("user"))?;
        if user == by || account.claimed_by == Some(by) {
            return Err(Refusal::new(ErrorCode::Forbidden, "only other moderators see and change your history"));
        }
        let subject = self.shared.subject(&actor, account.claimed_by.unwrap_or(user)).await?;
        let claims = self.shared.env.store.claims_of(user).await.or_unavailable()?;
        let claimed = claims.iter().filter(|claim| claim.person.community == id).map(|claim| claim.person.user);
        let people = claimed.chain([user]).collect();
        Ok(HistoryAccess { actor, subject, permission, is_erased: account.is_erased(), people })
    }

    async fn notes_about(&self, access: &HistoryAccess) -> Result<Vec<Note>, Refusal> {
        let mut notes = Vec::new();
        for person in &access.people {
            let filter = NoteFilter::About(access.actor.community.id, *person);
            notes.extend(self.shared.env.store.notes(filter, None, NOTES_READ_MAX).await.or_unavailable()?);
        }
        Ok(notes)
    }

    /// Up to `limit` entries of a person's history before the entry `before`, newest first.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn member_history(
        &self,
        caller: Caller,
        id: CommunityId,
        user: UserId,
        before: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<MemberRecord>, Refusal> {
        let mut notes = self.notes_about(&self.history_access(caller.user, id, user).await?).await?;
        notes.retain(|note| before.is_none_or(|before| note.id < before));
        let (store, actions) = (&self.shared.env.store, SANCTIONS.map(|(name, _)| name.to_owned()));
        let entries = store.audit_entries_about(id, user, &actions, before, limit).await.or_unavailable()?;
        let mut records: Vec<MemberRecord> =
            notes.into_iter().map(of_note).chain(entries.into_iter().filter_map(of_sanction)).collect();
        records.sort_by_key(|record| Reverse(record.id));
        records.truncate(limit);
        Ok(records)
    }

    /// Adds a note or a warning. Somebody who is not a member sees a warning only after joining.
    ///
    /// # Errors
    /// `bad_request`, `conflict`, `forbidden`, `not_found`, `unavailable`.
    pub async fn add_note(
        &self,
        action: &Action,
        user: UserId,
        text: &str,
        is_warning: bool,
    ) -> Result<MemberRecord, Refusal> {
        let (env, community) = (&self.shared.env, action.community);
        let access = self.history_access(action.by, community, user).await?;
        if is_warning {
            access.check_outranks()?;
        }
        let text = line("text", text.trim().replace("\r\n", "\n"), NOTE_CHARS_MAX)?;
        if access.is_erased {
            return Err(Refusal::new(ErrorCode::Conflict, "this person was erased, so nothing is kept about them"));
        }
        if self.notes_about(&access).await?.len() >= NOTES_MAX {
            let message = format!("a person has at most {NOTES_MAX} notes and warnings: delete some first");
            return Err(Refusal::new(ErrorCode::Conflict, message));
        }
        let note = Note::new(community, EntryId::from_raw(env.next_id()), user, text, env.now());
        let note = Note { is_warning, by: Some(action.by), ..note };
        let change = ModerationEffect::AddNote(note.clone());
        self.store_change(action, &access, change, is_warning.then_some("member.warned")).await?;
        Ok(of_note(note))
    }

    /// Deletes a note or a warning. That takes its author, or a moderator who outranks its subject.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn delete_note(&self, action: &Action, user: UserId, id: EntryId) -> Result<(), Refusal> {
        let access = self.history_access(action.by, action.community, user).await?;
        let notes = self.notes_about(&access).await?;
        let note = notes.iter().find(|note| note.id == id).ok_or_else(|| Refusal::not_found("note"))?;
        if note.by != Some(action.by) {
            access.check_outranks()?;
        }
        let audited_as = note.is_warning.then_some("member.warning_deleted");
        self.store_change(action, &access, ModerationEffect::DeleteNote(id), audited_as).await
    }

    /// A change to a warning is audited under the action `audited_as`, and the member is notified.
    async fn store_change(
        &self,
        action: &Action,
        HistoryAccess { subject, .. }: &HistoryAccess,
        change: ModerationEffect,
        audited_as: Option<&str>,
    ) -> Result<(), Refusal> {
        let (env, mut effects) = (&self.shared.env, vec![change.of(action.community)]);
        if let Some(name) = audited_as {
            let entry = env.audit_entry(Some(action.by), name, action.reason.clone()).about_user(subject.user);
            effects.push(ModerationEffect::AddAuditEntry(entry).of(action.community));
        }
        env.store.apply(&effects).await.or_unavailable()?;
        if audited_as.is_some() && subject.is_member() {
            self.announce_warnings(subject.user);
        }
        Ok(())
    }

    fn announce_warnings(&self, user: UserId) {
        self.shared.notifier.push_user_field(&[user], "warnings_changed", true.into());
    }

    /// Up to `limit` warnings that the caller has not acknowledged, oldest first after the warning `after`.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn warnings(
        &self,
        caller: Caller,
        after: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<Warning>, Refusal> {
        let found = self.shared.env.store.notes(NoteFilter::Unacknowledged(caller.user), after, limit).await;
        let shown = |Note { id, community, text, created_at, .. }| Warning { id, community, text, created_at };
        Ok(found.or_unavailable()?.into_iter().map(shown).collect())
    }

    /// Records that the caller has read a warning.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn acknowledge_warning(&self, caller: Caller, id: EntryId) -> Result<(), Refusal> {
        let env = &self.shared.env;
        if !env.store.acknowledge_warning(caller.user, id, env.now()).await.or_unavailable()? {
            return Err(Refusal::not_found("warning"));
        }
        self.announce_warnings(caller.user);
        Ok(())
    }
}
