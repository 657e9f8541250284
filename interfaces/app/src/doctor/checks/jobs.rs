//! Checks for failing, late and abandoned jobs.

use std::time::Duration;

use hubbub_jobs::{KindStatus, Shape};

use super::wording::about;
use crate::doctor::finding::Finding;

const CHECK: &str = "jobs";
/// Work that has waited for longer than this is late.
const LATE_AFTER_S: u64 = 15 * 60;

pub(super) fn check(kinds: &Result<Vec<KindStatus>, String>) -> Vec<Finding> {
    let kinds = match kinds {
        Ok(kinds) => kinds,
        Err(why) => {
            return vec![Finding::warning(
                CHECK,
                format!("the jobs cannot be read: {why}"),
                "see the check `store`",
            )];
        }
    };
    let mut findings: Vec<Finding> = kinds.iter().filter_map(problem).collect();
    if findings.is_empty() {
        let waiting: u64 = kinds.iter().map(|kind| kind.waiting).sum();
        let found =
            format!("none of {} kinds of background work is failing or late; {waiting} waiting", kinds.len());
        findings.push(Finding::ok(CHECK, found));
    }
    findings
}

fn problem(status: &KindStatus) -> Option<Finding> {
    let KindStatus { kind, shape, waiting, oldest_s, given_up, error, .. } = status;
    let age = about(Duration::from_secs(*oldest_s));
    let parts = [
        error.as_ref().map(|error| format!("is failing ({error})")),
        (*oldest_s > LATE_AFTER_S).then(|| format!("has {waiting} waiting, the oldest for {age}")),
        (*given_up > 0).then(|| format!("has {given_up} given up")),
    ];
    let found: Vec<String> = parts.into_iter().flatten().collect();
    let remedy = match shape {
        Some(Shape::Loop) => "fix the cause; the work then continues automatically (docs/jobs.md)".to_owned(),
        Some(Shape::Periodic) => format!("fix the cause; `hubbub job retry --kind {kind}` then runs it at once"),
        Some(Shape::Queue) => format!(
            "`hubbub job list --kind {kind}` shows why; fix the cause and run `hubbub job retry --kind {kind}`, or \
             drop them with `hubbub job cancel`"
        ),
        None => format!(
            "this node does not run such jobs: configure one that does, or run `hubbub job cancel --kind {kind}`"
        ),
    };
    (!found.is_empty()).then(|| Finding::warning(CHECK, format!("`{kind}` {}", found.join(", and ")), remedy))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::State;

    #[test]
    fn failing_late_or_abandoned_job_kind_is_reported() {
        let well =
            KindStatus { kind: "mail".to_owned(), shape: Some(Shape::Queue), waiting: 2, ..KindStatus::default() };
        assert_eq!(check(&Ok(vec![well.clone()]))[0].state, State::Ok);
        for (kind, found) in [
            (KindStatus { error: Some("no answer".to_owned()), ..well.clone() }, "`mail` is failing (no answer)"),
            (KindStatus { oldest_s: 1_200, ..well.clone() }, "`mail` has 2 waiting, the oldest for 20 min"),
            (KindStatus { given_up: 1, ..well.clone() }, "`mail` has 1 given up"),
        ] {
            let findings = check(&Ok(vec![well.clone(), kind]));
            assert_eq!((findings.len(), findings[0].state, &*findings[0].found), (1, State::Warning, found));
        }
        assert_eq!(check(&Err("no answer".to_owned()))[0].state, State::Warning);
    }
}
