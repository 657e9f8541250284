//! Dependencies, permission checks and change steps shared by the community services.

pub(super) mod audited_change;
pub(super) mod changing;
pub(super) mod join_steps;
pub(super) mod notifying;
mod previews;
mod purging;

use std::{
    collections::{HashMap, HashSet},
    sync::Arc,
};

use hubbub_actors::{
    Caller, Handles,
    appender::Appenders,
    env::Env,
    member_lists::MemberLists,
    metadata_cache::MetadataCache,
    peers::{Invalidator, MetadataChange, Notifier, wire::Who},
    permissions::MemberContext,
    room::Rooms,
    user_locks::UserLocks,
};
use hubbub_protocol::{
    error::Refusal,
    event::EventBody,
    ids::{CommunityId, RoomId, UserId},
    permissions::Permissions,
    rest,
    room::RoomKind,
    time::Timestamp,
};
use hubbub_storage::{Effect, metadata};
use parking_lot::Mutex;
use serde_json::{Map, Value};

use self::join_steps::JoinSteps;

/// The dependencies of all community services.
#[derive(Debug)]
pub(crate) struct Shared {
    pub(crate) env: Arc<Env>,
    pub(crate) metadata_cache: Arc<MetadataCache>,
    /// Serialises each user's operations.
    pub(crate) user_locks: Arc<UserLocks>,
    /// Used to wait for a log's pending appends.
    pub(crate) appenders: Arc<Appenders>,
    /// Notifies the affected users.
    pub(crate) notifier: Arc<Notifier>,
    /// Propagates changed metadata to every node.
    pub(crate) invalidator: Arc<Invalidator>,
    /// The logs of communities and rooms.
    pub(crate) rooms: Rooms,
    /// Communities whose moderators are about to be told of new reports.
    pub(crate) announcing_reports: Mutex<HashSet<CommunityId>>,
    /// Large counts of imported people for previews, each with its time.
    pub(crate) imported_counts: Mutex<HashMap<CommunityId, (u64, Timestamp)>>,
    /// The batched steps of joining.
    pub(crate) joins: JoinSteps,
    /// Who belongs to communities.
    pub(crate) member_lists: Arc<MemberLists>,
}

/// Who changes a community, and why.
#[derive(Debug, Clone)]
pub struct Action {
    pub by: UserId,
    pub community: CommunityId,
    /// The reason, for the audit log; already validated.
    pub reason: Option<String>,
}

impl Shared {
    pub(crate) fn new(actors: Handles) -> Self {
        let Handles { env, metadata_cache, user_locks, appenders, notifier, invalidator, rooms, member_lists } =
            actors;
        Self {
            joins: JoinSteps::new(&env, invalidator.clone()),
            env,
            metadata_cache,
            user_locks,
            appenders,
            notifier,
            invalidator,
            rooms,
            member_lists,
            announcing_reports: Mutex::default(),
            imported_counts: Mutex::default(),
        }
    }

    pub(crate) async fn metadata(&self, id: CommunityId) -> Result<Arc<metadata::Community>, Refusal> {
        self.metadata_cache.community(id).await?.ok_or_else(|| Refusal::not_found("community"))
    }

    /// The metadata that decides a member's permissions. Others get `not_found`, unless the community is public.
    pub(crate) async fn context(&self, user: UserId, id: CommunityId) -> Result<MemberContext, Refusal> {
        let context = self.metadata_cache.context(user, id).await?;
        context
            .filter(|context| context.is_member() || context.community.public)
            .ok_or_else(|| Refusal::not_found("community"))
    }

    /// The context of another user, member or not, at the same moment as that of `actor`.
    pub(crate) async fn subject(&self, actor: &MemberContext, user: UserId) -> Result<MemberContext, Refusal> {
        let member = self.metadata_cache.member(actor.community.id, user).await?;
        Ok(MemberContext { user, member, ..actor.clone() })
    }

    pub(crate) async fn permissions(&self, caller: Caller, id: CommunityId) -> Result<Permissions, Refusal> {
        Ok(self.context(caller.user, id).await?.in_community())
    }

    /// Checks that the caller is a member with `permission`; [`Permissions::NONE`] asks only for membership.
    pub(crate) async fn require(
        &self,
        caller: Caller,
        id: CommunityId,
        permission: Permissions,
        what: &str,
    ) -> Result<MemberContext, Refusal> {
        let context = self.context(caller.user, id).await?;
        context.require(permission, what).map(|()| context)
    }

    pub(crate) async fn rest_community(&self, community: &metadata::Community) -> Result<rest::Community, Refusal> {
        Ok(rest_community_with(community, self.metadata_cache.community_member_count(community.id).await?))
    }

    /// Adds the caller's permissions. A failed read leaves them out, so that it cannot turn a finished change into an
    /// error.
    pub(crate) async fn with_permissions(&self, caller: Caller, community: rest::Community) -> rest::Community {
        let permissions = self.metadata_cache.permissions(caller.user, community.id).await.ok();
        rest::Community { permissions, ..community }
    }

    /// Records a change that has already happened. A failure is logged, not returned, because the caller would
    /// repeat the change.
    pub(crate) async fn record_or_warn(&self, log: RoomId, by: UserId, body: EventBody) {
        if let Err(refusal) = self.rooms.record(log, by, body, Vec::new()).await {
            tracing::warn!(room.id = %log, %refusal, "could not record a completed change in the log");
        }
    }

    /// A community with the caller's permissions in it.
    pub(crate) async fn community_for(&self, caller: Caller, id: CommunityId) -> Result<rest::Community, Refusal> {
        let permissions = Some(self.permissions(caller, id).await?);
        Ok(rest::Community { permissions, ..self.rest_community(&*self.metadata(id).await?).await? })
    }

    pub(crate) async fn room_metadata(
        &self,
        caller: Caller,
        room: RoomId,
    ) -> Result<(Arc<metadata::Room>, Permissions), Refusal> {
        let access = self.metadata_cache.access(caller.user, room).await?;
        if access.room.kind == RoomKind::Community {
            return Err(Refusal::not_found("room"));
        }
        Ok((access.room, access.permissions))
    }

    pub(crate) async fn put_room_member(
        &self,
        by: UserId,
        room: &metadata::Room,
        user: UserId,
    ) -> Result<(), Refusal> {
        let effects = vec![Effect::PutRoomMember { room: room.id, user }];
        self.rooms.record(room.id, by, EventBody::MemberJoined { user }, effects).await?;
        self.invalidator.metadata_changed(vec![MetadataChange::RoomMember { room: room.id, user }]).await;
        if let Some(community) = room.community {
            self.push_without_sync(community, Who::Users(vec![user]), about_room(room.id, None)).await;
        }
        Ok(())
    }
}

pub(crate) fn rest_community_with(community: &metadata::Community, member_count: u64) -> rest::Community {
    rest::Community {
        id: community.id,
        name: community.name.clone(),
        description: community.description.clone(),
        avatar: community.avatar.clone(),
        owner: community.owner,
        public: community.public,
        created_at: community.created_at,
        member_count,
        retention_days: community.retention_days,
        permissions: None,
    }
}

/// The metadata of a new room.
pub(crate) fn new_room(env: &Env, community: CommunityId, name: String, kind: RoomKind) -> metadata::Room {
    metadata::Room::new(RoomId::from_raw(env.next_id()), Some(community), kind, name, env.now())
}

/// The fields of a push that identify a room and flag its change.
pub(crate) fn about_room(room: RoomId, flag: Option<&str>) -> Map<String, Value> {
    let flag = flag.map(|flag| (flag.to_owned(), true.into()));
    std::iter::once(("room".to_owned(), room.to_string().into())).chain(flag).collect()
}
