//! Applies automod to a text that the room's own rules have accepted.

use hubbub_protocol::{automod::AutomodAction, error::Refusal, ids::Seq};

use super::RoomState;
use crate::automod::{Screening, Violation, excerpt};

impl RoomState {
    /// Checks the text of message `seq`, which its author has now sent `repeats` times in a row.
    ///
    /// # Errors
    /// `blocked_by_automod`.
    pub(super) fn screen(&self, screening: &Screening, seq: Seq, text: &str, repeats: u32) -> Result<(), Refusal> {
        let Some(violation) = screening.check(self.room, text, repeats) else { return Ok(()) };
        let is_stored = violation.action == AutomodAction::Alert;
        self.enforce(Violation { seq: is_stored.then_some(seq), ..violation })
    }

    /// Checks the title that somebody has chosen for a thread.
    ///
    /// # Errors
    /// `blocked_by_automod`.
    pub(super) fn screen_title(&self, screening: &Screening, title: &str) -> Result<(), Refusal> {
        let Some(violation) = screening.check(self.room, title, 1) else { return Ok(()) };
        self.enforce(Violation { excerpt: Some(excerpt(title)), ..violation })
    }

    fn enforce(&self, violation: Violation) -> Result<(), Refusal> {
        let refusal = violation.refusal();
        if violation.action != AutomodAction::Block && self.deps.violations.try_send(violation).is_err() {
            tracing::warn!(room.id = %self.room, "too many automod violations at once: one gets no report or timeout");
        }
        refusal.map_or(Ok(()), Err)
    }
}
