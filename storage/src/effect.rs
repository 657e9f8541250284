//! Changes of facts, as values: applied alone by [`EffectStore::apply`], or in the same
//! transaction as the events that tell of them.
//!
//! Every effect is idempotent: applying it twice leaves what applying it once leaves. Nodes send effects
//! to a room's owner as JSON, so a field is only ever added with a default.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, RoomId, Seq, UserId},
    room::Parent,
};
use serde::{Deserialize, Serialize};

use crate::{
    error::StoreError,
    facts::{Community, Invite, Member, Room, User},
};

/// One change of facts.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Effect {
    /// Makes or replaces an account's public part (see [`User`]); a new name must be free.
    PutUser(Box<User>),
    /// Makes or replaces a community.
    PutCommunity(Box<Community>),
    /// Forgets a community, its rooms, members and invites. Logs stay.
    DeleteCommunity(CommunityId),
    /// Makes or replaces a room.
    PutRoom(Box<Room>),
    /// Forgets a room and its members. Its log stays.
    DeleteRoom(RoomId),
    /// Makes a user a member of a community, or replaces the membership.
    PutMember(Member),
    /// Ends a membership, and those in the community's rooms of own membership.
    RemoveMember {
        /// The community.
        community: CommunityId,
        /// The user.
        user: UserId,
    },
    /// Makes a user a member of a room of own membership.
    PutRoomMember {
        /// The room.
        room: RoomId,
        /// The user.
        user: UserId,
    },
    /// Ends it.
    RemoveRoomMember {
        /// The room.
        room: RoomId,
        /// The user.
        user: UserId,
    },
    /// Makes or replaces an invite.
    PutInvite(Box<Invite>),
    /// Revokes an invite.
    DeleteInvite(String),
    /// Takes its name from a thread, if it has this one still: it was called by words of a message that is deleted.
    ForgetName {
        /// The room.
        room: RoomId,
        /// The name.
        name: String,
    },
    /// Replaces a thread's title that was taken from its message: in the thread's room and in the `thread.created` event,
    /// in each only if it is still `from`.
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
    /// Notes that a message mentions `user`; `None` stands for everyone, but for whom [`but_for`] is noted beside.
    AddMention {
        /// Who is mentioned.
        user: Option<UserId>,
        /// The room.
        room: RoomId,
        /// The event that does: the message, or its edit.
        seq: Seq,
    },
    /// Takes such a note back.
    RemoveMention {
        /// Who was mentioned.
        user: Option<UserId>,
        /// The room.
        room: RoomId,
        /// The event that did.
        seq: Seq,
    },
    /// Moves a read marker forward; an older seq changes nothing.
    PutMarker {
        /// Whose.
        user: UserId,
        /// The room.
        room: RoomId,
        /// The newest seq read.
        seq: Seq,
    },
    /// Lets the members of a community begin to read at an event of a room, unless they have read there or have been its
    /// members: it was opened to them.
    StartMarkers {
        /// The community.
        community: CommunityId,
        /// The room.
        room: RoomId,
        /// What was said up to here is no news.
        seq: Seq,
    },
    /// Notes what a name of an archive became here.
    PutImported {
        /// The community it was imported into.
        community: CommunityId,
        /// What kind of name.
        kind: ImportKind,
        /// The archive's name.
        ext: String,
        /// The raw id it became: of the room of a message or thread, or of a user.
        id: u64,
        /// The seq, for a message; else 0.
        seq: Seq,
    },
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

/// What kind of thing an archive's name names. The SQL stores use the number 5 for `sql/imported_spans.rs`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[repr(u8)]
pub enum ImportKind {
    /// A message id → room and seq.
    Message = 1,
    /// A user's name → user.
    User = 2,
    /// A thread (`room` LF `thread`) → the thread's room.
    Thread = 3,
    /// A title for a thread that has not been met yet.
    Title = 4,
}

/// Stands for a mention of everyone that does not count for `user`, who made it. Ids sort by time, so this is one that
/// no account will have for decades.
#[must_use]
pub const fn but_for(user: UserId) -> UserId {
    UserId::from_raw(i64::MAX.cast_unsigned().saturating_sub(user.raw()))
}
