//! Finds the connected recipients of a community's push. Each node filters its own users, whose metadata it has cached.

use futures_util::future::BoxFuture;
use hubbub_protocol::{
    ids::{CommunityId, UserId},
    permissions::Permissions,
};

use super::Notifier;
use crate::peers::wire::{ConnectedUsers, GetAudience, Who};

impl Notifier {
    /// The members with a session on any node.
    pub async fn connected_members(&self, community: CommunityId) -> Vec<UserId> {
        self.audience(GetAudience { community, who: Who::Members, without_sync: false }).await
    }

    /// The users on all nodes that `request` describes, each once.
    pub fn audience(&self, request: GetAudience) -> BoxFuture<'_, Vec<UserId>> {
        Box::pin(async move {
            let (mut users, (answers, older)) = tokio::join!(
                self.audience_here(&request),
                self.peers.request_all_or_older::<ConnectedUsers>(&request)
            );
            users.extend(answers.into_iter().flat_map(|(_, there)| there.users).map(UserId::from_raw));
            // Nodes of an earlier release can only list their members, none of whom has the intent `sync`.
            let unjudged = self.peers.connected_users(&older, Some(request.community)).await;
            users.extend(self.among(unjudged, &request).await);
            users.sort_unstable();
            users.dedup();
            users
        })
    }

    /// The same on this node.
    pub(crate) async fn audience_here(&self, request: &GetAudience) -> Vec<UserId> {
        let users = if request.without_sync { self.sessions.users_without_sync() } else { self.sessions.users() };
        self.among(users, request).await
    }

    /// Users with a session here; with a community, its members among them.
    pub(crate) async fn users_here(&self, community: Option<CommunityId>) -> Vec<UserId> {
        let Some(community) = community else { return self.sessions.users() };
        self.audience_here(&GetAudience { community, who: Who::Members, without_sync: false }).await
    }

    /// Those of `users` that match `request`, as far as their metadata can be read.
    async fn among(&self, mut users: Vec<UserId>, request: &GetAudience) -> Vec<UserId> {
        if let Who::Users(named) = &request.who {
            users.retain(|user| named.binary_search(user).is_ok());
        }
        self.metadata_cache.read_ahead(&users).await;
        let mut found = Vec::new();
        for user in users {
            if self.is_among(user, request).await {
                found.push(user);
            }
            tokio::task::coop::consume_budget().await;
        }
        found
    }

    async fn is_among(&self, user: UserId, GetAudience { community, who, .. }: &GetAudience) -> bool {
        let metadata_cache = &self.metadata_cache;
        let is_member = matches!(metadata_cache.member(*community, user).await, Ok(Some(_)));
        is_member
            && match who {
                Who::Members | Who::Users(_) => true,
                Who::Viewers(room) => metadata_cache.access(user, *room).await.is_ok(),
                Who::Outsiders(room) => metadata_cache.access(user, *room).await.is_err(),
                Who::Holders(bits) => metadata_cache
                    .permissions(user, *community)
                    .await
                    .is_ok_and(|permissions| permissions.has(Permissions(*bits))),
            }
    }
}
