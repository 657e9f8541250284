//! Bytes that another node may send: streams and the messages on them, hellos, join requests, and parts of a snapshot.
//!
//! A finding is a panic, a value that changes in a round trip, or memory beyond libFuzzer's limit.
#![no_main]

use hubbub_actors::peers::{samples, wire};
use hubbub_cluster::probe;

libfuzzer_sys::fuzz_target!(
    init: hubbub_fuzz::plant(probe::seeds().into_iter().chain(samples::envelopes().into_iter().map(probe::seed))),
    |bytes: &[u8]| {
        let _ = probe::read(bytes, wire::probe);
    }
);
