//! The user who searches: the rooms they may read, and the people and rooms they may name.
//!
//! A user may name only people they can encounter: members of their communities and conversations, and authors of
//! messages they may read. Anyone else is treated as an unknown name.

use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
};

use hubbub_actors::{Caller, Hub, appearance::Appearance, name_index::NameQuery};
use hubbub_communities::Communities;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{CommunityId, RoomId, UserId},
    names::{folded, loosely_folded},
    permissions::Permissions,
};
use hubbub_search::{
    ALIASES_MAX, Request, Scope, Sought,
    query::{Alias, FilterKind, Names, Query, Term},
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
/// The best matches for a name that are compared with it, in each community.
const CANDIDATES_MAX: usize = 50;
/// Words of a search that are looked for among nicknames.
const WORDS_MAX: usize = 12;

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

    /// The nicknames that contain words of `query`; mentions of their owners count as matches. The index itself knows
    /// account names and display names, which are the same for all readers.
    pub(super) async fn nicknames_in(
        &self,
        query: &Query,
        only: Option<CommunityId>,
    ) -> Result<Vec<Alias>, Refusal> {
        let mut words = Vec::new();
        for term in query.clauses.iter().flat_map(|clause| &clause.any_of) {
            let (Term::Word(text) | Term::Prefix(text) | Term::Phrase(text)) = term;
            let pieces = text.split(|char: char| char.is_whitespace() || char.is_ascii_punctuation());
            words.extend(pieces.filter(|word| !word.is_empty()).map(NameQuery::new));
        }
        words.truncate(WORDS_MAX);
        let (metadata_cache, sought, mut aliases) = (self.hub.metadata_cache(), Sought::of(query), Vec::new());
        let mut communities = metadata_cache.communities_of(self.caller.user).await?;
        communities.retain(|community| only.is_none_or(|id| id == community.id));
        for community in communities.iter().take(COMMUNITIES_MAX) {
            let mut found = BTreeSet::new();
            for word in &words {
                let id = community.id;
                found.extend(
                    metadata_cache
                        .with_names_or_default(id, |names| names.best_with_nickname(word, CANDIDATES_MAX))
                        .await?,
                );
            }
            for person in metadata_cache.appearances(Some(community.id), &Vec::from_iter(found)).await? {
                let nickname = person.nickname.filter(|nickname| sought.is_in(nickname));
                aliases.extend(nickname.map(|nickname| Alias::person(person.user, &nickname)));
            }
        }
        aliases.truncate(ALIASES_MAX);
        Ok(aliases)
    }

    /// The `limit` members whom `typed` fits best, in each of the reader's communities.
    pub(super) async fn people_like(&self, typed: &str, limit: usize) -> Result<Vec<Appearance>, Refusal> {
        let (metadata_cache, query, mut people) = (self.hub.metadata_cache(), NameQuery::new(typed), Vec::new());
        let communities = metadata_cache.communities_of(self.caller.user).await?;
        for community in communities.iter().take(COMMUNITIES_MAX) {
            let found = metadata_cache.with_names(community.id, |names| names.best(&query, limit)).await?;
            people.extend(metadata_cache.appearances(Some(community.id), &found).await?);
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

    /// The account with this name, else the users with this display name or nickname, else those with this first
    /// name, else those with this word in a name.
    async fn people_called(&self, reader: &Reader<'_>, name: &str) -> Result<Vec<UserId>, Refusal> {
        let account = self.hub.store().user_by_name(&name.to_lowercase()).await;
        let account = account.map_err(|error| store_refusal(&error))?;
        if let Some(account) = account
            && self.is_known(reader, account.id).await?
        {
            return Ok(vec![account.id]);
        }
        let people = reader.people_like(name, CANDIDATES_MAX).await?;
        let called = |is_called: &dyn Fn(&str) -> bool| -> BTreeSet<UserId> {
            people.iter().filter(|one| one.names().iter().any(|seen| is_called(seen))).map(|one| one.user).collect()
        };
        let (needle, loose) = (folded(name), loosely_folded(name));
        let found = [
            // In archives, `ana` and `Ana` can be different people.
            called(&|seen| seen == name),
            called(&|seen| folded(seen) == needle),
            called(&|seen| folded(seen).split(' ').next() == Some(needle.as_str())),
            called(&|seen| format!(" {} ", loosely_folded(seen)).contains(&format!(" {loose} "))),
            called(&|seen| {
                loosely_folded(seen).split(|char: char| !char.is_alphanumeric()).any(|word| word == loose)
            }),
        ];
        Ok(found.into_iter().find(|found| !found.is_empty()).into_iter().flatten().take(NAMESAKES_MAX).collect())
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
