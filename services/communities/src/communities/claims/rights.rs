//! The roles, permissions, overwrites and nickname that a claim hands over, and that undoing it takes back. Pure.

use hubbub_protocol::{error::Refusal, ids::UserId, permissions::Permissions, roles::Overwrite};
use hubbub_storage::{
    Effect, ModerationEffect,
    claims::{Claim, Grants},
    metadata::Member,
};

use crate::communities::shared::audited_change::State;

/// Reassigns the overwrite of `from` to `to`, unless `to` has one; returns whether it did.
fn move_overwrite(list: &mut [Overwrite], from: UserId, to: UserId) -> bool {
    if list.iter().any(|one| one.id == to.into()) {
        return false;
    }
    let Some(overwrite) = list.iter_mut().find(|one| one.id == from.into()) else { return false };
    overwrite.id = to.into();
    list.sort_by_key(|overwrite| overwrite.id);
    true
}

/// Moves overwrites in the rooms and categories that `within` lists, or else in all; notes them in `moved`.
fn move_overwrites(
    state: &State,
    (from, to): (UserId, UserId),
    within: Option<&Grants>,
    moved: &mut Grants,
) -> Result<Vec<Effect>, Refusal> {
    let mut effects = Vec::new();
    for room in state.rooms.iter().filter(|room| within.is_none_or(|within| within.rooms.contains(&room.id))) {
        let mut overwrites = room.overwrites.clone();
        if move_overwrite(&mut overwrites, from, to) {
            moved.rooms.insert(room.id);
            effects.push(ModerationEffect::PutOverwrites(vec![room.id], overwrites).of(state.id()));
        }
    }
    let mut policy = state.policy().clone();
    for category in &mut policy.categories {
        let is_within = within.is_none_or(|within| within.categories.contains(&category.name));
        if is_within && move_overwrite(&mut category.overwrites, from, to) {
            moved.categories.insert(category.name.clone());
        }
    }
    if !moved.categories.is_empty() {
        effects.push(state.put_policy(policy)?);
    }
    Ok(effects)
}

/// What `claimant` gains from `person`, and the effects that grant it.
pub(super) fn hand_over(
    state: &State,
    person: &Member,
    claimant: &Member,
) -> Result<(Grants, Vec<Effect>), Refusal> {
    let user = claimant.user;
    let gained = person.roles.iter().filter(|role| !claimant.roles.contains(role));
    let mut rights = Grants {
        roles: gained.copied().collect(),
        permissions: person.extra_permissions.without(claimant.extra_permissions),
        ..Grants::default()
    };
    let mut effects = move_overwrites(state, (person.user, user), None, &mut rights)?;
    effects.extend(rights.roles.iter().map(|role| ModerationEffect::AddRole(user, *role).of(state.id())));
    if rights.permissions != Permissions::NONE {
        let all = claimant.extra_permissions | rights.permissions;
        effects.push(ModerationEffect::PutPersonalPermissions(user, all).of(state.id()));
    }
    if claimant.nickname.is_none() && person.nickname.is_some() {
        effects.push(ModerationEffect::PutNickname(user, person.nickname.clone()).of(state.id()));
    }
    Ok((rights, effects))
}

/// Transfers to the claimant's `others` the grants that they also cover; returns the rest.
pub(super) fn lost(claim: &Claim, others: &mut [Claim]) -> Grants {
    let mut lost = claim.rights.clone();
    for Claim { person, rights, .. } in others {
        rights.roles.extend(lost.roles.iter().filter(|role| person.roles.contains(role)));
        lost.roles.retain(|role| !person.roles.contains(role));
        rights.permissions = rights.permissions | lost.permissions.within(person.extra_permissions);
        lost.permissions = lost.permissions.without(person.extra_permissions);
    }
    lost
}

/// The effects that take `lost` from the claimant, who may have left.
pub(super) fn take_back(
    state: &State,
    claim: &Claim,
    lost: &Grants,
    claimant: Option<&Member>,
) -> Result<Vec<Effect>, Refusal> {
    let user = claim.user;
    let mut effects = move_overwrites(state, (user, claim.person.user), Some(lost), &mut Grants::default())?;
    effects.extend(lost.roles.iter().map(|role| ModerationEffect::RemoveRole(user, *role).of(state.id())));
    if claimant.is_some_and(|claimant| claimant.nickname.is_some() && claimant.nickname == claim.person.nickname) {
        effects.push(ModerationEffect::PutNickname(user, None).of(state.id()));
    }
    if let Some(claimant) = claimant.filter(|_| lost.permissions != Permissions::NONE) {
        let kept = claimant.extra_permissions.without(lost.permissions);
        effects.push(ModerationEffect::PutPersonalPermissions(user, kept).of(state.id()));
    }
    Ok(effects)
}
