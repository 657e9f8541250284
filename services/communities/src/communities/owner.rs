//! Community ownership and its transfer.
//!
//! # Order of effects
//!
//! The new owner becomes a member before the transfer. Once the transfer is stored, every node invalidates its
//! cached owner and removes the former owner from rooms that only ownership gave access to; then the response is
//! sent. The next event in every room is therefore checked against the new metadata.

use hubbub_actors::{
    Caller,
    answer::OrUnavailable as _,
    peers::{
        MetadataChange,
        wire::{Scope, Who},
    },
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{CommunityId, DeviceId, UserId},
    rest,
};
use hubbub_storage::metadata;
use serde_json::Map;

use super::{
    Communities,
    members::{Members, joining::Admission},
    shared::rest_community_with,
};

impl Communities {
    /// Transfers the caller's community to another member.
    ///
    /// # Errors
    /// `forbidden` if the caller is not the owner, `conflict` if the recipient is not a member or cannot sign in,
    /// `not_found`, `unavailable`.
    pub async fn hand_over(&self, caller: Caller, id: CommunityId, to: UserId) -> Result<rest::Community, Refusal> {
        self.shared.permissions(caller, id).await?;
        let community = self.shared.metadata(id).await?;
        if community.owner == to {
            // A retry after a lost response.
            return self.shared.community_for(caller, id).await;
        }
        if community.owner != caller.user {
            return Err(not_the_owner());
        }
        if self.shared.metadata_cache.member(id, to).await?.is_none() {
            let refusal = Refusal::new(ErrorCode::Conflict, "the next owner has to be a member: invite them first");
            return Err(Refusal { field: Some("user".to_owned()), ..refusal });
        }
        let (community, count) = self.change_owner(caller.user, id, to, Some(caller.user)).await?;
        let shown =
            self.shared.rest_community(&community).await.unwrap_or_else(|_| rest_community_with(&community, count));
        Ok(self.shared.with_permissions(caller, shown).await)
    }

    /// Transfers any community on behalf of an operator; `by` is the operator's account, if any. The new owner
    /// becomes a member.
    ///
    /// # Errors
    /// `conflict` if the recipient cannot sign in, `not_found`, `unavailable`.
    pub async fn hand_over_for(
        &self,
        by: Option<UserId>,
        id: CommunityId,
        to: UserId,
    ) -> Result<metadata::Community, Refusal> {
        let owner = self.shared.metadata(id).await?.owner;
        self.check_can_own(to).await?;
        // A placeholder device: this request does not come from a session.
        Members::new(&self.shared)
            .admit(Caller { user: to, device: DeviceId::from_raw(0) }, id, Admission::Operator)
            .await?;
        Ok(self.change_owner(by.unwrap_or(owner), id, to, None).await?.0)
    }

    async fn check_can_own(&self, user: UserId) -> Result<(), Refusal> {
        let read = self.shared.env.store.user(user).await;
        let user = read.or_unavailable()?.ok_or_else(|| Refusal::not_found("user"))?;
        if user.disabled || user.imported || user.bot {
            let message = format!("nobody signs in to the account {}: it can own nothing", user.name);
            return Err(Refusal { field: Some("user".to_owned()), ..Refusal::new(ErrorCode::Conflict, message) });
        }
        Ok(())
    }

    /// Makes `to` the owner, provided that `from` is `None` or still the owner. Also returns the member count.
    async fn change_owner(
        &self,
        by: UserId,
        id: CommunityId,
        to: UserId,
        from: Option<UserId>,
    ) -> Result<(metadata::Community, u64), Refusal> {
        self.check_can_own(to).await?;
        let count = self.shared.env.store.member_count(id).await.or_unavailable()?;
        let (community, former) = self
            .shared
            .change_community(by, id, |community| {
                if from.is_some_and(|from| from != community.owner) {
                    return Err(not_the_owner());
                }
                let changed = Map::from_iter([("owner".to_owned(), to.to_string().into())]);
                let event = (community.owner != to).then_some(EventBody::CommunityUpdated { changed });
                Ok((event, metadata::Community { owner: to, ..community.clone() }, community.owner))
            })
            .await?;
        if former != to {
            self.shared.invalidator.metadata_changed(vec![MetadataChange::Community(id)]).await;
            self.shared.invalidator.recheck(Scope::Community(id), Some(former)).await;
            self.shared
                .push_without_sync(id, Who::Members, Map::from_iter([("owner".to_owned(), to.to_string().into())]))
                .await;
        }
        Ok((community, count))
    }
}

fn not_the_owner() -> Refusal {
    Refusal::new(ErrorCode::Forbidden, "only its owner, or an operator, hands a community over")
}
