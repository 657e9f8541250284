//! The member lists of private rooms and conversations. All other rooms have the members of their community.

use std::sync::Arc;

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{RoomId, UserId},
    limits::GROUP_MEMBERS_MAX,
    permissions::Permissions,
    rest,
    room::RoomKind,
};
use hubbub_storage::{Effect, ErrorChain, ModerationEffect, facts};
use serde_json::json;

use super::{Communities, members::rest_member, notifying::about_room};
use crate::{
    answer::OrUnavailable as _,
    caller::Caller,
    peers::{
        Fact,
        wire::{Scope, Who},
    },
};

impl Communities {
    /// Members of a room by user id after `after`, at most `limit`, whose names begin with `prefix`:
    /// its own, or those of its community.
    ///
    /// # Errors
    /// `not_found`, `not_member`, `unavailable`.
    pub async fn room_members(
        &self,
        caller: Caller,
        room: RoomId,
        after: Option<UserId>,
        limit: usize,
        prefix: Option<&str>,
    ) -> Result<Vec<rest::Member>, Refusal> {
        let (facts, _) = self.room_facts(caller, room).await?;
        let facts = match facts.parent {
            Some(parent) => {
                self.deps.directory.room(parent.room).await?.ok_or_else(|| Refusal::not_found("room"))?
            }
            None => facts,
        };
        match facts.community {
            Some(community) if !facts.own_membership() => {
                self.members(caller, community, after, limit, prefix).await
            }
            _ => {
                let read = self.deps.env.store.room_members(facts.id, after, limit, prefix).await;
                let users = read.or_unavailable()?;
                self.deps.directory.read_ahead(&users.iter().map(|user| user.id).collect::<Vec<_>>()).await;
                let policy = match facts.community {
                    Some(community) => self.deps.directory.policy(community).await?.policy.clone(),
                    None => Arc::default(),
                };
                let mut shown = Vec::with_capacity(users.len());
                for user in &users {
                    let member = match facts.community {
                        Some(community) => self.deps.directory.member(community, user.id).await?,
                        None => None,
                    };
                    shown.push(rest::Member {
                        joined_at: None,
                        ..rest_member(member.as_deref(), user, &policy, self.deps.env.now())
                    });
                }
                Ok(shown)
            }
        }
    }

    pub(super) async fn put_room_member(
        &self,
        by: UserId,
        room: &facts::Room,
        user: UserId,
    ) -> Result<(), Refusal> {
        let effects = vec![Effect::PutRoomMember { room: room.id, user }];
        self.deps.rooms.record(room.id, by, EventBody::MemberJoined { user }, effects).await?;
        self.deps.invalidator.facts_changed(vec![Fact::RoomMember { room: room.id, user }]).await;
        if let Some(community) = room.community {
            self.push_without_sync(community, Who::Users(vec![user]), about_room(room.id, None)).await;
        }
        Ok(())
    }

    /// Adds a member to a room that has its own.
    ///
    /// # Errors
    /// `bad_request` for a room without members of its own, `forbidden`, `not_found`, `unavailable`.
    pub async fn add_room_member(&self, caller: Caller, room: RoomId, user: UserId) -> Result<(), Refusal> {
        let (facts, rights) = self.room_facts(caller, room).await?;
        if !facts.own_membership() || facts.kind == RoomKind::Dm {
            return Err(Refusal::field("room", "this room has no members of its own to add to"));
        }
        if facts.community.is_some() && !rights.has(Permissions::MANAGE_ROOM) {
            return Err(Refusal::forbidden("add members to this room"));
        }
        let may_be_added = match facts.community {
            Some(community) => self.deps.directory.member(community, user).await?.is_some(),
            None => self.deps.env.store.acquainted(caller.user, user).await.or_unavailable()?,
        };
        if !may_be_added {
            return Err(Refusal::not_found("member"));
        }
        if self.deps.directory.room_member(room, user).await? {
            return Ok(());
        }
        if facts.kind == RoomKind::Group {
            self.check_not_blocked(caller.user, &[user]).await?;
            let count = self.deps.env.store.room_member_count(room).await.or_unavailable()?;
            if count >= GROUP_MEMBERS_MAX as u64 {
                let message = format!("a group has at most {GROUP_MEMBERS_MAX} members");
                return Err(Refusal::new(ErrorCode::Conflict, message));
            }
        }
        self.put_room_member(caller.user, &facts, user).await?;
        self.audit_room_member(caller.user, &facts, user, "room.member_added").await;
        Ok(())
    }

    /// Removes a member from a room that has its own; oneself always. The event that tells of it is
    /// the last of the room that reaches the member.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn remove_room_member(&self, caller: Caller, room: RoomId, user: UserId) -> Result<(), Refusal> {
        let (facts, rights) = self.room_facts(caller, room).await?;
        if !facts.own_membership() || facts.kind == RoomKind::Dm {
            return Err(Refusal::field("room", "this room has no members of its own to remove"));
        }
        if !self.deps.directory.room_member(room, user).await? {
            return Err(Refusal::not_found("member"));
        }
        let own = user == caller.user;
        let may = own || facts.community.is_some() && rights.has(Permissions::MANAGE_ROOM);
        if !may {
            return Err(Refusal::forbidden("remove members of this room"));
        }
        let body = if own {
            EventBody::MemberLeft { user }
        } else {
            EventBody::MemberRemoved { user, reason: None, by: caller.user }
        };
        if let Some(community) = facts.community {
            // Cached for the relay, which at the event removes the user unless a role still grants access.
            self.deps.directory.rights(user, community).await?;
        }
        let effects = vec![Effect::RemoveRoomMember { room, user }];
        self.deps.rooms.record(room, caller.user, body, effects).await?;
        self.deps.invalidator.facts_changed(vec![Fact::RoomMember { room, user }]).await;
        self.deps.invalidator.recheck(Scope::Room(room), Some(user)).await;
        if !own {
            self.audit_room_member(caller.user, &facts, user, "room.member_removed").await;
        }
        Ok(())
    }

    /// Adds a change of a private room's members to the audit log. The change is already stored in the room's own
    /// log, so a failure is only logged.
    async fn audit_room_member(&self, by: UserId, room: &facts::Room, user: UserId, action: &str) {
        let Some(community) = room.community else { return };
        let entry = self.deps.env.audit_entry(Some(by), action, None).about_user(user);
        let effect = ModerationEffect::AddAuditEntry(entry.with_values(&json!({"room": room.id}))).of(community);
        if let Err(error) = self.deps.env.store.apply(&[effect]).await {
            tracing::warn!(room.id = %room.id, error = %ErrorChain(&error), "the audit log lacks a change of members");
        }
    }
}
