//! Unit tests of the library's pure functions. The library has no test target of its own.

mod body;
mod cluster_view;
mod cookies;
mod error;
mod hot_rooms;
mod path;
mod query;
mod ranges;
