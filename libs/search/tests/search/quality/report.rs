//! The results as a Markdown table, and the thresholds that they miss.

use std::collections::BTreeMap;

use super::{Question, measures::Measures};

#[derive(Debug, Clone, Copy)]
pub(super) enum Engine {
    Hubbub,
    Plain,
    Postgres,
}

const NAMES: [&str; 3] = ["Hubbub", "plain BM25", "PostgreSQL"];
/// The minimum share of exact results for filtered queries. A few differ because 👏 matches `clap`.
const EXACT_MIN: f64 = 0.99;
/// Tolerance for floating-point sums.
const ROUNDING: f64 = 1e-9;

/// The measures of each set, by [`Engine`].
#[derive(Debug, Default)]
pub(super) struct Report {
    sets: BTreeMap<String, [Measures; 3]>,
    /// Searches that timed out, and may be incomplete.
    pub(super) cut_off: u32,
}

impl Report {
    pub(super) fn add(&mut self, engine: Engine, question: &Question, answer: &[String]) {
        self.sets.entry(question.set.clone()).or_default()[engine as usize].add(question, answer);
    }

    /// Either the ranked sets or the filtered ones.
    fn sets(&self, with_filters: bool) -> impl Iterator<Item = (&str, &[Measures; 3])> {
        let sets = self.sets.iter().map(|(set, measures)| (&**set, measures));
        sets.filter(move |(set, _)| is_filtered(set) == with_filters)
    }

    fn below_plain(&self) -> impl Iterator<Item = (&str, &[Measures; 3])> {
        self.sets(false).filter(|(_, [ours, plain, _])| ours.mrr() + ROUNDING < plain.mrr())
    }

    /// The ratio of our MRR@10 to plain BM25's, averaged over the sets.
    fn ratio(&self) -> f64 {
        let ratios: Vec<f64> = self
            .sets(false)
            .filter(|(_, [_, plain, _])| plain.mrr() > 0.0)
            .map(|(_, [ours, plain, _])| ours.mrr() / plain.mrr())
            .collect();
        ratios.iter().sum::<f64>() / ratios.len() as f64
    }

    pub(super) fn table(&self) -> String {
        let has_postgres = self.sets(false).any(|(_, [.., postgres])| postgres.queries > 0);
        let engines = if has_postgres { 3 } else { 2 };
        let mut lines = vec![
            format!("Each cell has {}.\n", NAMES[..engines].join(" / ")),
            "| set | queries | MRR@10 | nDCG@10 | recall@50 |".to_owned(),
            "|---|---|---|---|---|".to_owned(),
        ];
        for (set, measures) in self.sets(false) {
            let cell = |mean: fn(&Measures) -> f64| {
                let means = measures[..engines].iter().map(|measures| format!("{:.3}", mean(measures)));
                means.collect::<Vec<_>>().join(" / ")
            };
            let (mrr, ndcg, recall) = (cell(Measures::mrr), cell(Measures::ndcg), cell(Measures::recall));
            lines.push(format!("| `{set}` | {} | {mrr} | {ndcg} | {recall} |", measures[0].queries));
        }
        lines.push(format!("\nMRR@10 is {:.2} times that of plain BM25, as the mean over the sets.", self.ratio()));
        let below: Vec<String> = self.below_plain().map(|(set, _)| format!("`{set}`")).collect();
        let below = if below.is_empty() { "no set".to_owned() } else { below.join(", ") };
        lines.push(format!("Below plain BM25: {below}."));
        for (set, [ours, ..]) in self.sets(true) {
            lines.push(format!("Exact answers in `{set}`: {} of {}.", ours.exact, ours.queries));
        }
        if self.cut_off > 0 {
            lines.push(format!("Searches that ran out of time: {}.", self.cut_off));
        }
        lines.join("\n")
    }

    /// The missed thresholds, where `least` is the required ratio to plain BM25.
    pub(super) fn faults(&self, least: f64) -> Vec<String> {
        let below = self.below_plain().map(|(set, [ours, plain, _])| {
            format!("{set} is below plain BM25: MRR@10 is {:.3} against {:.3}", ours.mrr(), plain.mrr())
        });
        let is_inexact = |ours: &Measures| f64::from(ours.exact) < EXACT_MIN * f64::from(ours.queries);
        let inexact = self.sets(true).filter(|(_, [ours, ..])| is_inexact(ours));
        let inexact =
            inexact.map(|(set, [ours, ..])| format!("{set}: {} of {} answers are exact", ours.exact, ours.queries));
        let ratio = self.ratio();
        let is_low = ratio + ROUNDING < least;
        let low = is_low.then(|| format!("MRR@10 is {ratio:.3} times that of plain BM25, and has to be {least}"));
        below.chain(inexact).chain(low).collect()
    }
}

/// Whether the queries of `set` have filters: those are judged by the right messages, not by their order.
pub(super) fn is_filtered(set: &str) -> bool {
    set.ends_with("filter")
}

#[test]
fn report_lists_sets_worse_than_plain_bm25() {
    let question = |set: &str| Question {
        set: set.to_owned(),
        text: "tide".to_owned(),
        grades: [("right".to_owned(), 2)].into(),
        excluded: Default::default(),
        filters: Default::default(),
    };
    let [first, second] = [&["right"][..], &["wrong", "right"]].map(|ids| ids.iter().map(|id| (*id).to_owned()));
    let (first, second): (Vec<String>, Vec<String>) = (first.collect(), second.collect());
    let mut report = Report::default();
    for (set, ours, plain) in [("a", &first, &second), ("b", &second, &first), ("c.filter", &second, &first)] {
        report.add(Engine::Hubbub, &question(set), ours);
        report.add(Engine::Plain, &question(set), plain);
    }
    let named = ["b is below plain BM25: MRR@10 is 0.500 against 1.000", "c.filter: 0 of 1 answers are exact"];
    assert_eq!(report.faults(1.25), named);
    assert_eq!(report.faults(1.3).len(), 3);
    assert!(report.table().contains("| `a` | 1 | 1.000 / 0.500 |"), "{}", report.table());
}
