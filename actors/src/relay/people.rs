//! Counts a room's online users across nodes.
//!
//! Each relay reports its own count to the room's owner, which sends each relay the sum of the others. This costs each
//! node one message per [`REPORT_INTERVAL`], regardless of churn. Only counts are sent, so a user on two nodes counts
//! twice. Invisible users are not counted.

use std::time::Duration;

use hubbub_protocol::ids::UserId;

use super::{RelayMessage, RelayState};
use crate::{env::Counters, room::RoomMessage};

/// Minimum interval between reports of a relay.
const REPORT_INTERVAL: Duration = Duration::from_secs(2);

impl RelayState {
    fn people_here(&self) -> u64 {
        (self.people.len() - self.invisible.0.len()) as u64
    }

    /// Records those who have become visible or invisible.
    pub(super) fn update_invisible(&mut self) {
        let invisible = &self.deps.env.invisible;
        let version = invisible.version();
        if version != self.invisible.1 {
            self.invisible = (invisible.among(&self.people), version);
        }
    }

    /// Whether `user` is among those who are counted here.
    pub(super) fn is_counted(&self, user: UserId) -> bool {
        self.people.contains_key(&user) && !self.invisible.0.contains(&user)
    }

    /// Counts one more session of `user`.
    pub(super) fn add_person(&mut self, user: UserId) {
        *self.people.entry(user).or_default() += 1;
        if self.deps.env.invisible.has(user) {
            self.invisible.0.insert(user);
        }
    }

    pub(super) fn remove_person(&mut self, user: UserId) {
        self.people.remove(&user);
        self.invisible.0.remove(&user);
    }

    /// People who follow, on all nodes.
    pub(super) fn online(&self) -> u64 {
        let (deps, me) = (&self.deps, self.deps.env.this_node());
        let owned = deps.env.ownership_of(self.room).owner == me;
        let elsewhere = if owned { deps.slots.people_elsewhere(self.room, me, me) } else { self.elsewhere };
        self.people_here() + elsewhere
    }

    /// Updates the local counts and schedules a report to the owner.
    pub(super) fn count_people(&mut self) {
        let followed = (self.live.len() + self.unread.len()) as u64;
        if followed != self.followed {
            Counters::change(&self.deps.env.counters.subscriptions, self.followed, followed);
            self.followed = followed;
        }
        self.update_invisible();
        let people = self.people_here();
        if people == self.counted {
            return;
        }
        self.counted = people;
        self.deps.slots.count_people_here(self.room, people);
        if !self.people_timer {
            self.report_people();
        }
    }

    /// Reports the local online count to the owner if it has changed.
    pub(super) fn report_people(&mut self) {
        self.people_timer = false;
        if self.deps.env.ownership_of(self.room).owner == self.deps.env.this_node() {
            self.deps
                .slots
                .with_room(self.room, |actor| actor.cast(RoomMessage::SendPeople { timer: false }).is_ok());
            return;
        }
        let people = self.people_here();
        if people == self.reported {
            return;
        }
        if self.deps.links.report_people(self.room, people) {
            self.reported = people;
        }
        self.people_timer = true;
        self.me.send_after(REPORT_INTERVAL, || RelayMessage::ReportPeople);
    }

    /// Records the online count on other nodes.
    pub(super) fn elsewhere(&mut self, people: u64, reported: Option<u64>) {
        // The response may arrive after a newer push. The owner sends new subscribers the count again.
        if reported.is_none() || !self.counted_meanwhile {
            self.elsewhere = people;
        }
        self.counted_meanwhile |= reported.is_none();
        if let Some(reported) = reported {
            self.reported = reported;
            if !self.people_timer {
                self.report_people();
            }
        }
    }
}
