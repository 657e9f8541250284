#![doc = include_str!("../README.md")]

pub mod acme;
pub mod edge;
pub mod health;
pub mod metrics;
pub mod node;
pub mod serve;
pub mod traces;
