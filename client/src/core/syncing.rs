//! Following the user's communities with `sync`, again on every connection.

use std::sync::Arc;

use hubbub_protocol::{
    op::{Intents, Mode, Op},
    push::Push,
    sync::Synced,
};
use serde_json::Value;

use super::{Core, Effect, Follow, PendingRequest, RETRY_DELAY};
use crate::{error::RequestError, update::Update};

impl Core {
    /// Restores the sync state on a new connection.
    pub(super) fn sync(&mut self, effects: &mut Vec<Effect>) {
        let hidden = self.syncing.is_hidden;
        self.syncing.is_refused = false;
        if self.intents.has(Intents::SYNC) {
            let id = self.next_id();
            self.pending.insert(id, PendingRequest::Sync);
            effects.push(Effect::Send(
                id,
                Op::Sync { cursors: self.syncing.lists.cursors(), hidden, preferences: None },
            ));
        } else if hidden {
            effects.push(self.send_unanswered(Op::Visibility { hidden }));
        }
    }

    pub(super) fn synced(&mut self, answer: Result<Value, RequestError>, effects: &mut Vec<Effect>) {
        let Some(synced) = answer.ok().and_then(|ok| serde_json::from_value::<Synced>(ok).ok()) else {
            self.syncing.is_refused = true;
            return effects.push(Effect::Again(RETRY_DELAY));
        };
        Arc::make_mut(&mut self.syncing.lists).apply_answer(synced.clone());
        effects
            .extend([Effect::Lists(self.syncing.lists.clone()), Effect::Notify(Update::Push(Push::Sync(synced)))]);
    }

    /// Applies a push to the lists, if it concerns them.
    pub(super) fn update_lists(&mut self, push: &Push, effects: &mut Vec<Effect>) {
        match push {
            Push::Sync(synced) => {
                Arc::make_mut(&mut self.syncing.lists).apply(synced.clone());
                // The node has ended these subscriptions. Resubscribing either restores them or reports the
                // refusal.
                let removed = synced.lists.iter().flat_map(|list| &list.removed);
                let followed = removed.filter(|room| self.live.contains_key(room));
                self.queue.extend(followed.map(|&room| Follow {
                    room,
                    after: None,
                    mode: Mode::Live,
                    asked: false,
                }));
                self.pump(effects);
            }
            Push::Read { room, seq } if self.intents.has(Intents::SYNC) => {
                Arc::make_mut(&mut self.syncing.lists).read(*room, *seq);
            }
            _ => return,
        }
        effects.push(Effect::Lists(self.syncing.lists.clone()));
    }
}
