//! [`ReadStateStore`] in memory.

use std::collections::HashMap;

use async_trait::async_trait;
use hubbub_protocol::ids::{RoomId, Seq, UserId};

use super::MemStore;
use crate::{
    error::StoreError,
    facts::MentionedThread,
    read_state::{ReadStateStore, UnreadMentions},
};

#[async_trait]
impl ReadStateStore for MemStore {
    async fn markers_of(&self, users: &[UserId]) -> Result<HashMap<(UserId, RoomId), Seq>, StoreError> {
        let facts = &self.read("read markers").await?.facts;
        let of = |user: &UserId| (*user, RoomId::from_raw(0))..=(*user, RoomId::from_raw(u64::MAX));
        let theirs = users.iter().flat_map(|user| facts.markers.range(of(user)));
        Ok(theirs.map(|(&whose, &seq)| (whose, seq)).collect())
    }

    async fn unread_mentions(&self, asked: &[(UserId, RoomId)]) -> Result<UnreadMentions, StoreError> {
        Ok(self.read("mentions").await?.facts.unread_mentions_of(asked))
    }

    async fn mentioned_threads(&self, users: &[UserId]) -> Result<Vec<MentionedThread>, StoreError> {
        Ok(self.read("mentions").await?.facts.mentioned_threads_of(users))
    }
}
