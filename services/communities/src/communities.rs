//! Communities and their members. A change is checked against the caller's permissions, and stored as an event in
//! the community's log together with the metadata that it changes.
//!
//! Each subject is a type of its own: [`Communities`], [`Members`], [`RoomManager`], [`Roles`], [`Conversations`],
//! [`Moderation`], [`Integrations`], [`ImportedPeople`] and [`PersonalData`]. `shared` has what they all use.
//!
//! # Order of effects
//!
//! check permissions → commit event and metadata together → invalidate cached metadata on all nodes → revoke lost
//! permissions → push to the affected users → respond. Anything committed after the response is therefore checked
//! against the new metadata, and sent only to those who are members after the change.
//!
//! # Failure
//!
//! A user whose permissions cannot be read after the commit loses the subscriptions in question, so no failure leaves
//! a revoked permission in effect.

mod claims;
mod conversations;
mod discovery;
mod emoji;
mod erasing;
mod file_rules;
mod integrations;
mod members;
mod moderation;
mod moves;
mod owner;
mod removal;
mod retention;
mod roles;
pub mod rooms;
mod shared;
mod subjects;
mod welcome;

use std::sync::Arc;

use futures_util::future::BoxFuture;
use hubbub_actors::{
    Caller, Handles,
    answer::OrUnavailable as _,
    peers::{MetadataChange, wire::Who},
};
use hubbub_protocol::{
    error::Refusal,
    event::EventBody,
    ids::{CommunityId, RoomId},
    limits::TOPIC_CHARS_MAX,
    names,
    permissions::Permissions,
    rest,
    room::RoomKind,
    text::optional_line,
};
use hubbub_storage::{Effect, metadata};
use serde_json::Map;

use self::shared::{Shared, new_room, rest_community_with};
pub use self::{
    claims::ImportedPeople,
    conversations::Conversations,
    erasing::PersonalData,
    integrations::{Integrations, SignOutBot},
    members::Members,
    moderation::Moderation,
    moves::MessageMoves,
    retention::Retention,
    roles::Roles,
    rooms::RoomManager,
    shared::Action,
};

/// Creates, finds, changes and deletes communities.
#[derive(Debug, Clone)]
pub struct Communities {
    shared: Arc<Shared>,
}

impl Communities {
    /// Creates the service. A node has one, since its clones batch their joins together.
    #[must_use]
    pub fn new(actors: Handles) -> Self {
        Self { shared: Arc::new(Shared::new(actors)) }
    }

    /// Call after changing rooms or their members directly in the store. Invalidates the metadata on every node, and
    /// notifies users of rooms that are new to them.
    pub fn changed(&self, metadata: Vec<MetadataChange>) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            self.shared.invalidator.metadata_changed(metadata.clone()).await;
            self.shared.push_rooms_of(&metadata).await;
        })
    }

    /// Creates a community owned by the caller, with a text room `general`.
    ///
    /// # Errors
    /// `bad_request`, `unavailable`.
    pub fn create(
        &self,
        caller: Caller,
        request: rest::CreateCommunity,
    ) -> BoxFuture<'_, Result<rest::Community, Refusal>> {
        Box::pin(async move {
            let name = names::checked("name", request.name)?;
            let description = optional_line("description", request.description, TOPIC_CHARS_MAX)?;
            let now = self.shared.env.now();
            let community = metadata::Community {
                description,
                public: request.public,
                ..metadata::Community::new(CommunityId::from_raw(self.shared.env.next_id()), name, caller.user, now)
            };
            let general = new_room(&self.shared.env, community.id, "general".to_owned(), RoomKind::Text);
            let log = metadata::Room {
                id: community.id.log(),
                kind: RoomKind::Community,
                name: String::new(),
                ..general.clone()
            };
            let member = metadata::Member::new(community.id, caller.user, now);
            let effects = vec![
                Effect::PutCommunity(Box::new(community.clone())),
                Effect::PutRoom(Box::new(log)),
                Effect::PutRoom(Box::new(general.clone())),
                Effect::PutMember(member),
            ];
            let joined = EventBody::MemberJoined { user: caller.user };
            self.shared.rooms.record(community.id.log(), caller.user, joined, effects).await?;
            let made = EventBody::RoomCreated { room: general.id, name: general.name.clone(), kind: general.kind };
            let metadata = vec![
                MetadataChange::Room { room: community.id.log(), community: Some(community.id) },
                MetadataChange::Community(community.id),
                MetadataChange::Member { community: community.id, user: caller.user },
            ];
            self.shared.invalidator.metadata_changed(metadata).await;
            self.shared.record_or_warn(community.id.log(), caller.user, made).await;
            self.shared.push_community(caller.user, &community, Permissions::ALL);
            Ok(rest::Community { permissions: Some(Permissions::ALL), ..rest_community_with(&community, 1) })
        })
    }

    /// A community the caller is a member of, or a public one.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn get(&self, caller: Caller, id: CommunityId) -> Result<rest::Community, Refusal> {
        self.shared.community_for(caller, id).await
    }

    /// The caller's communities.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn mine(&self, caller: Caller) -> Result<Vec<rest::Community>, Refusal> {
        let mut shown = Vec::new();
        for (community, permissions) in self.shared.metadata_cache.communities_with_permissions(caller.user).await?
        {
            shown.push(rest::Community {
                permissions: Some(permissions),
                ..self.shared.rest_community(&community).await?
            });
        }
        Ok(shown)
    }

    /// Changes a community.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub fn update(
        &self,
        caller: Caller,
        id: CommunityId,
        change: rest::UpdateCommunity,
    ) -> BoxFuture<'_, Result<rest::Community, Refusal>> {
        Box::pin(async move {
            let context =
                self.shared.require(caller, id, Permissions::MANAGE_COMMUNITY, "change the community").await?;
            let permissions = Some(context.in_community());
            let rest::UpdateCommunity { name, description, public, avatar, retention_days } = change;
            rest::checked_retention("retention_days", retention_days.flatten())?;
            let name = name.map(|name| names::checked("name", name)).transpose()?;
            let description =
                description.map(|text| optional_line("description", text, TOPIC_CHARS_MAX)).transpose()?;
            let members = self.shared.metadata_cache.community_member_count(id).await?;
            let (community, changed) = self
                .shared
                .change_community(caller.user, id, |before| {
                    let (mut after, mut changed) = (before.clone(), Map::new());
                    if let Some(name) = &name {
                        after.name.clone_from(name);
                        changed.insert("name".into(), name.clone().into());
                    }
                    if let Some(description) = &description {
                        after.description.clone_from(description);
                        changed.insert("description".into(), description.clone().into());
                    }
                    if let Some(avatar) = &avatar {
                        after.avatar = Some(avatar.clone()).filter(|avatar| !avatar.is_empty());
                        changed.insert("avatar".into(), after.avatar.clone().into());
                    }
                    if let Some(public) = public {
                        after.public = public;
                        changed.insert("public".into(), public.into());
                    }
                    if let Some(days) = retention_days {
                        after.retention_days = days.filter(|days| *days > 0);
                        changed.insert("retention_days".into(), after.retention_days.into());
                    }
                    let event =
                        (!changed.is_empty()).then(|| EventBody::CommunityUpdated { changed: changed.clone() });
                    Ok((event, after, changed))
                })
                .await?;
            if !changed.is_empty() {
                self.shared.invalidator.metadata_changed(vec![MetadataChange::Community(id)]).await;
                self.shared.push_without_sync(id, Who::Members, changed).await;
            }
            if retention_days.is_some() {
                Retention::new(&self.shared).apply_soon(id).await;
            }
            if public == Some(false) {
                RoomManager::new(&self.shared).unpublish_rooms(caller, id).await;
            }
            Ok(rest::Community { permissions, ..rest_community_with(&community, members) })
        })
    }

    /// Deletes a community; only its owner may. Its logs stay in the store but become inaccessible.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn delete(&self, caller: Caller, id: CommunityId) -> Result<(), Refusal> {
        self.shared.permissions(caller, id).await?;
        let community = self.shared.metadata(id).await?;
        if community.owner != caller.user {
            return Err(Refusal::new(hubbub_protocol::error::ErrorCode::Forbidden, "only its owner may delete it"));
        }
        let rooms = self.all_rooms(id).await?;
        let mut changed = Map::new();
        changed.insert("deleted".into(), true.into());
        let members = self.shared.notifier.connected_members(id).await;
        let effects = vec![Effect::DeleteCommunity(id)];
        self.shared.rooms.record(id.log(), caller.user, EventBody::CommunityUpdated { changed }, effects).await?;
        let mut metadata = vec![MetadataChange::Community(id)];
        metadata.extend(rooms.iter().map(|room| MetadataChange::Room { room: *room, community: Some(id) }));
        metadata.extend(members.iter().map(|user| MetadataChange::Member { community: id, user: *user }));
        self.shared.invalidator.metadata_changed(metadata).await;
        self.shared.invalidator.community_deleted(id, members, rooms).await;
        Ok(())
    }

    /// Every room of a community, threads and its log included.
    async fn all_rooms(&self, id: CommunityId) -> Result<Vec<RoomId>, Refusal> {
        let rooms = self.shared.env.store.rooms_of(id, true).await.or_unavailable()?;
        Ok(rooms.iter().map(|room| room.id).chain([id.log()]).collect())
    }
}
