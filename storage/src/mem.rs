//! An in-memory store for tests and simulation. It implements the contract of the traits and nothing else.
//!
//! All data is in ordered maps behind one lock, with no clock or random numbers, so the same calls in the same
//! order give the same results. Disk and network faults can be injected: see [`Faults`].
//!
//! # Invariants
//!
//! * An append and its effects are applied under a single lock acquisition, so they are never partly visible.
//! * A batch that would leave a gap in a room or a feed, or fork one, is an error and changes nothing. Other stores
//!   may be less strict with an owner that miscounts.
//!
//! # Failure
//!
//! Apart from that error, calls fail only as configured in [`Faults`]. Nothing outlives the process.

mod accounts;
mod blocks;
mod claims;
mod communities;
mod credentials;
mod drafts;
mod effects;
mod faults;
mod file_metadata;
mod files;
mod imports;
mod inbox;
mod integrations;
mod invites;
mod jobs;
mod locks;
mod log;
mod mail;
mod members;
mod metadata;
mod moderation;
mod moderation_metadata;
mod moves;
mod notes;
mod notifications;
mod preferences;
mod push;
mod read_state;
mod resume;
mod retention;
mod room_log;
mod rooms;
mod saved;
mod scheduled;
mod secrets;
mod security_log;
mod sessions;
mod shards;
mod threads;

use hubbub_protocol::ids::{RoomId, Seq};
use parking_lot::{Mutex, MutexGuard};

use crate::{
    append::{AppendBatch, AppendOutcome, ShardAppend},
    effect::Effect,
    error::StoreError,
    log::StoredEvent,
};

pub use faults::{AppendFault, Faults};

/// The store. Share it as an `Arc`; nodes that share one see one database.
#[derive(Debug, Default)]
pub struct MemStore {
    state: Mutex<State>,
    faults: Faults,
}

#[derive(Debug, Default)]
struct State {
    log: shards::Log,
    metadata: metadata::Metadata,
}

impl MemStore {
    /// An empty store.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// The faults to inject.
    #[must_use]
    pub const fn faults(&self) -> &Faults {
        &self.faults
    }

    /// The events in a room's log after `after`, for external checkers. Returns immediately and ignores injected
    /// faults.
    #[must_use]
    pub fn events_now(&self, room: RoomId, after: Seq, limit: usize) -> Vec<StoredEvent> {
        self.state.lock().log.rooms.get(&room).map_or_else(Vec::new, |log| log.after(after, limit))
    }

    async fn read(&self, what: &'static str) -> Result<MutexGuard<'_, State>, StoreError> {
        self.faults.take_time().await;
        self.faults.check_read(what)?;
        Ok(self.state.lock())
    }

    async fn write(&self, what: &'static str) -> Result<MutexGuard<'_, State>, StoreError> {
        self.faults.take_time().await;
        self.faults.check_write(what)?;
        Ok(self.state.lock())
    }
}

impl State {
    pub(crate) fn apply(&mut self, effects: &[Effect]) -> Result<(), StoreError> {
        self.metadata.apply_all(effects)?;
        self.log.apply(effects);
        Ok(())
    }

    pub(crate) fn append(&mut self, batch: &AppendBatch) -> Result<Vec<AppendOutcome>, StoreError> {
        let outcomes: Vec<_> = batch.shards.iter().map(|part| self.log.outcome_of(part)).collect();
        let with_outcomes = batch.shards.iter().zip(&outcomes);
        let accepted: Vec<&ShardAppend> = with_outcomes
            .filter(|(_, outcome)| **outcome == AppendOutcome::Committed)
            .map(|(part, _)| part)
            .collect();
        for part in &accepted {
            self.log.check_dense(part)?;
        }
        let effects: Vec<Effect> = accepted.iter().flat_map(|part| part.effects.clone()).collect();
        self.metadata.apply_all(&effects).map_err(|error| StoreError::Append(error.into()))?;
        for part in accepted {
            self.log.push(part);
        }
        self.log.apply(&effects);
        Ok(outcomes)
    }
}
