//! The overwrites of rooms. Threads use those of their parent, and conversations have none.

use std::sync::Arc;

use hubbub_actors::{Caller, answer::OrUnavailable as _, permissions::MemberContext};
use hubbub_protocol::{
    audit::AuditEntry,
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{CommunityId, RoleId, RoomId, SubjectId, UserId},
    limits::OVERWRITES_MAX,
    permissions::Permissions,
    rest::SetOverwrite,
    roles::{Overwrite, SubjectKind},
    room::RoomKind,
};
use hubbub_storage::{ModerationEffect, integrations::IntegrationKind, metadata::Room};
use serde_json::{Value, json};

use super::{Roles, self_assignable};
use crate::communities::shared::{
    Action, Shared,
    audited_change::{Audience, Decision, State},
};

impl Roles {
    /// A room whose overwrites the caller may manage, with its community.
    async fn managed_room(&self, caller: Caller, room: RoomId) -> Result<(Arc<Room>, CommunityId), Refusal> {
        let (room, permissions) = self.shared.room_metadata(caller, room).await?;
        let Some(community) = room.community.filter(|_| room.parent.is_none()) else {
            return Err(Refusal::field("room", "threads and conversations have no overwrites of their own"));
        };
        if permissions.has(Permissions::MANAGE_ROLES) { Ok((room, community)) } else { Err(forbidden()) }
    }

    /// The overwrites of a room, by id.
    ///
    /// # Errors
    /// `bad_request` for a thread or conversation, `forbidden`, `not_found`, `not_member`, `unavailable`.
    pub async fn overwrites(&self, caller: Caller, room: RoomId) -> Result<Vec<Overwrite>, Refusal> {
        Ok(self.managed_room(caller, room).await?.0.overwrites.clone())
    }

    /// Sets the overwrite of a role or member in a room; one that allows and denies nothing is removed.
    ///
    /// # Errors
    /// As [`Self::overwrites`]; `conflict` if the room has too many.
    pub async fn set_overwrite(
        &self,
        caller: Caller,
        room: RoomId,
        subject: SubjectId,
        request: SetOverwrite,
        reason: Option<String>,
    ) -> Result<(), Refusal> {
        let action = Action { by: caller.user, community: self.managed_room(caller, room).await?.1, reason };
        let is_listed = self.shared.metadata_cache.room_member(room, caller.user).await?;
        let decide = |state: &State| {
            let (before, own) = room_and_permissions(state, room, is_listed)?;
            let Some(change) = OverwriteChange::of(state, own, &before.overwrites, subject, request)? else {
                return Ok(None);
            };
            Ok(Some(Decision {
                body: EventBody::OverwritesUpdated { room: Some(room), category: None },
                audit: Some(change.audit.about(&room, &before.name)),
                effects: vec![ModerationEffect::PutOverwrites(vec![room], change.overwrites).of(state.id())],
                audience: change.audience,
            }))
        };
        self.shared.audited_change(&action, UserId::from_raw(subject.raw()), &decide).await.map(drop)
    }

    /// Replaces a room's overwrites with those of its category.
    ///
    /// # Errors
    /// As [`Self::overwrites`]; `conflict` if the room is in no category.
    pub async fn copy_overwrites(
        &self,
        caller: Caller,
        room: RoomId,
        reason: Option<String>,
    ) -> Result<(), Refusal> {
        let action = Action { by: caller.user, community: self.managed_room(caller, room).await?.1, reason };
        let is_listed = self.shared.metadata_cache.room_member(room, caller.user).await?;
        let webhooks = WebhookOverwrites::of(&self.shared, action.community).await?;
        let decide = |state: &State| {
            let (before, own) = room_and_permissions(state, room, is_listed)?;
            let Some(name) = &before.category else {
                return Err(Refusal::new(
                    ErrorCode::Conflict,
                    "this room is in no category: move it into one first",
                ));
            };
            let after =
                state.policy().category(name).map(|category| category.overwrites.clone()).unwrap_or_default();
            let after = webhooks.kept(&before.overwrites, &after);
            for id in before.overwrites.iter().chain(&after).map(|overwrite| overwrite.id) {
                check_may_change(
                    &state.actor,
                    own,
                    Overwrite::find(&before.overwrites, id),
                    Overwrite::find(&after, id),
                )?;
            }
            let audit = state.audit("room.overwrites_copied").about(&room, &before.name);
            let audit =
                audit.with_changes(&json!({"overwrites": before.overwrites}), &json!({"overwrites": after}));
            Ok((after != before.overwrites).then(|| Decision {
                body: EventBody::OverwritesUpdated { room: Some(room), category: None },
                audit: Some(audit),
                effects: vec![ModerationEffect::PutOverwrites(vec![room], after).of(state.id())],
                audience: Audience::Members { may_hide: true },
            }))
        };
        self.shared.audited_change(&action, action.by, &decide).await.map(drop)
    }
}

/// Distinguishes the overwrites that admit incoming webhooks from those set by people.
pub(crate) struct WebhookOverwrites(Vec<SubjectId>);

impl WebhookOverwrites {
    pub(crate) async fn of(shared: &Shared, community: CommunityId) -> Result<Self, Refusal> {
        let all = shared.env.store.integrations(community).await.or_unavailable()?;
        let incoming = all.iter().filter(|one| matches!(one.kind, IntegrationKind::Incoming { .. }));
        Ok(Self(incoming.map(|one| one.user().into()).collect()))
    }

    pub(crate) fn without(&self, list: &[Overwrite]) -> Vec<Overwrite> {
        list.iter().copied().filter(|one| !self.0.contains(&one.id)).collect()
    }

    /// `new`, with the overwrites of webhooks that only `old` has.
    pub(crate) fn kept(&self, old: &[Overwrite], new: &[Overwrite]) -> Vec<Overwrite> {
        let kept = old.iter().filter(|one| self.0.contains(&one.id) && Overwrite::find(new, one.id).is_none());
        let mut all: Vec<Overwrite> = new.iter().chain(kept).copied().collect();
        all.sort_by_key(|overwrite| overwrite.id);
        all
    }
}

fn forbidden() -> Refusal {
    Refusal::forbidden("manage roles in this room")
}

/// The room as it is stored, and the actor's permissions there, which must include managing its overwrites.
fn room_and_permissions(state: &State, id: RoomId, is_listed: bool) -> Result<(&Room, Permissions), Refusal> {
    let room = state.rooms.iter().find(|room| room.id == id).ok_or_else(|| Refusal::not_found("room"))?;
    let own = state.actor.in_room(RoomKind::Text, room, is_listed);
    if own.has(Permissions::MANAGE_ROLES) { Ok((room, own)) } else { Err(forbidden()) }
}

/// Checks that somebody with the permissions `own` may replace one overwrite by another.
fn check_may_change(
    actor: &MemberContext,
    own: Permissions,
    before: Option<&Overwrite>,
    after: Option<&Overwrite>,
) -> Result<(), Refusal> {
    let Some(either) = before.or(after).filter(|_| before != after) else { return Ok(()) };
    if let Some(role) = super::find(actor, RoleId::from_raw(either.id.raw())) {
        actor.check_above(role.position)?;
        if let Some(after) = after.filter(|_| role.self_assignable) {
            self_assignable::check_permissions("allow", after.allow)?;
        }
    }
    let sets = |one: Option<&Overwrite>| one.map(|one| (one.allow, one.deny)).unwrap_or_default();
    let (before, after) = (sets(before), sets(after));
    MemberContext::check_has(own, before.0.differing_from(after.0) | before.1.differing_from(after.1))
}

/// A list of overwrites after one of them was set, for a room or a category.
pub(crate) struct OverwriteChange {
    pub(crate) overwrites: Vec<Overwrite>,
    /// Without a target.
    pub(crate) audit: AuditEntry,
    pub(crate) audience: Audience,
}

impl OverwriteChange {
    /// Sets the overwrite of `id` in `list`, for an actor with the permissions `own`. `None` if nothing changes.
    pub(crate) fn of(
        state: &State,
        own: Permissions,
        list: &[Overwrite],
        id: SubjectId,
        SetOverwrite { allow, deny }: SetOverwrite,
    ) -> Result<Option<Self>, Refusal> {
        check_bits(allow, deny)?;
        let (before, is_empty) = (Overwrite::find(list, id), allow | deny == Permissions::NONE);
        let user = state.subject.user;
        let (kind, subject, audience) = match super::find(&state.actor, RoleId::from_raw(id.raw())) {
            Some(role) => (SubjectKind::Role, role.name, Audience::Members { may_hide: true }),
            // The denials of a former member can still be changed.
            None if state.subject.is_member() || before.is_some() => {
                state.actor.check_not_below(&state.subject)?;
                let audience = if state.subject.is_member() { Audience::Member(user) } else { Audience::Nobody };
                (SubjectKind::Member, format!("<@{user}>"), audience)
            }
            None => return Err(Refusal::not_found("role or member")),
        };
        let after = (!is_empty).then_some(Overwrite { id, kind, allow, deny });
        check_may_change(&state.actor, own, before, after.as_ref())?;
        if before == after.as_ref() {
            return Ok(None);
        }
        let mut overwrites: Vec<Overwrite> = list.iter().copied().filter(|one| one.id != id).chain(after).collect();
        overwrites.sort_by_key(|overwrite| overwrite.id);
        if overwrites.len() > OVERWRITES_MAX {
            let message =
                format!("there are at most {OVERWRITES_MAX} overwrites: use a role instead of single members");
            return Err(Refusal::new(ErrorCode::Conflict, message));
        }
        let shown =
            |one: Option<&Overwrite>| one.map_or(Value::Null, |one| json!({"allow": one.allow, "deny": one.deny}));
        let audit = state.audit(if is_empty { "overwrite.deleted" } else { "overwrite.updated" });
        let audit =
            audit.with_values(&json!({"subject": subject})).with_changes(&shown(before), &shown(after.as_ref()));
        Ok(Some(Self { overwrites, audit, audience }))
    }
}

fn check_bits(allow: Permissions, deny: Permissions) -> Result<(), Refusal> {
    for (field, set) in [("allow", allow), ("deny", deny)] {
        if super::known(field, set)?.has(Permissions::ADMINISTRATOR) {
            return Err(Refusal::field(field, "`administrator` applies to the whole community: set it in a role"));
        }
    }
    let both = Permissions::NAMES.iter().find(|(bit, _)| allow.has(*bit) && deny.has(*bit));
    both.map_or(Ok(()), |(_, name)| {
        Err(Refusal::field("deny", format!("`{name}` is both allowed and denied: choose one")))
    })
}
