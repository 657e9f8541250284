//! Builds a user's views from cached metadata. Members with the same permissions share one view of a community.

use std::{collections::HashMap, sync::Arc};

use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, UserId},
    permissions::Permissions,
    roles::Category,
    room::RoomKind,
    sync::ListedRoom,
    time::Timestamp,
};
use hubbub_storage::metadata::{Community, Policy, Room};
use parking_lot::Mutex;

use super::view::{CommunityParts, Json, View, json};
use crate::{
    bounded_cache::BoundedCache,
    briefs::community_brief,
    metadata_cache::MetadataCache,
    permissions::{MemberContext, in_conversation},
};

/// Communities whose encoded rooms are kept.
const CATALOGS_MAX: u64 = 10_000;
/// Rooms in all the views that cursors may name: at most 300 bytes each, 60 MB. A forgotten one is sent whole.
const REMEMBERED_ROOMS_MAX: u64 = 200_000;

/// All lists of a user.
#[derive(Debug)]
pub(super) struct UserViews {
    /// One for each community, then the conversations.
    pub(super) views: Vec<Arc<View>>,
    /// When a permission changes although no metadata does.
    pub(super) expires_at: Option<Timestamp>,
}

/// One version of a community's metadata, with the views that were built from it: at most one for each member here.
#[derive(Debug)]
struct Catalog {
    community: Arc<Community>,
    policy: Arc<Policy>,
    rooms: Arc<Vec<Arc<Room>>>,
    roles: Json,
    built: Mutex<Built>,
}

#[derive(Debug, Default)]
struct Built {
    /// By the permissions in each room, and last in the community.
    views: HashMap<Vec<Permissions>, Arc<View>>,
    rooms: HashMap<(RoomId, Permissions), Json>,
}

#[derive(Debug)]
pub(super) struct Views {
    metadata_cache: Arc<MetadataCache>,
    catalogs: BoundedCache<CommunityId, Arc<Catalog>>,
    by_cursor: BoundedCache<String, Arc<View>>,
    no_conversations: Arc<View>,
}

impl Views {
    pub(super) fn new(metadata_cache: Arc<MetadataCache>) -> Self {
        Self {
            metadata_cache,
            catalogs: BoundedCache::new(CATALOGS_MAX),
            by_cursor: BoundedCache::weighted(REMEMBERED_ROOMS_MAX, |view| view.rooms().len() as u64 + 10),
            no_conversations: Arc::new(View::new(None, Vec::new())),
        }
    }

    /// The view that a client has of the same list as `current`, if its cursor is known here.
    pub(super) fn named(&self, cursor: &String, current: &Arc<View>) -> Option<Arc<View>> {
        if *cursor == current.cursor {
            return Some(current.clone());
        }
        self.by_cursor.get(cursor).filter(|view| view.community() == current.community())
    }

    pub(super) async fn of(&self, user: UserId) -> Result<UserViews, Refusal> {
        let own = self.metadata_cache.own_rooms(user).await?;
        let (mut views, mut expires_at) = (Vec::new(), None);
        for community in self.metadata_cache.communities_of(user).await? {
            let Some(context) = self.metadata_cache.context(user, community.id).await? else { continue };
            let catalog = self.catalog(&context, self.metadata_cache.rooms_of(community.id).await?);
            let is_listed = |room: &Room| own.binary_search_by_key(&room.id, |own| own.id).is_ok();
            let in_room = |room: &Arc<Room>| match room.kind {
                RoomKind::Community => Permissions::NONE,
                kind => context.in_room(kind, room, is_listed(room)),
            };
            let permissions = catalog.rooms.iter().map(in_room).chain([context.in_community()]).collect();
            views.push(self.view(&catalog, permissions));
            expires_at = expires_at.into_iter().chain(context.restricted_until()).min();
        }
        views.push(
            self.conversations(user, own.into_iter().filter(|room| room.community.is_none()).collect()).await?,
        );
        Ok(UserViews { views, expires_at })
    }

    fn catalog(&self, context: &MemberContext, rooms: Arc<Vec<Arc<Room>>>) -> Arc<Catalog> {
        let MemberContext { community, policy, .. } = context;
        let is_current = |catalog: &Arc<Catalog>| {
            Arc::ptr_eq(&catalog.community, community)
                && Arc::ptr_eq(&catalog.policy, policy)
                && Arc::ptr_eq(&catalog.rooms, &rooms)
        };
        self.catalogs.get(&community.id).filter(is_current).unwrap_or_else(|| {
            let (roles, built) = (json(&context.all_roles()), Mutex::default());
            let catalog =
                Arc::new(Catalog { community: community.clone(), policy: policy.clone(), rooms, roles, built });
            self.catalogs.insert(community.id, catalog.clone());
            catalog
        })
    }

    fn view(&self, catalog: &Catalog, permissions: Vec<Permissions>) -> Arc<View> {
        let Built { views, rooms: encoded } = &mut *catalog.built.lock();
        let build = |permissions: &Vec<Permissions>| {
            let seen = catalog.rooms.iter().zip(permissions).filter(|(_, own)| own.has(Permissions::VIEW));
            let rooms = seen.map(|(room, own)| {
                (room.id, encoded.entry((room.id, *own)).or_insert_with(|| json(&listed(room, *own, &[]))).clone())
            });
            let parts = catalog.parts(permissions.last().copied().unwrap_or_default());
            let view = Arc::new(View::new(Some(parts), rooms.collect()));
            self.by_cursor.insert(view.cursor.clone(), view.clone());
            view
        };
        views.entry(permissions).or_insert_with_key(build).clone()
    }

    async fn conversations(&self, user: UserId, rooms: Vec<Arc<Room>>) -> Result<Arc<View>, Refusal> {
        if rooms.is_empty() {
            return Ok(self.no_conversations.clone());
        }
        let ids: Vec<RoomId> = rooms.iter().map(|room| room.id).collect();
        let people = self.metadata_cache.people_of(&ids).await?;
        let blocked =
            futures_util::future::join_all(rooms.iter().map(|room| self.metadata_cache.is_blocked(room))).await;
        let mut encoded = Vec::with_capacity(rooms.len());
        for ((room, people), is_blocked) in rooms.iter().zip(people).zip(blocked) {
            let shown = listed(room, in_conversation(true, is_blocked?), &people);
            let (request, declined) = (room.is_request_to(user), room.is_declined_by(user));
            encoded.push((room.id, json(&ListedRoom { request, declined, ..shown })));
        }
        let mut view = View::new(None, encoded);
        view.declined.extend(rooms.iter().filter(|room| room.is_declined_by(user)).map(|room| room.id));
        Ok(Arc::new(view))
    }
}

impl Catalog {
    fn parts(&self, permissions: Permissions) -> CommunityParts {
        let manages = permissions.has(Permissions::MANAGE_ROOM) || permissions.has(Permissions::MANAGE_ROLES);
        let categories: &[Category] = if manages { &self.policy.categories } else { &[] };
        CommunityParts {
            id: self.community.id,
            details: json(&community_brief(&self.community, permissions)),
            roles: self.roles.clone(),
            categories: json(&categories),
        }
    }
}

fn listed(room: &Room, permissions: Permissions, people: &[UserId]) -> ListedRoom {
    ListedRoom {
        id: room.id,
        kind: room.kind,
        name: room.name.clone(),
        topic: room.topic.clone(),
        private: room.private,
        restricted: room.is_restricted(),
        category: room.category.clone(),
        position: room.position,
        slow_mode_s: room.slow_mode_s,
        archived: room.archived,
        published: room.published,
        created_at: room.created_at,
        permissions,
        tags: room.tags.clone(),
        require_tag: room.require_tag,
        link_previews: room.link_previews,
        auto_archive_s: room.auto_archive_s,
        retention_days: room.retention_days,
        people: people.to_vec(),
        request: false,
        declined: false,
    }
}
