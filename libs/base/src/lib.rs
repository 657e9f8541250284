#![doc = include_str!("../README.md")]

pub mod clock;
pub mod config;
pub mod datadir;
pub mod disk;
pub mod failure;
pub mod jwt;
pub mod limits;
pub mod logs;
pub mod net;
pub mod outgoing;
pub mod output;
pub mod public_key;
pub mod scratch;
pub mod store;
pub mod webhook_signature;
