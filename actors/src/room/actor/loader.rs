//! Loads a room: first the fence, then what its rules need from the log.

use std::sync::Arc;

use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    limits::KEY_WINDOW_MS,
};
use ractor::ActorRef;

use super::RoomMessage;
use crate::{
    env::Env,
    room::{
        Dependencies,
        core::Rules,
        keys::{AUTHORS_MAX, KEYS_MAX, KeyWindow, SKEW_MS},
        message::{LoadError, Loaded},
    },
};

/// Reads the log for `actor`.
pub(super) async fn load(deps: Arc<Dependencies>, room: RoomId, actor: ActorRef<RoomMessage>) {
    let loaded = Box::new(read(&deps, room).await);
    let rules = rules_of_thread(&deps, room).await;
    // If the room has stopped in the meantime, nobody needs the result.
    let _ = actor.cast(RoomMessage::Loaded(loaded, rules));
}

async fn read(deps: &Dependencies, room: RoomId) -> Result<Loaded, LoadError> {
    let (env, metadata_cache) = (&deps.env, &deps.metadata_cache);
    // Fence first: the reads below then see everything a previous owner stored before losing the shard, and it
    // cannot store more.
    let shard = env.shard_of(room);
    let epoch = deps.appenders.of(shard).activate(shard).await?.ok_or(LoadError::NotOwner)?;
    let metadata = metadata_cache.room(room).await.ok().flatten();
    let may_be_thread = metadata.as_ref().is_none_or(|metadata| metadata.parent.is_some());
    let rules = metadata.map_or(Rules::default(), |metadata| Rules {
        archived: metadata.archived,
        slow_mode_s: metadata.slow_mode_s,
    });
    let head = metadata_cache.heads.stored(room).await?;
    let keys = read_keys(env, room, rules).await?;
    let last = env.store.events(room, Seq(head.0.saturating_sub(1)), 1).await?;
    let accepted_answer = if may_be_thread && head > Seq(0) { read_answer(env, room).await? } else { None };
    Ok(Loaded { epoch, head, last: last.into_iter().next(), keys, rules, accepted_answer })
}

/// Asks the store, since the cache may not know yet what the previous owner accepted last.
async fn read_answer(env: &Env, room: RoomId) -> Result<Option<(Seq, UserId)>, LoadError> {
    let Some(seq) = env.store.room(room).await?.and_then(|room| room.answer) else { return Ok(None) };
    Ok(env.store.message(room, seq).await?.map(|message| (seq, message.by)))
}

async fn read_keys(env: &Env, room: RoomId, rules: Rules) -> Result<KeyWindow, LoadError> {
    let now = env.now();
    let window_ms = KEY_WINDOW_MS.max(u64::from(rules.slow_mode_s) * 1_000);
    let mut since = now.plus_ms(-(window_ms.cast_signed()));
    let recent = env.store.recent_keys(room, since, KEYS_MAX).await?;
    let mut forgotten = Vec::new();
    if let Some(first) = recent.last().filter(|_| recent.len() == KEYS_MAX) {
        // Some keys may be dated in the future, so the earliest timestamp is an upper bound on when the oldest was
        // stored.
        since = recent.iter().map(|key| key.ts).fold(first.ts, Ord::min).plus_ms(1);
        // The window must reach back this far to distinguish old keys from a new one made by a slow clock.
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

/// A thread's rules: it is archived together with its parent room.
async fn rules_of_thread(deps: &Dependencies, room: RoomId) -> Option<Rules> {
    let thread = deps.metadata_cache.room(room).await.ok().flatten().filter(|room| room.parent.is_some())?;
    let archived = deps.metadata_cache.is_archived(&thread).await.ok()?;
    Some(Rules { archived, slow_mode_s: thread.slow_mode_s })
}
