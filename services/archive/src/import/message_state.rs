//! A message's state as archives represent it, and the difference between two such states. Pure.
//!
//! Users are identified by their archive names. Users without one reacted here, so no archive can contain their
//! reactions.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use hubbub_protocol::{
    emoji::Emoji,
    ids::{RoomId, Seq, UserId},
    message::MessageState,
};

use super::import_notes;
use crate::{convert::emoji, line::Line};

/// The state of a message.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ArchivedState {
    pub text: String,
    /// Whether it is marked as edited.
    pub edited: bool,
    /// Whether it was deleted; the rest is empty then.
    pub deleted: bool,
    pub pinned: bool,
    /// Who reacted with what.
    pub reactions: BTreeSet<(Emoji, String)>,
    /// How many unnamed people reacted.
    pub unnamed: BTreeMap<Emoji, u32>,
}

/// How a message has changed.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct MessageChanges {
    /// It was deleted.
    pub deleted: bool,
    /// The new text.
    pub text: Option<String>,
    /// It was pinned or unpinned.
    pub pinned: Option<bool>,
    /// New reactions.
    pub added_reactions: Vec<(Emoji, String)>,
    /// Reactions that were removed.
    pub removed_reactions: Vec<(Emoji, String)>,
    /// New reactions of unnamed people.
    pub unnamed: Vec<(Emoji, u32)>,
    /// Whether reactions of unnamed people were removed, which cannot be applied.
    pub fewer_unnamed: bool,
}

impl ArchivedState {
    /// The state in a line.
    #[must_use]
    pub fn from_line(line: &Line) -> Self {
        if line.is_deleted() {
            return Self { deleted: true, ..Self::default() };
        }
        let (mut named, mut unnamed) = (BTreeSet::new(), BTreeMap::new());
        for reaction in &line.reactions {
            let emoji = emoji::resolve(&reaction.emoji);
            match (&reaction.user, reaction.count) {
                (Some(user), _) => _ = named.insert((emoji, user.clone())),
                (None, count) => *unnamed.entry(emoji).or_default() += count.unwrap_or_default(),
            }
        }
        unnamed.retain(|_, count| *count > 0);
        Self {
            text: line.text.clone(),
            edited: line.edited,
            deleted: false,
            pinned: line.pinned,
            reactions: named,
            unnamed,
        }
    }

    /// The state of a stored message; `names` maps users to their archive names.
    #[must_use]
    pub fn of(message: &MessageState, names: &HashMap<UserId, String>) -> Self {
        if message.deleted {
            return Self { deleted: true, ..Self::default() };
        }
        let reacted = message.reactions.iter().flat_map(|reacted| {
            let named = reacted.users.iter().filter_map(|user| names.get(user));
            named.map(|name| (emoji::resolve(reacted.emoji.as_str()), name.clone()))
        });
        let unnamed = message.reactions.iter().filter(|reacted| reacted.unnamed > 0);
        Self {
            text: message.text.clone(),
            edited: message.edited_at.is_some() || message.imported.as_ref().is_some_and(|from| from.edited),
            deleted: false,
            pinned: message.pinned,
            reactions: reacted.collect(),
            unnamed: unnamed.map(|reacted| (emoji::resolve(reacted.emoji.as_str()), reacted.unnamed)).collect(),
        }
    }

    /// The name under which this state of a message is recorded as applied.
    #[must_use]
    pub fn record_name(&self, room: RoomId, seq: Seq) -> String {
        import_notes::content_hash(&format!("{room} {seq} {self:?}"))
    }

    /// The changes from this state to `now`.
    #[must_use]
    pub fn changes_to(&self, now: &Self) -> MessageChanges {
        if self.deleted || now.deleted {
            return MessageChanges { deleted: now.deleted && !self.deleted, ..MessageChanges::default() };
        }
        let changed = now.text != self.text || now.edited && !self.edited;
        let grown = |(emoji, count): (&Emoji, &u32)| {
            let before = self.unnamed.get(emoji).copied().unwrap_or_default();
            (*count > before).then(|| (emoji.clone(), count - before))
        };
        let fewer = |(emoji, before): (&Emoji, &u32)| now.unnamed.get(emoji).is_none_or(|count| count < before);
        MessageChanges {
            deleted: false,
            text: changed.then(|| now.text.clone()),
            pinned: (now.pinned != self.pinned).then_some(now.pinned),
            added_reactions: now.reactions.difference(&self.reactions).cloned().collect(),
            removed_reactions: self.reactions.difference(&now.reactions).cloned().collect(),
            unnamed: now.unnamed.iter().filter_map(grown).collect(),
            fewer_unnamed: self.unnamed.iter().any(fewer),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::line::{Entry, Reaction};

    fn line(more: &str) -> Line {
        let text = format!(r#"{{"id":"1","room":"r","user":"u","ts":"2015-06-06T10:00:00Z"{more}}}"#);
        let Entry::Message(line) = Entry::read(text.as_bytes()).expect("a line") else {
            panic!("a message: {text}")
        };
        *line
    }

    #[test]
    fn diff_lists_changes_between_archived_states() {
        let reaction = |emoji: &str, user: Option<&str>, count| Reaction {
            emoji: emoji.to_owned(),
            user: user.map(str::to_owned),
            count,
        };
        let mut before = line(r#","text":"a""#);
        before.reactions = vec![reaction("x", Some("ada"), None), reaction("y", None, Some(2))];
        let mut after = line(r#","text":"b","edited":true,"pinned":true"#);
        after.reactions =
            vec![reaction("x", Some("bob"), None), reaction("y", None, Some(5)), reaction("z", None, Some(1))];
        let (was, is) = (ArchivedState::from_line(&before), ArchivedState::from_line(&after));
        let emoji = emoji::resolve;
        let expected = MessageChanges {
            deleted: false,
            text: Some("b".to_owned()),
            pinned: Some(true),
            added_reactions: vec![(emoji("x"), "bob".to_owned())],
            removed_reactions: vec![(emoji("x"), "ada".to_owned())],
            unnamed: vec![(emoji("y"), 3), (emoji("z"), 1)],
            fewer_unnamed: false,
        };
        assert_eq!(was.changes_to(&is), expected);
        assert_eq!(was.changes_to(&was), MessageChanges::default());
        assert!(is.changes_to(&was).fewer_unnamed);
        let deleted = ArchivedState::from_line(&line(r#","text":"","kind":"deleted""#));
        assert_eq!(was.changes_to(&deleted), MessageChanges { deleted: true, ..MessageChanges::default() });
        assert_eq!(deleted.changes_to(&is), MessageChanges::default(), "deleted messages stay deleted");
    }
}
