//! Orders the reactions of a message for an export. Pure.

use std::collections::{HashMap, HashSet};

use hubbub_protocol::{emoji::Emoji, ids::UserId, message::EmojiReactions};

/// Who reacted: a user, or a number of anonymous users.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ReactionBy {
    User(UserId),
    /// A number of anonymous users.
    Unnamed(u32),
}

/// A reaction that came with a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ImportedReaction {
    pub emoji: Emoji,
    /// What the archive calls it.
    pub name: String,
    pub by: ReactionBy,
}

impl ImportedReaction {
    fn reaction_since(emoji: &Emoji, by: ReactionBy) -> Self {
        Self { emoji: emoji.clone(), name: emoji.to_archive().to_owned(), by }
    }
}

/// Orders the reactions `now` on a message: first those that were imported with it, in the order of `first`, then
/// later ones.
#[must_use]
pub fn order_reactions(first: Vec<ImportedReaction>, now: &[EmojiReactions]) -> Vec<ImportedReaction> {
    let mut users: HashSet<(&Emoji, UserId)> = HashSet::new();
    let mut unnamed: HashMap<&Emoji, u32> = HashMap::new();
    for reacted in now {
        users.extend(reacted.users.iter().map(|user| (&reacted.emoji, *user)));
        unnamed.insert(&reacted.emoji, reacted.unnamed);
    }
    let (mut shown, mut rest) = (users.clone(), unnamed.clone());
    let mut reactions = Vec::new();
    for came in &first {
        let stands = match &came.by {
            ReactionBy::User(user) => {
                shown.remove(&(&came.emoji, *user));
                users.contains(&(&came.emoji, *user))
            }
            ReactionBy::Unnamed(count) => rest.get_mut(&came.emoji).is_some_and(|rest| {
                *rest = rest.saturating_sub(*count);
                true
            }),
        };
        if stands {
            reactions.push(came.clone());
        }
    }
    for reacted in now {
        let emoji = &reacted.emoji;
        let later = reacted.users.iter().filter(|user| shown.contains(&(emoji, **user)));
        reactions.extend(later.map(|user| ImportedReaction::reaction_since(emoji, ReactionBy::User(*user))));
        if let Some(count @ 1..) = rest.get(emoji) {
            reactions.push(ImportedReaction::reaction_since(emoji, ReactionBy::Unnamed(*count)));
        }
    }
    reactions
}

#[cfg(test)]
mod tests {
    use super::*;

    const ADA: UserId = UserId::from_raw(1);
    const BOB: UserId = UserId::from_raw(2);

    #[test]
    fn imported_reactions_keep_order_and_precede_later_ones() {
        let emoji = Emoji::from_archive;
        let reacted =
            |name, users: &[UserId], unnamed| EmojiReactions { emoji: emoji(name), users: users.to_vec(), unnamed };
        let came = |name, of| ImportedReaction { emoji: emoji(name), name: format!("{name}{name}"), by: of };
        let first = vec![
            came("x", ReactionBy::User(ADA)),
            came("y", ReactionBy::Unnamed(2)),
            came("x", ReactionBy::User(BOB)),
            came("x", ReactionBy::User(ADA)),
            came("z", ReactionBy::User(ADA)),
        ];
        let now = [reacted("x", &[ADA, BOB], 0), reacted("y", &[ADA], 2), reacted("w", &[BOB], 0)];
        let mut expected = first[..4].to_vec();
        expected.push(ImportedReaction::reaction_since(&emoji("y"), ReactionBy::User(ADA)));
        expected.push(ImportedReaction::reaction_since(&emoji("w"), ReactionBy::User(BOB)));
        assert_eq!(order_reactions(first, &now), expected, "`z` was taken back");
    }
}
