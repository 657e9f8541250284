//! Fans events out to followers, in order and without gaps.

use hubbub_protocol::{
    event::{EventKind, Head, MessageContent},
    frame::Format,
    ids::Seq,
};
use hubbub_storage::{ErrorChain, StoreError, StoredEvent};
use std::time::{Duration, Instant};

use super::{
    Delivery, FAN_OUT_SLICE, HEAL_EVENTS, RING_MAX, RelayMessage, RelayState, delivery::redact_deleted, wants,
};
use crate::{env::Counters, meter::Stamp};

impl RelayState {
    pub(super) async fn deliver(&mut self, deliveries: Vec<Delivery>) {
        self.out_of_order.extend(deliveries);
        self.deliver_next().await;
        if !self.out_of_order.is_empty() {
            self.heal();
        }
    }

    /// Delivers all events that are consecutive with the head.
    pub(super) async fn deliver_next(&mut self) {
        loop {
            let run = self.next_run();
            if run.is_empty() {
                return;
            }
            self.fan_out(run).await;
        }
    }

    /// Takes the next consecutive events, up to one that removes followers.
    pub(super) fn next_run(&mut self) -> Vec<Delivery> {
        let mut run: Vec<Delivery> = Vec::new();
        while let (Some(head), Some(next)) =
            (run.last().map(|last| last.seq).or(self.head), self.out_of_order.front())
        {
            if next.seq > head.next() || run.last().is_some_and(|last| last.former_member.is_some()) {
                break;
            }
            let Some(delivery) = self.out_of_order.pop_front() else {
                break;
            };
            if delivery.seq == head.next() {
                run.push(delivery);
            }
        }
        run
    }

    /// Hands a run of events to every follower, each in one call.
    pub(super) async fn fan_out(&mut self, run: Vec<Delivery>) {
        self.head = run.last().map(|last| last.seq).or(self.head);
        let mut begun = Instant::now();
        let events: Vec<_> = run.iter().map(|delivery| (delivery.seq, delivery.frame.clone())).collect();
        for (at, follower) in self.live.iter().enumerate() {
            if run.iter().all(|delivery| wants(follower, delivery)) {
                follower.connection.events(self.room, &events);
            } else {
                for delivery in run.iter().filter(|delivery| wants(follower, delivery)) {
                    follower.connection.event(self.room, delivery.seq, &delivery.frame);
                }
            }
            if at % FAN_OUT_SLICE == FAN_OUT_SLICE - 1 {
                self.cost.worked(begun);
                tokio::task::yield_now().await;
                begun = Instant::now();
            }
        }
        if let Some(oldest) = run.first().filter(|_| !self.live.is_empty()) {
            let meters = &self.deps.env.meters;
            meters.delivery.observe(Stamp::from_raw(oldest.frame.since()), meters.stamp());
        }
        Counters::add(&self.deps.env.counters.delivered, (self.live.len() * run.len()) as u64);
        let bytes = events.iter().map(|(_, frame)| frame.wire(Format::Json).len()).sum();
        self.cost.delivered(run.len(), bytes, self.live.len());
        for delivery in run {
            self.after_delivery(delivery);
        }
        if !self.unread.is_empty() {
            self.unread_soon();
        }
        if !self.early.is_empty() {
            self.admit_early();
        }
        self.cost.worked(begun);
        if let Some(wait) = self.cost.report() {
            self.me.send_after(wait, || RelayMessage::ReportCost);
        }
    }

    /// Applies an event's effects after its fan-out.
    pub(super) fn after_delivery(&mut self, delivery: Delivery) {
        if let Some(by) = delivery.calls_everyone {
            // An owner of an earlier release reports the mention only this way.
            self.deps.markers.everyone_mentioned(self.room, delivery.seq, by);
        }
        if let Some(user) = delivery.former_member
            && !self.deps.metadata_cache.is_known_to_see_unlisted(user, self.room)
        {
            // Followers in mode `unread` must receive the removal too.
            let counting = self.unread.values().map(|unread| &unread.follower);
            for follower in counting.filter(|follower| follower.user == user && wants(follower, &delivery)) {
                follower.connection.event(self.room, delivery.seq, &delivery.frame);
            }
            self.remove_user(user);
        }
        if let Some(Head { kind: EventKind::MessageCreated, seq, by }) = delivery.head {
            if MessageContent::is_backdated_in(delivery.frame.payload()) {
                self.news.discount(seq);
            } else {
                self.news.add(seq, by);
                self.sent_by(by);
            }
        }
        if delivery.deletes() {
            redact_deleted(&mut self.ring, std::iter::once(&delivery));
            self.message_deleted(delivery.target().unwrap_or(delivery.seq));
        }
        self.ring.push_back(delivery);
        if self.ring.len() > RING_MAX {
            self.ring.pop_front();
        }
    }

    pub(super) fn heal(&mut self) {
        let Some(head) = self.head else { return };
        if std::mem::replace(&mut self.healing, true) {
            return;
        }
        let (deps, room, me) = (self.deps.clone(), self.room, self.me.clone());
        tokio::spawn(async move {
            let read = deps.env.store.events(room, head, HEAL_EVENTS).await;
            if read.is_err() {
                tokio::time::sleep(Duration::from_millis(200)).await;
            }
            let _ = me.cast(RelayMessage::Healed(read));
        });
    }

    pub(super) async fn healed(&mut self, read: Result<Vec<StoredEvent>, StoreError>) {
        self.healing = false;
        let more = match read {
            Ok(events) => {
                if let Some(first) =
                    events.first().filter(|first| self.head.is_some_and(|head| first.seq > head.next()))
                {
                    // Retention has removed the missing events. Clients treat the jump as a gap.
                    self.head = Some(Seq(first.seq.0 - 1));
                    self.ring.clear();
                }
                for event in &events {
                    if self.head.is_some_and(|head| event.seq == head.next()) {
                        self.fan_out(vec![Delivery::stored(event)]).await;
                    }
                }
                events.len() == HEAL_EVENTS
            }
            Err(error) => {
                tracing::warn!(room.id = %self.room, error = %ErrorChain(&error), "could not fill a gap from the log");
                true
            }
        };
        self.deliver_next().await;
        if more || !self.out_of_order.is_empty() {
            self.heal();
        }
    }
}
