//! A sample of each message between actors, as older nodes sent it, for tests and for `fuzz/`.

use std::time::Duration;

use bytes::Bytes;
use hubbub_protocol::{
    emoji::Emoji,
    event::EventClass,
    ids::{CommunityId, DeviceId, Epoch, MessageKey, NodeId, RoomId, Seq, SessionId, UserId},
    peer::{Envelope, PeerMessage},
    push::Status,
    time::Timestamp,
};

use super::wire::*;
use crate::{
    caller::Caller,
    heads::table::Commit,
    hot::{Cost, Counted, HotReport, Measure},
    room::{
        json::Json,
        mentions::MentionChange,
        request::{Change, NewPost, RoomReply, RoomRequest},
    },
    user::presence::{ChosenStatus, NodePresence, UserPresence},
};

/// Every message, packed, in the order of their numbers; some in several forms.
///
/// # Panics
/// Never: they are small.
#[must_use]
pub fn envelopes() -> Vec<Envelope> {
    let (room, user, seq) = (RoomId::from_raw(5), UserId::from_raw(7), Seq(9));
    let events = vec![Delivered {
        seq,
        class: EventClass::Members,
        former_member: Some(user),
        calls_everyone: None,
        push: Bytes::from_static(b"{}"),
    }];
    let rooms = vec![Counted {
        room,
        cost: Cost { events: 1, deliveries: 2, bytes: 3, cpu_ns: 4, ordering_ns: 0 },
        unsure: 5,
    }];
    let report = HotReport { period: Duration::from_millis(1_500), total: Cost::default(), rooms };
    let commit = Commit { room, after: Seq(8), head: seq, newest: (seq, user, Seq(0)), deletes: false };
    let replies = vec![
        RoomReply::Sent { seq, ts: Timestamp(3), repeat: true },
        RoomReply::Changed(Some(seq)),
        RoomReply::Thread { room, created: true },
        RoomReply::Seq(seq),
        RoomReply::Refused(json()),
    ];
    vec![
        packed(&RoomRequests { room, requests: requests() }),
        packed(&RoomReplies { replies: Some(replies) }),
        packed(&RoomReplies { replies: None }),
        packed(&Subscribe { room, people: 3 }),
        packed(&Subscribed { head: Some(seq), elsewhere: 4 }),
        packed(&Unsubscribe { room }),
        packed(&Deliver { room, events }),
        packed(&Head { room, head: seq }),
        packed(&MetadataChanged { metadata: metadata() }),
        packed(&Revoke { users: vec![user], rooms: vec![room], community: Some(CommunityId::from_raw(2)) }),
        packed(&Ack {}),
        packed(&GetConnectedUsers { community: None }),
        packed(&ConnectedUsers { users: vec![7, 8] }),
        packed(&PushToUsers {
            users: vec![user],
            push: Bytes::from_static(b"{}"),
            except: Some(SessionId::from_raw(1)),
        }),
        packed(&OldTakeOver { session: SessionId::from_raw(1), user }),
        packed(&OldTakeOverReply { snapshot: Some(Bytes::from_static(b"s")) }),
        packed(&Typing { room, user }),
        packed(&SignOut { device: DeviceId::from_raw(4) }),
        packed(&Mentioned { users: vec![user], room, seq }),
        packed(&UserReports { reports: reports() }),
        packed(&UserReportsReply { not_home: vec![user] }),
        packed(&ViaHome {
            users: vec![user],
            update: UserUpdate::Push { push: Bytes::from_static(b"{}"), except: None },
        }),
        packed(&ViaHome { users: vec![user], update: UserUpdate::Mention { room, seq } }),
        packed(&People { room, people: 2 }),
        packed(&PeopleElsewhere { room, people: 2 }),
        packed(&GetHotRooms { by: Measure::Bytes }),
        packed(&HotRoomsReport { report }),
        packed(&GetNodeStatus {}),
        packed(&NodeStatus { json: Bytes::from_static(b"{}") }),
        packed(&Spread { room, onward: vec![NodeId(3)], deliver: Bytes::from_static(b"d") }),
        packed(&Missed { room, nodes: vec![NodeId(3)] }),
        packed(&TakeOver { session: SessionId::from_raw(1), user, asked_at: Timestamp(3) }),
        packed(&TakeOverReply { snapshot: Some(Bytes::from_static(b"s")), refused: false }),
        packed(&TakeOverReply { snapshot: None, refused: true }),
        packed(&MentionsChanged {
            mention_change: MentionChange {
                room,
                by: user,
                before: vec![(None, seq)],
                after: vec![(Some(user), seq)],
            },
        }),
        packed(&GetMovedMarkers { user }),
        packed(&MovedMarkers { user, markers: vec![(room, seq)] }),
        packed(&RoomOpened { room, seq }),
        packed(&GetCommits { position: Some((1, 2)) }),
        packed(&Commits { journal: 1, from: 2, commits: vec![commit] }),
        packed(&Recheck { scope: Scope::Room(room), user: Some(user), has_left: false }),
        packed(&GetAudience { community: CommunityId::from_raw(2), who: Who::Viewers(room), without_sync: true }),
        packed(&BeganToRead { users: vec![user], markers: vec![(room, seq)] }),
        packed(&TracedRoomRequests {
            plain: RoomRequests { room, requests: Vec::new() },
            parents: vec![None, Some(hubbub_trace::Parent { trace: [1; 16], span: [2; 8] })],
        }),
    ]
}

fn json<T>() -> Json<T> {
    Json::Encoded(Bytes::from_static(b"\"x\""))
}

fn packed(message: &impl PeerMessage) -> Envelope {
    Envelope::pack(0, message).expect("small")
}

fn requests() -> Vec<RoomRequest> {
    let (user, seq) = (UserId::from_raw(7), Seq(9));
    let caller = Caller { user, device: DeviceId::from_raw(4) };
    let post = NewPost {
        key: MessageKey(uuid::Uuid::from_u128(6)),
        text: "hé".into(),
        reply_to: Some(seq),
        files: vec!["f".into()],
        retry: true,
        extras: None,
    };
    let changes = [
        Change::Edit("e".into()),
        Change::Delete(Some("d".into())),
        Change::React(thumb()),
        Change::Unreact(thumb()),
        Change::Pin,
        Change::Unpin,
    ];
    let mut requests = vec![RoomRequest::Post { caller, post }];
    requests.extend(changes.into_iter().map(|change| RoomRequest::Change { caller, seq, change }));
    requests.push(RoomRequest::Thread { by: user, seq, thread: json() });
    requests.push(RoomRequest::Record { record: json(), effects: json() });
    requests.push(RoomRequest::Import { first: seq, events: vec![json()], effects: json() });
    requests
}

fn thumb() -> Emoji {
    Emoji::parse("👍").expect("an emoji")
}

fn metadata() -> Vec<MetadataChange> {
    let (room, user, community) = (RoomId::from_raw(5), UserId::from_raw(7), CommunityId::from_raw(2));
    vec![
        MetadataChange::Room { room, community: Some(community) },
        MetadataChange::Rules { room, archived: true, slow_mode_s: 30 },
        MetadataChange::Community(community),
        MetadataChange::User(user),
        MetadataChange::Member { community, user },
        MetadataChange::RoomMember { room, user },
        MetadataChange::RoomsOfMember { rooms: vec![room], user },
    ]
}

fn reports() -> Vec<(UserId, Report)> {
    let user = UserId::from_raw(7);
    let at = (Timestamp(3), NodeId(2));
    let chosen = Some(ChosenStatus { status: Status::Idle, text: Some("away".into()), emoji: Some(thumb()), at });
    let of_node =
        NodePresence { sessions: true, devices: false, leaving: true, watched: false, chosen: chosen.clone() };
    let of_home = UserPresence { present: true, chosen, settled: false };
    vec![(user, Report::OfNode(of_node, Epoch(8))), (user, Report::OfHome(of_home))]
}

#[cfg(test)]
mod tests {
    use super::*;

    /// When this fails, nodes of two releases no longer understand each other.
    #[test]
    fn wire_encoding_matches_golden_file() {
        let lines = envelopes().into_iter().map(|Envelope { kind, body, .. }| {
            let hex: String = body.iter().map(|byte| format!("{byte:02x}")).collect();
            format!("{kind} {hex}")
        });
        let golden = include_str!("golden/messages.txt");
        assert_eq!(lines.collect::<Vec<_>>(), golden.lines().collect::<Vec<_>>());
    }

    /// Kind numbers are never reused.
    #[test]
    fn message_kinds_are_unique() {
        let numbers: Vec<u16> = KINDS.iter().map(|(number, _)| *number).collect();
        assert_eq!(numbers, (100..141).collect::<Vec<_>>(), "{KINDS:?}");
    }

    #[test]
    fn every_message_has_a_sample_that_round_trips() {
        let mut numbers: Vec<u16> = envelopes().iter().map(|envelope| envelope.kind).collect();
        numbers.dedup();
        assert_eq!(numbers, KINDS.iter().map(|(number, _)| *number).collect::<Vec<_>>());
        for envelope in envelopes() {
            assert!(probe(&envelope), "{envelope:?}");
        }
    }
}
