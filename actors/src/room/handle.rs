//! [`Rooms`], the handle held by the edge and the sessions. Checks the caller's permissions and passes requests to
//! the room's actor, which is started on demand, or to the room's queue if another node orders it.

mod entering;
mod remote;
mod subscribing;

use std::{
    collections::HashMap,
    fmt,
    sync::{Arc, Weak},
};

use hubbub_protocol::{
    emoji::Emoji,
    error::Refusal,
    event::EventBody,
    ids::{RoomId, Seq, UserId},
    permissions::Permissions,
    rest::{Changed, Sent, Thread},
    room::{Parent, RoomKind},
    thread_title,
};
use hubbub_storage::{Effect, Store, metadata};
use parking_lot::Mutex;
use tokio::sync::oneshot;

use super::{
    Dependencies, RoomMessage,
    json::Json,
    message::PendingRequest,
    request::{Change, ImportBuilder, ImportedEvent, NewPost, NewThread, Record, RoomReply, RoomRequest},
};
use crate::{
    answer::{Answer, OrUnavailable as _, unavailable},
    caller::Caller,
    env::Env,
    local_shards::LocalShards,
    markers::Markers,
    metadata_cache::{Access, MetadataCache},
    peers::{MetadataChange, Peers},
    supervision::Supervisors,
};

/// The rooms of this installation, wherever they are ordered. Clones share them.
#[derive(Clone)]
pub struct Rooms(Arc<Shared>);

/// A weak reference to [`Rooms`].
pub(crate) type WeakRooms = Weak<Shared>;

/// The handle's shared state.
pub(crate) struct Shared {
    pub(crate) deps: Arc<Dependencies>,
    pub(crate) shards: Arc<LocalShards>,
    supervisors: Arc<Supervisors>,
    pub(crate) markers: Arc<Markers>,
    pub(crate) peers: Peers,
    /// Rooms whose local relay is subscribing to their owner, and whether it must subscribe again.
    subscribing: Mutex<HashMap<RoomId, bool>>,
}

impl fmt::Debug for Rooms {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Rooms")
    }
}

impl Rooms {
    pub(crate) fn new(
        deps: Arc<Dependencies>,
        shards: Arc<LocalShards>,
        supervisors: Arc<Supervisors>,
        markers: Arc<Markers>,
        peers: Peers,
    ) -> Self {
        Self(Arc::new(Shared { deps, shards, supervisors, markers, peers, subscribing: Mutex::default() }))
    }

    pub(crate) fn upgrade(weak: &WeakRooms) -> Option<Self> {
        weak.upgrade().map(Self)
    }

    pub(crate) fn downgrade(&self) -> WeakRooms {
        Arc::downgrade(&self.0)
    }

    /// The shared state, for the tasks that communicate with other nodes.
    pub(crate) fn shared(&self) -> &Shared {
        &self.0
    }

    pub(super) fn env(&self) -> &Env {
        &self.0.deps.env
    }

    pub(super) fn store(&self) -> &dyn Store {
        &*self.0.deps.env.store
    }

    pub(super) fn metadata_cache(&self) -> &MetadataCache {
        &self.0.deps.metadata_cache
    }

    /// Whether this node orders a room.
    pub(crate) fn is_local(&self, room: RoomId) -> bool {
        self.0.shards.is_local(room)
    }

    /// Sends a request and waits for the reply.
    pub(super) async fn call(
        &self,
        room: RoomId,
        request: RoomRequest,
        access: Option<Access>,
    ) -> Result<RoomReply, Refusal> {
        let (answer, wait) = Answer::awaited();
        self.request(room, PendingRequest { request, access, answer });
        answered(wait).await
    }

    async fn access(&self, caller: Caller, room: RoomId) -> Result<Access, Refusal> {
        self.metadata_cache().access(caller.user, room).await
    }

    /// Sends a message; `answer` is given once it is on disk. Two calls that are awaited one after
    /// the other are committed in that order.
    pub async fn post_in_order(&self, caller: Caller, room: RoomId, post: NewPost, answer: Answer<RoomReply>) {
        match self.access(caller, room).await {
            Ok(access) => {
                let is_plain = post.extras.is_none()
                    && post.files.is_empty()
                    && access.room.kind != RoomKind::Forum
                    && !access.room.is_request_to(caller.user);
                let prepared =
                    if is_plain { Ok(post) } else { Box::pin(self.prepared(caller.user, &access, post)).await };
                let post = match prepared {
                    Ok(post) => post,
                    Err(refusal) => return answer.give(Err(refusal)),
                };
                let request = RoomRequest::Post { caller, post };
                self.request(room, PendingRequest { request, access: Some(access), answer });
            }
            Err(refusal) => answer.give(Err(refusal)),
        }
    }

    /// Changes a message; `answer` is given once that is on disk.
    pub async fn change_in_order(
        &self,
        caller: Caller,
        room: RoomId,
        seq: Seq,
        change: Change,
        answer: Answer<RoomReply>,
    ) {
        match self.access(caller, room).await {
            Ok(access) => {
                let request = RoomRequest::Change { caller, seq, change };
                self.read_names_for(&request).await;
                self.request(room, PendingRequest { request, access: Some(access), answer });
            }
            Err(refusal) => answer.give(Err(refusal)),
        }
    }

    /// Sends a message and waits until it is on disk.
    ///
    /// # Errors
    /// The refusals of `send`.
    pub async fn post(&self, caller: Caller, room: RoomId, post: NewPost) -> Result<Sent, Refusal> {
        let access = self.access(caller, room).await?;
        let post = self.prepared(caller.user, &access, post).await?;
        self.call(room, RoomRequest::Post { caller, post }, Some(access)).await?.sent()
    }

    pub(super) async fn change(
        &self,
        caller: Caller,
        room: RoomId,
        seq: Seq,
        change: Change,
    ) -> Result<Changed, Refusal> {
        let access = self.access(caller, room).await?;
        let request = RoomRequest::Change { caller, seq, change };
        self.read_names_for(&request).await;
        self.call(room, request, Some(access)).await?.changed()
    }

    /// An edit may change a thread's title, and the room's actor cannot wait for the names in it to be loaded.
    async fn read_names_for(&self, request: &RoomRequest) {
        if let RoomRequest::Change { change: Change::Edit(text), .. } = request {
            self.metadata_cache().read_names(text).await;
        }
    }

    /// Edits the text of the caller's message.
    ///
    /// # Errors
    /// The refusals of `edit`.
    pub async fn edit(&self, caller: Caller, room: RoomId, seq: Seq, text: String) -> Result<Changed, Refusal> {
        self.change(caller, room, seq, Change::Edit(text)).await
    }

    /// Deletes a message.
    ///
    /// # Errors
    /// The refusals of `delete`.
    pub async fn delete(
        &self,
        caller: Caller,
        room: RoomId,
        seq: Seq,
        reason: Option<String>,
    ) -> Result<Changed, Refusal> {
        self.change(caller, room, seq, Change::Delete(reason)).await
    }

    /// Reacts.
    ///
    /// # Errors
    /// The refusals of `react`.
    pub async fn react(&self, caller: Caller, room: RoomId, seq: Seq, emoji: Emoji) -> Result<Changed, Refusal> {
        self.change(caller, room, seq, Change::React(emoji)).await
    }

    /// Removes a reaction.
    ///
    /// # Errors
    /// The refusals of `unreact`.
    pub async fn unreact(&self, caller: Caller, room: RoomId, seq: Seq, emoji: Emoji) -> Result<Changed, Refusal> {
        self.change(caller, room, seq, Change::Unreact(emoji)).await
    }

    /// Pins a message.
    ///
    /// # Errors
    /// The refusals of `pin`.
    pub async fn pin(&self, caller: Caller, room: RoomId, seq: Seq) -> Result<Changed, Refusal> {
        self.change(caller, room, seq, Change::Pin).await
    }

    /// Unpins a message.
    ///
    /// # Errors
    /// The refusals of `unpin`.
    pub async fn unpin(&self, caller: Caller, room: RoomId, seq: Seq) -> Result<Changed, Refusal> {
        self.change(caller, room, seq, Change::Unpin).await
    }

    /// Starts a thread from a message, or returns the existing one.
    ///
    /// # Errors
    /// `not_found`, `forbidden`, `bad_request` for a message in a thread or conversation.
    pub async fn thread(
        &self,
        caller: Caller,
        room: RoomId,
        seq: Seq,
        title: Option<String>,
    ) -> Result<Thread, Refusal> {
        let access = self.access(caller, room).await?;
        let Some(message) = self.store().message(room, seq).await.or_unavailable()? else {
            return Err(Refusal::not_found("message"));
        };
        let earlier = message.thread.as_ref().map(|(room, _)| *room);
        if let Some(room) = earlier
            && let Some(thread) = self.store().room(room).await.or_unavailable()?
        {
            return Box::pin(self.start_again(caller.user, access, (message, thread), title)).await;
        }
        if matches!(access.room.kind, RoomKind::Thread | RoomKind::Dm | RoomKind::Group | RoomKind::Community) {
            return Err(Refusal::field(
                "room",
                "threads begin in rooms of a community, not in threads or conversations",
            ));
        }
        // Without `history`, the title would reveal the message.
        if !access.permissions.has(Permissions::CREATE_THREAD | Permissions::HISTORY) {
            return Err(Refusal::forbidden("begin threads here"));
        }
        let is_untitled = title.is_none();
        if is_untitled {
            self.metadata_cache().read_names(&message.text).await;
        }
        let beginning =
            || thread_title::title_of(&message.text, |named| self.metadata_cache().cached_name(room, named));
        let thread = self.new_thread(&access.room, seq, title.unwrap_or_else(beginning));
        let thread = NewThread { room: thread, is_untitled, replaces: earlier };
        let request = RoomRequest::Thread { by: caller.user, seq, thread: Json::Value(Box::new(thread)) };
        self.call(room, request, Some(access)).await?.thread()
    }

    /// The metadata for a new thread on message `seq` of `room`.
    #[must_use]
    pub fn new_thread(&self, room: &metadata::Room, seq: Seq, title: String) -> metadata::Room {
        metadata::Room {
            parent: Some(Parent { room: room.id, seq }),
            ..metadata::Room::new(
                RoomId::from_raw(self.env().next_id()),
                room.community,
                RoomKind::Thread,
                title,
                self.env().now(),
            )
        }
    }

    /// Moves the caller's read marker forward, and tells the caller's other devices.
    ///
    /// # Errors
    /// The refusals of any request to a room.
    pub async fn read(&self, caller: Caller, room: RoomId, seq: Seq) -> Result<(), Refusal> {
        if let Some(seq) = self.move_marker(caller, room, seq).await? {
            self.0.deps.notifier.share_marker(caller.user, room, seq, None).await;
        }
        Ok(())
    }

    /// Moves the caller's read marker on this node; returns the new position if it moved.
    pub(crate) async fn move_marker(&self, caller: Caller, room: RoomId, seq: Seq) -> Result<Option<Seq>, Refusal> {
        self.access(caller, room).await?;
        let seq = self.metadata_cache().heads.at_most_head(room, seq).await?;
        Ok(self.0.markers.read(caller.user, room, seq).then_some(seq))
    }

    /// The newest seq of a room, without a permission check.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn head(&self, room: RoomId) -> Result<Seq, Refusal> {
        Ok(self.metadata_cache().heads(&[room]).await?.first().copied().unwrap_or_default())
    }

    /// Atomically stores an event that the caller has validated, together with its metadata.
    ///
    /// # Errors
    /// `busy`, `unavailable`.
    pub async fn record(
        &self,
        room: RoomId,
        by: UserId,
        body: EventBody,
        effects: Vec<Effect>,
    ) -> Result<Seq, Refusal> {
        self.record_as_of(room, Record { by, body, as_of: Seq(0), audit: None, job: None }, effects).await
    }

    /// The same in a community's log, if neither rooms nor permissions changed after `record.as_of`.
    pub async fn record_as_of(&self, room: RoomId, record: Record, effects: Vec<Effect>) -> Result<Seq, Refusal> {
        let request = RoomRequest::Record { record: Json::Value(record), effects: Json::Value(effects) };
        self.call(room, request, None).await?.seq()
    }

    /// Atomically stores archive events and their metadata. `build` creates them given the first event's seq, which is
    /// also returned.
    ///
    /// # Errors
    /// `busy`, `unavailable`.
    pub async fn import(
        &self,
        room: RoomId,
        build: impl Fn(Seq) -> (Vec<ImportedEvent>, Vec<Effect>) + Send + Sync + 'static,
    ) -> Result<Seq, Refusal> {
        self.call(room, RoomRequest::ImportNext(ImportBuilder::new(build)), None).await?.seq()
    }

    /// Call after the settings of a room or its parent have changed.
    pub async fn settings_changed(&self, room: &metadata::Room) {
        // If this read fails, the value is read when the room is next loaded.
        let archived = self.metadata_cache().is_archived(room).await.unwrap_or(room.archived);
        let metadata = MetadataChange::Room { room: room.id, community: room.community };
        let rules = MetadataChange::Rules { room: room.id, archived, slow_mode_s: room.slow_mode_s };
        self.0.deps.invalidator.metadata_changed(vec![metadata, rules]).await;
    }
}

async fn answered<T>(wait: oneshot::Receiver<Result<T, Refusal>>) -> Result<T, Refusal> {
    wait.await.unwrap_or_else(|_| Err(unavailable()))
}
