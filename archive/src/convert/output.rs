//! Collects what a converter finds, and turns it into the lines of an archive.
//!
//! People, rooms and emoji are kept in memory. Messages go to a [`Spool`] with a key by which they sort, so that a
//! converter may find them in any order.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    fmt,
    io::{self, BufRead as _, BufReader},
};

use hubbub_protocol::{
    emoji::by_name,
    limits::{FILES_MAX, TOPIC_CHARS_MAX},
    names::{beginning_of, folded},
    room::RoomKind,
    time::Timestamp,
};
use sha2::{Digest as _, Sha256};

use super::{
    emoji::resolve,
    input::{ConvertError, ExportFiles, split_name},
    preview::{Counter, Preview},
    text::{link, outside_code, replace_after, stacked, until},
};
use crate::{
    line::{
        EmojiLine, Entry, LINE_BYTES_MAX, Line, LineFile, PersonLine, REACTIONS_MAX, Reaction, RoomLine, Title,
    },
    names::{hex, title_of},
};

/// The reason for an element that is not valid, or lacks its time or its room.
pub(super) const UNREADABLE: &str = "messages that cannot be read, or lack their time or room";
const NO_FILE: &str =
    "files that the export does not contain; their messages link to them where there is an address";
const NO_PICTURE: &str = "custom emoji whose pictures the export does not contain; add them under the same names";

/// Takes the parts of an archive in any order, each with a key. The archive has them in the order of their keys.
pub trait Spool {
    /// Adds a line.
    ///
    /// # Errors
    /// When it cannot be kept.
    fn line(&mut self, key: Vec<u8>, line: Vec<u8>) -> io::Result<()>;

    /// Adds the content of a file of the export.
    ///
    /// # Errors
    /// When it cannot be kept.
    fn content(&mut self, key: Vec<u8>, sha256: &str, file: &str) -> io::Result<()>;
}

/// What an export does not say, and the operator does.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Options {
    /// Rooms and categories to make private, for those who wrote there; `*` stands for all.
    pub private: Vec<String>,
    /// The day on which an IRC log without dates begins, as `2024-03-30`.
    pub date: Option<String>,
}

/// A conversion in progress.
pub struct Output<'a> {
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
    /// The members of the rooms whose authors count as members.
    authors: HashMap<String, BTreeSet<String>>,
    conversations: HashSet<String>,
    /// Custom emoji by their names in the export, each with its name here if it has a picture.
    emoji: HashMap<String, Option<String>>,
    /// The hash of each file that has been read, and where its content is spooled.
    hashes: HashMap<String, (String, Vec<u8>)>,
    count: u64,
}

impl fmt::Debug for Output<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Output").field("preview", &self.preview).finish_non_exhaustive()
    }
}

/// `name` on one line, with a number if it is taken.
fn free_name(name: &str, otherwise: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let name = beginning_of(name, otherwise);
    let numbered = (2..).map(|number: u64| format!("{} ({number})", name.chars().take(90).collect::<String>()));
    std::iter::once(name.clone()).chain(numbered).find(|name| !is_taken(name)).unwrap_or_default()
}

/// A short, stable id for something that has none.
pub(super) fn digest(text: &str) -> String {
    hex(&Sha256::digest(text)[..10])
}

/// The SHA-256 and the size of a file of the export.
pub(super) fn hash_of(files: &dyn ExportFiles, name: &str) -> Result<(String, u64), ConvertError> {
    let damaged = |error: io::Error| ConvertError::damaged(name, &error);
    let (mut from, mut hash, mut size) =
        (BufReader::with_capacity(1 << 16, files.open(name).map_err(damaged)?), Sha256::new(), 0);
    loop {
        let bytes = from.fill_buf().map_err(damaged)?;
        let length = bytes.len();
        if length == 0 {
            return Ok((hex(&hash.finalize()), size));
        }
        hash.update(bytes);
        from.consume(length);
        size += length as u64;
    }
}

impl<'a> Output<'a> {
    /// Begins the conversion of `files`.
    pub fn new(files: &'a dyn ExportFiles, options: &'a Options, spool: &'a mut dyn Spool) -> Self {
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
            emoji: HashMap::new(),
            hashes: HashMap::new(),
            count: 0,
        }
    }

    /// Adds a person unless `id` is known, and returns their name in the archive. An id with a `:` is kept.
    pub(super) fn person(&mut self, id: &str, details: impl FnOnce(&mut Self) -> PersonLine) -> String {
        if let Some(known) = self.people.get(id) {
            return known.person.clone();
        }
        let mut line = details(self);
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

    /// Adds a person of whom only a name is known.
    pub(super) fn named_person(&mut self, id: &str, name: &str) -> String {
        self.person(id, |_| PersonLine { person: name.to_owned(), ..PersonLine::default() })
    }

    pub(super) fn person_name(&self, id: &str) -> Option<&str> {
        self.people.get(id).map(|line| line.person.as_str())
    }

    /// Adds a room unless `id` is known, and returns its name in the archive. The authors in a private room without
    /// members become its members.
    pub(super) fn room(&mut self, id: &str, mut line: RoomLine) -> String {
        if let Some(known) = self.room_names.get(id) {
            return known.clone();
        }
        let is_named = |wanted: &String| {
            wanted == "*"
                || [Some(&line.room), line.category.as_ref()]
                    .into_iter()
                    .flatten()
                    .any(|name| folded(name) == folded(wanted))
        };
        line.private |= self.options.private.iter().any(is_named);
        line.room = free_name(&line.room, "room", |name| self.rooms.contains_key(name));
        line.topic =
            line.topic.chars().filter(|char| !char.is_control() || *char == '\n').take(TOPIC_CHARS_MAX).collect();
        line.category = line.category.map(|name| beginning_of(&name, "")).filter(|name| !name.is_empty());
        line.source_id = Some(id.replace('\0', "")).filter(|id| id.contains(':'));
        if !line.private {
            line.members.clear();
        } else if line.members.is_empty() {
            self.authors.insert(line.room.clone(), BTreeSet::new());
        }
        self.room_names.insert(id.to_owned(), line.room.clone());
        self.rooms.entry(line.room.clone()).or_insert(line).room.clone()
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

    /// The name of the room that is called exactly so, unless it is a conversation.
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

    /// Describes a file of the export, whose content is then put before `place`; `None` if it is missing or damaged.
    fn file(&mut self, file: &str, name: &str, place: &str) -> Option<LineFile> {
        let size = self.files.size(file).filter(|size| *size > 0)?;
        if !self.hashes.contains_key(file) {
            self.hashes.insert(file.to_owned(), (hash_of(self.files, file).ok()?.0, vec![u8::MAX]));
            self.preview.file_bytes += size;
        }
        let (sha256, first) = self.hashes.get_mut(file)?;
        if place.as_bytes() < first.as_slice() {
            *first = place.as_bytes().to_vec();
        }
        Some(LineFile {
            name: name.to_owned(),
            media_type: String::new(),
            size,
            sha256: sha256.clone(),
            description: None,
            stored: None,
        })
    }

    /// An avatar or the picture of an emoji.
    pub(super) fn picture(&mut self, file: &str) -> Option<LineFile> {
        self.file(file, split_name(file).1, "0")
    }

    /// Adds a custom emoji unless it is known, under the nearest name that Hubbub allows.
    pub(super) fn custom_emoji(&mut self, name: &str, file: &str) -> Result<(), ConvertError> {
        if self.emoji.contains_key(name) {
            return Ok(());
        }
        let Some(image) = self.picture(file) else {
            self.emoji.insert(name.to_owned(), None);
            self.preview.leave_out(NO_PICTURE, name);
            return Ok(());
        };
        let plain = |char: char| if char.is_ascii_alphanumeric() { char.to_ascii_lowercase() } else { '_' };
        let mut here: String = name.chars().map(plain).take(28).collect();
        while here.len() < 2
            || by_name(&here).is_some()
            || self.emoji.values().flatten().any(|other| *other == here)
        {
            here.push('2');
        }
        self.preview.emoji += 1;
        self.emoji.insert(name.to_owned(), Some(here.clone()));
        self.put("2", &Entry::Emoji(Box::new(EmojiLine { emoji: here, image: Some(image) })))
    }

    /// Adds a file to a message, or else a link to its `address`.
    pub(super) fn attach(&mut self, line: &mut Line, file: Option<&str>, name: &str, address: &str) {
        // The time is not validated yet, so `message` gives the content its place.
        let found = file
            .filter(|_| line.files.len() < FILES_MAX)
            .and_then(|file| Some((file, self.file(file, name, "9")?)));
        if let Some((file, found)) = found {
            // The name in the export travels in a field that an import determines again.
            return line.files.push(LineFile { media_type: file.to_owned(), ..found });
        }
        let why = if line.files.len() < FILES_MAX { NO_FILE } else { "files beyond the tenth of a message" };
        self.preview.leave_out(why, &format!("{name} in {}", line.room));
        let address = if address.starts_with("http") { address } else { "" };
        if address.is_empty() && line.text.is_empty() || !line.text.contains(address) {
            line.text = stacked([std::mem::take(&mut line.text), link(name, address)]);
        }
    }

    fn with_custom_emoji(&mut self, line: &mut Line) {
        for reaction in &mut line.reactions {
            match self.emoji.get(&reaction.emoji) {
                Some(Some(here)) => reaction.emoji.clone_from(here),
                None if resolve(&reaction.emoji).as_str().starts_with(':') => {
                    self.emoji.insert(reaction.emoji.clone(), None);
                    self.preview.leave_out(NO_PICTURE, &reaction.emoji);
                }
                _ => {}
            }
        }
        if self.preview.emoji > 0 && line.text.contains(':') {
            let mut rename = |after: &str| {
                let name = until(after, ":")?;
                Some((name.len() + 1, format!(":{}:", self.emoji.get(name)?.as_ref()?)))
            };
            line.text = outside_code(&line.text, &mut |part| replace_after(part, ':', true, &mut rename));
        }
    }

    /// Adds a message. The first of a thread has its own id as `thread`, unless the thread has a title.
    pub(super) fn message(&mut self, mut line: Line) -> Result<(), ConvertError> {
        (line.id, line.text) = (line.id.replace('\0', ""), line.text.replace('\0', ""));
        if line.text.trim().is_empty() && line.files.is_empty() && !line.is_deleted() {
            (line.text, line.kind) =
                ("(a message without text in the export)".to_owned(), Some("system".to_owned()));
        }
        if self.conversations.contains(&line.room) {
            line.reply_to = line.reply_to.take().or(line.thread.take().filter(|first| *first != line.id));
        }
        line.reactions.retain(|reaction| !reaction.emoji.is_empty());
        line.reactions.truncate(REACTIONS_MAX);
        self.with_custom_emoji(&mut line);
        let id = line.id.clone();
        let mut entry = Entry::Message(Box::new(line));
        let is_valid = entry.normalize().is_ok();
        let (Entry::Message(line), true) = (&mut entry, is_valid) else {
            self.preview.leave_out(UNREADABLE, &id);
            return Ok(());
        };
        if line.text.len() > LINE_BYTES_MAX / 8 {
            self.preview.leave_out("the ends of messages that are longer than 512 KiB", &id);
            line.text.truncate(line.text.floor_char_boundary(LINE_BYTES_MAX / 8));
        }
        let place = format!("4{}", line.sortable_time());
        for file in &mut line.files {
            self.file(&std::mem::take(&mut file.media_type), "", &place);
        }
        if let Some(authors) = self.authors.get_mut(&line.room).filter(|authors| !authors.contains(&line.user)) {
            authors.insert(line.user.clone());
        }
        if line.thread.as_ref() == Some(&line.id) && !line.mentions.is_empty() {
            // A title is plain text, and takes the names as they are now.
            let named = |text: String, entry: &String| {
                let (sign, name) = entry.split_at(1);
                let shown = self.displays.get(name).filter(|_| sign == "@").map_or(name, String::as_str);
                text.replace(&format!("<{entry}>"), &format!("{sign}{shown}"))
            };
            let title = title_of(&line.mentions.iter().fold(line.text.clone(), named));
            self.title(&line.room, &id, &title)?;
        }
        self.counter.add(line, &mut self.preview);
        self.put(&place, &entry)
    }

    /// Spools the people, the rooms and the content of files.
    pub(super) fn finish(mut self) -> Result<Preview, ConvertError> {
        let (people, mut rooms) = (std::mem::take(&mut self.people), std::mem::take(&mut self.rooms));
        self.preview.people = people.len() as u64;
        for person in people.into_values() {
            self.put("1", &Entry::Person(Box::new(person)))?;
        }
        for room in rooms.values_mut() {
            room.members.extend(self.authors.remove(&room.room).unwrap_or_default());
            room.members.sort();
            room.members.dedup();
            if room.is_conversation() && room.members.len() == 2 {
                room.kind = Some(RoomKind::Dm);
            }
            self.put("2", &Entry::Room(Box::new(room.clone())))?;
        }
        for (file, (sha256, place)) in self.hashes.into_iter().filter(|(_, (_, place))| place != b"9") {
            self.spool.content(place, &sha256, &file).map_err(|error| ConvertError::disk(&error))?;
        }
        let is_known = |wanted: &String| {
            wanted == "*"
                || rooms
                    .values()
                    .flat_map(|room| room.category.iter().chain([&room.room]))
                    .any(|name| folded(name) == folded(wanted))
        };
        if let Some(unknown) = self.options.private.iter().find(|wanted| !is_known(wanted)) {
            return Err(ConvertError(format!(
                "the export has no room or category `{unknown}` to make private: the preview lists its rooms"
            )));
        }
        self.counter.finish(rooms.values(), &mut self.preview);
        Ok(self.preview)
    }
}

/// Reactions with one emoji: by the `named` people, and by unknown ones up to `count`.
pub(super) fn reactions(emoji: &str, named: Vec<String>, count: Option<u64>) -> Vec<Reaction> {
    let unnamed =
        u32::try_from(count.unwrap_or_default().saturating_sub(named.len() as u64)).ok().filter(|count| *count > 0);
    let reaction = |user, count| Reaction { emoji: emoji.trim_matches(':').to_owned(), user, count };
    named
        .into_iter()
        .map(|user| reaction(Some(user), None))
        .chain(unnamed.map(|count| reaction(None, Some(count))))
        .collect()
}

/// Milliseconds since 1970 as a line's `ts`; empty if the value is no number.
pub(super) fn time_of(ms: Option<i64>) -> String {
    ms.filter(|ms| (0..253_402_300_800_000).contains(ms)).map(|ms| Timestamp(ms).to_string()).unwrap_or_default()
}
