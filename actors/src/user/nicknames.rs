//! Pushes a new nickname to those who watch the user's presence: they are the ones who have the name on screen.

use std::sync::Arc;

use hubbub_protocol::{
    error::Refusal,
    frame::Frame,
    ids::{CommunityId, UserId},
    push::Push,
};

use super::state::UserState;
use crate::{connection::Connection, metadata_cache::MetadataCache};

impl UserState {
    pub(super) fn push_nickname(&self, community: CommunityId) {
        let (deps, user) = (self.deps.clone(), self.user);
        let watchers = self.watchers.iter();
        let watchers = watchers
            .filter_map(|(session, connection)| Some((deps.sessions.caller(*session)?.user, connection.clone())));
        let watchers = watchers.collect();
        // If a read fails, the name arrives with the next page of history.
        tokio::spawn(async move { push(&deps.metadata_cache, community, user, watchers).await });
    }
}

async fn push(
    metadata_cache: &MetadataCache,
    community: CommunityId,
    user: UserId,
    watchers: Vec<(UserId, Arc<dyn Connection>)>,
) -> Result<(), Refusal> {
    let mut members = Vec::new();
    for (watcher, connection) in watchers {
        members.extend(metadata_cache.member(community, watcher).await?.map(|_| connection));
    }
    // Read last, so that a slow push does not undo a later one.
    let nickname = metadata_cache.appearances(Some(community), &[user]).await?.pop().and_then(|one| one.nickname);
    let frame = Arc::new(Frame::of(&Push::Nickname { community, user, nickname }));
    members.iter().for_each(|connection| connection.ephemeral(&frame));
    Ok(())
}
