//! Writes a community as an archive: the content of files, room settings, then the messages of rooms and threads
//! ordered by time and id.
//! Initial thread titles precede the messages, and later titles follow them.
//!
//! Logs are read room by room and sorted on output ([`sort`]), so memory use does not depend on the community's
//! size or on how its rooms were imported.
//!
//! # Invariants
//!
//! * An unchanged imported message is written as its original line, byte for byte.
//! * A changed message is written in its current state: text, `edited`, `deleted`, `pinned`.
//! * Private rooms are omitted unless requested; conversations are always omitted.
//! * Each room has a unique name in the archive, even if two rooms share a name here.

mod exporter;
mod files;
pub mod reactions;
mod rooms;
pub mod sort;
mod titles;

use std::{
    collections::{HashMap, HashSet},
    path::PathBuf,
    sync::Arc,
};

use bytes::Bytes;
use futures_util::future::BoxFuture;
use hubbub_actors::rights::is_open;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::{Event, EventBody},
    ids::{CommunityId, RoomId, Seq, UserId},
    message::MessageState,
    permissions::Permissions,
    room::RoomKind,
};
use hubbub_storage::{Store, effect::ImportKind, facts::Room, log::Window};
use tokio::sync::mpsc;

use self::{
    exporter::or_unavailable,
    reactions::{ImportedReaction, ReactionBy},
    sort::{RUN_BYTES_MAX, Sorter},
    titles::Titles,
};
use super::{
    export_names,
    line::{Entry, Line, REACTIONS_MAX, Reaction, RoomLine},
};

pub use self::exporter::Exporter;

/// Messages read at once.
const PAGE: usize = 500;
/// Cached names of users, some 100 bytes each; the cache is cleared beyond that.
const REMEMBERED_MAX: usize = 100_000;
/// Size of a written chunk.
const CHUNK_BYTES: usize = 64 * 1024;
/// Chunks that may wait for a slow reader.
pub const CHUNKS_AHEAD: usize = 16;

fn disk_refusal(error: &std::io::Error) -> Refusal {
    Refusal::new(ErrorCode::Unavailable, format!("cannot sort the archive: {error}: make room on the disk"))
}

impl Exporter {
    /// Begins the export of a community; with `private`, of its private rooms too.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn begin(store: Arc<dyn Store>, community: CommunityId, private: bool) -> Result<Self, Refusal> {
        let mut listed = or_unavailable(store.rooms_of(community, true).await)?;
        // Archives have no roles, so a room that only some roles may read counts as private.
        if let Some(facts) = or_unavailable(store.community(community).await)? {
            let rooms = listed.iter_mut().filter(|room| room.parent.is_none());
            rooms.for_each(|room| room.private = !is_open(room, &facts, Permissions::HISTORY));
        }
        let hidden: HashSet<RoomId> =
            listed.iter().filter(|room| room.private && !private).map(|room| room.id).collect();
        let shown = |room: &Room| {
            let above = room.parent.map_or(room.id, |parent| parent.room);
            room.kind != RoomKind::Community && !hidden.contains(&above)
        };
        let rooms: HashMap<RoomId, Room> = listed.into_iter().filter(shown).map(|room| (room.id, room)).collect();
        let raw: Vec<u64> = rooms.values().filter(|room| room.parent.is_some()).map(|room| room.id.raw()).collect();
        let mut threads = HashMap::new();
        for kind in [ImportKind::Title, ImportKind::Thread] {
            for (id, ext) in or_unavailable(store.imported_names(community, kind, &raw).await)? {
                let thread = ext.split_once('\n').map_or("", |(_, thread)| thread);
                threads.insert(RoomId::from_raw(id), thread.to_owned());
            }
        }
        let (labels, users, rooms_with_messages) = (rooms::labels(&rooms), HashMap::new(), HashSet::new());
        Ok(Self {
            store,
            community,
            rooms,
            labels,
            threads,
            users,
            rooms_with_messages,
            files: None,
            written_content: HashSet::new(),
        })
    }

    /// Writes the archive to `out`, stopping early if the reader is gone.
    ///
    /// # Errors
    /// `unavailable`: the store cannot be read, or `folder` cannot be written.
    pub fn run(mut self, folder: PathBuf, out: mpsc::Sender<Bytes>) -> BoxFuture<'static, Result<(), Refusal>> {
        // Boxed so that it is compiled, and optimised, in this crate.
        Box::pin(async move {
            let mut sorter = Sorter::new(folder, RUN_BYTES_MAX);
            let mut ids: Vec<RoomId> = self.rooms.keys().copied().collect();
            ids.sort_unstable();
            for room in ids {
                self.read_room(room, &mut sorter, &out).await?;
                if out.is_closed() {
                    return Ok(());
                }
            }
            let (rooms, titles) = (self.room_lines().await?, self.titles().await?);
            tokio::task::spawn_blocking(move || write(sorter, rooms, &titles, &out))
                .await
                .map_err(|_| Refusal::new(ErrorCode::Internal, "something broke here"))?
                .map_err(|error| disk_refusal(&error))
        })
    }

    async fn read_room(
        &mut self,
        room: RoomId,
        sorter: &mut Sorter,
        out: &mpsc::Sender<Bytes>,
    ) -> Result<(), Refusal> {
        let mut after = Seq(0);
        loop {
            let page = or_unavailable(self.store.messages(room, Window::After(after), PAGE).await)?;
            self.load_names(&page.messages).await?;
            if !page.messages.is_empty() {
                self.rooms_with_messages.insert(self.parent_room(room));
            }
            for message in &page.messages {
                let line = Line { files: self.write_files(message, out).await?, ..self.line(message).await? };
                let key = [line.ts.as_bytes(), b"\0", line.id.as_bytes()].concat();
                let mut text = Vec::with_capacity(line.text.len() + 128);
                Entry::Message(Box::new(line)).write(&mut text);
                // This only buffers the line until a run is full; writing the occasional full run takes a tenth of
                // a second.
                sorter.put(key, text).map_err(|error| disk_refusal(&error))?;
            }
            match page.messages.last() {
                Some(last) if page.more_after => after = last.seq,
                _ => return Ok(()),
            }
        }
    }

    /// Loads the names of authors and of those who reacted.
    async fn load_names(&mut self, messages: &[MessageState]) -> Result<(), Refusal> {
        let reacted = messages.iter().flat_map(|message| &message.reactions).flat_map(|reacted| &reacted.users);
        self.load_user_names(messages.iter().map(|message| &message.by).chain(reacted).copied()).await
    }

    async fn load_user_names(&mut self, people: impl Iterator<Item = UserId>) -> Result<(), Refusal> {
        if self.users.len() > REMEMBERED_MAX {
            self.users.clear();
        }
        let unmet: HashSet<UserId> = people.filter(|user| !self.users.contains_key(user)).collect();
        if unmet.is_empty() {
            return Ok(());
        }
        let raw: Vec<u64> = unmet.iter().map(|user| user.raw()).collect();
        let imported = or_unavailable(self.store.imported_names(self.community, ImportKind::User, &raw).await)?;
        let of_here: Vec<UserId> =
            unmet.iter().filter(|user| !imported.contains_key(&user.raw())).copied().collect();
        self.users.extend(imported.into_iter().map(|(id, name)| (UserId::from_raw(id), name)));
        let users = or_unavailable(self.store.users(&of_here).await)?;
        self.users.extend(users.into_iter().map(|user| (user.id, user.name)));
        Ok(())
    }

    fn user(&self, id: UserId) -> String {
        // A deleted account's id is used as its name, so that its messages keep a common author.
        self.users.get(&id).cloned().unwrap_or_else(|| id.to_string())
    }

    /// The parent room of a thread, or the room itself if it is not a thread.
    fn parent_room(&self, room: RoomId) -> RoomId {
        self.rooms.get(&room).and_then(|facts| facts.parent).map_or(room, |parent| parent.room)
    }

    fn label(&self, room: RoomId) -> String {
        self.labels.get(&room).cloned().unwrap_or_default()
    }

    fn thread(&self, room: RoomId) -> String {
        self.threads.get(&room).cloned().unwrap_or_else(|| export_names::thread(room))
    }

    async fn line(&self, message: &MessageState) -> Result<Line, Refusal> {
        let imported = message.imported.clone().unwrap_or_default();
        let home = self.parent_room(message.room);
        let here = message.imported.is_none();
        let thread = imported.thread.or_else(|| match &message.thread {
            _ if home != message.room => Some(self.thread(message.room)),
            Some((thread, _)) => Some(self.thread(*thread)),
            None => None,
        });
        let reply_to = match (imported.reply_to, message.reply_to) {
            (None, Some(target)) => Some(self.id_of(message.room, target).await?),
            (known, _) => known,
        };
        Ok(Line {
            id: if here { export_names::message(message.room, message.seq) } else { imported.id },
            room: self.label(home),
            user: imported.user.unwrap_or_else(|| self.user(message.by)),
            ts: if here { message.ts.to_string() } else { imported.ts },
            text: message.text.clone(),
            reply_to,
            thread,
            reactions: self.reactions(message).await?,
            kind: if message.deleted { Some("deleted".to_owned()) } else { imported.kind },
            bot: imported.bot,
            edited: imported.edited || message.edited_at.is_some(),
            pinned: message.pinned,
            files: Vec::new(),
        })
    }

    async fn id_of(&self, room: RoomId, seq: Seq) -> Result<String, Refusal> {
        let target = or_unavailable(self.store.message(room, seq).await)?;
        let imported = target.and_then(|target| target.imported);
        Ok(imported.map_or_else(|| export_names::message(room, seq), |imported| imported.id))
    }

    async fn reactions(&self, message: &MessageState) -> Result<Vec<Reaction>, Refusal> {
        if message.reactions.is_empty() {
            return Ok(Vec::new());
        }
        let first = if message.imported.is_some() { self.first_reactions(message).await? } else { Vec::new() };
        let reaction = |came: ImportedReaction| {
            let (user, count) = match came.by {
                ReactionBy::User(user) => (Some(self.user(user)), None),
                ReactionBy::Unnamed(count) => (None, Some(count)),
            };
            Reaction { emoji: came.name, user, count }
        };
        Ok(reactions::order_reactions(first, &message.reactions).into_iter().map(reaction).collect())
    }

    /// The reactions that came with an imported message: the events right after it.
    async fn first_reactions(&self, message: &MessageState) -> Result<Vec<ImportedReaction>, Refusal> {
        let known: usize = message.reactions.iter().map(|reacted| reacted.users.len() + 1).sum();
        // Reading twice the current count allows for reactions that have since been removed; any beyond that are
        // written with the later reactions.
        let limit = (2 * known).min(REACTIONS_MAX);
        let events = or_unavailable(self.store.events(message.room, message.seq, limit).await)?;
        let names = message.imported.as_ref().map_or(&[][..], |from| &from.emoji);
        let mut first = Vec::new();
        for stored in events {
            let event = Event::decode(&stored.push)
                .map_err(|_| Refusal::new(ErrorCode::Internal, "stored data cannot be read"))?;
            match event.body {
                EventBody::ReactionAdded { target, emoji, count } if target == message.seq => {
                    let name = names.get(first.len()).map_or_else(|| emoji.to_archive(), String::as_str).to_owned();
                    first.push(ImportedReaction {
                        emoji,
                        name,
                        by: count.map_or(ReactionBy::User(event.by), ReactionBy::Unnamed),
                    });
                }
                EventBody::MessageDeleted { target, .. } if target == message.seq && first.is_empty() => {}
                _ => break,
            }
        }
        Ok(first)
    }
}

/// Writes settings of rooms, titles and all lines in order; ends early when the reader is gone.
fn write(sorter: Sorter, rooms: Vec<RoomLine>, titles: &Titles, out: &mpsc::Sender<Bytes>) -> std::io::Result<()> {
    let mut chunk = Vec::with_capacity(CHUNK_BYTES);
    for room in rooms {
        Entry::Room(Box::new(room)).write(&mut chunk);
    }
    for title in &titles.before {
        Entry::Title(title.clone()).write(&mut chunk);
    }
    for line in sorter.sorted()? {
        chunk.extend_from_slice(&line?);
        if chunk.len() >= CHUNK_BYTES && out.blocking_send(std::mem::take(&mut chunk).into()).is_err() {
            return Ok(());
        }
    }
    for title in &titles.after {
        Entry::Title(title.clone()).write(&mut chunk);
    }
    if !chunk.is_empty() {
        // The reader is gone.
        let _ = out.blocking_send(chunk.into());
    }
    Ok(())
}
