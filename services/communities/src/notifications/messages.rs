//! What each kind of event means for notifications, for the followers of threads, and for copies of replies.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Arc,
};

use hubbub_actors::answer::OrUnavailable;
use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody, EventKind, MessageContent},
    ids::{RoomId, Seq, UserId},
    message::MessageState,
    notification::Cause,
    push::Push,
    text::Mentions,
    thread_title::is_beginning_of,
};
use hubbub_storage::{
    StoredEvent, effect::but_for, inbox::Notification, metadata::Room, moves::Place, threads::Follow,
};

use super::{
    batch::{About, Batch, CHUNK},
    candidates::{self, Candidates, everyone_in},
};

/// Versions of a message that are searched for the one before an edit.
const VERSIONS_MAX: usize = 1_000;
/// Limit on the users who are exempted from an `@everyone` because they blocked its author.
const BLOCKERS_MAX: usize = 10_000;
/// How long a reply's copy is tried again while its room does not answer, which holds up notifications.
const MIRROR_FOR_MS: u64 = 60_000;

/// The last message of a room in a batch, and those who have been notified of it for a cause of their own.
type Last = (About, BTreeSet<UserId>);

/// State accumulated over the events of a batch.
#[derive(Default)]
struct Run {
    last: BTreeMap<RoomId, Last>,
    follows: BTreeMap<(RoomId, UserId), Follow>,
}

impl Run {
    fn follow(&mut self, thread: RoomId, users: impl IntoIterator<Item = UserId>, seq: Seq) {
        self.follows.extend(users.into_iter().map(|user| ((thread, user), Follow::by_event(thread, user, seq))));
    }
}

/// Whether a text may have an unbounded audience, which is slow even to list.
fn has_large_audience(about: &About, mentions: &Mentions) -> bool {
    about.room.community.is_some() && (mentions.everyone || !mentions.roles.is_empty())
}

/// The title of a message's thread, unless it only repeats the message's beginning.
fn chosen_title(message: &MessageState) -> Option<&str> {
    let title = message.thread.as_ref().map(|(_, title)| title.as_str());
    title.filter(|title| !message.deleted && !is_beginning_of(title, &message.text))
}

impl Batch<'_> {
    /// Decides events, which are in order within each room.
    pub(super) async fn decide(&mut self, events: &[StoredEvent]) -> Result<(), Refusal> {
        let mut run = Run::default();
        for stored in events.iter().filter(|stored| stored.kind.has_text() || stored.kind.deletes()) {
            let Some(room) = self.deps.metadata_cache.room(stored.room).await? else { continue };
            if stored.kind == EventKind::MessageCreated && room.parent.is_some() {
                self.decisions.activity.insert(room.id, stored.ts);
            }
            if stored.kind == EventKind::MessageCreated && MessageContent::is_backdated_in(&stored.push) {
                continue;
            }
            let Ok(event) = Event::decode(&stored.push) else { continue };
            let seq = event.target().unwrap_or(event.seq);
            let about =
                About { room, seq, event_seq: event.seq, by: event.by, ts: event.ts, mentioned: Vec::new() };
            match &event.body {
                EventBody::MessageCreated(content) => self.created(&mut run, about, content).await?,
                EventBody::MessageEdited { text, mentions, .. } => {
                    Box::pin(self.edited(&mut run, about, text, mentions)).await?
                }
                EventBody::MessageDeleted { moved_to, .. } => {
                    if let Some(to) = moved_to {
                        self.follow_move(&about, *to).await?;
                    }
                    self.withdraw(&about, (seq, seq), |_| true).await?;
                    self.mirror(&about, false).await?;
                }
                // Its notifications are deleted with its events.
                _ if event.body.cut().is_some() => {}
                EventBody::MessagesPurged { user, from, to } => {
                    self.withdraw(&about, (*from, *to), |one| user.is_none_or(|user| user == one.by)).await?;
                }
                EventBody::ThreadCreated { room: thread, .. } => {
                    let first = self.deps.env.store.message(event.room, seq).await.or_unavailable()?;
                    if let Some(first) = first.filter(|first| first.imported.is_none()) {
                        run.follow(*thread, [first.by], Seq(0));
                        // A moved thread is stored together with its message, and notifies nobody.
                        if first.moved.is_none() || first.ts != event.ts {
                            run.follow(*thread, [event.by], Seq(0));
                            Box::pin(self.titled(about, &first)).await?;
                        }
                    }
                }
                _ => {}
            }
            tokio::task::coop::consume_budget().await;
        }
        self.finish(run).await
    }

    async fn created(&mut self, run: &mut Run, mut about: About, content: &MessageContent) -> Result<(), Refusal> {
        let (MessageContent { mentions, reply_to, .. }, words) = (content, content.words());
        let named = mentions.users.iter().filter(|user| **user != about.by).map(|user| Some(*user));
        about.mentioned =
            named.chain(mentions.has_all_members().then_some(None)).map(|whom| (whom, about.seq)).collect();
        // The reply that a copy repeats has matched the keywords already.
        let text = if content.forwarded.is_some_and(|from| from.from_thread) { "" } else { &*words };
        if !self.is_deferred {
            if about.room.parent.is_some() {
                run.follow(about.room.id, [about.by], about.seq);
            }
            if content.also_to_room {
                Box::pin(self.mirror(&about, true)).await?;
            }
        }
        let message = (about.seq, about.seq);
        if self.defer(&about, message, has_large_audience(&about, mentions)) {
            return Ok(());
        }
        let mut found = self.of_text(&about, text, mentions).await?;
        if self.defer(&about, message, found.len() > CHUNK) {
            return Ok(());
        }
        if let Some(seq) = reply_to.filter(|_| about.room.community.is_some()) {
            let answered = self.deps.env.store.message(about.room.id, seq).await.or_unavailable()?;
            candidates::add(&mut found, Cause::Reply, answered.map(|answered| answered.by));
        }
        let notified = self.notify_all(run, &about, found, mentions.has_all_members()).await?;
        run.last.insert(about.room.id, (about, notified));
        Ok(())
    }

    /// Notifies the candidates, and everyone if `is_for_all`. Those who are named in a thread follow it.
    async fn notify_all(
        &mut self,
        run: &mut Run,
        about: &About,
        found: Candidates,
        is_for_all: bool,
    ) -> Result<BTreeSet<UserId>, Refusal> {
        if is_for_all {
            self.decisions.added.push(about.notification(everyone_in(&about.room), Cause::Everyone));
            self.exempt_blockers(about).await?;
        }
        let shown = self.notify(about, found.into_iter().collect()).await?;
        if about.room.parent.is_some() {
            let named = shown.iter().filter(|(_, cause)| *cause == Cause::Mention).map(|(user, _)| *user);
            run.follow(about.room.id, named, about.event_seq);
        }
        Ok(shown.into_iter().map(|(user, _)| user).collect())
    }

    /// Takes a mention of everyone out of the badges of those who have blocked its author.
    async fn exempt_blockers(&mut self, about: &About) -> Result<(), Refusal> {
        let Some(&(_, seq)) = about.mentioned.iter().find(|(whom, _)| whom.is_none()) else { return Ok(()) };
        let blockers = self.deps.env.store.all_blockers(about.by, BLOCKERS_MAX).await.or_unavailable()?;
        for some in blockers.chunks(CHUNK) {
            let after = some.iter().map(|user| (Some(but_for(*user)), seq)).chain([(None, seq)]);
            self.change_badges(about, vec![(None, seq)], after.collect());
        }
        Ok(())
    }

    /// The title of a thread notifies those whose keywords it has, unless its message already concerned them.
    async fn titled(&mut self, mut about: About, first: &MessageState) -> Result<(), Refusal> {
        let Some(title) = chosen_title(first) else { return Ok(()) };
        let known = self.keywords.users_of(&first.words());
        let is_new = |user: &UserId| !known.contains(user) && !first.mentions.users.contains(user);
        let found: Vec<_> =
            self.keywords.users_of(title).into_iter().filter(is_new).map(|user| (user, Cause::Keyword)).collect();
        about.mentioned.clone_from(&first.mentioned);
        if found.is_empty() || self.defer(&about, (about.seq, about.seq), found.len() > CHUNK) {
            return Ok(());
        }
        self.notify(&about, found).await.map(drop)
    }

    /// An edit notifies only those whom the text before did not concern.
    async fn edited(
        &mut self,
        run: &mut Run,
        mut about: About,
        text: &str,
        mentions: &Mentions,
    ) -> Result<(), Refusal> {
        let store = &self.deps.env.store;
        let message = store.message(about.room.id, about.seq).await.or_unavailable()?;
        let Some(message) = message.filter(|message| !message.deleted && message.forwarded.is_none()) else {
            return Ok(());
        };
        about.mentioned.clone_from(&message.mentioned);
        let versions = store.edits(about.room.id, about.seq, VERSIONS_MAX).await.or_unavailable()?;
        let previous = versions
            .iter()
            .rfind(|version| version.seq < about.event_seq)
            .and_then(|version| Event::decode(&version.push).ok());
        let (text_before, mentions_before) = match previous.map(|event| event.body) {
            Some(EventBody::MessageCreated(content)) => (content.text, content.mentions),
            Some(EventBody::MessageEdited { text, mentions, .. }) => (text, mentions),
            _ => return Ok(()),
        };
        if message.also_to_room || message.moved.is_some() {
            self.mirror(&about, false).await?;
        }
        let is_large = has_large_audience(&about, mentions) || has_large_audience(&about, &mentions_before);
        if self.defer(&about, (about.seq, about.seq), is_large) {
            return Ok(());
        }
        let title = chosen_title(&message).unwrap_or_default();
        let [words_before, words] =
            [&*text_before, text].map(|text| format!("{}\n{title}", message.words_with(text)));
        let before = self.of_text(&about, &words_before, &mentions_before).await?;
        let mut found = self.of_text(&about, &words, mentions).await?;
        if self.defer(&about, (about.seq, about.seq), found.len() > CHUNK) {
            return Ok(());
        }
        let is_outdated = |one: &Notification| match one.cause {
            Cause::Mention | Cause::Role | Cause::Keyword => found.get(&one.recipient) != Some(&one.cause),
            Cause::Here => !mentions.here,
            Cause::Everyone => !mentions.has_all_members(),
            _ => false,
        };
        if !self.withdraw(&about, (about.seq, about.seq), is_outdated).await? {
            return Ok(());
        }
        found.retain(|user, cause| before.get(user) != Some(cause));
        self.notify_all(run, &about, found, mentions.has_all_members() && !mentions_before.has_all_members())
            .await?;
        Ok(())
    }

    /// Removes the notifications about the messages `range` for which `is_gone` holds, with their badges. Returns
    /// `false` if the event was deferred instead.
    async fn withdraw(
        &mut self,
        about: &About,
        (first, last): (Seq, Seq),
        is_gone: impl Fn(&Notification) -> bool,
    ) -> Result<bool, Refusal> {
        if self.defer(about, (first, last), false) {
            return Ok(false);
        }
        if self.decisions.added.iter().any(|added| added.room == about.room.id) {
            self.store_part().await?;
        }
        let limit = if self.is_deferred { usize::MAX } else { CHUNK + 1 };
        let mut gone =
            self.deps.env.store.notifications_about(about.room.id, first, last, limit).await.or_unavailable()?;
        if self.defer(about, (first, last), gone.len() > CHUNK) {
            return Ok(false);
        }
        gone.retain(is_gone);
        gone.sort_by_key(|one| (one.seq, one.cause));
        for chunk in gone.chunks(CHUNK) {
            let _turn = self.turn().await;
            self.decisions.withdrawn.extend(chunk);
            let counted = chunk
                .iter()
                .filter(|one| one.cause.adds_to_badge())
                .map(|one| (Some(one.recipient), one.event_seq));
            self.change_badges(
                about,
                about.mentioned.iter().copied().chain(counted).collect(),
                about.mentioned.clone(),
            );
            self.store_if_full().await?;
        }
        Ok(true)
    }

    /// Takes along the notifications of a moved message, since some may have been decided only after its move.
    async fn follow_move(&mut self, about: &About, to: Place) -> Result<(), Refusal> {
        let (room, seq) = (about.room.id, about.seq);
        if self.decisions.added.iter().any(|added| added.room == room) {
            self.store_part().await?;
        }
        if self.deps.env.store.notifications_about(room, seq, seq, 1).await.or_unavailable()?.is_empty() {
            return Ok(());
        }
        self.deps.rooms.record_move(Place { room, seq }, to).await
    }

    /// Sends the copy of a new reply to its thread's room, or brings a copy up to date.
    async fn mirror(&self, about: &About, is_new: bool) -> Result<(), Refusal> {
        let rooms = &self.deps.rooms;
        let (_, Some(reply)) = rooms.locate(about.room.id, about.seq).await? else { return Ok(()) };
        let outcome = match about.room.parent.filter(|_| is_new && reply.also_to_room && !reply.deleted) {
            Some(parent) => Box::pin(rooms.send_copy(parent.room, reply)).await,
            None => Box::pin(rooms.update_copy(reply, about.by)).await,
        };
        match outcome {
            Err(refusal) if refusal.code.retryable() && self.deps.env.now().ms_since(about.ts) < MIRROR_FOR_MS => {
                return Err(refusal);
            }
            Err(refusal) => {
                tracing::info!(room.id = %about.room.id, %refusal, "could not mirror a reply to its parent room")
            }
            Ok(()) => {}
        }
        Ok(())
    }

    /// Stores who follows threads now, and notifies those who want every message of a room. They get only the last
    /// one of the batch, since their pushes for a room replace each other anyway.
    async fn finish(&mut self, Run { last, follows }: Run) -> Result<(), Refusal> {
        let (store, now) = (&self.deps.env.store, self.deps.env.now());
        let threads = last
            .values()
            .map(|(about, _)| &about.room)
            .filter(|room| room.parent.is_some())
            .map(|room: &Arc<Room>| room.id);
        let threads: BTreeSet<RoomId> = threads.chain(follows.keys().map(|(thread, _)| *thread)).collect();
        let mut followers = BTreeMap::new();
        if !threads.is_empty() {
            let stored = store.follows(&Vec::from_iter(threads), None).await.or_unavailable()?;
            followers.extend(stored.into_iter().map(|follow| ((follow.thread, follow.user), follow)));
        }
        let mut new_followers = BTreeSet::new();
        for (key, follow) in follows {
            if followers
                .get(&key)
                .is_none_or(|stored: &Follow| !stored.following && stored.version <= follow.version)
            {
                followers.insert(key, follow);
                new_followers.insert(follow.user);
                self.decisions.follows.push(follow);
            }
        }
        let changed = serde_json::Map::from_iter([("threads_changed".to_owned(), true.into())]);
        self.push_later(new_followers.into_iter().collect(), Push::User { changed });
        if last.is_empty() {
            return Ok(());
        }

        let rooms: BTreeSet<RoomId> = last.values().flat_map(|(about, _)| about.level_rooms()).collect();
        let mut wanting_all: HashMap<RoomId, Vec<UserId>> = HashMap::new();
        for chosen in store
            .pushed_levels(&Vec::from_iter(rooms))
            .await
            .or_unavailable()?
            .iter()
            .filter(|chosen| chosen.is_active(now))
        {
            wanting_all.entry(chosen.room).or_default().push(chosen.user);
        }
        for (room, (about, notified)) in last {
            let mut found = Candidates::new();
            let of_thread =
                followers.range((room, UserId::from_raw(0))..).take_while(|((thread, _), _)| *thread == room);
            let following: BTreeSet<UserId> =
                of_thread.filter(|(_, follow)| follow.following).map(|(_, follow)| follow.user).collect();
            candidates::add(&mut found, Cause::Thread, following.iter().copied());
            // The level of a room covers its threads only for their followers.
            let levels = if about.room.parent.is_some() { vec![room] } else { about.level_rooms() };
            candidates::add(
                &mut found,
                Cause::Message,
                levels.iter().filter_map(|room| wanting_all.get(room)).flatten().copied(),
            );
            if about.room.community.is_none() {
                candidates::add(&mut found, Cause::Dm, self.participants(&about).await?);
            }
            found.retain(|user, _| !notified.contains(user));
            let shown = self.notify(&about, found.into_iter().collect()).await?.into_iter().map(|(user, _)| user);
            let recipients = shown.chain(notified).filter(|user| following.contains(user)).collect();
            self.push_later(recipients, Push::Thread { room, seq: about.seq });
        }
        Ok(())
    }
}
