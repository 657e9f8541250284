//! The decisions about a run of events: collected, stored together, and only then announced.

use std::{
    collections::{BTreeMap, HashMap},
    sync::Arc,
};

use hubbub_actors::{
    answer::{OrUnavailable, unless_refused},
    room::mentions::{Mention, MentionChange},
};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, Seq, ShardSeq, UserId},
    notification::Cause,
    push::{NotifyReason, Push},
    shard::ShardId,
    time::Timestamp,
};
use hubbub_storage::{
    inbox::{Decisions, Deferred, Notification},
    metadata::Room,
};
use tokio::sync::MutexGuard;

use super::{
    backlog::overlap,
    dependencies::Dependencies,
    keywords::Keywords,
    rules::{self, Recipient, Verdict},
};

/// Recipients who are looked up, and notifications that are stored, at a time.
pub(super) const CHUNK: usize = 500;
/// How long a push waits, so that somebody who reads the message on an open page gets none.
const PUSH_DELAY_MS: i64 = 5_000;

/// A message, as of the event that notifies of it.
#[derive(Debug, Clone)]
pub(super) struct About {
    pub(super) room: Arc<Room>,
    pub(super) seq: Seq,
    pub(super) event_seq: Seq,
    pub(super) by: UserId,
    pub(super) ts: Timestamp,
    /// The message's mentions of users and of everyone.
    pub(super) mentioned: Vec<Mention>,
}

impl About {
    pub(super) fn notification(&self, recipient: UserId, cause: Cause) -> Notification {
        let Self { seq, event_seq, by, ts, .. } = *self;
        Notification { recipient, room: self.room.id, seq, cause, event_seq, by, ts, push_at: None }
    }

    /// The rooms whose levels apply, nearest first.
    pub(super) fn level_rooms(&self) -> Vec<RoomId> {
        let above = [self.room.parent.map(|parent| parent.room), self.room.community.map(CommunityId::log)];
        std::iter::once(self.room.id).chain(above.into_iter().flatten()).collect()
    }
}

pub(super) struct Batch<'a> {
    pub(super) deps: &'a Dependencies,
    pub(super) keywords: &'a Keywords,
    pub(super) decisions: Decisions,
    /// Whether a part has been stored already.
    pub(super) has_stored: bool,
    /// Whether the event comes from the backlog, and so is decided however many people it concerns.
    pub(super) is_deferred: bool,
    /// Events left to the backlog. They are stored only with the position, or a replay could decide them twice.
    deferring: Vec<Deferred>,
    badges: Vec<(MentionChange, Seq)>,
    pushes: Vec<(Vec<UserId>, Push)>,
}

impl<'a> Batch<'a> {
    pub(super) fn new(deps: &'a Dependencies, keywords: &'a Keywords) -> Self {
        Self {
            deps,
            keywords,
            decisions: Decisions::default(),
            has_stored: false,
            is_deferred: false,
            deferring: Vec::new(),
            badges: Vec::new(),
            pushes: Vec::new(),
        }
    }

    pub(super) fn of_deferred(deps: &'a Dependencies, keywords: &'a Keywords) -> Self {
        Self { is_deferred: true, ..Self::new(deps, keywords) }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.decisions == Decisions::default() && self.pushes.is_empty() && self.deferring.is_empty()
    }

    /// Leaves an event about `messages` to the backlog if it `is_large`, or follows one that waits there. Returns
    /// whether it did.
    pub(super) fn defer(&mut self, about: &About, messages: (Seq, Seq), is_large: bool) -> bool {
        let event = Deferred { room: about.room.id, seq: about.event_seq, messages };
        let must_wait =
            || self.deferring.iter().any(|one| overlap(one, &event)) || self.deps.backlog.blocks(&event);
        let defers = !self.is_deferred && (is_large || must_wait());
        self.deferring.extend(defers.then_some(event));
        defers
    }

    /// Waits for a deferred event's turn at one chunk of work.
    pub(super) async fn turn(&self) -> Option<MutexGuard<'a, ()>> {
        if self.is_deferred { Some(self.deps.backlog.turn.lock().await) } else { None }
    }

    /// Stores the rest with `positions`, and hands the deferred events to the backlog.
    pub(super) async fn store(&mut self, positions: BTreeMap<ShardId, ShardSeq>) -> Result<(), Refusal> {
        (self.decisions.positions, self.decisions.deferred) = (positions, self.deferring.clone());
        self.store_part().await?;
        self.deps.backlog.extend(std::mem::take(&mut self.deferring));
        Ok(())
    }

    /// Stores what has been collected, then updates badges and tells connected users.
    pub(super) async fn store_part(&mut self) -> Result<(), Refusal> {
        let decisions = std::mem::take(&mut self.decisions);
        if decisions != Decisions::default() {
            self.deps.env.store.record_decisions(&decisions).await.or_unavailable()?;
            self.has_stored = true;
        }
        let notifier = &self.deps.notifier;
        self.badges.drain(..).for_each(|(change, seq)| notifier.mentions_changed_late(&change, seq));
        self.pushes.drain(..).for_each(|(users, push)| notifier.push(&users, &push, None));
        Ok(())
    }

    pub(super) async fn store_if_full(&mut self) -> Result<(), Refusal> {
        let Decisions { withdrawn, added, effects, .. } = &self.decisions;
        if withdrawn.len() + added.len() + effects.len() >= CHUNK { self.store_part().await } else { Ok(()) }
    }

    /// Changes who has an unread mention for a message, from `before` to `after`.
    pub(super) fn change_badges(&mut self, about: &About, before: Vec<Mention>, after: Vec<Mention>) {
        if before != after {
            let change = MentionChange { room: about.room.id, by: about.by, before, after };
            self.decisions.effects.extend(change.effects());
            self.badges.push((change, about.event_seq));
        }
    }

    /// Decides for each candidate but the author, and returns those who are shown the message.
    pub(super) async fn notify(
        &mut self,
        about: &About,
        mut candidates: Vec<(UserId, Cause)>,
    ) -> Result<Vec<(UserId, Cause)>, Refusal> {
        candidates.retain(|(user, _)| *user != about.by && !about.room.is_request_to(*user));
        candidates.sort_unstable_by_key(|(user, cause)| (*cause, *user));
        let mut shown = Vec::new();
        for chunk in candidates.chunks(CHUNK) {
            let _turn = self.turn().await;
            let verdicts = self.verdicts(about, chunk).await?;
            self.add(about, &verdicts);
            shown.extend(
                verdicts
                    .iter()
                    .filter(|(.., verdict)| *verdict != Verdict::Ignore)
                    .map(|(user, cause, _)| (*user, *cause)),
            );
            self.store_if_full().await?;
            tokio::task::yield_now().await;
        }
        Ok(shown)
    }

    /// The verdict for each of these candidates who can see the room and has any use for one.
    async fn verdicts(
        &self,
        about: &About,
        candidates: &[(UserId, Cause)],
    ) -> Result<Vec<(UserId, Cause, Verdict)>, Refusal> {
        let (store, metadata_cache, now) = (&self.deps.env.store, &self.deps.metadata_cache, self.deps.env.now());
        let users: Vec<UserId> = candidates.iter().map(|(user, _)| *user).collect();
        let subscriptions = store.push_subscriptions(&users, now).await.or_unavailable()?;
        let subscribed: Vec<UserId> = subscriptions.iter().map(|subscription| subscription.user).collect();
        let has_use = |(user, cause): &&(UserId, Cause)| {
            is_listed(*cause) || *cause == Cause::Thread || subscribed.contains(user)
        };
        let users: Vec<UserId> = candidates.iter().filter(has_use).map(|(user, _)| *user).collect();
        if users.is_empty() {
            return Ok(Vec::new());
        }
        let rooms = about.level_rooms();
        let blockers = metadata_cache.shielded_from(&users, about.by, about.room.id).await?;
        let levels = store.levels_of(&users, &rooms).await.or_unavailable()?;
        let levels: HashMap<_, _> = levels
            .iter()
            .filter(|chosen| chosen.is_active(now))
            .map(|chosen| ((chosen.user, chosen.room), chosen.level))
            .collect();
        let settings = if subscribed.is_empty() {
            HashMap::new()
        } else {
            store.notification_settings(&subscribed).await.or_unavailable()?
        };
        metadata_cache.read_ahead(&users).await;
        let mut verdicts = Vec::new();
        for &(user, cause) in candidates.iter().filter(has_use) {
            if unless_refused(metadata_cache.access(user, about.room.id).await)?.is_none() {
                continue;
            }
            let level_in = |room: &RoomId| levels.get(&(user, *room)).copied();
            let recipient = Recipient {
                own_level: level_in(&about.room.id),
                inherited_level: rooms[1..].iter().find_map(level_in),
                has_blocked_author: blockers.contains(&user),
                takes_pushes: subscribed.contains(&user)
                    && !settings.get(&user).is_some_and(|settings| rules::is_quiet(settings, now)),
            };
            verdicts.push((user, cause, rules::decide(cause, recipient)));
        }
        Ok(verdicts)
    }

    fn add(&mut self, about: &About, verdicts: &[(UserId, Cause, Verdict)]) {
        let (room, seq) = (about.room.id, about.seq);
        for &(user, cause, verdict) in verdicts {
            let push_at = (verdict == Verdict::ShowAndPush).then(|| about.ts.plus_ms(PUSH_DELAY_MS));
            if push_at.is_some() || verdict == Verdict::Show && is_listed(cause) {
                // The inbox has one row for a mention of everyone, so these are needed only until they are pushed.
                let cause = if cause == Cause::Everyone { Cause::Message } else { cause };
                self.decisions.added.push(Notification { push_at, ..about.notification(user, cause) });
            }
        }
        let shown = |is_match: fn(Cause) -> bool| -> Vec<UserId> {
            verdicts
                .iter()
                .filter(|(_, cause, verdict)| is_match(*cause) && *verdict != Verdict::Ignore)
                .map(|(user, ..)| *user)
                .collect()
        };
        self.change_badges(
            about,
            Vec::new(),
            shown(Cause::adds_to_badge).into_iter().map(|user| (Some(user), about.event_seq)).collect(),
        );
        // A mention by name was counted with the message, before anyone knew who has blocked its author.
        let is_blocked = |(whom, _): &Mention| {
            verdicts.iter().any(|one| (Some(one.0), one.1, one.2) == (*whom, Cause::Mention, Verdict::Ignore))
        };
        self.change_badges(
            about,
            about.mentioned.clone(),
            about.mentioned.iter().copied().filter(|one| !is_blocked(one)).collect(),
        );
        // Mentions by name, replies and direct messages have been announced with the message.
        let pushes = [
            (
                shown(|cause| matches!(cause, Cause::Role | Cause::Here)),
                Push::Notify { room, seq, reason: NotifyReason::Mention },
            ),
            (shown(|cause| cause == Cause::Keyword), Push::Notify { room, seq, reason: NotifyReason::Keyword }),
        ];
        self.pushes.extend(pushes.into_iter().filter(|(users, _)| !users.is_empty()));
    }

    /// Sends `push` once the decisions so far are stored.
    pub(super) fn push_later(&mut self, users: Vec<UserId>, push: Push) {
        if !users.is_empty() {
            self.pushes.push((users, push));
        }
    }
}

/// Whether a notification with this cause has a row of its own in the user's inbox.
fn is_listed(cause: Cause) -> bool {
    cause.is_in_inbox() && cause != Cause::Everyone
}
