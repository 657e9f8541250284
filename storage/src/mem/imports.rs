//! [`ImportStore`] in memory.

use std::collections::HashMap;

use async_trait::async_trait;
use hubbub_protocol::ids::{CommunityId, Seq};

use super::MemStore;
use crate::{effect::ImportKind, error::StoreError, imports::ImportStore};

#[async_trait]
impl ImportStore for MemStore {
    async fn imported(
        &self,
        community: CommunityId,
        kind: ImportKind,
        exts: &[String],
    ) -> Result<HashMap<String, (u64, Seq)>, StoreError> {
        let facts = &self.read("imported names").await?.facts;
        let known = exts.iter().filter_map(|ext| {
            let became = facts.imported.get(&(community, kind as u8, ext.clone()))?;
            Some((ext.clone(), *became))
        });
        Ok(known.collect())
    }

    async fn imported_names(
        &self,
        community: CommunityId,
        kind: ImportKind,
        ids: &[u64],
    ) -> Result<HashMap<u64, String>, StoreError> {
        let facts = &self.read("imported names").await?.facts;
        let from = (community, kind as u8, String::new());
        let rows = facts.imported.range(from..);
        let here = rows.take_while(|((of, is, _), _)| *of == community && *is == kind as u8);
        let wanted = here.filter(|(_, (id, _))| ids.contains(id));
        Ok(wanted.map(|((_, _, ext), &(id, _))| (id, ext.clone())).collect())
    }
}
