//! Compares each build with the first, round by round.

use super::{args::Target, run::Evening, script::Client};
use crate::report::Figure;

/// The highest acceptable cost ratio to an earlier build with the same client.
const RATIO_MAX: f64 = 1.05;
/// The highest acceptable cost ratio of opening and talking to the client from before `sync`.
const RATIO_TO_UNREAD_MAX: f64 = 0.2;

type Cost = fn(&Evening) -> f64;

/// Each cost with its name, and whether [`RATIO_TO_UNREAD_MAX`] applies.
const COSTS: [(&str, Cost, bool); 6] = [
    ("CPU time of all phases", |evening| evening.phases().iter().map(|phase| phase.cpu_s()).sum(), false),
    ("CPU time of join", |evening| evening.join.cpu_s(), false),
    ("CPU time of open", |evening| evening.open.cpu_s(), true),
    ("CPU time of talk", |evening| evening.talk.cpu_s(), true),
    ("CPU time of resume", |evening| evening.resume.cpu_s(), false),
    ("memory after the talk", |evening| evening.talk.node_rss_kib as f64, false),
];

/// A round counts if the runs of both builds are valid.
pub(crate) fn figures(targets: &[Target], members: usize, rounds: &[Vec<Evening>]) -> Vec<Figure> {
    let mut figures = Vec::new();
    for builds in targets.chunk_by(|one, other| one.spec.to_string() == other.spec.to_string()) {
        let [first, others @ ..] = builds else { continue };
        for target in others {
            let pair = |round| run_of(target, members, round).zip(run_of(first, members, round));
            let pairs: Vec<_> = rounds.iter().map(Vec::as_slice).filter_map(pair).collect();
            for (name, cost, has_aim_beside_unread) in COSTS {
                let Some((ratio, error)) = mean_ratio(pairs.iter().map(|(ours, theirs)| cost(ours) / cost(theirs)))
                else {
                    continue;
                };
                let error = error.map(|error| format!(" (standard error {error:.3})")).unwrap_or_default();
                let what =
                    format!("{}, {members} members: {name} beside {}{error}", target.name(), first.build.name);
                let figure = Figure::new(what, ratio, "times");
                figures.push(match first.build.client {
                    client if client == target.build.client => figure.at_most(RATIO_MAX),
                    Client::Unread if has_aim_beside_unread => figure.at_most(RATIO_TO_UNREAD_MAX),
                    _ => figure,
                });
            }
        }
    }
    figures
}

fn run_of<'a>(target: &Target, members: usize, round: &'a [Evening]) -> Option<&'a Evening> {
    round.iter().find(|evening| evening.is_valid && evening.members == members && evening.name == target.name())
}

/// The geometric mean, and for several ratios its standard error. Ratios of times too short to measure are left out.
fn mean_ratio(ratios: impl Iterator<Item = f64>) -> Option<(f64, Option<f64>)> {
    let logs: Vec<f64> = ratios.map(f64::ln).filter(|log| log.is_finite()).collect();
    let count = logs.len() as f64;
    let mean = logs.iter().sum::<f64>() / count;
    let variance = logs.iter().map(|log| (log - mean).powi(2)).sum::<f64>() / (count - 1.0);
    let error = (logs.len() > 1).then(|| mean.exp() * (variance / count).sqrt());
    (!logs.is_empty()).then_some((mean.exp(), error))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mean_ratio_is_geometric_and_error_needs_two_rounds() {
        let of = |ratios: &[f64]| format!("{:.3?}", mean_ratio(ratios.iter().copied()));
        assert_eq!(of(&[2.0, 0.5]), "Some((1.000, Some(0.693)))");
        assert_eq!(of(&[1.5, 0.0, f64::INFINITY]), "Some((1.500, None))");
        assert_eq!(of(&[f64::NAN]), "None");
    }
}
