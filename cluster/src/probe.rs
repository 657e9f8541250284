//! Reads every input that another node can send to this crate, for tests and for `fuzz/`.
//!
//! The first byte selects the kind of input. What can be read is written and read back
//! ([`codec::probe`](hubbub_protocol::codec::probe)); a panic is a finding.

use bytes::Bytes;
use hubbub_protocol::peer::Envelope;

use crate::{control, join, raft, runtime, transport};

/// The kinds of input, by the first byte.
const STREAM: u8 = 0;
const HELLO: u8 = 1;
const JOIN: u8 = 2;
const SNAPSHOT: u8 = 3;

/// Reads bytes of another node; `actors` gets envelopes for the actors, and returns whether they were well formed.
/// Returns the number of values that could be read.
///
/// # Panics
/// If a value does not round-trip.
pub fn read(bytes: &[u8], actors: impl Fn(&Envelope) -> bool) -> usize {
    let Some((input, rest)) = bytes.split_first() else { return 0 };
    match *input {
        STREAM => {
            let mut readable = 0;
            let frames = transport::probe::stream(rest, |envelope| {
                let ours = runtime::probe(envelope) || join::probe::service(envelope);
                readable += usize::from(ours || actors(envelope));
            });
            frames + readable
        }
        HELLO => transport::probe::hello(rest).into(),
        JOIN => join::probe::endpoint(rest).into(),
        SNAPSHOT => control::wire::probe_control(rest).into(),
        _ => 0,
    }
}

/// `envelope` as input for [`read`].
#[must_use]
pub fn seed(envelope: Envelope) -> Vec<u8> {
    by(STREAM, transport::probe::on_a_stream(envelope))
}

/// Seeds for the fuzzer: the golden vectors, and messages of Raft and of joining nodes.
#[must_use]
pub fn seeds() -> Vec<Vec<u8>> {
    let requests: Vec<Vec<u8>> =
        golden(include_str!("control/golden/commands.txt")).map(|(_, bytes)| bytes).collect();
    let raft = requests.into_iter().flat_map(raft::samples).map(|body| Envelope { kind: 1, map_version: 0, body });
    let runtime = golden(include_str!("runtime/golden/messages.txt")).map(|(kind, bytes)| Envelope {
        kind: kind.parse().expect("the kind comes first"),
        map_version: 0,
        body: Bytes::from(bytes),
    });
    let snapshot = unhex(include_str!("control/golden/control.txt").trim_end());
    let mut seeds: Vec<Vec<u8>> = raft.chain(runtime).map(seed).collect();
    seeds.extend(transport::probe::golden_frames().into_iter().map(|bytes| by(STREAM, bytes)));
    seeds.extend(transport::probe::hellos().into_iter().map(|bytes| by(HELLO, bytes)));
    seeds.push(by(JOIN, join::probe::join_request()));
    seeds.push(by(SNAPSHOT, snapshot));
    seeds
}

fn by(input: u8, mut bytes: Vec<u8>) -> Vec<u8> {
    bytes.insert(0, input);
    bytes
}

/// Lines of a name and bytes.
fn golden(lines: &str) -> impl Iterator<Item = (&str, Vec<u8>)> {
    lines.lines().filter_map(|line| line.split_once(' ')).map(|(name, hex)| (name, unhex(hex)))
}

fn unhex(hex: &str) -> Vec<u8> {
    let digit = |at: usize| u8::from_str_radix(&hex[at..at + 2], 16).expect("hexadecimal digits");
    (0..hex.len()).step_by(2).map(digit).collect()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn every_seed_decodes() {
        let seeds = seeds();
        assert!(seeds.len() > 100, "{}", seeds.len());
        for seed in &seeds {
            assert_ne!(read(seed, |_| false), 0, "{seed:?}");
        }
    }

    #[test]
    fn actor_envelopes_are_forwarded() {
        let envelope = Envelope { kind: 100, map_version: 3, body: Bytes::from_static(b"x") };
        assert_eq!(read(&seed(envelope.clone()), |given| *given == envelope), 2);
    }

    proptest! {
        #![proptest_config(ProptestConfig { failure_persistence: None, cases: 4_000, ..ProptestConfig::default() })]

        #[test]
        fn mutated_seeds_never_panic(
            which in any::<prop::sample::Index>(), at in any::<prop::sample::Index>(), with in any::<u8>(), cut: bool,
        ) {
            let mut bytes = which.get(&seeds()).clone();
            let at = at.index(bytes.len());
            bytes[at] ^= with;
            if cut {
                bytes.truncate(at);
            }
            // At most one frame, and the message in it.
            prop_assert!(read(&bytes, |_| false) <= 2);
        }
    }
}
