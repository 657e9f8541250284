//! [`ReadStateStore`] in memory.

use std::collections::{BTreeSet, HashMap};

use async_trait::async_trait;
use hubbub_protocol::ids::{RoomId, Seq, UserId};

use super::{MemStore, facts::Facts};
use crate::{
    effect::EffectStore as _,
    error::StoreError,
    read_state::{MentionedRoom, ReadState, ReadStateStore, UnreadMentions, put_markers},
};

fn markers(facts: &Facts, user: UserId) -> impl Iterator<Item = (RoomId, Seq)> {
    let all = (user, RoomId::from_raw(0))..=(user, RoomId::from_raw(u64::MAX));
    facts.markers.range(all).map(|(&(_, room), &seq)| (room, seq))
}

fn read_state(facts: &Facts, user: UserId) -> ReadState {
    let belongs = |room: &RoomId| match facts.rooms.get(room).map(|room| room.community) {
        Some(Some(community)) => facts.is_member(community, user),
        Some(None) => facts.is_room_member(*room, user),
        None => false,
    };
    let theirs =
        facts.mentions.iter().filter(|(room, _, whom)| whom.map_or_else(|| belongs(room), |whom| whom == user));
    let rooms: BTreeSet<RoomId> = theirs.map(|(room, ..)| *room).collect();
    let mentioned = |room: RoomId| {
        let mut seqs = facts.unread_mentions(user, room);
        seqs.retain(|seq| belongs(&room) || facts.mentions.contains(&(room, *seq, Some(user))));
        let parent = facts.rooms.get(&room).and_then(|room| room.parent).map(|parent| parent.room);
        (!seqs.is_empty()).then_some(MentionedRoom { room, parent, seqs })
    };
    ReadState {
        markers: markers(facts, user).collect(),
        mentioned: rooms.into_iter().filter_map(mentioned).collect(),
    }
}

#[async_trait]
impl ReadStateStore for MemStore {
    async fn markers_of(&self, users: &[UserId]) -> Result<HashMap<(UserId, RoomId), Seq>, StoreError> {
        let facts = &self.read("read markers").await?.facts;
        let of = |&user: &UserId| markers(facts, user).map(move |(room, seq)| ((user, room), seq));
        Ok(users.iter().flat_map(of).collect())
    }

    async fn unread_mentions(&self, asked: &[(UserId, RoomId)]) -> Result<UnreadMentions, StoreError> {
        Ok(self.read("mentions").await?.facts.unread_mentions_of(asked))
    }

    async fn put_new_markers(&self, markers: &[(UserId, RoomId, Seq)]) -> Result<(), StoreError> {
        self.apply(&put_markers(markers)).await
    }

    async fn read_states(&self, users: &[UserId]) -> Result<HashMap<UserId, ReadState>, StoreError> {
        let facts = &self.read("read markers").await?.facts;
        Ok(users.iter().map(|user| (*user, read_state(facts, *user))).collect())
    }
}
