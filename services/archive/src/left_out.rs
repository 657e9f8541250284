//! What an import had to leave out, by reason and line. Pure.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// Lines listed per reason; the rest are only counted.
const LINES_MAX: usize = 20;
/// Renamed rooms that are reported individually; the rest are only counted.
const RENAMED_MAX: usize = 100;

/// Why part of a line was left out.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum SkipReason {
    /// The message was deleted here.
    Deleted,
    /// Its author's messages were removed here.
    AuthorRemoved,
    /// Its room was deleted here.
    RoomDeleted,
    /// It was written here.
    WrittenHere,
    /// It has been edited since the archive was made.
    Older,
    /// It has another author in the archive.
    Author,
    /// It is in another room or thread in the archive.
    Moved,
    /// Other marks changed.
    Marks,
    /// Anonymous reactions were removed.
    FewerUnnamed,
    /// It was replayed in parts, and its text changed.
    InParts,
    /// The room was renamed here.
    RoomName,
    /// The room's settings are invalid.
    RoomSettings,
    /// A setting of the room was cut to its limit.
    RoomLimits,
    /// A room is private here and open in the archive.
    RoomPrivate,
    /// The thread's title has only invisible characters.
    Title,
    /// A file is missing or was rejected.
    File,
    /// A file may have been removed here.
    FileRemoved,
    /// A custom emoji cannot be made.
    Emoji,
    /// Its picture is rejected.
    EmojiPicture,
    /// A role or rule, for a community that has members.
    SettingInUse,
    /// A role or rule is invalid, or names something that is missing.
    Setting,
}

impl SkipReason {
    const fn sentence(self) -> &'static str {
        match self {
            Self::Deleted => "deleted here, and stays so",
            Self::AuthorRemoved => "its author's messages were removed here: it shows as deleted",
            Self::RoomDeleted => "its room was deleted here: import into another community to have it again",
            Self::WrittenHere => "written here and changed since: it stays as it is here",
            Self::Older => "edited since the archive was made: the later text stays",
            Self::Author => "has another author in the archive: its author here stays",
            Self::Moved => "is in another room or thread in the archive: it stays where it is here",
            Self::Marks => {
                "has another `reply_to`, `kind` or `bot` in the archive: those of a message do not change"
            }
            Self::FewerUnnamed => "has fewer reactions of people without names: these cannot be taken back",
            Self::InParts => "was replayed in parts, as it is long: its changed text was not taken over",
            Self::File => {
                "a file is missing from the archive, damaged, infected or beyond a limit: the message is here without it"
            }
            Self::FileRemoved => "has a file that may have been removed here: the message stays without it",
            Self::Emoji => "the name of a custom emoji is not allowed, or the community has too many",
            Self::EmojiPicture => {
                "the picture of a custom emoji is damaged or too large: the emoji is here without it"
            }
            Self::SettingInUse => {
                "a role or rule, and the community has members already: set it by hand, or import into a new community"
            }
            Self::Setting => "a role or rule is invalid, or names something that is not here: set it by hand",
            Self::RoomName => "its room was given another name here, and keeps it",
            Self::RoomSettings => "the settings of the room are not ones that a room can have",
            Self::RoomLimits => {
                "the room's topic, category, position or slow mode is beyond its limit, and was cut to it"
            }
            Self::RoomPrivate => "the room is private here and stays so: open it in its settings",
            Self::Title => "the title has only characters that nobody can see: the thread is called as it begins",
        }
    }
}

/// One reason, with the lines it is about.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct LeftOut {
    /// Why.
    pub why: String,
    /// How many lines.
    pub count: u64,
    /// The first few line numbers; empty if the reason concerns a room's name.
    pub lines: Vec<u64>,
}

impl LeftOut {
    /// Adds the lines of another batch.
    pub fn add(&mut self, other: &Self) {
        self.count += other.count;
        let room = LINES_MAX.saturating_sub(self.lines.len());
        self.lines.extend(other.lines.iter().take(room));
    }
}

/// What was left out so far.
#[derive(Debug, Clone, Default)]
pub struct SkipReasons {
    lines: BTreeMap<SkipReason, LeftOut>,
    /// What happened to rooms whose names look like those of other rooms.
    renamed: Vec<LeftOut>,
    more_renamed: u64,
}

impl SkipReasons {
    /// Adds a line.
    pub fn add(&mut self, why: SkipReason, line: u64) {
        let reason = self.lines.entry(why).or_default();
        reason.count += 1;
        if reason.lines.len() < LINES_MAX {
            reason.lines.push(line);
        }
    }

    /// Records what happened to a room whose name looks like another room's.
    pub fn add_renamed(&mut self, why: String) {
        if self.renamed.len() < RENAMED_MAX {
            self.renamed.push(LeftOut { why, count: 1, lines: Vec::new() });
        } else {
            self.more_renamed += 1;
        }
    }

    #[must_use]
    pub fn all(&self) -> Vec<LeftOut> {
        let named =
            |(why, reason): (&SkipReason, &LeftOut)| LeftOut { why: why.sentence().to_owned(), ..reason.clone() };
        let count = self.more_renamed;
        let why = format!("{count} more rooms have other names here for such reasons");
        let more = (count > 0).then_some(LeftOut { why, count, lines: Vec::new() });
        self.lines.iter().map(named).chain(self.renamed.iter().cloned()).chain(more).collect()
    }
}

impl std::fmt::Display for LeftOut {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if self.lines.is_empty() {
            return f.write_str(&self.why);
        }
        let lines: Vec<String> = self.lines.iter().map(u64::to_string).collect();
        let more = self.count - self.lines.len() as u64;
        let more = if more > 0 { format!(" and {more} more") } else { String::new() };
        let lines = format!("{}{more}", lines.join(", "));
        write!(f, "not taken over, line{} {lines}: {}", if self.count == 1 { "" } else { "s" }, self.why)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn skipped_lines_are_grouped_by_reason() {
        let mut reasons = SkipReasons::default();
        reasons.add(SkipReason::Moved, 3);
        (1..=22).for_each(|line| reasons.add(SkipReason::Deleted, line));
        let lines: Vec<String> = reasons.all().iter().map(ToString::to_string).collect();
        assert!(lines[0].starts_with("not taken over, lines 1, 2, 3,"), "{lines:?}");
        assert!(lines[0].ends_with("19, 20 and 2 more: deleted here, and stays so"), "{lines:?}");
        assert!(lines[1].starts_with("not taken over, line 3: is in another room"), "{lines:?}");
    }
}
