//! The actor of a state that can rest.

use std::{fmt::Debug, marker::PhantomData, sync::Arc};

use ractor::{Actor, ActorCell, ActorProcessingErr, ActorRef, ActorRuntime};

use super::{
    Registry,
    mailbox::Queued,
    message::{ActorMessage, Pushes, Resting},
};

/// A state that is kept while it has no actor.
pub trait ActorState: Debug + Send + Sized + 'static {
    type Message: ActorMessage;

    fn key(&self) -> <Self::Message as ActorMessage>::Key;
    /// The registry that holds the state while it rests.
    fn registry(&self) -> &Arc<Registry<Self::Message>>;
    fn supervisor(&self) -> ActorCell;
    /// Sets the actor for self-addressed messages; `None` while resting.
    fn set_actor(&mut self, actor: Option<ActorRef<Queued<Self::Message>>>);

    fn handle(&mut self, message: Self::Message) -> impl Future<Output = ()> + Send;
    /// Handles a read-only message without an actor; returns the pushes to send.
    fn handle_resting(&self, _message: &Self::Message) -> Option<Pushes> {
        None
    }
    fn status(&self) -> <Self::Message as ActorMessage>::Status;

    /// Whether nothing is in progress that needs an actor.
    fn may_rest(&self) -> bool;
    /// Whether the state is in use. If not, it is dropped once its queue is empty.
    fn is_needed(&self) -> bool {
        true
    }
    /// Called when the actor stops and the state is dropped.
    fn stopped(&mut self) {}
}

impl<S: ActorState> Resting<S::Message> for S {
    fn status(&self) -> <S::Message as ActorMessage>::Status {
        ActorState::status(self)
    }

    fn handle_resting(&self, message: &S::Message) -> Option<Pushes> {
        ActorState::handle_resting(self, message)
    }

    fn wake(self: Box<Self>) -> ActorRef<Queued<S::Message>> {
        let supervisor = self.supervisor();
        let spawned = ActorRuntime::spawn_linked_instant(None, StateActor::<S>(PhantomData), self, supervisor);
        spawned.expect("an actor without a name can always be spawned").0
    }
}

#[derive(Debug)]
pub struct StateActor<S>(PhantomData<fn() -> S>);

impl<S: ActorState> Actor for StateActor<S> {
    type Msg = Queued<S::Message>;
    /// `None` once the state rests.
    type State = Option<Box<S>>;
    type Arguments = Box<S>;

    async fn pre_start(
        &self,
        me: ActorRef<Self::Msg>,
        mut state: Box<S>,
    ) -> Result<Self::State, ActorProcessingErr> {
        state.set_actor(Some(me));
        Ok(Some(state))
    }

    async fn handle(
        &self,
        me: ActorRef<Self::Msg>,
        queued: Self::Msg,
        held: &mut Self::State,
    ) -> Result<(), ActorProcessingErr> {
        // Once the state rests, only old timers and status queries can arrive.
        let Some(state) = held else { return Ok(()) };
        match queued {
            Queued::Message(message, _place) => state.handle(message).await,
            Queued::Rest(_place) => rest(&me, held),
        }
        if let Some(state) = held
            && !state.is_needed()
            && state.registry().retire(state.key())
        {
            // Only uncounted messages can still be queued.
            let _ = me.drain();
        }
        Ok(())
    }

    async fn post_stop(&self, _me: ActorRef<Self::Msg>, held: &mut Self::State) -> Result<(), ActorProcessingErr> {
        held.iter_mut().for_each(|state| state.stopped());
        Ok(())
    }
}

/// Gives the state to the registry and ends the actor, unless more is queued or something is in progress.
fn rest<S: ActorState>(me: &ActorRef<Queued<S::Message>>, held: &mut Option<Box<S>>) {
    // An unused state is dropped instead, since nothing might ever wake it.
    let Some(mut state) = held.take_if(|state| state.may_rest() && state.is_needed()) else { return };
    // A remaining reference to the actor would keep its mailbox allocated.
    state.set_actor(None);
    let registry = state.registry().clone();
    match registry.rest(state.key(), state) {
        Ok(()) => me.stop(None),
        Err(mut state) => {
            state.set_actor(Some(me.clone()));
            *held = Some(state);
        }
    }
}
