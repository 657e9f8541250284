//! Titles of threads for an export.

use hubbub_protocol::error::Refusal;
use hubbub_storage::{
    effect::ImportKind,
    moves::{Place, locate},
};

use super::{
    super::{line::Title, names},
    exporter::Exporter,
};
use crate::refusals::or_unavailable;

/// Initial and later thread titles, kept apart because an import must reproduce the same logs.
#[derive(Debug, Default)]
pub(super) struct Titles {
    pub(super) before: Vec<Title>,
    pub(super) after: Vec<Title>,
}

impl Exporter {
    /// Thread titles that were imported or chosen here, ordered by thread.
    pub(super) async fn titles(&self) -> Result<Titles, Refusal> {
        let threads = self.rooms.values().filter(|room| room.parent.is_some());
        let raw: Vec<u64> = threads.clone().map(|room| room.id.raw()).collect();
        let given = or_unavailable(self.store.imported_names(self.community, ImportKind::Title, &raw).await)?;
        let mut titles = Titles::default();
        for room in threads {
            let Some(parent) = room.parent else { continue };
            let first = or_unavailable(self.store.message(parent.room, parent.seq).await)?;
            // Its title has moved with its messages.
            let place = Place { room: parent.room, seq: parent.seq };
            if room.archived && or_unavailable(locate(&*self.store, place).await)?.0 != place {
                continue;
            }
            let is_its_own = |text: &str| !room.name.is_empty() && names::title_of(text) != room.name;
            let chosen =
                given.contains_key(&room.id.raw()) || first.as_ref().is_none_or(|first| is_its_own(&first.text));
            let Some(home) = self.rooms.get(&parent.room).filter(|_| chosen) else { continue };
            let begun_as = first.and_then(|first| first.thread).map(|(_, title)| title);
            let place = match begun_as {
                Some(begun_as) if begun_as != room.name => &mut titles.after,
                _ => &mut titles.before,
            };
            place.push(Title { thread: self.thread(room.id), room: self.label(home.id), title: room.name.clone() });
        }
        for place in [&mut titles.before, &mut titles.after] {
            place.sort_by(|one, other| (&one.thread, &one.room).cmp(&(&other.thread, &other.room)));
        }
        Ok(titles)
    }
}
