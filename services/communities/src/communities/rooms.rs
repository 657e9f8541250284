//! Rooms of a community.
//!
//! # Invariants
//!
//! * Nothing about a private room is sent to users who may not see it. A user who loses access when a room becomes
//!   private is told only that.
//! * A room that becomes private has one member, the user who made it private; earlier members are removed.

mod categories;
mod deleting;
mod publishing;
mod settings;
pub mod threads;
mod unlisted_rooms;

use std::sync::Arc;

use futures_util::future::BoxFuture;
use hubbub_actors::{
    Caller,
    answer::OrUnavailable as _,
    peers::{MetadataChange, wire::Scope},
    permissions::{MemberContext, with_lock},
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{CommunityId, RoomId, Seq, UserId},
    limits::TOPIC_CHARS_MAX,
    names,
    permissions::Permissions,
    rest,
    room::{Room, RoomKind},
    text::optional_line,
};
use hubbub_storage::{Effect, metadata};
use serde_json::{Map, Value, json};

use super::{
    retention::Retention,
    shared::{
        Shared,
        changing::{CommunityChange, check_name_is_free},
        new_room,
    },
};

/// Members read at once when a room turns private.
const OWN_MEMBERS_PAGE: usize = 1_000;
/// Threads whose metadata changes with one message between nodes: 200 KB.
const THREADS_AT_ONCE: usize = 4_000;

pub(crate) fn rest_room_with(
    room: &metadata::Room,
    head: Seq,
    archived: bool,
    permissions: Option<Permissions>,
) -> Room {
    Room {
        id: room.id,
        community: room.community,
        kind: room.kind,
        name: room.name.clone(),
        topic: room.topic.clone(),
        private: room.private,
        restricted: room.is_restricted(),
        parent: room.parent,
        category: room.category.clone(),
        position: room.position,
        slow_mode_s: room.slow_mode_s,
        archived,
        published: room.published,
        head,
        created_at: room.created_at,
        permissions,
        tags: room.tags.clone(),
        require_tag: room.require_tag,
        link_previews: room.link_previews,
        locked: room.locked,
        solved: room.solved,
        answer: room.answer,
        first_by: None,
        auto_archive_s: room.auto_archive_s,
        retention_days: room.retention_days,
        request: false,
        declined: false,
    }
}

/// `shown` with the state of the message request to `user`, if there is one.
pub(crate) fn with_request(shown: Room, room: &metadata::Room, user: UserId) -> Room {
    Room { request: room.is_request_to(user), declined: room.is_declined_by(user), ..shown }
}

/// Those of a community's `rooms` that a user sees, without their heads. `own` are the user's private rooms, sorted.
pub(crate) fn visible_rooms(context: &MemberContext, rooms: &[Arc<metadata::Room>], own: &[RoomId]) -> Vec<Room> {
    let shown = |room: &Arc<metadata::Room>| {
        let permissions = with_lock(room, context.in_room(room.kind, room, own.binary_search(&room.id).is_ok()));
        permissions.has(Permissions::VIEW).then(|| rest_room_with(room, Seq(0), room.archived, Some(permissions)))
    };
    rooms.iter().filter(|room| room.kind != RoomKind::Community).filter_map(shown).collect()
}

/// Creates, lists, changes and deletes rooms, threads and categories.
#[derive(Debug, Clone)]
pub struct RoomManager {
    shared: Arc<Shared>,
}

impl RoomManager {
    pub(crate) fn new(shared: &Arc<Shared>) -> Self {
        Self { shared: shared.clone() }
    }

    /// A room as REST returns it to a caller with these permissions.
    async fn rest_room(&self, room: &metadata::Room, permissions: Permissions) -> Result<Room, Refusal> {
        let head = self.shared.rooms.head(room.id).await?;
        let archived = self.shared.metadata_cache.is_archived(room).await?;
        let first_by = self.recorded_author(room, permissions).await?;
        Ok(Room { first_by, ..rest_room_with(room, head, archived, Some(permissions)) })
    }

    /// A room that the caller has just created. A failed read must not turn that success into an error.
    pub(crate) async fn rest_new_room(&self, caller: Caller, room: &metadata::Room) -> Room {
        let head = self.shared.rooms.head(room.id).await.unwrap_or_default();
        rest_room_with(room, head, room.archived, self.permissions_in(caller, room.id).await)
    }

    /// Likewise for a room that the caller has just changed; `before` is its previous state.
    async fn rest_changed_room(&self, caller: Caller, room: &metadata::Room, before: &Room) -> Room {
        let head = self.shared.rooms.head(room.id).await.unwrap_or(before.head);
        let archived = self.shared.metadata_cache.is_archived(room).await.unwrap_or(room.archived);
        let permissions = self.permissions_in(caller, room.id).await.or(before.permissions);
        Room { first_by: before.first_by, ..rest_room_with(room, head, archived, permissions) }
    }

    async fn permissions_in(&self, caller: Caller, room: RoomId) -> Option<Permissions> {
        self.shared.metadata_cache.access(caller.user, room).await.ok().map(|access| access.permissions)
    }

    /// The rooms of a community that the caller may see, excluding threads.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn rooms(&self, caller: Caller, id: CommunityId) -> Result<Vec<Room>, Refusal> {
        let (metadata_cache, context) = (&self.shared.metadata_cache, self.shared.context(caller.user, id).await?);
        let (rooms, own) = (metadata_cache.rooms_of(id).await?, metadata_cache.own_room_ids(caller.user).await?);
        self.with_heads(visible_rooms(&context, &rooms, &own)).await
    }

    /// Adds the heads to rooms, with one lookup for all.
    pub(crate) async fn with_heads(&self, mut rooms: Vec<Room>) -> Result<Vec<Room>, Refusal> {
        let ids: Vec<RoomId> = rooms.iter().map(|room| room.id).collect();
        let heads = self.shared.metadata_cache.heads(&ids).await?;
        rooms.iter_mut().zip(heads).for_each(|(room, head)| room.head = head);
        Ok(rooms)
    }

    /// Creates a room.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub async fn create_room(
        &self,
        caller: Caller,
        id: CommunityId,
        request: rest::CreateRoom,
    ) -> Result<Room, Refusal> {
        self.shared.require(caller, id, Permissions::MANAGE_ROOM, "make rooms").await?;
        let kind = request.kind.unwrap_or(RoomKind::Text);
        if !matches!(kind, RoomKind::Text | RoomKind::Announcement | RoomKind::Forum) {
            return Err(Refusal::field("kind", "`kind` is `text`, `announcement` or `forum`"));
        }
        let mut room = new_room(&self.shared.env, id, names::checked("name", request.name)?, kind);
        room.topic = optional_line("topic", request.topic, TOPIC_CHARS_MAX)?;
        room.private = request.private;
        room.category = request.category.map(|text| names::checked("category", text)).transpose()?;
        let first = room.private.then_some(Effect::PutRoomMember { room: room.id, user: caller.user });
        let room = self
            .shared
            .change_rooms(caller.user, id, |rooms, policy| {
                check_name_is_free(rooms, room.id, &room.name)?;
                let position = rooms.iter().map(|room| room.position + 1).max().unwrap_or(0);
                let category = room.category.as_ref().map(|name| settings::existing_category(name, rooms, policy));
                let stored = category.as_ref().and_then(|name| policy.category(name));
                let overwrites = stored.map(|stored| stored.overwrites.clone()).unwrap_or_default();
                let room = metadata::Room { position, category, overwrites, ..room.clone() };
                let audit = self
                    .shared
                    .env
                    .audit_entry(Some(caller.user), "room.created", None)
                    .about(&room.id, &room.name);
                Ok(CommunityChange {
                    audit: audit
                        .with_values(&json!({"kind": kind, "private": room.private, "category": room.category})),
                    body: EventBody::RoomCreated { room: room.id, name: room.name.clone(), kind },
                    effects: std::iter::once(Effect::PutRoom(Box::new(room.clone())))
                        .chain(first.clone())
                        .collect(),
                    result: room,
                })
            })
            .await?;
        self.shared
            .invalidator
            .metadata_changed(vec![MetadataChange::Room { room: room.id, community: Some(id) }])
            .await;
        if room.private {
            self.shared
                .invalidator
                .metadata_changed(vec![MetadataChange::RoomMember { room: room.id, user: caller.user }])
                .await;
            if let Err(refusal) = self.shared.put_room_member(caller.user, &room, caller.user).await {
                tracing::warn!(room.id = %room.id, %refusal, "could not record a room's first member in its log");
            }
        } else {
            self.shared.push_room_change(id, room.id, Map::new(), false).await;
        }
        Ok(self.rest_new_room(caller, &room).await)
    }

    /// A room.
    ///
    /// # Errors
    /// `not_found`, `not_member`, `unavailable`.
    pub async fn room(&self, caller: Caller, room: RoomId) -> Result<Room, Refusal> {
        let (metadata, permissions) = self.shared.room_metadata(caller, room).await?;
        Ok(with_request(self.rest_room(&metadata, permissions).await?, &metadata, caller.user))
    }

    /// Changes a room's settings.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub fn update_room(
        &self,
        caller: Caller,
        room: RoomId,
        change: rest::UpdateRoom,
    ) -> BoxFuture<'_, Result<Room, Refusal>> {
        Box::pin(async move {
            let (before, permissions) = self.shared.room_metadata(caller, room).await?;
            self.check_may_change(caller.user, &before, permissions, &change).await?;
            if change.published == Some(true) && !before.published {
                self.check_may_publish(caller, &before).await?;
            }
            let mut after = (*before).clone();
            let changed = settings::apply(change.clone(), &mut after)?;
            if change.archived == Some(false) && self.shared.metadata_cache.is_archived(&after).await? {
                let message =
                    "the room that this thread grew out of is archived: bring that back, and its threads follow";
                return Err(Refusal::new(ErrorCode::Archived, message));
            }
            let shown = self.rest_room(&before, permissions).await?;
            if changed.is_empty() {
                return Ok(shown);
            }
            let after = match before.community {
                Some(community) if before.parent.is_none() => {
                    self.update_listed_room(caller, community, room, &change, changed).await?
                }
                _ => self.update_unlisted_room(caller.user, room, &change).await?,
            };
            Ok(self.rest_changed_room(caller, &after, &shown).await)
        })
    }

    /// Updates a room in its community's room list. Followers are notified only once the new permissions apply, so
    /// that users who lost access do not see the new settings.
    pub(crate) async fn update_listed_room(
        &self,
        caller: Caller,
        community: CommunityId,
        room: RoomId,
        change: &rest::UpdateRoom,
        mut changed: Map<String, Value>,
    ) -> Result<metadata::Room, Refusal> {
        let old_members = if change.private == Some(true) { self.own_members(room).await? } else { Vec::new() };
        let known = if change.archived.is_some() { self.all_threads(room).await? } else { Vec::new() };
        let (before, after) = self
            .shared
            .change_rooms(caller.user, community, |rooms, policy| {
                let category =
                    change.category.as_ref().map(|name| settings::existing_category(name, rooms, policy));
                let change = rest::UpdateRoom { category, ..change.clone() };
                let before =
                    rooms.iter().find(|other| other.id == room).ok_or_else(|| Refusal::not_found("room"))?;
                let mut after = before.clone();
                let mut told = settings::apply(change, &mut after)?;
                if names::folded(&after.name) != names::folded(&before.name) {
                    check_name_is_free(rooms, room, &after.name)?;
                }
                told.insert("room".to_owned(), room.to_string().into());
                let mut effects = vec![Effect::PutRoom(Box::new(after.clone()))];
                if after.private && !before.private {
                    effects.extend(old_members.iter().map(|user| Effect::RemoveRoomMember { room, user: *user }));
                    effects.push(Effect::PutRoomMember { room, user: caller.user });
                }
                let audit =
                    self.shared.env.audit_entry(Some(caller.user), "room.updated", None).about(&room, &after.name);
                Ok(CommunityChange {
                    audit: audit.with_changes(&json!(before), &json!(after)),
                    body: EventBody::RoomUpdated { changed: told },
                    effects,
                    result: (before.clone(), after),
                })
            })
            .await?;
        self.shared.rooms.settings_changed(&after).await;
        if after.retention_days != before.retention_days {
            Retention::new(&self.shared).apply_soon(community).await;
        }
        if after.private && !before.private {
            let members = old_members.into_iter().chain([caller.user]);
            self.shared
                .invalidator
                .metadata_changed(members.map(|user| MetadataChange::RoomMember { room, user }).collect())
                .await;
            self.shared.invalidator.recheck(Scope::Room(room), None).await;
        }
        if before.private && !after.private {
            self.shared.notifier.room_opened(community, room).await;
        }
        if after.archived != before.archived {
            self.archive_threads(&after, known).await;
        }
        changed.entry("category").and_modify(|typed| *typed = after.category.clone().into());
        let told = EventBody::RoomUpdated { changed: changed.clone() };
        if let Err(refusal) = self.shared.rooms.record(room, caller.user, told, Vec::new()).await {
            tracing::warn!(room.id = %room, %refusal, "could not record a settings change in the room's log");
        }
        self.shared.push_room_change(community, room, changed, after.private && !before.private).await;
        Ok(after)
    }

    /// Tells a room's threads that it was archived or restored. Falls back to the threads in `known` if the store
    /// cannot be read.
    async fn archive_threads(&self, room: &metadata::Room, known: Vec<metadata::Room>) {
        let rules = |thread: &metadata::Room| MetadataChange::Rules {
            room: thread.id,
            archived: room.archived || thread.archived,
            slow_mode_s: thread.slow_mode_s,
        };
        for threads in self.all_threads(room.id).await.unwrap_or(known).chunks(THREADS_AT_ONCE) {
            self.shared.invalidator.metadata_changed(threads.iter().map(rules).collect()).await;
        }
    }

    /// All explicit members of a room.
    async fn own_members(&self, room: RoomId) -> Result<Vec<UserId>, Refusal> {
        let mut members: Vec<UserId> = Vec::new();
        loop {
            let after = members.last().copied();
            let page = self.shared.env.store.room_members(room, after, OWN_MEMBERS_PAGE).await;
            let page = page.or_unavailable()?;
            members.extend(page.iter().map(|user| user.id));
            if page.len() < OWN_MEMBERS_PAGE {
                return Ok(members);
            }
        }
    }

    async fn all_threads(&self, room: RoomId) -> Result<Vec<metadata::Room>, Refusal> {
        self.shared.env.store.threads_of(room, None, usize::MAX).await.or_unavailable()
    }
}
