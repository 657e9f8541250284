//! Tests of the stores that need no server, through their public API.

mod crash;
mod mem;
mod sqlite;
