//! Direct and small group conversations outside communities.

mod blocks;

use std::sync::Arc;

use hubbub_actors::{
    Caller, answer::OrUnavailable as _, metadata_cache::Access, peers::MetadataChange, room::contact::Contact,
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{RoomId, Seq, UserId},
    limits::GROUP_MEMBERS_MAX,
    names,
    room::{Room, RoomKind},
};
use hubbub_storage::{Effect, metadata};

use super::{
    rooms::{RoomManager, rest_room_with, with_request},
    shared::Shared,
};

/// Direct and group conversations, and blocked users.
#[derive(Debug, Clone)]
pub struct Conversations {
    shared: Arc<Shared>,
}

impl Conversations {
    pub(crate) fn new(shared: &Arc<Shared>) -> Self {
        Self { shared: shared.clone() }
    }

    /// Starts a conversation, or returns the existing one between two users.
    ///
    /// # Errors
    /// `bad_request` for no users or too many, `not_found` for users with whom the caller shares nothing,
    /// `forbidden` after a block or a ban, `unavailable`.
    pub async fn create_dm(&self, caller: Caller, users: Vec<UserId>) -> Result<Room, Refusal> {
        self.create_conversation(caller, users, None).await
    }

    /// The same; with a `name` it is always a new group.
    ///
    /// # Errors
    /// Those of [`Self::create_dm`].
    pub async fn create_conversation(
        &self,
        caller: Caller,
        users: Vec<UserId>,
        name: Option<String>,
    ) -> Result<Room, Refusal> {
        let name = name.map(|name| names::checked("name", name)).transpose()?;
        let mut others: Vec<UserId> = users.into_iter().filter(|user| *user != caller.user).collect();
        others.sort_unstable();
        others.dedup();
        if others.is_empty() || others.len() >= GROUP_MEMBERS_MAX {
            let message = format!("`users` names from 1 to {} other people", GROUP_MEMBERS_MAX - 1);
            return Err(Refusal::field("users", message));
        }
        let mut contacts = Vec::with_capacity(others.len());
        for (at, user) in others.iter().enumerate() {
            contacts.push((*user, self.shared.rooms.contact(caller.user, *user, &others[..at]).await?));
        }
        // Both users of a pair take the same lock, so concurrent requests yield one conversation.
        let first = others.iter().copied().chain([caller.user]).min().unwrap_or(caller.user);
        let _lock = self.shared.user_locks.lock(first).await;
        if let ([(other, contact)], None) = (&contacts[..], &name)
            // After a ban it can still be read.
            && (*contact == Contact::Banned || contact.request().is_ok())
            && let Some(room) = self.shared.env.store.dm_of(caller.user, *other).await.or_unavailable()?
        {
            return RoomManager::new(&self.shared).room(caller, room.id).await;
        }
        let mut requests = metadata::Requests::new();
        for (user, contact) in contacts {
            requests.extend(contact.request()?.map(|state| (user, state)));
        }
        let room = metadata::Room {
            requests,
            private: true,
            ..metadata::Room::new(
                RoomId::from_raw(self.shared.env.next_id()),
                None,
                if others.len() == 1 && name.is_none() { RoomKind::Dm } else { RoomKind::Group },
                name.unwrap_or_default(),
                self.shared.env.now(),
            )
        };
        let mut effects = vec![Effect::PutRoom(Box::new(room.clone()))];
        let people = others.iter().copied().chain([caller.user]);
        effects.extend(people.map(|user| Effect::PutRoomMember { room: room.id, user }));
        let joined = EventBody::MemberJoined { user: caller.user };
        self.shared.rooms.record(room.id, caller.user, joined, effects).await?;
        let people = others.iter().copied().chain([caller.user]);
        let mut metadata: Vec<MetadataChange> =
            people.map(|user| MetadataChange::RoomMember { room: room.id, user }).collect();
        metadata.push(MetadataChange::Room { room: room.id, community: None });
        self.shared.invalidator.metadata_changed(metadata).await;
        for user in others {
            self.shared.record_or_warn(room.id, caller.user, EventBody::MemberJoined { user }).await;
        }
        Ok(RoomManager::new(&self.shared).rest_new_room(caller, &room).await)
    }

    /// The caller's conversations.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn dms(&self, caller: Caller) -> Result<Vec<Room>, Refusal> {
        let metadata_cache = &self.shared.metadata_cache;
        let mut own = metadata_cache.own_rooms(caller.user).await?;
        own.retain(|room| matches!(room.kind, RoomKind::Dm | RoomKind::Group));
        let mut shown = Vec::with_capacity(own.len());
        for room in own {
            match metadata_cache.access(caller.user, room.id).await {
                Ok(Access { room, permissions, .. }) => {
                    let listed = rest_room_with(&room, Seq(0), room.archived, Some(permissions));
                    shown.push(with_request(listed, &room, caller.user));
                }
                Err(refusal) if refusal.code == ErrorCode::Unavailable => return Err(refusal),
                // The caller has just left it.
                Err(_) => {}
            }
        }
        RoomManager::new(&self.shared).with_heads(shown).await
    }
}
