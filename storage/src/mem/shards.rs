//! Fences and feeds in memory: which appends are accepted.

use std::collections::BTreeMap;

use hubbub_protocol::{
    event::EventKind,
    ids::{Epoch, RoomId, Seq, ShardSeq},
    shard::ShardId,
};

use super::room_log::RoomLog;
use crate::{
    append::{AppendOutcome, NewEvent, ShardAppend},
    effect::Effect,
    error::StoreError,
    log::{Activation, StoredEvent},
};

/// The epoch that may append to a shard, and the head of its feed.
#[derive(Debug, Clone, Copy)]
pub(super) struct Fence {
    pub(super) epoch: Epoch,
    pub(super) head: ShardSeq,
}

/// All logs.
#[derive(Debug, Default)]
pub(super) struct Log {
    pub(super) fences: BTreeMap<ShardId, Fence>,
    pub(super) feeds: BTreeMap<(ShardId, ShardSeq), (RoomId, Seq)>,
    pub(super) rooms: BTreeMap<RoomId, RoomLog>,
}

impl Log {
    pub(super) fn activate(&mut self, shard: ShardId, epoch: Epoch) -> Activation {
        let new = Fence { epoch, head: ShardSeq(0) };
        match self.fences.get_mut(&shard) {
            None if epoch > Epoch(0) => {
                self.fences.insert(shard, new);
                Activation::Active { head: new.head }
            }
            None => Activation::Superseded { epoch: Epoch(0) },
            Some(fence) if epoch > fence.epoch => {
                let head = fence.head;
                *fence = Fence { head, ..new };
                Activation::Active { head }
            }
            Some(fence) => Activation::Superseded { epoch: fence.epoch },
        }
    }

    /// The outcome that `part` would have now.
    pub(super) fn outcome_of(&self, part: &ShardAppend) -> AppendOutcome {
        match self.fences.get(&part.shard) {
            None => AppendOutcome::Fenced { epoch: Epoch(0) },
            Some(fence) if fence.epoch != part.epoch => AppendOutcome::Fenced { epoch: fence.epoch },
            Some(fence) if fence.head != part.old_head => AppendOutcome::Conflict { head: fence.head },
            Some(_) => AppendOutcome::Committed,
        }
    }

    pub(super) fn head(&self, room: RoomId) -> Seq {
        self.rooms.get(&room).map_or(Seq(0), RoomLog::head)
    }

    /// Refuses events that would leave a hole or fork a log.
    pub(super) fn check_dense(&self, part: &ShardAppend) -> Result<(), StoreError> {
        let mut heads: BTreeMap<RoomId, Seq> = BTreeMap::new();
        let mut feed_head = part.old_head;
        for event in &part.events {
            let room = event.room;
            let head = heads.entry(room).or_insert_with(|| self.head(room));
            if event.seq != head.next() || event.shard_seq != feed_head.next() {
                let (shard, seq, shard_seq) = (part.shard, event.seq, event.shard_seq);
                let text = format!(
                    "event {seq} of room {room} does not follow {head}, or {shard_seq} of shard \
                     {shard} does not follow {feed_head}"
                );
                return Err(StoreError::Append(text.into()));
            }
            *head = event.seq;
            feed_head = event.shard_seq;
        }
        Ok(())
    }

    pub(super) fn push(&mut self, part: &ShardAppend) {
        if let Some(fence) = self.fences.get_mut(&part.shard) {
            fence.head = part.new_head();
        }
        for event in &part.events {
            let place = (part.shard, event.shard_seq);
            self.feeds.insert(place, (event.room, event.seq));
            self.rooms.entry(event.room).or_default().push(event);
        }
    }

    /// Applies the part of `effects` that changes stored events.
    pub(super) fn apply(&mut self, effects: &[Effect]) {
        for effect in effects {
            if let Effect::RetitleThread { parent, from, to, .. } = effect
                && let Some(log) = self.rooms.get_mut(&parent.room)
            {
                log.retitle(parent.seq, from, to);
            }
        }
    }

    /// Whether the feed holds exactly the events of `part` at their intended positions.
    fn holds(&self, part: &ShardAppend) -> bool {
        let same = |event: &NewEvent| {
            let place = self.feeds.get(&(part.shard, event.shard_seq));
            let stored = self.rooms.get(&event.room).and_then(|room| room.get(event.seq));
            // A later event of the same batch may have changed a thread's title.
            let is_it = |stored: &StoredEvent| stored.push == event.push || stored.kind == EventKind::ThreadCreated;
            place == Some(&(event.room, event.seq)) && stored.is_some_and(is_it)
        };
        !part.events.is_empty() && part.events.iter().all(same)
    }

    pub(super) fn resolve(&self, part: &ShardAppend) -> AppendOutcome {
        match self.fences.get(&part.shard) {
            None => AppendOutcome::Fenced { epoch: Epoch(0) },
            Some(fence) if fence.epoch != part.epoch => AppendOutcome::Fenced { epoch: fence.epoch },
            Some(_) if self.holds(part) => AppendOutcome::Committed,
            Some(fence) => AppendOutcome::Conflict { head: fence.head },
        }
    }
}
