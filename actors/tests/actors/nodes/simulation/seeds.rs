//! Tests that the invariants hold for a range of seeds, and that a seed reproduces its run.
//!
//! `HUBBUB_SIM_SEED=7` runs one seed and prints its trace; adding `HUBBUB_SIM_SEEDS=1000` runs 1,000 seeds from there.

use std::{
    hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher},
    time::Duration,
};

use super::process::{SEED, Simulator, number};

/// How many seeds are run by default.
const SEEDS: u64 = 12;
/// A run with fewer acknowledged sends proves nothing.
const ACKED_MIN: usize = 50;
/// How many findings are shown for a seed.
const SHOWN_MAX: usize = 10;

#[expect(clippy::print_stdout, reason = "progress is shown by --no-capture")]
#[test]
fn heavy_invariants_hold_for_many_seeds() {
    let first = number(SEED);
    let count = number("HUBBUB_SIM_SEEDS").unwrap_or(if first.is_some() { 1 } else { SEEDS });
    let simulator = Simulator::new();
    let (mut acked, mut delivered, mut slowest, mut failed) = (0, 0, Duration::ZERO, Vec::new());
    for seed in (0..count).map(|offset| first.unwrap_or(0) + offset) {
        let (trace, mut outcome) = simulator.simulate(seed);
        if count == 1 {
            println!("{trace}");
        }
        if outcome.acked < ACKED_MIN {
            outcome.broken.push(format!("only {} sends were acknowledged", outcome.acked));
        }
        if outcome.broken.is_empty() {
            let hash = BuildHasherDefault::<DefaultHasher>::default().hash_one(&trace);
            println!("seed {seed}: ok, {} sends, trace {hash:016x}", outcome.acked);
        } else {
            outcome.broken.truncate(SHOWN_MAX);
            println!("seed {seed}: FAILED {:#?}", outcome.broken);
            failed.push(seed);
        }
        (acked, delivered) = (acked + outcome.acked, delivered + outcome.delivered);
        slowest = slowest.max(outcome.healed_in);
    }
    println!(
        "{count} seeds: {acked} sends acknowledged, {delivered} events told, healed after {slowest:?} at most"
    );
    assert!(
        failed.is_empty(),
        "failed seeds: {failed:?}\nto see a trace:\n  {SEED}={} tests/cargo nextest run --workspace -E \
         'test(hold_for_many_seeds)' --ignore-default-filter --no-capture",
        failed[0],
    );
}

#[test]
#[cfg_attr(not(all(target_os = "linux", target_env = "gnu")), ignore = "needs LD_PRELOAD")]
fn heavy_seed_determines_trace() {
    let simulator = Simulator::new();
    let [one, other] = [1, 2].map(|seed| {
        let ((first, outcome), (second, _)) = (simulator.simulate(seed), simulator.simulate(seed));
        assert!(outcome.acked >= ACKED_MIN, "seed {seed}: {:?}", outcome.broken);
        assert!(first.matches(" gets response ").count() >= ACKED_MIN, "responses are traced");
        assert!(first.matches(" gets event ").count() as u64 >= outcome.delivered, "events are traced");
        for (line, (first, second)) in (1..).zip(first.lines().zip(second.lines())) {
            assert_eq!(first, second, "seed {seed}, line {line}");
        }
        assert_eq!(first.len(), second.len(), "seed {seed}");
        first
    });
    assert!(one != other, "two seeds have the same trace");
}
