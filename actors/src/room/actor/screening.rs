//! Applies automod to a text that the room's own rules have accepted.

use hubbub_protocol::{
    automod::AutomodAction,
    error::Refusal,
    ids::{RoomId, Seq},
};

use super::RoomState;
use crate::{
    automod::{Screening, Violation, excerpt},
    room::Dependencies,
};

impl RoomState {
    /// Checks the text of message `seq`, which its author has now sent `repeats` times in a row.
    ///
    /// # Errors
    /// `blocked_by_automod`.
    pub(super) fn screen(&self, screening: &Screening, seq: Seq, text: &str, repeats: u32) -> Result<(), Refusal> {
        let Some(violation) = screening.check(self.room, text, repeats) else { return Ok(()) };
        let is_stored = violation.action == AutomodAction::Alert;
        self.deps.enforce(Violation { seq: is_stored.then_some(seq), ..violation })
    }
}

impl Dependencies {
    /// Checks the title that somebody has chosen for a thread.
    ///
    /// # Errors
    /// `blocked_by_automod`.
    pub(in crate::room) fn screen_title(
        &self,
        screening: &Screening,
        room: RoomId,
        title: &str,
    ) -> Result<(), Refusal> {
        let Some(violation) = screening.check(room, title, 1) else { return Ok(()) };
        self.enforce(Violation { excerpt: Some(excerpt(title)), ..violation })
    }

    fn enforce(&self, violation: Violation) -> Result<(), Refusal> {
        let (room, refusal) = (violation.room, violation.refusal());
        if violation.action != AutomodAction::Block && self.violations.try_send(violation).is_err() {
            tracing::warn!(room.id = %room, "too many automod violations at once: one gets no report or timeout");
        }
        refusal.map_or(Ok(()), Err)
    }
}
