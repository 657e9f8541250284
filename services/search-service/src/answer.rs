//! Turns hits into messages, rechecking each against its current state before it is shown.

use std::collections::BTreeSet;

use futures_util::future::{join_all, try_join_all};
use hubbub_actors::{Caller, answer::unless_refused};
use hubbub_protocol::{
    error::Refusal,
    ids::UserId,
    message::MessageState,
    rest::{
        AcceptedAnswer, AuthorCount, Correction, RoomCount, SearchAnswer, SearchCounts, SearchHit, SearchQuestion,
        SearchedThread, User,
    },
    room::RoomKind,
};
use hubbub_search::{
    Counts, Cursor, Found, Highlighter, Hit, Request, Scope, people_in,
    query::{Alias, Query},
};
use hubbub_storage::refusal::store_refusal;

use super::{
    SearchService, claimed,
    question::Question,
    reader::{Reader, may_read},
};

/// Concurrent store reads per search.
const CONCURRENT_READS: usize = 8;
/// Extra hits requested, to make up for those that are gone.
const SPARE_HITS: usize = 8;
/// How many times a search is continued because its hits were gone.
const ROUNDS_MAX: usize = 4;
/// Accounts included in a response, as with a page of history.
const USERS_MAX: usize = 100;

/// A page of messages that were found.
#[derive(Debug)]
struct Page {
    messages: Vec<(Hit, MessageState)>,
    /// The matching ranges in each message.
    highlights: Vec<Vec<[usize; 2]>>,
    /// Hits that were no longer there.
    gone: u64,
    /// The rest of the result that came with the first hits.
    found: Found,
    next: Option<Cursor>,
}

/// Highlights a query's matches in its hits.
struct Marks<'a> {
    query: &'a Query,
    corrections: Vec<hubbub_search::Correction>,
    /// For messages that mention nobody.
    plain: Highlighter,
}

impl<'a> Marks<'a> {
    fn new(query: &'a Query, corrections: Vec<hubbub_search::Correction>) -> Self {
        Self { query, plain: Highlighter::new(query, &corrections), corrections }
    }

    /// The matching ranges in `message`, given the `names` of the people it mentions; `None` when it no longer
    /// matches.
    fn in_message(&self, message: &MessageState, mut names: Vec<Alias>) -> Option<Vec<[usize; 2]>> {
        let with_names = (!names.is_empty()).then(|| {
            names.extend_from_slice(&self.query.aliases);
            Highlighter::new(&Query { aliases: names, ..self.query.clone() }, &self.corrections)
        });
        let marks = with_names.as_ref().unwrap_or(&self.plain);
        marks.matches(message).then(|| marks.ranges(&message.text))
    }
}

impl SearchService {
    pub(super) async fn find_messages(
        &self,
        caller: Caller,
        request: &SearchQuestion,
    ) -> Result<SearchAnswer, Refusal> {
        let question = Question::read(request, self.hub.now())?;
        let reader = Reader::of(&self.hub, &self.communities, caller).await?;
        let names = self.names(&reader, &question).await?;
        let search = match question.resolve(&names)? {
            Some(query) => reader.scope_of(&question, query).await?,
            None => None,
        };
        let Some((query, scope)) = search.filter(|(query, _)| !query.is_empty()) else {
            return Ok(SearchAnswer { complete: true, hints: question.hints, ..SearchAnswer::default() });
        };
        let query = claimed::widen(&**self.hub.store(), query).await?;
        let query = Query { aliases: reader.rooms_named_in(&query), ..query };
        let page = self.page(&reader, &question, &query, scope).await?;
        self.shown(caller, page, &question).await
    }

    /// The next messages that match and that the reader may read now.
    async fn page(
        &self,
        reader: &Reader<'_>,
        question: &Question,
        query: &Query,
        scope: Scope,
    ) -> Result<Page, Refusal> {
        let (mut messages, mut gone, mut first) = (Vec::new(), 0, None);
        let (mut next, mut highlights) = (question.after.clone(), Vec::new());
        // A nickname applies in one community, so each hit is checked again with those of its own.
        let mut wider = query.clone();
        wider.aliases.extend(reader.nicknames_in(query, question.community).await?);
        for round in 0..ROUNDS_MAX {
            let needed = question.limit - messages.len();
            let limit = needed + SPARE_HITS;
            let counts = question.counts && round == 0;
            let request =
                Request { after: next.clone(), counts, ..Request::new(wider.clone(), scope.clone(), limit) };
            let mut found = self.find(request).await?;
            let hits = std::mem::take(&mut found.hits);
            let marks = Marks::new(query, found.corrections.clone());
            first.get_or_insert(found);

            let mut seen = 0;
            for some in hits.chunks(CONCURRENT_READS) {
                let states: Vec<_> = some.iter().map(|hit| self.current(reader.caller, *hit, &marks)).collect();
                for (hit, state) in some.iter().zip(join_all(states).await) {
                    if messages.len() < question.limit {
                        seen += 1;
                        match state? {
                            Some((state, ranges)) => {
                                messages.push((*hit, state));
                                highlights.push(ranges);
                            }
                            None => gone += 1,
                        }
                    }
                }
                if messages.len() == question.limit {
                    break;
                }
            }
            let is_last = hits.len() < limit && seen == hits.len();
            next = if is_last { None } else { Cursor::behind(next, &hits[..seen], query.order()) };
            if next.is_none() || messages.len() == question.limit {
                break;
            }
        }
        Ok(Page { messages, highlights, gone, found: first.unwrap_or_default(), next })
    }

    /// A hit's message and its matching ranges, if `caller` may read it and it still matches.
    async fn current(
        &self,
        caller: Caller,
        hit: Hit,
        marks: &Marks<'_>,
    ) -> Result<Option<(MessageState, Vec<[usize; 2]>)>, Refusal> {
        if !may_read(&self.hub, caller.user, hit.room).await? {
            return Ok(None);
        }
        let state = self.hub.store().message(hit.room, hit.seq).await.map_err(|error| store_refusal(&error))?;
        let Some(state) = state.filter(|state| !state.deleted) else { return Ok(None) };
        let mentioned: BTreeSet<UserId> = people_in(&state.text).collect();
        let mentioned: Vec<UserId> = mentioned.into_iter().take(USERS_MAX).collect();
        let (metadata_cache, mut names) = (self.hub.metadata_cache(), Vec::new());
        let community = metadata_cache.room(hit.room).await?.and_then(|room| room.community);
        for person in metadata_cache.appearances(community, &mentioned).await? {
            names.extend(person.names().iter().map(|name| Alias::person(person.user, name)));
        }
        Ok(marks.in_message(&state, names).map(|ranges| (state, ranges)))
    }

    async fn shown(&self, caller: Caller, page: Page, question: &Question) -> Result<SearchAnswer, Refusal> {
        let Page { mut messages, highlights, gone, found, next } = page;
        let Found { total, mut counts, corrections, complete, indexed_through, hits: _ } = found;
        claimed::credit(self.hub.metadata_cache(), &mut messages, counts.as_mut()).await;
        let threads = self.threads_of(&messages).await?;
        let mut answers = Vec::with_capacity(messages.len());
        for some in messages.chunks(CONCURRENT_READS) {
            let reads: Vec<_> = some.iter().map(|(_, state)| self.answer_to(caller, state)).collect();
            answers.extend(try_join_all(reads).await?);
        }
        let users = self.people_of(caller.user, &messages, &answers, counts.as_ref()).await;
        let best = messages.first().map_or(0.0, |(hit, _)| hit.score);
        let items =
            messages.into_iter().zip(highlights).zip(answers).map(|(((hit, state), highlights), answer)| {
                SearchHit {
                    accepted: threads
                        .iter()
                        .any(|thread| thread.room == state.room && thread.answer == Some(state.seq)),
                    answer,
                    files: state.files.clone(),
                    room: state.room,
                    seq: state.seq,
                    ts: state.written_at(),
                    by: state.by,
                    highlights,
                    text: state.text,
                    score: relative(hit.score, best),
                }
            });
        let correction = |correction: hubbub_search::Correction| Correction {
            word: correction.word,
            instead: correction.instead,
        };
        Ok(SearchAnswer {
            items: items.collect(),
            total: total.saturating_sub(gone),
            complete,
            indexed_through: indexed_through.into_iter().map(|(shard, ts)| (shard.0.to_string(), ts)).collect(),
            next: next.map(|cursor| cursor.encode(&question.written)),
            threads,
            users,
            counts: counts.map(counted),
            corrections: corrections.into_iter().map(correction).collect(),
            hints: question.hints.clone(),
        })
    }

    /// The accepted answer of the thread that `question` began.
    async fn answer_to(&self, caller: Caller, question: &MessageState) -> Result<Option<AcceptedAnswer>, Refusal> {
        let Some((room, _)) = question.thread else { return Ok(None) };
        let Some(seq) = self.hub.metadata_cache().room(room).await?.and_then(|thread| thread.answer) else {
            return Ok(None);
        };
        let answer =
            unless_refused(self.hub.rooms().message(caller, room, seq).await)?.filter(|answer| !answer.deleted);
        Ok(answer.map(|answer| AcceptedAnswer { room, seq, by: answer.by, text: answer.text }))
    }

    async fn threads_of(&self, messages: &[(Hit, MessageState)]) -> Result<Vec<SearchedThread>, Refusal> {
        let mut rooms: BTreeSet<_> = messages.iter().map(|(_, state)| state.room).collect();
        for (_, state) in messages {
            // In a forum, the first message belongs to its post.
            if let Some((post, _)) = state.thread
                && self
                    .hub
                    .metadata_cache()
                    .room(state.room)
                    .await?
                    .is_some_and(|room| room.kind == RoomKind::Forum)
            {
                rooms.insert(post);
            }
        }
        let mut threads = Vec::new();
        for room in rooms {
            let Some(facts) = self.hub.metadata_cache().room(room).await? else { continue };
            let thread = facts.parent.map(|parent| SearchedThread {
                room,
                title: facts.name.clone(),
                parent,
                answer: facts.answer,
            });
            threads.extend(thread);
        }
        Ok(threads)
    }

    /// Authors first, then users in the counts, then mentioned users. Accounts that cannot be read now are omitted.
    async fn people_of(
        &self,
        viewer: UserId,
        messages: &[(Hit, MessageState)],
        answers: &[Option<AcceptedAnswer>],
        counts: Option<&Counts>,
    ) -> Vec<User> {
        let authors =
            messages.iter().map(|(_, state)| state.by).chain(answers.iter().flatten().map(|answer| answer.by));
        let mentioned = messages.iter().flat_map(|(_, state)| state.mentions.users.iter().copied());
        let counted = counts.into_iter().flat_map(|counts| counts.authors.iter().map(|(user, _)| *user));
        let mut seen = BTreeSet::new();
        let people: Vec<UserId> =
            authors.chain(counted).chain(mentioned).filter(|user| seen.insert(*user)).take(USERS_MAX).collect();
        self.hub.metadata_cache().readable_user_briefs(viewer, &people).await
    }
}

fn counted(counts: Counts) -> SearchCounts {
    SearchCounts {
        rooms: counts.rooms.into_iter().map(|(room, count)| RoomCount { room, count }).collect(),
        authors: counts.authors.into_iter().map(|(user, count)| AuthorCount { user, count }).collect(),
    }
}

/// A score relative to the best one, to two digits. An absolute score would reveal how frequent words are in other
/// rooms.
fn relative(score: f32, best: f32) -> f64 {
    if best > 0.0 { (f64::from(score / best) * 100.0).round() / 100.0 } else { 0.0 }
}
