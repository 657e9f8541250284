#![doc = include_str!("../README.md")]

pub mod push;
pub mod webhooks;
