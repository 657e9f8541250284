//! The mapping from an archive's external names to local ids.
//!
//! It lets a repeated import recognise what is already there.

use std::{collections::HashMap, fmt::Debug};

use async_trait::async_trait;
use hubbub_protocol::ids::{CommunityId, Seq};

use crate::{effect::ImportKind, error::StoreError};

/// The mapping from an archive's external names to local ids.
#[async_trait]
pub trait ImportStore: Send + Sync + Debug {
    /// The raw id and seq that each of the external names `exts` was imported as. Unknown names are left out.
    async fn imported(
        &self,
        community: CommunityId,
        kind: ImportKind,
        exts: &[String],
    ) -> Result<HashMap<String, (u64, Seq)>, StoreError>;
    /// The external names of imported users or threads, by raw id.
    async fn imported_names(
        &self,
        community: CommunityId,
        kind: ImportKind,
        ids: &[u64],
    ) -> Result<HashMap<u64, String>, StoreError>;
}
