//! Automod rules: what a community does not accept in a message, and what happens then.
//!
//! These shapes are also stored, so a new field needs a default.

use serde::{Deserialize, Serialize};

use crate::ids::{EntryId, RoleId, RoomId};

/// What happens to a message that matches a rule, from the mildest to the strictest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum AutomodAction {
    /// The message is sent, and reported to the moderators.
    Alert,
    /// The message is refused.
    #[default]
    Block,
    /// The message is refused and reported, and its author gets a timeout.
    Timeout,
}

/// The settings of a rule. A message matches if it meets any one of the conditions.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, default)]
pub struct AutomodSettings {
    /// Its name, which the author of a refused message is told.
    pub name: String,
    /// Whether it is switched on.
    pub enabled: bool,
    /// Whole words or phrases, in any case. `*` at the start or end stands for any more letters.
    pub words: Vec<String>,
    /// Regular expressions, without backreferences or lookaround.
    pub patterns: Vec<String>,
    /// Exceptions to `words` and `patterns`, written like `words`.
    pub allowed_words: Vec<String>,
    /// The most people and roles that a message may mention.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mentions_max: Option<u32>,
    /// How often a member may send the same text in a row to a room, with pauses below a minute.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub repeats_max: Option<u32>,
    /// Whether links match.
    pub links: bool,
    /// Domains whose links do not match, including their subdomains.
    pub allowed_domains: Vec<String>,
    /// What happens on a match.
    pub action: AutomodAction,
    /// The length of the timeout in seconds, for the action `timeout`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timeout_s: Option<u64>,
    /// Roles that it does not apply to.
    pub exempt_roles: Vec<RoleId>,
    /// Rooms that it does not apply to, with their threads.
    pub exempt_rooms: Vec<RoomId>,
}

/// A rule of a community.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct AutomodRule {
    /// Its id.
    pub id: EntryId,
    /// What it matches and does.
    pub settings: AutomodSettings,
}
