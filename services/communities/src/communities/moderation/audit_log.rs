//! Reads the audit log. Each entry is written together with the change that it describes.

use hubbub_actors::{Caller, answer::OrUnavailable as _};
use hubbub_protocol::{
    audit::AuditEntry,
    error::Refusal,
    ids::{CommunityId, EntryId},
    permissions::Permissions,
};
use hubbub_storage::AuditFilter;

use super::Moderation;

impl Moderation {
    /// Up to `limit` entries before the entry `before`, newest first.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn audit_log(
        &self,
        caller: Caller,
        id: CommunityId,
        filter: &AuditFilter,
        before: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<AuditEntry>, Refusal> {
        self.shared.require(caller, id, Permissions::VIEW_AUDIT, "view the audit log").await?;
        self.shared.env.store.audit_entries(id, filter, before, limit).await.or_unavailable()
    }
}
