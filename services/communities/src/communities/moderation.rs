//! Moderation. Each sanction is an [audited change](super::shared::audited_change), and holds from the next event.

mod audit_log;
mod automod;
mod bulk;
mod dry_run;
mod notes;
pub(super) mod purging;
mod raid_mode;
mod reports;
mod sanctions;

use std::sync::Arc;

use super::shared::Shared;

/// Bans, timeouts, raid mode, reports, notes, automod and the audit log.
#[derive(Debug, Clone)]
pub struct Moderation {
    shared: Arc<Shared>,
}

impl Moderation {
    pub(crate) fn new(shared: &Arc<Shared>) -> Self {
        Self { shared: shared.clone() }
    }
}
