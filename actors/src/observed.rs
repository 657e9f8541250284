//! Queries individual actors for their status.

use std::time::Duration;

use ractor::{ActorRef, Message, RpcReplyPort, rpc::CallResult};

/// Timeout for a status query. Handlers take microseconds to milliseconds.
pub const OBSERVE_WAIT: Duration = Duration::from_secs(2);

/// The result of a status query.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Observed<T> {
    /// It is not in the memory of this node.
    NotHere,
    /// It did not answer in time.
    Silent,
    /// It answered.
    Here(T),
}

/// Asks one actor.
pub(crate) async fn query_actor<M: Message, T: Send + 'static>(
    actor: Option<ActorRef<M>>,
    observe: impl FnOnce(RpcReplyPort<T>) -> M,
) -> Observed<T> {
    let Some(actor) = actor else {
        return Observed::NotHere;
    };
    match actor.call(observe, Some(OBSERVE_WAIT)).await {
        Ok(CallResult::Success(status)) => Observed::Here(status),
        Ok(CallResult::Timeout) => Observed::Silent,
        // The actor stopped between the lookup and the query.
        Ok(CallResult::SenderError) | Err(_) => Observed::NotHere,
    }
}
