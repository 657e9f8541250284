//! Members take and drop self-assignable roles.

use hubbub_actors::{
    answer::OrUnavailable as _,
    peers::{MetadataChange, wire::Scope},
    permissions::MemberContext,
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    permissions::Permissions,
    roles::Role,
};
use hubbub_storage::ModerationEffect;

use super::{Roles, self_assignable::check_is_harmless};
use crate::communities::shared::audited_change::Audience;

impl Roles {
    /// A member takes or drops a self-assignable role. Unlike an audited change this is not serialised, or a crowd on
    /// the welcome page would hold up joins and moderators.
    pub(super) async fn choose_role(
        &self,
        member: &MemberContext,
        role: &Role,
        holds: bool,
    ) -> Result<(), Refusal> {
        let (shared, community, user) = (&*self.shared, member.community.id, member.user);
        member.require(Permissions::NONE, "choose roles here")?;
        if member.timed_out_until().is_some() {
            return Err(Refusal::new(
                ErrorCode::Forbidden,
                "you can choose roles again once your timeout has ended",
            ));
        }
        if member.roles().any(|held| held.id == role.id) == holds {
            return Ok(());
        }
        let rooms = shared.metadata_cache.rooms_of(community).await?;
        let change = if holds {
            // A node of an earlier release may have added permissions to the role.
            check_is_harmless(role, &member.policy, &rooms)?;
            ModerationEffect::AddRole(user, role.id)
        } else {
            ModerationEffect::RemoveRole(user, role.id)
        };
        shared.env.store.apply(&[change.of(community)]).await.or_unavailable()?;
        shared.invalidator.metadata_changed(vec![MetadataChange::RoomsOfMember { rooms: Vec::new(), user }]).await;
        shared.start_markers(member, &rooms).await;
        shared.enforce(community, Scope::Community(community), Audience::Member(user)).await;
        let roles = shared.subject(member, user).await?.roles().map(|role| role.id.to_string()).collect();
        shared.record_or_warn(community.log(), user, EventBody::MemberUpdated { user, roles }).await;
        Ok(())
    }
}
