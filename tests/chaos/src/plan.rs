//! Which faults a round has. The same seed gives the same plan.

use std::time::Duration;

use anyhow::{Result, ensure};
use rand::{
    RngExt as _, SeedableRng as _,
    rngs::StdRng,
    seq::{IndexedRandom as _, SliceRandom as _},
};

use crate::{
    faults::{self, Fault, KINDS, POWER_LOSS},
    setup::Setup,
};

/// How long a fault lasts: less and more than the 1.5 s after which a silent node loses its rooms. Some faults
/// multiply it.
const HELD_MS: std::ops::Range<u64> = 500..3_500;
/// The pause before a fault: the shards of a node that has returned may still be moving.
const BEFORE_MS: std::ops::Range<u64> = 100..1_500;

/// Which node a fault hits.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Target {
    Leader,
    /// The owner of a room.
    Owner,
    Any,
}

pub(crate) struct Step {
    pub(crate) fault: &'static Fault,
    pub(crate) target: Target,
    /// Chooses among the nodes or rooms.
    pub(crate) pick: usize,
    pub(crate) before: Duration,
    pub(crate) held: Duration,
}

/// How many faults of a kind a round has, so that a cycle of setups has at least five.
const fn share(setup: Setup, kind: u8) -> usize {
    match (setup, kind) {
        (_, 19 | 20) => 5,
        (Setup::Single, POWER_LOSS) => 30,
        (Setup::Single, _) => 5,
        (Setup::Mixed, _) => 1,
        (_, POWER_LOSS) => 8,
        (_, 3 | 4 | 8 | 9) => 3,
        _ => 2,
    }
}

/// Every kind that the setup has, in a random order; or the faults and kinds in `only`, once each and in that order.
pub(crate) fn plan(setup: Setup, seed: u64, only: &[String]) -> Result<Vec<Step>> {
    let mut random = StdRng::seed_from_u64(seed);
    let possible = || faults::ALL.iter().filter(|fault| fault.setups.contains(&setup));
    let mut chosen: Vec<&Fault> = Vec::new();
    for name in only {
        let before = chosen.len();
        chosen.extend(possible().filter(|fault| fault.name == name || format!("F{}", fault.kind) == *name));
        ensure!(chosen.len() > before, "this setup has no fault `{name}`: `tests/chaos/run faults` lists them");
    }
    if only.is_empty() {
        for kind in KINDS {
            let mut variants: Vec<_> = possible().filter(|fault| fault.kind == kind).collect();
            variants.shuffle(&mut random);
            chosen.extend(variants.into_iter().cycle().take(share(setup, kind)));
        }
        chosen.shuffle(&mut random);
    }
    let step = |fault| Step {
        fault,
        target: *[Target::Leader, Target::Owner, Target::Any].choose(&mut random).unwrap_or(&Target::Any),
        pick: random.random::<u16>().into(),
        before: Duration::from_millis(random.random_range(BEFORE_MS)),
        held: Duration::from_millis(random.random_range(HELD_MS)),
    };
    Ok(chosen.into_iter().map(step).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(seed: u64, only: &[&str]) -> Result<Vec<&'static str>> {
        let only: Vec<_> = only.iter().map(ToString::to_string).collect();
        Ok(plan(Setup::Single, seed, &only)?.iter().map(|step| step.fault.name).collect())
    }

    #[test]
    fn seed_determines_plan() -> Result<()> {
        assert_eq!(names(7, &[])?, names(7, &[])?);
        assert_ne!(names(7, &[])?, names(8, &[])?);
        Ok(())
    }

    #[test]
    fn faults_are_chosen_by_name_or_kind() -> Result<()> {
        assert_eq!(names(1, &["F21", "kill"])?, ["no-cpu", "no-descriptors", "no-memory", "kill"]);
        assert!(names(1, &["cut-peers"]).is_err(), "a single node has no peers");
        Ok(())
    }

    #[test]
    fn setup_cycle_covers_every_fault_kind() {
        let steps: Vec<_> =
            Setup::CYCLE.into_iter().flat_map(|setup| plan(setup, 1, &[]).expect("a plan")).collect();
        for kind in KINDS {
            assert!(steps.iter().filter(|step| step.fault.kind == kind).count() >= 5, "F{kind}");
        }
    }
}
