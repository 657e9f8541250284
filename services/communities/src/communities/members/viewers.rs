//! The people who can see a room: windows of their list, and suggestions for a mention.

use std::{collections::BTreeSet, ops::Range, sync::Arc};

use futures_util::future::join_all;
use hubbub_actors::{
    Caller,
    answer::{OrUnavailable, unless_refused},
    permissions::is_open,
};
use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, UserId},
    permissions::Permissions,
    rest::{self, MemberGroup, MemberWindow, MentionSuggestions},
    roles::Role,
};
use hubbub_storage::metadata::{Room, User};

use super::Members;

/// Limit on the explicit members that are read to list a private room's viewers.
const LISTED_MAX: usize = 50_000;
/// Suggestions of each kind.
const SUGGESTIONS_MAX: usize = 10;
/// A room that is not open to all members has its viewers searched one by one up to this number.
const FEW_VIEWERS: u64 = 1_000;

impl Members {
    /// The groups of a room's member list, and the people at the positions `range`.
    pub(crate) async fn viewers(
        &self,
        user: UserId,
        room: &Room,
        range: Range<u64>,
    ) -> Result<(Vec<MemberGroup>, Vec<UserId>), Refusal> {
        let mut listed = BTreeSet::new();
        if room.own_membership() {
            let users =
                self.shared.env.store.room_members(room.id, None, LISTED_MAX, None).await.or_unavailable()?;
            listed.extend(users.iter().map(|user| user.id));
        }
        let Some(community) = room.community else {
            let users = (0..).zip(&listed).filter(|(at, _)| range.contains(at)).map(|(_, user)| *user).collect();
            return Ok((vec![MemberGroup { role: None, count: listed.len() as u64 }], users));
        };
        let context = self.shared.context(user, community).await?;
        let window = self
            .shared
            .member_lists
            .rosters
            .with(community, |roster| roster.window(&context, room, &listed, range))
            .await?;
        Ok((window.groups, window.users))
    }

    async fn accounts(&self, users: &[UserId]) -> Result<Vec<Arc<User>>, Refusal> {
        let found = join_all(users.iter().map(|user| self.shared.metadata_cache.user(*user))).await;
        found.into_iter().filter_map(Result::transpose).collect()
    }

    /// A part of the list of those who can see a room, grouped by role and within a group by the age of the account.
    ///
    /// # Errors
    /// `not_found`, `not_member`, `unavailable`.
    pub async fn member_window(
        &self,
        caller: Caller,
        room: RoomId,
        range: Range<u64>,
    ) -> Result<MemberWindow, Refusal> {
        let metadata_cache = &self.shared.metadata_cache;
        let room = metadata_cache.above(&self.shared.room_metadata(caller, room).await?.0).await?;
        let (groups, users) = self.viewers(caller.user, &room, range).await?;
        metadata_cache.read_ahead(&users).await;
        let mut members = Vec::with_capacity(users.len());
        for user in self.accounts(&users).await? {
            let (member, policy) = match room.community {
                Some(id) => {
                    (metadata_cache.member(id, user.id).await?, metadata_cache.policy(id).await?.policy.clone())
                }
                None => (None, Arc::default()),
            };
            members.push(self.rest_member(caller, member.as_deref(), &user, &policy).await?);
        }
        Ok(MemberWindow { total: groups.iter().map(|group| group.count).sum(), groups, members })
    }

    /// The people and roles whose name begins with `prefix`, and whom the caller can mention in a room.
    ///
    /// # Errors
    /// `not_found`, `not_member`, `unavailable`.
    pub async fn suggest_mentions(
        &self,
        caller: Caller,
        room: RoomId,
        prefix: &str,
    ) -> Result<MentionSuggestions, Refusal> {
        let (room, permissions) = self.shared.room_metadata(caller, room).await?;
        let room = self.shared.metadata_cache.above(&room).await?;
        let needle = prefix.to_lowercase();
        let matches = |name: &str| name.to_lowercase().starts_with(&needle);
        let mut users = Vec::new();
        for user in self.named_viewers(caller.user, &room, &needle).await? {
            users.push(self.shared.metadata_cache.user_brief(caller.user, &user).await?);
        }
        let shown = |user: &rest::User| {
            room.community.and_then(|id| user.nicknames.get(&id)).unwrap_or(&user.display).to_lowercase()
        };
        users.retain(|user| matches(&user.name) || matches(&user.display) || matches(&shown(user)));
        users.sort_by_cached_key(|user| (user.name != needle, shown(user), user.id));
        users.dedup_by_key(|user| user.id);
        users.truncate(SUGGESTIONS_MAX);
        let mut roles: Vec<Role> = match room.community {
            Some(id) => self.shared.metadata_cache.policy(id).await?.policy.roles.clone(),
            None => Vec::new(),
        };
        roles.retain(|role| {
            matches(&role.name) && (role.mentionable || permissions.has(Permissions::MENTION_EVERYONE))
        });
        roles.truncate(SUGGESTIONS_MAX);
        Ok(MentionSuggestions { users, roles })
    }

    /// People who can see a room, among them the first whose names begin with `prefix`, which is in lower case.
    async fn named_viewers(&self, caller: UserId, room: &Room, prefix: &str) -> Result<Vec<Arc<User>>, Refusal> {
        let community = match room.community {
            Some(id) => Some(self.shared.metadata(id).await?),
            None => None,
        };
        if community.as_ref().is_none_or(|community| !is_open(room, community, Permissions::VIEW)) {
            let (_, few) = self.viewers(caller, room, 0..FEW_VIEWERS + 1).await?;
            if few.len() as u64 <= FEW_VIEWERS {
                return self.accounts(&few).await;
            }
        }
        let Some(community) = community else { return Ok(Vec::new()) };
        // The store folds only ASCII, so other names are also tried with a capital first letter.
        let mut letters = prefix.chars();
        let first = letters.next().filter(|first| !first.is_ascii());
        let capitalised = first.map(|first| first.to_uppercase().chain(letters).collect::<String>());
        let mut found = Vec::new();
        for prefix in [Some(prefix), capitalised.as_deref()].into_iter().flatten() {
            found.extend(
                self.shared
                    .env
                    .store
                    .members_by_name(community.id, prefix, 2 * SUGGESTIONS_MAX)
                    .await
                    .or_unavailable()?,
            );
        }
        self.shared.metadata_cache.read_ahead(&found.iter().map(|user| user.id).collect::<Vec<_>>()).await;
        let mut viewers = Vec::new();
        for user in found {
            viewers.extend(
                unless_refused(self.shared.metadata_cache.access(user.id, room.id).await)?.map(|_| Arc::new(user)),
            );
        }
        Ok(viewers)
    }
}
