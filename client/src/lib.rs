#![doc = include_str!("../README.md")]

pub mod address;
mod after_close;
mod backoff;
mod config;
mod connection;
mod core;
mod error;
mod fetch;
mod handle;
mod incoming;
pub mod ledger;
mod ops;
pub mod rest;
mod restore;
mod retry;
mod room_event;
mod socket;
mod task;
mod task_state;
mod token;
mod track;
pub mod trust;
mod update;
mod update_queue;
pub mod upload;

pub use backoff::Backoff;
pub use config::Config;
pub use error::RequestError;
pub use fetch::Backfill;
pub use handle::{Client, Draft};
pub use token::{Account, TokenSource};
pub use update::{Update, Updates};
