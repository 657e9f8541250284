//! How people appear in communities, and the index of their names.
//!
//! Nicknames are part of the memberships, which the read of an account brings along, so they need no query of their
//! own.

use std::{sync::Arc, time::Duration};

use futures_util::future::{BoxFuture, try_join_all};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, UserId},
};
use hubbub_storage::metadata::User;
use tokio::{
    sync::OwnedMutexGuard,
    time::{Instant, timeout, timeout_at},
};

use super::MetadataCache;
use crate::{
    answer::{busy, unavailable},
    appearance::Appearance,
    name_index::{NameIndex, Namesakes, Slot},
};

/// How long a search for people waits for an index that is being read, before it is `busy`.
const SEARCH_WAIT_MAX: Duration = Duration::from_secs(20);
/// How long messages wait, counted from the start of that read. They then do without the index.
const BRIEF_WAIT_MAX: Duration = Duration::from_millis(500);
/// The same for searches of messages and for published pages.
const OPTIONAL_WAIT_MAX: Duration = Duration::from_secs(2);

type LockedIndex = OwnedMutexGuard<Option<NameIndex>>;

impl MetadataCache {
    /// How a person appears in a community. Outside any, the rules of all their own apply.
    ///
    /// # Errors
    /// `unavailable`.
    pub fn appearance<'a>(
        &'a self,
        community: Option<CommunityId>,
        user: &'a User,
    ) -> BoxFuture<'a, Result<Appearance, Refusal>> {
        Box::pin(async move {
            if let Some(community) = community {
                return self.appearance_in(community, user).await;
            }
            let mut appearance = Appearance::plain(user);
            for member in &self.memberships(user.id).await?.communities {
                appearance.hide_as(&self.appearance_in(member.community, user).await?);
            }
            Ok(appearance)
        })
    }

    pub(super) async fn appearance_in(&self, id: CommunityId, user: &User) -> Result<Appearance, Refusal> {
        let Some(community) = self.community(id).await? else { return Ok(Appearance::plain(user)) };
        let (policy, member) = (self.policy(id).await?, self.member(id, user.id).await?);
        Ok(Appearance::of(user, &self.context_of(community, &policy, user.id, member), &policy))
    }

    /// The same, using only the cache.
    pub(super) fn cached_appearance(&self, id: CommunityId, user: &User) -> Option<Appearance> {
        let (policy, member) = (self.policies.get(&id)?, self.memberships.get(&user.id)?.of(id));
        Some(Appearance::of(user, &self.context_of(self.communities.get(&id)??, &policy, user.id, member), &policy))
    }

    /// How a person appears outside communities, by those of their communities' rules that are cached.
    pub(super) fn cached_appearance_elsewhere(&self, user: &User) -> Appearance {
        let (mut appearance, own) = (Appearance::plain(user), self.memberships.get(&user.id).unwrap_or_default());
        for there in own.communities.iter().filter_map(|member| self.cached_appearance(member.community, user)) {
            appearance.hide_as(&there);
        }
        appearance
    }

    /// The appearances of the accounts among `users`, in that order.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn appearances(
        &self,
        community: Option<CommunityId>,
        users: &[UserId],
    ) -> Result<Vec<Appearance>, Refusal> {
        let mut found = Vec::with_capacity(users.len());
        for user in self.accounts(users).await? {
            found.push(self.appearance(community, &user).await?);
        }
        Ok(found)
    }

    /// The accounts among `users` in that order, read together with their memberships.
    ///
    /// # Errors
    /// `unavailable`.
    pub fn accounts<'a>(&'a self, users: &'a [UserId]) -> BoxFuture<'a, Result<Vec<Arc<User>>, Refusal>> {
        Box::pin(async move {
            let reads: Vec<_> = users.iter().map(|user| self.account(*user)).collect();
            let found = try_join_all(reads).await?;
            Ok(found.into_iter().flatten().collect())
        })
    }

    pub(super) async fn account(&self, user: UserId) -> Result<Option<Arc<User>>, Refusal> {
        let account = self.user(user).await?;
        self.memberships(user).await.map(|_| account)
    }

    /// Calls `read` with the current index of a community's names.
    ///
    /// # Errors
    /// `busy`, `not_found`, `unavailable`.
    pub async fn with_names<T>(
        &self,
        community: CommunityId,
        read: impl FnOnce(&NameIndex) -> T + Send,
    ) -> Result<T, Refusal> {
        let slot = self.name_slot(community).await?;
        let index = timeout(SEARCH_WAIT_MAX, self.current_names(community, slot)).await.map_err(|_| busy())??;
        index.as_ref().map(read).ok_or_else(unavailable)
    }

    /// The same for callers who can do without: gives the default while a long first read goes on.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn with_names_or_default<T: Default>(
        &self,
        community: CommunityId,
        read: impl FnOnce(&NameIndex) -> T + Send,
    ) -> Result<T, Refusal> {
        let slot = self.name_slot(community).await?;
        let deadline = slot.reading_since().unwrap_or_else(Instant::now) + OPTIONAL_WAIT_MAX;
        let Ok(index) = timeout_at(deadline, self.current_names(community, slot)).await else {
            return Ok(T::default());
        };
        index?.as_ref().map(read).ok_or_else(unavailable)
    }

    /// Those of `people` who have a namesake; none while the index is not at hand, since messages must not wait for it.
    pub(super) async fn with_namesakes(&self, community: CommunityId, people: &[Appearance]) -> Vec<UserId> {
        let Ok(slot) = self.name_slot(community).await else { return Vec::new() };
        let deadline = slot.reading_since().unwrap_or_else(Instant::now) + BRIEF_WAIT_MAX;
        let Ok(Ok(locked)) = timeout_at(deadline, self.current_names(community, slot)).await else {
            return Vec::new();
        };
        let Some(index) = locked.as_ref() else { return Vec::new() };
        people.iter().filter(|one| index.has_namesake(one, Namesakes::Members)).map(|one| one.user).collect()
    }

    async fn name_slot(&self, id: CommunityId) -> Result<Arc<Slot>, Refusal> {
        let community = self.community(id).await?.ok_or_else(|| Refusal::not_found("community"))?;
        let (owner, policy) = (community.owner, self.policy(id).await?);
        Ok(self.name_indexes.slot(&self.store, self.context_of(community, &policy, owner, None), policy))
    }

    /// The index with all changes made before this call. Callers who wait together thus share one read.
    fn current_names(
        &self,
        community: CommunityId,
        slot: Arc<Slot>,
    ) -> BoxFuture<'_, Result<LockedIndex, Refusal>> {
        Box::pin(async move {
            let needed = slot.noted();
            let mut locked = slot.index.clone().lock_owned().await;
            let index = locked.as_mut().ok_or_else(unavailable)?;
            if let Some((people, last)) = slot.pending(index, needed) {
                for user in self.accounts(&people).await? {
                    if self.member(community, user.id).await?.is_some() {
                        let appearance = self.appearance_in(community, &user).await?;
                        index.put(&user, &appearance);
                    } else {
                        index.remove(user.id);
                    }
                }
                slot.applied(index, last);
            }
            Ok(locked)
        })
    }
}
