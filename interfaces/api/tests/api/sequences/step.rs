//! The steps of a sequence. A message is named by the number of the step that wrote it, and a thread by its first
//! message, so a step keeps its meaning when others are taken out.

use serde::{Deserialize, Serialize};

/// Ada owns the community, and does all that needs a permission. Eve exists only in imported archives.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum Who {
    Ada,
    Bob,
    Cyd,
    Eve,
}

pub(super) const PEOPLE: [Who; 3] = [Who::Ada, Who::Bob, Who::Cyd];

/// At first `General` and `Forum` are published, `Staff` is private, and `Club` needs a role that anyone may take.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum Place {
    General,
    Forum,
    Staff,
    Club,
    Thread(Id),
}

pub(super) const ROOMS: [Place; 4] = [Place::General, Place::Forum, Place::Staff, Place::Club];

pub(super) type Id = u32;

/// Added to a step's number for the second thing that it writes: a title, or the copy of a reply.
pub(super) const SECOND: Id = 100;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Mention {
    Nobody,
    Named(Who),
    Everyone,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Action {
    Send(Who, Place, Mention),
    /// Sends to a thread, and to its room.
    SendAlso(Who, Id),
    Reply(Who, Id),
    Post(Who),
    Edit(Id, Mention),
    Delete(Id),
    Forward(Who, Id, Place),
    /// Starts a thread, with or without a title.
    Thread(Who, Id, bool),
    /// Moves a message with its thread. Into another thread, that is a merge.
    Move(Id, Place),
    Rename(Id),
    /// The author of a thread's first message marks it as solved.
    Solve(Id),
    Save(Who, Id),
    Report(Who, Id),
    Read(Who, Place),
    Nickname(Who),
    TogglePrivate(Place),
    TogglePublished(Place),
    /// Lets somebody into a private room or the club, or out of it.
    ToggleGuest(Who, Place),
    DeleteRoom(Place),
    /// With a purge of all since the last `Wait`.
    Ban(Who),
    /// Lifts a ban, and joins again.
    Return(Who),
    /// With or without messages.
    Erase(Who, bool),
    /// Ten days pass.
    Wait,
    /// Limits a room to five days, which applies the limits of all rooms.
    Retention(Place),
    /// Adds a line to Eve's archive, and imports all of it again.
    Import(Place),
    /// Exports the community, and imports that as another.
    Export,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Step(pub(super) Id, pub(super) Action);

/// The name of a variant, in lower case.
pub(super) fn name_of(value: impl std::fmt::Debug) -> String {
    format!("{value:?}").split('(').next().unwrap_or_default().to_lowercase()
}
