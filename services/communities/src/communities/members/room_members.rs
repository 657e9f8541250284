//! The member lists of private rooms and conversations. All other rooms have the members of their community.

use std::sync::Arc;

use hubbub_actors::{
    Caller,
    answer::OrUnavailable as _,
    name_index::NameQuery,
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
    /// Members of a room by user id after `after`, at most `limit`, whom `name` finds:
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
        name: Option<&str>,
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
                self.members(caller, community, after, limit, name).await
            }
            _ => {
                let users = match name.filter(|name| !name.is_empty()) {
                    Some(name) => {
                        let listed = self.shared.env.store.participants(&[metadata.id]).await.or_unavailable()?;
                        let later: Vec<UserId> =
                            listed.into_values().flatten().filter(|user| Some(*user) > after).collect();
                        self.named_among(caller, metadata.community, later, &NameQuery::new(name)).await?
                    }
                    None => {
                        let page = self.shared.env.store.room_members(metadata.id, after, limit).await;
                        page.or_unavailable()?.into_iter().map(|user| user.id).collect()
                    }
                };
                let users = self.shared.metadata_cache.accounts(&users[..users.len().min(limit)]).await?;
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
        let Some(community) = metadata.community else {
            return self.add_to_group(caller.user, permissions, &metadata, user).await;
        };
        if !permissions.has(Permissions::MANAGE_ROOM) {
            return Err(Refusal::forbidden("add members to this room"));
        }
        self.shared.metadata_cache.member(community, user).await?.ok_or_else(|| Refusal::not_found("member"))?;
        if self.shared.metadata_cache.room_member(room, user).await? {
            return Ok(());
        }
        self.shared.put_room_member(caller.user, &metadata, user).await?;
        self.audit_room_member(caller.user, &metadata, user, "room.member_added").await;
        Ok(())
    }

    async fn add_to_group(
        &self,
        by: UserId,
        permissions: Permissions,
        group: &metadata::Room,
        user: UserId,
    ) -> Result<(), Refusal> {
        let people = self.shared.metadata_cache.participants(group.id).await?;
        if people.contains(&user) {
            return Ok(());
        }
        // A third person would open it again.
        if !permissions.has(Permissions::SEND) {
            return Err(Refusal::new(ErrorCode::Forbidden, "this conversation is closed: start another one"));
        }
        let request = self.shared.rooms.contact(by, user, &people).await?.request()?;
        if people.len() >= GROUP_MEMBERS_MAX {
            let message = format!("a group has at most {GROUP_MEMBERS_MAX} members");
            return Err(Refusal::new(ErrorCode::Conflict, message));
        }
        if request.is_some() || group.is_request_to(user) {
            self.shared.rooms.set_request(user, group.id, request).await?;
        }
        self.shared.put_room_member(by, group, user).await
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
        let mut changes = vec![MetadataChange::RoomMember { room, user }];
        // A block or a ban closes a group once only two people are left.
        changes.extend(metadata.community.is_none().then_some(MetadataChange::Room { room, community: None }));
        self.shared.invalidator.metadata_changed(changes).await;
        self.shared.invalidator.recheck(Scope::Room(room), Some(user)).await;
        // A decline outlasts the membership, since it holds for the sender.
        if metadata.is_request_to(user)
            && !metadata.is_declined_by(user)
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
