#![doc = include_str!("../README.md")]

pub mod accounts;
pub mod append;
pub mod batch_loader;
pub mod cache;
pub mod conformance;
pub mod effect;
pub mod error;
pub mod facts;
pub mod info;
pub mod log;
pub mod mem;
pub mod meta;
pub mod open_communities;
pub mod pool;
pub mod postgres;
pub mod published;
mod sql;
pub mod sqlite;
pub mod transfer;

pub use accounts::AccountStore;
pub use append::{AppendBatch, AppendOutcome, NewEvent, ShardAppend};
pub use batch_loader::{BatchLoadError, BatchLoader};
pub use cache::{BucketUsage, CacheStatus, Hint, HintCache, NoCache, redis::RedisCache, url::RedisUrl};
pub use effect::Effect;
pub use error::{Aftermath, Diagnosis, ErrorChain, StoreError};
pub use info::{Durability, StoreInfo};
pub use log::{Activation, LogStore, MessagePage, NewestMessage, RecentKey, StoredEvent, Window};
pub use mem::MemStore;
pub use meta::MetaStore;
pub use open_communities::OpenCommunityStore;
pub use pool::PoolStatus;
pub use postgres::{PostgresConfig, PostgresStore, PostgresUrl};
pub use published::PublishedStore;
pub use sqlite::SqliteStore;

/// A store that keeps both the log and the facts, in one database.
pub trait Store: LogStore + MetaStore + AccountStore + PublishedStore + OpenCommunityStore {}
impl<T: LogStore + MetaStore + AccountStore + PublishedStore + OpenCommunityStore> Store for T {}
