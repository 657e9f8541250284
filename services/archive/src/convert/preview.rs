//! A summary of an export's content, and of the parts that cannot be imported.

use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    hash::BuildHasher as _,
};

use hubbub_protocol::{limits::NAME_CHARS_MAX, names::beginning_of};
use serde::{Deserialize, Serialize};

use crate::line::{Line, RoomLine};

/// Places listed for each reason; the rest are only counted.
const PLACES_MAX: usize = 10;
/// Whole files listed for each reason: at most 100 kB of names.
const FILES_LISTED_MAX: usize = 1_000;
/// Rooms that a warning names.
const NAMED_MAX: usize = 30;
/// Messages remembered to count repeated ones once, in about 36 MB. Repeats of later ones are counted again.
const REMEMBERED_MAX: usize = 3_500_000;

/// What an import would bring.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Preview {
    /// What the export is, such as `Slack`.
    pub format: String,
    /// The community's name in the export, or else the file's.
    pub name: String,
    /// The rooms, without conversations.
    pub rooms: Vec<RoomPreview>,
    /// Direct and group conversations.
    pub conversations: u64,
    /// People, with bots.
    pub people: u64,
    /// Messages, with replies in threads and notices such as joins.
    pub messages: u64,
    /// Reactions.
    pub reactions: u64,
    /// Files of messages that the export contains.
    pub files: u64,
    /// The size of all contained files and pictures.
    pub file_bytes: u64,
    /// Custom emoji.
    pub emoji: u64,
    /// Days with a message.
    pub days: u64,
    /// The first of them, as `2024-03-30`.
    pub first_day: Option<String>,
    /// The last of them.
    pub last_day: Option<String>,
    /// What will not come along.
    pub left_out: Vec<Omission>,
    /// What to decide before importing.
    pub warnings: Vec<String>,
}

/// A room in a [`Preview`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RoomPreview {
    /// Its name.
    pub name: String,
    /// Whether only its members will see it.
    pub private: bool,
    /// Its messages.
    pub messages: u64,
}

/// Something that will not come along.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Omission {
    /// What, and why.
    pub why: String,
    /// How often.
    pub count: u64,
    /// The first few files, lines or ids.
    pub places: Vec<String>,
}

impl Preview {
    /// Records that something at `place` will not be imported.
    pub(crate) fn leave_out(&mut self, why: &str, place: &str) {
        self.list(why, place, PLACES_MAX);
    }

    /// Records that a whole file will not be imported. A long name is truncated at the front.
    pub(crate) fn leave_out_file(&mut self, why: &str, name: &str) {
        let start = name.char_indices().rev().nth(NAME_CHARS_MAX - 1).map_or(0, |(at, _)| at);
        self.list(why, &name[start..], FILES_LISTED_MAX);
    }

    fn list(&mut self, why: &str, place: &str, places_max: usize) {
        let at = self.left_out.iter().position(|known| known.why == why).unwrap_or_else(|| {
            self.left_out.push(Omission { why: why.to_owned(), count: 0, places: Vec::new() });
            self.left_out.len() - 1
        });
        let omission = &mut self.left_out[at];
        omission.count += 1;
        if omission.places.len() < places_max && !omission.places.iter().any(|known| known == place) {
            omission.places.push(beginning_of(place, "?"));
        }
    }

    /// Warns about these rooms, if there are any. `warning` gets their names.
    pub(crate) fn warn_about(&mut self, rooms: &BTreeSet<String>, warning: impl FnOnce(&str) -> String) {
        let mut names: Vec<String> = rooms.iter().take(NAMED_MAX).map(|room| format!("`{room}`")).collect();
        names.extend((rooms.len() > NAMED_MAX).then(|| format!("and {} more", rooms.len() - NAMED_MAX)));
        if !names.is_empty() {
            self.warn(&warning(&names.join(", ")));
        }
    }

    pub(crate) fn warn(&mut self, warning: &str) {
        if !self.warnings.iter().any(|known| known == warning) {
            self.warnings.push(warning.to_owned());
        }
    }
}

/// Counts messages for a [`Preview`].
#[derive(Debug, Default)]
pub(crate) struct Counter {
    days: BTreeSet<String>,
    /// Hashes of the messages so far: exports of overlapping periods repeat some.
    seen: HashSet<u64>,
    /// Messages by room.
    pub(crate) rooms: BTreeMap<String, u64>,
}

impl Counter {
    pub(crate) fn add(&mut self, line: &Line, preview: &mut Preview) {
        let hash = self.seen.hasher().hash_one((&line.id, &line.room, &line.user, &line.ts));
        if self.seen.contains(&hash) {
            return;
        }
        self.seen.extend((self.seen.len() < REMEMBERED_MAX).then_some(hash));
        preview.messages += 1;
        preview.files += line.files.len() as u64;
        preview.reactions += line.reactions.iter().map(|one| u64::from(one.count.unwrap_or(1))).sum::<u64>();
        *self.rooms.entry(line.room.clone()).or_default() += 1;
        self.days.insert(line.ts.chars().take(10).collect());
    }

    /// Fills in the days, and the rooms: those that are described, and those that only messages name.
    pub(crate) fn finish<'a>(mut self, described: impl Iterator<Item = &'a RoomLine>, preview: &mut Preview) {
        for room in described {
            let messages = self.rooms.remove(&room.room).unwrap_or_default();
            if room.is_conversation() {
                preview.conversations += 1;
            } else {
                preview.rooms.push(RoomPreview { name: room.room.clone(), private: room.private, messages });
            }
        }
        preview.rooms.extend(self.rooms.into_iter().map(|(name, messages)| RoomPreview {
            name,
            private: false,
            messages,
        }));
        preview.days = self.days.len() as u64;
        (preview.first_day, preview.last_day) = (self.days.first().cloned(), self.days.last().cloned());
    }
}
