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
//! * A moved message is written once, in its new room, with its original time.
//! * Private rooms and imported conversations are omitted unless requested; other conversations always are.
//! * Each room has a unique name in the archive, even if two rooms share a name here.

mod exporter;
mod files;
mod identity;
mod people;
mod policy;
pub mod reactions;
mod rooms;
pub mod sort;
mod titles;

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    path::PathBuf,
    sync::Arc,
};

use bytes::Bytes;
use hubbub_actors::permissions::is_open;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::{Event, EventBody},
    ids::{CommunityId, RoomId, Seq},
    message::MessageState,
    permissions::Permissions,
    poll::{Poll, PollState},
    room::RoomKind,
};
use hubbub_storage::{Store, effect::ImportKind, log::Window, metadata::Room};
use tokio::sync::mpsc;

pub use self::exporter::Exporter;
use self::{
    reactions::{ImportedReaction, ReactionBy},
    sort::{RUN_BYTES_MAX, Sorter},
    titles::Titles,
};
use super::{
    export_names,
    line::{Entry, Line, LineForward, LinePoll, LineVote, REACTIONS_MAX, Reaction},
};
use crate::{
    bundle::Bundle,
    convert::{emoji, own::ARCHIVE},
    files::ArchiveFiles,
    refusals::or_unavailable,
};

/// Messages read at once.
const PAGE: usize = 500;
/// Size of a written chunk.
const CHUNK_BYTES: usize = 64 * 1024;
/// Chunks that may wait for a slow reader.
pub const CHUNKS_AHEAD: usize = 16;

fn disk_refusal(error: &std::io::Error) -> Refusal {
    Refusal::new(ErrorCode::Unavailable, format!("cannot sort the archive: {error}: free up disk space"))
}

impl Exporter {
    /// Begins the export of a community; with `private`, of its private rooms too.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn begin(store: Arc<dyn Store>, community: CommunityId, private: bool) -> Result<Self, Refusal> {
        let mut listed = or_unavailable(store.rooms_of(community, true).await)?;
        // An import may not take the roles, so a room that only some roles may read counts as private.
        if let Some(metadata) = or_unavailable(store.community(community).await)? {
            let rooms = listed.iter_mut().filter(|room| room.parent.is_none());
            rooms.for_each(|room| room.private = !is_open(room, &metadata, Permissions::HISTORY));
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
            written_content: BTreeMap::new(),
            private,
            is_whole: false,
            people: BTreeSet::new(),
        })
    }

    /// Adds the conversations that were imported with the community, including what was written in them since.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn with_conversations(mut self) -> Result<Self, Refusal> {
        for (name, room) in or_unavailable(self.store.all_imported(self.community, ImportKind::Conversation).await)?
        {
            let Some(room) = or_unavailable(self.store.room(RoomId::from_raw(room)).await)? else { continue };
            self.labels.insert(room.id, name);
            self.rooms.insert(room.id, room);
        }
        Ok(self)
    }

    /// The rooms and threads that are exported.
    pub fn rooms(&self) -> impl Iterator<Item = &Room> {
        self.rooms.values()
    }

    /// Writes the archive to `out`, stopping early if the reader is gone.
    ///
    /// # Errors
    /// `unavailable`: the store cannot be read, or `folder` cannot be written.
    pub async fn run(mut self, folder: PathBuf, out: mpsc::Sender<Bytes>) -> Result<(), Refusal> {
        self.write_all(folder, out).await
    }

    /// Writes the archive and the files into a whole export: with every person, the emoji, and mentions by name.
    ///
    /// # Errors
    /// As [`Exporter::run`].
    pub async fn run_into(
        mut self,
        bundle: &Bundle,
        files: &dyn ArchiveFiles,
        folder: PathBuf,
    ) -> Result<(), Refusal> {
        (self.is_whole, self.files) = (true, None);
        bundle.file(ARCHIVE, Vec::new()).await?;
        let (lines, mut written) = mpsc::channel(CHUNKS_AHEAD);
        let pass_on = async move {
            while let Some(chunk) = written.recv().await {
                bundle.write(chunk).await?;
            }
            Ok(())
        };
        tokio::try_join!(self.write_all(folder, lines), pass_on)?;
        bundle.add_content(files, &self.written_content).await
    }

    async fn write_all(&mut self, folder: PathBuf, out: mpsc::Sender<Bytes>) -> Result<(), Refusal> {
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
        let policy = if self.is_whole && self.private { self.policy_lines().await? } else { Vec::new() };
        let tail: Vec<Entry> = policy.into_iter().map(|line| Entry::Policy(Box::new(line))).collect();
        let mut head = self.head_lines(&out).await?;
        head.extend(rooms.into_iter().map(|room| Entry::Room(Box::new(room))));
        tokio::task::spawn_blocking(move || write(sorter, &head, &titles, &tail, &out))
            .await
            .map_err(|_| Refusal::new(ErrorCode::Internal, "something broke here"))?
            .map_err(|error| disk_refusal(&error))
    }

    async fn read_room(
        &mut self,
        room: RoomId,
        sorter: &mut Sorter,
        out: &mpsc::Sender<Bytes>,
    ) -> Result<(), Refusal> {
        let mut first_key = Vec::new();
        if let Some(parent) = self.rooms.get(&room).and_then(|room| room.parent)
            && let Some(first) = or_unavailable(self.store.message(parent.room, parent.seq).await)?
        {
            first_key = self.sort_key(&first, &self.line(&first).await?, &[]);
        }
        let mut after = Seq(0);
        loop {
            let page = or_unavailable(self.store.messages(room, Window::After(after), PAGE).await)?;
            self.load_names(&page.messages).await?;
            if page.messages.iter().any(|message| message.moved_to.is_none()) {
                self.rooms_with_messages.insert(self.parent_room(room));
            }
            for message in &page.messages {
                if message.moved_to.is_some() {
                    continue;
                }
                let mut line = Line { files: self.write_files(message, out).await?, ..self.line(message).await? };
                self.name_mentions(message, &mut line);
                let key = self.sort_key(message, &line, &first_key);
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

    /// The parent room of a thread, or the room itself if it is not a thread.
    fn parent_room(&self, room: RoomId) -> RoomId {
        self.rooms.get(&room).and_then(|metadata| metadata.parent).map_or(room, |parent| parent.room)
    }

    fn label(&self, room: RoomId) -> String {
        self.labels.get(&room).cloned().unwrap_or_default()
    }

    fn thread(&self, room: RoomId) -> String {
        self.threads.get(&room).cloned().unwrap_or_else(|| export_names::thread(room))
    }

    async fn line(&self, message: &MessageState) -> Result<Line, Refusal> {
        let mut imported = message.imported.clone().unwrap_or_default();
        if message.moved.is_some() {
            // These describe its old place.
            (imported.thread, imported.reply_to) = (None, None);
        }
        let home = self.parent_room(message.room);
        let here = message.imported.is_none();
        let thread = imported.thread.or_else(|| match &message.thread {
            _ if home != message.room => Some(self.thread(message.room)),
            Some((thread, _)) => Some(self.thread(*thread)),
            None => None,
        });
        let reply_to = match (imported.reply_to, message.reply_to) {
            (None, Some(target)) => Some(self.id_at(message.room, target).await?),
            (known, _) => known,
        };
        let forwarded = message.forwarded.filter(|from| !from.from_thread);
        Ok(Line {
            id: self.id_of(message).await?,
            room: self.label(home),
            user: imported.user.unwrap_or_else(|| self.user(message.by)),
            ts: if here { message.written_at().to_string() } else { imported.ts },
            text: message.text.clone(),
            reply_to,
            thread,
            reactions: self.reactions(message).await?,
            kind: if message.deleted { Some("deleted".to_owned()) } else { imported.kind },
            bot: imported.bot,
            edited: imported.edited || message.edited_at.is_some(),
            pinned: message.pinned,
            files: Vec::new(),
            mentions: Vec::new(),
            poll: message.poll.as_deref().map(|state| Box::new(self.poll(state))),
            forwarded: forwarded
                .map(|from| Box::new(LineForward { user: self.user(from.by), ts: from.ts.to_string() })),
        })
    }

    fn poll(&self, state: &PollState) -> LinePoll {
        let vote = |(user, answers): (_, &[u32])| LineVote { user: self.user(user), answers: answers.to_vec() };
        let mut votes: Vec<LineVote> = state.votes().take(REACTIONS_MAX).map(vote).collect();
        votes.sort();
        let Poll { answers, multiple, closes_at } = state.poll.clone();
        LinePoll { answers, multiple, closes_at, votes }
    }

    async fn reactions(&self, message: &MessageState) -> Result<Vec<Reaction>, Refusal> {
        if message.reactions.is_empty() {
            return Ok(Vec::new());
        }
        // A move stores reactions in another order than the archive had.
        let is_as_imported = message.imported.is_some() && message.moved.is_none();
        let first = if is_as_imported { self.first_reactions(message).await? } else { Vec::new() };
        let reaction = |came: ImportedReaction| {
            let (user, count) = match came.by {
                ReactionBy::User(user) => (Some(self.user(user)), None),
                ReactionBy::Unnamed(count) => (None, Some(count)),
            };
            Reaction { emoji: came.name, user, count }
        };
        let mut all: Vec<Reaction> =
            reactions::order_reactions(first, &message.reactions).into_iter().map(reaction).collect();
        // A claimant and the claimed person may have added the same reaction.
        let mut seen = HashSet::new();
        all.retain(|one| {
            !self.is_whole || one.user.is_none() || seen.insert((emoji::resolve(&one.emoji), one.user.clone()))
        });
        Ok(all)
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

/// Writes the details of people and rooms, titles, all messages in order, and the settings; ends early when the reader is gone.
fn write(
    sorter: Sorter,
    head: &[Entry],
    titles: &Titles,
    tail: &[Entry],
    out: &mpsc::Sender<Bytes>,
) -> std::io::Result<()> {
    let mut chunk = Vec::with_capacity(CHUNK_BYTES);
    head.iter().for_each(|entry| entry.write(&mut chunk));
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
    tail.iter().for_each(|entry| entry.write(&mut chunk));
    if !chunk.is_empty() {
        // The reader is gone.
        let _ = out.blocking_send(chunk.into());
    }
    Ok(())
}
