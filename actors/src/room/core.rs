//! The rules of one room: who may do what, in what order, and what counts as a repeat.
//!
//! A room numbers its events. History, unread counts and resume cursors all use those numbers, and only this module
//! assigns them. The state is ahead of the disk by the events being appended. When an append fails, the state is
//! discarded and reloaded, so it never reflects an event that will not be stored.
//!
//! # Invariants
//!
//! * Accepted events are numbered on from the head, without a gap.
//! * One `(author, key)` has at most one number, even after the key is evicted from memory.
//! * A refusal changes nothing: decisions take `&self`, and changes go through [`RoomCore::apply`].
//! * Timestamps never decrease, except after one that is more than [`SKEW_MS`] ahead of the clock. Such a time came
//!   from a wrong clock or an archive, and does not constrain later events.
//!
//! Nothing here waits, reads a clock or draws a random number. [`super::actor`] carries decisions out.

use std::collections::{BTreeSet, HashMap, VecDeque};

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::{Event, EventBody, MessageContent},
    ids::{MessageKey, RoomId, Seq, UserId},
    permissions::Permissions,
    text::{Mentions, Text},
    time::Timestamp,
};

use super::{
    keys::{KeyWindow, SKEW_MS, Seen},
    request::NewPost,
    side_effects::SideEffects,
};

/// Users whose last send is remembered for slow mode; the oldest are forgotten beyond it.
/// 16 bytes each: 160 KB at most.
const SLOW_USERS_MAX: usize = 10_000;

/// The room settings that the rules depend on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Rules {
    /// Whether it takes no more messages.
    pub archived: bool,
    /// Seconds between two sends of one member.
    pub slow_mode_s: u32,
}

/// What should happen to a post.
#[derive(Debug, Clone, PartialEq)]
pub enum Decision {
    /// Store this event, after [`RoomCore::apply`].
    Accept(Box<Event>),
    /// A duplicate of the event with this seq.
    Repeat(Seq, Timestamp),
    /// The key may predate the window: search the log from this time, then decide again.
    Search(Timestamp),
}

/// Everything the rules need to know about a room.
#[derive(Debug)]
pub struct RoomCore {
    room: RoomId,
    head: Seq,
    last_ts: Timestamp,
    keys: KeyWindow,
    rules: Rules,
    last_sent: HashMap<UserId, Timestamp>,
    pins: Option<BTreeSet<Seq>>,
    /// The side effects of in-flight events.
    side_effects: VecDeque<(Seq, SideEffects)>,
}

impl RoomCore {
    /// A room whose log ends at `head`, with the keys that the log's end holds.
    #[must_use]
    pub fn new(room: RoomId, head: Seq, last_ts: Timestamp, keys: KeyWindow, rules: Rules) -> Self {
        let last_sent = keys.last_sends();
        Self { room, head, last_ts, keys, rules, last_sent, pins: None, side_effects: VecDeque::new() }
    }

    /// The highest seq assigned.
    #[must_use]
    pub const fn head(&self) -> Seq {
        self.head
    }

    /// The earliest time that the next event may have.
    #[must_use]
    pub fn not_before(&self, now: Timestamp) -> Timestamp {
        if self.last_ts > now.plus_ms(SKEW_MS) { now } else { self.last_ts }
    }

    pub const fn set_rules(&mut self, rules: Rules) {
        self.rules = rules;
    }

    /// Whether the pins are known.
    #[must_use]
    pub const fn has_pins(&self) -> bool {
        self.pins.is_some()
    }

    pub fn set_pins(&mut self, pins: BTreeSet<Seq>) {
        self.pins = Some(pins);
    }

    /// How many pins there are, as far as known.
    #[must_use]
    pub fn pins(&self) -> usize {
        self.pins.as_ref().map_or(0, BTreeSet::len)
    }

    /// Looks up a key in the deduplication window.
    #[must_use]
    pub fn find_key(&self, author: UserId, key: MessageKey, now: Timestamp) -> Seen {
        self.keys.find(author, key, now)
    }

    /// Decides on `post` of `author`. `searched` says that the log holds no such key.
    ///
    /// # Errors
    /// The refusals of `send`.
    pub fn decide_post(
        &self,
        author: UserId,
        permissions: Permissions,
        post: &NewPost,
        now: Timestamp,
        searched: bool,
    ) -> Result<Decision, Refusal> {
        // First, because the earlier attempt did succeed, whatever has changed since.
        match self.keys.find(author, post.key, now) {
            Seen::As(seq, ts) => return Ok(Decision::Repeat(seq, ts)),
            Seen::MaybeSince(since) if !searched => return Ok(Decision::Search(since)),
            Seen::MaybeSince(_) | Seen::Never => {}
        }
        self.may_send(author, permissions, now)?;
        if let Some(refusal) = post.extras.as_ref().and_then(|extras| extras.files_refused.clone()) {
            return Err(refusal);
        }
        let text = text_of(post)?;
        if post.reply_to.is_some_and(|seq| seq == Seq(0) || seq > self.head) {
            return Err(Refusal::not_found("message to answer"));
        }
        if post.files.len() != post.attachments().len() {
            return Err(Refusal::not_found("file"));
        }
        if !post.files.is_empty() && !permissions.has(Permissions::ATTACH) {
            return Err(Refusal::forbidden("attach files here"));
        }
        let created = content_of(post, text.into_string(), permissions, now)?;
        let body = EventBody::MessageCreated(Box::new(created));
        Ok(Decision::Accept(Box::new(self.event(author, Some(post.key), body, now))))
    }

    fn may_send(&self, author: UserId, permissions: Permissions, now: Timestamp) -> Result<(), Refusal> {
        if self.rules.archived {
            return Err(archived());
        }
        if !permissions.has(Permissions::SEND) {
            return Err(Refusal::forbidden("send here"));
        }
        let wait_ms = u64::from(self.rules.slow_mode_s) * 1_000;
        // A future timestamp came from another clock, and does not trigger slow mode.
        let last = self.last_sent.get(&author).filter(|last| **last <= now);
        if let Some(last) = last.filter(|_| !permissions.has(Permissions::BYPASS_SLOW_MODE)) {
            let passed_ms = now.ms_since(*last);
            if passed_ms < wait_ms {
                let message = format!("this room takes one message in {} s", self.rules.slow_mode_s);
                return Err(Refusal::new(ErrorCode::SlowMode, message).after_ms(wait_ms - passed_ms));
            }
        }
        Ok(())
    }

    /// The next event of the room. Its time is `now`, or the last event's when the clock stepped
    /// back a little.
    #[must_use]
    pub fn event(&self, by: UserId, key: Option<MessageKey>, body: EventBody, now: Timestamp) -> Event {
        Event { room: self.room, seq: self.head.next(), ts: now.max(self.not_before(now)), by, key, body }
    }

    /// Whether the room takes changes at all.
    ///
    /// # Errors
    /// `archived`.
    pub fn may_change(&self) -> Result<(), Refusal> {
        if self.rules.archived { Err(archived()) } else { Ok(()) }
    }

    /// Applies a current event that is about to be stored.
    ///
    /// # Panics
    /// When the event is not the room's next.
    pub fn apply(&mut self, event: &Event) {
        self.apply_at(event, event.ts);
    }

    /// Like [`Self::apply`], for an event whose timestamp may differ from `now`, such as an imported one.
    ///
    /// # Panics
    /// When the event is not the room's next.
    pub fn apply_at(&mut self, event: &Event, now: Timestamp) {
        assert_eq!(event.seq, self.head.next(), "room {} and its event disagree on the order", self.room);
        self.head = event.seq;
        if event.ts <= now.max(self.not_before(now)) {
            self.last_ts = event.ts;
        }
        if let Some(key) = event.key {
            self.keys.insert_at(event.by, key, event.seq, event.ts, now);
        }
        match &event.body {
            EventBody::MessageCreated(created) if self.rules.slow_mode_s > 0 && !created.is_backdated() => {
                self.note_send(event.by, now);
            }
            EventBody::MessagesPurged { .. } => self.pins = None,
            body => self.pins.iter_mut().for_each(|pins| apply_to_pins(pins, body)),
        }
    }

    /// Keeps an applied event's side effects until it commits.
    pub fn keep_side_effects(&mut self, seq: Seq, side_effects: SideEffects) {
        if !side_effects.is_empty() {
            self.side_effects.push_back((seq, side_effects));
        }
    }

    /// Takes the side effects of a committed event.
    #[must_use]
    pub fn side_effects_of(&mut self, seq: Seq) -> SideEffects {
        let next = self.side_effects.pop_front_if(|(of, _)| *of == seq);
        next.map(|(_, side_effects)| side_effects).unwrap_or_default()
    }

    fn note_send(&mut self, user: UserId, now: Timestamp) {
        if self.last_sent.len() >= SLOW_USERS_MAX {
            let wait_ms = u64::from(self.rules.slow_mode_s) * 1_000;
            self.last_sent.retain(|_, last| now.ms_since(*last) < wait_ms);
        }
        if self.last_sent.len() < SLOW_USERS_MAX || self.last_sent.contains_key(&user) {
            self.last_sent.insert(user, now);
        }
    }
}

/// The text of a post, which may be empty beside files. A poll needs its question.
pub(super) fn text_of(post: &NewPost) -> Result<Text, Refusal> {
    let is_caption = !post.files.is_empty() && post.extras.as_ref().is_none_or(|extras| extras.poll.is_none());
    if is_caption { Text::parse_caption(post.text.clone()) } else { Text::parse(post.text.clone()) }
}

/// The content of the message that `post` becomes. A copy mentions nobody.
pub(super) fn content_of(
    post: &NewPost,
    text: String,
    permissions: Permissions,
    now: Timestamp,
) -> Result<MessageContent, Refusal> {
    let mut content = MessageContent {
        reply_to: post.reply_to,
        mentions: Mentions::allowed(&text, permissions),
        text,
        ..MessageContent::default()
    };
    if let Some(extras) = &post.extras {
        content.poll = extras.poll.as_ref().map(|poll| poll.opened(now)).transpose()?;
        (content.forwarded, content.also_to_room) = (extras.forwarded, extras.also_to_room);
        content.files.clone_from(&extras.files);
        if content.forwarded.is_some() {
            content.mentions = Mentions::default();
        }
    }
    Ok(content)
}

/// Changes the pins of a room as an event does.
pub(super) fn apply_to_pins(pins: &mut BTreeSet<Seq>, body: &EventBody) {
    match body {
        EventBody::MessagePinned { target } => {
            pins.insert(*target);
        }
        EventBody::MessageUnpinned { target } | EventBody::MessageDeleted { target, .. } => {
            pins.remove(target);
        }
        _ => {}
    }
}

fn archived() -> Refusal {
    Refusal::new(ErrorCode::Archived, "this room is archived")
}

#[cfg(test)]
mod tests;
