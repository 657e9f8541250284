//! The messages between nodes' actors, with their kind numbers. Numbers are permanent, and extending a type needs a new
//! one; a test in `samples.rs` enforces this.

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

        /// Every kind number with its message name.
        pub const KINDS: &[(u16, &str)] = &[$(($number, stringify!($name))),*];
    };
}

messages! {
    /// To a room's owner: requests in the order in which they are to be executed. Answered by [`RoomReplies`].
    100 RoomRequests {
        room: RoomId,
        /// At most [`super::queues::BATCH_REQUESTS_MAX`].
        requests: Vec<RoomRequest>,
    }
    /// One for each request; none when the receiver does not order the room (now).
    101 RoomReplies {
        /// In the order of the requests.
        replies: Option<Vec<RoomReply>>,
    }
    /// To a room's owner: subscribe the sender's relay. Answered by [`Subscribed`].
    102 Subscribe {
        room: RoomId,
        /// How many people follow it there.
        people: u64,
    }
    /// The newest seq on disk; what comes after is sent. `None` when the receiver does not order the room (now).
    103 Subscribed {
        head: Option<Seq>,
        /// The online count on all nodes but the subscriber.
        elsewhere: u64,
    }
    /// To a room's owner: the sender's relay has ended.
    104 Unsubscribe {
        room: RoomId,
    }
    /// From a room's owner: events that are on disk, in order.
    105 Deliver {
        room: RoomId,
        events: Vec<Delivered>,
    }
    /// From a room's owner: the newest seq on disk, for a receiver that may have missed some.
    106 Head {
        room: RoomId,
        head: Seq,
    }
    /// To every node: this metadata has changed. Answered by [`Ack`] once it is invalidated.
    107 MetadataChanged {
        metadata: Vec<MetadataChange>,
    }
    /// To every node: stop delivering these rooms to these users. Answered by [`Ack`] once in effect.
    108 Revoke {
        users: Vec<UserId>,
        rooms: Vec<RoomId>,
        /// The community that they were removed from, if they are to be notified.
        community: Option<CommunityId>,
    }
    /// Acknowledges a request.
    109 Ack {}
    /// To every node: who has a session there, and is a member of the community, if one is named. Answered by
    /// [`ConnectedUsers`].
    110 GetConnectedUsers {
        community: Option<CommunityId>,
    }
    /// Raw user ids.
    111 ConnectedUsers {
        users: Vec<u64>,
    }
    /// To a node that has devices of these users: a push for them. Usually from the users' home. As a request it is
    /// answered by [`Ack`].
    112 PushToUsers {
        users: Vec<UserId>,
        /// The push, as JSON.
        push: Bytes,
        /// A session that is left out.
        except: Option<SessionId>,
    }
    /// The earlier form of [`TakeOver`], without a timestamp. Answered by [`OldTakeOverReply`].
    113 OldTakeOver {
        session: SessionId,
        user: UserId,
    }
    /// The session's snapshot, if the responding node had the session and has given it up.
    114 OldTakeOverReply {
        /// The stored form of a session's snapshot.
        snapshot: Option<Bytes>,
    }
    /// A datagram to a room's owner, and from there to the subscribers: a user is typing.
    115 Typing {
        room: RoomId,
        user: UserId,
    }
    /// To every node: end the sessions of this device.
    116 SignOut {
        device: DeviceId,
    }
    /// To a node that has sessions of these users: this message mentions them. Usually from the users' home.
    117 Mentioned {
        /// Who is mentioned.
        users: Vec<UserId>,
        room: RoomId,
        /// The message.
        seq: Seq,
    }
    /// To a home: the sender's state for its users. From a home: their presence. Answered by [`UserReportsReply`].
    118 UserReports {
        /// Full states; the newest wins.
        reports: Vec<(UserId, Report)>,
    }
    /// Acknowledges the reports.
    119 UserReportsReply {
        /// Users whose reports were rejected because they are not homed on the responding node.
        not_home: Vec<UserId>,
    }
    /// To the home of users: forward this to the nodes that have them, except the sender. As a request it is answered
    /// by [`Ack`] once they have it.
    120 ViaHome {
        users: Vec<UserId>,
        update: UserUpdate,
    }
    /// To a room's owner: the room's online count on the sender.
    121 People {
        room: RoomId,
        people: u64,
    }
    /// From a room's owner: the room's online count on all nodes but the receiver.
    122 PeopleElsewhere {
        room: RoomId,
        people: u64,
    }
    /// To every node: which rooms cost it most? Answered by [`HotRoomsReport`].
    123 GetHotRooms {
        by: Measure,
    }
    /// A node's most expensive rooms.
    124 HotRoomsReport {
        report: HotReport,
    }
    /// To every node: request its status for an operator. Answered by [`NodeStatus`].
    125 GetNodeStatus {}
    /// A node's status.
    126 NodeStatus {
        /// As JSON, which each release may add to.
        json: Bytes,
    }
    /// From a room's owner or a forwarder: events to deliver and to forward.
    127 Spread {
        room: RoomId,
        /// The nodes to forward to.
        onward: Vec<NodeId>,
        /// The body of a [`Deliver`].
        deliver: Bytes,
    }
    /// To a room's owner: these nodes may have missed events that the sender should have forwarded.
    128 Missed {
        room: RoomId,
        nodes: Vec<NodeId>,
    }
    /// To every node: the session's client has reconnected to the sender. Answered by [`TakeOverReply`].
    129 TakeOver {
        session: SessionId,
        user: UserId,
        /// When the sender received the resume, by its clock.
        asked_at: Timestamp,
    }
    /// The session's snapshot, if the responding node had the session and has given it up.
    130 TakeOverReply {
        /// The stored form of a session's snapshot.
        snapshot: Option<Bytes>,
        /// The responding node keeps the session, because the client reconnected there more recently.
        refused: bool,
    }
    /// To every node: the mentions of a message have changed, or it mentions everyone.
    131 MentionsChanged {
        mention_change: MentionChange,
    }
    /// To a user's home: request the recently moved markers. Answered by [`MovedMarkers`].
    132 GetMovedMarkers {
        user: UserId,
    }
    /// Read markers that have moved; the store may not have them yet. Earlier releases send it for [`BeganToRead`].
    133 MovedMarkers {
        user: UserId,
        /// By room.
        markers: Vec<(RoomId, Seq)>,
    }
    /// A room was opened to its community; members without a marker start at its head.
    134 RoomOpened {
        room: RoomId,
        /// The newest event.
        seq: Seq,
    }
    /// To a shard owner: subscribe to its commits. Answered by [`Commits`].
    135 GetCommits {
        /// The journal that the sender has heard so far, and the number of the next commit that it needs.
        position: Option<(u64, u64)>,
    }
    /// Commits of the sender's rooms.
    136 Commits {
        /// Numbers count within one journal, which lasts as long as the sender's process.
        journal: u64,
        /// The number of the first commit.
        from: u64,
        /// In order.
        commits: Vec<Commit>,
    }
    /// To every node: end the subscriptions that have lost permission. Answered by [`Ack`] once in effect.
    137 Recheck {
        scope: Scope,
        /// The affected user; `None` for all users.
        user: Option<UserId>,
        /// Whether the user was removed from the community, and is to be told of it.
        has_left: bool,
    }
    /// To every node: which of these members have a session there? Answered by [`ConnectedUsers`].
    138 GetAudience {
        community: CommunityId,
        /// Which of its members.
        who: Who,
        /// Whether only sessions without the intent `sync` count.
        without_sync: bool,
    }
    /// To every node: these users have joined, and begin to read at these markers, which are stored. Answered by
    /// [`Ack`].
    139 BeganToRead {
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
    /// A room's posting rules.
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

/// An update for users on any node.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum UserUpdate {
    /// A push for all devices except one session's.
    Push { push: Bytes, except: Option<SessionId> },
    /// Somebody mentions them.
    Mention { room: RoomId, seq: Seq },
}

/// What one node reports of a user to another. New variants go to the end.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Report {
    /// To the home: the sender's state for the user, with the epoch that it knows for the home's shard.
    OfNode(NodePresence, Epoch),
    /// From the home: the user's presence.
    OfHome(UserPresence),
}

/// An event on its way to a relay of another node.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Delivered {
    pub seq: Seq,
    /// Determines which intents receive the event.
    pub class: EventClass,
    /// The member whom the event removes from the room.
    pub former_member: Option<UserId>,
    /// The author, when everyone is mentioned.
    pub calls_everyone: Option<UserId>,
    /// The push, as JSON.
    pub push: Bytes,
}
