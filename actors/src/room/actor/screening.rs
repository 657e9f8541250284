//! Applies automod to a text that the room's own rules have accepted.
//!
//! The job for a report or a timeout is stored with the message, or before the author hears that it is refused.

use hubbub_protocol::{
    automod::AutomodAction,
    error::Refusal,
    ids::{RoomId, Seq},
};
use hubbub_storage::{Effect, ErrorChain, jobs::Job};

use super::{QueuedRequest, RoomState};
use crate::{
    answer::OrUnavailable as _,
    automod::{Screening, Violation, excerpt},
    room::Dependencies,
};

/// Automod's verdict on a text.
#[derive(Debug, Default)]
pub(super) struct Screened {
    /// `blocked_by_automod`, unless the text is accepted.
    refusal: Option<Refusal>,
    job: Option<Box<Job>>,
}

impl Screened {
    pub(super) const fn is_refused(&self) -> bool {
        self.refusal.is_some()
    }

    /// The effects to store with an accepted text.
    pub(super) fn effects(self) -> Vec<Effect> {
        self.job.map(Effect::AddJob).into_iter().collect()
    }
}

impl RoomState {
    /// Checks the text of message `seq`, which its author has now sent `repeats` times in a row.
    pub(super) fn screen(&self, screening: &Screening, seq: Seq, text: &str, repeats: u32) -> Screened {
        let Some(violation) = screening.check(self.room, text, repeats) else { return Screened::default() };
        let is_stored = violation.action == AutomodAction::Alert;
        self.deps.screened(Violation { seq: is_stored.then_some(seq), ..violation })
    }

    /// Answers a request whose text is refused. It keeps its place in the room's queue until its job is stored.
    pub(super) fn refuse_screened(&self, screened: Screened, (permit, pending): QueuedRequest) {
        let Screened { refusal: Some(refusal), job } = screened else { return };
        let Some(job) = job else { return pending.refuse(refusal) };
        pending.answer.mark_refused();
        let jobs = self.deps.env.jobs.clone();
        tokio::spawn(async move {
            if let Err(error) = jobs.enqueue(vec![*job]).await {
                tracing::warn!(error = %ErrorChain(&error), "could not queue automod enforcement for a blocked text");
            }
            pending.refuse(refusal);
            drop(permit);
        });
    }
}

impl Dependencies {
    /// Screens a thread's title or a reaction's name.
    pub(super) fn screen_title(&self, screening: &Screening, room: RoomId, title: &str) -> Screened {
        let Some(violation) = screening.check(room, title, 1) else { return Screened::default() };
        self.screened(Violation { excerpt: Some(excerpt(title)), ..violation })
    }

    /// The same outside the room's actor.
    ///
    /// # Errors
    /// `blocked_by_automod`, `unavailable`.
    pub(in crate::room) async fn check_title(
        &self,
        screening: &Screening,
        room: RoomId,
        title: &str,
    ) -> Result<(), Refusal> {
        let Screened { refusal, job } = self.screen_title(screening, room, title);
        self.env.jobs.enqueue(Vec::from_iter(job.map(|job| *job))).await.or_unavailable()?;
        refusal.map_or(Ok(()), Err)
    }

    fn screened(&self, violation: Violation) -> Screened {
        Screened { refusal: violation.refusal(), job: violation.into_job(&self.env).map(Box::new) }
    }
}
