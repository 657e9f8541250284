//! Accounts as a viewer sees them: with how they appear in the viewer's own communities.
//!
//! Viewers get their own account as it is stored, since they edit it.

use std::{collections::BTreeMap, sync::Arc};

use futures_util::future::{BoxFuture, join_all};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, UserId},
    rest,
};
use hubbub_storage::metadata::User;

use super::MetadataCache;
use crate::{appearance::Appearance, briefs::user_brief};

/// By community, the people to look up in its index of names.
type Compared = BTreeMap<CommunityId, Vec<Appearance>>;

impl MetadataCache {
    /// A user's own nicknames.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn nicknames(&self, user: UserId) -> Result<BTreeMap<CommunityId, String>, Refusal> {
        let own = self.memberships(user).await?;
        Ok(own.communities.iter().filter_map(|member| Some((member.community, member.nickname.clone()?))).collect())
    }

    async fn brief(&self, viewer: UserId, user: &User, compared: &mut Compared) -> Result<rest::User, Refusal> {
        let mut brief = user_brief(user);
        if user.id == viewer {
            brief.nicknames = self.nicknames(viewer).await?;
            return Ok(brief);
        }
        let (own, theirs) = (self.memberships(viewer).await?, self.memberships(user.id).await?);
        let shares_none = own.communities.iter().all(|member| theirs.of(member.community).is_none());
        let mut elsewhere = Appearance::plain(user);
        for member in &own.communities {
            let community = member.community;
            let there = self.appearance_in(community, user).await?;
            // Somebody who has left is still shown beside their messages.
            if shares_none || theirs.of(community).is_some() {
                elsewhere.hide_as(&there);
                brief.nicknames.extend(there.nickname.clone().map(|nickname| (community, nickname)));
                brief.staff_in.extend(there.is_staff.then_some(community));
                if !user.imported && !user.is_erased() {
                    compared.entry(community).or_default().push(there);
                }
            } else if there.display.is_none() {
                brief.nicknames.insert(community, there.name());
            }
        }
        Ok(rest::User { name: elsewhere.account_name(), display: elsewhere.name(), ..brief })
    }

    /// Accounts as `viewer` sees them, in the same order.
    ///
    /// # Errors
    /// `unavailable`.
    pub fn briefs_of<'a>(
        &'a self,
        viewer: UserId,
        users: Vec<&'a User>,
    ) -> BoxFuture<'a, Result<Vec<rest::User>, Refusal>> {
        Box::pin(async move {
            let (mut briefs, mut compared) = (Vec::with_capacity(users.len()), Compared::new());
            for user in users {
                briefs.push(self.brief(viewer, user, &mut compared).await?);
            }
            for (community, people) in compared {
                let found = self.with_namesakes(community, &people).await;
                for brief in briefs.iter_mut().filter(|brief| found.contains(&brief.id)) {
                    brief.namesake_in.push(community);
                }
            }
            Ok(briefs)
        })
    }

    /// An account as `viewer` sees it.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn user_brief(&self, viewer: UserId, user: &User) -> Result<rest::User, Refusal> {
        self.briefs_of(viewer, vec![user]).await?.pop().ok_or_else(|| Refusal::not_found("user"))
    }

    /// The accounts among `users` as `viewer` sees them, in that order.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn user_briefs(&self, viewer: UserId, users: &[UserId]) -> Result<Vec<rest::User>, Refusal> {
        let accounts = self.accounts(users).await?;
        let accounts: Vec<&User> = accounts.iter().map(Arc::as_ref).collect();
        self.briefs_of(viewer, accounts).await
    }

    /// The same, without those that cannot be read now.
    pub async fn readable_user_briefs(&self, viewer: UserId, users: &[UserId]) -> Vec<rest::User> {
        let reads: Vec<_> = users.iter().map(|user| self.account(*user)).collect();
        let accounts = join_all(reads).await;
        let accounts: Vec<&User> = accounts.iter().flatten().flatten().map(Arc::as_ref).collect();
        self.briefs_of(viewer, accounts).await.unwrap_or_default()
    }
}
