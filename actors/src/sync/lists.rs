//! Gives followers their views: the first ones with the answer to `sync`, and new ones after metadata has changed.

use std::{
    collections::{HashMap, HashSet},
    sync::Arc,
    time::Duration,
};

use futures_util::future::join_all;
use hubbub_protocol::{
    error::Refusal,
    frame::Frame,
    ids::{CommunityId, RoomId, Seq, UserId},
    sync::{ListCursors, SyncedPreferences},
};
use tokio::time::{Instant, sleep, timeout};

use super::{
    badges::by_room,
    follower::{Client, Thread, Urgency},
    slot_set::Slot,
    state::{Shared, State},
    view::{Push, Synced, View, counterpart, declined},
    views::UserViews,
};
use crate::{
    answer::{OrUnavailable as _, busy},
    heads::table::Activity,
};

/// How often `sync` builds views while their metadata keeps changing, before it answers `busy`.
const TRIES_MAX: usize = 20;
/// Followers whose metadata is read together.
const REFRESHED_AT_ONCE: usize = 256;
/// The pause after a failed read or a full connection, and how late the end of a timeout may be pushed.
const RETRY_AFTER: Duration = Duration::from_millis(500);

/// A `sync` request.
#[derive(Debug)]
pub(crate) struct Question<'a> {
    pub(crate) re: u32,
    pub(crate) cursors: &'a ListCursors,
    /// Included in the response, beside lists and badges.
    pub(crate) preferences: SyncedPreferences,
}

/// A user's views, with the other data needed to send them.
struct Loaded {
    user: UserId,
    /// When the reads began.
    began: u64,
    new: UserViews,
    /// The activity of the rooms that are new to the follower.
    activity: HashMap<RoomId, Activity>,
    member_counts: HashMap<CommunityId, u64>,
}

impl Loaded {
    fn is_outdated(&self, state: &State) -> bool {
        let ids = self.new.views.iter().flat_map(|view| {
            let conversations = view.community().is_none().then(|| view.rooms()).into_iter().flatten();
            view.community().map(CommunityId::raw).into_iter().chain(conversations.map(RoomId::raw))
        });
        state.invalidations.any_since(self.began, ids.chain([self.user.raw()]))
    }

    fn member_count(&self, view: &View) -> Option<u64> {
        self.member_counts.get(&view.community()?).copied()
    }
}

impl Shared {
    /// Reads a user's views, for a follower that has `old`. `is_exact` waits for commits on other nodes.
    async fn load(&self, user: UserId, old: &[Arc<View>], is_exact: bool) -> Result<Loaded, Refusal> {
        let began = self.state.lock().invalidations.now();
        let new = self.views.of(user).await?;
        let gained: Vec<RoomId> =
            new.views.iter().flat_map(|view| view.rooms_beyond(counterpart(old, view))).collect();
        let activity = if is_exact {
            self.heads.activity(&gained).await?
        } else {
            self.heads.recent_activity(&gained).await?
        };
        let mut member_counts = HashMap::new();
        for community in
            new.views.iter().filter(|view| counterpart(old, view).is_none()).filter_map(|view| view.community())
        {
            member_counts.insert(community, self.metadata_cache.community_member_count(community).await?);
        }
        Ok(Loaded { user, began, new, activity: gained.into_iter().zip(activity).collect(), member_counts })
    }

    /// Gives a follower its views, and brings the rooms that are new to it up to date.
    fn install(&self, state: &mut State, slot: Slot, Loaded { new, activity, .. }: Loaded) {
        if new.expires_at.is_some() {
            self.has_stale.notify_one();
        }
        state.followers.set_views(slot, new, &activity);
        self.rooms_changed(state, activity.into_keys(), Instant::now());
    }

    /// Schedules badge checks for a user's threads, except the `known` ones.
    fn check_threads(&self, state: &mut State, user: UserId, known: &[Thread]) {
        for room in self.markers.rooms_with_mentions(user) {
            if !state.followers.audiences.contains_key(&room) && known.iter().all(|thread| thread.id != room) {
                state.lookups.mentions.entry((Some(user), room)).or_default();
                self.has_lookups.notify_one();
            }
        }
    }

    /// Answers `sync`, and keeps the client up to date from then on.
    pub(super) async fn follow(&self, client: Client, question: Question<'_>) -> Result<(), Refusal> {
        self.changes.watch();
        let threads = self.threads(&self.markers.rooms_with_mentions(client.user)).await?;
        for attempt in 0..TRIES_MAX {
            let loaded = self.load(client.user, &[], attempt == 0).await?;
            let mut state = self.state.lock();
            if !loaded.is_outdated(&state) {
                self.answer(&mut state, client, question, loaded, &threads);
                return Ok(());
            }
        }
        Err(busy())
    }

    fn answer(
        &self,
        state: &mut State,
        client: Client,
        Question { re, cursors, preferences }: Question<'_>,
        loaded: Loaded,
        threads: &[Thread],
    ) {
        let (user, connection, wants_badges) = (client.user, client.connection.clone(), client.wants_badges);
        let views = loaded.new.views.clone();
        let named = |view: &Arc<View>| self.views.named(cursors.get(&view.community())?, view);
        let old: Vec<Arc<View>> = views.iter().filter_map(named).collect();
        let lists =
            views.iter().map(|view| view.since(counterpart(&old, view), loaded.member_count(view))).collect();
        let has = |community: &CommunityId| views.iter().any(|view| view.community() == Some(*community));
        let left = cursors.keys().copied().flatten().filter(|community| !has(community)).collect();
        let sent = views.iter().flat_map(|view| view.rooms_changed_since(counterpart(&old, view)));
        // Clients order conversations by their heads.
        let conversations = views.iter().filter(|view| view.community().is_none()).flat_map(|view| view.rooms());
        let sent = sent.map(|(room, _)| *room).chain(conversations);
        let sent: HashSet<RoomId> = sent.filter(|room| declined(&views).binary_search(room).is_err()).collect();

        let slot = state.followers.insert(client);
        self.install(state, slot, loaded);
        let rooms: Vec<RoomId> = views.iter().flat_map(|view| view.rooms()).collect();
        let mut badges = state.followers.badges(slot, &rooms, threads, &self.markers);
        state.followers.told(slot, &badges);
        badges.retain(|one| {
            wants_badges && (one.badge.is_unread() || one.badge.head > Seq(0) && sent.contains(&one.room))
        });
        connection.reply(Frame::ok(re, &Synced { lists, left, badges: by_room(&badges), preferences }));
        self.check_threads(state, user, threads);
    }

    /// Gives stale followers new views, forever.
    pub(super) async fn refresh_lists(&self) {
        // Where the last round ended, so that followers who keep failing hold up no others.
        let mut next = 0;
        loop {
            let (stale, has_expiring) = self.stale_followers(next);
            let Some((last, ..)) = stale.last() else {
                if has_expiring {
                    let _ = timeout(RETRY_AFTER, self.has_stale.notified()).await;
                } else {
                    self.has_stale.notified().await;
                }
                continue;
            };
            next = last + 1;
            let refreshed =
                join_all(stale.into_iter().map(|(slot, serial, user)| self.refresh(slot, serial, user))).await;
            if refreshed.iter().all(Result::is_err) {
                sleep(RETRY_AFTER).await;
            }
            tokio::task::yield_now().await;
        }
    }

    /// Some stale followers from the slot `next` on, and whether any views expire.
    fn stale_followers(&self, next: Slot) -> (Vec<(Slot, u64, UserId)>, bool) {
        let followers = &mut self.state.lock().followers;
        if !followers.expiring.is_empty() {
            let expired: Vec<Slot> =
                followers.expiring.range(..=(self.env.now(), Slot::MAX)).map(|(_, slot)| *slot).collect();
            followers.make_stale(expired);
        }
        let mut slots: Vec<Slot> = followers.stale.iter_from(next).take(REFRESHED_AT_ONCE).collect();
        if slots.is_empty() {
            slots = followers.stale.iter().take(REFRESHED_AT_ONCE).collect();
        }
        let of_slot = |slot| followers.get(slot).map(|follower| (slot, follower.serial, follower.client.user));
        let stale = slots.into_iter().filter_map(of_slot).collect();
        (stale, !followers.expiring.is_empty())
    }

    /// Pushes what has changed of one follower's lists. The follower stays stale if that fails, or is outdated already.
    async fn refresh(&self, slot: Slot, serial: u64, user: UserId) -> Result<(), Refusal> {
        let old = self.state.lock().followers.views_of(slot);
        let reloads = !self.markers.is_current(user);
        if reloads {
            self.markers.load(user).await.or_unavailable()?;
        }
        let loaded = self.load(user, &old, false).await?;
        let views = loaded.new.views.clone();

        let (state, now) = (&mut *self.state.lock(), Instant::now());
        let is_outdated = loaded.is_outdated(state);
        let Some(follower) = state.followers.get(slot).filter(|follower| follower.serial == serial) else {
            return Ok(());
        };
        if is_outdated {
            return Ok(());
        }
        let changed = views.iter().map(|view| (view, counterpart(&old, view)));
        let changed = changed.filter(|(view, old)| old.is_none_or(|old| old.cursor != view.cursor));
        let lists: Vec<_> = changed.map(|(view, old)| view.since(old, loaded.member_count(view))).collect();
        let left =
            old.iter().filter(|view| counterpart(&views, view).is_none()).filter_map(|view| view.community());
        let push = Synced { lists, left: left.collect(), ..Synced::default() };
        let is_news = !push.lists.is_empty() || !push.left.is_empty();
        if is_news && !follower.client.connection.offer(&Arc::new(Frame::of(&Push::Sync(push)))) {
            return Err(busy());
        }
        let has_due = !follower.due.is_empty() || !follower.due_threads.is_empty();
        let gained = loaded.activity.iter().filter(|(_, activity)| activity.head > Seq(0));
        let gained: Vec<RoomId> = gained.map(|(room, _)| *room).collect();
        let rooms: Vec<RoomId> = match reloads {
            true => views.iter().flat_map(|view| view.rooms()).collect(),
            false => loaded.activity.keys().copied().collect(),
        };
        self.install(state, slot, loaded);
        if !gained.is_empty() {
            self.check_threads(state, user, &[]);
        }
        gained.into_iter().for_each(|room| state.followers.repeat(slot, room, now));
        rooms.into_iter().for_each(|room| state.followers.check(slot, room, Urgency::Everyone, now));
        if declined(&old) != declined(&views) {
            for room in declined(&old).iter().chain(declined(&views)) {
                state.followers.check(slot, *room, Urgency::Personal, now);
            }
        }
        if has_due {
            state.followers.schedule(slot, Urgency::Everyone, now);
        }
        self.changes.wake();
        Ok(())
    }
}
