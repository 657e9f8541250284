//! [`NoteStore`] in memory.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{EntryId, UserId},
    time::Timestamp,
};

use super::{MemStore, metadata::Metadata};
use crate::{
    error::StoreError,
    metadata::Note,
    notes::{NoteFilter, NoteStore},
};

pub(super) fn matching(metadata: &Metadata, filter: NoteFilter) -> impl Iterator<Item = &Note> {
    let matches = move |note: &&Note| match filter {
        NoteFilter::In(community) => note.community == community,
        NoteFilter::About(community, user) => (note.community, note.user) == (community, user),
        NoteFilter::By(user) => note.by == Some(user),
        NoteFilter::WarningsTo(user) => note.user == user && note.is_warning,
        NoteFilter::Unacknowledged(user) => {
            let is_open = note.is_warning && note.acknowledged_at.is_none();
            note.user == user && is_open && metadata.is_member(note.community, user)
        }
    };
    metadata.moderation.values().flat_map(|one| one.notes.values()).filter(matches)
}

#[async_trait]
impl NoteStore for MemStore {
    async fn notes(
        &self,
        filter: NoteFilter,
        after: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<Note>, StoreError> {
        let metadata = &self.read("notes").await?.metadata;
        let mut found: Vec<Note> =
            matching(metadata, filter).filter(|note| Some(note.id) > after).cloned().collect();
        found.sort_by_key(|note| note.id);
        found.truncate(limit);
        Ok(found)
    }

    async fn acknowledge_warning(&self, user: UserId, id: EntryId, now: Timestamp) -> Result<bool, StoreError> {
        let all = &mut self.write("a warning").await?.metadata.moderation;
        let found = all.values_mut().find_map(|one| one.notes.get_mut(&id));
        let Some(warning) = found.filter(|note| note.user == user && note.is_warning) else { return Ok(false) };
        warning.acknowledged_at.get_or_insert(now);
        Ok(true)
    }
}
