//! [`EffectStore`] in memory.

use async_trait::async_trait;

use super::MemStore;
use crate::{
    effect::{Effect, EffectStore},
    error::StoreError,
};

#[async_trait]
impl EffectStore for MemStore {
    async fn apply(&self, effects: &[Effect]) -> Result<(), StoreError> {
        self.write("facts").await?.apply(effects)
    }
}
