//! Fills gaps from the log: one page per room at a time, and only a few rooms at once.
//!
//! # Failure
//!
//! A failed fetch is retried for as long as the connection lasts. If the log responds without the missing events,
//! it is queried [`EMPTY_MAX`] times (the responding node may lag behind the one that announced them) before they
//! count as lost. A room is unfollowed when access to its log is refused.

use hubbub_protocol::ids::{RoomId, Seq};

use super::{Core, Effect};
use crate::{
    error::RequestError,
    room_event::RoomEvent,
    track::{Step, Track},
    update::Update,
};

/// Rooms healed at once: enough to keep a 50 ms link busy, few enough not to monopolise the node.
const AT_ONCE_MAX: usize = 4;
/// Responses without the missing events before those count as lost; about 7 s on average, including the pauses.
pub(crate) const EMPTY_MAX: u32 = 5;

/// The result of fetching a page.
pub(crate) type Fetched = Result<Vec<RoomEvent>, RequestError>;

impl Core {
    /// Fetches a room's missing events, if there are any and no fetch is under way.
    pub(super) fn heal(&mut self, room: RoomId, effects: &mut Vec<Effect>) {
        if !self.live.get(&room).is_some_and(Track::is_behind)
            || self.healing.now.contains_key(&room)
            || self.healing.next.contains(&room)
        {
            return;
        }
        self.healing.next.push_back(room);
        self.fetch_next(effects);
    }

    fn fetch_next(&mut self, effects: &mut Vec<Effect>) {
        while self.healing.now.len() < AT_ONCE_MAX
            && let Some(room) = self.healing.next.pop_front()
        {
            self.healing.now.insert(room, 0);
            self.fetch(room, 0, effects);
        }
    }

    /// Requests the next page, or stops healing a room that has caught up.
    fn fetch(&mut self, room: RoomId, tries: u32, effects: &mut Vec<Effect>) {
        match self.live.get(&room).filter(|track| track.is_behind()) {
            Some(track) => {
                self.healing.now.insert(room, tries);
                effects.push(Effect::Fetch { room, after: track.next_page_after(), tries });
            }
            None => {
                self.healing.now.remove(&room);
                self.fetch_next(effects);
            }
        }
    }

    /// Handles the result of an [`Effect::Fetch`].
    pub(crate) fn fetched(&mut self, room: RoomId, after: Seq, fetched: Fetched) -> Vec<Effect> {
        let tries = self.healing.now.get(&room).copied().unwrap_or(0) + 1;
        let mut effects = Vec::new();
        let tries = match fetched {
            Ok(page) => self.filled(room, after, page, tries, &mut effects),
            Err(RequestError::Refused(refusal)) if !refusal.retryable => {
                if self.live.contains_key(&room) {
                    self.stop_following(room);
                    effects.push(Effect::Notify(Update::Unfollowed { room, refusal }));
                }
                0
            }
            Err(_) => tries,
        };
        self.fetch(room, tries, &mut effects);
        effects
    }

    /// Delivers a page's events; returns the number of consecutive useless pages.
    fn filled(
        &mut self,
        room: RoomId,
        after: Seq,
        page: Vec<RoomEvent>,
        tries: u32,
        effects: &mut Vec<Effect>,
    ) -> u32 {
        // A page that starts beyond our position means that the room was unfollowed and followed again in the
        // meantime.
        let Some(track) = self.live.get_mut(&room).filter(|track| after <= track.seen()) else { return 0 };
        if track.is_searching() {
            if let Some(cut) = track.search_page(after, &page) {
                self.found_cut(room, cut, effects);
            }
            return 0;
        }
        let before = track.seen();
        let mut steps: Vec<Step> = track.page(page);
        let moved = track.seen() > before;
        let given_up = !moved && tries >= EMPTY_MAX;
        if given_up {
            steps.extend(track.give_up());
        }
        effects.extend(self.tell(room, steps));
        if moved || given_up { 0 } else { tries }
    }
}
