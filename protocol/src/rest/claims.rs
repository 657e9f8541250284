//! Imported people, and the claims by which members make their history their own.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::accounts::User;
pub use crate::event::MovedMessage;
use crate::{
    ids::{CommunityId, EntryId, UserId},
    time::Timestamp,
};

/// A person from an imported archive, as the community's owner sees them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ImportedPerson {
    /// The account that the import created. Nobody can sign in to it.
    pub user: User,
    /// Their name in the archive.
    pub name: String,
    /// Their address in the archive.
    pub email: Option<String>,
    /// Whether they had been deactivated, or their name was removed here.
    pub disabled: bool,
    /// The member who has claimed them.
    pub claimed_by: Option<User>,
}

/// A personal link that lets its holder claim an imported person. It is shown once.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ClaimLink {
    /// The person.
    pub person: ImportedPerson,
    /// The path of the page, on any node. The token follows the `#`.
    pub path: String,
    /// When it expires.
    pub expires_at: Timestamp,
}

/// `POST /v1/communities/{c}/claim-links`.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct NewClaimLinks {
    /// One person. Without it, a page of all who are unclaimed and neither bots nor deactivated.
    #[serde(default)]
    pub person: Option<UserId>,
    /// Where to continue: `next` from the previous page.
    #[serde(default)]
    pub cursor: Option<String>,
    /// Makes links only for people with an address, and mails them in this language, such as `en`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mail: Option<String>,
}

/// The token of a claim link.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ClaimToken {
    /// What follows the `#` of the link.
    pub token: String,
}

/// `POST /v1/claims/register`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct RegisterByClaim {
    /// What follows the `#` of the link.
    pub token: String,
    /// The name of the new account.
    pub name: String,
    /// Its password.
    pub password: String,
}

impl fmt::Debug for RegisterByClaim {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RegisterByClaim").field("name", &self.name).finish_non_exhaustive()
    }
}

/// What a claim link leads to.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ClaimOffer {
    /// The community.
    pub community: CommunityId,
    /// Its name.
    pub community_name: String,
    /// The imported person.
    pub person: User,
    /// Their name in the archive.
    pub name: String,
}

/// `PUT /v1/communities/{c}/people/{u}/claim`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct AssignClaim {
    /// The member who gets the person's history.
    pub user: UserId,
}

/// `POST /v1/communities/{c}/claim-requests`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct NewClaimRequest {
    /// The imported person whom the caller claims to be.
    pub person: UserId,
    /// Anything that helps the owner decide, in at most 512 characters.
    #[serde(default)]
    pub note: String,
}

/// A member's request to claim an imported person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ClaimRequest {
    /// Its id.
    pub id: EntryId,
    /// The imported person.
    pub person: User,
    /// Who asks.
    pub user: User,
    /// What they wrote to the owner.
    pub note: String,
    /// When.
    pub created_at: Timestamp,
}

/// `POST /v1/communities/{c}/people/{u}/remove`.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct RemovePerson {
    /// Whether to remove their name, address and picture.
    #[serde(default)]
    pub name: bool,
    /// Whether to delete their messages.
    #[serde(default)]
    pub messages: bool,
}

/// `POST /v1/users/@me/erase`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct EraseAccount {
    /// The account's password.
    pub password: String,
    /// Whether to delete its messages too. Otherwise they stay, without a name.
    #[serde(default)]
    pub messages: bool,
}

impl fmt::Debug for EraseAccount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("EraseAccount").field("messages", &self.messages).finish_non_exhaustive()
    }
}

/// The result of a removal or an erasure.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Erased {
    /// How many messages were deleted.
    pub messages: u64,
    /// What stays of an account, a phrase each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub remains: Vec<String>,
}
