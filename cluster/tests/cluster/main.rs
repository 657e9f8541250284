//! In-process cluster tests: authentication, transport guarantees, joining and consensus.

#![allow(clippy::unwrap_used, reason = "a test stops at the first thing that is not as it must be")]

mod asking_to_join;
mod control_plane;
mod identity;
mod join;
mod members;
mod misbehaving;
mod removing;
mod runtime;
mod runtime_quic;
mod standbys;
mod support;
mod transport;
