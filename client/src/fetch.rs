//! Fetching a page of a room's log, from the node or from wherever a test keeps it.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    error::ErrorCode,
    ids::{RoomId, Seq},
};

use crate::{
    core::Fetched,
    error::RequestError,
    rest::{EventPage, Rest, RestError},
    room_event::RoomEvent,
    token::TokenSource,
};

/// Events per fetch: the maximum page size.
const PAGE: usize = 100;

/// Where missing events come from.
#[async_trait]
pub trait Backfill: Send + Sync + Debug {
    /// The first `limit` events of `room` after `after`, as pushes, and where the next page begins if there is one.
    ///
    /// # Errors
    /// A non-retryable [`RestError::Refused`] when the account may not read the room's log; any other error is
    /// retried.
    async fn events(&self, token: &str, room: RoomId, after: Seq, limit: usize) -> Result<EventPage, RestError>;
}

#[async_trait]
impl Backfill for Rest {
    async fn events(&self, token: &str, room: RoomId, after: Seq, limit: usize) -> Result<EventPage, RestError> {
        self.with_token(token).events(room, after, limit).await
    }
}

/// Fetches and parses a page. One unreadable event fails the whole page, so that it is not mistaken for a lost
/// event.
pub(crate) async fn page(source: &dyn Backfill, tokens: &dyn TokenSource, room: RoomId, after: Seq) -> Fetched {
    let token = tokens.token().await?;
    match source.events(&token, room, after, PAGE).await {
        Ok((pushes, _)) => {
            let read: Option<Vec<RoomEvent>> = pushes.into_iter().map(RoomEvent::read).collect();
            read.filter(|page| page.iter().all(|received| received.room == room)).ok_or(RequestError::Unreadable)
        }
        Err(RestError::Refused(refusal)) if refusal.code == ErrorCode::Unauthorized => {
            tokens.expired(&token).await;
            Err(RequestError::NoToken(refusal.message))
        }
        Err(RestError::Refused(refusal)) => Err(RequestError::Refused(refusal)),
        Err(error) => {
            tracing::debug!(%error, room.id = %room, "could not fetch missing events");
            Err(RequestError::Disconnected)
        }
    }
}
