//! Exhaustive search of a model.

use std::{fmt::Debug, hash::Hash};

use stateright::{Checker, HasDiscoveries, Model};

/// The limit on state visits in one search, including repeats. Reaching it fails the test.
pub const VISITS_MAX: usize = 30_000_000;

/// What a search of all states has found.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Found {
    /// States that can be reached.
    pub states: usize,
    /// The greatest depth reached.
    pub depth: usize,
    /// The sorted names of violated `always` properties and satisfied `sometimes` properties.
    pub names: Vec<&'static str>,
}

/// Visits every state of `model`, one thread, breadth first, and prints how many there are.
///
/// # Panics
/// When there are more than [`VISITS_MAX`] visits.
#[must_use]
#[expect(clippy::print_stdout, reason = "the figures of docs/verification.md are read off the tests' output")]
pub fn search<M>(model: &M) -> Found
where
    M: Model + Clone + Debug + Send + Sync + 'static,
    M::State: Clone + Debug + PartialEq + Hash + Send + Sync + 'static,
    M::Action: Clone + Debug + PartialEq,
{
    let checker = visit(model, None);
    assert!(checker.state_count() < VISITS_MAX, "the search did not end within {VISITS_MAX} visits");
    let mut names: Vec<_> = checker.discoveries().into_keys().collect();
    names.sort_unstable();
    let found = Found { states: checker.unique_state_count(), depth: checker.max_depth() - 1, names };
    println!("{model:?}: {found:?}");
    found
}

/// Prints and returns a shortest path to a state that violates or satisfies `property`.
///
/// The checker keeps the last path it finds, so this uses iterative deepening.
///
/// # Panics
/// If there is no such path within `steps_max` steps.
#[must_use]
#[expect(clippy::print_stdout, reason = "prints the counterexample")]
pub fn shortest_path<M>(model: &M, property: &'static str, steps_max: usize) -> Vec<String>
where
    M: Model + Clone + Debug + Send + Sync + 'static,
    M::State: Clone + Debug + PartialEq + Hash + Send + Sync + 'static,
    M::Action: Clone + Debug + PartialEq,
{
    for bound in 0..=steps_max {
        if let Some(path) = visit(model, Some(bound)).discovery(property) {
            let way: Vec<_> = path.into_actions().iter().map(|step| format!("{step:?}")).collect();
            println!("{model:?}, \"{property}\", {} steps:\n{}", way.len(), way.join("\n"));
            return way;
        }
    }
    panic!("no state within {steps_max} steps of {model:?} tells of \"{property}\"");
}

/// Visits the states that `steps_max` steps lead to, or all.
fn visit<M>(model: &M, steps_max: Option<usize>) -> impl Checker<M> + use<M>
where
    M: Model + Clone + Send + Sync + 'static,
    M::State: Clone + Debug + PartialEq + Hash + Send + Sync + 'static,
    M::Action: Clone + Debug + PartialEq,
{
    // Keep searching even after every property has a discovery.
    let to_the_end = HasDiscoveries::AllOf(["no property has this name"].into());
    let checker = model.clone().checker().finish_when(to_the_end).target_state_count(VISITS_MAX);
    // The checker counts the first state as one, and does not look at those that reach its bound.
    let checker = if let Some(steps) = steps_max { checker.target_max_depth(steps + 2) } else { checker };
    checker.spawn_bfs().join()
}
