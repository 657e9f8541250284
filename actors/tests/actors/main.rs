//! Integration tests of the actors over an in-memory store.

#[path = "../support/mod.rs"]
mod support;

mod budget;
mod busy_room;
mod crowds;
mod expiry;
mod following;
mod joining;
mod moderation;
mod nodes;
mod observing;
mod parting;
mod relay;
mod resting;
mod restoring;
mod rooms;
mod rush;
mod session;
mod sync;
mod tails;
mod waiting;
