//! Supervises users and sessions. A failed actor is removed, and its client resumes.

use std::sync::Arc;

use ractor::{Actor, ActorProcessingErr, ActorRef, RpcReplyPort, SupervisionEvent};

use crate::{
    env::{Counters, Env},
    session::SessionRegistry,
    user::UserRegistry,
};

#[derive(Debug)]
pub enum PeopleMessage {
    /// Requests the actor's status.
    Observe(RpcReplyPort<PeopleStatus>),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PeopleStatus {
    /// Users and sessions that failed since the start.
    pub failed: u64,
}

/// Supervises users and sessions.
#[derive(Debug)]
pub struct PeopleActor;

#[derive(Debug)]
pub struct PeopleState {
    env: Arc<Env>,
    users: Arc<UserRegistry>,
    sessions: Arc<SessionRegistry>,
    failed: u64,
}

impl PeopleState {
    pub(crate) const fn new(env: Arc<Env>, users: Arc<UserRegistry>, sessions: Arc<SessionRegistry>) -> Self {
        Self { env, users, sessions, failed: 0 }
    }
}

impl Actor for PeopleActor {
    type Msg = PeopleMessage;
    type State = PeopleState;
    type Arguments = PeopleState;

    async fn pre_start(
        &self,
        _me: ActorRef<PeopleMessage>,
        state: PeopleState,
    ) -> Result<PeopleState, ActorProcessingErr> {
        Ok(state)
    }

    async fn handle(
        &self,
        _me: ActorRef<PeopleMessage>,
        PeopleMessage::Observe(reply): PeopleMessage,
        state: &mut PeopleState,
    ) -> Result<(), ActorProcessingErr> {
        drop(reply.send(PeopleStatus { failed: state.failed }));
        Ok(())
    }

    async fn handle_supervisor_evt(
        &self,
        _me: ActorRef<PeopleMessage>,
        event: SupervisionEvent,
        state: &mut PeopleState,
    ) -> Result<(), ActorProcessingErr> {
        if let SupervisionEvent::ActorFailed(cell, error) = event {
            state.failed += 1;
            Counters::add(&state.env.counters.actors_failed, 1);
            tracing::error!(%error, "a user or session failed; its client resumes");
            state.users.failed(cell.get_id());
            state.sessions.failed(cell.get_id());
        }
        Ok(())
    }
}
