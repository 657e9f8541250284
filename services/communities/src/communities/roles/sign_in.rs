//! How sign-in affects communities: roles assigned by a provider, and second factors.

use std::collections::BTreeSet;

use hubbub_actors::{
    Caller,
    peers::{MetadataChange, wire::Scope},
};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, UserId},
    names, rest,
    roles::Role,
};

use super::Roles;
use crate::communities::{
    members::{Members, joining::Admission},
    shared::{Action, audited_change::Audience},
};

impl Roles {
    /// Grants or revokes the named role on behalf of a sign-in provider. Granting also admits the user; without a name
    /// it does only that. Returns whether the assignment changed.
    ///
    /// # Errors
    /// `not_found` for the community or the role, `forbidden` for a banned user, `unavailable`.
    pub async fn provide_role(
        &self,
        id: CommunityId,
        user: UserId,
        role: Option<&str>,
        holds: bool,
    ) -> Result<bool, Refusal> {
        let context =
            self.shared.metadata_cache.context(user, id).await?.ok_or_else(|| Refusal::not_found("community"))?;
        if holds && !context.is_member() {
            Members::new(&self.shared).admit(Caller::without_device(user), id, Admission::Operator).await?;
        }
        let Some(name) = role else { return Ok(false) };
        let role = context.policy.roles.iter().find(|role| names::folded(&role.name) == names::folded(name));
        let role = role.ok_or_else(|| Refusal::not_found("role"))?.id;
        if context.roles().any(|held| held.id == role) == holds {
            return Ok(false);
        }
        let action = Action {
            by: context.community.owner,
            community: id,
            reason: Some("set by the sign-in provider".to_owned()),
        };
        self.set_member_role(&action, user, role, holds).await.map(|()| true)
    }

    /// The user's roles that need a second factor, with their communities.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn requiring_roles(&self, user: UserId) -> Result<Vec<(CommunityId, rest::RequiringRole)>, Refusal> {
        let mut found = Vec::new();
        for community in self.shared.metadata_cache.communities_of(user).await? {
            let Some(context) = self.shared.metadata_cache.context(user, community.id).await? else { continue };
            let named = |role: &Role| {
                (community.id, rest::RequiringRole { community: community.name.clone(), role: role.name.clone() })
            };
            found.extend(context.roles().filter(|role| role.needs_second_factor).map(named));
        }
        Ok(found)
    }

    /// Call after a user has got a first second factor, or lost the last. Returns once every node enforces it.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn second_factor_changed(&self, user: UserId) -> Result<(), Refusal> {
        self.shared
            .invalidator
            .metadata_changed(vec![MetadataChange::RoomsOfMember { rooms: Vec::new(), user }])
            .await;
        let communities: BTreeSet<CommunityId> =
            self.requiring_roles(user).await?.into_iter().map(|(id, _)| id).collect();
        for id in communities {
            self.shared.enforce(id, Scope::Community(id), Audience::Member(user)).await;
        }
        Ok(())
    }
}
