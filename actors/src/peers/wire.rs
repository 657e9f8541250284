//! What the actors of one node send to those of another, and the numbers of it. A number is for ever; enums and
//! structs grow only with a new number, and a test in `samples.rs` fails when somebody forgets.

use bytes::Bytes;
use hubbub_protocol::{
    event::EventClass,
    ids::{CommunityId, DeviceId, Epoch, NodeId, RoomId, Seq, SessionId, UserId},
    peer::PeerMessage,
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

use crate::{
    heads::table::Commit,
    hot::{HotReport, Measure},
    room::{
        mentions::MentionChange,
        request::{RoomReply, RoomRequest},
    },
    user::presence::{NodePresence, UserPresence},
};

macro_rules! messages {
    ($($(#[$doc:meta])* $number:literal $name:ident { $($(#[$field_doc:meta])* $field:ident: $of:ty),* $(,)? })*) => {
        $(
            $(#[$doc])*
            #[derive(Debug, Clone, Serialize, Deserialize)]
            pub struct $name {
                $($(#[$field_doc])* pub $field: $of,)*
            }

            impl PeerMessage for $name {
                const KIND: u16 = $number;
            }
        )*

        /// Whether it is a well-formed message between actors, for tests and fuzzing.
        #[cfg(any(test, feature = "probe"))]
        #[must_use]
        pub fn probe(envelope: &hubbub_protocol::peer::Envelope) -> bool {
            match envelope.kind {
                $($number => envelope.probe::<$name>(),)*
                _ => false,
            }
        }

        /// Every number and what it stands for.
        pub const KINDS: &[(u16, &str)] = &[$(($number, stringify!($name))),*];
    };
}

messages! {
    /// To a room's owner: requests in the order in which they are to be carried out. Answered by [`RoomReplies`].
    100 RoomRequests {
        /// The room.
        room: RoomId,
        /// At most [`super::queues::BATCH_REQUESTS_MAX`].
        requests: Vec<RoomRequest>,
    }
    /// One for each request; none when the receiver does not order the room (now).
    101 RoomReplies {
        /// In the order of the requests.
        replies: Option<Vec<RoomReply>>,
    }
    /// To a room's owner: a relay of the sender's wants the room's events from now on. Answered by [`Subscribed`].
    102 Subscribe {
        /// The room.
        room: RoomId,
        /// How many people follow it there.
        people: u64,
    }
    /// The newest seq on disk; what comes after is sent. `None` when the receiver does not order the room (now).
    103 Subscribed {
        /// The seq.
        head: Option<Seq>,
        /// How many people follow the room on other nodes than the asker's.
        elsewhere: u64,
    }
    /// To a room's owner: the sender's relay has ended.
    104 Unsubscribe {
        /// The room.
        room: RoomId,
    }
    /// From a room's owner: events that are on disk, in order.
    105 Deliver {
        /// The room.
        room: RoomId,
        /// The events.
        events: Vec<Delivered>,
    }
    /// From a room's owner: the newest seq on disk, for a receiver that may have missed some.
    106 Head {
        /// The room.
        room: RoomId,
        /// The seq.
        head: Seq,
    }
    /// To every node: this metadata has changed. Answered by [`Ack`] once it is invalidated.
    107 MetadataChanged {
        /// The metadata.
        metadata: Vec<MetadataChange>,
    }
    /// To every node: hand nothing more of these rooms to these users. Answered by [`Ack`] once that is so.
    108 Revoke {
        /// The users.
        users: Vec<UserId>,
        /// The rooms.
        rooms: Vec<RoomId>,
        /// The community they were removed from, to be told of it.
        community: Option<CommunityId>,
    }
    /// It is so.
    109 Ack {}
    /// To every node: who has a session there, and is a member of the community, if one is named. Answered by
    /// [`ConnectedUsers`].
    110 GetConnectedUsers {
        /// The community.
        community: Option<CommunityId>,
    }
    /// Raw user ids.
    111 ConnectedUsers {
        /// By number.
        users: Vec<u64>,
    }
    /// To a node that has devices of these users: a push for them. Usually from the users' home. As a request it is
    /// answered by [`Ack`].
    112 PushToUsers {
        /// The users.
        users: Vec<UserId>,
        /// The push, as JSON.
        push: Bytes,
        /// A session that is left out.
        except: Option<SessionId>,
    }
    /// What [`TakeOver`] was before it had a time. Answered by [`OldTakeOverReply`].
    113 OldTakeOver {
        /// The session.
        session: SessionId,
        /// Whose it is.
        user: UserId,
    }
    /// What the session followed, if the answering node had it; it has it no longer.
    114 OldTakeOverReply {
        /// The stored form of a session's snapshot.
        snapshot: Option<Bytes>,
    }
    /// A datagram to a room's owner, and from there to the subscribers: somebody types.
    115 Typing {
        /// The room.
        room: RoomId,
        /// Who.
        user: UserId,
    }
    /// To every node: end the sessions of this device.
    116 SignOut {
        /// The device.
        device: DeviceId,
    }
    /// To a node that has sessions of these users: this message mentions them. Usually from the users' home.
    117 Mentioned {
        /// Who is mentioned.
        users: Vec<UserId>,
        /// The room.
        room: RoomId,
        /// The message.
        seq: Seq,
    }
    /// To the home of users, what the sender has of them; from the home, their presence. Answered by [`UserReportsReply`].
    118 UserReports {
        /// Whole states; the newest one alone counts.
        reports: Vec<(UserId, Report)>,
    }
    /// The reports are taken.
    119 UserReportsReply {
        /// Users whose home the answering node is not: what was reported to it of them is not taken.
        not_home: Vec<UserId>,
    }
    /// To the home of users: send this on to the nodes that have them, except the sender. As a request it is answered by
    /// [`Ack`] once they have it.
    120 ViaHome {
        /// The users.
        users: Vec<UserId>,
        /// What is for them.
        update: UserUpdate,
    }
    /// To a room's owner: so many people follow it on the sender now.
    121 People {
        /// The room.
        room: RoomId,
        /// How many.
        people: u64,
    }
    /// From a room's owner: so many people follow it on other nodes than the receiver.
    122 PeopleElsewhere {
        /// The room.
        room: RoomId,
        /// How many.
        people: u64,
    }
    /// To every node: which rooms cost it most? Answered by [`HotRoomsReport`].
    123 GetHotRooms {
        /// By what.
        by: Measure,
    }
    /// Those rooms.
    124 HotRoomsReport {
        /// What they cost.
        report: HotReport,
    }
    /// To every node, for an operator: how is it? Answered by [`NodeStatus`].
    125 GetNodeStatus {}
    /// What it says of itself.
    126 NodeStatus {
        /// As JSON, which each release may add to.
        json: Bytes,
    }
    /// From a room's owner, or who sends for it: events for the receiver, and for others that it sends them on to.
    127 Spread {
        /// The room.
        room: RoomId,
        /// The others.
        onward: Vec<NodeId>,
        /// The body of a [`Deliver`].
        deliver: Bytes,
    }
    /// To a room's owner: these nodes may have missed events that the sender should have sent on.
    128 Missed {
        /// The room.
        room: RoomId,
        /// The nodes.
        nodes: Vec<NodeId>,
    }
    /// To every node: the session's client is back, on the sender. Answered by [`TakeOverReply`].
    129 TakeOver {
        /// The session.
        session: SessionId,
        /// Whose it is.
        user: UserId,
        /// When the sender was asked, by its clock.
        asked_at: Timestamp,
    }
    /// What the session followed, if the answering node had it; it has it no longer.
    130 TakeOverReply {
        /// The stored form of a session's snapshot.
        snapshot: Option<Bytes>,
        /// The answering node keeps the session, for a client that was back there later.
        refused: bool,
    }
    /// To every node: the mentions of a message have changed, or it mentions everyone.
    131 MentionsChanged {
        /// How.
        mention_change: MentionChange,
    }
    /// To the home of a user: what has the user read a moment ago? Answered by [`MovedMarkers`].
    132 GetMovedMarkers {
        /// Who.
        user: UserId,
    }
    /// Read markers that have moved; the store may not have them yet. Earlier releases send it for [`BeganToRead`].
    133 MovedMarkers {
        /// Whose.
        user: UserId,
        /// By room.
        markers: Vec<(RoomId, Seq)>,
    }
    /// A room was opened to its community: who has never read there begins at its end.
    134 RoomOpened {
        /// The room.
        room: RoomId,
        /// The newest event.
        seq: Seq,
    }
    /// To an owner of shards: send its commits, now and from now on. Answered by [`Commits`].
    135 GetCommits {
        /// The journal that the sender has heard so far, and the number of the next commit that it needs.
        position: Option<(u64, u64)>,
    }
    /// How far the sender's rooms have got.
    136 Commits {
        /// Numbers count within one journal, which lasts as long as the sender's process.
        journal: u64,
        /// The number of the first commit.
        from: u64,
        /// In order.
        commits: Vec<Commit>,
    }
    /// To every node: permissions may have been lost; end the subscriptions that have none. Answered by [`Ack`] once that is so.
    137 Recheck {
        /// Where.
        scope: Scope,
        /// Whose, unless it may be anybody's.
        user: Option<UserId>,
        /// Whether the user was removed from the community, and is to be told of it.
        has_left: bool,
    }
    /// To every node: which of these members have a session there? Answered by [`ConnectedUsers`].
    138 GetAudience {
        /// The community.
        community: CommunityId,
        /// Which of its members.
        who: Who,
        /// Whether only sessions without the intent `sync` count.
        without_sync: bool,
    }
    /// To every node: these users have joined, and begin to read at these markers, which are stored. Answered by [`Ack`].
    139 BeganToRead {
        /// Who.
        users: Vec<UserId>,
        /// By room; the same for each of them.
        markers: Vec<(RoomId, Seq)>,
    }
    /// [`RoomRequests`] of which some are traced. An earlier release rejects it, and is then sent the plain one.
    140 TracedRoomRequests {
        plain: RoomRequests,
        /// For each request.
        parents: Vec<Option<hubbub_trace::Parent>>,
    }
}

/// The rooms in which permissions may have been lost, each with its threads.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Scope {
    /// All of a community's, and its log.
    Community(CommunityId),
    /// One room or conversation.
    Room(RoomId),
}

/// Some members of a community.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Who {
    /// All.
    Members,
    /// These, by id.
    Users(Vec<UserId>),
    /// Those who see a room.
    Viewers(RoomId),
    /// Those who do not.
    Outsiders(RoomId),
    /// Those who have these permission bits in the community.
    Holders(u64),
}

/// Which metadata has changed in the store. New variants go to the end.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum MetadataChange {
    /// A room's metadata, and the list of its community's rooms.
    Room { room: RoomId, community: Option<CommunityId> },
    /// What a room allows.
    Rules { room: RoomId, archived: bool, slow_mode_s: u32 },
    /// A community's.
    Community(CommunityId),
    /// An account's.
    User(UserId),
    /// A membership of a community.
    Member { community: CommunityId, user: UserId },
    /// A membership of a room.
    RoomMember { room: RoomId, user: UserId },
    /// A user's memberships of the rooms of a community that was left. Without rooms: the user's roles or timeout.
    /// With only a community's log: the user's nickname there.
    RoomsOfMember { rooms: Vec<RoomId>, user: UserId },
}

/// What is for users, wherever they are.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum UserUpdate {
    /// A push for every device but one session's.
    Push { push: Bytes, except: Option<SessionId> },
    /// Somebody mentions them.
    Mention { room: RoomId, seq: Seq },
}

/// What one node reports of a user to another. New variants go to the end.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Report {
    /// To the home: what the sender has of the user, under the epoch of the home's shard that it knows.
    OfNode(NodePresence, Epoch),
    /// From the home: the user's presence.
    OfHome(UserPresence),
}

/// An event on its way to a relay of another node.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Delivered {
    /// Its place.
    pub seq: Seq,
    /// Who wants it.
    pub class: EventClass,
    /// Who is no member of the room any more.
    pub former_member: Option<UserId>,
    /// The author, when everyone is mentioned.
    pub calls_everyone: Option<UserId>,
    /// The push, as JSON.
    pub push: Bytes,
}
