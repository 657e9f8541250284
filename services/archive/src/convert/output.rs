//! Collects what a converter finds, and turns it into the lines of an archive.
//!
//! People, rooms and emoji are kept in memory. Messages go to a [`Spool`] with a key by which they sort, so that a
//! converter may find them in any order.

mod authors;
mod messages;

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    io::{self},
};

use hubbub_protocol::{
    limits::{NAME_CHARS_MAX, TOPIC_CHARS_MAX},
    names::{beginning_of, folded},
    room::RoomKind,
};

use self::authors::Authors;
use super::{
    input::{ConvertError, ExportFiles},
    preview::{Counter, Preview},
    values::digest,
};
use crate::line::{Entry, PersonLine, RoomLine, Title};

/// The reason for an element that is not valid, or lacks its time or its room.
pub(super) const UNREADABLE: &str = "messages that cannot be read, or lack their time or room";

/// Accepts the parts of an archive in any order, and sorts them by key.
pub trait Spool {
    /// Adds a line.
    ///
    /// # Errors
    /// The line cannot be stored.
    fn line(&mut self, key: Vec<u8>, line: Vec<u8>) -> io::Result<()>;

    /// Adds the content of a file of the export.
    ///
    /// # Errors
    /// The content cannot be stored.
    fn content(&mut self, key: Vec<u8>, sha256: &str, file: &str) -> io::Result<()>;
}

/// Options with which the operator supplies information that an export lacks.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Options {
    /// Rooms and categories to make private, with their authors as members; `*` means all.
    pub private: Vec<String>,
    /// The day on which an IRC log without dates begins, as `2024-03-30`.
    pub date: Option<String>,
}

/// A conversion in progress.
pub(super) struct Output<'a> {
    pub(super) files: &'a dyn ExportFiles,
    pub(super) options: &'a Options,
    pub(super) preview: Preview,
    pub(super) spool: &'a mut dyn Spool,
    counter: Counter,
    /// By id. A platform without ids uses names.
    people: BTreeMap<String, PersonLine>,
    displays: HashMap<String, String>,
    rooms: BTreeMap<String, RoomLine>,
    room_names: HashMap<String, String>,
    /// For the rooms whose authors count as members.
    authors: HashMap<String, Authors>,
    conversations: HashSet<String>,
    /// Open rooms for which the export has no access information.
    unstated: BTreeSet<String>,
    /// The entries of [`Options::private`] that have matched a room.
    matched: HashSet<&'a String>,
    /// Why there is nothing to import, should no message be found.
    pub(super) refusal_if_empty: Option<ConvertError>,
    /// Custom emoji by their names in the export, each with its name here. One that only a reaction names has none.
    emoji: HashMap<String, Option<String>>,
    /// The hash of each file that has been read, and where its content is spooled.
    hashes: HashMap<String, (String, Vec<u8>)>,
    count: u64,
    /// Whether the format has thread titles. Otherwise the start of the first message is used.
    pub(super) has_titles: bool,
}

/// `name` on one line, with a number if it is taken.
fn free_name(name: &str, otherwise: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let name = beginning_of(name, otherwise);
    let numbered = (2..).map(|number: u64| format!("{} ({number})", name.chars().take(90).collect::<String>()));
    std::iter::once(name.clone()).chain(numbered).find(|name| !is_taken(name)).unwrap_or_default()
}

impl<'a> Output<'a> {
    /// Begins the conversion of `files`.
    pub(super) fn new(files: &'a dyn ExportFiles, options: &'a Options, spool: &'a mut dyn Spool) -> Self {
        Self {
            files,
            options,
            spool,
            preview: Preview::default(),
            counter: Counter::default(),
            people: BTreeMap::new(),
            displays: HashMap::new(),
            rooms: BTreeMap::new(),
            room_names: HashMap::new(),
            authors: HashMap::new(),
            conversations: HashSet::new(),
            unstated: BTreeSet::new(),
            matched: HashSet::new(),
            refusal_if_empty: None,
            emoji: HashMap::new(),
            hashes: HashMap::new(),
            count: 0,
            has_titles: false,
        }
    }

    /// Keeps the rooms of the next format apart from earlier ones that are known only by their names.
    pub(super) fn begin_format(&mut self) {
        self.room_names.retain(|id, _| id.contains(':'));
        self.has_titles = false;
    }

    /// Whether the operator wants the room or category of this name private.
    pub(super) fn is_named_private(&mut self, name: &str) -> bool {
        let (name, options) = (folded(name), self.options);
        let names_it = |pattern: &&String| {
            *pattern == "*"
                || folded(pattern) == name
                || pattern.strip_prefix('#').is_some_and(|bare| folded(bare) == name)
        };
        let matching: Vec<&String> = options.private.iter().filter(names_it).collect();
        self.matched.extend(matching.iter().copied());
        !matching.is_empty()
    }

    /// Adds a person unless `id` is known, and returns their name in the archive. An id with a `:` is kept.
    pub(super) fn person(&mut self, id: &str, details: impl FnOnce(&mut Self) -> PersonLine) -> String {
        if let Some(known) = self.people.get(id) {
            return known.person.clone();
        }
        let mut line = details(self);
        line.nickname.take_if(|nickname| *nickname == line.person);
        for field in [&mut line.nickname, &mut line.bio, &mut line.pronouns, &mut line.time_zone] {
            field.take_if(|text| text.trim().is_empty());
        }
        line.person = free_name(&line.person, "unknown", |name| self.displays.contains_key(name));
        line.display = line
            .display
            .map(|display| beginning_of(&display, &line.person))
            .filter(|display| *display != line.person);
        line.email.take_if(|email| !email.contains('@') || email.contains(char::is_control));
        line.source_id = Some(id.replace('\0', "")).filter(|id| id.contains(':'));
        self.displays.insert(line.person.clone(), line.display.clone().unwrap_or_else(|| line.person.clone()));
        self.people.entry(id.to_owned()).or_insert(line).person.clone()
    }

    /// Adds a person who is known only by name.
    pub(super) fn named_person(&mut self, id: &str, name: &str) -> String {
        self.person(id, |_| PersonLine { person: name.to_owned(), ..PersonLine::default() })
    }

    /// Adds a bot for the name under which a webhook has written.
    pub(super) fn webhook(&mut self, platform: &str, name: &str) -> String {
        let id = format!("{platform}:webhook/{}", digest(name));
        self.person(&id, |_| PersonLine { person: name.to_owned(), bot: true, ..PersonLine::default() })
    }

    pub(super) fn person_name(&self, id: &str) -> Option<&str> {
        self.people.get(id).map(|line| line.person.as_str())
    }

    /// Adds a room unless `id` is known, and returns its name in the archive. The authors in a private room without
    /// members become its members, unless they have left it.
    pub(super) fn room(&mut self, id: &str, mut line: RoomLine) -> String {
        if let Some(known) = self.room_names.get(id) {
            return known.clone();
        }
        let name = free_name(&line.room, "room", |name| self.rooms.contains_key(name));
        // The operator may use the export's name or the preview's.
        for called in [&line.room, &name].into_iter().chain(&line.category) {
            line.private |= self.is_named_private(called);
        }
        if line.topic.chars().count() > TOPIC_CHARS_MAX
            || line.category.iter().chain([&line.room]).any(|name| name.chars().count() > NAME_CHARS_MAX)
        {
            self.preview.leave_out("the ends of names and topics that are longer than a room's may be", &name);
        }
        line.room = name;
        line.topic =
            line.topic.chars().filter(|char| !char.is_control() || *char == '\n').take(TOPIC_CHARS_MAX).collect();
        line.category = line.category.map(|name| beginning_of(&name, "")).filter(|name| !name.is_empty());
        line.source_id = Some(id.replace('\0', "")).filter(|id| id.contains(':'));
        if !line.private {
            line.members.clear();
        } else if line.members.is_empty() {
            self.authors.insert(line.room.clone(), Authors::default());
        }
        self.room_names.insert(id.to_owned(), line.room.clone());
        self.rooms.entry(line.room.clone()).or_insert(line).room.clone()
    }

    /// Adds a room for which the export has no access information. The preview warns if it stays open.
    pub(super) fn room_of_unknown_access(&mut self, id: &str, line: RoomLine) -> String {
        let name = self.room(id, line);
        if self.rooms.get(&name).is_some_and(|room| !room.private) && !self.unstated.contains(&name) {
            self.unstated.insert(name.clone());
        }
        name
    }

    /// Adds a direct or group conversation. Its name in the archive says nothing about its members.
    pub(super) fn conversation(&mut self, id: &str, members: Vec<String>) -> String {
        let room = format!("conversation {}", digest(id));
        let name = self.room(
            id,
            RoomLine { room, kind: Some(RoomKind::Group), private: true, members, ..RoomLine::default() },
        );
        self.conversations.insert(name.clone());
        name
    }

    pub(super) fn room_name(&self, id: &str) -> Option<&str> {
        self.room_names.get(id).map(String::as_str)
    }

    /// The room with exactly this name, unless it is a conversation.
    pub(super) fn room_called(&self, name: &str) -> Option<&str> {
        self.rooms.get(name).filter(|room| !room.is_conversation()).map(|room| room.room.as_str())
    }

    /// Names a thread.
    pub(super) fn title(&mut self, room: &str, thread: &str, title: &str) -> Result<(), ConvertError> {
        if self.conversations.contains(room) {
            return Ok(());
        }
        let title =
            Title { thread: thread.to_owned(), room: room.to_owned(), title: beginning_of(title, "thread") };
        self.put("3", &Entry::Title(title))
    }

    fn put(&mut self, place: &str, entry: &Entry) -> Result<(), ConvertError> {
        self.count += 1;
        let mut bytes = Vec::new();
        entry.write(&mut bytes);
        let key = [place.as_bytes(), b"\x01", &self.count.to_be_bytes()].concat();
        self.spool.line(key, bytes).map_err(|error| ConvertError::disk(&error))
    }

    /// Spools the people, the rooms and the content of files. Returns the preview, and why the export is to be refused.
    pub(super) fn finish(mut self) -> Result<(Preview, Option<ConvertError>), ConvertError> {
        let (people, mut rooms) = (std::mem::take(&mut self.people), std::mem::take(&mut self.rooms));
        self.preview.people = people.len() as u64;
        for person in people.into_values() {
            self.put("1", &Entry::Person(Box::new(person)))?;
        }
        for room in rooms.values_mut() {
            let (present, former) = self.authors.remove(&room.room).unwrap_or_default().finish();
            for person in &former {
                let why = "access to private rooms for those who had left or were removed";
                self.preview.leave_out(why, &format!("{person} in {}", room.room));
            }
            room.members.extend(present);
            room.members.sort();
            room.members.dedup();
            if room.is_conversation() && room.members.len() == 2 && former.is_empty() {
                room.kind = Some(RoomKind::Dm);
            }
            self.put("2", &Entry::Room(Box::new(room.clone())))?;
        }
        for (file, (sha256, place)) in self.hashes.into_iter().filter(|(_, (_, place))| place != b"9") {
            self.spool.content(place, &sha256, &file).map_err(|error| ConvertError::disk(&error))?;
        }
        let unknown =
            self.options.private.iter().find(|pattern| *pattern != "*" && !self.matched.contains(pattern));
        let unknown = unknown.map(|unknown| {
            ConvertError(format!(
                "the export has no room or category `{unknown}` to make private: the preview lists its rooms"
            ))
        });
        self.preview.warn_about(&self.unstated, |rooms| {
            format!("the export does not say which rooms were private: every member will see {rooms}, unless you name them as private")
        });
        self.counter.finish(rooms.values(), &mut self.preview);
        let refusal = self.refusal_if_empty.filter(|_| self.preview.messages == 0).or(unknown);
        Ok((self.preview, refusal))
    }
}
