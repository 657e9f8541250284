//! [`ImportStore`] in memory.

use std::collections::HashMap;

use async_trait::async_trait;
use hubbub_protocol::ids::{CommunityId, RoomId, Seq};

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
        let metadata = &self.read("imported names").await?.metadata;
        let known = exts.iter().filter_map(|ext| {
            let became = metadata.imported.get(&(community, kind as u8, ext.clone()))?;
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
        let metadata = &self.read("imported names").await?.metadata;
        let from = (community, kind as u8, String::new());
        let rows = metadata.imported.range(from..);
        let here = rows.take_while(|((of, is, _), _)| *of == community && *is == kind as u8);
        let matching = here.filter(|(_, (id, _))| ids.contains(id));
        Ok(matching.map(|((_, _, ext), &(id, _))| (id, ext.clone())).collect())
    }

    async fn all_imported(
        &self,
        community: CommunityId,
        kind: ImportKind,
    ) -> Result<Vec<(String, u64)>, StoreError> {
        let rows = &self.read("imported names").await?.metadata.imported;
        let here = rows.iter().filter(|((of, is, _), _)| *of == community && *is == kind as u8);
        Ok(here.map(|((_, _, ext), (id, _))| (ext.clone(), *id)).collect())
    }

    async fn find_imported(&self, ext: &str) -> Result<Vec<(RoomId, Seq)>, StoreError> {
        let metadata = &self.read("imported names").await?.metadata;
        let name = |community: &CommunityId| (*community, ImportKind::Message as u8, ext.to_owned());
        let found =
            metadata.communities.keys().rev().filter_map(|community| metadata.imported.get(&name(community)));
        Ok(found.map(|(room, seq)| (RoomId::from_raw(*room), *seq)).collect())
    }
}
