//! Requests to rooms that another node orders, or that briefly have no owner.
//!
//! Each such room has one queue and one task, with one batch in flight at a time, so requests reach the room in
//! their original order whatever happens to owners and links. Requests that the owner did not accept, or handed
//! back, are resent to the current owner for up to [`WAIT_MAX`].
//!
//! # Invariants
//!
//! * While a room has a queue on this node, all its requests go through that queue, even after the room has moved
//!   here.
//! * Requests that a local actor had not started when the room moved are sent before any later ones.
//! * A request that may have been executed is resent only if that is safe; otherwise it fails with `unavailable`.

use std::time::Duration;

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{NodeId, RoomId},
    peer::{Class, Rejection, RequestError},
};
use hubbub_trace::{Span, SpanKind};
use tokio::time::{Instant, sleep, timeout};

use super::{
    queues::Queued,
    wire::{RoomReplies, RoomRequests, TracedRoomRequests},
};
use crate::{
    answer::{Answer, moving, unavailable},
    room::{
        Rooms,
        request::{RoomReply, RoomRequest},
    },
};

/// How long a request waits for its room to have an owner: a failover takes 3 s, or 5 s if the leader is lost too.
pub const WAIT_MAX: Duration = Duration::from_secs(8);
/// How long a batch waits for its replies: an unresponsive store times out after 5 s.
const REPLY_TIMEOUT: Duration = Duration::from_secs(6);
/// Pause before sending again, unless the map changes sooner.
const PAUSE: Duration = Duration::from_millis(50);
/// Polling interval while an actor hands back its unstarted requests, which takes one message.
const HANDBACK_POLL_INTERVAL: Duration = Duration::from_millis(2);

/// Arranges for each queue to be drained by its own task.
pub(crate) fn empty_queues(rooms: &Rooms) {
    let weak = rooms.downgrade();
    rooms.shared().deps.queues.emptied_by(Box::new(move |room| {
        // If the node has shut down, waiting callers get `unavailable`.
        if let Some(rooms) = Rooms::upgrade(&weak) {
            tokio::spawn(run(rooms, room));
        }
    }));
}

async fn run(rooms: Rooms, room: RoomId) {
    while let Some(batch) = rooms.shared().deps.queues.take(room) {
        let batch = build_archive(&rooms, room, batch).await;
        settle(&rooms, room, batch).await;
    }
}

/// Builds an archive for the next seq that the owner reports. If another write gets there first, the archive is
/// refused and the importer retries.
async fn build_archive(rooms: &Rooms, room: RoomId, mut batch: Vec<Queued>) -> Vec<Queued> {
    let Some((RoomRequest::ImportNext(builder), _)) = batch.first() else { return batch };
    let builder = builder.clone();
    let (answer, wait) = Answer::awaited();
    settle(rooms, room, vec![(RoomRequest::next_seq(), answer)]).await;
    let next = wait.await.unwrap_or_else(|_| Err(unavailable())).and_then(RoomReply::seq);
    let archive = next.map(|next| RoomRequest::import(next, builder.build(next)).encoded());
    let Some((_, answer)) = batch.pop() else { return batch };
    match archive {
        Ok(archive) => vec![(archive, answer)],
        Err(refusal) => {
            answer.give(Err(refusal));
            Vec::new()
        }
    }
}

/// The outcome of an attempt.
enum Tried {
    Replied(Vec<Result<RoomReply, Refusal>>),
    /// Nothing was done.
    NotTaken,
    /// It may have been executed.
    Unknown,
}

/// Sends until every request is answered.
async fn settle(rooms: &Rooms, room: RoomId, mut batch: Vec<Queued>) {
    let (shared, env) = (rooms.shared(), &rooms.shared().deps.env);
    let until = Instant::now() + WAIT_MAX;
    loop {
        let mut map_changes = shared.shards.map_changes();
        let owner = env.ownership_of(room).owner;
        let is_here = owner == env.this_node();
        // Requests already sent to a local actor go first: they may come from the same sessions.
        let is_given_back = if is_here { !shared.deps.slots.is_leaving(room) } else { rooms.release(room) };
        if !is_given_back && Instant::now() < until {
            sleep(HANDBACK_POLL_INTERVAL).await;
            continue;
        }
        let mut all = shared.deps.queues.take_given_back(room);
        all.append(&mut batch);
        batch = all;
        if batch.is_empty() {
            return;
        }
        let requests: Vec<RoomRequest> = batch.iter().map(|(request, _)| request.clone()).collect();
        let is_traced = batch.iter().any(|(_, answer)| !answer.span.is_empty());
        let spans = batch.iter().filter(|_| is_traced).map(|(_, answer)| answer.span.clone()).collect();
        let tried = if !is_given_back {
            Tried::NotTaken
        } else if !is_here {
            send(rooms, room, owner, requests, spans).await
        } else if shared.shards.is_local(room) {
            Tried::Replied(rooms.execute(room, requests, spans).await)
        } else {
            Tried::NotTaken
        };
        match tried {
            Tried::Replied(replies) => {
                batch = answer(rooms, room, batch, replies);
                if batch.is_empty() {
                    return;
                }
            }
            Tried::NotTaken => {}
            Tried::Unknown => {
                let (again, over): (Vec<_>, Vec<_>) =
                    batch.into_iter().partition(|(request, _)| request.may_repeat());
                over.into_iter().for_each(|(_, answer)| answer.give(Err(unavailable())));
                batch = again;
            }
        }
        if Instant::now() >= until {
            batch.into_iter().for_each(|(_, answer)| answer.give(Err(moving())));
            return;
        }
        // A map with the room's new owner may be about to arrive.
        let _ = timeout(PAUSE, map_changes.changed()).await;
    }
}

/// Delivers the replies, and returns the requests that the room had not started when it was released.
fn answer(
    rooms: &Rooms,
    room: RoomId,
    batch: Vec<Queued>,
    replies: Vec<Result<RoomReply, Refusal>>,
) -> Vec<Queued> {
    let (mut replies, mut again) = (replies.into_iter(), Vec::new());
    for (request, answer) in batch {
        match replies.next() {
            Some(Err(refusal)) if refusal.code == ErrorCode::Moving => again.push((request, answer)),
            Some(reply) => {
                if let (
                    RoomRequest::Post { caller, .. } | RoomRequest::PostWith { caller, .. },
                    Ok(RoomReply::Sent { seq, repeat: false, .. }),
                ) = (&request, &reply)
                {
                    // An author on this node has read their own message.
                    rooms.shared().markers.sent(caller.user, room, *seq);
                }
                answer.give(reply);
            }
            None => answer.give(Err(unavailable())),
        }
    }
    again
}

/// Sends to the room's owner on another node. If ownership changes, the previous owner's reply is still on its way
/// as long as the link is up. Requests that are safe to retry wait for it only briefly, and none wait once that
/// node is down.
async fn send(rooms: &Rooms, room: RoomId, owner: NodeId, requests: Vec<RoomRequest>, spans: Vec<Span>) -> Tried {
    let (shared, env) = (rooms.shared(), &rooms.shared().deps.env);
    let (count, may_repeat) = (requests.len(), requests.iter().all(RoomRequest::may_repeat));
    let plain = RoomRequests { room, requests };
    let Some(packed) = shared.peers.pack(&plain) else {
        return Tried::Replied(vec![Err(too_large()); count]);
    };
    let stream = Class::Append.stream_for(room.raw());
    let spans: Vec<Span> = spans.iter().map(|span| span.child("forward", SpanKind::Client)).collect();
    spans.iter().for_each(|span| span.set_id("hubbub.owner", owner));
    let parents: Vec<_> = spans.iter().map(Span::as_parent).collect();
    let is_traced = parents.iter().any(Option::is_some);
    let traced = is_traced.then(|| shared.peers.pack(&TracedRoomRequests { plain, parents })).flatten();
    let request = |envelope| shared.peers.bus().request(owner, stream, envelope, REPLY_TIMEOUT);
    let reply = async {
        if let Some(traced) = traced {
            match request(traced).await {
                Err(RequestError::Rejected(Rejection::UnknownKind)) => {}
                reply => return reply,
            }
        }
        request(packed).await
    };
    let moved = async {
        let mut map_changes = shared.shards.map_changes();
        while env.ownership_of(room).owner == owner {
            if map_changes.changed().await.is_err() {
                std::future::pending::<()>().await;
            }
        }
        sleep(PAUSE).await;
        while !may_repeat && shared.peers.live().contains(&owner) {
            sleep(PAUSE).await;
        }
    };
    tokio::select! {
        reply = reply => match reply {
            Ok(packed) => match packed.open::<RoomReplies>() {
                Ok(RoomReplies { replies: Some(replies) }) => {
                    Tried::Replied(replies.into_iter().map(RoomReply::received).collect())
                }
                Ok(RoomReplies { replies: None }) => Tried::NotTaken,
                Err(_) => Tried::Unknown,
            },
            Err(error) if error.is_safe_to_retry() => Tried::NotTaken,
            Err(error) => {
                tracing::warn!(room.id = %room, node.id = %owner, %error, "a room's owner did not answer");
                Tried::Unknown
            }
        },
        () = moved => Tried::Unknown,
    }
}

fn too_large() -> Refusal {
    Refusal::new(
        ErrorCode::TooLarge,
        "this is more than one node can hand to another at once: import it on the node that orders the room, with less at a time",
    )
}
