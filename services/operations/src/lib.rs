#![doc = include_str!("../README.md")]

pub mod cache;
pub mod continuity;
pub mod formation;
mod last_error;
pub mod member;
pub mod membership;
pub mod records;
pub mod regions;
pub mod restored;
pub mod startup;
pub mod store_cluster;
pub mod store_upgrade;

#[cfg(any(test, feature = "testing"))]
pub mod testing;
