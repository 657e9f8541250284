//! The mapping from an archive's external names to local ids.
//!
//! It lets a repeated import recognise what is already there.

use std::{collections::HashMap, fmt::Debug};

use async_trait::async_trait;
use hubbub_protocol::ids::{CommunityId, RoomId, Seq};

use crate::{effect::ImportKind, error::StoreError};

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

    /// All external names of one kind other than messages, with their raw ids.
    async fn all_imported(
        &self,
        community: CommunityId,
        kind: ImportKind,
    ) -> Result<Vec<(String, u64)>, StoreError>;

    /// Where the message with this external id is in each community that has it, newest community first.
    async fn find_imported(&self, ext: &str) -> Result<Vec<(RoomId, Seq)>, StoreError>;
}
