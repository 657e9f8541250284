//! Room settings in an archive: access to private rooms, and renames.
//!
//! # Order of effects
//!
//! A missing room is created with all its settings before it receives any message, so a private room is never
//! exposed. Changes to an existing room are applied at the end of the import, because their events carry the
//! current time and no archived message could follow them.

use std::collections::HashSet;

use hubbub_actors::{Caller, peers::MetadataChange};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{DeviceId, RoomId, Seq, UserId},
    limits::TOPIC_CHARS_MAX,
    names::{self, beginning_of, folded},
    rest::UpdateRoom,
    room::RoomKind,
};
use hubbub_storage::{Effect, effect::ImportKind, metadata::Room};

use super::{
    finding::Messages,
    import_notes,
    importer::Importer,
    matching::Incoming,
    name_cache::distinct,
    records::{import_record, new_room},
    room_change::Change,
};
use crate::{
    export_names,
    left_out::SkipReason,
    line::RoomLine,
    names::{room_name, thread_name},
    refusals::or_unavailable,
    room_names::FIRST,
};

/// Members read at once.
const PAGE: usize = 1_000;
/// The largest position and slow mode that a room's settings accept.
const POSITION_MAX: u32 = 100_000;
const SLOW_MODE_S_MAX: u32 = 21_600;

/// `line` with its settings clamped to the API's limits.
fn within_limits(line: &RoomLine) -> RoomLine {
    let is_allowed = |char: &char| !char.is_control() || ['\n', '\t'].contains(char);
    let category =
        |name: &String| names::checked("category", name.clone()).unwrap_or_else(|_| beginning_of(name, ""));
    RoomLine {
        topic: line.topic.chars().filter(is_allowed).take(TOPIC_CHARS_MAX).collect(),
        category: line.category.as_ref().map(category),
        position: line.position.min(POSITION_MAX),
        slow_mode_s: line.slow_mode_s.min(SLOW_MODE_S_MAX),
        ..line.clone()
    }
}

/// The settings in which `line` differs from `room`.
fn difference(line: &RoomLine, room: &Room) -> Option<UpdateRoom> {
    let (position, category) = (i64::from(line.position), line.category.clone().unwrap_or_default());
    let topic = (line.topic != room.topic).then(|| line.topic.clone());
    let category = (category != room.category.clone().unwrap_or_default()).then_some(category);
    let position = (position != room.position && position != 0).then_some(position);
    let slow_mode_s = (line.slow_mode_s != room.slow_mode_s).then_some(line.slow_mode_s);
    let archived = (line.archived != room.archived).then_some(line.archived);
    let private = (line.private != room.private).then_some(line.private);
    let texts = topic.is_some() || category.is_some();
    let changed = texts || position.is_some() || slow_mode_s.is_some() || archived.is_some() || private.is_some();
    changed.then_some(UpdateRoom {
        topic,
        category,
        position,
        private,
        slow_mode_s,
        archived,
        ..UpdateRoom::default()
    })
}

impl Importer {
    fn owner(&self) -> Caller {
        Caller { user: self.community.owner, device: DeviceId::from_raw(0) }
    }

    /// Applies settings of rooms, unless they were applied before.
    pub(super) async fn describe_rooms(&mut self, mut lines: Vec<(u64, RoomLine)>) -> Result<(), Refusal> {
        let store = self.hub.store().clone();
        for (_, line) in &mut lines {
            line.members.retain(|name| !self.local_people.contains_key(name));
            line.members.iter_mut().for_each(|name| self.unalias(name));
            self.conversations.extend(line.is_conversation().then(|| line.room.clone()));
        }
        self.identify_rooms(&lines).await?;
        let hash = |line: &RoomLine| import_notes::content_hash(&format!("room\n{}", serde_json::json!(line)));
        let names: Vec<String> = lines.iter().map(|(_, line)| hash(line)).collect();
        let before = import_notes::recorded(&*store, self.community.id, &names).await?;
        for ((number, line), name) in lines.into_iter().zip(names) {
            if !before.contains(&name) {
                let allowed = within_limits(&line);
                if allowed != line {
                    self.left_out.add(SkipReason::RoomLimits, number);
                }
                self.describe_room(number, allowed, name).await?;
            }
        }
        Ok(())
    }

    /// Matches rooms by source id, to detect renamed rooms and reused names.
    async fn identify_rooms(&mut self, lines: &[(u64, RoomLine)]) -> Result<(), Refusal> {
        let (store, id) = (self.hub.store().clone(), self.community.id);
        for (number, line) in lines.iter().filter(|(_, line)| !line.is_conversation()) {
            let Some(source) = &line.source_id else { continue };
            let found = or_unavailable(store.imported(id, ImportKind::RoomId, std::slice::from_ref(source)).await)?;
            let room = found.get(source).map(|(room, _)| *room).or_else(|| export_names::parse_source(source));
            let room = or_unavailable(store.rooms(room.map(RoomId::from_raw).as_slice()).await)?.pop();
            let is_unknown =
                !self.known.look_up_rooms(&*store, std::iter::once(line.room.as_str())).await?.is_empty();
            match (room.filter(|room| room.community == Some(id)), self.known.room(&line.room)) {
                (Some(room), _) if is_unknown => self.rename_room(room.id, line.room.clone(), *number).await?,
                (Some(room), _) => self.known.learn_room(line.room.clone(), room.id),
                (None, Some(other))
                    if !or_unavailable(store.imported_names(id, ImportKind::RoomId, &[other.raw()]).await)?
                        .is_empty() =>
                {
                    self.known.set_apart(&line.room);
                }
                (None, _) => {}
            }
        }
        Ok(())
    }

    async fn describe_room(&mut self, number: u64, line: RoomLine, name: String) -> Result<(), Refusal> {
        let store = self.hub.store().clone();
        if line.is_conversation() {
            let users =
                self.known.look_up_users(&*store, distinct(line.members.iter().map(String::as_str))).await?;
            self.make_rooms(Vec::new(), users).await?;
            let room = self.make_conversation(&line).await?;
            self.set_members(room, &line).await?;
            return or_unavailable(store.apply(&[import_notes::state(self.community.id, name, room)]).await);
        }
        let unknown = self.known.look_up_rooms(&*store, std::iter::once(line.room.as_str())).await?;
        if !unknown.is_empty() && !line.private && line.kind.is_none_or(|kind| kind == RoomKind::Text) {
            self.adopt_first_room(&line.room).await?;
        }
        let existing = match self.known.room(&line.room) {
            Some(room) => or_unavailable(store.room(room).await)?,
            None => None,
        };
        let existing = match existing {
            // An archive does not change who sees a room that was created here.
            Some(room) if room.private != line.private && !self.is_imported(&line.room, room.id).await? => None,
            existing => existing,
        };
        let users = self.known.look_up_users(&*store, distinct(line.members.iter().map(String::as_str))).await?;
        let community = self.community.clone();
        let note = |room: RoomId| {
            let source = line
                .source_id
                .clone()
                .map(|source| import_record(&community, ImportKind::RoomId, source, room.raw()));
            source.into_iter().chain([import_notes::state(community.id, name, room)]).collect::<Vec<Effect>>()
        };
        let Some(room) = existing else {
            let mut room =
                new_room(&self.hub, &self.community, line.kind.unwrap_or(RoomKind::Text), String::new(), None);
            room.name = self.name_for_new_room(&line.room);
            room.topic.clone_from(&line.topic);
            room.category = line.category.clone().filter(|category| !category.is_empty());
            room.position = i64::from(line.position);
            (room.slow_mode_s, room.archived, room.private) = (line.slow_mode_s, line.archived, line.private);
            let (id, note) = (room.id, note(room.id));
            self.make_rooms(vec![(line.room.clone(), room)], users).await?;
            self.set_members(id, &line).await?;
            return or_unavailable(store.apply(&note).await);
        };
        let mut records = note(room.id);
        records.push(import_record(&self.community, ImportKind::Thread, room_name(&line.room), room.id.raw()));
        self.make_rooms(Vec::new(), users).await?;
        // An archive from before a room became private must not expose its messages to everyone.
        let requested = RoomLine { private: line.private || room.private, ..line.clone() };
        if requested.private != line.private {
            self.left_out.add(SkipReason::RoomPrivate, number);
        }
        let change = Change { room: room.id, change: difference(&requested, &room), line: number, records };
        if room.private == requested.private {
            self.set_members(room.id, &line).await?;
            self.deferred_changes.push(change);
            return Ok(());
        }
        // Who may see a room has to be settled before messages go into it.
        self.change_room(change).await?;
        self.set_members(room.id, &line).await
    }

    /// Maps an open archive room whose name reads as `general` to the community's initial room, if that is still
    /// unused. Returns whether it did.
    pub(super) async fn adopt_first_room(&mut self, name: &str) -> Result<bool, Refusal> {
        let first = if folded(name) == FIRST { self.known.unclaimed_first_room() } else { None };
        let (Some(room), store) = (first, self.hub.store().clone()) else { return Ok(false) };
        let is_open = or_unavailable(store.room(room).await)?.is_some_and(|room| !room.private);
        let is_empty = or_unavailable(store.heads(&[room]).await)? == [Seq(0)];
        if !is_open || !is_empty || self.is_imported(FIRST, room).await? {
            return Ok(false);
        }
        let record = import_record(&self.community, ImportKind::Thread, room_name(name), room.raw());
        or_unavailable(store.apply(&[record]).await)?;
        self.known.claim_room(name.to_owned(), room);
        let change = Some(UpdateRoom { name: Some(name.to_owned()), ..UpdateRoom::default() });
        self.deferred_changes.push(Change { room, change, line: 0, records: Vec::new() });
        self.left_out.add_renamed(format!("the room `{name}` takes the place of the empty room `{FIRST}`"));
        Ok(true)
    }

    /// Applies all settings of a room after a replay, whether or not that was done before.
    pub(super) async fn finish_room(&mut self, number: u64, line: RoomLine) -> Result<(), Refusal> {
        let store = self.hub.store().clone();
        self.describe_rooms(vec![(number, line.clone())]).await?;
        self.known.look_up_rooms(&*store, std::iter::once(line.room.as_str())).await?;
        self.known.look_up_users(&*store, distinct(line.members.iter().map(String::as_str))).await?;
        match self.known.room(&line.room) {
            Some(room) => self.set_members(room, &line).await,
            None => Ok(()),
        }
    }

    /// Whether the room was created for that archive name.
    async fn is_imported(&self, name: &str, room: RoomId) -> Result<bool, Refusal> {
        let name = room_name(name);
        let found =
            self.hub.store().imported(self.community.id, ImportKind::Thread, std::slice::from_ref(&name)).await;
        Ok(or_unavailable(found)?.get(&name).is_some_and(|(id, _)| *id == room.raw()))
    }

    /// Sets a private room's members to those listed in the archive. Members who were not imported stay.
    async fn set_members(&mut self, room: RoomId, line: &RoomLine) -> Result<(), Refusal> {
        if !line.private {
            return Ok(());
        }
        let mut requested: HashSet<UserId> = line.members.iter().filter_map(|name| self.known.user(name)).collect();
        self.communities.imported_people().move_claimants(room, &requested, &mut self.claims).await?;
        self.claims.iter().for_each(|claim| _ = requested.remove(&claim.person.user));
        let store = self.hub.store();
        let (mut members, mut after) = (Vec::new(), None);
        loop {
            let page = or_unavailable(store.room_members(room, after, PAGE).await)?;
            after = page.last().map(|user| user.id);
            let is_whole = page.len() < PAGE;
            members.extend(page);
            if is_whole {
                break;
            }
        }
        let current: HashSet<UserId> = members.iter().map(|user| user.id).collect();
        let removed = members.iter().filter(|user| user.imported && !requested.contains(&user.id));
        let removed = removed.map(|user| Effect::RemoveRoomMember { room, user: user.id });
        let new = requested.difference(&current).map(|user| Effect::PutRoomMember { room, user: *user });
        let effects: Vec<Effect> = removed.chain(new).collect();
        if effects.is_empty() {
            return Ok(());
        }
        or_unavailable(store.apply(&effects).await)?;
        let changed =
            requested.symmetric_difference(&current).map(|user| MetadataChange::RoomMember { room, user: *user });
        self.communities.changed(changed.collect()).await;
        Ok(())
    }

    /// Applies the changes that were deferred.
    pub(super) async fn change_rooms(&mut self) -> Result<(), Refusal> {
        for change in std::mem::take(&mut self.deferred_changes) {
            self.change_room(change).await?;
        }
        Ok(())
    }

    async fn change_room(&mut self, change: Change) -> Result<(), Refusal> {
        let Change { room, change, line, records } = change;
        if let Some(change) = change {
            let is_renamed = change.name.is_some();
            match self.communities.room_manager().update_room(self.owner(), room, change).await {
                Ok(_) => self.progress.changed += 1,
                Err(refusal) if refusal.retryable => return Err(refusal),
                Err(refusal) if is_renamed && refusal.code == ErrorCode::Conflict => {
                    self.left_out.add(SkipReason::RoomName, line);
                }
                Err(_) => self.left_out.add(SkipReason::RoomSettings, line),
            }
        }
        or_unavailable(self.hub.store().apply(&records).await)
    }

    /// Finds rooms that were renamed, by their messages. The rest of `unknown` is new.
    pub(super) async fn match_rooms(
        &mut self,
        unknown: Vec<String>,
        lines: &[Incoming],
        messages: &Messages,
    ) -> Result<(), Refusal> {
        for name in unknown {
            let mut first = None;
            let mut homes = HashSet::new();
            for incoming in lines.iter().filter(|incoming| incoming.line.room == name) {
                let by_id =
                    messages.known.by_name.get(&incoming.line.id).and_then(|at| messages.known.messages.get(*at));
                let same = by_id
                    .filter(|here| !here.written_here && !here.is_room_deleted && here.matches(incoming, None));
                homes.extend(same.map(|here| here.parent_room));
                first = first.or(same.map(|_| incoming.number));
            }
            let homes: Vec<RoomId> = homes.into_iter().collect();
            // If the old name is still in use, the messages were moved and this is a different room.
            if let ([home], Some(line)) = (&homes[..], first)
                && !self.known.is_used(*home, lines)
            {
                self.rename_room(*home, name, line).await?;
            }
        }
        Ok(())
    }

    async fn rename_room(&mut self, room: RoomId, name: String, line: u64) -> Result<(), Refusal> {
        let store = self.hub.store().clone();
        let Some(metadata) = or_unavailable(store.room(room).await)? else { return Ok(()) };
        let mut records = self.threads_by_room(room).await?;
        records.push(import_record(&self.community, ImportKind::Thread, room_name(&name), room.raw()));
        or_unavailable(store.apply(&records).await)?;
        self.known.learn_room(name.clone(), room);
        if self.is_imported(&metadata.name, room).await? {
            let change = Some(UpdateRoom { name: Some(self.allowed_name(&name)), ..UpdateRoom::default() });
            self.deferred_changes.push(Change { room, change, line, records: Vec::new() });
        } else {
            self.left_out.add(SkipReason::RoomName, line);
        }
        Ok(())
    }

    /// Records the threads of a room by its id: older releases recorded them by its name.
    async fn threads_by_room(&self, room: RoomId) -> Result<Vec<Effect>, Refusal> {
        let (store, community) = (self.hub.store(), &self.community);
        let threads = or_unavailable(store.rooms_of(community.id, true).await)?;
        let threads = threads.iter().filter(|thread| thread.parent.is_some_and(|parent| parent.room == room));
        let threads: Vec<u64> = threads.map(|thread| thread.id.raw()).collect();
        let mut records = Vec::new();
        for kind in [ImportKind::Thread, ImportKind::Title] {
            for (id, name) in or_unavailable(store.imported_names(community.id, kind, &threads).await)? {
                let thread = name.split_once('\n').map_or("", |(_, thread)| thread);
                records.push(import_record(community, kind, thread_name(room, thread), id));
            }
        }
        Ok(records)
    }
}
