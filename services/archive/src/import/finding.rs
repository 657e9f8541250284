//! Finds the stored messages that a batch's lines may match, and reads their current state.

use std::collections::{HashMap, HashSet};

use futures_util::{StreamExt, TryStreamExt, stream};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, Seq, UserId},
    message::MessageState,
    time::Timestamp,
};
use hubbub_storage::{
    Store, Window,
    effect::ImportKind,
    metadata::Room,
    moves::{Place, locate},
};

use super::{
    matching::{self, ExistingMessage, Incoming, KnownMessages},
    message_state::ArchivedState,
    name_cache::{LogPosition, distinct},
};
use crate::{export_names, refusals::or_unavailable};

/// Messages read at once.
const PAGE: usize = 500;
/// Single messages read at once.
const READS_AT_ONCE: usize = 64;
/// A range is read as a page if at least one in this many of its messages is needed.
const SPREAD_MAX: u64 = 8;

/// The stored messages of a batch.
#[derive(Debug, Default)]
pub struct Messages {
    /// As [`matching`] compares them.
    pub known: KnownMessages,
    /// In full, in the same order.
    pub states: Vec<MessageState>,
    /// Positions of messages and their reply targets, by external id.
    pub positions: HashMap<String, LogPosition>,
}

/// Reads the import records of messages.
async fn find_imported(
    store: &dyn Store,
    community: CommunityId,
    names: &[String],
) -> Result<HashMap<String, LogPosition>, Refusal> {
    if names.is_empty() {
        return Ok(HashMap::new());
    }
    let found = or_unavailable(store.imported(community, ImportKind::Message, names).await)?;
    Ok(found.into_iter().map(|(name, (room, seq))| (name, (RoomId::from_raw(room), seq))).collect())
}

/// Finds all stored messages that `lines` may match or reply to.
///
/// # Errors
/// `unavailable`.
pub async fn find(
    store: &dyn Store,
    community: CommunityId,
    lines: &[Incoming],
    home: impl Fn(&str) -> Option<RoomId>,
) -> Result<Messages, Refusal> {
    let own = |incoming: &Incoming| incoming.line.id.clone();
    let answered = lines.iter().filter_map(|incoming| incoming.line.reply_to.as_deref());
    let ids = distinct(lines.iter().map(|incoming| incoming.line.id.as_str()).chain(answered));
    let mut messages = Messages { positions: find_imported(store, community, &ids).await?, ..Messages::default() };
    let elsewhere = ids.iter().filter(|id| !messages.positions.contains_key(*id));
    let here: Vec<(String, LogPosition)> =
        elsewhere.filter_map(|id| export_names::parse_message(id).map(|place| (id.clone(), place))).collect();
    messages.positions.extend(here);
    messages.read(store, community, lines.iter().map(own)).await?;
    let unsure = lines.iter().filter(|incoming| {
        let by_id = messages.known.by_name.get(&incoming.line.id).and_then(|at| messages.known.messages.get(*at));
        let home = home(&incoming.line.room);
        let is_first = incoming.id_seen == crate::seen_ids::SeenBefore::Not;
        // A message in another room may have been moved, or may just have the same id.
        !by_id.map_or(is_first, |here| is_first && home == Some(here.parent_room) && here.matches(incoming, home))
    });
    let names: Vec<String> =
        unsure.flat_map(|incoming| matching::distinct_names(&incoming.line, home(&incoming.line.room))).collect();
    let others = find_imported(store, community, &distinct(names.iter().map(String::as_str))).await?;
    messages.positions.extend(others);
    messages.read(store, community, names.into_iter()).await?;
    Ok(messages)
}

impl Messages {
    /// Reads the stored messages with these external ids, if any.
    async fn read(
        &mut self,
        store: &dyn Store,
        community: CommunityId,
        names: impl Iterator<Item = String>,
    ) -> Result<(), Refusal> {
        let named: Vec<(String, LogPosition)> =
            names.filter_map(|name| self.positions.get(&name).copied().map(|place| (name, place))).collect();
        let known: HashMap<LogPosition, usize> =
            (0..).zip(&self.known.messages).map(|(at, here)| ((here.room, here.seq), at)).collect();
        let unread: HashSet<LogPosition> =
            named.iter().map(|(_, place)| *place).filter(|place| !known.contains_key(place)).collect();
        let mut states = read_states(store, unread.clone()).await?;
        for place in unread {
            if states.get(&place).is_none_or(|state| state.moved_to.is_some()) {
                states.extend(after_moves(store, place).await?.map(|state| (place, state)));
            }
        }
        let rooms: HashSet<RoomId> = states.keys().map(|(room, _)| *room).collect();
        let rooms: Vec<RoomId> = rooms.into_iter().collect();
        let rooms = if rooms.is_empty() { Vec::new() } else { or_unavailable(store.rooms(&rooms).await)? };
        let rooms: HashMap<RoomId, Room> = rooms.into_iter().map(|room| (room.id, room)).collect();
        let people = archive_names(store, community, states.values()).await?;
        let mut at: HashMap<LogPosition, usize> = known;
        for (name, place) in named {
            if let Some(at) = at.get(&place) {
                self.known.by_name.insert(name, *at);
                continue;
            }
            // An id generated by an export encodes the position of a message written in this community.
            let ours = export_names::parse_message(&name) == Some(place);
            let Some(state) = states.get(&place) else {
                self.positions.remove(&name);
                if !ours {
                    self.known.expired.insert(name, place.0);
                }
                continue;
            };
            // Archives identify a moved message by the room that it was imported into.
            let metadata = rooms.get(&place.0);
            let is_elsewhere = metadata.is_none_or(|metadata| metadata.community != Some(community));
            if ours && (state.imported.is_some() || is_elsewhere) {
                self.positions.remove(&name);
                continue;
            }
            at.insert(place, self.known.messages.len());
            self.known.by_name.insert(name, self.known.messages.len());
            self.known.messages.push(existing_message(state, metadata, &people, ours));
            self.states.push(state.clone());
        }
        Ok(())
    }
}

/// Follows local moves to the current message, so that a later archive can edit or delete it.
async fn after_moves(store: &dyn Store, (room, seq): LogPosition) -> Result<Option<MessageState>, Refusal> {
    let (_, Some(state)) = or_unavailable(locate(store, Place { room, seq }).await)? else { return Ok(None) };
    Ok(or_unavailable(store.room(state.room).await)?.map(|_| state))
}

fn existing_message(
    state: &MessageState,
    metadata: Option<&Room>,
    people: &HashMap<UserId, String>,
    ours: bool,
) -> ExistingMessage {
    let above = metadata.map(|room| room.parent.map_or(room.id, |parent| parent.room));
    ExistingMessage {
        room: state.room,
        seq: state.seq,
        parent_room: above.unwrap_or(state.room),
        user: people.get(&state.by).cloned(),
        ts: state.imported.as_ref().map(|from| Timestamp::parse(&from.ts).unwrap_or_default()),
        written_here: ours,
        is_room_deleted: metadata.is_none(),
        state: ArchivedState::of(state, people),
    }
}

/// The archive names of the users who wrote or reacted to these messages.
async fn archive_names(
    store: &dyn Store,
    community: CommunityId,
    states: impl Iterator<Item = &MessageState>,
) -> Result<HashMap<UserId, String>, Refusal> {
    let mut people = HashSet::new();
    for state in states {
        people.insert(state.by.raw());
        people.extend(state.reactions.iter().flat_map(|reacted| &reacted.users).map(|user| user.raw()));
    }
    if people.is_empty() {
        return Ok(HashMap::new());
    }
    let people: Vec<u64> = people.into_iter().collect();
    let names = or_unavailable(store.imported_names(community, ImportKind::User, &people).await)?;
    Ok(names.into_iter().map(|(id, name)| (UserId::from_raw(id), name)).collect())
}

/// Reads messages: whole ranges where most of them are needed, as for a repeated archive, else one by one.
async fn read_states(
    store: &dyn Store,
    places: HashSet<LogPosition>,
) -> Result<HashMap<LogPosition, MessageState>, Refusal> {
    let mut by_room: HashMap<RoomId, Vec<Seq>> = HashMap::new();
    for (room, seq) in &places {
        by_room.entry(*room).or_default().push(*seq);
    }
    let (mut pages, mut single) = (Vec::new(), Vec::new());
    for (room, mut seqs) in by_room {
        seqs.sort_unstable();
        let (Some(first), Some(last)) = (seqs.first().copied(), seqs.last().copied()) else { continue };
        if last.0 - first.0 < SPREAD_MAX * seqs.len() as u64 && seqs.len() > 1 {
            pages.push((room, first, last));
        } else {
            single.extend(seqs.into_iter().map(|seq| (room, seq)));
        }
    }
    let one = |(room, seq)| async move {
        Ok::<_, Refusal>(or_unavailable(store.message(room, seq).await)?.into_iter().collect())
    };
    let one = stream::iter(single).map(one).buffer_unordered(READS_AT_ONCE);
    let many = stream::iter(pages).map(|(room, first, last)| read_range(store, room, first, last));
    let many = many.buffer_unordered(READS_AT_ONCE);
    let all: Vec<Vec<MessageState>> = one.chain(many).try_collect().await?;
    let all = all.into_iter().flatten().map(|state| ((state.room, state.seq), state));
    Ok(all.filter(|(place, _)| places.contains(place)).collect())
}

async fn read_range(store: &dyn Store, room: RoomId, first: Seq, last: Seq) -> Result<Vec<MessageState>, Refusal> {
    let (mut messages, mut after) = (Vec::new(), Seq(first.0.saturating_sub(1)));
    loop {
        let page = or_unavailable(store.messages(room, Window::After(after), PAGE).await)?;
        let newest = page.messages.last().map(|message| message.seq);
        messages.extend(page.messages);
        match newest {
            Some(newest) if page.more_after && newest < last => after = newest,
            _ => return Ok(messages),
        }
    }
}
