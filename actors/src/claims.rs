//! Shows the history of claimed people as their claimants'.
//!
//! The log keeps the imported account as the author, so a claim costs the same for one message as for a million, and
//! undoing it restores everything. Code that shows a message must apply the [`Claims`] of the people in it.

use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
};

use futures_util::future::join_all;
use hubbub_protocol::{ids::UserId, message::MessageState};
use hubbub_storage::metadata::User;

use crate::{metadata_cache::MetadataCache, room::request::Change};

/// Accounts that are looked up at once.
const READS_AT_ONCE: usize = 500;

/// Imported people, each with the member who has claimed them.
#[derive(Debug, Clone, Default)]
pub struct Claims(HashMap<UserId, UserId>);

impl Claims {
    /// The claims among `people`. An account that cannot be read now counts as unclaimed.
    pub async fn of(metadata_cache: &MetadataCache, people: impl IntoIterator<Item = UserId>) -> Self {
        let accounts = accounts(metadata_cache, people.into_iter().collect()).await;
        Self(accounts.iter().filter_map(|user| Some((user.id, user.claimed_by?))).collect())
    }

    /// The claims among those who wrote these messages, are mentioned in them, or reacted to them.
    pub async fn in_messages(metadata_cache: &MetadataCache, messages: &[MessageState]) -> Self {
        let named = messages.iter().flat_map(|message| message.mentions.users.iter().copied().chain([message.by]));
        let named = accounts(metadata_cache, named.collect()).await;
        // Imported people have reacted only to each other's messages.
        let imported: BTreeSet<UserId> = named.iter().filter(|user| user.imported).map(|user| user.id).collect();
        let reactions =
            messages.iter().filter(|message| imported.contains(&message.by)).flat_map(|message| &message.reactions);
        let people: BTreeSet<UserId> =
            reactions.flat_map(|reacted| &reacted.users).chain(&imported).copied().collect();
        Self::of(metadata_cache, people).await
    }

    /// The account to display for `user`.
    #[must_use]
    pub fn shown(&self, user: UserId) -> UserId {
        self.0.get(&user).copied().unwrap_or(user)
    }

    /// Puts claimants in place of imported people.
    pub fn apply(&self, message: &mut MessageState) {
        if self.0.is_empty() {
            return;
        }
        message.by = self.shown(message.by);
        for person in message.mentions.users.iter().filter(|user| self.0.contains_key(user)) {
            message.text = message.text.replace(&format!("<@{person}>"), &format!("<@{}>", self.shown(*person)));
        }
        for users in
            message.reactions.iter_mut().map(|reacted| &mut reacted.users).chain([&mut message.mentions.users])
        {
            let mut seen = BTreeSet::new();
            *users = users.iter().map(|user| self.shown(*user)).filter(|user| seen.insert(*user)).collect();
        }
    }

    /// The account as which `user` makes a change: a person they have claimed, if the message or the reaction is that
    /// person's.
    pub(crate) fn acting_as(&self, user: UserId, change: &Change, message: &MessageState) -> UserId {
        let is_theirs = |person: &UserId| self.0.get(person) == Some(&user);
        let person = match change {
            Change::Edit(_) | Change::Delete(_) => Some(message.by).filter(is_theirs),
            Change::React(emoji) | Change::Unreact(emoji) => {
                let reacted = message.reactions.iter().find(|reacted| reacted.emoji == *message.as_reacted(emoji));
                reacted.and_then(|reacted| reacted.users.iter().copied().find(is_theirs))
            }
            Change::Pin | Change::Unpin | Change::Vote(_) | Change::ClosePoll => None,
        };
        person.unwrap_or(user)
    }
}

async fn accounts(metadata_cache: &MetadataCache, people: BTreeSet<UserId>) -> Vec<Arc<User>> {
    let (people, mut found): (Vec<UserId>, _) = (people.into_iter().collect(), Vec::new());
    for some in people.chunks(READS_AT_ONCE) {
        let reads: Vec<_> = some.iter().map(|user| metadata_cache.user(*user)).collect();
        found.extend(join_all(reads).await.into_iter().flatten().flatten());
    }
    found
}
