//! Typed records that nodes share through the store's `secret` table.
//!
//! Nodes of earlier releases read the same rows: keys are permanent, and a new field needs a default.
//!
//! # Failure
//!
//! A record that cannot be decoded is [`StoreError::Damaged`], with the remedy. It never reads as absent.

use std::{fmt::Display, marker::PhantomData};

use hubbub_storage::{Store, StoreError};
use serde::{Serialize, de::DeserializeOwned};

/// The key of a value of type `T` that is stored as JSON.
#[derive(Debug)]
pub struct Record<T> {
    key: &'static str,
    advice: &'static str,
    value: PhantomData<fn() -> T>,
}

/// The error for the record `key`, which cannot be decoded. See [`Record::new`] for `advice`.
pub fn damaged(key: &str, cause: &dyn Display, advice: &str) -> StoreError {
    StoreError::Damaged(format!(
        "the store's record `{key}` is damaged ({cause}): remove it with `DELETE FROM secret WHERE name = '{key}'`; \
         {advice}"
    ))
}

impl<T: Serialize + DeserializeOwned> Record<T> {
    /// `advice` is what an operator must know before removing the record.
    #[must_use]
    pub const fn new(key: &'static str, advice: &'static str) -> Self {
        Self { key, advice, value: PhantomData }
    }

    #[must_use]
    pub fn encode(&self, value: &T) -> Vec<u8> {
        serde_json::to_vec(value).expect("a record is plain data")
    }

    /// Decodes a row that the caller has read, for example for a compare-and-swap.
    pub fn decode(&self, bytes: Option<&[u8]>) -> Result<Option<T>, StoreError> {
        bytes.map(serde_json::from_slice).transpose().map_err(|error| damaged(self.key, &error, self.advice))
    }

    pub async fn read(&self, store: &dyn Store) -> Result<Option<T>, StoreError> {
        self.decode(store.secret(self.key).await?.as_deref())
    }

    pub async fn write(&self, store: &dyn Store, value: &T) -> Result<(), StoreError> {
        store.put_secret(self.key, &self.encode(value)).await
    }
}

/// Reads a record that is `N` raw bytes instead of JSON. See [`Record::new`] for `advice`.
pub async fn read_bytes<const N: usize>(
    store: &dyn Store,
    key: &str,
    advice: &str,
) -> Result<Option<[u8; N]>, StoreError> {
    store.secret(key).await?.map(|bytes| sized(key, bytes, advice)).transpose()
}

/// Reads a secret key, which is set to `fresh` if there is none. A truncated one would be easy to guess.
pub async fn key_or(store: &dyn Store, key: &str, fresh: [u8; 32], advice: &str) -> Result<[u8; 32], StoreError> {
    sized(key, store.secret_or(key, &fresh).await?, advice)
}

fn sized<const N: usize>(key: &str, bytes: Vec<u8>, advice: &str) -> Result<[u8; N], StoreError> {
    <[u8; N]>::try_from(bytes)
        .map_err(|bytes| damaged(key, &format!("{} bytes instead of {N}", bytes.len()), advice))
}

#[cfg(test)]
mod tests {
    use super::*;

    const NUMBERS: Record<Vec<u32>> = Record::new("numbers", "nothing is lost");

    #[test]
    fn record_is_stored_as_plain_json() {
        let numbers = vec![1, 2];
        assert_eq!(NUMBERS.encode(&numbers), b"[1,2]");
        assert_eq!(NUMBERS.decode(Some(b"[1,2]")).expect("valid"), Some(numbers));
        assert_eq!(NUMBERS.decode(None).expect("absent"), None);
    }

    #[test]
    fn undecodable_record_reports_key_and_remedy() {
        for text in ["", "[1,", "null", "{}"] {
            let error = NUMBERS.decode(Some(text.as_bytes())).expect_err("damaged").to_string();
            assert!(error.ends_with("WHERE name = 'numbers'`; nothing is lost"), "{error}");
        }
    }
}
