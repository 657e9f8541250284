//! Ranking metrics:
//!
//! * MRR@10: the reciprocal rank of the first message that answers the query;
//! * nDCG@10: how near the first ten are to the best possible ones;
//! * recall@50: the share of good messages among the first fifty;
//! * exact: whether exactly the right messages are returned, in any order.

use std::collections::HashSet;

use super::Question;

/// Sums over the queries of a set, and their means.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Measures {
    pub(super) queries: u32,
    mrr: f64,
    ndcg: f64,
    recall: f64,
    pub(super) exact: u32,
}

impl Measures {
    pub(super) fn add(&mut self, question: &Question, answer: &[String]) {
        let answer: Vec<&String> = answer.iter().filter(|id| !question.excluded.contains(*id)).collect();
        let grade = |id: &String| f64::from(question.grades.get(id).copied().unwrap_or_default());
        let gain = |grades: &mut dyn Iterator<Item = f64>| -> f64 {
            grades.take(10).zip(2..).map(|(grade, place)| grade / f64::from(place).log2()).sum()
        };
        let mut best: Vec<f64> = question.grades.values().map(|grade| f64::from(*grade)).collect();
        best.sort_by(|one, other| other.total_cmp(one));
        let good: HashSet<&String> =
            question.grades.iter().filter(|(_, grade)| **grade == 2).map(|(id, _)| id).collect();
        let found = answer.iter().take(50).filter(|id| good.contains(**id)).count();
        let first = answer.iter().take(10).position(|id| grade(id) > 0.0);
        self.queries += 1;
        self.mrr += first.map_or(0.0, |place| 1.0 / (place as f64 + 1.0));
        self.ndcg +=
            gain(&mut answer.iter().map(|id| grade(id))) / gain(&mut best.into_iter()).max(f64::MIN_POSITIVE);
        self.recall += found as f64 / good.len().max(1) as f64;
        let all: HashSet<&String> = answer.into_iter().collect();
        self.exact += u32::from(all == question.grades.keys().collect());
    }

    pub(super) fn mrr(&self) -> f64 {
        self.mrr / f64::from(self.queries)
    }

    pub(super) fn ndcg(&self) -> f64 {
        self.ndcg / f64::from(self.queries)
    }

    pub(super) fn recall(&self) -> f64 {
        self.recall / f64::from(self.queries)
    }
}
