//! Who may contact whom. Whatever brings a person into a conversation asks [`Rooms::contact`].
//!
//! Writing in an existing conversation, also by a forward or a scheduled message, needs the permission `send`. A block
//! or a ban takes that from both people of a conversation of two: see [`hubbub_storage::BlockStore::has_block`].

use std::{collections::BTreeMap, sync::Arc};

use futures_util::future::BoxFuture;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::{Event, EventBody},
    ids::{EntryId, RoomId, Seq, UserId},
    limits::GROUP_MEMBERS_MAX,
    permissions::Permissions,
    room::RoomKind,
};
use hubbub_storage::metadata::{RequestState, Room};

use super::Rooms;
use crate::answer::OrUnavailable as _;

/// Groups whose logs are read for one decision, the newest first. Older ones are not considered.
pub(super) const GROUPS_MAX: usize = 100;
/// The reads that look for the event by which somebody joined a group. The first has those who were there at the start.
const JOIN_READS: [usize; 3] = [2 * GROUP_MEMBERS_MAX, 200, 1_000];

/// What happens when a sender brings a recipient into a conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Contact {
    /// It begins at once.
    Direct,
    /// It is a message request.
    Request,
    /// The recipient has declined the sender, so it is declined from the start. The sender is not told.
    Declined,
    /// They share no community and no conversation.
    Unknown,
    /// The recipient is an imported person.
    Imported,
    /// The recipient has blocked the sender.
    Blocked,
    /// One is banned for good from a community of the other, and they share none.
    Banned,
}

impl Contact {
    /// The state in which the recipient gets the conversation.
    ///
    /// # Errors
    /// `bad_request`, `forbidden` or `not_found`, if the recipient does not get it.
    pub fn request(self) -> Result<Option<RequestState>, Refusal> {
        let forbidden = |message: &str| Err(Refusal::new(ErrorCode::Forbidden, message));
        match self {
            Self::Direct => Ok(None),
            Self::Request => Ok(Some(RequestState::Open)),
            Self::Declined => Ok(Some(RequestState::Declined)),
            Self::Unknown => Err(Refusal::not_found("user")),
            Self::Imported => {
                Err(Refusal::field("users", "an imported person cannot answer: write to a member instead"))
            }
            Self::Blocked => forbidden("somebody you have chosen does not accept conversations with you"),
            Self::Banned => forbidden("a ban keeps two of these people apart until they share a community again"),
        }
    }
}

impl Rooms {
    /// Decides what happens when `sender` brings `recipient` into a conversation with `others`.
    ///
    /// # Errors
    /// `unavailable`.
    pub fn contact<'a>(
        &'a self,
        sender: UserId,
        recipient: UserId,
        others: &'a [UserId],
    ) -> BoxFuture<'a, Result<Contact, Refusal>> {
        Box::pin(async move {
            let (store, metadata_cache) = (self.store(), self.metadata_cache());
            if !store.acquainted(sender, recipient).await.or_unavailable()? {
                return Ok(Contact::Unknown);
            }
            let Some(account) = metadata_cache.user(recipient).await? else { return Ok(Contact::Unknown) };
            if account.imported {
                return Ok(Contact::Imported);
            }
            if !store.blockers(&[recipient], sender).await.or_unavailable()?.is_empty() {
                return Ok(Contact::Blocked);
            }
            // Also the others, or a friend could bring a banned person back.
            for other in [others, &[sender]].concat() {
                if metadata_cache.are_parted_by_ban(other, recipient).await? {
                    return Ok(Contact::Banned);
                }
            }
            if account.bot || self.speaks_for_community_of(sender, recipient).await? {
                return Ok(Contact::Direct);
            }
            self.contact_by_answers(sender, recipient).await
        })
    }

    /// Whether `sender` moderates one of the recipient's communities, or is a bot that one of them has installed.
    /// Anyone can create a community, but the recipient has chosen to be in these.
    async fn speaks_for_community_of(&self, sender: UserId, recipient: UserId) -> Result<bool, Refusal> {
        let (metadata_cache, mut installed_by) = (self.metadata_cache(), None);
        if metadata_cache.user(sender).await?.is_some_and(|account| account.bot) {
            let bot = self.store().integration(EntryId::from_raw(sender.raw())).await.or_unavailable()?;
            installed_by = bot.map(|bot| bot.community);
        }
        for (community, permissions) in metadata_cache.communities_with_permissions(sender).await? {
            let moderates = [Permissions::TIMEOUT, Permissions::KICK, Permissions::BAN]
                .into_iter()
                .any(|one| permissions.has(one));
            if (moderates || installed_by == Some(community.id))
                && metadata_cache.member(community.id, recipient).await?.is_some()
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// What follows from the conversations that the recipient has accepted and declined.
    async fn contact_by_answers(&self, sender: UserId, recipient: UserId) -> Result<Contact, Refusal> {
        let (of_sender, of_recipient) =
            (self.conversations_of(sender).await?, self.conversations_of(recipient).await?);
        let (shared, unshared): (Vec<_>, Vec<_>) =
            of_recipient.values().rev().partition(|room| of_sender.contains_key(&room.id));
        let accepted: Vec<_> = shared.into_iter().filter(|room| !room.is_request_to(recipient)).collect();
        // Either of them may have left a declined group.
        let declined: Vec<_> = of_sender
            .values()
            .rev()
            .chain(unshared.into_iter().filter(|room| room.kind == RoomKind::Group))
            .filter(|room| room.is_declined_by(recipient))
            .collect();
        if !self.is_any_between(&declined, sender, recipient).await? {
            return Ok(if accepted.is_empty() { Contact::Request } else { Contact::Direct });
        }
        // Meeting the sender in somebody else's group does not take a decline back.
        let is_taken_back = self.is_any_between(&accepted, sender, recipient).await?
            || self.is_any_between(&accepted, recipient, sender).await?;
        Ok(if is_taken_back { Contact::Direct } else { Contact::Declined })
    }

    pub(super) async fn conversations_of(&self, user: UserId) -> Result<BTreeMap<RoomId, Arc<Room>>, Refusal> {
        let own = self.metadata_cache().own_rooms(user).await?;
        Ok(own.into_iter().filter(|room| room.community.is_none()).map(|room| (room.id, room)).collect())
    }

    /// Whether `rooms` has a direct conversation, or a group into which `sender` has brought `recipient`.
    async fn is_any_between(
        &self,
        rooms: &[&Arc<Room>],
        sender: UserId,
        recipient: UserId,
    ) -> Result<bool, Refusal> {
        if rooms.iter().any(|room| room.kind == RoomKind::Dm) {
            return Ok(true);
        }
        for room in &rooms[..rooms.len().min(GROUPS_MAX)] {
            if self.senders_of(room, recipient).await?.contains(&sender) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Who has brought `user` into a conversation. If the start of its log does not say, all the others count.
    pub(super) async fn senders_of(&self, room: &Room, user: UserId) -> Result<Vec<UserId>, Refusal> {
        let reads: &[usize] = if room.kind == RoomKind::Group { &JOIN_READS } else { &[] };
        let mut after = Seq(0);
        for &limit in reads {
            let events = self.store().events(room.id, after, limit).await.or_unavailable()?;
            let joined = events
                .iter()
                .filter_map(|event| Event::decode(&event.push).ok())
                .rfind(|event| matches!(event.body, EventBody::MemberJoined { user: joiner } if joiner == user));
            if let Some(joined) = joined {
                return Ok(vec![joined.by]);
            }
            let Some(last) = events.get(limit - 1) else { break };
            after = last.seq;
        }
        let people = self.metadata_cache().participants(room.id).await?;
        Ok(people.iter().copied().filter(|other| *other != user).collect())
    }
}
