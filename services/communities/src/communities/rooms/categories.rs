//! Categories and their overwrites.
//!
//! As in Discord, a room does not inherit from its category but holds a copy. A room whose overwrites equal those of
//! its category is *synced*: it follows every change of the category. The overwrites that admit incoming webhooks were
//! set by no person, and do not count.

use std::collections::BTreeMap;

use hubbub_actors::Caller;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{CommunityId, RoleId, SubjectId, UserId},
    names,
    permissions::Permissions,
    rest::SetOverwrite,
    roles::{Category, Overwrite, SubjectKind},
    room::RoomKind,
};
use hubbub_storage::{ModerationEffect, metadata::Policy};

use super::RoomManager;
use crate::communities::{
    roles::overwrites::{OverwriteChange, WebhookOverwrites},
    shared::{
        Action,
        audited_change::{Audience, Decision, State},
    },
};

impl RoomManager {
    /// The categories by name: those that were created or given overwrites, and those of rooms that the caller sees.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn categories(&self, caller: Caller, id: CommunityId) -> Result<Vec<Category>, Refusal> {
        let context = self.shared.context(caller.user, id).await?;
        context
            .require(Permissions::MANAGE_ROOM, "")
            .or_else(|_| context.require(Permissions::MANAGE_ROLES, "manage rooms or roles"))?;
        let used = self.rooms(caller, id).await?.into_iter().filter_map(|room| room.category).map(plain);
        let all = used.chain(context.policy.categories.iter().cloned());
        Ok(all
            .map(|category| (category.name.clone(), category))
            .collect::<BTreeMap<_, _>>()
            .into_values()
            .collect())
    }

    /// Creates a category without rooms. With `visible_to`, only those roles and its creator see it.
    ///
    /// # Errors
    /// `bad_request`, `conflict`, `forbidden`, `not_found`, `unavailable`.
    pub async fn create_category(
        &self,
        action: &Action,
        name: String,
        visible_to: Option<&[RoleId]>,
    ) -> Result<Category, Refusal> {
        let decide = |state: &State| {
            state.actor.require(Permissions::MANAGE_ROOM, "manage rooms")?;
            let needle = names::folded(&names::checked("name", name.clone())?);
            let stored = state.policy().categories.iter().map(|category| &category.name);
            let mut taken = stored.chain(state.rooms.iter().filter_map(|room| room.category.as_ref()));
            if taken.any(|other| names::folded(other) == needle) {
                let message = "a category of this community has that name, or one that reads the same";
                return Err(Refusal {
                    field: Some("name".to_owned()),
                    ..Refusal::new(ErrorCode::Conflict, message)
                });
            }
            replaced(state, &name, Some(created(state, &name, visible_to)?), "category.created")
        };
        created(&self.shared.audited_change(action, action.by, &decide).await?, &name, visible_to)
    }

    /// Deletes a category that has no rooms.
    ///
    /// # Errors
    /// `conflict`, `forbidden`, `not_found`, `unavailable`.
    pub async fn delete_category(&self, action: &Action, name: &str) -> Result<(), Refusal> {
        let decide = |state: &State| {
            state.actor.require(Permissions::MANAGE_ROOM, "manage rooms")?;
            find(state, name)?;
            if state.rooms.iter().any(|room| room.category.as_deref() == Some(name)) {
                return Err(Refusal::new(
                    ErrorCode::Conflict,
                    "this category still has rooms: move them out first",
                ));
            }
            replaced(state, name, None, "category.deleted")
        };
        self.shared.audited_change(action, action.by, &decide).await.map(drop)
    }

    /// Sets the overwrite of a role or member in a category and its synced rooms.
    ///
    /// # Errors
    /// `bad_request`, `conflict`, `forbidden`, `not_found`, `unavailable`.
    pub async fn set_category_overwrite(
        &self,
        action: &Action,
        name: &str,
        subject: SubjectId,
        request: SetOverwrite,
    ) -> Result<(), Refusal> {
        let listed = self.shared.metadata_cache.own_rooms(action.by).await?;
        let webhooks = WebhookOverwrites::of(&self.shared, action.community).await?;
        let decide = |state: &State| {
            state.actor.require(Permissions::MANAGE_ROLES, "manage roles")?;
            let before = find(state, name)?;
            let in_category = state.rooms.iter().filter(|room| room.category.as_deref() == Some(name));
            let synced: Vec<_> = in_category
                .filter(|room| webhooks.without(&room.overwrites) == webhooks.without(&before.overwrites))
                .collect();
            // Otherwise a category would open rooms to a manager who may not even see them.
            let own = synced.iter().fold(state.actor.in_community(), |own, room| {
                own.within(state.actor.in_room(
                    RoomKind::Text,
                    room,
                    listed.iter().any(|listed| listed.id == room.id),
                ))
            });
            if !own.has(Permissions::MANAGE_ROLES) {
                return Err(Refusal::forbidden("manage roles in all rooms of this category"));
            }
            let Some(change) = OverwriteChange::of(state, own, &before.overwrites, subject, request)? else {
                return Ok(None);
            };
            let policy =
                with_category(state, name, Some(Category { overwrites: change.overwrites.clone(), ..before }));
            let (plain, with_webhooks): (Vec<_>, Vec<_>) =
                synced.into_iter().partition(|room| room.overwrites == webhooks.without(&room.overwrites));
            let own = with_webhooks.into_iter().map(|room| {
                ModerationEffect::PutOverwrites(vec![room.id], webhooks.kept(&room.overwrites, &change.overwrites))
            });
            let plain = ModerationEffect::PutOverwrites(
                plain.iter().map(|room| room.id).collect(),
                change.overwrites.clone(),
            );
            let rooms = own.chain([plain]).map(|effect| effect.of(state.id()));
            Ok(Some(Decision {
                body: EventBody::OverwritesUpdated { room: None, category: Some(name.to_owned()) },
                audit: Some(change.audit.about(&state.id(), name)),
                effects: std::iter::once(state.put_policy(policy)?).chain(rooms).collect(),
                audience: change.audience,
            }))
        };
        self.shared.audited_change(action, UserId::from_raw(subject.raw()), &decide).await.map(drop)
    }
}

const fn plain(name: String) -> Category {
    Category { name, overwrites: Vec::new() }
}

/// A new category. It has no rooms yet, so even roles above the actor's may be named.
fn created(state: &State, name: &str, visible_to: Option<&[RoleId]>) -> Result<Category, Refusal> {
    let (Some(roles), actor) = (visible_to, &state.actor) else { return Ok(plain(name.to_owned())) };
    actor.require(Permissions::MANAGE_ROLES, "manage roles")?;
    if roles.iter().any(|role| state.policy().role(*role).is_none()) {
        let message = "`visible_to` must name roles of this community, other than that of everyone";
        return Err(Refusal::field("visible_to", message));
    }
    let (view, none) = (Permissions::VIEW, Permissions::NONE);
    let shown = |id, kind| Overwrite { id, kind, allow: view, deny: none };
    let mut overwrites =
        vec![Overwrite { id: state.id().everyone().into(), kind: SubjectKind::Role, allow: none, deny: view }];
    overwrites.extend(roles.iter().map(|role| shown((*role).into(), SubjectKind::Role)));
    let has_role = actor.roles().any(|role| roles.contains(&role.id) && !actor.is_suspended(role));
    if !has_role && !actor.granted().has(Permissions::ADMINISTRATOR) {
        overwrites.push(shown(actor.user.into(), SubjectKind::Member));
    }
    overwrites.sort_by_key(|overwrite| overwrite.id);
    overwrites.dedup();
    Ok(Category { name: name.to_owned(), overwrites })
}

fn find(state: &State, name: &str) -> Result<Category, Refusal> {
    let used =
        || state.rooms.iter().any(|room| room.category.as_deref() == Some(name)).then(|| plain(name.to_owned()));
    state.policy().category(name).cloned().or_else(used).ok_or_else(|| Refusal::not_found("category"))
}

fn with_category(state: &State, name: &str, category: Option<Category>) -> Policy {
    let others = state.policy().categories.iter().filter(|other| other.name != name).cloned();
    Policy { categories: others.chain(category).collect(), ..state.policy().clone() }
}

/// The decision to create or delete a category that has no rooms.
fn replaced(
    state: &State,
    name: &str,
    category: Option<Category>,
    action: &str,
) -> Result<Option<Decision>, Refusal> {
    Ok(Some(Decision {
        body: EventBody::OverwritesUpdated { room: None, category: Some(name.to_owned()) },
        audit: Some(state.audit(action).about(&state.id(), name)),
        effects: vec![state.put_policy(with_category(state, name, category))?],
        audience: Audience::Nobody,
    }))
}
