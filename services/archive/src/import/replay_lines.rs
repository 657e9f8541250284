//! Handles a replay's requests: which lines are new, and where sent lines are stored.
//!
//! Changes to stored messages are applied as in any import, because no client has permission to change them all.

use std::collections::HashSet;

use hubbub_actors::peers::MetadataChange;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, Seq, UserId},
};
use hubbub_storage::{Effect, effect::ImportKind, refusal::store_refusal};
use serde::{Deserialize, Serialize};

use super::{
    import_notes,
    importer::Importer,
    matching::{self, Incoming},
    message_state::ArchivedState,
    records::import_record,
};
use crate::{
    left_out::LeftOut,
    line::{Line, RoomLine, Title},
    names::thread_name,
    seen_ids::SeenBefore,
};

/// A line that a replay asks about.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReplayLine {
    Message {
        /// Its number in the archive.
        number: u64,
        /// Where its id appeared earlier.
        id_seen: SeenBefore,
        line: Box<Line>,
    },
    /// A title for an existing thread.
    Title(Title),
    /// A room's settings; the room keeps accepting messages during the replay.
    Room(u64, Box<RoomLine>),
    /// A room's final settings, applied after the replay.
    RoomAtTheEnd(u64, Box<RoomLine>),
}

/// A line to send, with its names resolved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = New))]
pub struct NewLine {
    /// Its number.
    pub number: u64,
    /// The name that its keys are derived from.
    pub name: String,
    /// Its room.
    pub room: RoomId,
    /// Its thread, if that has begun.
    pub thread: Option<RoomId>,
    /// Its author.
    pub by: UserId,
    /// The message it replies to, if that is stored here.
    pub answers: Option<(RoomId, Seq)>,
    /// The user for each of its reactions; none for an anonymous reaction.
    pub reacted: Vec<Option<UserId>>,
}

/// The result of checking a batch of lines.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = Answered))]
pub struct ReplayAnswer {
    /// The community.
    pub community: CommunityId,
    /// The lines to send, in order.
    pub new: Vec<NewLine>,
    /// Numbers of lines that are later states of the new lines; check them again once those are sent.
    pub later: Vec<u64>,
    /// How many lines are already stored.
    pub skipped: u64,
    /// How many messages and rooms were updated to match the archive.
    pub changed: u64,
    /// What was left out.
    pub left_out: Vec<LeftOut>,
}

/// A line that was sent.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SentLine {
    pub line: Line,
    /// The name that its key was derived from.
    pub name: String,
    /// The line's room; for a message in a thread, the thread's parent room.
    pub home: RoomId,
    /// Where its message is.
    pub place: (RoomId, Seq),
    /// The thread that contains it or starts from it.
    pub thread: Option<RoomId>,
}

impl Importer {
    /// Applies changes to stored messages, and returns the lines that are new.
    ///
    /// # Errors
    /// `busy`, `unavailable`.
    pub async fn check_lines(mut self, requests: Vec<ReplayLine>) -> Result<ReplayAnswer, Refusal> {
        let (mut lines, mut titles, mut rooms, mut final_settings) =
            (Vec::new(), Vec::new(), Vec::new(), Vec::new());
        for request in requests {
            match request {
                ReplayLine::Message { number, id_seen, line } => {
                    lines.push(Incoming { number, id_seen, line: *line })
                }
                ReplayLine::Title(title) => titles.push(title),
                ReplayLine::Room(number, room) => rooms.push((number, RoomLine { archived: false, ..*room })),
                ReplayLine::RoomAtTheEnd(number, room) => final_settings.push((number, *room)),
            }
        }
        self.describe_rooms(rooms).await?;
        let sorted = self.classify(lines).await?;
        let later = sorted.updates.iter().map(|incoming| incoming.number).collect();
        let new_lines = || sorted.new.iter().map(|(incoming, _)| &incoming.line);
        self.make_names(new_lines(), &[]).await?;
        let store = self.hub.store().clone();
        let places = self.known.add_reply_targets(&*store, new_lines(), sorted.positions).await?;
        self.known.look_up_threads(&*store, new_lines()).await?;
        self.add_authors_to_private_rooms(new_lines()).await?;
        self.set_titles_of_threads(titles).await?;
        let new = sorted.new.iter().filter_map(|(incoming, is_apart)| {
            let line = &incoming.line;
            let (room, by) = (self.known.room(&line.room)?, self.known.user(&line.user)?);
            let thread = self.known.thread(line);
            let answers = line.reply_to.as_ref().and_then(|target| {
                let at = |name: &str| places.get(name).filter(|(at, _)| *at == thread.unwrap_or(room)).copied();
                at(target).or_else(|| at(&matching::in_room(target, room)))
            });
            let who = line.reactions.iter().map(|reaction| self.known.user(reaction.user.as_deref()?));
            let (number, name) = (incoming.number, matching::name(line, *is_apart));
            Some(NewLine { number, name, room, thread, by, answers, reacted: who.collect() })
        });
        let new = new.collect();
        for (number, line) in final_settings {
            self.finish_room(number, line).await?;
        }
        self.change_rooms().await?;
        Ok(ReplayAnswer {
            community: self.community.id,
            new,
            later,
            skipped: self.progress.skipped,
            changed: self.progress.changed,
            left_out: self.left_out.all(),
        })
    }

    /// Lets authors post in the private rooms that they wrote in. The replay removes non-members when it ends.
    async fn add_authors_to_private_rooms(&self, lines: impl Iterator<Item = &Line>) -> Result<(), Refusal> {
        let rooms = self.hub.metadata_cache().rooms_of(self.community.id).await?;
        let private: HashSet<RoomId> = rooms.iter().filter(|room| room.private).map(|room| room.id).collect();
        let mut members = HashSet::new();
        for line in lines {
            let Some(room) = self.known.room(&line.room).filter(|room| private.contains(room)) else { continue };
            members.extend(line.people().filter_map(|name| self.known.user(name)).map(|user| (room, user)));
        }
        if members.is_empty() {
            return Ok(());
        }
        let put = members.iter().map(|(room, user)| Effect::PutRoomMember { room: *room, user: *user });
        let effects: Vec<Effect> = put.collect();
        self.hub.store().apply(&effects).await.map_err(|error| store_refusal(&error))?;
        let facts = members.into_iter().map(|(room, user)| MetadataChange::RoomMember { room, user });
        self.communities.changed(facts.collect()).await;
        Ok(())
    }

    /// Sets the titles of threads that have started.
    async fn set_titles_of_threads(&mut self, titles: Vec<Title>) -> Result<(), Refusal> {
        let store = self.hub.store().clone();
        self.known.look_up_rooms(&*store, titles.iter().map(|title| title.room.as_str())).await?;
        let named = titles.iter().map(|title| (title.room.as_str(), title.thread.as_str()));
        let begun = self.known.find_threads(&*store, ImportKind::Thread, named).await?;
        let has_begun = |title: &Title| {
            let home = self.known.room(&title.room);
            home.is_some_and(|home| begun.contains_key(&thread_name(home, &title.thread)))
        };
        let titles: Vec<Title> = titles.into_iter().filter(has_begun).collect();
        if titles.is_empty() { Ok(()) } else { self.set_titles(titles).await }
    }

    /// Records where lines are stored, so that they are recognised.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn record_sent(&self, sent: Vec<SentLine>) -> Result<(), Refusal> {
        let (store, community) = (self.hub.store(), &self.community);
        let apart = |sent: &SentLine| matching::distinct_names(&sent.line, Some(sent.home));
        let all: Vec<String> = sent.iter().filter(|sent| sent.name != sent.line.id).flat_map(apart).collect();
        let mut had: HashSet<String> = HashSet::new();
        if !all.is_empty() {
            let found = store.imported(community.id, ImportKind::Message, &all).await;
            had.extend(found.map_err(|error| store_refusal(&error))?.into_keys());
        }
        let mut effects = Vec::new();
        for sent in sent {
            let (room, seq) = sent.place;
            let names = if sent.name == sent.line.id { vec![sent.name.clone()] } else { apart(&sent) };
            // An id belongs to the first message that has it.
            for ext in names.into_iter().filter(|name| had.insert(name.clone())) {
                let kind = ImportKind::Message;
                effects.push(Effect::PutImported { community: community.id, kind, ext, id: room.raw(), seq });
            }
            // Record this state, so that importing the archive again does not apply what a client could not send.
            let archived = ArchivedState::from_line(&sent.line).record_name(room, seq);
            effects.push(import_notes::state(community.id, archived, room));
            if let (Some(name), Some(thread)) = (&sent.line.thread, sent.thread) {
                effects.push(import_record(
                    community,
                    ImportKind::Thread,
                    thread_name(sent.home, name),
                    thread.raw(),
                ));
            }
        }
        store.apply(&effects).await.map_err(|error| store_refusal(&error))
    }
}
