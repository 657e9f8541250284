//! How a room is loaded: the fence first, then what its rules must know of the log.

use std::sync::Arc;

use hubbub_protocol::{
    ids::{RoomId, Seq},
    limits::KEY_WINDOW_MS,
    time::Timestamp,
};
use ractor::{ActorProcessingErr, ActorRef};

use super::{RoomMessage, RoomState};
use crate::env::Env;
use crate::room::{
    Dependencies,
    core::{RoomCore, Rules},
    keys::{AUTHORS_MAX, KEYS_MAX, KeyWindow, SKEW_MS},
    message::{LoadError, Loaded},
};

/// Reads the log for `actor`.
pub(super) async fn load(deps: Arc<Dependencies>, room: RoomId, actor: ActorRef<RoomMessage>) {
    let loaded = Box::new(read(&deps, room).await);
    let rules = rules_of_thread(&deps, room).await;
    // When the room has died meanwhile nobody waits for this.
    let _ = actor.cast(RoomMessage::Loaded(loaded, rules));
}

async fn read(deps: &Dependencies, room: RoomId) -> Result<Loaded, LoadError> {
    let (env, directory) = (&deps.env, &deps.directory);
    // The fence first: what another owner stored before it lost the shard is read below, and more cannot come.
    let shard = env.shard_of(room);
    let epoch = deps.appenders.of(shard).activate(shard).await?.ok_or(LoadError::NotOwner)?;
    let facts = directory.room(room).await.ok().flatten();
    let rules =
        facts.map_or(Rules::default(), |facts| Rules { archived: facts.archived, slow_mode_s: facts.slow_mode_s });
    let head = directory.stored_head(room).await?;
    let keys = read_keys(env, room, rules).await?;
    let last = env.store.events(room, Seq(head.0.saturating_sub(1)), 1).await?;
    Ok(Loaded { epoch, head, last: last.into_iter().next(), keys, rules })
}

async fn read_keys(env: &Env, room: RoomId, rules: Rules) -> Result<KeyWindow, LoadError> {
    let now = env.now();
    let window_ms = KEY_WINDOW_MS.max(u64::from(rules.slow_mode_s) * 1_000);
    let mut since = now.plus_ms(-(window_ms.cast_signed()));
    let recent = env.store.recent_keys(room, since, KEYS_MAX).await?;
    let mut forgotten = Vec::new();
    if let Some(first) = recent.last().filter(|_| recent.len() == KEYS_MAX) {
        // Some may be dated in the future: the earliest time tells when the oldest was stored at the latest.
        since = recent.iter().map(|key| key.ts).fold(first.ts, Ord::min).plus_ms(1);
        // A new key from a clock that is behind can be told from old ones only if the window reaches back this far.
        let needed = now.plus_ms(-2 * SKEW_MS);
        if needed < since {
            forgotten = env.store.latest_keys(room, needed, first.seq, AUTHORS_MAX).await?;
            if forgotten.len() < AUTHORS_MAX {
                since = needed;
            }
        }
    }
    let (mut keys, now) = (KeyWindow::new(since), env.now());
    for (by, key) in forgotten {
        keys.insert_forgotten(by, key, now);
    }
    for key in recent.iter().rev() {
        keys.insert_at(key.by, key.key, key.seq, key.ts, now);
    }
    Ok(keys)
}

/// What a thread allows: it is archived with the room that it grew out of.
async fn rules_of_thread(deps: &Dependencies, room: RoomId) -> Option<Rules> {
    let thread = deps.directory.room(room).await.ok().flatten().filter(|room| room.parent.is_some())?;
    let archived = deps.directory.is_archived(&thread).await.ok()?;
    Some(Rules { archived, slow_mode_s: thread.slow_mode_s })
}

impl RoomState {
    pub(super) fn loaded(
        &mut self,
        loaded: Result<Loaded, LoadError>,
        rules: Option<Rules>,
    ) -> Result<(), ActorProcessingErr> {
        // What it was told meanwhile is newer.
        self.new_rules = self.new_rules.or(rules);
        match loaded {
            // What waited has been asked anew; a successor may be loaded already.
            _ if self.releasing.is_some() => {}
            Ok(loaded) => self.begin(loaded),
            Err(LoadError::Store(error)) => return Err(error.into()),
            Err(LoadError::BatchLoad(error)) => return Err(error.into()),
            Err(LoadError::NotOwner) => {
                // What is in the mailbox already is asked elsewhere, too.
                self.deps.slots.leave_room(self.room, self.me.get_id());
                let _ = self.me.cast(RoomMessage::NotOwner);
            }
        }
        Ok(())
    }

    fn begin(&mut self, loaded: Loaded) {
        let (env, directory) = (&self.deps.env, &self.deps.directory);
        self.epoch = loaded.epoch;
        self.deps.slots.loaded(self.room, self.me.get_id(), loaded.epoch);
        let last_ts = loaded.last.as_ref().map_or(Timestamp(0), |event| event.ts);
        self.core = Some(RoomCore::new(self.room, loaded.head, last_ts, loaded.keys, loaded.rules));
        self.deps.tails.loaded(&*env.ports.cache, self.room, loaded.last.as_ref());
        self.committed = loaded.head;
        self.has_waited = true;
        directory.note_head(self.room, loaded.head);
        if let Some(relay) = self.relay.take() {
            self.subscribe(relay);
        }
        self.begin_for_nodes();
        std::mem::take(&mut self.waiting_for_load).into_iter().for_each(|waiting| self.request(waiting));
    }
}
