//! The people who can see a room: windows of their list, and suggestions for a mention.

use std::{collections::BTreeSet, ops::Range, sync::Arc};

use hubbub_actors::{
    Caller,
    answer::{OrUnavailable, unless_refused},
    name_index::NameQuery,
    permissions::is_open,
};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, UserId},
    names::folded,
    permissions::Permissions,
    rest::{MemberGroup, MemberWindow, MentionSuggestions},
    roles::Role,
};
use hubbub_storage::metadata::Room;

use super::Members;

/// Limit on the explicit members that are read to list a private room's viewers.
const LISTED_MAX: usize = 50_000;
/// Suggestions of each kind.
const SUGGESTIONS_MAX: usize = 10;
/// The best matches that are checked for access to a room with more viewers than [`FEW_VIEWERS`].
const CANDIDATES_MAX: usize = 6 * SUGGESTIONS_MAX;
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
            let users = self.shared.env.store.room_members(room.id, None, LISTED_MAX).await.or_unavailable()?;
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
        let mut members = Vec::with_capacity(users.len());
        for user in metadata_cache.accounts(&users).await? {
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

    /// The people and roles whom `typed` finds, and whom the caller can mention in a room.
    ///
    /// # Errors
    /// `not_found`, `not_member`, `unavailable`.
    pub async fn suggest_mentions(
        &self,
        caller: Caller,
        room: RoomId,
        typed: &str,
    ) -> Result<MentionSuggestions, Refusal> {
        let (room, permissions) = self.shared.room_metadata(caller, room).await?;
        let room = self.shared.metadata_cache.above(&room).await?;
        let (query, needle) = (NameQuery::new(typed), folded(typed));
        let found = self.named_viewers(caller, &room, &query).await?;
        let mut users = self.shared.metadata_cache.user_briefs(caller.user, &found).await?;
        users.sort_by_cached_key(|user| {
            let shown = folded(room.community.and_then(|id| user.nicknames.get(&id)).unwrap_or(&user.display));
            (user.name != needle, !shown.starts_with(&needle), shown, user.id)
        });
        users.truncate(SUGGESTIONS_MAX);
        let mut roles: Vec<Role> = match room.community {
            Some(id) => self.shared.metadata_cache.policy(id).await?.policy.roles.clone(),
            None => Vec::new(),
        };
        roles.retain(|role| {
            query.finds(std::slice::from_ref(&role.name))
                && (role.mentionable || permissions.has(Permissions::MENTION_EVERYONE))
        });
        roles.truncate(SUGGESTIONS_MAX);
        Ok(MentionSuggestions { users, roles })
    }

    /// Those of `people` whom `query` finds, in a community or else in a conversation.
    pub(super) async fn named_among(
        &self,
        caller: Caller,
        community: Option<CommunityId>,
        mut people: Vec<UserId>,
        query: &NameQuery,
    ) -> Result<Vec<UserId>, Refusal> {
        let metadata_cache = &self.shared.metadata_cache;
        if let Some(id) = community {
            metadata_cache.with_names(id, |names| people.retain(|user| names.finds(query, *user))).await?;
            return Ok(people);
        }
        let users = metadata_cache.user_briefs(caller.user, &people).await?;
        Ok(users
            .into_iter()
            .filter_map(|user| query.finds(&[user.name, user.display]).then_some(user.id))
            .collect())
    }

    /// People who can see a room and whom `query` finds, among them those whom it fits best.
    async fn named_viewers(&self, caller: Caller, room: &Room, query: &NameQuery) -> Result<Vec<UserId>, Refusal> {
        let community = match room.community {
            Some(id) => Some(self.shared.metadata(id).await?),
            None => None,
        };
        if community.as_ref().is_none_or(|community| !is_open(room, community, Permissions::VIEW)) {
            let (_, few) = self.viewers(caller.user, room, 0..FEW_VIEWERS + 1).await?;
            if few.len() as u64 <= FEW_VIEWERS {
                return self.named_among(caller, room.community, few, query).await;
            }
        }
        let Some(community) = community else { return Ok(Vec::new()) };
        let metadata_cache = &self.shared.metadata_cache;
        let found = metadata_cache.with_names(community.id, |names| names.best(query, CANDIDATES_MAX)).await?;
        let mut viewers = Vec::new();
        for user in metadata_cache.accounts(&found).await? {
            viewers.extend(unless_refused(metadata_cache.access(user.id, room.id).await)?.map(|_| user.id));
        }
        Ok(viewers)
    }
}
