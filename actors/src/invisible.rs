//! The invisible users on this node, whom relays exclude from online counts.

use std::{
    collections::{HashMap, HashSet},
    sync::atomic::{AtomicU64, Ordering},
};

use hubbub_protocol::ids::UserId;
use parking_lot::RwLock;

#[derive(Debug, Default)]
pub struct InvisibleUsers {
    users: RwLock<HashSet<UserId>>,
    version: AtomicU64,
}

impl InvisibleUsers {
    /// Records whether `user` is invisible.
    pub(crate) fn set(&self, user: UserId, invisible: bool) {
        if self.has(user) != invisible {
            let mut users = self.users.write();
            if invisible {
                users.insert(user)
            } else {
                users.remove(&user)
            };
            self.version.fetch_add(1, Ordering::Release);
        }
    }

    /// Whether `user` is invisible.
    pub(crate) fn has(&self, user: UserId) -> bool {
        self.users.read().contains(&user)
    }

    /// Grows with every change.
    pub(crate) fn version(&self) -> u64 {
        self.version.load(Ordering::Acquire)
    }

    /// Those among `people` who are invisible.
    pub(crate) fn among<T>(&self, people: &HashMap<UserId, T>) -> HashSet<UserId> {
        let users = self.users.read();
        if users.len() < people.len() {
            users.iter().copied().filter(|user| people.contains_key(user)).collect()
        } else {
            people.keys().copied().filter(|user| users.contains(user)).collect()
        }
    }
}
