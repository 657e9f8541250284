//! Converters from other formats to [`Entry`](crate::line::Entry), and their shared code.
//!
//! A converter is pure: it reads an export through [`input::ExportFiles`], hands what it finds to an
//! [`output::Output`], and uses neither the store nor the runtime. [`detect`] chooses the converter. [`jsonl`] splits
//! Hubbub's own format, and `foreign` explains why a file is not in it.

mod bson;
pub mod detect;
mod discord;
pub mod emoji;
pub(crate) mod foreign;
mod gitter;
mod html;
pub mod input;
mod irc;
mod json;
pub mod jsonl;
pub mod links;
mod matrix;
mod mattermost;
mod mentioned;
pub mod output;
pub mod own;
pub mod preview;
pub(crate) mod rocket_chat;
pub(crate) mod slack;
pub(crate) mod stand_ins;
mod telegram;
#[cfg(test)]
pub(crate) mod tests;
mod values;
mod zulip;
