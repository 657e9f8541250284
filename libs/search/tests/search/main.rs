//! The search as a node uses it: messages are said, changed and deleted in a store, and are looked for.

mod agreement;
mod erasing;
mod following;
mod quality;
mod talk;
