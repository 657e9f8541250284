//! Addresses as people type them, without ids: `/c/sea/general`.

use std::collections::BTreeSet;

use hubbub_protocol::error::Refusal;

use super::source::Source;

/// The parts of a room's path before the names.
const BEFORE_NAMES: usize = 2;
/// Those of the community and the room.
const NAMES: usize = 2;

impl Source<'_> {
    /// The address of the published room, or the community with one, that is called so, or of a page below it; `None` unless
    /// it is one alone.
    pub(super) async fn find_by_name(&mut self, path: &str) -> Result<Option<String>, Refusal> {
        let asked: Vec<&str> = path.split('/').filter(|part| !part.is_empty()).skip(1).collect();
        let (names, below) = asked.split_at(asked.len().min(NAMES));
        let mut found = BTreeSet::new();
        for place in self.places().await? {
            let parts: Vec<&str> = place.path.split('/').take(BEFORE_NAMES + names.len()).collect();
            if parts[BEFORE_NAMES..].iter().zip(names).all(|(whole, asked)| has_name(whole, asked)) {
                found.insert([&parts[..], below].concat().join("/"));
            }
        }
        // A page that there cannot be has its own address.
        let first = found.pop_first().filter(|found| found != path);
        Ok(first.filter(|_| found.is_empty()))
    }
}

/// Whether `asked` is `whole`, which is a name with an id behind it, or one of the two, in any case.
fn has_name(whole: &str, asked: &str) -> bool {
    let (name, id) = whole.rsplit_once('-').unwrap_or((whole, whole));
    [whole, name, id].iter().any(|part| part.eq_ignore_ascii_case(asked))
}
