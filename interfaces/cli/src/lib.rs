#![doc = include_str!("../README.md")]

pub mod admin_link;
pub mod commands;
mod panics;
pub mod program;
#[cfg(test)]
mod tests;
