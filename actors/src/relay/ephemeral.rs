//! Tells followers who is typing.

use std::{sync::Arc, time::Duration};

use hubbub_protocol::{frame::Frame, ids::UserId, limits::TYPING_EVERY_MS, op::Intents, push::Push};

use super::{
    Follower, RelayMessage, RelayState, TYPING_FOLLOWERS_MAX, TYPING_FOLLOWERS_STEP, TYPING_FOR_MS,
    TYPING_PUSH_INTERVAL, TYPING_PUSH_INTERVAL_MAX,
};

impl RelayState {
    pub(super) fn typing(&mut self, user: UserId) {
        let now = self.deps.env.now();
        let again = self.typing.get(&user).is_some_and(|at| at.age_at(now) < TYPING_EVERY_MS);
        if again || self.live.len() > TYPING_FOLLOWERS_MAX {
            return;
        }
        self.typing.insert(user, now);
        self.typing_changed = true;
        if !std::mem::replace(&mut self.typing_timer, true) {
            self.push_typing(None);
            self.me.send_after(self.typing_pause(), || RelayMessage::FlushTyping);
        }
    }

    /// The interval between typing pushes, which grows with the number of followers.
    fn typing_pause(&self) -> Duration {
        let steps = u32::try_from(self.live.len() / TYPING_FOLLOWERS_STEP).unwrap_or(u32::MAX);
        TYPING_PUSH_INTERVAL.saturating_mul(steps.saturating_add(1)).min(TYPING_PUSH_INTERVAL_MAX)
    }

    pub(super) fn flush_typing(&mut self) {
        if std::mem::take(&mut self.typing_timer) && self.typing_changed {
            self.push_typing(None);
            self.typing_timer = true;
            self.me.send_after(self.typing_pause(), || RelayMessage::FlushTyping);
        }
    }

    /// Ends a sender's typing state, and updates the followers who were shown it.
    pub(super) fn sent_by(&mut self, user: UserId) {
        if self.typing.remove(&user).is_some() {
            self.push_typing(Some(user));
        }
    }

    /// Pushes who is typing; `ended` has just stopped. In a conversation, followers see only users with whom they share
    /// a community, so that presence does not leak to removed members.
    fn push_typing(&mut self, ended: Option<UserId>) {
        // Syncing clients get no push after a message, so they still need the pending change.
        self.typing_changed &= ended.is_some();
        let now = self.deps.env.now();
        self.typing.retain(|_, at| at.age_at(now) < TYPING_FOR_MS);
        let mut users: Vec<UserId> = self.typing.keys().copied().collect();
        users.sort_unstable_by_key(|user| std::cmp::Reverse(self.typing.get(user).copied()));
        let frame = self.typing_frame(users.clone());
        let (mut known, mut unknown) = (Vec::new(), false);
        let wants = |follower: &&Follower| {
            // A client that syncs concludes from the message that its author has stopped.
            let knows = ended.is_some() && follower.intents.has(Intents::SYNC);
            follower.intents.has(Intents::TYPING) && !follower.visibility.is_hidden() && !knows
        };
        for follower in self.live.iter().filter(wants) {
            if follower.access.room.community.is_some() {
                follower.connection.ephemeral(&frame);
                continue;
            }
            let mut may_know = |user: &UserId| {
                let shared = self.deps.metadata_cache.is_known_to_share_a_community(follower.user, *user);
                unknown |= shared.is_none();
                *user == follower.user || shared == Some(true)
            };
            known.clear();
            known.extend(users.iter().copied().filter(&mut may_know));
            if !known.is_empty() || ended.as_ref().is_some_and(may_know) {
                follower.connection.ephemeral(&self.typing_frame(known.clone()));
            }
        }
        if unknown {
            // The metadata will be cached by the next push.
            self.typing_changed = true;
            let (metadata_cache, people) =
                (self.deps.metadata_cache.clone(), self.people.keys().copied().chain(users));
            let people: Vec<UserId> = people.collect();
            tokio::spawn(async move { metadata_cache.read_ahead(&people).await });
        }
    }

    fn typing_frame(&self, mut users: Vec<UserId>) -> Arc<Frame> {
        let more = users.len().saturating_sub(3) as u64;
        users.truncate(3);
        Arc::new(Frame::of(&Push::Typing { room: self.room, users, more }))
    }
}
