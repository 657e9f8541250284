//! The member lists of private rooms and conversations. All other rooms have the members of their community.

use std::sync::Arc;

use hubbub_actors::{
    Caller,
    answer::OrUnavailable as _,
    peers::{MetadataChange, wire::Scope},
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{RoomId, UserId},
    limits::GROUP_MEMBERS_MAX,
    permissions::Permissions,
    rest,
    room::RoomKind,
};
use hubbub_storage::{Effect, ErrorChain, ModerationEffect, metadata};
use serde_json::json;

use super::Members;

impl Members {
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
        let (metadata, _) = self.shared.room_metadata(caller, room).await?;
        let metadata = match metadata.parent {
            Some(parent) => {
                self.shared.metadata_cache.room(parent.room).await?.ok_or_else(|| Refusal::not_found("room"))?
            }
            None => metadata,
        };
        match metadata.community {
            Some(community) if !metadata.own_membership() => {
                self.members(caller, community, after, limit, prefix).await
            }
            _ => {
                let read = self.shared.env.store.room_members(metadata.id, after, limit, prefix).await;
                let users = read.or_unavailable()?;
                self.shared.metadata_cache.read_ahead(&users.iter().map(|user| user.id).collect::<Vec<_>>()).await;
                let policy = match metadata.community {
                    Some(community) => self.shared.metadata_cache.policy(community).await?.policy.clone(),
                    None => Arc::default(),
                };
                let mut shown = Vec::with_capacity(users.len());
                for user in &users {
                    let member = match metadata.community {
                        Some(community) => self.shared.metadata_cache.member(community, user.id).await?,
                        None => None,
                    };
                    shown.push(rest::Member {
                        joined_at: None,
                        ..self.rest_member(caller, member.as_deref(), user, &policy).await?
                    });
                }
                Ok(shown)
            }
        }
    }

    /// Adds a member to a room with its own member list.
    ///
    /// # Errors
    /// `bad_request` for a room without members of its own, `forbidden`, `not_found`, `unavailable`.
    pub async fn add_room_member(&self, caller: Caller, room: RoomId, user: UserId) -> Result<(), Refusal> {
        let (metadata, permissions) = self.shared.room_metadata(caller, room).await?;
        if !metadata.own_membership() || metadata.kind == RoomKind::Dm {
            return Err(Refusal::field("room", "this room has no members of its own to add to"));
        }
        if metadata.community.is_some() && !permissions.has(Permissions::MANAGE_ROOM) {
            return Err(Refusal::forbidden("add members to this room"));
        }
        let may_be_added = match metadata.community {
            Some(community) => self.shared.metadata_cache.member(community, user).await?.is_some(),
            None => self.shared.env.store.acquainted(caller.user, user).await.or_unavailable()?,
        };
        if !may_be_added {
            return Err(Refusal::not_found("member"));
        }
        if self.shared.metadata_cache.room_member(room, user).await? {
            return Ok(());
        }
        if metadata.kind == RoomKind::Group {
            self.shared.check_not_blocked(caller.user, &[user]).await?;
            let count = self.shared.env.store.room_member_count(room).await.or_unavailable()?;
            if count >= GROUP_MEMBERS_MAX as u64 {
                let message = format!("a group has at most {GROUP_MEMBERS_MAX} members");
                return Err(Refusal::new(ErrorCode::Conflict, message));
            }
            if self.shared.rooms.is_stranger(caller.user, user).await? {
                self.shared.rooms.set_request(user, room, Some(metadata::RequestState::Open)).await?;
            }
        }
        self.shared.put_room_member(caller.user, &metadata, user).await?;
        self.audit_room_member(caller.user, &metadata, user, "room.member_added").await;
        Ok(())
    }

    /// Removes a member from a room with its own member list; anyone may remove themselves. The removal is the last
    /// event of the room that the member receives.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn remove_room_member(&self, caller: Caller, room: RoomId, user: UserId) -> Result<(), Refusal> {
        let (metadata, permissions) = self.shared.room_metadata(caller, room).await?;
        if !metadata.own_membership() || metadata.kind == RoomKind::Dm {
            return Err(Refusal::field("room", "this room has no members of its own to remove"));
        }
        if !self.shared.metadata_cache.room_member(room, user).await? {
            return Err(Refusal::not_found("member"));
        }
        let own = user == caller.user;
        let may = own || metadata.community.is_some() && permissions.has(Permissions::MANAGE_ROOM);
        if !may {
            return Err(Refusal::forbidden("remove members of this room"));
        }
        let body = if own {
            EventBody::MemberLeft { user }
        } else {
            EventBody::MemberRemoved { user, reason: None, by: caller.user }
        };
        if let Some(community) = metadata.community {
            // Cached for the relay, which at the event removes the user unless a role still grants access.
            self.shared.metadata_cache.permissions(user, community).await?;
        }
        let effects = vec![Effect::RemoveRoomMember { room, user }];
        self.shared.rooms.record(room, caller.user, body, effects).await?;
        self.shared.invalidator.metadata_changed(vec![MetadataChange::RoomMember { room, user }]).await;
        self.shared.invalidator.recheck(Scope::Room(room), Some(user)).await;
        if metadata.is_request_to(user)
            && let Err(refusal) = self.shared.rooms.set_request(user, room, None).await
        {
            tracing::warn!(room.id = %room, %refusal, "could not remove a former member's message request");
        }
        if !own {
            self.audit_room_member(caller.user, &metadata, user, "room.member_removed").await;
        }
        Ok(())
    }

    /// Adds a change of a private room's members to the audit log. The change is already stored in the room's own
    /// log, so a failure is only logged.
    async fn audit_room_member(&self, by: UserId, room: &metadata::Room, user: UserId, action: &str) {
        let Some(community) = room.community else { return };
        let entry = self.shared.env.audit_entry(Some(by), action, None).about_user(user);
        let effect = ModerationEffect::AddAuditEntry(entry.with_values(&json!({"room": room.id}))).of(community);
        if let Err(error) = self.shared.env.store.apply(&[effect]).await {
            tracing::warn!(room.id = %room.id, error = %ErrorChain(&error), "could not audit a membership change");
        }
    }
}
