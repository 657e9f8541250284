//! Moves messages to another room or thread: the permission checks, and the job that finishes a move after a crash.
//!
//! A room has at most one such job. A request that finds another one finishes that first, so a retry after a crash
//! continues with the copies that exist.

mod belongings;
mod earlier;
mod risks;
mod threads;

use std::{collections::HashMap, sync::Arc};

use hubbub_actors::{
    Caller,
    answer::{OrUnavailable as _, busy},
    metadata_cache::Access,
};
use hubbub_jobs::{JobError, Payload, Queue};
use hubbub_protocol::{
    audit::AuditEntry,
    error::{ErrorCode, Refusal},
    ids::{CommunityId, MessageKey, RoomId, Seq, UserId},
    message::MessageState,
    permissions::Permissions,
    rest::{MessageMove, MoveMessages, Moves},
    room::RoomKind,
};
use hubbub_storage::{ModerationEffect, jobs::Job, metadata::Room};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::shared::Shared;

/// Moves of others that a request finishes before it reports `busy`.
const TURNS_MAX: usize = 4;

/// The job that moves messages, each with the key of its copy.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Move {
    community: CommunityId,
    by: UserId,
    from: RoomId,
    to: RoomId,
    messages: Vec<(Seq, MessageKey)>,
    /// The accepted answer of each thread, which the thread itself forgets during the move.
    #[serde(default)]
    answers: HashMap<RoomId, Seq>,
    audit: AuditEntry,
}

impl Payload for Move {
    const QUEUE: Queue = Queue::new("move", 2);
}

/// Moves messages between the rooms of a community.
#[derive(Debug, Clone)]
pub struct MessageMoves {
    shared: Arc<Shared>,
}

impl MessageMoves {
    pub(crate) fn new(shared: &Arc<Shared>) -> Self {
        Self { shared: shared.clone() }
    }

    /// Moves messages out of the room `from`. Repeating the request gives the same result.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `archived`, `conflict`, `blocked_by_automod`, `wider_audience` or
    /// `would_expire`, and nothing is moved. After `busy` or `unavailable` the move may still be finished later.
    pub async fn move_messages(
        &self,
        caller: Caller,
        from: RoomId,
        request: MoveMessages,
    ) -> Result<Moves, Refusal> {
        let (MoveMessages { seqs, to, confirm }, env) = (request, &self.shared.env);
        let (source, permissions) = self.shared.room_metadata(caller, from).await?;
        let may_move = permissions.has(Permissions::MOVE_MESSAGES | Permissions::HISTORY);
        let community =
            source.community.filter(|_| may_move).ok_or_else(|| Refusal::forbidden("move messages here"))?;
        let target = self.shared.metadata_cache.access(caller.user, to).await?;
        self.check_rooms(&source, &target).await?;
        let messages = self.shared.rooms.selected(caller.user, from, &seqs).await?;
        let mut threads = Vec::new();
        for message in &messages {
            let thread = self.shared.rooms.thread_of(message).await?;
            if message.deleted && message.moved_to.is_none() && thread.is_none() {
                return Err(Refusal::not_found("message"));
            }
            threads.extend(thread);
        }
        if target.room.kind == RoomKind::Forum && messages.len() > threads.len().max(1) {
            let text =
                "a forum holds only posts: move one message, start its thread, and move the others into that";
            return Err(Refusal::field("to", text));
        }
        messages.iter().try_for_each(|message| check_message(message, &target))?;
        let mut dates = self.check_threads(&threads, &target).await?;
        dates.extend(messages.iter().filter(|message| !message.deleted).map(MessageState::written_at));
        if !confirm {
            let context = self.shared.context(caller.user, community).await?;
            Box::pin(self.check_risks(&context, &source, &target.room, &dates)).await?;
        }
        let now = env.now().0.cast_unsigned();
        let key = || MessageKey(uuid::Builder::from_unix_timestamp_millis(now, &rand::random()).into_uuid());
        let messages: Vec<_> = messages.iter().map(|message| (message.seq, key())).collect();
        // A thread's title may quote a message, which the audit log must not keep.
        let listed = self.shared.metadata_cache.above(&source).await?;
        let audit = env.audit_entry(Some(caller.user), "messages.moved", None).about(&listed.id, &listed.name);
        let audit = audit.with_values(&json!({"room": to, "messages": messages.len()}));
        let answers = threads.iter().filter_map(|thread| Some((thread.id, thread.answer?))).collect();
        Box::pin(self.run_in_turn(Move { community, by: caller.user, from, to, messages, answers, audit })).await
    }

    async fn check_rooms(&self, source: &Room, target: &Access) -> Result<(), Refusal> {
        let room = &target.room;
        if room.id == source.id || room.community != source.community || room.kind == RoomKind::Community {
            return Err(Refusal::field("to", "`to` must be another room or thread of the same community"));
        }
        if !target.permissions.has(Permissions::SEND) {
            return Err(Refusal::forbidden("send in that room"));
        }
        let metadata_cache = &self.shared.metadata_cache;
        if metadata_cache.is_archived(source).await? || metadata_cache.is_archived(room).await? {
            return Err(Refusal::new(ErrorCode::Archived, "one of the two rooms is archived: reopen it first"));
        }
        Ok(())
    }

    /// Stores the move as its room's job, after finishing any that is there, and runs it.
    async fn run_in_turn(&self, request: Move) -> Result<Moves, Refusal> {
        let (jobs, store) = (&self.shared.env.jobs, &self.shared.env.store);
        for _ in 0..TURNS_MAX {
            let job = Job { key: request.from.to_string(), ..jobs.leased_job(&request) };
            jobs.enqueue(vec![job.clone()]).await.or_unavailable()?;
            let Some(stored) = store.job_by_key(&job.kind, &job.key).await.or_unavailable()? else { continue };
            if stored.id == job.id {
                return Ok(jobs.run_now::<Move, _>(job, self.clone().run(request)).await?);
            }
            self.clone().run(serde_json::from_str(&stored.payload).map_err(|_| busy())?).await?;
            store.delete_job(stored.id, stored.version).await.or_unavailable()?;
        }
        Err(busy())
    }

    /// Runs a job from its beginning. If the new room has been deleted, the remaining messages stay where they are.
    pub(crate) async fn run(self, job: Move) -> Result<Moves, JobError> {
        let (Move { community, by, from, to, messages, answers, audit }, store) = (job, &self.shared.env.store);
        let (mut moved, mut audit) = (Vec::new(), Some(audit));
        let selected: Vec<Seq> = messages.iter().map(|(seq, _)| *seq).collect();
        for (seq, key) in messages {
            if store.room(to).await?.is_none() {
                break;
            }
            let Some(original) = self.shared.rooms.movable(by, from, seq).await? else { continue };
            // A repeated request has nothing left to move, and adds no entry.
            let is_pending = original.moved_to.is_none() && (!original.deleted || original.thread.is_some());
            if let Some(entry) = audit.take_if(|_| is_pending) {
                store.apply(&[ModerationEffect::AddAuditEntry(entry).of(community)]).await?;
            }
            let place = Box::pin(self.shared.rooms.move_message(by, (from, seq), to, key)).await?;
            let Some(place) = place else { continue };
            if place.room == to {
                Box::pin(self.shared.rooms.withdraw_copy(by, &original, place, &[])).await?;
                Box::pin(self.move_thread(by, (from, seq), place, key, &answers, &selected)).await?;
            }
            moved.push(MessageMove { from: seq, room: place.room, seq: place.seq });
        }
        Ok(Moves { moved })
    }
}

fn check_message(message: &MessageState, target: &Access) -> Result<(), Refusal> {
    match message.moved_to {
        Some(place) if place.room == target.room.id => return Ok(()),
        Some(_) => {
            let text = format!("message {} is already in another room: move it from there", message.seq);
            return Err(Refusal::new(ErrorCode::Conflict, text));
        }
        None if message.deleted => return Ok(()),
        None => {}
    }
    if !message.files.is_empty() && !target.permissions.has(Permissions::ATTACH) {
        return Err(Refusal::forbidden("attach files in that room"));
    }
    screen(&message.words(), target)
}

/// A match only refuses the move. The text is not the caller's, so nobody is reported or timed out.
fn screen(text: &str, target: &Access) -> Result<(), Refusal> {
    let violation = target.screening.as_ref().and_then(|rules| rules.check(target.room.id, text, 1));
    violation.and_then(|violation| violation.refusal()).map_or(Ok(()), Err)
}
