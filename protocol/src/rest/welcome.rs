//! A community's welcome page, and its custom emoji.

use serde::{Deserialize, Serialize};

use crate::{
    ids::{RoomId, UserId},
    time::Timestamp,
};

/// `PUT /v1/communities/{c}/welcome`.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Welcome {
    /// A greeting in Markdown, at most 4,000 characters.
    pub text: String,
    /// At most 20 rules of up to 512 characters. Whoever joins from now on must accept them before writing.
    pub rules: Vec<String>,
    /// At most 5 rooms to begin with.
    pub rooms: Vec<RoomId>,
}

/// The welcome page as the caller sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct WelcomePage {
    /// The greeting.
    pub text: String,
    /// The rules.
    pub rules: Vec<String>,
    /// Those of the suggested rooms that the caller can see.
    pub rooms: Vec<RoomId>,
    /// Whether the caller may only read until accepting the rules.
    pub must_accept: bool,
}

/// `POST /v1/communities/{c}/emoji`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateEmoji {
    /// From 2 to 32 of `a-z 0-9 _`. It is written `:name:` in texts and reactions.
    pub name: String,
    /// The id of a picture that the caller has uploaded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub image: Option<String>,
}

/// An emoji that a community has added.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct CustomEmoji {
    /// Its name, without colons.
    pub name: String,
    /// The file id of its picture, if it has one.
    pub image: Option<String>,
    /// Who added it.
    pub by: UserId,
    /// When.
    pub created_at: Timestamp,
}
