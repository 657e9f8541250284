//! Decides which lines match stored messages and which are new. Pure.
//!
//! In most archives, ids are unique. Others restart the numbering in each room or are merged from several archives;
//! then several messages share an id, and all are kept. They are identified by time plus either author or text,
//! since one of those two may have changed.

use std::collections::HashMap;

use hubbub_protocol::{
    ids::{RoomId, Seq},
    time::Timestamp,
};
use sha2::{Digest, Sha256};

use super::message_state::ArchivedState;
use crate::{line::Line, names::hex, seen_ids::SeenBefore};

/// A line to import.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Incoming {
    /// Its number in the archive.
    pub number: u64,
    /// Whether its id appeared earlier in the archive.
    pub id_seen: SeenBefore,
    pub line: Line,
}

/// The parts of a stored message that are needed to recognise it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExistingMessage {
    /// The room whose log contains it; for a message in a thread, the thread's room.
    pub room: RoomId,
    /// Its seq there.
    pub seq: Seq,
    /// The room that it, or its thread, belongs to.
    pub parent_room: RoomId,
    /// Name of its author in archives.
    pub user: Option<String>,
    /// Its time in the archive; none if it was sent here.
    pub ts: Option<Timestamp>,
    /// Whether it was written here and not imported.
    pub written_here: bool,
    /// Whether its room was deleted.
    pub is_room_deleted: bool,
    /// Its current state.
    pub state: ArchivedState,
}

/// The classification of a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// A new message, under its own id.
    New,
    /// A new message whose id is already in use.
    NewUnderUsedId,
    /// The stored message with this index.
    Existing(usize),
    /// The same as an earlier line of the batch.
    Repeated,
    /// A later state of an earlier line of the batch.
    LaterState,
    /// A message that was imported before, and that retention has removed.
    Expired,
}

/// Alternative external ids for a message whose own id is taken: by room, by author and time, and by full content.
/// The last one is always unique.
#[must_use]
pub fn distinct_names(line: &Line, home: Option<RoomId>) -> Vec<String> {
    let ms = Timestamp::parse(&line.ts).unwrap_or_default();
    let hashed = |text: String| format!("{}\n{}", line.id, hex(&Sha256::digest(text)[..16]));
    let by_room = home.map(|home| in_room(&line.id, home));
    let by_author = hashed(format!("{ms}\n{}", line.user));
    let own = hashed(format!("{ms}\n{}\n{}\n{}", line.user, line.room, line.text));
    by_room.into_iter().chain([by_author, own]).collect()
}

/// The external id of a room's first message with `id`, used when that id also occurs in another room.
#[must_use]
pub fn in_room(id: &str, home: RoomId) -> String {
    format!("{id}\n{home}")
}

/// The unique external id from which the message's key is derived.
#[must_use]
pub fn name(line: &Line, is_apart: bool) -> String {
    is_apart.then(|| distinct_names(line, None).pop()).flatten().unwrap_or_else(|| line.id.clone())
}

/// The result of comparing a message with a line.
struct Other<'a> {
    same_room: bool,
    same_time: bool,
    user: Option<&'a str>,
    text: &'a str,
    deleted: bool,
}

fn is_same(incoming: &Incoming, other: &Other<'_>) -> bool {
    let Incoming { id_seen, line, .. } = incoming;
    let author = other.user == Some(&line.user);
    let text = other.text == line.text;
    let deleted = other.deleted || line.is_deleted();
    let alike = other.same_time && (author || text || deleted);
    alike
        && match id_seen {
            // It may have been moved, or its room renamed.
            SeenBefore::Not => true,
            SeenBefore::Elsewhere => other.same_room,
            // An archive contains a message twice only if an older and a newer archive were concatenated.
            SeenBefore::Here => other.same_room && author && (text || line.edited || deleted),
        }
}

impl ExistingMessage {
    /// Whether a line in room `home` matches this message.
    #[must_use]
    pub fn matches(&self, incoming: &Incoming, home: Option<RoomId>) -> bool {
        let ts = Timestamp::parse(&incoming.line.ts).unwrap_or_default();
        let other = Other {
            same_room: home == Some(self.parent_room),
            // A message that was sent here has no archive timestamp, so compare the author instead.
            same_time: self.ts.map_or(self.user.as_ref() == Some(&incoming.line.user), |known| known == ts),
            user: self.user.as_deref(),
            text: &self.state.text,
            deleted: self.state.deleted,
        };
        self.written_here || is_same(incoming, &other)
    }
}

/// The stored messages that lines are compared with.
#[derive(Debug, Default)]
pub struct KnownMessages {
    pub messages: Vec<ExistingMessage>,
    /// Their indexes by external id.
    pub by_name: HashMap<String, usize>,
    /// The rooms from which retention has removed imported messages, by their external ids.
    pub expired: HashMap<String, RoomId>,
}

/// Matches lines in order; `home` finds stored rooms by name.
#[must_use]
pub fn match_lines(
    lines: &[Incoming],
    found: &KnownMessages,
    home: impl Fn(&str) -> Option<RoomId>,
) -> Vec<Verdict> {
    let mut before: HashMap<&str, Vec<&Incoming>> = HashMap::new();
    let mut verdicts = Vec::with_capacity(lines.len());
    for incoming in lines {
        let line = &incoming.line;
        let home = home(&line.room);
        let by_id = found.by_name.get(&line.id).copied();
        let earlier = before.entry(&line.id).or_default();
        let others = if by_id.is_some() || !earlier.is_empty() { distinct_names(line, home) } else { Vec::new() };
        let stored_index = |name: &String| found.by_name.get(name).copied();
        // Prefer the same room: if ids restart in each room, the other candidates belong to other rooms.
        let mut known: Vec<usize> = by_id.into_iter().chain(others.iter().filter_map(stored_index)).collect();
        known.sort_by_key(|at| found.messages.get(*at).is_none_or(|here| Some(here.parent_room) != home));
        let known =
            known.into_iter().find(|at| found.messages.get(*at).is_some_and(|here| here.matches(incoming, home)));
        // The last id covers the whole line as it was imported, regardless of the message's current text.
        let known = others.last().and_then(stored_index).or(known);
        // The room of a thread may have gone with its messages.
        let was_here = |room: &RoomId| Some(*room) == home || line.thread.is_some();
        let is_expired = found.expired.get(&line.id).is_some_and(was_here);
        let verdict = match known {
            Some(at) => Verdict::Existing(at),
            None if is_expired => Verdict::Expired,
            None => match_in_batch(incoming, earlier).unwrap_or(match by_id {
                None if earlier.is_empty() => Verdict::New,
                _ => Verdict::NewUnderUsedId,
            }),
        };
        if matches!(verdict, Verdict::New | Verdict::NewUnderUsedId) {
            earlier.push(incoming);
        }
        verdicts.push(verdict);
    }
    verdicts
}

/// Compares a line with earlier new lines that have the same id.
fn match_in_batch(incoming: &Incoming, before: &[&Incoming]) -> Option<Verdict> {
    let line = &incoming.line;
    let same = before.iter().find(|other| {
        let other = &other.line;
        let to = Other {
            same_room: other.room == line.room,
            same_time: other.ts == line.ts,
            user: Some(&other.user),
            text: &other.text,
            deleted: other.is_deleted(),
        };
        is_same(incoming, &to)
    })?;
    Some(if same.line == *line { Verdict::Repeated } else { Verdict::LaterState })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::seen_ids::SeenIds;

    fn lines(messages: &[[&str; 5]]) -> Vec<Incoming> {
        let mut ids = SeenIds::default();
        let mut incoming = |(number, [id, room, user, minute, text]): (u64, &[&str; 5])| {
            let line = Line {
                id: (*id).to_owned(),
                room: (*room).to_owned(),
                user: (*user).to_owned(),
                ts: format!("2015-06-06T10:0{minute}:00Z"),
                text: (*text).trim_end_matches('*').to_owned(),
                edited: text.ends_with('*'),
                ..Line::default()
            };
            Incoming { number, id_seen: ids.insert(&line), line }
        };
        (1..).zip(messages).map(&mut incoming).collect()
    }

    fn parent_room(room: &str) -> Option<RoomId> {
        ["a", "b"].iter().position(|name| *name == room).map(|at| RoomId::from_raw(at as u64 + 1))
    }

    fn stored(lines: &[Incoming], verdicts: &[Verdict]) -> KnownMessages {
        let mut found = KnownMessages::default();
        for (incoming, verdict) in lines.iter().zip(verdicts) {
            let line = &incoming.line;
            let names = match verdict {
                Verdict::New => vec![line.id.clone()],
                Verdict::NewUnderUsedId => distinct_names(line, parent_room(&line.room)),
                _ => continue,
            };
            let home = parent_room(&line.room).unwrap_or(RoomId::from_raw(9));
            found.messages.push(ExistingMessage {
                room: home,
                seq: Seq(incoming.number),
                parent_room: home,
                user: Some(line.user.clone()),
                ts: Timestamp::parse(&line.ts).ok(),
                written_here: false,
                is_room_deleted: false,
                state: ArchivedState::from_line(line),
            });
            for name in names {
                found.by_name.entry(name).or_insert(found.messages.len() - 1);
            }
        }
        found
    }

    /// The verdicts of a first import, and of a second one of the same lines.
    fn verdicts(messages: &[[&str; 5]]) -> (Vec<Verdict>, Vec<Verdict>) {
        let lines = lines(messages);
        let first = match_lines(&lines, &KnownMessages::default(), parent_room);
        let again = match_lines(&lines, &stored(&lines, &first), parent_room);
        (first, again)
    }

    #[test]
    fn messages_sharing_id_are_kept_and_matched_on_reimport() {
        let messages = [
            ["1", "a", "ada", "0", "hi"],
            ["1", "b", "ada", "0", "hi"],
            ["1", "b", "bob", "1", "yo"],
            ["1", "a", "ada", "0", "another in the same minute"],
            ["2", "a", "ada", "2", "hi"],
        ];
        let (first, again) = verdicts(&messages);
        assert_eq!(
            first,
            [Verdict::New, Verdict::NewUnderUsedId, Verdict::NewUnderUsedId, Verdict::NewUnderUsedId, Verdict::New]
        );
        assert_eq!(again, [0, 1, 2, 3, 4].map(Verdict::Existing));
    }

    #[test]
    fn repeated_line_is_duplicate_and_edited_line_is_update() {
        let messages =
            [["1", "a", "ada", "0", "hi"], ["1", "a", "ada", "0", "hi"], ["1", "a", "ada", "0", "hello*"]];
        let (first, again) = verdicts(&messages);
        assert_eq!(first, [Verdict::New, Verdict::Repeated, Verdict::LaterState]);
        assert_eq!(again, [Verdict::Existing(0); 3]);
    }

    #[test]
    fn message_matches_despite_changed_text_author_or_room() {
        let before = lines(&[["1", "a", "ada", "0", "hi"]]);
        let found = stored(&before, &[Verdict::New]);
        let judged = |line: [&str; 5]| match_lines(&lines(&[line]), &found, parent_room)[0];
        for same in
            [["1", "a", "ada", "0", "hello"], ["1", "a", "Ada L.", "0", "hi"], ["1", "new", "ada", "0", "hi"]]
        {
            assert_eq!(judged(same), Verdict::Existing(0), "{same:?}");
        }
        for other in [["1", "a", "ada", "1", "hi"], ["1", "a", "bob", "0", "yo"]] {
            assert_eq!(judged(other), Verdict::NewUnderUsedId, "{other:?}");
        }
    }
}
