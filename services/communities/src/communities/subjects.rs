//! The subjects of a community, and their background work.

use hubbub_jobs::Runner;

use super::{
    Communities, Conversations, ImportedPeople, Integrations, Members, MessageMoves, Moderation, PersonalData,
    Retention, Roles, RoomManager,
};

impl Communities {
    /// Registers the jobs for retention, automod, moves, purges and erasures.
    pub fn register_jobs(&self, runner: &mut Runner) {
        self.retention().register_jobs(runner);
        runner.queue(&self.moderation(), Moderation::enforce_automod);
        runner.queue(&self.moves(), |moves, job| async { moves.run(job).await.map(drop) });
        runner.queue(&self.moderation(), |moderation, job| async { moderation.purge(job).await.map(drop) });
        runner.queue(&self.personal_data(), |data, job| async move { data.remove_messages(job).await.map(drop) });
    }

    /// Who belongs to communities and private rooms, and how they get there.
    #[must_use]
    pub fn members(&self) -> Members {
        Members::new(&self.shared)
    }

    /// Creates, lists, changes and deletes rooms, threads and categories.
    #[must_use]
    pub fn room_manager(&self) -> RoomManager {
        RoomManager::new(&self.shared)
    }

    /// Roles, overwrites and personal permissions.
    #[must_use]
    pub fn roles(&self) -> Roles {
        Roles::new(&self.shared)
    }

    /// Direct and group conversations, and blocked users.
    #[must_use]
    pub fn conversations(&self) -> Conversations {
        Conversations::new(&self.shared)
    }

    /// Moves messages between rooms.
    #[must_use]
    pub fn moves(&self) -> MessageMoves {
        MessageMoves::new(&self.shared)
    }

    /// The removal of old messages.
    #[must_use]
    pub fn retention(&self) -> Retention {
        Retention::new(&self.shared)
    }

    /// Bans, timeouts, raid mode, reports, automod and the audit log.
    #[must_use]
    pub fn moderation(&self) -> Moderation {
        Moderation::new(&self.shared)
    }

    /// Bots, slash commands and webhooks.
    #[must_use]
    pub fn integrations(&self) -> Integrations {
        Integrations::new(&self.shared)
    }

    /// Imported people, and the claims by which members take over their history.
    #[must_use]
    pub fn imported_people(&self) -> ImportedPeople {
        ImportedPeople::new(&self.shared)
    }

    /// Finds and removes what a person has written.
    #[must_use]
    pub fn personal_data(&self) -> PersonalData {
        PersonalData::new(&self.shared)
    }
}
