//! Handles a client's requests.
//!
//! Ordered operations (sending, subscribing, unsubscribing) run in the actor. Reads run in their own tasks, so that a
//! page of history does not delay a message.

use std::sync::Arc;

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    frame::Frame,
    ids::{RoomId, Seq},
    limits::SUBSCRIPTIONS_MAX,
    op::{Mode, Op},
    permissions::Permissions,
    push::{Presence, Status, Subscribed},
};
use serde::Serialize;

use super::{
    answering::{answer_to, room_answer_to},
    state::SessionState,
};
use crate::{
    answer::{Answer, OrUnavailable},
    connection::Connection,
    heads::table::Activity,
    markers::read_up_to,
    metadata_cache::Access,
    peers::MetadataChange,
    relay::{Follower, Subscription},
    room::{Change, NewPost, PostExtras, Rooms},
    user::UserMessage,
};

#[derive(Serialize)]
struct Empty {}

#[derive(Serialize)]
struct Watching {
    users: Vec<Presence>,
}

impl SessionState {
    pub(super) async fn request(&mut self, id: u32, op: Op) {
        let Some(connection) = self.connection.clone() else {
            return;
        };
        let caller = self.caller;
        match op {
            Op::Send { room, key, text, reply_to, files, retry, also_to_room } => {
                let extras = PostExtras { also_to_room, ..PostExtras::default() }.if_any();
                let post = NewPost { key, text, reply_to, files, retry, extras };
                self.deps.rooms.post_in_order(caller, room, post, room_answer_to(connection, id)).await;
            }
            Op::Edit { room, seq, text } => self.change(id, room, seq, Change::Edit(text)).await,
            Op::Delete { room, seq, reason } => self.change(id, room, seq, Change::Delete(reason)).await,
            Op::React { room, seq, emoji } => self.change(id, room, seq, Change::React(emoji)).await,
            Op::Unreact { room, seq, emoji } => self.change(id, room, seq, Change::Unreact(emoji)).await,
            Op::Pin { room, seq } => self.change(id, room, seq, Change::Pin).await,
            Op::Unpin { room, seq } => self.change(id, room, seq, Change::Unpin).await,
            Op::Subscribe { room, after, mode } => {
                if let Err(refusal) = self.subscribe(&connection, id, room, after, mode).await {
                    connection.reply(Frame::refused(id, &refusal));
                }
            }
            Op::Unsubscribe { room } => {
                if self.snapshot.rooms.contains_key(&room) {
                    self.unfollow(room);
                    self.change_rooms(|rooms| {
                        rooms.remove(&room);
                    });
                }
                connection.reply(Frame::ok(id, &Empty {}));
            }
            Op::Typing { room } => {
                let typed = self.deps.metadata_cache.access(caller.user, room).await.map(|access| {
                    if access.permissions.has(Permissions::SEND) {
                        self.deps.relays.typing(room, caller.user);
                    }
                    Empty {}
                });
                answer_to(connection, id).give(typed);
            }
            Op::Read { room, seq } => self.read(answer_to(connection, id), room, seq).await,
            Op::Presence { status, text, emoji } => {
                self.deps.users.send(caller.user, UserMessage::SetStatus { status, text, emoji });
                let kept = Box::pin(self.keep_invisible(status == Status::Invisible)).await;
                answer_to(connection, id).give(kept.map(|()| Empty {}));
            }
            Op::Watch(watched) => {
                let presences = self.watch(&connection, watched).await;
                answer_to(connection, id).give(presences.map(|users| Watching { users }));
            }
            Op::History { room, page, limit } => {
                let rooms = self.deps.rooms.clone();
                self.pages.make(connection, id, async move { rooms.history(caller, room, page, limit).await });
            }
            Op::Search(question) => {
                let callbacks = self.deps.callbacks.clone();
                self.pages.make(connection, id, async move { callbacks.search(caller, *question).await });
            }
            Op::Thread { room, seq, title } => {
                self.in_background(
                    id,
                    move |rooms: Rooms| async move { rooms.thread(caller, room, seq, title).await },
                );
            }
            Op::Sync { cursors, hidden, preferences } => {
                if let Err(refusal) = Box::pin(self.sync(&connection, id, &cursors, hidden, preferences)).await {
                    connection.reply(Frame::refused(id, &refusal));
                }
            }
            Op::Visibility { hidden } => {
                Box::pin(self.set_hidden(&connection, hidden)).await;
                connection.reply(Frame::ok(id, &Empty {}));
            }
            Op::Identify { .. } | Op::Resume { .. } | Op::Heartbeat | Op::Reauth { .. } => {
                connection.reply(Frame::refused(id, &Refusal::field("op", "the session has begun already")));
            }
        }
    }

    /// Stores whether the user is invisible, so that the next connection does not show them for a moment.
    async fn keep_invisible(&self, invisible: bool) -> Result<(), Refusal> {
        let (deps, user) = (&self.deps, self.caller.user);
        if deps.metadata_cache.user(user).await?.is_some_and(|account| account.invisible != invisible) {
            deps.env.store.set_invisible(user, invisible).await.or_unavailable()?;
            deps.invalidator.metadata_changed(vec![MetadataChange::User(user)]).await;
        }
        Ok(())
    }

    /// Handles a request in its own task, so that it does not block the session.
    fn in_background<T, F>(&self, id: u32, work: impl FnOnce(Rooms) -> F)
    where
        T: Serialize + Send + 'static,
        F: Future<Output = Result<T, Refusal>> + Send + 'static,
    {
        let Some(connection) = self.connection.clone() else {
            return;
        };
        let work = work(self.deps.rooms.clone());
        tokio::spawn(async move { answer_to(connection, id).give(work.await) });
    }

    async fn change(&self, id: u32, room: RoomId, seq: Seq, change: Change) {
        let Some(connection) = self.connection.clone() else {
            return;
        };
        self.deps.rooms.change_in_order(self.caller, room, seq, change, room_answer_to(connection, id)).await;
    }

    /// Moves the read marker. In a cluster the answer waits for other nodes, and the session does not.
    async fn read(&self, answer: Answer<Empty>, room: RoomId, seq: Seq) {
        let seq = match self.deps.rooms.move_marker(self.caller, room, seq).await {
            Ok(Some(seq)) => seq,
            unmoved => return answer.give(unmoved.map(|_| Empty {})),
        };
        let (notifier, user, session) = (self.deps.notifier.clone(), self.caller.user, self.session);
        let shared = async move {
            notifier.share_marker(user, room, seq, Some(session)).await;
            answer.give(Ok(Empty {}));
        };
        if self.deps.peers.live().is_empty() {
            shared.await;
        } else {
            tokio::spawn(shared);
        }
    }

    async fn subscribe(
        &mut self,
        connection: &Arc<dyn Connection>,
        id: u32,
        room: RoomId,
        after: Option<Seq>,
        mode: Mode,
    ) -> Result<(), Refusal> {
        let access = self.deps.metadata_cache.access(self.caller.user, room).await?;
        if self.snapshot.rooms.len() >= SUBSCRIPTIONS_MAX && !self.snapshot.rooms.contains_key(&room) {
            let message = format!("a session follows at most {SUBSCRIPTIONS_MAX} rooms");
            return Err(Refusal::new(ErrorCode::TooLarge, message));
        }
        let members = self.deps.metadata_cache.member_count(&access.room).await?;
        let marker = self.deps.markers.of(self.caller.user, room);
        let is_declined = access.room.is_declined_by(self.caller.user);
        // Clients follow hundreds of rooms at once, so the store is asked only for one that is opened or was never
        // read.
        let heads = &self.deps.metadata_cache.heads;
        let without_news = match mode {
            Mode::Live => self.without_news(heads.activity(&[room]).await, marker),
            Mode::Unread if marker.0 == Seq(0) => self.end_of_import(room, marker).await,
            Mode::Unread => marker.0,
        };
        let permissions = access.permissions;
        let may_count =
            self.deps.metadata_cache.may_count_people(self.caller.user, &access.room).await.unwrap_or(false);
        let answer: Answer<Subscribed> = answer_to(connection.clone(), id);
        let subscribed = move |begun: Subscription| {
            // A user who may not see the count is shown as alone.
            let online = if may_count { begun.online } else { 1 };
            let read = if without_news >= begun.head { begun.head.max(marker.0) } else { marker.0 };
            let marker = if is_declined { (begun.head, 0) } else { (read, marker.1) };
            Subscription { online, ..begun }.answer(marker, permissions, members)
        };
        let follower = self.follower(connection.clone(), access, mode);
        self.change_rooms(|rooms| {
            rooms.insert(room, mode);
        });
        self.deps.relays.follow(room, follower, after, Answer::to(move |begun| answer.give(begun.map(subscribed))));
        self.deps.syncer.set_live(self.caller.user, self.session, room, mode == Mode::Live);
        Ok(())
    }

    /// Up to where a room has nothing new for the user: at least the marker, and the head when only reactions and the
    /// like came after it.
    fn without_news(&self, activity: Result<Vec<Activity>, Refusal>, marker: (Seq, u64)) -> Seq {
        activity
            .unwrap_or_default()
            .first()
            .map_or(marker.0, |room| read_up_to(self.caller.user, marker, room.head, room.newest))
    }

    /// The same for a room that has messages, which may all be imported; otherwise the marker.
    async fn end_of_import(&self, room: RoomId, marker: (Seq, u64)) -> Seq {
        let end = self.without_news(self.deps.metadata_cache.heads.recent_activity(&[room]).await, marker);
        if end == marker.0 {
            return end;
        }
        let counts = self.deps.env.store.counts(&[room]).await.unwrap_or_default();
        if counts.first().is_some_and(|(messages, _)| *messages > 0) { end } else { marker.0 }
    }

    pub(super) fn follower(&self, connection: Arc<dyn Connection>, access: Access, mode: Mode) -> Box<Follower> {
        let (session, user, intents) = (self.session, self.caller.user, self.snapshot.intents);
        Box::new(Follower { session, user, access, connection, mode, intents, visibility: self.visibility.clone() })
    }

    pub(super) fn unfollow(&self, room: RoomId) {
        self.deps.relays.unfollow(room, self.session);
        self.deps.syncer.set_live(self.caller.user, self.session, room, false);
    }
}
