//! Handles messages from the actors of other nodes.

use std::{sync::Arc, time::Instant};

use bytes::Bytes;
use hubbub_protocol::{
    ids::NodeId,
    peer::{BoxFuture, Envelope, LinkState, PeerInbox, PeerMessage, Rejection, Stream},
};
use hubbub_trace::Span;
use tokio::sync::oneshot;

use super::{
    Invalidator, Notifier, Peers,
    room_links::RoomLinks,
    wire::{
        Ack, BeganToRead, Commits, ConnectedUsers, Deliver, GetAudience, GetCommits, GetConnectedUsers,
        GetHotRooms, GetMovedMarkers, GetNodeStatus, Head, HotRoomsReport, Mentioned, MentionsChanged,
        MetadataChanged, Missed, MovedMarkers, NodeStatus, OldTakeOver, OldTakeOverReply, People, PeopleElsewhere,
        PushToUsers, Recheck, Revoke, RoomOpened, RoomReplies, RoomRequests, SignOut, Spread, Subscribe,
        Subscribed, TakeOver, TakeOverReply, TracedRoomRequests, Typing, Unsubscribe, UserReports, ViaHome,
    },
};
use crate::{
    env::Callbacks,
    heads::Heads,
    hot::HotRooms,
    room::{RoomReply, Rooms},
    session::{SessionRegistry, opening::TakeOverOutcome},
    user::Users,
};

#[derive(Debug)]
pub struct Dependencies {
    /// Packs replies.
    pub(crate) peers: Peers,
    /// Rooms that are ordered here.
    pub(crate) rooms: Rooms,
    pub(crate) links: Arc<RoomLinks>,
    pub(crate) heads: Arc<Heads>,
    pub(crate) notifier: Arc<Notifier>,
    /// Changed metadata and lost permissions.
    pub(crate) invalidator: Arc<Invalidator>,
    /// For session takeover and sign-out.
    pub(crate) sessions: Arc<SessionRegistry>,
    pub(crate) users: Users,
    pub(crate) hot: Arc<HotRooms>,
    pub(crate) callbacks: Arc<Callbacks>,
}

/// The inbox of a node's actors. Unknown messages are passed to the next inbox.
#[derive(Debug, Clone)]
pub struct HubInbox {
    deps: Arc<Dependencies>,
}

type Answer = Result<Envelope, Rejection>;

fn ready(answer: Answer) -> BoxFuture<Answer> {
    Box::pin(std::future::ready(answer))
}

impl HubInbox {
    pub(crate) fn new(deps: Dependencies) -> Self {
        Self { deps: Arc::new(deps) }
    }

    fn packed(&self, message: &impl PeerMessage) -> Answer {
        self.deps.peers.pack(message).ok_or(Rejection::Malformed)
    }

    /// Carries out requests to a room, if this node orders it.
    fn room_requests(&self, RoomRequests { room, requests }: RoomRequests, spans: Vec<Span>) -> BoxFuture<Answer> {
        if !self.deps.rooms.is_local(room) {
            return ready(self.packed(&RoomReplies { replies: None }));
        }
        let inbox = self.clone();
        Box::pin(async move {
            let replies = inbox.deps.rooms.execute(room, requests, spans).await;
            let replies = Some(replies.into_iter().map(RoomReply::to_send).collect());
            inbox.packed(&RoomReplies { replies })
        })
    }

    fn subscribe(&self, from: NodeId, Subscribe { room, people }: Subscribe) -> BoxFuture<Answer> {
        if !self.deps.rooms.is_local(room) {
            return ready(self.packed(&Subscribed { head: None, elsewhere: 0 }));
        }
        let (reply, receiver) = oneshot::channel();
        // Done synchronously, so that a later unsubscribe cannot overtake it.
        self.deps.rooms.subscribe_node(room, from, people, reply);
        let inbox = self.clone();
        Box::pin(async move {
            let head = receiver.await.ok();
            let elsewhere = inbox.deps.rooms.people_elsewhere(room, from);
            inbox.packed(&Subscribed { head, elsewhere })
        })
    }

    fn answer_request(&self, from: NodeId, envelope: &Envelope) -> Result<BoxFuture<Answer>, Rejection> {
        let inbox = self.clone();
        Ok(match envelope.kind {
            RoomRequests::KIND => self.room_requests(envelope.open()?, Vec::new()),
            TracedRoomRequests::KIND => {
                let TracedRoomRequests { plain, parents } = envelope.open()?;
                let span =
                    |parent: Option<_>| parent.map(|parent| Span::of_peer("room", parent)).unwrap_or_default();
                self.room_requests(plain, parents.into_iter().map(span).collect())
            }
            Subscribe::KIND => self.subscribe(from, envelope.open()?),
            MetadataChanged::KIND => {
                self.deps.invalidator.forget(&envelope.open::<MetadataChanged>()?.metadata);
                ready(self.packed(&Ack {}))
            }
            Revoke::KIND => {
                let revoke: Revoke = envelope.open()?;
                Box::pin(async move {
                    inbox.deps.invalidator.revoke_here(&revoke).await;
                    inbox.packed(&Ack {})
                })
            }
            Recheck::KIND => {
                let (invalidator, recheck) = (self.deps.invalidator.clone(), envelope.open::<Recheck>()?);
                // In its own task, so that it is finished even if the sender stops waiting.
                let rechecked = tokio::spawn(async move { invalidator.recheck_here(&recheck).await });
                Box::pin(async move {
                    let _ = rechecked.await;
                    inbox.packed(&Ack {})
                })
            }
            GetAudience::KIND => {
                let request: GetAudience = envelope.open()?;
                Box::pin(async move {
                    let users = inbox.deps.notifier.audience_here(&request).await;
                    inbox.packed(&ConnectedUsers { users: users.into_iter().map(|user| user.raw()).collect() })
                })
            }
            GetConnectedUsers::KIND => {
                let GetConnectedUsers { community } = envelope.open()?;
                Box::pin(async move {
                    let users = inbox.deps.notifier.users_here(community).await;
                    inbox.packed(&ConnectedUsers { users: users.into_iter().map(|user| user.raw()).collect() })
                })
            }
            OldTakeOver::KIND => {
                let OldTakeOver { session, user } = envelope.open()?;
                Box::pin(async move {
                    let outcome = inbox.deps.sessions.take_over(session, user, None).await;
                    inbox.packed(&OldTakeOverReply { snapshot: snapshot(outcome) })
                })
            }
            TakeOver::KIND => {
                let TakeOver { session, user, asked_at } = envelope.open()?;
                Box::pin(async move {
                    let outcome = inbox.deps.sessions.take_over(session, user, Some(asked_at)).await;
                    let refused = matches!(outcome, Some(TakeOverOutcome::Refused));
                    inbox.packed(&TakeOverReply { snapshot: snapshot(outcome), refused })
                })
            }
            GetHotRooms::KIND => {
                let GetHotRooms { by } = envelope.open()?;
                ready(self.packed(&HotRoomsReport { report: self.deps.hot.report(by, Instant::now()) }))
            }
            BeganToRead::KIND => {
                self.deps.notifier.first_markers.take(&envelope.open()?);
                ready(self.packed(&Ack {}))
            }
            GetMovedMarkers::KIND => {
                let GetMovedMarkers { user } = envelope.open()?;
                ready(self.packed(&MovedMarkers { user, markers: self.deps.notifier.markers.recently_moved(user) }))
            }
            ViaHome::KIND => {
                let via_home: ViaHome = envelope.open()?;
                Box::pin(async move {
                    inbox.deps.notifier.take_and_share(from, &via_home).await;
                    inbox.packed(&Ack {})
                })
            }
            PushToUsers::KIND => {
                self.take_message(from, envelope)?;
                ready(self.packed(&Ack {}))
            }
            GetCommits::KIND => ready(self.packed(&self.deps.heads.answer(from, &envelope.open()?))),
            GetNodeStatus::KIND => ready(self.packed(&NodeStatus { json: self.deps.callbacks.node_status() })),
            UserReports::KIND => {
                let (deps, reports) = (&self.deps, envelope.open()?);
                ready(self.packed(&deps.users.take_reports(&deps.notifier.homes, from, reports)))
            }
            _ => return Err(Rejection::UnknownKind),
        })
    }

    fn take_message(&self, from: NodeId, envelope: &Envelope) -> Result<(), Rejection> {
        let deps = &self.deps;
        match envelope.kind {
            Deliver::KIND => deps.links.take_events(envelope.open()?),
            Spread::KIND => deps.links.take_and_forward(envelope.open()?)?,
            Commits::KIND => deps.heads.take(from, &envelope.open()?),
            Missed::KIND => deps.links.take_missed(envelope.open()?),
            Head::KIND => deps.links.take_head(&envelope.open()?),
            People::KIND => deps.links.take_people(from, &envelope.open()?),
            PeopleElsewhere::KIND => deps.links.take_people_elsewhere(&envelope.open()?),
            Unsubscribe::KIND => deps.rooms.unsubscribe_node(envelope.open::<Unsubscribe>()?.room, from),
            PushToUsers::KIND => {
                let PushToUsers { users, push, except } = envelope.open()?;
                deps.notifier.take_push(&users, &push, except);
            }
            Mentioned::KIND => {
                let Mentioned { users, room, seq } = envelope.open()?;
                deps.notifier.take_mention(&users, room, seq);
            }
            MentionsChanged::KIND => {
                deps.notifier.take_mention_change(&envelope.open::<MentionsChanged>()?.mention_change)
            }
            MovedMarkers::KIND => {
                let MovedMarkers { user, markers } = envelope.open()?;
                for (room, seq) in markers {
                    deps.notifier.markers.moved_elsewhere(user, room, seq);
                }
            }
            RoomOpened::KIND => {
                let RoomOpened { room, seq } = envelope.open()?;
                deps.notifier.markers.start(room, seq);
            }
            ViaHome::KIND => deps.notifier.take_as_home(from, &envelope.open()?),
            SignOut::KIND => {
                let SignOut { device } = envelope.open()?;
                deps.callbacks.signed_out(device);
                deps.sessions.sign_out(device);
            }
            Typing::KIND => deps.links.take_typing(from, &envelope.open()?),
            _ => return Err(Rejection::UnknownKind),
        }
        Ok(())
    }
}

fn snapshot(outcome: Option<TakeOverOutcome>) -> Option<Bytes> {
    let Some(TakeOverOutcome::Ended(snapshot)) = outcome else { return None };
    Some(Bytes::from(snapshot.encode()))
}

fn unreadable(from: NodeId, envelope: &Envelope, error: Rejection) {
    tracing::warn!(node.id = %from, kind = envelope.kind, %error, "could not handle a message from node {from}");
}

impl PeerInbox for HubInbox {
    fn handle_message(&self, from: NodeId, _stream: Stream, envelope: Envelope) -> BoxFuture<()> {
        if let Err(error) = self.take_message(from, &envelope) {
            unreadable(from, &envelope, error);
        }
        Box::pin(std::future::ready(()))
    }

    fn handle_request(&self, from: NodeId, _stream: Stream, envelope: Envelope) -> BoxFuture<Answer> {
        self.answer_request(from, &envelope).unwrap_or_else(|error| {
            unreadable(from, &envelope, error);
            ready(Err(error))
        })
    }

    fn handle_datagram(&self, from: NodeId, envelope: Envelope) {
        if let Err(error) = self.take_message(from, &envelope) {
            unreadable(from, &envelope, error);
        }
    }

    fn link_changed(&self, node: NodeId, change: LinkState) {
        let deps = &self.deps;
        match change {
            LinkState::Down => {
                deps.links.node_lost(node);
                deps.invalidator.node_lost(node);
                deps.users.node_lost(node);
            }
            LinkState::Up => {
                deps.invalidator.node_found(node);
                deps.notifier.markers.distrust();
                deps.rooms.node_found(node);
                deps.users.node_found(node);
            }
        }
        deps.heads.link_changed(node);
        deps.invalidator.link_changed();
    }
}
