//! Files and their uses in memory, and how effects change them.

use std::collections::{BTreeMap, BTreeSet};

use hubbub_protocol::ids::{FileId, RoomId, Seq};

use crate::files::{File, FileEffect, FileUse};

#[derive(Debug, Default)]
pub(super) struct FileMetadata {
    pub(super) files: BTreeMap<FileId, File>,
    pub(super) uses: BTreeMap<(FileId, RoomId, Seq), FileUse>,
    pub(super) removals: BTreeSet<String>,
}

impl FileMetadata {
    pub(super) fn is_in_a_message(&self, id: FileId) -> bool {
        self.uses.values().any(|used| used.file == id)
    }

    pub(super) fn apply(&mut self, effect: FileEffect) {
        match effect {
            FileEffect::Attach(used) => {
                if let Some(file) = self.files.get_mut(&used.file) {
                    (file.was_attached, file.unused_since) = (true, None);
                }
                self.uses.entry((used.file, used.room, used.seq)).or_insert(used);
            }
            FileEffect::Update { file, room, seq, state } => {
                self.uses.entry((file, room, seq)).and_modify(|used| used.state = state);
            }
            FileEffect::Detach { file, room, seq } => {
                self.uses.remove(&(file, room, seq));
            }
            FileEffect::DetachAll { room, by, from, to } => self.uses.retain(|_, used| {
                used.room != room || !(from..=to).contains(&used.seq) || by.is_some_and(|by| by != used.by)
            }),
        }
    }
}
