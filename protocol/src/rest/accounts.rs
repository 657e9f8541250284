//! Accounts and signing in: who one is, how one proves it, and on which devices.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{
    ids::{CommunityId, DeviceId, UserId},
    time::Timestamp,
};

/// An account as others see it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct User {
    /// Its id.
    pub id: UserId,
    /// Its unique name.
    pub name: String,
    /// The name that is shown.
    pub display: String,
    /// File id of a picture.
    pub avatar: Option<String>,
    /// When it was made.
    pub created_at: Timestamp,
    /// Whether it is a bot or a webhook.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub bot: bool,
    /// Whether it is an author of an imported archive, who cannot sign in.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub imported: bool,
    /// Its nicknames by community, in those that the caller belongs to.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub nicknames: BTreeMap<CommunityId, String>,
    /// The caller's communities that it owns, manages or moderates. Absent for the caller's own account.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub staff_in: Vec<CommunityId>,
    /// The caller's communities in which somebody else's name looks the same, so that `name` should be shown too.
    /// Absent for the caller's own account.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub namesake_in: Vec<CommunityId>,
    /// What the person says about themselves. Like `pronouns` and `time_zone`, it is never in a list, and only for
    /// callers who share a community or conversation with them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub bio: Option<String>,
    /// Their pronouns.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub pronouns: Option<String>,
    /// Their IANA time zone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub time_zone: Option<String>,
}

/// One's own account.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Me {
    /// What others see.
    #[serde(flatten)]
    pub user: User,
    /// One's mail address.
    pub email: Option<String>,
    /// Whether one owns this installation.
    pub owner: bool,
    /// Whether pages of published rooms call one "a member".
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(required))]
    pub unnamed_on_web: bool,
    /// Whether one has chosen to be invisible, which lasts until another status is chosen.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub invisible: bool,
}

/// `POST /v1/auth/register`.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct Register {
    /// 3–32 of `a-z 0-9 _ . -`.
    pub name: String,
    /// At least 10 characters.
    pub password: String,
    /// The name that is shown; `name` when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display: Option<String>,
    /// A mail address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// The code of an invite.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub invite: Option<String>,
}

/// `POST /v1/setup`: makes the owner account of a new installation.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct Setup {
    /// The token of the set-up link.
    pub token: String,
    /// 3–32 of `a-z 0-9 _ . -`.
    pub name: String,
    /// At least 10 characters.
    pub password: String,
    /// The name that is shown; `name` when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display: Option<String>,
}

/// `POST /v1/auth/login`.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct Login {
    /// The account's name.
    pub name: String,
    /// Its password.
    pub password: String,
    /// A one-time code or a recovery code, if the account has a second factor.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub totp: Option<String>,
}

/// `POST /v1/auth/refresh`.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct Refresh {
    /// The refresh token; the web client sends it in a cookie instead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refresh_token: Option<String>,
}

/// The result of signing in.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SignedIn {
    /// The signed-in account.
    pub user: User,
    /// A JWT for `Authorization: Bearer` and `identify`.
    pub access_token: String,
    /// Good for one `refresh`.
    pub refresh_token: String,
    /// Seconds the access token is good for.
    pub expires_in: u64,
}

/// A signed-in device.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Session {
    /// Its id.
    pub id: DeviceId,
    /// What it called itself.
    pub device: String,
    /// When it signed in.
    pub created_at: Timestamp,
    /// When it last refreshed its token; a program's token, when it was last used, to a few minutes.
    pub used_at: Timestamp,
    /// Whether it is the one asking.
    pub current: bool,
    /// The address it last signed in or refreshed from, if that is known.
    #[serde(default)]
    pub address: Option<String>,
    /// When it ends unless it is used before; a program's token ends then in any case.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(required))]
    pub expires_at: Timestamp,
    /// Whether it is a token made for a program.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(required))]
    pub token: bool,
}

/// `PATCH /v1/users/@me`.
#[derive(Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct UpdateMe {
    /// The name that is shown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display: Option<String>,
    /// A mail address; empty to forget it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// Whether pages of published rooms call one "a member".
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unnamed_on_web: Option<bool>,
    /// The id of a picture that the caller has uploaded; empty for none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub avatar: Option<String>,
    /// A few lines about oneself, at most 300 characters; empty for none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bio: Option<String>,
    /// One's pronouns, at most 40 characters; empty for none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pronouns: Option<String>,
    /// An IANA time zone such as `Europe/Berlin`; empty for none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
    /// A new password; `current_password` must come with it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password: Option<String>,
    /// The current password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub current_password: Option<String>,
    /// Whether one's other sessions go on after the password is changed; they end otherwise.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keep_sessions: bool,
}

/// `POST /v1/auth/password`: replaces a password, given the account's name and its current or one-time password.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ReplacePassword {
    /// The account's name.
    pub name: String,
    /// The current password, or the one-time password that an operator handed over.
    pub password: String,
    /// At least 10 characters, and different from the current one.
    pub new_password: String,
    /// A one-time code or a recovery code, if the account has a second factor.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub totp: Option<String>,
}
