//! Handles the `sync` and `visibility` requests.

use std::sync::Arc;

use futures_util::FutureExt as _;
use hubbub_protocol::{
    error::Refusal,
    op::{Intents, Mode},
    sync::{ListCursors, SyncedPreferences},
};

use super::{state::SessionState, threads};
use crate::{
    answer::busy,
    connection::Connection,
    sync::{Client, Question},
};

impl SessionState {
    /// Answers request `re`, unless it is refused.
    pub(super) async fn sync(
        &mut self,
        connection: &Arc<dyn Connection>,
        re: u32,
        cursors: &ListCursors,
        is_hidden: bool,
        preferences: Option<String>,
    ) -> Result<(), Refusal> {
        // An answer can be long. Waiting for a client that does not read would hold up the session's revocations.
        if connection.space_for_answer().now_or_never() != Some(true) {
            return Err(busy());
        }
        let preferences = match preferences {
            Some(cursor) => self.preferences_since(&cursor).await?,
            None => SyncedPreferences::default(),
        };
        self.set_hidden(connection, is_hidden).await;
        let live = self.snapshot.rooms.iter().filter(|(_, mode)| **mode == Mode::Live);
        let client = Client {
            session: self.session,
            user: self.caller.user,
            connection: connection.clone(),
            wants_badges: self.snapshot.intents.has(Intents::UNREAD),
            is_hidden,
            live: live.map(|(room, _)| *room).collect(),
        };
        self.deps.syncer.follow(client, Question { re, cursors, preferences }).await
    }

    async fn preferences_since(&self, cursor: &str) -> Result<SyncedPreferences, Refusal> {
        let current = self.deps.preferences.get(self.caller.user, &self.deps.metadata_cache).await?;
        Ok(SyncedPreferences {
            threads: threads::unread(&self.deps, self.caller.user, &current).await?,
            preferences: (current.cursor != cursor).then(|| Arc::unwrap_or_clone(current)),
        })
    }

    pub(super) async fn set_hidden(&mut self, connection: &Arc<dyn Connection>, is_hidden: bool) {
        if !self.visibility.set_hidden(is_hidden) {
            return;
        }
        self.deps.syncer.set_hidden(self.caller.user, self.session, is_hidden);
        if is_hidden {
            self.pause_watching();
        } else {
            self.resume_watching(connection).await;
        }
    }
}
