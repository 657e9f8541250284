//! Attributes claimed people's messages to their claimants. The index stores them under the imported accounts.

use hubbub_actors::{claims::Claims, metadata_cache::MetadataCache};
use hubbub_protocol::{error::Refusal, ids::UserId, message::MessageState};
use hubbub_search::{
    Counts, Hit,
    query::{Filter, FilterKind, Query},
};
use hubbub_storage::{Store, refusal::store_refusal};

/// Makes `from:` and `mentions:` cover the people whom their user has claimed.
pub(super) async fn widen(store: &dyn Store, mut query: Query) -> Result<Query, Refusal> {
    let mut more = Vec::new();
    for filter in &mut query.filters {
        let (FilterKind::From(user) | FilterKind::Mentions(user)) = filter.kind else { continue };
        let claims = store.claims_of(user).await.map_err(|error| store_refusal(&error))?;
        let mut people = claims.iter().map(|claim| claim.person.user);
        if filter.kind == FilterKind::From(user) {
            more.extend(people.map(|person| Filter { kind: FilterKind::From(person), ..*filter }));
        } else if !claims.is_empty() {
            filter.kind = FilterKind::MentionsAny(std::array::from_fn(|at| {
                if at == 0 { user } else { people.next().unwrap_or(user) }
            }));
        }
    }
    query.filters.extend(more);
    Ok(query)
}

/// Puts claimants in place of imported people in the messages found, and in the counts by author.
pub(super) async fn credit(
    metadata_cache: &MetadataCache,
    messages: &mut [(Hit, MessageState)],
    counts: Option<&mut Counts>,
) {
    let named = messages.iter().flat_map(|(_, message)| message.mentions.users.iter().copied().chain([message.by]));
    let counted = counts.iter().flat_map(|counts| counts.authors.iter().map(|(user, _)| *user));
    let people: Vec<UserId> = named.chain(counted).collect();
    let claims = Claims::of(metadata_cache, people).await;
    messages.iter_mut().for_each(|(_, message)| claims.apply(message));
    let Some(counts) = counts else { return };
    for (user, count) in std::mem::take(&mut counts.authors) {
        match counts.authors.iter_mut().find(|(known, _)| *known == claims.shown(user)) {
            Some((_, sum)) => *sum += count,
            None => counts.authors.push((claims.shown(user), count)),
        }
    }
    counts.authors.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
}
