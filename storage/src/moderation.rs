//! Roles and moderation: policies, sanctions, the audit log and reports.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    audit::AuditEntry,
    ids::{CommunityId, EntryId, RoleId, RoomId, Seq, UserId},
    permissions::Permissions,
    roles::Overwrite,
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

use crate::{
    error::StoreError,
    metadata::{Note, Policy, Report, Sanction, SanctionKind},
};

/// How much of a report's earlier reasons is kept when another is appended.
pub(crate) const EARLIER_REASONS_CHARS_MAX: usize = 1_500;

/// The action of the audit entries that quote a nickname, which an erasure clears.
pub const RENAME_ACTION: &str = "member.rename";

/// One change to the roles or the moderation of a community.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ModerationEffect {
    /// Replaces the community's policy, except for which roles are self-assignable.
    PutPolicy(Policy),
    /// Replaces the overwrites of these rooms.
    PutOverwrites(Vec<RoomId>, Vec<Overwrite>),
    /// Gives a role to a user, if the user is a member.
    AddRole(UserId, RoleId),
    /// Takes a role from a member.
    RemoveRole(UserId, RoleId),
    /// Takes a role from all members.
    ClearRole(RoleId),
    /// Replaces a member's personal permissions.
    PutPersonalPermissions(UserId, Permissions),
    /// Creates or replaces a sanction. A timeout is also noted in the membership.
    PutSanction(Sanction),
    /// Lifts a sanction.
    DeleteSanction(SanctionKind, UserId),
    /// Revokes all invites that a user has created.
    DeleteInvitesBy(UserId),
    /// Adds an entry to the audit log.
    AddAuditEntry(AuditEntry),
    /// Adds a report. If a member has already reported the same user and message, a new reason is appended to that.
    AddReport(Report),
    /// Removes a report.
    DeleteReport(EntryId),
    /// Sets whether members may take a role themselves.
    SetSelfAssignable(RoleId, bool),
    /// Sets or clears a member's nickname.
    PutNickname(UserId, Option<String>),
    /// Adds a note or a warning, unless one with its id is stored.
    AddNote(Note),
    /// Removes a note or a warning.
    DeleteNote(EntryId),
}

/// Which entries of an audit log to read. A field that is set must match.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct AuditFilter {
    /// Who acted.
    pub by: Option<UserId>,
    /// What was done.
    pub action: Option<String>,
    /// What it was done to.
    pub target: Option<String>,
}

/// Roles and moderation. They are written by [`ModerationEffect`]s.
#[async_trait]
pub trait ModerationStore: Send + Sync + Debug {
    /// A community's policy; the default if it has never had one.
    async fn policy(&self, community: CommunityId) -> Result<Policy, StoreError> {
        Ok(self.policies(&[community]).await?.pop().map(|(_, policy)| policy).unwrap_or_default())
    }
    /// The policies of those communities that have one, in any order.
    async fn policies(&self, communities: &[CommunityId]) -> Result<Vec<(CommunityId, Policy)>, StoreError>;
    /// A user's sanctions in a community, including those that are over; a ban comes first.
    async fn sanctions_of(&self, community: CommunityId, user: UserId) -> Result<Vec<Sanction>, StoreError> {
        self.sanctions_of_all(&[(community, user)]).await
    }
    /// The same for several distinct pairs of community and user.
    async fn sanctions_of_all(&self, pairs: &[(CommunityId, UserId)]) -> Result<Vec<Sanction>, StoreError>;
    /// Sanctions of one kind that apply at `now`, by user id after `after`, at most `limit`.
    async fn sanctions(
        &self,
        community: CommunityId,
        kind: SanctionKind,
        now: Timestamp,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<Sanction>, StoreError>;
    /// Entries of the audit log before the entry `before`, newest first, at most `limit`.
    async fn audit_entries(
        &self,
        community: CommunityId,
        filter: &AuditFilter,
        before: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<AuditEntry>, StoreError>;
    /// Reports after the report `after`, oldest first, at most `limit`, without those about the user `except`.
    async fn reports(
        &self,
        community: CommunityId,
        except: Option<UserId>,
        after: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<Report>, StoreError>;
    /// Entries of the audit log about `user` with one of `actions`, paged like [`ModerationStore::audit_entries`].
    async fn audit_entries_about(
        &self,
        community: CommunityId,
        user: UserId,
        actions: &[String],
        before: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<AuditEntry>, StoreError>;
    /// The oldest reports about `user`, at most `limit`.
    async fn reports_about(
        &self,
        community: CommunityId,
        user: UserId,
        limit: usize,
    ) -> Result<Vec<Report>, StoreError>;
    async fn report(&self, community: CommunityId, id: EntryId) -> Result<Option<Report>, StoreError>;
    /// How many reports of a reporter are waiting; `None` counts those of automod.
    async fn report_count(&self, community: CommunityId, reporter: Option<UserId>) -> Result<u64, StoreError>;
    /// The rooms and threads of a community in which `user` wrote at `since` or later, by id. Those in which the user
    /// wrote up to a week earlier may be among them.
    async fn rooms_written_in(
        &self,
        community: CommunityId,
        user: UserId,
        since: Timestamp,
    ) -> Result<Vec<RoomId>, StoreError>;
    /// The messages of `user` in `room` with seqs above `after` and up to `until`, in order, with their times.
    async fn messages_by(
        &self,
        room: RoomId,
        user: UserId,
        after: Seq,
        until: Seq,
    ) -> Result<Vec<(Seq, Timestamp)>, StoreError>;
}
