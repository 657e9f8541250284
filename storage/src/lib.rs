#![doc = include_str!("../README.md")]

pub mod accounts;
pub mod append;
pub mod batch_loader;
pub mod blocks;
pub mod cache;
pub mod communities;
#[cfg(feature = "testing")]
pub mod conformance;
pub mod effect;
pub mod error;
pub mod facts;
pub mod feed;
pub mod imports;
pub mod info;
pub mod invites;
pub mod log;
#[cfg(feature = "testing")]
pub mod mem;
pub mod members;
pub mod moderation;
pub mod notifications;
pub mod pool;
pub mod postgres;
pub mod read_state;
pub mod refusal;
pub mod resume;
pub mod rooms;
pub mod secrets;
pub mod sessions;
mod sql;
pub mod sqlite;
mod store;
pub mod transfer;

pub use accounts::AccountStore;
pub use append::{AppendBatch, AppendOutcome, NewEvent, ShardAppend};
pub use batch_loader::{BatchLoadError, BatchLoader};
pub use blocks::BlockStore;
pub use cache::{BucketUsage, CacheStatus, Hint, HintCache, NoCache, redis::RedisCache, url::RedisUrl};
pub use communities::CommunityStore;
pub use effect::{Effect, EffectStore};
pub use error::{Aftermath, Diagnosis, ErrorChain, StoreError};
pub use imports::ImportStore;
pub use info::{Durability, StoreInfo};
pub use invites::InviteStore;
pub use log::{Activation, LogStore, MessagePage, NewestMessage, RecentKey, StoredEvent, Window};
#[cfg(feature = "testing")]
pub use mem::MemStore;
pub use members::MemberStore;
pub use moderation::{AuditFilter, ModerationEffect, ModerationStore};
pub use notifications::NotificationStore;
pub use pool::PoolStatus;
pub use postgres::{PostgresConfig, PostgresStore, PostgresUrl};
pub use read_state::ReadStateStore;
pub use resume::ResumeStore;
pub use rooms::RoomStore;
pub use secrets::SecretStore;
pub use sessions::SessionStore;
pub use sqlite::SqliteStore;
pub use store::Store;
pub use transfer::backup::BackupSource;
