//! Communities and their members. A change is checked against the caller's permissions, and stored as an event in
//! the community's log together with the facts that it changes.
//!
//! * Here: communities. `members`, `joining`, `join_steps`, [`invites`], `discovery` and `owner`: who belongs to them.
//! * [`rooms`], `unlisted_rooms`, [`threads`], [`room_members`], `viewers`, [`conversations`] and `blocks`.
//! * `welcome` and `emoji`.
//! * `claims`, `claim_offers` and `erasing`: imported people, and the removal of personal data.
//! * `integrations`, `webhooks` and `bots`.
//! * `roles`, `overwrites`, `categories` and `explaining`: who may do what.
//! * `sanctions`, `purging`, `raid_mode`, `reports`, `automod` and `audit_log`: moderation.
//! * `changing` and `governing` serialise changes; `notifying` pushes them.
//!
//! # Order of effects
//!
//! check permissions → commit event and facts together → invalidate cached facts on all nodes → revoke lost
//! permissions → push to the affected users → respond. Anything committed after the response is therefore checked
//! against the new facts, and sent only to those who are members after the change.
//!
//! # Failure
//!
//! A user whose permissions cannot be read after the commit loses the subscriptions in question, so no failure leaves
//! a revoked permission in effect.

mod audit_log;
mod automod;
mod blocks;
mod bots;
mod categories;
mod changing;
mod claim_offers;
mod claims;
pub mod conversations;
mod discovery;
mod emoji;
mod erasing;
mod explaining;
mod file_rules;
mod governing;
mod integrations;
pub mod invites;
mod join_steps;
mod joining;
mod members;
mod notifying;
mod overwrites;
mod owner;
mod publishing;
mod purging;
mod raid_mode;
mod reports;
mod roles;
pub mod room_members;
pub mod rooms;
mod sanctions;
mod settings;
mod sign_in;
pub mod threads;
mod trial;
mod unlisted_rooms;
mod viewers;
mod webhooks;
mod welcome;

use std::{collections::HashSet, sync::Arc};

use hubbub_protocol::{
    error::Refusal,
    event::EventBody,
    ids::{CommunityId, RoomId, UserId},
    limits::TOPIC_CHARS_MAX,
    names,
    permissions::Permissions,
    rest,
    room::RoomKind,
    text::optional_line,
};
use hubbub_storage::{Effect, facts};
use parking_lot::Mutex;
use serde_json::Map;

use crate::{
    answer::OrUnavailable as _,
    appender::Appenders,
    caller::Caller,
    directory::Directory,
    env::Env,
    member_lists::MemberLists,
    peers::{Fact, Invalidator, Notifier, wire::Who},
    rights::MemberContext,
    room::Rooms,
    user_locks::UserLocks,
};

pub(crate) use self::join_steps::JoinSteps;

/// The dependencies of [`Communities`].
#[derive(Debug)]
pub struct Dependencies {
    /// The store, the clock and the ids.
    pub(crate) env: Arc<Env>,
    /// Facts and rights.
    pub(crate) directory: Arc<Directory>,
    /// Serialises each user's operations.
    pub(crate) user_locks: Arc<UserLocks>,
    /// Used to wait for a log's pending appends.
    pub(crate) appenders: Arc<Appenders>,
    /// Notifies the affected users.
    pub(crate) notifier: Arc<Notifier>,
    /// Propagates changed facts to every node.
    pub(crate) invalidator: Arc<Invalidator>,
    /// The logs of communities and rooms.
    pub(crate) rooms: Rooms,
    /// Communities whose moderators are about to be told of new reports.
    pub(crate) announcing_reports: Mutex<HashSet<CommunityId>>,
    /// The batched steps of joining.
    pub(crate) joins: JoinSteps,
    /// Who belongs to communities.
    pub(crate) member_lists: Arc<MemberLists>,
}

/// Who changes a community, and why.
#[derive(Debug, Clone)]
pub struct Action {
    /// Who acts.
    pub by: UserId,
    /// The community.
    pub community: CommunityId,
    /// The reason, for the audit log; already validated.
    pub reason: Option<String>,
}

/// The communities of this installation.
#[derive(Debug, Clone)]
pub struct Communities {
    deps: Arc<Dependencies>,
}

impl Communities {
    pub(crate) const fn new(deps: Arc<Dependencies>) -> Self {
        Self { deps }
    }

    async fn facts(&self, id: CommunityId) -> Result<Arc<facts::Community>, Refusal> {
        self.deps.directory.community(id).await?.ok_or_else(|| Refusal::not_found("community"))
    }

    /// The facts that decide a member's rights. Others get `not_found`, unless the community is public.
    async fn context(&self, user: UserId, id: CommunityId) -> Result<MemberContext, Refusal> {
        let context = self.deps.directory.context(user, id).await?;
        context
            .filter(|context| context.is_member() || context.community.public)
            .ok_or_else(|| Refusal::not_found("community"))
    }

    async fn rights(&self, caller: Caller, id: CommunityId) -> Result<Permissions, Refusal> {
        Ok(self.context(caller.user, id).await?.in_community())
    }

    /// Checks that the caller is a member with `right`; [`Permissions::NONE`] asks only for membership.
    async fn require(
        &self,
        caller: Caller,
        id: CommunityId,
        right: Permissions,
        what: &str,
    ) -> Result<MemberContext, Refusal> {
        let context = self.context(caller.user, id).await?;
        context.require(right, what).map(|()| context)
    }

    async fn rest_community(&self, community: &facts::Community) -> Result<rest::Community, Refusal> {
        Ok(rest_community_with(community, self.deps.directory.community_member_count(community.id).await?))
    }

    /// Adds the caller's rights. A failed read leaves them out, so that it cannot turn a finished change into an error.
    async fn with_rights(&self, caller: Caller, community: rest::Community) -> rest::Community {
        let permissions = self.deps.directory.rights(caller.user, community.id).await.ok();
        rest::Community { permissions, ..community }
    }

    /// Records a change that has already happened. A failure is logged, not returned, because the caller would
    /// repeat the change.
    async fn record_or_warn(&self, log: RoomId, by: UserId, body: EventBody) {
        if let Err(refusal) = self.deps.rooms.record(log, by, body, Vec::new()).await {
            tracing::warn!(room.id = %log, %refusal, "a log does not tell of something that was done");
        }
    }

    /// Creates a community owned by the caller, with a text room `general`.
    ///
    /// # Errors
    /// `bad_request`, `unavailable`.
    pub async fn create(&self, caller: Caller, wanted: rest::CreateCommunity) -> Result<rest::Community, Refusal> {
        let name = names::checked("name", wanted.name)?;
        let description = optional_line("description", wanted.description, TOPIC_CHARS_MAX)?;
        let now = self.deps.env.now();
        let community = facts::Community {
            description,
            public: wanted.public,
            ..facts::Community::new(CommunityId::from_raw(self.deps.env.next_id()), name, caller.user, now)
        };
        let general = new_room(&self.deps.env, community.id, "general".to_owned(), RoomKind::Text);
        let log = facts::Room {
            id: community.id.log(),
            kind: RoomKind::Community,
            name: String::new(),
            ..general.clone()
        };
        let member = facts::Member::new(community.id, caller.user, now);
        let effects = vec![
            Effect::PutCommunity(Box::new(community.clone())),
            Effect::PutRoom(Box::new(log)),
            Effect::PutRoom(Box::new(general.clone())),
            Effect::PutMember(member),
        ];
        let joined = EventBody::MemberJoined { user: caller.user };
        self.deps.rooms.record(community.id.log(), caller.user, joined, effects).await?;
        let made = EventBody::RoomCreated { room: general.id, name: general.name.clone(), kind: general.kind };
        let facts = vec![
            Fact::Room { room: community.id.log(), community: Some(community.id) },
            Fact::Community(community.id),
            Fact::Member { community: community.id, user: caller.user },
        ];
        self.deps.invalidator.facts_changed(facts).await;
        self.record_or_warn(community.id.log(), caller.user, made).await;
        self.push_community(caller.user, &community, Permissions::ALL);
        Ok(rest::Community { permissions: Some(Permissions::ALL), ..rest_community_with(&community, 1) })
    }

    /// A community the caller is a member of, or a public one.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn get(&self, caller: Caller, id: CommunityId) -> Result<rest::Community, Refusal> {
        let permissions = Some(self.rights(caller, id).await?);
        Ok(rest::Community { permissions, ..self.rest_community(&*self.facts(id).await?).await? })
    }

    /// The caller's communities.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn mine(&self, caller: Caller) -> Result<Vec<rest::Community>, Refusal> {
        let mut shown = Vec::new();
        for (community, rights) in self.deps.directory.communities_with_rights(caller.user).await? {
            shown.push(rest::Community { permissions: Some(rights), ..self.rest_community(&community).await? });
        }
        Ok(shown)
    }

    /// Changes a community.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub async fn update(
        &self,
        caller: Caller,
        id: CommunityId,
        change: rest::UpdateCommunity,
    ) -> Result<rest::Community, Refusal> {
        let context = self.require(caller, id, Permissions::MANAGE_COMMUNITY, "change the community").await?;
        let permissions = Some(context.in_community());
        let rest::UpdateCommunity { name, description, public, avatar } = change;
        let name = name.map(|name| names::checked("name", name)).transpose()?;
        let description =
            description.map(|text| optional_line("description", text, TOPIC_CHARS_MAX)).transpose()?;
        let members = self.deps.directory.community_member_count(id).await?;
        let (community, changed) = self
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
                let told = (!changed.is_empty()).then(|| EventBody::CommunityUpdated { changed: changed.clone() });
                Ok((told, after, changed))
            })
            .await?;
        if !changed.is_empty() {
            self.deps.invalidator.facts_changed(vec![Fact::Community(id)]).await;
            self.push_without_sync(id, Who::Members, changed).await;
        }
        if public == Some(false) {
            self.unpublish_rooms(caller, id).await;
        }
        Ok(rest::Community { permissions, ..rest_community_with(&community, members) })
    }

    /// Deletes a community; only its owner may. Its logs stay in the store but become inaccessible.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn delete(&self, caller: Caller, id: CommunityId) -> Result<(), Refusal> {
        self.rights(caller, id).await?;
        let community = self.facts(id).await?;
        if community.owner != caller.user {
            return Err(Refusal::new(hubbub_protocol::error::ErrorCode::Forbidden, "only its owner may delete it"));
        }
        let rooms = self.all_rooms(id).await?;
        let mut changed = Map::new();
        changed.insert("deleted".into(), true.into());
        let members = self.deps.notifier.connected_members(id).await;
        let effects = vec![Effect::DeleteCommunity(id)];
        self.deps.rooms.record(id.log(), caller.user, EventBody::CommunityUpdated { changed }, effects).await?;
        let mut facts = vec![Fact::Community(id)];
        facts.extend(rooms.iter().map(|room| Fact::Room { room: *room, community: Some(id) }));
        facts.extend(members.iter().map(|user| Fact::Member { community: id, user: *user }));
        self.deps.invalidator.facts_changed(facts).await;
        self.deps.invalidator.community_deleted(id, members, rooms).await;
        Ok(())
    }

    /// Every room of a community, threads and its log included.
    async fn all_rooms(&self, id: CommunityId) -> Result<Vec<RoomId>, Refusal> {
        let rooms = self.deps.env.store.rooms_of(id, true).await.or_unavailable()?;
        Ok(rooms.iter().map(|room| room.id).chain([id.log()]).collect())
    }
}

fn rest_community_with(community: &facts::Community, member_count: u64) -> rest::Community {
    rest::Community {
        id: community.id,
        name: community.name.clone(),
        description: community.description.clone(),
        avatar: community.avatar.clone(),
        owner: community.owner,
        public: community.public,
        created_at: community.created_at,
        member_count,
        permissions: None,
    }
}

/// The facts of a new room.
pub(crate) fn new_room(env: &Env, community: CommunityId, name: String, kind: RoomKind) -> facts::Room {
    facts::Room::new(RoomId::from_raw(env.next_id()), Some(community), kind, name, env.now())
}
