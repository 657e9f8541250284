//! The user's account and preferences, for the answer to `sync`; read together for all who connect at the same time.

use std::sync::Arc;

use futures_util::FutureExt as _;
use hubbub_protocol::{error::Refusal, ids::UserId, rest::RoomNotificationLevel, sync::Preferences};
use hubbub_storage::{
    BatchLoader, StoreError,
    metadata::User,
    notifications::ChosenLevel,
    preferences::{PreferenceLimits, StoredPreferences},
};

use crate::{
    answer::OrUnavailable as _, briefs::own_account, env::Env, metadata_cache::MetadataCache, sync::cursor_of,
};

/// A longer list is left out, and the client reads it page by page.
const LIST_MAX: usize = 1_000;
/// The followed threads that are listed, the most recently active.
const THREADS_MAX: usize = 25;
/// Drafts are left out if their texts are longer than this together, or if the store may have cut their list.
const DRAFT_BYTES_MAX: usize = 16 * 1024;

#[derive(Debug)]
pub(crate) struct PreferenceLoader(BatchLoader<UserId, Arc<Preferences>>);

impl PreferenceLoader {
    pub(crate) fn new(env: Arc<Env>) -> Self {
        Self(BatchLoader::patient(move |users| read(env.clone(), users).boxed()))
    }

    pub(super) async fn get(
        &self,
        user: UserId,
        metadata_cache: &MetadataCache,
    ) -> Result<Arc<Preferences>, Refusal> {
        let stored = self.0.get(user).await.or_unavailable()?.ok_or_else(|| Refusal::not_found("user"))?;
        let nicknames = metadata_cache.nicknames(user).await?;
        if nicknames.is_empty() {
            return Ok(stored);
        }
        let mut preferences = Arc::unwrap_or_clone(stored);
        preferences.me.user.nicknames = nicknames;
        Ok(Arc::new(with_cursor(preferences)))
    }
}

async fn read(env: Arc<Env>, users: Vec<UserId>) -> Result<Vec<(UserId, Arc<Preferences>)>, StoreError> {
    let limits = PreferenceLimits { entries: LIST_MAX + 1, threads: THREADS_MAX };
    let mut stored = env.store.preferences(&users, env.now(), limits).await?;
    let accounts = env.store.users(&users).await?;
    let of_user = |user: &User| (user.id, Arc::new(preferences(user, stored.remove(&user.id).unwrap_or_default())));
    Ok(accounts.iter().map(of_user).collect())
}

fn preferences(user: &User, stored: StoredPreferences) -> Preferences {
    let level = |ChosenLevel { room, level, until, .. }| RoomNotificationLevel { room, level, until };
    let draft_bytes: usize = stored.drafts.iter().map(|draft| draft.text.len()).sum();
    with_cursor(Preferences {
        cursor: String::new(),
        me: own_account(user),
        blocks: unless_too_long(stored.blocks),
        notification_levels: unless_too_long(stored.levels.into_iter().map(level).collect()),
        notification_settings: stored.notification_settings,
        room_preferences: unless_too_long(stored.rooms),
        followed_threads: stored.followed_threads,
        drafts: Some(stored.drafts).filter(|drafts| drafts.len() < THREADS_MAX && draft_bytes <= DRAFT_BYTES_MAX),
        has_warnings: stored.has_warnings,
    })
}

fn with_cursor(unnamed: Preferences) -> Preferences {
    let json = serde_json::to_string(&unnamed).expect("wire types always serialise to JSON");
    Preferences { cursor: cursor_of([json.as_str()]), ..unnamed }
}

fn unless_too_long<T>(list: Vec<T>) -> Option<Vec<T>> {
    (list.len() <= LIST_MAX).then_some(list)
}
