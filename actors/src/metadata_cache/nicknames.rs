//! Users with the nicknames that a viewer may know: those in the viewer's own communities.
//!
//! Nicknames are part of the memberships, which the read of an account brings along, so they need no query of their
//! own.

use std::collections::BTreeMap;

use futures_util::future::join_all;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, UserId},
    rest,
};
use hubbub_storage::metadata::User;

use super::MetadataCache;
use crate::briefs::user_brief;

impl MetadataCache {
    /// The nicknames of `user` in the communities of `viewer`.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn nicknames(&self, viewer: UserId, user: UserId) -> Result<BTreeMap<CommunityId, String>, Refusal> {
        let theirs = self.memberships(user).await?;
        let mut nicknames: BTreeMap<_, _> = theirs
            .communities
            .iter()
            .filter_map(|member| Some((member.community, member.nickname.clone()?)))
            .collect();
        if !nicknames.is_empty() {
            let own = self.memberships(viewer).await?;
            nicknames.retain(|community, _| own.of(*community).is_some());
        }
        Ok(nicknames)
    }

    /// An account as `viewer` sees it.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn user_brief(&self, viewer: UserId, user: &User) -> Result<rest::User, Refusal> {
        Ok(rest::User { nicknames: self.nicknames(viewer, user.id).await?, ..user_brief(user) })
    }

    async fn each_brief(&self, viewer: UserId, users: &[UserId]) -> Vec<Result<Option<rest::User>, Refusal>> {
        let read = |id: UserId| async move {
            let Some(user) = self.user(id).await? else { return Ok(None) };
            self.user_brief(viewer, &user).await.map(Some)
        };
        join_all(users.iter().copied().map(read).collect::<Vec<_>>()).await
    }

    /// The accounts among `users` as `viewer` sees them, in that order.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn user_briefs(&self, viewer: UserId, users: &[UserId]) -> Result<Vec<rest::User>, Refusal> {
        self.each_brief(viewer, users).await.into_iter().filter_map(Result::transpose).collect()
    }

    /// The same, without those that cannot be read now.
    pub async fn readable_user_briefs(&self, viewer: UserId, users: &[UserId]) -> Vec<rest::User> {
        self.each_brief(viewer, users).await.into_iter().flatten().flatten().collect()
    }
}
