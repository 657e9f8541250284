//! The steps that all changes of roles and all moderation share: read, decide, commit, enforce.
//!
//! A decision is a pure function of a [`State`] that is read from the store, not from the cache, and it is serialised
//! as in [`super::changing`]. A moderator who has just lost a role therefore cannot use it, on any node.

use std::sync::Arc;

use futures_util::future::BoxFuture;
use hubbub_actors::{
    answer::{OrUnavailable as _, busy, unless_refused},
    peers::{
        MetadataChange,
        wire::{Scope, Who},
    },
    permissions::MemberContext,
    room::request::Record,
};
use hubbub_protocol::{
    audit::AuditEntry,
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{CommunityId, UserId},
    permissions::Permissions,
    roles::Overwrite,
};
use hubbub_storage::{
    Effect, ModerationEffect,
    metadata::{Policy, Room, Sanction, SanctionKind},
};
use serde_json::{Map, json};

use super::{Action, Shared, changing::TRIES_MAX};

/// The largest policy as JSON: a quarter of what a message between nodes may hold.
const POLICY_BYTES_MAX: usize = 256 * 1024;

/// The inputs to a decision.
pub(crate) struct State {
    /// Who acts.
    pub(crate) actor: MemberContext,
    /// The user whom the action concerns, or else the actor again.
    pub(crate) subject: MemberContext,
    /// The subject's sanctions that apply now.
    sanctions: Vec<Sanction>,
    /// The community's rooms and its log, without threads.
    pub(crate) rooms: Vec<Arc<Room>>,
    audit: AuditEntry,
}

/// Whose permissions a decision changes.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Audience {
    Nobody,
    Member(UserId),
    /// A user who is no longer a member.
    Removed(UserId),
    /// All members; `may_hide` says whether some may lose a room.
    Members {
        may_hide: bool,
    },
}

/// A change to store and enforce.
pub(crate) struct Decision {
    pub(crate) body: EventBody,
    pub(crate) audit: Option<AuditEntry>,
    /// The last may add a job.
    pub(crate) effects: Vec<Effect>,
    pub(crate) audience: Audience,
}

/// Decides on a change; `None` means that everything is already as requested.
pub(crate) type Decide<'a> = dyn Fn(&State) -> Result<Option<Decision>, Refusal> + Sync + 'a;

impl State {
    pub(crate) fn id(&self) -> CommunityId {
        self.actor.community.id
    }

    pub(crate) fn policy(&self) -> &Policy {
        &self.actor.policy
    }

    /// The subject, who must be a member.
    pub(crate) fn member(&self) -> Result<&MemberContext, Refusal> {
        Some(&self.subject).filter(|subject| subject.is_member()).ok_or_else(|| Refusal::not_found("member"))
    }

    pub(crate) fn sanction(&self, kind: SanctionKind) -> Option<&Sanction> {
        self.sanctions.iter().find(|sanction| sanction.kind == kind)
    }

    /// An entry for the audit log, with the actor and the reason.
    pub(crate) fn audit(&self, action: &str) -> AuditEntry {
        AuditEntry { action: action.to_owned(), ..self.audit.clone() }
    }

    /// The effect that replaces the policy.
    pub(crate) fn put_policy(&self, policy: Policy) -> Result<Effect, Refusal> {
        if json!(policy).to_string().len() > POLICY_BYTES_MAX {
            let message = "this community's roles, categories and automod rules are too large: remove some first";
            return Err(Refusal::new(ErrorCode::Conflict, message));
        }
        Ok(ModerationEffect::PutPolicy(policy).of(self.id()))
    }

    /// The effects that remove the subject. Personal allowances in rooms go too, so that joining again does not bring
    /// them back; denials stay.
    pub(crate) fn removal(&self) -> Vec<Effect> {
        let (community, user) = (self.id(), self.subject.user);
        let has_allowance =
            |list: &[Overwrite]| Overwrite::find(list, user).is_some_and(|own| own.allow != Permissions::NONE);
        let without_allowance = |list: &[Overwrite]| {
            let own = |one: &Overwrite| Overwrite {
                allow: if one.id == user.into() { Permissions::NONE } else { one.allow },
                ..*one
            };
            list.iter().map(own).filter(|one| one.allow | one.deny != Permissions::NONE).collect()
        };
        let rooms = self.rooms.iter().filter(|room| has_allowance(&room.overwrites));
        let mut changes: Vec<ModerationEffect> = rooms
            .map(|room| ModerationEffect::PutOverwrites(vec![room.id], without_allowance(&room.overwrites)))
            .collect();
        if self.policy().categories.iter().any(|category| has_allowance(&category.overwrites)) {
            let mut policy = self.policy().clone();
            policy
                .categories
                .iter_mut()
                .for_each(|category| category.overwrites = without_allowance(&category.overwrites));
            changes.push(ModerationEffect::PutPolicy(policy));
        }
        changes
            .into_iter()
            .map(|change| change.of(community))
            .chain([Effect::RemoveMember { community, user }])
            .collect()
    }
}

impl Shared {
    /// Decides on a change that concerns `subject`, stores it, and returns once every node enforces it. The result is
    /// the state that it was decided on.
    ///
    /// # Errors
    /// Those of `decide`, `not_found`, `busy`, `unavailable`.
    pub(crate) fn audited_change<'a>(
        &'a self,
        action: &'a Action,
        subject: UserId,
        decide: &'a Decide<'_>,
    ) -> BoxFuture<'a, Result<State, Refusal>> {
        Box::pin(async move {
            // Reject non-members using the cache, before any large read.
            self.context(action.by, action.community).await?;
            for _ in 0..TRIES_MAX {
                let as_of = self.as_of(action.community).await?;
                let state = self.state(action, subject).await?;
                let Some(Decision { body, audit, mut effects, audience }) = decide(&state)? else {
                    return Ok(state);
                };
                let mut metadata: Vec<MetadataChange> = effects.iter().flat_map(changed_metadata).collect();
                if let Audience::Removed(user) = audience {
                    metadata.push(MetadataChange::RoomsOfMember {
                        rooms: state.rooms.iter().map(|room| room.id).collect(),
                        user,
                    });
                }
                let scope = match metadata[..] {
                    [MetadataChange::Room { room, .. }] => Scope::Room(room),
                    _ => Scope::Community(action.community),
                };
                let job = match effects.pop_if(|last| matches!(last, Effect::AddJob(_))) {
                    Some(Effect::AddJob(job)) => Some(job),
                    _ => None,
                };
                let may_open = matches!(audience, Audience::Member(_))
                    && matches!(body, EventBody::MemberUpdated { .. } | EventBody::OverwritesUpdated { .. });
                let record = Record { by: action.by, body, as_of, audit: audit.map(Box::new), job };
                if self.record_as_of(action.community, record, effects).await? {
                    self.invalidator.metadata_changed(metadata).await;
                    if may_open {
                        self.start_markers(&state.subject, &state.rooms).await;
                    }
                    self.enforce(action.community, scope, audience).await;
                    return Ok(state);
                }
            }
            Err(busy())
        })
    }

    /// Marks newly visible rooms as read, so that their earlier messages do not show as unread.
    pub(crate) async fn start_markers(&self, before: &MemberContext, rooms: &[Arc<Room>]) {
        if let Err(refusal) = self.try_start_markers(before, rooms).await {
            tracing::warn!(user.id = %before.user, %refusal, "could not mark newly visible rooms as read");
        }
    }

    async fn try_start_markers(&self, before: &MemberContext, rooms: &[Arc<Room>]) -> Result<(), Refusal> {
        let user = before.user;
        let was_hidden = |room: &&Arc<Room>| {
            !room.own_membership() && !before.in_room(room.kind, room, false).has(Permissions::VIEW)
        };
        for room in rooms.iter().filter(was_hidden) {
            if unless_refused(self.metadata_cache.access(user, room.id).await)?.is_some() {
                self.notifier.first_markers.joined(user, room.id, self.rooms.head(room.id).await?).await;
            }
        }
        Ok(())
    }

    async fn state(&self, action: &Action, subject: UserId) -> Result<State, Refusal> {
        let (store, id, now) = (&self.env.store, action.community, self.env.now());
        let community =
            store.community(id).await.or_unavailable()?.ok_or_else(|| Refusal::not_found("community"))?;
        let (community, policy) = (Arc::new(community), Arc::new(store.policy(id).await.or_unavailable()?));
        let member = store.member(id, action.by).await.or_unavailable()?.map(Arc::new);
        let actor = MemberContext { community, policy, user: action.by, member, now };
        let member = store.member(id, subject).await.or_unavailable()?.map(Arc::new);
        let mut sanctions = store.sanctions_of(id, subject).await.or_unavailable()?;
        sanctions.retain(|sanction| sanction.is_active(now));
        Ok(State {
            subject: MemberContext { user: subject, member, ..actor.clone() },
            actor,
            sanctions,
            rooms: store.rooms_of(id, false).await.or_unavailable()?.into_iter().map(Arc::new).collect(),
            audit: self.env.audit_entry(Some(action.by), "", action.reason.clone()),
        })
    }

    /// Takes users out of the rooms in `scope` that they have lost, and tells their devices.
    pub(crate) async fn enforce(&self, id: CommunityId, scope: Scope, audience: Audience) {
        let invalidator = &self.invalidator;
        let mut changed = Map::from_iter([("permissions_changed".to_owned(), true.into())]);
        let who = match audience {
            Audience::Nobody => return,
            Audience::Removed(user) => return invalidator.member_removed(id, user).await,
            Audience::Member(user) => {
                invalidator.recheck(scope, Some(user)).await;
                Who::Users(vec![user])
            }
            Audience::Members { may_hide } => {
                if may_hide {
                    invalidator.recheck(scope, None).await;
                }
                changed.insert("roles_changed".to_owned(), true.into());
                Who::Members
            }
        };
        // Older clients know only this field, which makes them read the room list again.
        changed.insert("rooms".to_owned(), json!([]));
        self.push_without_sync(id, who, changed).await;
    }
}

/// The cached metadata that an effect makes stale.
fn changed_metadata(effect: &Effect) -> Vec<MetadataChange> {
    let of_member = |user: &UserId| vec![MetadataChange::RoomsOfMember { rooms: Vec::new(), user: *user }];
    let (community, change) = match effect {
        Effect::Moderation(community, change) => (*community, &**change),
        Effect::PutCommunity(community) => return vec![MetadataChange::Community(community.id)],
        Effect::PutRoomMember { room, user } | Effect::RemoveRoomMember { room, user } => {
            return vec![MetadataChange::RoomMember { room: *room, user: *user }];
        }
        Effect::PutMember(member) => {
            return vec![MetadataChange::Member { community: member.community, user: member.user }];
        }
        Effect::PutUser(user) => return vec![MetadataChange::User(user.id)],
        Effect::PutClaim(claim) => return vec![MetadataChange::User(claim.person.user)],
        Effect::DeleteClaim(person) => return vec![MetadataChange::User(*person)],
        Effect::RemoveMember { community, user } => {
            return vec![MetadataChange::Member { community: *community, user: *user }];
        }
        _ => return Vec::new(),
    };
    match change {
        ModerationEffect::PutNickname(user, _) => vec![MetadataChange::nickname(community, *user)],
        ModerationEffect::PutPolicy(_) | ModerationEffect::SetSelfAssignable(..) => {
            vec![MetadataChange::Community(community)]
        }
        ModerationEffect::PutOverwrites(rooms, _) => {
            rooms.iter().map(|room| MetadataChange::Room { room: *room, community: Some(community) }).collect()
        }
        ModerationEffect::AddRole(user, _)
        | ModerationEffect::RemoveRole(user, _)
        | ModerationEffect::PutPersonalPermissions(user, _)
        | ModerationEffect::DeleteSanction(_, user)
        | ModerationEffect::PutSanction(Sanction { user, .. }) => of_member(user),
        // Cached members may keep the id of a deleted role, which neither the policy nor an overwrite names any more.
        ModerationEffect::ClearRole(_)
        | ModerationEffect::DeleteInvitesBy(_)
        | ModerationEffect::AddAuditEntry(_)
        | ModerationEffect::AddReport(_)
        | ModerationEffect::AddNote(_)
        | ModerationEffect::DeleteNote(_)
        | ModerationEffect::DeleteReport(_) => Vec::new(),
    }
}
