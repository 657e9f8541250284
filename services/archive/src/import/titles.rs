//! Sets thread titles, including for threads that have no message yet.

use std::collections::HashMap;

use futures_util::{StreamExt, TryStreamExt, stream};
use hubbub_actors::{Hub, room::ImportedEvent};
use hubbub_protocol::{
    error::Refusal,
    event::EventBody,
    ids::Seq,
    room::{Parent, RoomKind},
    time::Timestamp,
};
use hubbub_storage::{
    Effect,
    effect::ImportKind,
    metadata::{self, Community},
    refusal::store_refusal,
};

use super::{
    import_notes,
    importer::Importer,
    name_cache,
    records::{import_record, new_room},
    storing::{ROOMS_AT_ONCE, archive_all},
};
use crate::{line::Title, names::thread_name};

/// Few enough that other writers hardly wait for the commit.
const TITLES_PER_COMMIT: usize = 25;

/// A thread's new title, with the facts that record it.
struct NewTitle {
    room: metadata::Room,
    is_new: bool,
    effects: Vec<Effect>,
}

impl Importer {
    /// Sets titles, unless they were applied before.
    pub(super) async fn set_titles(&mut self, titles: Vec<Title>) -> Result<(), Refusal> {
        let (hub, community) = (self.hub.clone(), self.community.clone());
        let store = hub.store().clone();
        // A thread's last title in a batch wins.
        let named = titles.into_iter().filter_map(|title| {
            let home = self.known.room(&title.room)?;
            Some((thread_name(home, &title.thread), (home, title)))
        });
        let mut titles: HashMap<String, _> = named.collect();
        let names = |titles: &HashMap<String, (_, Title)>| -> HashMap<String, String> {
            let hashed = |(ext, (_, title)): (&String, &(_, Title))| {
                (ext.clone(), import_notes::content_hash(&format!("title\n{ext}\n{}", title.title)))
            };
            titles.iter().map(hashed).collect()
        };
        let names = names(&titles);
        let before =
            import_notes::recorded(&*store, community.id, &names.values().cloned().collect::<Vec<_>>()).await?;
        titles.retain(|ext, _| !before.contains(&names[ext]));
        let threads = || titles.values().map(|(_, title)| (title.room.as_str(), title.thread.as_str()));
        let started = self.known.find_threads(&*store, ImportKind::Thread, threads()).await?;
        let prepared = self.known.find_threads(&*store, ImportKind::Title, threads()).await?;
        let (mut renamings, mut without_event) = (Vec::new(), Vec::new());
        for (ext, (home, title)) in titles {
            let existing = started.get(&ext).or_else(|| prepared.get(&ext)).copied();
            let mut room = match existing {
                Some(existing) => name_cache::room(&*store, existing).await?,
                None => {
                    let parent = Some(Parent { room: home, seq: Seq(0) });
                    new_room(&hub, &community, RoomKind::Thread, title.title.clone(), parent)
                }
            };
            let is_renamed = room.name != title.title;
            if !is_renamed && prepared.contains_key(&ext) {
                continue;
            }
            // The old title is recorded too, so an older archive does not bring it back.
            let before = import_notes::content_hash(&format!("title\n{ext}\n{}", room.name));
            let list = if is_renamed && started.contains_key(&ext) { &mut renamings } else { &mut without_event };
            room.name = title.title;
            let effects = vec![
                Effect::PutRoom(Box::new(room.clone())),
                import_notes::state(community.id, before, room.id),
                import_notes::state(community.id, names[&ext].clone(), room.id),
                import_record(&community, ImportKind::Title, ext, room.id.raw()),
            ];
            list.push(NewTitle { room, is_new: existing.is_none(), effects });
        }
        self.progress.titles += (renamings.len() + without_event.len()) as u64;
        for commit in without_event.chunks(TITLES_PER_COMMIT) {
            let effects: Vec<Effect> = commit.iter().flat_map(|title| title.effects.clone()).collect();
            store.apply(&effects).await.map_err(|error| store_refusal(&error))?;
            for title in commit.iter().filter(|title| !title.is_new) {
                hub.rooms().settings_changed(&title.room).await;
            }
        }
        let renamed = renamings.into_iter().map(|title| rename(&hub, &community, title));
        stream::iter(renamed.collect::<Vec<_>>()).buffer_unordered(ROOMS_AT_ONCE).try_collect().await
    }
}

/// Renames a thread, and records its title.
async fn rename(hub: &Hub, community: &Community, NewTitle { room, effects, .. }: NewTitle) -> Result<(), Refusal> {
    let changed = serde_json::Map::from_iter([("name".to_owned(), room.name.clone().into())]);
    // The room keeps its newest message's timestamp: the current time would hold back imports of older messages.
    let event = ImportedEvent {
        by: community.owner,
        ts: Timestamp::default(),
        key: None,
        body: EventBody::RoomUpdated { changed },
    };
    archive_all(hub, room.id, vec![event], effects).await?;
    hub.rooms().settings_changed(&room).await;
    Ok(())
}
