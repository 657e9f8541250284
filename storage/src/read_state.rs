//! Read markers and unread mentions.
//!
//! A mention is unread while its seq is above the user's stored read marker.

use std::{collections::HashMap, fmt::Debug};

use async_trait::async_trait;
use hubbub_protocol::ids::{RoomId, Seq, UserId};

use crate::{error::StoreError, facts::MentionedThread};

/// The seqs of the events that mention a user in a room after the read marker.
pub type UnreadMentions = HashMap<(UserId, RoomId), Vec<Seq>>;

/// Read markers and unread mentions.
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
        let asked: Vec<_> = rooms.iter().map(|room| (user, *room)).collect();
        Ok(self.mentions_of(&asked).await?.into_iter().map(|((_, room), count)| (room, count)).collect())
    }
    /// The same for several pairs of user and room.
    async fn mentions_of(&self, asked: &[(UserId, RoomId)]) -> Result<HashMap<(UserId, RoomId), u64>, StoreError> {
        Ok(self.unread_mentions(asked).await?.into_iter().map(|(of, seqs)| (of, seqs.len() as u64)).collect())
    }
    /// The seqs of the events behind those mentions, in order.
    async fn unread_mentions(&self, asked: &[(UserId, RoomId)]) -> Result<UnreadMentions, StoreError>;
    /// Threads with an unread mention of one of `users`, by name or by `@everyone` in one of their communities,
    /// sorted and without duplicates. Does not check whether the user may see the thread or wrote the mention.
    async fn mentioned_threads(&self, users: &[UserId]) -> Result<Vec<MentionedThread>, StoreError>;
}
