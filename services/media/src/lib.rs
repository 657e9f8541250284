#![doc = include_str!("../README.md")]

pub mod files;
pub mod link_previews;
