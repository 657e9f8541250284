//! The subjects of [`communities`](crate::communities), as the rest of a node reaches them.

use super::Hub;
use crate::communities::{
    Communities, Conversations, ImportedPeople, Integrations, Members, MessageMoves, Moderation, PersonalData,
    Retention, Roles, RoomManager,
};

impl Hub {
    /// Creates, finds, changes and deletes communities.
    #[must_use]
    pub fn communities(&self) -> Communities {
        Communities::new(&self.communities)
    }

    /// Who belongs to communities and private rooms, and how they get there.
    #[must_use]
    pub fn members(&self) -> Members {
        Members::new(&self.communities)
    }

    /// Creates, lists, changes and deletes rooms, threads and categories.
    #[must_use]
    pub fn room_manager(&self) -> RoomManager {
        RoomManager::new(&self.communities)
    }

    /// Roles, overwrites and personal permissions.
    #[must_use]
    pub fn roles(&self) -> Roles {
        Roles::new(&self.communities)
    }

    /// Direct and group conversations, and blocked users.
    #[must_use]
    pub fn conversations(&self) -> Conversations {
        Conversations::new(&self.communities)
    }

    /// Moves messages between rooms.
    #[must_use]
    pub fn moves(&self) -> MessageMoves {
        MessageMoves::new(&self.communities)
    }

    /// The removal of old messages.
    #[must_use]
    pub fn retention(&self) -> Retention {
        Retention::new(&self.communities)
    }

    /// Bans, timeouts, raid mode, reports, automod and the audit log.
    #[must_use]
    pub fn moderation(&self) -> Moderation {
        Moderation::new(&self.communities)
    }

    /// Bots, slash commands and webhooks.
    #[must_use]
    pub fn integrations(&self) -> Integrations {
        Integrations::new(&self.communities)
    }

    /// Imported people, and the claims by which members take over their history.
    #[must_use]
    pub fn imported_people(&self) -> ImportedPeople {
        ImportedPeople::new(&self.communities)
    }

    /// Finds and removes what a person has written.
    #[must_use]
    pub fn personal_data(&self) -> PersonalData {
        PersonalData::new(&self.communities)
    }
}
