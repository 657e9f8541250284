//! Integration tests: messages are sent, edited and deleted in a store, and then searched.

mod agreement;
mod erasing;
mod following;
mod quality;
mod talk;
