//! [`ReadStateStore`] in memory.

use std::collections::{BTreeSet, HashMap};

use async_trait::async_trait;
use hubbub_protocol::ids::{RoomId, Seq, UserId};

use super::{MemStore, metadata::Metadata};
use crate::{
    effect::EffectStore as _,
    error::StoreError,
    read_state::{MentionedRoom, ReadState, ReadStateStore, UnreadMentions, put_markers},
};

fn markers(metadata: &Metadata, user: UserId) -> impl Iterator<Item = (RoomId, Seq)> {
    let all = (user, RoomId::from_raw(0))..=(user, RoomId::from_raw(u64::MAX));
    metadata.markers.range(all).map(|(&(_, room), &seq)| (room, seq))
}

fn read_state(metadata: &Metadata, user: UserId) -> ReadState {
    let belongs = |room: &RoomId| match metadata.rooms.get(room).map(|room| room.community) {
        Some(Some(community)) => metadata.is_member(community, user),
        Some(None) => metadata.is_room_member(*room, user),
        None => false,
    };
    let theirs =
        metadata.mentions.iter().filter(|(room, _, whom)| whom.map_or_else(|| belongs(room), |whom| whom == user));
    let rooms: BTreeSet<RoomId> = theirs.map(|(room, ..)| *room).collect();
    let mentioned = |room: RoomId| {
        let mut seqs = metadata.unread_mentions(user, room);
        seqs.retain(|seq| belongs(&room) || metadata.mentions.contains(&(room, *seq, Some(user))));
        let parent = metadata.rooms.get(&room).and_then(|room| room.parent).map(|parent| parent.room);
        (!seqs.is_empty()).then_some(MentionedRoom { room, parent, seqs })
    };
    ReadState {
        markers: markers(metadata, user).collect(),
        mentioned: rooms.into_iter().filter_map(mentioned).collect(),
    }
}

#[async_trait]
impl ReadStateStore for MemStore {
    async fn markers_of(&self, users: &[UserId]) -> Result<HashMap<(UserId, RoomId), Seq>, StoreError> {
        let metadata = &self.read("read markers").await?.metadata;
        let of = |&user: &UserId| markers(metadata, user).map(move |(room, seq)| ((user, room), seq));
        Ok(users.iter().flat_map(of).collect())
    }

    async fn unread_mentions(&self, pairs: &[(UserId, RoomId)]) -> Result<UnreadMentions, StoreError> {
        Ok(self.read("mentions").await?.metadata.unread_mentions_of(pairs))
    }

    async fn put_new_markers(&self, markers: &[(UserId, RoomId, Seq)]) -> Result<(), StoreError> {
        self.apply(&put_markers(markers)).await
    }

    async fn read_states(&self, users: &[UserId]) -> Result<HashMap<UserId, ReadState>, StoreError> {
        let metadata = &self.read("read markers").await?.metadata;
        Ok(users.iter().map(|user| (*user, read_state(metadata, *user))).collect())
    }
}
