//! Nicknames, what moderators record about a member, and actions on several members at once.

use serde::{Deserialize, Serialize};

use crate::{
    error::ErrorCode,
    ids::{CommunityId, EntryId, RoleId, UserId},
    time::Timestamp,
};

/// `PATCH /v1/communities/{c}/members/{user}`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct UpdateMember {
    /// The member's name in this community, at most 100 characters; empty or `null` for none.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "super::retention::nullable")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>))]
    pub nickname: Option<Option<String>>,
}

/// The order of a list of members.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum MemberSort {
    /// The last to join comes first.
    Newest,
    /// The first to join comes first.
    Oldest,
    /// By nickname, or else display name, ignoring ASCII case.
    Name,
}

/// `POST /v1/communities/{c}/members/{user}/notes` and `…/warnings`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateNote {
    /// 1–1,000 characters.
    pub text: String,
}

/// What an entry in a member's history is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum MemberRecordKind {
    /// A note that only moderators see.
    Note,
    /// A warning that the member is shown.
    Warning,
    /// A timeout.
    Timeout,
    /// A removal.
    Kick,
    /// A ban.
    Ban,
    /// The lifting of a ban.
    Unban,
}

/// An entry in a member's history, as moderators see it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct MemberRecord {
    /// Its id.
    pub id: EntryId,
    /// What it is.
    pub kind: MemberRecordKind,
    /// The moderator; null for automod.
    pub by: Option<UserId>,
    /// The text of a note or warning, or the reason that was given.
    pub text: Option<String>,
    /// When it was made.
    pub created_at: Timestamp,
    /// When the member acknowledged a warning.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub acknowledged_at: Option<Timestamp>,
}

/// A warning as the member sees it, without the moderator.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Warning {
    /// Its id.
    pub id: EntryId,
    /// The community whose moderators gave it.
    pub community: CommunityId,
    /// Their words.
    pub text: String,
    /// When it was given.
    pub created_at: Timestamp,
}

/// What is done to several members.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum MemberAction {
    /// Ban them.
    Ban,
    /// Remove them.
    Kick,
    /// Time them out; needs `for_s`.
    Timeout,
    /// Give them `role`.
    AddRole,
    /// Take `role` from them.
    RemoveRole,
}

/// `POST /v1/communities/{c}/member-actions`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct MemberActions {
    /// From 1 to 100 users.
    pub users: Vec<UserId>,
    /// What to do.
    pub action: MemberAction,
    /// The role to give or take.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub role: Option<RoleId>,
    /// The length of the timeout or ban, in seconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub for_s: Option<u64>,
    /// For a ban: deletes their messages of the last so many seconds, in the background.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub purge_s: Option<u64>,
    /// For a ban: whether to uphold all open reports about them.
    #[serde(default)]
    pub close_reports: bool,
    /// The reason, for the audit log; at most 512 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

/// The outcome for each of several members.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct MemberActionResults {
    /// Those for whom the action succeeded.
    pub done: Vec<UserId>,
    /// The others.
    pub refused: Vec<RefusedMember>,
}

/// Why an action failed for one member.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RefusedMember {
    /// The member.
    pub user: UserId,
    /// The error that a request for this member alone would have got.
    pub code: ErrorCode,
    /// Its message.
    pub message: String,
}
