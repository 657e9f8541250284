#![doc = include_str!("../README.md")]

mod archives;
pub mod cloudfront;
pub mod decoder;
pub mod job;
pub mod media_type;
mod pictures;
pub mod scanner;
pub mod storage;
mod tracks;
mod unpacking;
pub mod worker;
