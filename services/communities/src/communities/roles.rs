//! Roles, who holds them, and personal permissions.

mod choosing;
mod explaining;
pub(super) mod overwrites;
mod self_assignable;
mod sign_in;

use std::sync::Arc;

use hubbub_actors::{Caller, permissions::MemberContext};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{CommunityId, RoleId, UserId},
    limits::ROLES_MAX,
    names,
    permissions::Permissions,
    rest,
    roles::{Overwrite, Role},
};
use hubbub_storage::{Effect, ModerationEffect, metadata};
use serde_json::{Value, json};

use super::shared::{
    Action, Shared,
    audited_change::{Audience, Decision, State},
};
use crate::look_alike::look_alike;

/// The highest position that can be requested.
const POSITION_MAX: u32 = 100_000;
/// The permissions whose loss can hide a room or the community's log.
const VISIBILITY_PERMISSIONS: Permissions =
    Permissions(Permissions::VIEW.0 | Permissions::VIEW_AUDIT.0 | Permissions::ADMINISTRATOR.0);

/// Roles, overwrites and personal permissions.
#[derive(Debug, Clone)]
pub struct Roles {
    shared: Arc<Shared>,
}

impl Roles {
    pub(crate) fn new(shared: &Arc<Shared>) -> Self {
        Self { shared: shared.clone() }
    }

    /// The roles of a community by id, which puts the role of everyone first.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn roles(&self, caller: Caller, id: CommunityId) -> Result<Vec<Role>, Refusal> {
        Ok(self.shared.require(caller, id, Permissions::NONE, "see the roles").await?.all_roles())
    }

    /// How many members each role has, in the order of [`Self::roles`].
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn role_counts(&self, caller: Caller, id: CommunityId) -> Result<Vec<rest::RoleCount>, Refusal> {
        let (roles, rosters) = (self.roles(caller, id).await?, &self.shared.member_lists.rosters);
        let (mut counts, all) = rosters.with(id, |roster| (roster.role_counts(), roster.count() as u64)).await?;
        counts.insert(id.everyone(), all);
        let count = |role: &Role| rest::RoleCount { role: role.id, members: counts.remove(&role.id).unwrap_or(0) };
        Ok(roles.iter().map(count).collect())
    }

    /// Creates a role.
    ///
    /// # Errors
    /// `bad_request`, `conflict`, `forbidden`, `not_found`, `unavailable`.
    pub async fn create_role(&self, action: &Action, request: rest::CreateRole) -> Result<Role, Refusal> {
        let id = RoleId::from_raw(self.shared.env.next_id());
        let rest::CreateRole {
            name,
            permissions,
            colour,
            position,
            above,
            listed_separately,
            mentionable,
            self_assignable,
        } = request;
        if position.is_some() && above.is_some() {
            return Err(Refusal::field("above", "give either `position` or `above`"));
        }
        let change = rest::UpdateRole {
            name: Some(name),
            permissions: Some(permissions),
            colour,
            position,
            listed_separately,
            mentionable,
            needs_second_factor: None,
            self_assignable,
        };
        let blank = Role {
            id,
            name: String::new(),
            permissions: Permissions::NONE,
            colour: None,
            position: 1,
            listed_separately: false,
            mentionable: false,
            needs_second_factor: false,
            self_assignable: false,
        };
        let created = |state: &State| -> Result<Role, Refusal> {
            let below = above.map(|role| managed(state, role)).transpose()?.map_or(0, |role| role.position);
            changed(state, &Role { position: below + 1, ..blank.clone() }, &change)
        };
        let decide = |state: &State| {
            state.actor.require(Permissions::MANAGE_ROLES, "manage roles")?;
            let (role, mut policy) = (created(state)?, state.policy().clone());
            if policy.roles.len() >= ROLES_MAX {
                let message = format!("a community has at most {ROLES_MAX} roles: delete one first");
                return Err(Refusal::new(ErrorCode::Conflict, message));
            }
            if position.is_none() {
                // Once the others have moved up, the actor's role is above the new one.
                state.actor.check_above(u32::from(state.actor.assigned_roles().next().is_none()))?;
                free_position(&mut policy.roles, role.position);
            }
            let audit = state.audit("role.created").about(&id, &role.name).with_values(&json!(role));
            let mut effects = Vec::from_iter(self_assignable::effect(state, &blank, &role));
            policy.roles.push(role);
            policy.roles.sort_by_key(|role| role.id);
            effects.push(state.put_policy(policy)?);
            Ok(Some(Decision {
                body: EventBody::RoleUpdated { role: id, deleted: false },
                audit: Some(audit),
                effects,
                audience: Audience::Members { may_hide: false },
            }))
        };
        created(&self.shared.audited_change(action, action.by, &decide).await?)
    }

    /// Changes a role.
    ///
    /// # Errors
    /// `bad_request`, `conflict`, `forbidden`, `not_found`, `unavailable`.
    pub async fn update_role(
        &self,
        action: &Action,
        id: RoleId,
        change: rest::UpdateRole,
    ) -> Result<Role, Refusal> {
        let decide = |state: &State| {
            let before = managed(state, id)?;
            let after = changed(state, &before, &change)?;
            if after == before {
                return Ok(None);
            }
            let audit =
                state.audit("role.updated").about(&id, &after.name).with_changes(&json!(before), &json!(after));
            let may_hide =
                before.permissions.without(after.permissions).within(VISIBILITY_PERMISSIONS) != Permissions::NONE;
            let may_hide = may_hide || after.needs_second_factor && !before.needs_second_factor;
            let may_hide = may_hide || after.self_assignable != before.self_assignable;
            let effect = if id == state.id().everyone() {
                let community = (*state.actor.community).clone();
                Effect::PutCommunity(Box::new(metadata::Community {
                    member_permissions: after.permissions,
                    ..community
                }))
            } else {
                let mut policy = state.policy().clone();
                policy.roles.iter_mut().filter(|role| role.id == id).for_each(|role| role.clone_from(&after));
                state.put_policy(policy)?
            };
            let body = EventBody::RoleUpdated { role: id, deleted: false };
            Ok(Some(Decision {
                body,
                audit: Some(audit),
                effects: [effect].into_iter().chain(self_assignable::effect(state, &before, &after)).collect(),
                audience: Audience::Members { may_hide },
            }))
        };
        let state = self.shared.audited_change(action, action.by, &decide).await?;
        changed(&state, &managed(&state, id)?, &change)
    }

    /// Deletes a role, with its overwrites.
    ///
    /// # Errors
    /// `bad_request` for the role of everyone, `forbidden`, `not_found`, `unavailable`.
    pub async fn delete_role(&self, action: &Action, id: RoleId) -> Result<(), Refusal> {
        let decide = |state: &State| {
            let role = assignable(state, id)?;
            let is_other = |overwrite: &Overwrite| overwrite.id != id.into();
            let mut policy = state.policy().clone();
            policy.roles.retain(|role| role.id != id);
            policy.categories.iter_mut().for_each(|category| category.overwrites.retain(is_other));
            policy.automod.iter_mut().for_each(|rule| rule.settings.exempt_roles.retain(|exempt| *exempt != id));
            let rooms = state.rooms.iter().filter(|room| !room.overwrites.iter().all(is_other)).map(|room| {
                ModerationEffect::PutOverwrites(
                    vec![room.id],
                    room.overwrites.iter().copied().filter(is_other).collect(),
                )
            });
            let changes = rooms.chain([ModerationEffect::PutPolicy(policy), ModerationEffect::ClearRole(id)]);
            let changes =
                changes.chain(role.self_assignable.then_some(ModerationEffect::SetSelfAssignable(id, false)));
            Ok(Some(Decision {
                body: EventBody::RoleUpdated { role: id, deleted: true },
                audit: Some(
                    state.audit("role.deleted").about(&id, &role.name).with_changes(&json!(role), &Value::Null),
                ),
                effects: changes.map(|change| change.of(state.id())).collect(),
                audience: Audience::Members { may_hide: true },
            }))
        };
        self.shared.audited_change(action, action.by, &decide).await.map(drop)
    }

    /// Gives a role to a member, or takes it away.
    ///
    /// # Errors
    /// `bad_request` for the role of everyone, `forbidden`, `not_found`, `unavailable`.
    pub async fn set_member_role(
        &self,
        action: &Action,
        user: UserId,
        id: RoleId,
        holds: bool,
    ) -> Result<(), Refusal> {
        let actor = self.shared.context(action.by, action.community).await?;
        if let Some(role) = actor.policy.role(id).filter(|role| role.self_assignable && user == action.by) {
            return self.choose_role(&actor, role, holds).await;
        }
        let decide = |state: &State| {
            let role = assignable(state, id)?;
            state.actor.check_not_below(state.member()?)?;
            if holds {
                state.actor.check_may_give(&role)?;
            }
            if holds && user == action.by {
                MemberContext::check_has(state.actor.in_community(), role.permissions)?;
            }
            let held: Vec<RoleId> = state.subject.roles().map(|role| role.id).collect();
            if held.contains(&id) == holds {
                return Ok(None);
            }
            let roles =
                held.iter().filter(|role| **role != id).chain(holds.then_some(&id)).map(ToString::to_string);
            let named = json!({"role": role.name});
            let (change, audit) = if holds {
                (ModerationEffect::AddRole(user, id), state.audit("member.role_added").with_values(&named))
            } else {
                (
                    ModerationEffect::RemoveRole(user, id),
                    state.audit("member.role_removed").with_changes(&named, &Value::Null),
                )
            };
            Ok(Some(Decision {
                body: EventBody::MemberUpdated { user, roles: roles.collect() },
                audit: Some(audit.about_user(user)),
                effects: vec![change.of(state.id())],
                audience: Audience::Member(user),
            }))
        };
        self.shared.audited_change(action, user, &decide).await.map(drop)
    }

    /// Replaces a member's personal permissions. Only the owner makes personal administrators, who outrank all roles.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub async fn set_personal_permissions(
        &self,
        action: &Action,
        user: UserId,
        after: Permissions,
    ) -> Result<(), Refusal> {
        let decide = |state: &State| {
            state.actor.require(Permissions::MANAGE_ROLES, "manage roles")?;
            state.actor.check_not_below(state.member()?)?;
            let before = state.subject.member.as_ref().map_or(Permissions::NONE, |member| member.extra_permissions);
            let differing = before.differing_from(known("permissions", after)?);
            MemberContext::check_has(state.actor.in_community(), differing)?;
            if differing.has(Permissions::ADMINISTRATOR) && !state.actor.is_owner() {
                return Err(Refusal::new(
                    ErrorCode::Forbidden,
                    "only the owner changes the personal right `administrator`",
                ));
            }
            let audit = state.audit("member.permissions_updated").about_user(user);
            Ok((before != after).then(|| Decision {
                body: EventBody::MemberUpdated {
                    user,
                    roles: state.subject.roles().map(|role| role.id.to_string()).collect(),
                },
                audit: Some(audit.with_changes(&json!({"permissions": before}), &json!({"permissions": after}))),
                effects: vec![ModerationEffect::PutPersonalPermissions(user, after).of(state.id())],
                audience: Audience::Member(user),
            }))
        };
        self.shared.audited_change(action, user, &decide).await.map(drop)
    }
}

/// A role of the community, including that of everyone.
pub(crate) fn find(context: &MemberContext, id: RoleId) -> Option<Role> {
    if id == context.community.id.everyone() {
        Some(context.role_of_everyone())
    } else {
        context.policy.role(id).cloned()
    }
}

/// A role that the actor may manage.
fn managed(state: &State, id: RoleId) -> Result<Role, Refusal> {
    state.actor.require(Permissions::MANAGE_ROLES, "manage roles")?;
    let role = find(&state.actor, id).ok_or_else(|| Refusal::not_found("role"))?;
    state.actor.check_above(role.position).map(|()| role)
}

/// The same, except for the role of everyone.
fn assignable(state: &State, id: RoleId) -> Result<Role, Refusal> {
    let refusal = || Refusal::field("role", "all members have this role: it cannot be given, taken or deleted");
    Some(managed(state, id)?).filter(|role| role.position > 0).ok_or_else(refusal)
}

/// Checks that a set has only bits that are permissions.
pub(crate) fn known(field: &str, permissions: Permissions) -> Result<Permissions, Refusal> {
    if permissions.without(Permissions::ALL) == Permissions::NONE {
        return Ok(permissions);
    }
    Err(Refusal::field(field, format!("`{field}` has a bit that is not a right")))
}

/// A role after a change that the actor may make.
fn changed(state: &State, before: &Role, change: &rest::UpdateRole) -> Result<Role, Refusal> {
    let mut role = before.clone();
    if let Some(permissions) = change.permissions {
        role.permissions = known("permissions", permissions)?;
        MemberContext::check_has(state.actor.in_community(), before.permissions.differing_from(permissions))?;
    }
    if let Some(name) = change.name.as_ref().filter(|name| **name != before.name || before.name.is_empty()) {
        role.name = free_name(state, before.id, name.clone())?;
    }
    if let Some(colour) = &change.colour {
        let is_valid = colour
            .strip_prefix('#')
            .is_some_and(|hex| hex.len() == 6 && hex.bytes().all(|digit| digit.is_ascii_hexdigit()));
        if !is_valid && !colour.is_empty() {
            return Err(Refusal::field("colour", "`colour` is written like `#1f6feb`"));
        }
        role.colour = is_valid.then(|| colour.to_ascii_lowercase());
    }
    if let Some(position) = change.position.filter(|position| *position > 0 || before.position > 0) {
        if !(1..=POSITION_MAX).contains(&position) {
            return Err(Refusal::field("position", format!("`position` must be from 1 to {POSITION_MAX}")));
        }
        state.actor.check_above(position)?;
        role.position = position;
    }
    role.listed_separately = change.listed_separately.unwrap_or(role.listed_separately);
    role.self_assignable = change.self_assignable.unwrap_or(role.self_assignable);
    role.mentionable = change.mentionable.unwrap_or(role.mentionable);
    role.needs_second_factor = change.needs_second_factor.unwrap_or(role.needs_second_factor);
    if role.needs_second_factor != before.needs_second_factor && !state.actor.is_owner() {
        return Err(Refusal::new(ErrorCode::Forbidden, "only the owner decides which roles need a second factor"));
    }
    if before.position == 0 && role != (Role { permissions: role.permissions, ..before.clone() }) {
        return Err(Refusal::field("role", "only the permissions of the role of everyone can be changed"));
    }
    self_assignable::check_change(state, before, &role)?;
    Ok(role)
}

fn free_name(state: &State, id: RoleId, name: String) -> Result<String, Refusal> {
    let name = names::checked("name", name)?;
    let taken = state.policy().roles.iter().filter(|role| role.id != id).map(|role| role.name.as_str());
    if taken.chain(["everyone", "@everyone", "here", "@here"]).any(|other| look_alike(&name, other)) {
        let message = "a role of this community has that name, or one that reads the same";
        return Err(Refusal { field: Some("name".to_owned()), ..Refusal::new(ErrorCode::Conflict, message) });
    }
    Ok(name)
}

/// Frees a position by moving up as few roles as possible, so that positions chosen with gaps stay as they are.
fn free_position(roles: &mut [Role], wanted: u32) {
    let gap = (wanted..=u32::MAX)
        .find(|position| roles.iter().all(|role| role.position != *position))
        .unwrap_or(u32::MAX);
    roles.iter_mut().filter(|role| (wanted..gap).contains(&role.position)).for_each(|role| role.position += 1);
}
