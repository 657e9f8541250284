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
    facts::{self, Community},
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
        let set = titles.into_iter().map(|(ext, (home, title))| {
            let existing = started.get(&ext).or_else(|| prepared.get(&ext)).copied();
            let (has_begun, is_prepared) = (started.contains_key(&ext), prepared.contains_key(&ext));
            let (hub, community, name) = (hub.clone(), community.clone(), names[&ext].clone());
            async move {
                let (mut room, is_new) = match existing {
                    Some(existing) => (name_cache::room(&**hub.store(), existing).await?, false),
                    None => {
                        let parent = Some(Parent { room: home, seq: Seq(0) });
                        (new_room(&hub, &community, RoomKind::Thread, title.title.clone(), parent), true)
                    }
                };
                let renamed = room.name != title.title;
                if !renamed && is_prepared && !is_new {
                    return Ok(0);
                }
                // The old title is recorded too, so an older archive does not bring it back.
                let before = import_notes::content_hash(&format!("title\n{ext}\n{}", room.name));
                room.name.clone_from(&title.title);
                let effects = vec![
                    Effect::PutRoom(Box::new(room.clone())),
                    import_record(&community, ImportKind::Title, ext, room.id.raw()),
                    import_notes::state(community.id, before, room.id),
                    import_notes::state(community.id, name, room.id),
                ];
                if has_begun && renamed {
                    rename(&hub, &community, &room, effects).await?;
                } else {
                    hub.store().apply(&effects).await.map_err(|error| store_refusal(&error))?;
                }
                hub.rooms().settings_changed(&room).await;
                Ok::<u64, Refusal>(1)
            }
        });
        let counts: Vec<u64> = stream::iter(set).buffer_unordered(ROOMS_AT_ONCE).try_collect().await?;
        self.progress.titles += counts.iter().sum::<u64>();
        Ok(())
    }
}

/// Renames a thread, and records its title.
async fn rename(hub: &Hub, community: &Community, room: &facts::Room, effects: Vec<Effect>) -> Result<(), Refusal> {
    let changed = serde_json::Map::from_iter([("name".to_owned(), room.name.clone().into())]);
    // The room keeps its newest message's timestamp: the current time would hold back imports of older messages.
    let event = ImportedEvent {
        by: community.owner,
        ts: Timestamp::default(),
        key: None,
        body: EventBody::RoomUpdated { changed },
    };
    archive_all(hub, room.id, vec![event], effects).await
}
