//! [`ClaimStore`] in memory.

use std::collections::BTreeSet;

use async_trait::async_trait;
use hubbub_protocol::ids::{CommunityId, EntryId, UserId};

use super::MemStore;
use crate::{
    ClaimStore,
    claims::{Claim, ClaimLink, ClaimRequest},
    effect::ImportKind,
    error::StoreError,
    metadata::User,
};

#[async_trait]
impl ClaimStore for MemStore {
    async fn imported_people(
        &self,
        community: CommunityId,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<(String, User)>, StoreError> {
        let metadata = &self.read("imported people").await?.metadata;
        let here = metadata
            .imported
            .iter()
            .filter(|((of, kind, _), _)| *of == community && *kind == ImportKind::User as u8);
        let mut people: Vec<(String, User)> = here
            .filter_map(|((_, _, name), (id, _))| {
                Some((name.clone(), metadata.users.get(&UserId::from_raw(*id))?.clone()))
            })
            .filter(|(_, user)| user.imported && Some(user.id) > after)
            .collect();
        people.sort_by_key(|(_, user)| user.id);
        people.truncate(limit);
        Ok(people)
    }

    async fn imported_member_count(&self, community: CommunityId) -> Result<u64, StoreError> {
        let metadata = &self.read("a count").await?.metadata;
        let here = metadata
            .imported
            .iter()
            .filter(|((of, kind, _), _)| *of == community && *kind == ImportKind::User as u8);
        let people: BTreeSet<UserId> = here.map(|(_, (id, _))| UserId::from_raw(*id)).collect();
        Ok(people.into_iter().filter(|user| metadata.is_member(community, *user)).count() as u64)
    }

    async fn claim(&self, person: UserId) -> Result<Option<Claim>, StoreError> {
        Ok(self.read("claims").await?.metadata.claims.get(&person).cloned())
    }

    async fn claims(
        &self,
        community: CommunityId,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<Claim>, StoreError> {
        let all = &self.read("claims").await?.metadata.claims;
        let here =
            all.values().filter(|claim| claim.person.community == community && Some(claim.person.user) > after);
        Ok(here.take(limit).cloned().collect())
    }

    async fn claims_of(&self, user: UserId) -> Result<Vec<Claim>, StoreError> {
        Ok(self
            .read("claims")
            .await?
            .metadata
            .claims
            .values()
            .filter(|claim| claim.user == user)
            .cloned()
            .collect())
    }

    async fn put_claim_links(&self, links: &[ClaimLink]) -> Result<(), StoreError> {
        let all = &mut self.write("claim links").await?.metadata.claim_links;
        all.extend(links.iter().map(|link| (link.person, link.clone())));
        Ok(())
    }

    async fn claim_link(&self, hash: &str) -> Result<Option<ClaimLink>, StoreError> {
        Ok(self.read("a claim link").await?.metadata.claim_links.values().find(|link| link.hash == hash).cloned())
    }

    async fn put_claim_request(&self, request: &ClaimRequest) -> Result<(), StoreError> {
        let all = &mut self.write("a claim request").await?.metadata.claim_requests;
        all.retain(|_, other| (other.person, other.user) != (request.person, request.user));
        all.insert(request.id, request.clone());
        Ok(())
    }

    async fn claim_requests(
        &self,
        community: CommunityId,
        user: Option<UserId>,
        after: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<ClaimRequest>, StoreError> {
        let all = &self.read("claim requests").await?.metadata.claim_requests;
        let found = all.values().filter(|request| is_of(request, community, user) && Some(request.id) > after);
        Ok(found.take(limit).cloned().collect())
    }

    async fn delete_claim_request(
        &self,
        community: CommunityId,
        user: Option<UserId>,
        id: EntryId,
    ) -> Result<bool, StoreError> {
        let all = &mut self.write("a claim request").await?.metadata.claim_requests;
        Ok(all.get(&id).is_some_and(|request| is_of(request, community, user)) && all.remove(&id).is_some())
    }
}

fn is_of(request: &ClaimRequest, community: CommunityId, user: Option<UserId>) -> bool {
    request.community == community && user.is_none_or(|user| user == request.user)
}
