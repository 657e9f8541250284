//! Requests the status of individual actors, for operators and tests.
//!
//! # Failure
//!
//! An actor that does not respond within [`OBSERVE_WAIT`](crate::observed::OBSERVE_WAIT) is busy, and is reported
//! differently from one that is not in memory.

use futures_util::future::join_all;
use hubbub_protocol::{
    ids::{RoomId, UserId},
    shard::ShardId,
};
use hubbub_storage::StoreError;
use ractor::ActorRef;

use super::Hub;
use crate::{
    markers::Markers,
    observed::{Observed, query_actor},
    people::{PeopleMessage, PeopleStatus},
    relay::{RelayMessage, RelayStatus},
    room::{RoomMessage, RoomStatus},
    session::{SessionRegistry, SessionStatus},
    shard::{ShardMessage, ShardStatus},
    user::{UserStatus, Users},
};

/// The actors of a room on this node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RoomObserved {
    pub room: Observed<RoomStatus>,
    pub relay: Observed<RelayStatus>,
}

/// The actors of a user on this node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UserObserved {
    pub user: Observed<UserStatus>,
    /// The user's sessions, in any order.
    pub sessions: Vec<Observed<SessionStatus>>,
}

/// The supervisors of this node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SupervisorsObserved {
    /// The supervisor of users and sessions.
    pub people: Observed<PeopleStatus>,
    /// The shards' supervisors, by number.
    pub shards: Vec<(ShardId, Observed<ShardStatus>)>,
}

impl Hub {
    /// The status of a room's actors on this node.
    pub async fn observe_room(&self, room: RoomId) -> RoomObserved {
        let slots = &self.parts.slots;
        let (actor, relay) = (slots.with_room(room, Clone::clone), slots.with_relay(room, Clone::clone));
        let (room, relay) =
            tokio::join!(query_actor(actor, RoomMessage::Observe), query_actor(relay, RelayMessage::Observe));
        RoomObserved { room, relay }
    }

    /// The status of a user's actors on this node.
    pub async fn observe_user(&self, user: UserId) -> UserObserved {
        let sessions = self.parts.sessions.of_user(user);
        let sessions = sessions.into_iter().map(|session| self.parts.sessions.observe(session));
        let (user, sessions) = tokio::join!(self.parts.users.registry().observe(user), join_all(sessions));
        UserObserved { user, sessions }
    }

    /// The status of the supervisors.
    pub async fn observe_supervisors(&self) -> SupervisorsObserved {
        let supervisors = &self.parts.supervisors;
        let people = Some(ActorRef::<PeopleMessage>::from(supervisors.people()));
        let shards: Vec<_> = supervisors.shards().iter().cloned().map(ActorRef::<ShardMessage>::from).collect();
        let shards = shards.into_iter().map(|shard| query_actor(Some(shard), ShardMessage::Observe));
        let (people, shards) = tokio::join!(query_actor(people, PeopleMessage::Observe), join_all(shards));
        SupervisorsObserved { people, shards: (0..).map(ShardId).zip(shards).collect() }
    }
}

/// Access for tests and benchmarks.
impl Hub {
    /// The sessions in memory.
    #[must_use]
    pub fn session_registry(&self) -> &SessionRegistry {
        &self.parts.sessions
    }

    /// The users on this node.
    #[must_use]
    pub fn users(&self) -> &Users {
        &self.parts.users
    }

    /// The read markers of the users on this node.
    #[must_use]
    pub fn markers(&self) -> &Markers {
        &self.parts.markers
    }

    /// The shard of a room.
    #[must_use]
    pub fn shard_of(&self, room: RoomId) -> ShardId {
        self.parts.env.shard_of(room)
    }

    /// Flushes the sessions' resume states.
    ///
    /// # Errors
    /// [`StoreError::Write`]: what was not written is kept for the next time.
    pub async fn save_sessions(&self) -> Result<(), StoreError> {
        self.parts.snapshots.flush().await
    }

    #[must_use]
    pub fn relays(&self) -> &crate::relay::Relays {
        &self.parts.relays
    }

    #[must_use]
    pub fn tails(&self) -> &crate::tails::Tails {
        &self.parts.tails
    }

    #[must_use]
    pub fn snapshots(&self) -> &crate::session::snapshots::Snapshots {
        &self.parts.snapshots
    }
}
