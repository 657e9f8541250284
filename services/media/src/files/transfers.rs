//! Bounds the uploads and large downloads that pass through a node at once.

use std::{collections::HashMap, sync::Arc};

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
};
use parking_lot::Mutex;

/// Each holds up to 1.5 MiB of buffers.
const PER_NODE_MAX: usize = 512;

/// A browser makes six requests at once, and connections that were lost linger for a minute.
const PER_USER_MAX: usize = 32;

/// Running transfers by user. Anonymous users share one entry, with half of the node's limit.
#[derive(Debug, Default, Clone)]
pub(super) struct Transfers(Arc<Mutex<HashMap<Option<UserId>, usize>>>);

/// One transfer, until it is dropped.
#[derive(Debug)]
pub(super) struct Transfer(Transfers, Option<UserId>);

impl Transfers {
    pub(super) fn begin(&self, user: Option<UserId>) -> Result<Transfer, Refusal> {
        let mut running = self.0.lock();
        let most = if user.is_some() { PER_USER_MAX } else { PER_NODE_MAX / 2 };
        if running.values().sum::<usize>() >= PER_NODE_MAX || running.get(&user) >= Some(&most) {
            let message = "too many files are being transferred at once: try again in a moment";
            return Err(Refusal::new(ErrorCode::Busy, message).after_ms(2_000));
        }
        *running.entry(user).or_default() += 1;
        Ok(Transfer(self.clone(), user))
    }
}

impl Drop for Transfer {
    fn drop(&mut self) {
        let mut running = self.0.0.lock();
        if let Some(left @ 1..) = running.remove(&self.1).map(|count| count - 1) {
            running.insert(self.1, left);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn transfer_slots_are_limited_per_user_and_released() {
        let (transfers, ada) = (Transfers::default(), Some(UserId::from_raw(1)));
        let mut running: Vec<_> = std::iter::from_fn(|| transfers.begin(ada).ok()).collect();
        assert_eq!(running.len(), PER_USER_MAX);
        assert!(transfers.begin(Some(UserId::from_raw(2))).is_ok());
        running.pop();
        assert!(transfers.begin(ada).is_ok());
    }
}
