//! The limits of roles that members take themselves. Pure.
//!
//! # Invariants
//!
//! * Such a role grants nothing beyond [`Permissions::MEMBER`], by itself or by an overwrite, and is exempt from no
//!   automod rule. Whichever of two conflicting changes comes second is refused.
//! * It gives no rank, and lifts neither raid mode nor an assigned role's denial; see [`hubbub_actors::permissions`].

use std::sync::Arc;

use hubbub_actors::permissions::MemberContext;
use hubbub_protocol::{
    error::Refusal,
    permissions::Permissions,
    roles::{Overwrite, Role},
};
use hubbub_storage::{
    Effect, ModerationEffect,
    metadata::{Policy, Room},
};

use crate::communities::shared::audited_change::State;

/// The name of the first of `permissions` that ordinary members do not have.
fn first_privilege(permissions: Permissions) -> Option<&'static str> {
    let beyond = permissions.without(Permissions::MEMBER);
    Permissions::NAMES.iter().find(|(bit, _)| beyond.within(*bit) == *bit).map(|(_, name)| *name)
}

/// Checks that a self-assignable role may be given the `permissions` of a request's field.
pub(super) fn check_permissions(field: &str, permissions: Permissions) -> Result<(), Refusal> {
    let Some(name) = first_privilege(permissions) else { return Ok(()) };
    let message = format!("a role that members choose themselves cannot have `{name}`: use another role for that");
    Err(Refusal::field(field, message))
}

/// Checks that a role gives no privilege, by itself or through the settings that name it.
pub(super) fn check_is_harmless(role: &Role, policy: &Policy, rooms: &[Arc<Room>]) -> Result<(), Refusal> {
    check_permissions("permissions", role.permissions)?;
    let of_categories = policy.categories.iter().map(|category| &category.overwrites);
    let mut lists = rooms.iter().map(|room| &room.overwrites).chain(of_categories);
    // The room is not named, since it may be hidden from the caller.
    if let Some(name) = lists.find_map(|list| first_privilege(Overwrite::find(list, role.id)?.allow)) {
        let message = format!("a room or category allows this role `{name}`: remove that overwrite first");
        return Err(Refusal::field("self_assignable", message));
    }
    if policy.automod.iter().any(|rule| rule.settings.exempt_roles.contains(&role.id)) {
        return Err(Refusal::field("self_assignable", "an automod rule exempts this role: change that rule first"));
    }
    Ok(())
}

/// Checks a change of a role that is, was or becomes self-assignable.
pub(super) fn check_change(state: &State, before: &Role, after: &Role) -> Result<(), Refusal> {
    if before.self_assignable {
        // This also applies when the role stops being self-assignable, because its holders keep it.
        check_permissions("permissions", after.permissions.without(before.permissions))
    } else if after.self_assignable {
        check_is_harmless(after, state.policy(), &state.rooms)?;
        // The actor could take the role next.
        MemberContext::check_has(state.actor.in_community(), after.permissions)
    } else {
        Ok(())
    }
}

/// The effect that stores whether a role is self-assignable, if that changes.
pub(super) fn effect(state: &State, before: &Role, after: &Role) -> Option<Effect> {
    let change = ModerationEffect::SetSelfAssignable(after.id, after.self_assignable);
    (before.self_assignable != after.self_assignable).then(|| change.of(state.id()))
}
