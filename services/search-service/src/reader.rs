//! The user who searches: the rooms they may read, and the people and rooms they may name.
//!
//! A user may name only people they can encounter: members of their communities and conversations, and authors of
//! messages they may read. Anyone else is treated as an unknown name.

use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
};

use hubbub_actors::{Caller, Hub};
use hubbub_communities::Communities;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{RoomId, UserId},
    names::{folded, loosely_folded},
    permissions::Permissions,
};
use hubbub_search::{
    ALIASES_MAX, Request, Scope, Sought,
    query::{Alias, FilterKind, Names, Query},
};
use hubbub_storage::{metadata::Room, refusal::store_refusal};

use super::{
    SearchService,
    question::{Question, narrowed},
};

/// Communities whose members are searched for a name: more than almost anyone belongs to.
const COMMUNITIES_MAX: usize = 50;
/// The most people that one name resolves to.
const NAMESAKES_MAX: usize = 10;
/// Maximum members compared per prefix when a name has no exact match.
const CANDIDATES_MAX: usize = 100;

/// The user who searches.
#[derive(Debug)]
pub(super) struct Reader<'a> {
    hub: &'a Hub,
    communities: &'a Communities,
    pub(super) caller: Caller,
    /// The rooms that they may read, excluding threads.
    rooms: Vec<Arc<Room>>,
}

/// Whether a user may read a room's messages.
pub(super) async fn may_read(hub: &Hub, user: UserId, room: RoomId) -> Result<bool, Refusal> {
    match hub.metadata_cache().access(user, room).await {
        Ok(access) => Ok(access.permissions.has(Permissions::HISTORY)),
        Err(refusal) if refusal.code == ErrorCode::Unavailable => Err(refusal),
        Err(_) => Ok(false),
    }
}

impl<'a> Reader<'a> {
    pub(super) async fn of(hub: &'a Hub, communities: &'a Communities, caller: Caller) -> Result<Self, Refusal> {
        let mut rooms = Vec::new();
        for room in hub.metadata_cache().visible_rooms(caller.user).await? {
            if may_read(hub, caller.user, room.id).await? {
                rooms.push(room);
            }
        }
        Ok(Self { hub, communities, caller, rooms })
    }

    /// All that they may read.
    pub(super) fn scope(&self) -> Scope {
        self.rooms.iter().map(|room| room.id).collect()
    }

    /// The readable rooms whose names contain words of `query`; mentions of these rooms count as matches.
    pub(super) fn rooms_named_in(&self, query: &Query) -> Vec<Alias> {
        let sought = Sought::of(query);
        let named = self.rooms.iter().filter(|room| sought.is_in(&room.name));
        named.map(|room| Alias::room(room.id, &room.name)).take(ALIASES_MAX).collect()
    }

    /// The scope of `question`, and `query` adjusted to it; `None` when nothing can match.
    ///
    /// # Errors
    /// The errors from accessing the named room or community.
    pub(super) async fn scope_of(
        &self,
        question: &Question,
        mut query: Query,
    ) -> Result<Option<(Query, Scope)>, Refusal> {
        if let Some(community) = question.community {
            // Refuses a community that is hidden from the reader.
            self.communities.get(self.caller, community).await?;
        }
        let in_community = |room: &&Arc<Room>| question.community.is_none_or(|id| room.community == Some(id));
        let mut rooms: Vec<RoomId> = self.rooms.iter().filter(in_community).map(|room| room.id).collect();
        let Some(room) = question.room else { return Ok(Some((query, rooms.into_iter().collect()))) };

        let access = self.hub.metadata_cache().access(self.caller.user, room).await?;
        let Some(parent) = access.room.parent else {
            rooms.retain(|id| *id == room);
            return Ok(Some((query, rooms.into_iter().collect())));
        };
        rooms.retain(|id| *id == parent.room);
        let scope = rooms.into_iter().collect();
        let whole = FilterKind::In(parent.room);
        if query.filters.iter().any(|filter| !filter.excluded && filter.kind == whole) {
            query.filters.retain(|filter| filter.excluded || !matches!(filter.kind, FilterKind::In(_)));
        }
        Ok(narrowed(query, &[FilterKind::In(room)]).map(|query| (query, scope)))
    }

    /// The rooms with this name: `general`, or `Lab/general` for the one in a given community.
    async fn rooms_called(&self, name: &str) -> Result<Vec<RoomId>, Refusal> {
        let needle = folded(name);
        let mut found: Vec<RoomId> =
            self.rooms.iter().filter(|room| folded(&room.name) == needle).map(|room| room.id).collect();
        if found.is_empty() {
            let needle = loosely_folded(name);
            found.extend(self.rooms.iter().filter(|room| loosely_folded(&room.name) == needle).map(|room| room.id));
        }
        if let Some((community, name)) = name.split_once('/').filter(|_| found.is_empty()) {
            let (community, name) = (loosely_folded(community), loosely_folded(name));
            for room in self.rooms.iter().filter(|room| loosely_folded(&room.name) == name) {
                let Some(id) = room.community else { continue };
                let metadata = self.hub.metadata_cache().community(id).await?;
                found.extend(
                    metadata.filter(|metadata| loosely_folded(&metadata.name) == community).map(|_| room.id),
                );
            }
        }
        Ok(found)
    }

    /// Room names with this prefix.
    pub(super) fn rooms_like(&self, beginning: &str, limit: usize) -> Vec<String> {
        let beginning = loosely_folded(beginning);
        let names = self.rooms.iter().map(|room| &room.name);
        let fitting = names.filter(|name| !name.is_empty() && loosely_folded(name).starts_with(&beginning));
        fitting.collect::<BTreeSet<_>>().into_iter().take(limit).cloned().collect()
    }

    /// The members whose display name or nickname, or its first word, is `name` apart from accents and apostrophes. The
    /// store matches prefixes literally, so progressively shorter ones are tried.
    async fn people_loosely_called(&self, name: &str) -> Result<Vec<UserId>, Refusal> {
        let needle = loosely_folded(name);
        let is_called = |seen: &str| {
            let seen = loosely_folded(seen);
            seen == needle || seen.split_whitespace().next() == Some(needle.as_str())
        };
        let first = |count: usize| needle.chars().take(count).collect::<String>();
        let capital: String = name.chars().take(1).flat_map(char::to_uppercase).collect();
        for beginning in [name.replace('’', "'"), name.replace('\'', "’"), first(3), first(1), capital] {
            let people = self.people_like(&beginning, CANDIDATES_MAX).await?;
            let called =
                people.iter().filter(|(_, _, seen)| seen.iter().any(|seen| is_called(seen))).map(|(id, ..)| *id);
            let called: Vec<UserId> = called.take(NAMESAKES_MAX).collect();
            if !called.is_empty() {
                return Ok(called);
            }
        }
        Ok(Vec::new())
    }

    /// The account names and shown names of members of the reader's communities whose name has this prefix.
    pub(super) async fn people_like(
        &self,
        beginning: &str,
        limit: usize,
    ) -> Result<Vec<(UserId, String, Vec<String>)>, Refusal> {
        let mut people: Vec<(UserId, String, Vec<String>)> = Vec::new();
        let communities = self.hub.metadata_cache().communities_of(self.caller.user).await?;
        let prefix = Some(beginning).filter(|text| !text.is_empty());
        for community in communities.iter().take(COMMUNITIES_MAX) {
            let members = self.communities.members().members(self.caller, community.id, None, limit, prefix).await;
            let members = match members {
                Err(refusal) if refusal.code == ErrorCode::Unavailable => return Err(refusal),
                members => members.unwrap_or_default(),
            };
            for (user, nickname) in members.into_iter().map(|member| (member.user, member.nickname)) {
                if people.len() < limit && !people.iter().any(|(known, ..)| *known == user.id) {
                    people.push((user.id, user.name, nickname.into_iter().chain([user.display]).collect()));
                }
            }
        }
        Ok(people)
    }
}

impl SearchService {
    /// Resolves the names of people and rooms in a search for its reader.
    pub(super) async fn names(&self, reader: &Reader<'_>, question: &Question) -> Result<Names, Refusal> {
        let (mut people, mut rooms) = (HashMap::new(), HashMap::new());
        for name in question.people() {
            people.insert(name.to_owned(), self.people_called(reader, name).await?);
        }
        for name in question.rooms() {
            rooms.insert(name.to_owned(), reader.rooms_called(name).await?);
        }
        Ok(Names { me: Some(reader.caller.user), people, rooms })
    }

    /// The account with this name, else the users with this display name or nickname, else those with this first name.
    async fn people_called(&self, reader: &Reader<'_>, name: &str) -> Result<Vec<UserId>, Refusal> {
        let account = self.hub.store().user_by_name(&name.to_lowercase()).await;
        let account = account.map_err(|error| store_refusal(&error))?;
        if let Some(account) = account
            && self.is_known(reader, account.id).await?
        {
            return Ok(vec![account.id]);
        }
        let needle = folded(name);
        let people = reader.people_like(name, NAMESAKES_MAX).await?;
        let called = |is_called: &dyn Fn(&str) -> bool| -> Vec<UserId> {
            people
                .iter()
                .filter(|(_, _, seen)| seen.iter().any(|seen| is_called(seen)))
                .map(|(id, ..)| *id)
                .collect()
        };
        let first_name = |seen: &str| seen.split_whitespace().next().is_some_and(|first| folded(first) == needle);
        // In archives, `ana` and `Ana` can be different people.
        let found = [called(&|seen| seen == name), called(&|seen| folded(seen) == needle), called(&first_name)];
        match found.into_iter().find(|found| !found.is_empty()) {
            Some(found) => Ok(found),
            None => reader.people_loosely_called(name).await,
        }
    }

    /// Whether the reader could have encountered `user`.
    async fn is_known(&self, reader: &Reader<'_>, user: UserId) -> Result<bool, Refusal> {
        let me = reader.caller.user;
        if user == me {
            return Ok(true);
        }
        let acquainted = self.hub.store().acquainted(me, user).await;
        if acquainted.map_err(|error| store_refusal(&error))? {
            return Ok(true);
        }
        // People who have left are still known through their messages.
        let query = Query::default().with(FilterKind::From(user));
        Ok(!self.find(Request::new(query, reader.scope(), 1)).await?.hits.is_empty())
    }
}
