#![doc = include_str!("../README.md")]

pub mod auth;
pub mod backup;
pub mod backup_runs;
pub mod cache;
pub mod clock;
pub mod config;
pub mod datadir;
pub mod disk;
pub mod doctor;
pub mod edge;
pub mod failure;
pub mod health;
pub mod http;
pub mod limits;
pub mod logs;
pub mod member;
pub mod membership;
pub mod meters;
pub mod metrics;
pub mod net;
pub mod node;
pub mod node_status;
pub mod output;
pub mod pages;
pub mod scratch;
pub mod search;
pub mod serve;
pub mod startup;
pub mod state;
pub mod store;
pub mod store_cluster;
pub mod store_upgrade;
pub mod web;

#[cfg(any(test, feature = "testing"))]
pub mod testing;
