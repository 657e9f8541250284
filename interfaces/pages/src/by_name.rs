//! Addresses as people type them, without ids: `/c/sea/general`.

use std::collections::BTreeSet;

use hubbub_protocol::error::Refusal;

use super::source::Source;

/// The parts of a room's path before the names.
const BEFORE_NAMES: usize = 2;
/// The number of name segments: community and room.
const NAMES: usize = 2;

impl Source<'_> {
    /// Resolves names to the address of a published community, room or subpage; `None` unless exactly one matches.
    pub(super) async fn find_by_name(&mut self, path: &str) -> Result<Option<String>, Refusal> {
        let requested: Vec<&str> = path.split('/').filter(|part| !part.is_empty()).skip(1).collect();
        let (names, below) = requested.split_at(requested.len().min(NAMES));
        let mut found = BTreeSet::new();
        for place in self.places().await? {
            let parts: Vec<&str> = place.path.split('/').take(BEFORE_NAMES + names.len()).collect();
            if parts[BEFORE_NAMES..].iter().zip(names).all(|(whole, requested)| has_name(whole, requested)) {
                found.insert([&parts[..], below].concat().join("/"));
            }
        }
        // An invalid page resolves to its own address, which must not redirect.
        let first = found.pop_first().filter(|found| found != path);
        Ok(first.filter(|_| found.is_empty()))
    }
}

/// Whether `requested` matches the slug `whole`, its name or its id, ignoring case.
fn has_name(whole: &str, requested: &str) -> bool {
    let (name, id) = whole.rsplit_once('-').unwrap_or((whole, whole));
    [whole, name, id].iter().any(|part| part.eq_ignore_ascii_case(requested))
}
