//! Starts a room's rules once it has been loaded.

use hubbub_protocol::time::Timestamp;
use ractor::ActorProcessingErr;

use super::{RoomMessage, RoomState};
use crate::room::{
    core::{RoomCore, Rules},
    message::{LoadError, Loaded},
};

impl RoomState {
    pub(super) fn loaded(
        &mut self,
        loaded: Result<Loaded, LoadError>,
        rules: Option<Rules>,
    ) -> Result<(), ActorProcessingErr> {
        // Settings received during the load are newer.
        self.new_rules = self.new_rules.or(rules);
        match loaded {
            // Waiting requests have been resent, and a successor may already be loaded.
            _ if self.releasing.is_some() => {}
            Ok(loaded) => self.begin(loaded),
            Err(LoadError::Store(error)) => return Err(error.into()),
            Err(LoadError::BatchLoad(error)) => return Err(error.into()),
            Err(LoadError::NotOwner) => {
                // Requests already in the mailbox are forwarded too.
                self.deps.slots.leave_room(self.room, self.me.get_id());
                let _ = self.me.cast(RoomMessage::NotOwner);
            }
        }
        Ok(())
    }

    fn begin(&mut self, loaded: Loaded) {
        let (env, metadata_cache) = (&self.deps.env, &self.deps.metadata_cache);
        self.epoch = loaded.epoch;
        self.deps.slots.loaded(self.room, self.me.get_id(), loaded.epoch);
        let last_ts = loaded.last.as_ref().map_or(Timestamp(0), |event| event.ts);
        self.core = Some(RoomCore::new(self.room, loaded.head, last_ts, loaded.keys, loaded.rules));
        self.deps.tails.loaded(&*env.ports.cache, self.room, loaded.last.as_ref());
        self.committed = loaded.head;
        self.accepted_answer = loaded.accepted_answer;
        self.has_waited = true;
        metadata_cache.heads.loaded(self.room, loaded.head);
        if let Some(relay) = self.relay.take() {
            self.subscribe(relay);
        }
        self.begin_for_nodes();
        std::mem::take(&mut self.waiting_for_load).into_iter().for_each(|waiting| self.request(waiting));
    }
}
