//! Starting a claim: by a personal link from the owner, or by a request that the owner accepts.

use hubbub_actors::{Caller, answer::OrUnavailable as _, briefs::user_brief, name_index::NameQuery};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{CommunityId, EntryId, UserId},
    limits::{CLAIM_REQUESTS_MAX, PAGE_MAX, REASON_CHARS_MAX},
    names::loosely_folded,
    permissions::Permissions,
    push::Push,
    rest,
    text::optional_line,
};
use hubbub_storage::{
    claims::{ClaimLink, ClaimRequest},
    metadata,
};
use serde_json::Map;

use super::ImportedPeople;
use crate::{
    communities::{
        members::{Members, joining::Admission},
        rooms::RoomManager,
        shared::Action,
    },
    secrets,
};

/// How long a link is valid: 30 days.
const LINK_MS: i64 = 30 * 24 * 3_600 * 1_000;
/// Imported people that are read at once to compare their names.
const COMPARED_AT_ONCE: usize = 2_000;

fn unknown_link() -> Refusal {
    Refusal::new(
        ErrorCode::NotFound,
        "this link has expired, was replaced or has been used: ask the owner for a new one",
    )
}

impl ImportedPeople {
    async fn brief_of(&self, user: UserId) -> Result<rest::User, Refusal> {
        Ok(user_brief(&*self.shared.metadata_cache.user(user).await?.ok_or_else(|| Refusal::not_found("user"))?))
    }

    async fn rest_person(&self, name: String, user: metadata::User) -> Result<rest::ImportedPerson, Refusal> {
        let claimed_by = match user.claimed_by {
            Some(claimant) => Some(self.brief_of(claimant).await?),
            None => None,
        };
        Ok(rest::ImportedPerson {
            user: user_brief(&user),
            name,
            email: user.email,
            disabled: user.disabled,
            claimed_by,
        })
    }

    /// Imported people whose name contains `part`, by id after `after`. Only the owner sees their addresses.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn imported_people(
        &self,
        action: &Action,
        part: &str,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<rest::ImportedPerson>, Refusal> {
        let context = self.shared.context(action.by, action.community).await?;
        context.require(Permissions::NONE, "see the members")?;
        let mut people = Vec::new();
        let found = self.named_people(action.community, part, after, limit).await?;
        let ids: Vec<UserId> = found.iter().map(|(_, user)| user.id).collect();
        self.shared.metadata_cache.read_ahead(&ids).await;
        for (name, mut user) in found {
            user.email.take_if(|_| !context.is_owner());
            let shown = self.shared.metadata_cache.user_brief(action.by, &user).await?;
            people.push(rest::ImportedPerson { user: shown, ..self.rest_person(name, user).await? });
        }
        Ok(people)
    }

    /// People are found by any part of their names in the archive, and by their nicknames.
    async fn named_people(
        &self,
        community: CommunityId,
        part: &str,
        mut after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<(String, metadata::User)>, Refusal> {
        let (store, metadata_cache) = (&self.shared.env.store, &self.shared.metadata_cache);
        if part.is_empty() {
            return store.imported_people(community, after, limit).await.or_unavailable();
        }
        let (query, part, mut found) = (NameQuery::new(part), loosely_folded(part), Vec::new());
        let named = metadata_cache
            .with_names(community, |names| names.best_with_nickname(&query, COMPARED_AT_ONCE))
            .await?;
        loop {
            let page = store.imported_people(community, after, COMPARED_AT_ONCE).await.or_unavailable()?;
            after = page.get(COMPARED_AT_ONCE - 1).map(|(_, user)| user.id);
            found.extend(page.into_iter().filter(|(name, user)| {
                named.contains(&user.id)
                    || [name, &user.display].iter().any(|name| loosely_folded(name).contains(&part))
            }));
            if after.is_none() || found.len() >= limit {
                found.truncate(limit);
                return Ok(found);
            }
        }
    }

    /// Creates claim links, replacing earlier ones: for `person`, or for a page of the people who may be expected to
    /// join.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `conflict`, `unavailable`.
    pub async fn make_claim_links(
        &self,
        action: &Action,
        person: Option<UserId>,
        after: Option<UserId>,
        needs_address: bool,
    ) -> Result<rest::Page<rest::ClaimLink>, Refusal> {
        self.require_owner(action).await?;
        let (store, community) = (&self.shared.env.store, action.community);
        let mut people = match person {
            Some(person) => vec![self.imported_person(community, person).await?],
            None => store.imported_people(community, after, PAGE_MAX).await.or_unavailable()?,
        };
        let next = people.last().filter(|_| people.len() == PAGE_MAX).map(|(_, user)| user.id.to_string());
        people.retain(|(_, user)| user.claimed_by.is_none() && (person.is_some() || !user.bot && !user.disabled));
        if person.is_some() && people.is_empty() {
            return Err(Refusal::new(ErrorCode::Conflict, "this person has been claimed: undo that first"));
        }
        people.retain(|(_, user)| user.email.is_some() || !needs_address);
        let (mut items, mut links, expires_at) = (Vec::new(), Vec::new(), self.shared.env.now().plus_ms(LINK_MS));
        for (name, user) in people {
            let token = secrets::token();
            links.push(ClaimLink { community, person: user.id, hash: secrets::hash(&token), expires_at });
            items.push(rest::ClaimLink {
                person: self.rest_person(name, user).await?,
                path: format!("/claim#{token}"),
                expires_at,
            });
        }
        if !links.is_empty() {
            store.put_claim_links(&links).await.or_unavailable()?;
        }
        Ok(rest::Page { items, next })
    }

    /// Previews the claim behind a link.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn claim_offer(&self, token: &str) -> Result<rest::ClaimOffer, Refusal> {
        let link = self.shared.env.store.claim_link(&secrets::hash(token)).await.or_unavailable()?;
        let ClaimLink { community, person, .. } =
            link.filter(|link| link.expires_at > self.shared.env.now()).ok_or_else(unknown_link)?;
        self.shared.metadata_cache.member(community, person).await?.ok_or_else(unknown_link)?;
        let (name, user) = self.imported_person(community, person).await?;
        let community_name = self.shared.metadata(community).await?.name.clone();
        Ok(rest::ClaimOffer { community, community_name, person: user_brief(&user), name })
    }

    /// Claims the person that a link leads to, and joins their community.
    ///
    /// # Errors
    /// `not_found`, `forbidden` for a banned user, `conflict`, `unavailable`.
    pub async fn claim_by_link(&self, caller: Caller, token: &str) -> Result<rest::Joined, Refusal> {
        let rest::ClaimOffer { community, person, .. } = self.claim_offer(token).await?;
        let joined = self.shared.metadata_cache.member(community, caller.user).await?.is_none();
        Members::new(&self.shared).admit(caller, community, Admission::Operator).await?;
        self.make_claim(&Action { by: caller.user, community, reason: None }, person.id, caller.user, joined)
            .await?;
        Ok(rest::Joined {
            community: self.shared.community_for(caller, community).await?,
            rooms: RoomManager::new(&self.shared).rooms(caller, community).await?,
        })
    }

    async fn rest_request(&self, request: ClaimRequest) -> Result<rest::ClaimRequest, Refusal> {
        let ClaimRequest { id, person, user, note, created_at, .. } = request;
        Ok(rest::ClaimRequest {
            id,
            person: self.brief_of(person).await?,
            user: self.brief_of(user).await?,
            note,
            created_at,
        })
    }

    /// Asks the owner for an imported person's history.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `conflict`, `unavailable`.
    pub async fn request_claim(
        &self,
        caller: Caller,
        id: CommunityId,
        body: rest::NewClaimRequest,
    ) -> Result<rest::ClaimRequest, Refusal> {
        let (env, user, person) = (&self.shared.env, caller.user, body.person);
        let context = self.shared.require(caller, id, Permissions::NONE, "claim a person here").await?;
        let note = optional_line("note", body.note, REASON_CHARS_MAX)?;
        if self.imported_person(id, person).await?.1.claimed_by.is_some() {
            return Err(Refusal::new(
                ErrorCode::Conflict,
                "this person has been claimed: if that is wrong, tell the owner",
            ));
        }
        let _lock = self.shared.user_locks.lock(user).await;
        let open = env.store.claim_requests(id, Some(user), None, CLAIM_REQUESTS_MAX).await.or_unavailable()?;
        if open.iter().filter(|other| other.person != person).count() >= CLAIM_REQUESTS_MAX {
            return Err(Refusal::new(
                ErrorCode::Conflict,
                format!("you have {CLAIM_REQUESTS_MAX} open requests: withdraw one first"),
            ));
        }
        let request = ClaimRequest {
            id: EntryId::from_raw(env.next_id()),
            community: id,
            person,
            user,
            note,
            created_at: env.now(),
        };
        env.store.put_claim_request(&request).await.or_unavailable()?;
        let changed = Map::from_iter([("claim_requested".to_owned(), true.into())]);
        self.shared.notifier.push(
            &[context.community.owner],
            &Push::Community { community: id, removed: false, changed },
            None,
        );
        self.rest_request(request).await
    }

    /// Whose requests the caller may see and delete: the owner all, a member their own.
    async fn requester(&self, caller: Caller, id: CommunityId) -> Result<Option<UserId>, Refusal> {
        let context = self.shared.require(caller, id, Permissions::NONE, "see requests for claims").await?;
        Ok(Some(caller.user).filter(|_| !context.is_owner()))
    }

    /// Open requests, oldest first.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn claim_requests(
        &self,
        caller: Caller,
        id: CommunityId,
        after: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<rest::ClaimRequest>, Refusal> {
        let (user, mut shown) = (self.requester(caller, id).await?, Vec::new());
        for request in self.shared.env.store.claim_requests(id, user, after, limit).await.or_unavailable()? {
            shown.push(self.rest_request(request).await?);
        }
        Ok(shown)
    }

    /// Declines or withdraws a request.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn delete_claim_request(
        &self,
        caller: Caller,
        id: CommunityId,
        request: EntryId,
    ) -> Result<(), Refusal> {
        let user = self.requester(caller, id).await?;
        let was_there = self.shared.env.store.delete_claim_request(id, user, request).await.or_unavailable()?;
        if was_there { Ok(()) } else { Err(Refusal::not_found("request")) }
    }
}
