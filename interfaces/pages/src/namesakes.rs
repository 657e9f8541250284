//! Finds the nicknames and display names that several members of a community share.

use std::sync::Arc;

use hubbub_protocol::{error::Refusal, ids::CommunityId, names::folded};

use super::{
    facts::read,
    people::{Shared, is_named, repeated},
    source::Source,
};

/// Members read at once.
const BATCH: usize = 1_000;

/// Batches of the oldest members that are scanned for shared names. Later members are compared only within a page.
const BATCHES_MAX: usize = 10;

/// How long a community's shared names are cached.
const AGE_MAX_MS: u64 = 60_000;

impl Source<'_> {
    /// The names that several members of a community share, so that even a page with only one of them can
    /// disambiguate.
    pub(super) async fn shared_names(&self, community: CommunityId) -> Result<Shared, Refusal> {
        let (known, now) = (&self.shared.namesakes.0, self.app.now());
        if let Some((_, names)) = known.get(&community).filter(|(at, _)| at.age_at(now) <= AGE_MAX_MS) {
            return Ok(names);
        }
        let (mut all, mut after) = (Vec::new(), None);
        for _ in 0..BATCHES_MAX {
            let members = read(self.app.store().members(community, after, BATCH, None).await)?;
            let named = members.iter().filter(|(_, user)| is_named(user));
            all.extend(named.map(|(member, user)| folded(member.nickname.as_ref().unwrap_or(&user.display))));
            after = members.last().map(|(_, user)| user.id);
            if members.len() < BATCH {
                break;
            }
        }
        let names = Arc::new(repeated(all.into_iter()));
        known.insert(community, (now, names.clone()));
        Ok(names)
    }
}
