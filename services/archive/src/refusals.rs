//! Failures of the store, as imports and exports report them.

use hubbub_protocol::error::Refusal;
use hubbub_storage::{StoreError, refusal::store_refusal};

pub(crate) fn or_unavailable<T>(result: Result<T, StoreError>) -> Result<T, Refusal> {
    result.map_err(|error| store_refusal(&error))
}
