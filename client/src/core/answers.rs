//! Starts and resumes sessions, and handles responses.

use std::collections::BTreeMap;

use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, Seq},
    op::{Mode, Op},
    push::{Resumed, ResumedRoom},
};
use serde_json::Value;

use super::{Core, Effect, Follow, PendingRequest};
use crate::{error::RequestError, track::Track, update::Update};

/// The longest cursor as JSON: `"0AXS751X00W7C":9007199254740991,`.
const CURSOR_BYTES: usize = 33;
/// Space reserved in a `resume` for everything but cursors, mainly two tokens.
const RESUME_BYTES: usize = 16 * 1024;

impl Core {
    /// The first request of a connection, at most `frame_bytes` long. Rooms whose cursors do not fit are still
    /// followed: the response gives their head, and missed events are fetched.
    pub(crate) fn first(&self, token: String, device: String, frame_bytes: usize) -> Op {
        match self.session.clone() {
            Some(session) => {
                let most = frame_bytes.saturating_sub(RESUME_BYTES) / CURSOR_BYTES;
                let cursors = self.live.iter().take(most).map(|(room, track)| (*room, track.seen())).collect();
                Op::Resume { token: token.into(), session: session.into(), cursors }
            }
            None => Op::Identify { token: token.into(), device, intents: self.intents },
        }
    }

    /// Handles the response to [`Core::first`].
    ///
    /// # Errors
    /// [`RequestError::Unreadable`], or the refusal.
    pub(crate) fn begun(&mut self, answer: &Value) -> Result<Vec<Effect>, RequestError> {
        let ok = ok_of(answer)?;
        let mut effects = vec![Effect::Notify(Update::Connected)];
        if self.session.is_some() {
            let Resumed { session, rooms, .. } =
                serde_json::from_value(ok).map_err(|_| RequestError::Unreadable)?;
            self.session = Some(session);
            self.resumed(&rooms, &mut effects);
        } else {
            self.session = Some(ok["session"].as_str().ok_or(RequestError::Unreadable)?.to_owned());
            effects.insert(0, Effect::Identified(ok));
            self.follow_anew(|_| true);
            self.search_cuts(&mut effects);
        }
        self.sync(&mut effects);
        self.pump(&mut effects);
        Ok(effects)
    }

    /// Rooms that the response omits are resubscribed individually, which gives each a definite result.
    fn resumed(&mut self, rooms: &BTreeMap<RoomId, ResumedRoom>, effects: &mut Vec<Effect>) {
        for (room, ResumedRoom { head, gap, .. }) in rooms {
            let cursor = self.live.get(room).map(Track::seen);
            self.record_head(*room, cursor, *head, *gap, effects);
            if !gap && !self.sparse() {
                self.promised.insert(*room, *head);
            }
        }
        self.follow_anew(|room| !rooms.contains_key(&room));
    }

    /// Handles the `resumed` push: fetches events that were announced but not replayed.
    pub(super) fn kept(&mut self, effects: &mut Vec<Effect>) {
        for (room, head) in std::mem::take(&mut self.promised) {
            if let Some(track) = self.live.get_mut(&room) {
                track.expect_through(head);
                self.heal(room, effects);
            }
        }
    }

    fn follow_anew(&mut self, predicate: impl Fn(RoomId) -> bool) {
        let live = self.live.iter().filter(|(_, track)| !track.is_searching());
        let live = live.map(|(room, track)| (*room, Some(track.seen()), Mode::Live));
        let unread = self.unread.iter().map(|room| (*room, None, Mode::Unread));
        let rooms = live.chain(unread).filter(|(room, ..)| predicate(*room));
        self.queue.extend(rooms.map(|(room, after, mode)| Follow { room, after, mode, asked: false }));
    }

    /// Handles the response to any later request. Unknown ids are ignored.
    pub(crate) fn answer(&mut self, frame: &Value) -> Vec<Effect> {
        let id = frame.get("re").and_then(Value::as_u64).and_then(|id| u32::try_from(id).ok());
        match id.and_then(|id| Some((id, self.pending.remove(&id)?))) {
            Some((id, pending)) => self.answered(id, pending, ok_of(frame)),
            None => Vec::new(),
        }
    }

    /// Fails a request that cannot be sent.
    pub(crate) fn refuse(&mut self, id: u32, refusal: Refusal) -> Vec<Effect> {
        match self.pending.remove(&id) {
            Some(pending) => self.answered(id, pending, Err(RequestError::Refused(refusal))),
            None => Vec::new(),
        }
    }

    fn answered(&mut self, id: u32, pending: PendingRequest, answer: Result<Value, RequestError>) -> Vec<Effect> {
        let mut effects = Vec::new();
        match pending {
            PendingRequest::Application => effects.push(Effect::Answer(id, answer)),
            PendingRequest::Follow(follow) => self.followed(id, follow, answer, &mut effects),
            PendingRequest::Sync => self.synced(answer, &mut effects),
            PendingRequest::Nothing => {}
        }
        self.pump(&mut effects);
        effects
    }

    /// Records a room's head, and whether the events after `cursor` must be fetched. Only a head before the cursor
    /// that we sent means a rewind, since live events may overtake the response.
    pub(super) fn record_head(
        &mut self,
        room: RoomId,
        cursor: Option<Seq>,
        head: Seq,
        gap: bool,
        effects: &mut Vec<Effect>,
    ) {
        let Some(track) = self.live.get_mut(&room).filter(|track| gap && !track.is_searching()) else { return };
        if cursor.is_some_and(|cursor| cursor > head) {
            track.rewind(head);
            effects.push(Effect::Notify(Update::Rewound { room, head }));
        } else {
            track.expect_through(head);
            self.heal(room, effects);
        }
    }
}

fn ok_of(frame: &Value) -> Result<Value, RequestError> {
    if let Some(ok) = frame.get("ok") {
        return Ok(ok.clone());
    }
    let refusal = frame.get("error").and_then(|error| serde_json::from_value::<Refusal>(error.clone()).ok());
    Err(refusal.map_or(RequestError::Unreadable, RequestError::Refused))
}
