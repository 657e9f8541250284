//! [`SecretStore`] in memory.

use async_trait::async_trait;

use super::MemStore;
use crate::{error::StoreError, secrets::SecretStore};

#[async_trait]
impl SecretStore for MemStore {
    async fn secret_or(&self, name: &str, fresh: &[u8]) -> Result<Vec<u8>, StoreError> {
        let secrets = &mut self.write("a secret").await?.metadata.secrets;
        let kept = secrets.entry(name.to_owned()).or_insert_with(|| fresh.to_vec());
        Ok(kept.clone())
    }

    async fn put_secret(&self, name: &str, bytes: &[u8]) -> Result<(), StoreError> {
        self.write("a secret").await?.metadata.secrets.insert(name.to_owned(), bytes.to_vec());
        Ok(())
    }

    async fn swap_secret(&self, name: &str, before: Option<&[u8]>, after: &[u8]) -> Result<bool, StoreError> {
        let secrets = &mut self.write("a secret").await?.metadata.secrets;
        let is_unchanged = secrets.get(name).map(Vec::as_slice) == before;
        if is_unchanged {
            secrets.insert(name.to_owned(), after.to_vec());
        }
        Ok(is_unchanged)
    }

    async fn secret(&self, name: &str) -> Result<Option<Vec<u8>>, StoreError> {
        Ok(self.read("a secret").await?.metadata.secrets.get(name).cloned())
    }

    async fn delete_secret(&self, name: &str) -> Result<bool, StoreError> {
        let secrets = &mut self.write("a secret").await?.metadata.secrets;
        Ok(secrets.remove(name).is_some())
    }
}
