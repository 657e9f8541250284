#![doc = include_str!("../README.md")]

pub mod admin_link;
pub mod commands;
pub mod program;
#[cfg(test)]
mod tests;
