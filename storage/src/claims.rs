//! Imported people and who has claimed them.
//!
//! A claim changes no message: readers show the claimant in place of the imported account. It is written by
//! [`Effect`](crate::Effect)s, together with the memberships that it moves.

use std::{collections::BTreeSet, fmt::Debug};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, EntryId, RoleId, RoomId, UserId},
    permissions::Permissions,
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

use crate::{
    error::StoreError,
    metadata::{Member, User},
};

/// An imported person whom a member has claimed, with what is needed to undo that.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claim {
    /// The imported person's membership before the claim.
    pub person: Member,
    /// The claimant.
    pub user: UserId,
    /// The person's private rooms and conversations.
    pub rooms: BTreeSet<RoomId>,
    /// Those of them that the claimant got through the claim.
    pub gained: BTreeSet<RoomId>,
    /// Whether the claimant joined the community through the claim.
    pub joined: bool,
    /// The rights that the claimant got through the claim.
    #[serde(default)]
    pub rights: Grants,
}

/// Rights that a claim has handed over.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Grants {
    pub roles: BTreeSet<RoleId>,
    /// Personal permissions.
    pub permissions: Permissions,
    /// The rooms in which the person's overwrite became the claimant's.
    pub rooms: BTreeSet<RoomId>,
    /// The categories in which it did.
    pub categories: BTreeSet<String>,
}

/// The one valid link to an imported person.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClaimLink {
    pub community: CommunityId,
    /// The imported person.
    pub person: UserId,
    /// The hash of its token.
    pub hash: String,
    /// When it expires.
    pub expires_at: Timestamp,
}

/// A request for a claim, which waits for the community's owner.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClaimRequest {
    pub id: EntryId,
    pub community: CommunityId,
    /// The imported person.
    pub person: UserId,
    /// The requester.
    pub user: UserId,
    /// What they wrote to the owner.
    pub note: String,
    pub created_at: Timestamp,
}

#[async_trait]
pub trait ClaimStore: Send + Sync + Debug {
    /// A community's imported people with their names in the archive, by id after `after`, at most `limit`.
    async fn imported_people(
        &self,
        community: CommunityId,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<(String, User)>, StoreError>;

    /// How many of a community's members are imported people.
    async fn imported_member_count(&self, community: CommunityId) -> Result<u64, StoreError>;

    /// The claim of an imported person.
    async fn claim(&self, person: UserId) -> Result<Option<Claim>, StoreError>;

    /// The claims in a community, by person after `after`, at most `limit`.
    async fn claims(
        &self,
        community: CommunityId,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<Claim>, StoreError>;

    /// The claims that `user` has made, by person.
    async fn claims_of(&self, user: UserId) -> Result<Vec<Claim>, StoreError>;

    /// Stores links, each in place of its person's earlier one.
    async fn put_claim_links(&self, links: &[ClaimLink]) -> Result<(), StoreError>;

    /// The link with this hash, expired or not.
    async fn claim_link(&self, hash: &str) -> Result<Option<ClaimLink>, StoreError>;

    /// Stores a request, in place of the same member's earlier one for that person.
    async fn put_claim_request(&self, request: &ClaimRequest) -> Result<(), StoreError>;

    /// Requests in a community, optionally only those of `user`; by id after `after`, at most `limit`.
    async fn claim_requests(
        &self,
        community: CommunityId,
        user: Option<UserId>,
        after: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<ClaimRequest>, StoreError>;

    /// Deletes a request, optionally only if it is that of `user`. Returns whether there was one.
    async fn delete_claim_request(
        &self,
        community: CommunityId,
        user: Option<UserId>,
        id: EntryId,
    ) -> Result<bool, StoreError>;
}
