//! Makes and undoes claims of imported people.
//!
//! The claimant takes the imported person's place in private rooms and conversations, and the person stops being a
//! member. Their [`rights`] are handed over too. [`hubbub_actors::claims`] does the rest when messages are read.
//!
//! # Invariants
//!
//! * Only a member can be claimed, and the claim ends that membership, so two claims of one person cannot both succeed.

mod offers;
mod rights;

use std::{
    collections::{BTreeSet, HashSet},
    sync::Arc,
};

use hubbub_actors::{
    Caller,
    answer::OrUnavailable as _,
    peers::{MetadataChange, wire::Scope},
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{CommunityId, RoomId, UserId},
};
use hubbub_storage::{Effect, claims::Claim, effect::ImportKind, metadata};
use serde_json::{Map, json};

use super::{
    members::Members,
    shared::{
        Action, Shared,
        audited_change::{Audience, Decision, State},
    },
};

fn conflict(message: &str) -> Refusal {
    Refusal::new(ErrorCode::Conflict, message)
}

fn decision(state: &State, claim: &Claim, action: &str, effects: Vec<Effect>) -> Decision {
    let (person, user) = (claim.person.user, claim.user);
    let undone = action == UNDONE;
    let changed = Map::from_iter([("claim".to_owned(), json!({"person": person, "user": user, "undone": undone}))]);
    Decision {
        body: EventBody::CommunityUpdated { changed },
        audit: Some(state.audit(action).about_user(user).with_values(&json!({"person": person}))),
        effects,
        audience: Audience::Member(user),
    }
}

const UNDONE: &str = "claim.undone";

/// Imported people, and the claims by which members take over their history.
#[derive(Debug, Clone)]
pub struct ImportedPeople {
    shared: Arc<Shared>,
}

impl ImportedPeople {
    pub(crate) fn new(shared: &Arc<Shared>) -> Self {
        Self { shared: shared.clone() }
    }

    /// Checks that the community's owner acts. Claims open private conversations, so no role is enough.
    pub(crate) async fn require_owner(&self, action: &Action) -> Result<(), Refusal> {
        if self.shared.context(action.by, action.community).await?.is_owner() {
            return Ok(());
        }
        Err(Refusal::new(ErrorCode::Forbidden, "only the community's owner manages imported people"))
    }

    /// An imported person of the community, with their name in the archive.
    pub(crate) async fn imported_person(
        &self,
        id: CommunityId,
        person: UserId,
    ) -> Result<(String, metadata::User), Refusal> {
        let store = &self.shared.env.store;
        let mut names = store.imported_names(id, ImportKind::User, &[person.raw()]).await.or_unavailable()?;
        let user = store.user(person).await.or_unavailable()?.filter(|user| user.imported);
        names.remove(&person.raw()).zip(user).ok_or_else(|| Refusal::not_found("imported person"))
    }

    /// The owner gives an imported person's history to a member.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `conflict`, `unavailable`.
    pub async fn assign_claim(&self, action: &Action, person: UserId, user: UserId) -> Result<(), Refusal> {
        self.require_owner(action).await?;
        self.shared
            .metadata_cache
            .member(action.community, user)
            .await?
            .ok_or_else(|| Refusal::not_found("member"))?;
        self.make_claim(action, person, user, false).await
    }

    /// Gives a person's history to `user`, who is a member.
    pub(crate) async fn make_claim(
        &self,
        action: &Action,
        person: UserId,
        user: UserId,
        joined: bool,
    ) -> Result<(), Refusal> {
        let store = &self.shared.env.store;
        if self.imported_person(action.community, person).await?.1.claimed_by == Some(user) {
            return Ok(());
        }
        if store.user(user).await.or_unavailable()?.is_none_or(|user| user.imported || user.bot || user.disabled) {
            return Err(conflict("only somebody who can sign in may claim an imported person"));
        }
        let ids = |rooms: Vec<metadata::Room>| rooms.iter().map(|room| room.id).collect::<BTreeSet<RoomId>>();
        let rooms = ids(store.own_rooms(person).await.or_unavailable()?);
        let gained = &rooms - &ids(store.own_rooms(user).await.or_unavailable()?);
        let claimant = store.member(action.community, user).await.or_unavailable()?;
        let claimant = claimant.ok_or_else(|| Refusal::not_found("member"))?;
        let decide = |state: &State| {
            let gone = || conflict("this person has been claimed already, or was removed from the community");
            let person = (**state.subject.member.as_ref().ok_or_else(gone)?).clone();
            let (rights, mut effects) = rights::hand_over(state, &person, &claimant)?;
            effects.extend(rooms.iter().map(|&room| Effect::RemoveRoomMember { room, user: person.user }));
            effects.extend(gained.iter().map(|&room| Effect::PutRoomMember { room, user }));
            effects.push(Effect::RemoveMember { community: state.id(), user: person.user });
            let claim = Claim { person, user, rooms: rooms.clone(), gained: gained.clone(), joined, rights };
            effects.push(Effect::PutClaim(Box::new(claim.clone())));
            Ok(Some(decision(state, &claim, "claim.made", effects)))
        };
        let state = self.shared.audited_change(action, person, &decide).await?;
        if state.subject.member.is_some_and(|person| person.nickname.is_some()) {
            self.shared.push_nicknames(user).await;
        }
        Ok(())
    }

    /// Undoes a claim. The claimant keeps what they wrote themselves, and loses what the claim gave them.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn undo_claim(&self, action: &Action, person: UserId) -> Result<(), Refusal> {
        self.require_owner(action).await?;
        let store = &self.shared.env.store;
        let claim =
            store.claim(person).await.or_unavailable()?.filter(|claim| claim.person.community == action.community);
        let claim = claim.ok_or_else(|| Refusal::not_found("claim"))?;
        let mut others = store.claims_of(claim.user).await.or_unavailable()?;
        others.retain(|other| other.person.community == action.community && other.person.user != person);
        // Access that another claim of this member also grants is transferred to that claim.
        let mut lost = claim.gained.clone();
        for other in &mut others {
            other.gained.extend(&(&lost & &other.rooms));
            other.joined |= claim.joined;
            lost = &lost - &other.rooms;
        }
        let lost_rights = rights::lost(&claim, &mut others);
        let claimant = store.member(action.community, claim.user).await.or_unavailable()?;
        let rooms = store.rooms(&claim.rooms.iter().copied().collect::<Vec<_>>()).await.or_unavailable()?;
        let decide = |state: &State| {
            if state.subject.member.is_some() {
                return Err(Refusal::not_found("claim"));
            }
            let mut effects = vec![Effect::DeleteClaim(person), Effect::PutMember(claim.person.clone())];
            effects.extend(rooms.iter().map(|room| Effect::PutRoomMember { room: room.id, user: person }));
            effects.extend(lost.iter().map(|&room| Effect::RemoveRoomMember { room, user: claim.user }));
            effects.extend(rights::take_back(state, &claim, &lost_rights, claimant.as_ref())?);
            effects.extend(others.iter().cloned().map(Box::new).map(Effect::PutClaim));
            Ok(Some(decision(state, &claim, UNDONE, effects)))
        };
        let state = self.shared.audited_change(action, person, &decide).await?;
        if claim.person.nickname.is_some() {
            self.shared.push_nicknames(claim.user).await;
        }
        for room in rooms.iter().filter(|room| room.community.is_none() && lost.contains(&room.id)) {
            self.shared.invalidator.recheck(Scope::Room(room.id), Some(claim.user)).await;
        }
        if !claim.joined || !others.is_empty() || claim.user == state.actor.community.owner {
            return Ok(());
        }
        let (owner, reason) = (Caller::without_device(action.by), Some("the claim was undone".to_owned()));
        match Members::new(&self.shared).remove_member(owner, action.community, claim.user, reason).await {
            Err(refusal) if refusal.code == ErrorCode::NotFound => Ok(()),
            removed => removed,
        }
    }

    /// Applies a room's member list from a later archive to claimed people. `requested` are the imported people on that
    /// list, and `claims` are all claims in the community.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn move_claimants(
        &self,
        room: RoomId,
        requested: &HashSet<UserId>,
        claims: &mut [Claim],
    ) -> Result<(), Refusal> {
        let store = &self.shared.env.store;
        let is_wanted = |claim: &Claim| requested.contains(&claim.person.user);
        let staying: HashSet<UserId> =
            claims.iter().filter(|claim| is_wanted(claim)).map(|claim| claim.user).collect();
        for known in claims.iter_mut().filter(|claim| is_wanted(claim) != claim.rooms.contains(&room)) {
            // The claim may have been undone since the list was read.
            let Some(mut claim) = store.claim(known.person.user).await.or_unavailable()? else { continue };
            let (user, community) = (claim.user, claim.person.community);
            let change = if is_wanted(&claim) {
                claim.rooms.insert(room);
                let is_member = self.shared.metadata_cache.member(community, user).await?.is_some();
                let is_new = is_member && !self.shared.metadata_cache.room_member(room, user).await?;
                (is_new && claim.gained.insert(room)).then_some(Effect::PutRoomMember { room, user })
            } else {
                claim.rooms.remove(&room);
                (claim.gained.remove(&room) && !staying.contains(&user))
                    .then_some(Effect::RemoveRoomMember { room, user })
            };
            let is_lost = matches!(change, Some(Effect::RemoveRoomMember { .. }));
            let effects: Vec<Effect> =
                change.into_iter().chain([Effect::PutClaim(Box::new(claim.clone()))]).collect();
            store.apply(&effects).await.or_unavailable()?;
            let metadata = vec![MetadataChange::RoomMember { room, user }];
            self.shared.invalidator.metadata_changed(metadata.clone()).await;
            if is_lost {
                self.shared.invalidator.recheck(Scope::Room(room), Some(user)).await;
            }
            self.shared.push_rooms_of(&metadata).await;
            *known = claim;
        }
        Ok(())
    }
}
