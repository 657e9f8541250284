//! Read markers and unread mentions.
//!
//! A mention is unread while its seq is above the user's stored read marker.

use std::{collections::HashMap, fmt::Debug};

use async_trait::async_trait;
use hubbub_protocol::ids::{RoomId, Seq, UserId};

use crate::{effect::Effect, error::StoreError};

/// The seqs of the events that mention a user in a room after the read marker.
pub type UnreadMentions = HashMap<(UserId, RoomId), Vec<Seq>>;

/// How far a user has read, and which mentions came after that.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ReadState {
    /// The read markers, by room.
    pub markers: Vec<(RoomId, Seq)>,
    /// The rooms and threads with unread mentions, by id.
    pub mentioned: Vec<MentionedRoom>,
}

/// A room or thread with unread mentions of a user.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MentionedRoom {
    /// The room or thread.
    pub room: RoomId,
    /// For a thread, the room that it was started from.
    pub parent: Option<RoomId>,
    /// The events with the mentions, in order.
    pub seqs: Vec<Seq>,
}

#[async_trait]
pub trait ReadStateStore: Send + Sync + Debug {
    /// Read markers of a user, by room.
    async fn markers(&self, user: UserId) -> Result<HashMap<RoomId, Seq>, StoreError> {
        Ok(self.markers_of(&[user]).await?.into_iter().map(|((_, room), seq)| (room, seq)).collect())
    }
    /// Read markers of several users.
    async fn markers_of(&self, users: &[UserId]) -> Result<HashMap<(UserId, RoomId), Seq>, StoreError>;
    /// The number of unread mentions of the user, by name or by `@everyone`, in each of `rooms` that has any.
    async fn mention_counts(&self, user: UserId, rooms: &[RoomId]) -> Result<HashMap<RoomId, u64>, StoreError> {
        let pairs: Vec<_> = rooms.iter().map(|room| (user, *room)).collect();
        Ok(self.mentions_of(&pairs).await?.into_iter().map(|((_, room), count)| (room, count)).collect())
    }
    /// The same for several pairs of user and room.
    async fn mentions_of(&self, pairs: &[(UserId, RoomId)]) -> Result<HashMap<(UserId, RoomId), u64>, StoreError> {
        Ok(self.unread_mentions(pairs).await?.into_iter().map(|(of, seqs)| (of, seqs.len() as u64)).collect())
    }
    /// The seqs of the events behind those mentions, in order.
    async fn unread_mentions(&self, pairs: &[(UserId, RoomId)]) -> Result<UnreadMentions, StoreError>;
    /// Moves markers like [`Effect::PutMarker`]. Faster if none of them exists yet, and slower
    /// otherwise.
    async fn put_new_markers(&self, markers: &[(UserId, RoomId, Seq)]) -> Result<(), StoreError>;
    /// The state of each of `users`, in one read. Includes direct mentions, and other people's `@everyone` mentions in
    /// the user's communities and conversations. Does not check room access.
    async fn read_states(&self, users: &[UserId]) -> Result<HashMap<UserId, ReadState>, StoreError>;
}

/// The effects that move these markers.
#[must_use]
pub fn put_markers(markers: &[(UserId, RoomId, Seq)]) -> Vec<Effect> {
    markers.iter().map(|&(user, room, seq)| Effect::PutMarker { user, room, seq }).collect()
}
