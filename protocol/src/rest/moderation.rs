//! Bans, timeouts, raid mode, reports, and trials of automod rules.

use serde::{Deserialize, Serialize};

use crate::{
    ids::{EntryId, RoomId, Seq, UserId},
    rest::User,
    time::Timestamp,
};

/// `PUT /v1/communities/{c}/bans/{user}`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, default)]
pub struct CreateBan {
    /// The reason, for the audit log and the banned user; at most 512 characters.
    pub reason: Option<String>,
    /// Its length in seconds; permanent when absent.
    pub for_s: Option<u64>,
    /// Deletes the user's messages of the last so many seconds, at most 7 days.
    pub purge_s: Option<u64>,
    /// Whether to revoke the invite that the user joined with.
    pub revoke_invite: bool,
    /// Whether to uphold all open reports about the user; this needs `manage_messages`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub close_reports: bool,
}

/// `PUT /v1/communities/{c}/timeouts/{user}`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateTimeout {
    /// Its length in seconds, at most 28 days.
    pub for_s: u64,
    /// The reason, for the audit log and the member; at most 512 characters.
    #[serde(default)]
    pub reason: Option<String>,
}

/// A ban or a timeout.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Sanction {
    /// Who is banned or in a timeout.
    pub user: User,
    /// The moderator; null for automod, and when the caller is the sanctioned user.
    pub by: Option<UserId>,
    /// The reason that was given.
    pub reason: Option<String>,
    /// When it began.
    pub created_at: Timestamp,
    /// When it ends; null for a permanent ban.
    pub until: Option<Timestamp>,
}

/// `PUT /v1/communities/{c}/raid-mode`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, default)]
pub struct StartRaidMode {
    /// Its length in seconds, at most a day; an hour when absent.
    pub for_s: Option<u64>,
    /// Members without a role who joined in the last so many seconds may only read; an hour when absent.
    pub newcomers_s: Option<u64>,
    /// The reason, for the audit log; at most 512 characters.
    pub reason: Option<String>,
}

/// Raid mode: while it is on, nobody joins and newcomers may only read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RaidMode {
    /// When it ends; null while it is off.
    pub until: Option<Timestamp>,
    /// Members without a role who joined after this time are newcomers.
    pub joined_after: Option<Timestamp>,
}

/// `POST /v1/communities/{c}/reports`: a message, by `room` and `seq`, or a member, by `user`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateReport {
    /// The room of the message.
    #[serde(default)]
    pub room: Option<RoomId>,
    /// The message.
    #[serde(default)]
    pub seq: Option<Seq>,
    /// The member.
    #[serde(default)]
    pub user: Option<UserId>,
    /// What is wrong, 1–512 characters.
    pub reason: String,
}

/// A report that waits for a moderator.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ModerationReport {
    /// Its id.
    pub id: EntryId,
    /// Who reported; null for automod.
    pub reporter: Option<UserId>,
    /// Who is reported.
    pub user: UserId,
    /// The room, if the report is about a message.
    pub room: Option<RoomId>,
    /// The message; null if automod refused it.
    pub seq: Option<Seq>,
    /// The reporter's words, or the name of the automod rule.
    pub reason: String,
    /// The message's current text, or the start of a refused one. Null if it is deleted or the caller may not read
    /// the room.
    pub text: Option<String>,
    /// When it was made.
    pub created_at: Timestamp,
}

/// A moderator's verdict on a report.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum ReportOutcome {
    /// The report was justified.
    Upheld,
    /// It was not.
    Dismissed,
}

/// `POST /v1/communities/{c}/reports/{id}/resolve`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ResolveReport {
    /// The verdict.
    pub outcome: ReportOutcome,
    /// Up to 100 more reports that get the same verdict; those that are not open are skipped.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub also: Vec<EntryId>,
    /// The reason, for the audit log; at most 512 characters.
    #[serde(default)]
    pub reason: Option<String>,
}

/// What an automod rule would have matched among the newest messages.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct AutomodTrial {
    /// How many messages were checked: at most 1,000.
    pub checked: usize,
    /// How many of them match.
    pub matched: usize,
    /// The newest 50 of these.
    pub samples: Vec<AutomodSample>,
}

/// A message that matches a rule on trial.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct AutomodSample {
    /// Its room.
    pub room: RoomId,
    /// Its position there.
    pub seq: Seq,
    /// Its author.
    pub by: UserId,
    /// The start of its text.
    pub text: String,
    /// The condition that it meets.
    pub condition: AutomodCondition,
}

/// A condition of an automod rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum AutomodCondition {
    /// One of `words`.
    Words,
    /// One of `patterns`.
    Patterns,
    /// More than `mentions_max`.
    Mentions,
    /// More than `repeats_max`.
    Repeats,
    /// A link outside `allowed_domains`.
    Links,
}
