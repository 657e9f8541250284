//! The remote side of presence: reports this node's state to the user's home, and receives the presence.
//!
//! # Invariants
//!
//! * Every change is reported, and the report is repeated for a new home or link.
//! * A watcher gets a response within [`HOME_TIMEOUT`], from local state if the home is silent.

use std::time::Duration;

use hubbub_protocol::{ids::NodeId, push::Presence};
use tokio::sync::oneshot;

use super::{
    message::UserMessage,
    presence::{ChosenStatus, NodePresence, UserPresence},
    state::UserState,
};
use crate::{answer::Answer, peers::wire::Report};

/// Timeout for the home to send the presence.
const HOME_TIMEOUT: Duration = Duration::from_secs(1);

impl UserState {
    /// Whether a watcher can be answered without asking the home.
    pub(super) fn knows_presence(&self) -> bool {
        // A local device is not enough, since the status may have been set on another node.
        let informed = self.informed_by == Some(self.deps.homes.home_of(self.user));
        self.from_home.is_some() || informed && self.node_presence().is_present() || self.is_home()
    }

    /// Requests the presence by reporting a watcher to the home.
    pub(super) fn request_presence(&mut self, answer: Answer<Presence>) {
        self.report();
        self.waiting.push(answer);
        if self.deps.reachability.is_unreachable(self.deps.homes.home_of(self.user)) {
            self.answer_waiting();
        } else if self.waiting.len() == 1 {
            self.send_later(HOME_TIMEOUT, || UserMessage::HomeTimeout);
        }
    }

    pub(super) fn answer_waiting(&mut self) {
        std::mem::take(&mut self.waiting).into_iter().for_each(|answer| self.answer(answer));
    }

    /// Reports this node's state to the home if it has changed.
    pub(super) fn report(&mut self) {
        if self.is_home() {
            self.reported = None;
            return;
        }
        let (home, has) = (self.deps.homes.ownership_of(self.user), self.node_presence());
        if !has.watched {
            // The home stops sending updates, so this copy would go stale.
            self.from_home = None;
        }
        if !has.watched && !has.devices {
            self.informed_by = None;
        }
        let reported = self.reported.as_ref().filter(|(at, _)| *at == home.owner).map(|(_, reported)| reported);
        if reported == Some(&has) || has.is_empty() && reported.is_none_or(NodePresence::is_empty) {
            return;
        }
        self.deps.homes.report(home.owner, self.user, Report::OfNode(has.clone(), home.epoch));
        self.reported = Some((home.owner, has));
    }

    /// Signals `known` once the home acknowledges the report.
    pub(super) fn notify_when_registered(&self, known: oneshot::Sender<()>) {
        let home = self.deps.homes.home_of(self.user);
        if self.is_home() {
            // The receiver may be gone.
            let _: Result<(), ()> = known.send(());
        } else if !self.deps.reachability.is_unreachable(home) {
            self.deps.homes.notify_when_acked(home, self.user, known);
        }
    }

    /// Resends the report for a new home or link.
    pub(super) fn report_again(&mut self) {
        // Obsolete reports were either withdrawn or expire with their epoch.
        (self.reported, self.informed_by) = (None, None);
        if self.is_home() {
            self.answer_waiting();
        } else {
            self.nodes.clear();
        }
        self.report();
        self.publish();
    }

    /// Applies the presence sent by the home.
    pub(super) fn home_reported(&mut self, home: NodeId, presence: UserPresence) {
        if home != self.deps.homes.home_of(self.user) || self.is_home() {
            return;
        }
        self.chosen = ChosenStatus::newer(self.chosen.take(), presence.chosen.clone());
        // Do not report the home's own data back to it.
        if let Some((_, reported)) = &mut self.reported {
            reported.chosen.clone_from(&self.chosen);
        }
        self.informed_by = Some(home);
        self.from_home = (!self.watchers.is_empty()).then(|| presence.or_known(self.from_home.take()));
        self.answer_waiting();
        self.publish();
    }

    /// A node cannot be reached any more.
    pub(super) fn node_lost(&mut self, node: NodeId) {
        if self.is_home() {
            self.lose_node(node);
            self.publish();
        } else if node == self.deps.homes.home_of(self.user) {
            self.answer_waiting();
        }
    }
}
