//! Presence reports: each node sends the user's home a [`NodePresence`], and receives the combined [`UserPresence`].
//!
//! Both are full states rather than deltas, so the newest wins and duplicates are harmless.
//!
//! # Invariants
//!
//! * All nodes agree on the order of a user's statuses: a new one is dated after every status known on its node,
//!   regardless of clock skew.

use hubbub_protocol::{
    emoji::Emoji,
    ids::{NodeId, UserId},
    push::{Presence, Status},
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

/// The status that a user chose last.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChosenStatus {
    pub status: Status,
    /// The custom status text.
    pub text: Option<String>,
    /// An emoji beside it.
    pub emoji: Option<Emoji>,
    /// When, and on which node: the order of choices.
    pub at: (Timestamp, NodeId),
}

impl ChosenStatus {
    /// The time of a choice that is newer than the one `known`.
    #[must_use]
    pub fn after(known: Option<&Self>, now: Timestamp, node: NodeId) -> (Timestamp, NodeId) {
        (known.map_or(now, |known| now.max(known.at.0.plus_ms(1))), node)
    }

    /// The newer of two.
    #[must_use]
    pub fn newer(one: Option<Self>, other: Option<Self>) -> Option<Self> {
        match (one, other) {
            (Some(one), Some(other)) => Some(if other.at > one.at { other } else { one }),
            (one, other) => one.or(other),
        }
    }
}

/// One node's state for a user.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodePresence {
    /// A session, connected or waiting for its client: mentions are counted there.
    pub sessions: bool,
    /// A device that is connected: pushes go there.
    pub devices: bool,
    /// The last device has disconnected, and the grace period is still running.
    pub leaving: bool,
    /// Somebody who watches the user's presence.
    pub watched: bool,
    /// The newest status the user chose, as far as the node knows.
    pub chosen: Option<ChosenStatus>,
}

impl NodePresence {
    /// Whether the home can drop this node's entry.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        !(self.sessions || self.devices || self.leaving || self.watched)
    }

    /// Whether the user is there.
    #[must_use]
    pub const fn is_present(&self) -> bool {
        self.devices || self.leaving
    }

    /// The state to keep for a lost node, whose user may be reconnecting elsewhere.
    #[must_use]
    pub fn of_lost_node(self) -> Self {
        Self { sessions: false, devices: false, leaving: self.is_present(), watched: false, chosen: self.chosen }
    }
}

/// The presence of a user, as the home knows it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserPresence {
    /// Whether the user is connected to any node, or within the grace period.
    pub present: bool,
    /// The status that the user chose last.
    pub chosen: Option<ChosenStatus>,
    /// Whether all nodes have had time to report. Until then an absence is provisional.
    pub settled: bool,
}

impl UserPresence {
    /// The presence shown to other users.
    #[must_use]
    pub fn shown(&self, user: UserId) -> Presence {
        let offline = Presence { user, status: Status::Offline, text: None, emoji: None };
        match &self.chosen {
            _ if !self.present => offline,
            None => Presence { status: Status::Online, ..offline },
            Some(chosen) if chosen.status == Status::Invisible => offline,
            Some(ChosenStatus { status, text, emoji, .. }) => {
                Presence { user, status: *status, text: text.clone(), emoji: emoji.clone() }
            }
        }
    }

    /// Falls back to the `known` presence if this one is only a provisional absence.
    #[must_use]
    pub fn or_known(self, known: Option<Self>) -> Self {
        match known {
            Some(known) if !self.settled && !self.present && known.present => known,
            _ => self,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chosen(status: Status, at_ms: i64, node: u64) -> ChosenStatus {
        ChosenStatus { status, text: None, emoji: None, at: (Timestamp(at_ms), NodeId(node)) }
    }

    #[test]
    fn later_status_wins_despite_slow_clock() {
        let first = chosen(Status::Dnd, 5_000, 1);
        let at = ChosenStatus::after(Some(&first), Timestamp(3_000), NodeId(2));
        let second = ChosenStatus { at, ..chosen(Status::Idle, 0, 2) };
        for (one, other) in [(&first, &second), (&second, &first)] {
            assert_eq!(ChosenStatus::newer(Some(one.clone()), Some(other.clone())).as_ref(), Some(&second));
        }
        let at_once = chosen(Status::Idle, 5_000, 2);
        let newer = ChosenStatus::newer(Some(at_once.clone()), Some(first));
        assert_eq!(newer, Some(at_once), "all nodes agree on one");
    }

    #[test]
    fn invisible_and_offline_users_look_identical() {
        let ada = UserId::from_raw(7);
        let hidden = UserPresence { present: true, chosen: Some(chosen(Status::Invisible, 1, 1)), settled: true };
        let absent =
            UserPresence { chosen: Some(chosen(Status::Dnd, 1, 1)), settled: true, ..UserPresence::default() };
        assert_eq!(hidden.shown(ada), absent.shown(ada));
        assert_eq!(hidden.shown(ada).status, Status::Offline);
    }

    #[test]
    fn unsettled_absence_does_not_override_known_presence() {
        let here = UserPresence { present: true, chosen: None, settled: true };
        let guess = UserPresence::default();
        let gone = UserPresence { settled: true, ..UserPresence::default() };
        assert_eq!(guess.clone().or_known(Some(here.clone())), here);
        assert_eq!(gone.clone().or_known(Some(here)), gone);
        assert_eq!(guess.clone().or_known(None), guess);
    }

    #[test]
    fn lost_node_keeps_only_leaving_state() {
        let had = NodePresence { sessions: true, devices: true, watched: true, ..NodePresence::default() };
        assert_eq!(had.of_lost_node(), NodePresence { leaving: true, ..NodePresence::default() });
        let watched = NodePresence { watched: true, sessions: true, ..NodePresence::default() };
        assert!(watched.of_lost_node().is_empty());
    }
}
