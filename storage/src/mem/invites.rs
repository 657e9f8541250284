//! [`InviteStore`] in memory.

use std::cmp::Reverse;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, UserId},
    time::Timestamp,
};

use super::MemStore;
use crate::{error::StoreError, invites::InviteStore, metadata::Invite};

#[async_trait]
impl InviteStore for MemStore {
    async fn invites_by_code(&self, codes: &[String]) -> Result<Vec<Invite>, StoreError> {
        let invites = &self.read("an invite").await?.metadata.invites;
        Ok(invites.values().filter(|invite| codes.contains(&invite.code)).cloned().collect())
    }

    async fn invites(
        &self,
        community: CommunityId,
        by: Option<UserId>,
        after: Option<(Timestamp, &str)>,
        limit: usize,
    ) -> Result<Vec<Invite>, StoreError> {
        let place = |invite: &Invite| (Reverse(invite.created_at), invite.code.clone());
        let after = after.map(|(made_at, code)| (Reverse(made_at), code.to_owned()));
        let metadata = &self.read("invites").await?.metadata;
        let here = metadata.invites.values().filter(|invite| invite.community == community);
        let here = here.filter(|invite| by.is_none_or(|by| invite.by == by));
        let mut here: Vec<Invite> =
            here.filter(|invite| after.as_ref().is_none_or(|after| place(invite) > *after)).cloned().collect();
        here.sort_by_key(place);
        here.truncate(limit);
        Ok(here)
    }

    async fn add_invite_uses(&self, code: &str, uses: u32, now: Timestamp) -> Result<Option<Invite>, StoreError> {
        let invites = &mut self.write("an invite").await?.metadata.invites;
        let Some(invite) = invites.get_mut(code) else {
            return Ok(None);
        };
        let expired = invite.expires_at.is_some_and(|end| end <= now);
        let used_up = invite.max_uses.is_some_and(|max| invite.uses.saturating_add(uses) > max);
        if expired || used_up {
            return Ok(None);
        }
        invite.uses = invite.uses.saturating_add(uses);
        Ok(Some(invite.clone()))
    }

    async fn give_back_invite(&self, code: &str) -> Result<(), StoreError> {
        if let Some(invite) = self.write("an invite").await?.metadata.invites.get_mut(code) {
            invite.uses = invite.uses.saturating_sub(1);
        }
        Ok(())
    }
}
