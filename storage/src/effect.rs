//! Changes to metadata, as values. They are applied on their own by [`EffectStore::apply`], or in the same transaction
//! as the events that report them.
//!
//! Every effect is idempotent. Nodes send effects to a room's owner as JSON, so any new field must have a default.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, EntryId, RoomId, Seq, UserId},
    room::Parent,
};
use serde::{Deserialize, Serialize};

use crate::{
    claims::Claim,
    error::StoreError,
    files::FileEffect,
    integrations::Integration,
    jobs::Job,
    metadata::{Community, Invite, Member, Profile, Room, User},
    moderation::ModerationEffect,
};

/// One change to the metadata.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Effect {
    /// Creates or replaces an account's public part (see [`User`]); a new name must not be taken.
    PutUser(Box<User>),
    /// Sets the fields of a profile that are given, and clears those that are empty. An erased account stays as it is.
    UpdateProfile(UserId, Box<Profile>),
    /// Creates or replaces a community.
    PutCommunity(Box<Community>),
    /// Deletes a community with its rooms, members, invites, roles and moderation. Logs are kept.
    DeleteCommunity(CommunityId),
    /// Creates or replaces a room. A room that exists keeps its overwrites and message requests.
    PutRoom(Box<Room>),
    /// Deletes a room and its memberships. Its log is kept.
    DeleteRoom(RoomId),
    /// Makes a user a member of a community, or replaces the membership. Roles already held are kept, and so is
    /// the nickname unless another is given.
    PutMember(Member),
    /// Removes a user from a community and from those of its rooms that have their own membership.
    RemoveMember { community: CommunityId, user: UserId },
    /// Adds a user to a room that has its own membership.
    PutRoomMember { room: RoomId, user: UserId },
    /// Removes a user from a room that has its own membership.
    RemoveRoomMember { room: RoomId, user: UserId },
    /// Creates or replaces an invite.
    PutInvite(Box<Invite>),
    /// Revokes an invite.
    DeleteInvite(String),
    /// Clears a thread's name if it is still `name`, because the name came from a message that has been deleted.
    ForgetName { room: RoomId, name: String },
    /// Removes a thread's accepted answer, and marks it as not solved. Only the thread's own actor uses it.
    ClearAnswer(RoomId),
    /// Replaces a thread title that was taken from the parent message. Updates the thread's room and the
    /// `thread.created` event, each only if its title is still `from`.
    RetitleThread {
        /// The thread's room.
        thread: RoomId,
        /// Its message.
        parent: Parent,
        /// The old title.
        from: String,
        /// The new title.
        to: String,
    },
    /// Records that a message mentions `user`. `None` means everyone, except a user whose [`but_for`] id is also
    /// recorded.
    AddMention {
        /// Who is mentioned.
        user: Option<UserId>,
        room: RoomId,
        /// The event with the mention: the message or an edit of it.
        seq: Seq,
    },
    /// Removes a recorded mention.
    RemoveMention {
        /// Who was mentioned.
        user: Option<UserId>,
        room: RoomId,
        /// The event with the mention.
        seq: Seq,
    },
    /// Moves a read marker forward; an older seq changes nothing.
    PutMarker {
        user: UserId,
        room: RoomId,
        /// The newest seq read.
        seq: Seq,
    },
    /// Sets the initial read markers of a community's members when a room is opened to them. Skips those who
    /// already have a marker there or were members of the room.
    StartMarkers {
        community: CommunityId,
        room: RoomId,
        /// Events up to here count as read.
        seq: Seq,
    },
    /// Maps a name in an archive to its local id.
    PutImported {
        /// The community it was imported into.
        community: CommunityId,
        kind: ImportKind,
        /// The name in the archive.
        ext: String,
        /// The raw local id: the room's for a message or thread, or the user's.
        id: u64,
        /// The seq, for a message; else 0.
        seq: Seq,
    },
    /// Changes the roles or the moderation of a community.
    Moderation(CommunityId, Box<ModerationEffect>),
    /// Changes which files a message has.
    File(FileEffect),
    /// Creates or replaces a claim, and deletes the links and requests for its person.
    PutClaim(Box<Claim>),
    /// Deletes the claim of this imported person, and their link and requests.
    DeleteClaim(UserId),
    /// Deletes an account's private data: its password, sessions, markers, settings and lists.
    EraseUser(UserId),
    /// Erases an account and deletes its public part too. Only for one that no community or message refers to.
    DeleteUser(UserId),
    /// Creates or replaces a webhook or a bot.
    PutIntegration(Box<Integration>),
    /// Deletes a webhook with its deliveries, or a bot.
    DeleteIntegration(EntryId),
    /// Adds a job, unless one with its kind and key is stored.
    AddJob(Box<Job>),
    /// Forgets a name in an archive.
    DeleteImported {
        /// The community it was imported into.
        community: CommunityId,
        kind: ImportKind,
        /// The name in the archive.
        ext: String,
    },
}

impl ModerationEffect {
    /// This change, applied to `community`.
    #[must_use]
    pub fn of(self, community: CommunityId) -> Effect {
        Effect::Moderation(community, Box::new(self))
    }
}

/// Applies effects that no event reports.
#[async_trait]
pub trait EffectStore: Send + Sync + Debug {
    /// Applies effects in order, all or none.
    ///
    /// # Errors
    /// [`StoreError::Taken`] if a user's name is taken.
    async fn apply(&self, effects: &[Effect]) -> Result<(), StoreError>;
}

/// What a name in an archive refers to. The SQL stores use the number 5 for `sql/imported_spans.rs`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[repr(u8)]
pub enum ImportKind {
    /// A message id → room and seq.
    Message = 1,
    /// A user's name → user.
    User = 2,
    /// A thread (`room` LF `thread`) → the thread's room.
    Thread = 3,
    /// The title of a thread that the import has not reached yet.
    Title = 4,
    /// A person's id on their platform → user.
    PersonId = 6,
    /// A room's id on its platform → room.
    RoomId = 7,
    /// The name of a direct or group conversation → its room.
    Conversation = 8,
    /// The hash of a person's name that was removed here → user.
    RemovedName = 9,
    /// The id of a person whose messages were removed here → user.
    RemovedMessages = 10,
}

/// A placeholder id that exempts `user` from a mention of everyone: its author, or one who blocks them. Ids sort by time, so no account will
/// have this one for decades.
#[must_use]
pub const fn but_for(user: UserId) -> UserId {
    UserId::from_raw(i64::MAX.cast_unsigned().saturating_sub(user.raw()))
}
