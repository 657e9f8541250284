//! Pauses the webhooks and bots of a member who is banned or erased, and who may still know their secrets.

use hubbub_actors::answer::{OrUnavailable as _, unless_refused};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, EntryId, UserId},
};
use hubbub_storage::integrations::{Integration, IntegrationKind};

use super::{Integrations, ORPHANED, is_bot};
use crate::communities::shared::Action;

impl Integrations {
    pub(crate) async fn made_by(&self, community: CommunityId, user: UserId) -> Result<Vec<Integration>, Refusal> {
        let mut all = self.shared.env.store.integrations(community).await.or_unavailable()?;
        all.retain(|one| one.by == user);
        Ok(all)
    }

    /// Pauses what `user` has created in a community, with an audit entry by `by` for each. Returns the bots among
    /// them.
    pub(crate) async fn pause_made_by(
        &self,
        by: UserId,
        community: CommunityId,
        user: UserId,
    ) -> Result<Vec<EntryId>, Refusal> {
        let (action, now) = (Action { by, community, reason: Some(ORPHANED.to_owned()) }, self.shared.env.now());
        let pause = |one: &mut Integration, _: &[Integration]| {
            if one.by == user
                && !std::mem::replace(&mut one.orphaned, true)
                && let IntegrationKind::Outgoing(outgoing) = &mut one.kind
            {
                (outgoing.paused, outgoing.since) = (Some(ORPHANED.to_owned()), now);
            }
            Ok(())
        };
        let mut bots = Vec::new();
        for one in self.made_by(community, user).await? {
            unless_refused(self.edit_integration(&action, one.id, &pause).await)?;
            bots.extend(is_bot(&one).then_some(one.id));
        }
        Ok(bots)
    }
}
