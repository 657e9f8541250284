//! What a drill has found, and its verdict. A check that did not run to its end is never listed as ok.

use std::{collections::BTreeMap, time::Duration};

use hubbub_app::doctor::Finding;
use hubbub_base::{clock::millis, output};
use parking_lot::Mutex;
use serde::Serialize;

/// The shortest wait that is listed, so there are at most 3,600 in an hour.
const PAUSE_MIN: Duration = Duration::from_secs(1);
/// Findings that are kept for one check; the others are counted.
const FINDINGS_MAX: usize = 3;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(into = "&str")]
pub(super) enum Check {
    Nodes,
    Sending,
    Storage,
    Delivery,
    Retries,
    Privacy,
    Files,
    Search,
    Moves,
    Drains,
    Leader,
    Restore,
    Cleanup,
}

impl From<Check> for &str {
    fn from(check: Check) -> Self {
        match check {
            Check::Nodes => "nodes",
            Check::Sending => "sending",
            Check::Storage => "storage",
            Check::Delivery => "delivery",
            Check::Retries => "retries",
            Check::Privacy => "privacy",
            Check::Files => "files",
            Check::Search => "search",
            Check::Moves => "moves",
            Check::Drains => "drains",
            Check::Leader => "leader",
            Check::Restore => "restore",
            Check::Cleanup => "cleanup",
        }
    }
}

impl Check {
    const fn remedy(self) -> &'static str {
        match self {
            Self::Nodes => {
                "start the node, or run `hubbub doctor` on it; if it has another address, pass --node NODE=URL"
            }
            Self::Sending => "run `hubbub doctor` and `hubbub top`: look for a slow store or an overloaded node",
            Self::Storage => {
                "keep your backups, and find out whether the store failed over, was restored or was edited; if not, \
                 report a bug"
            }
            Self::Delivery | Self::Retries | Self::Privacy => {
                "run `hubbub doctor`; if the store and the links are well, report a bug with this output and the logs"
            }
            Self::Files => {
                "run `hubbub doctor` and `hubbub file list --missing`; all nodes need the same file storage"
            }
            Self::Search => {
                "run `hubbub search status` on each node, and `hubbub search rebuild` if an index is stuck"
            }
            Self::Moves | Self::Drains | Self::Leader => {
                "run `hubbub status` and `hubbub doctor`: a majority of the voters must be up and linked"
            }
            Self::Restore => "make a new backup with `hubbub backup create`, and run the drill again",
            Self::Cleanup => "run `hubbub doctor`; once they are well, the nodes finish the removal by themselves",
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
enum State {
    Ok,
    Skipped,
    Failed,
}

#[derive(Debug, Clone, Serialize)]
struct Outcome {
    check: Check,
    state: State,
    found: Vec<String>,
    /// Findings beyond those in `found`.
    more: usize,
    remedy: Option<&'static str>,
}

/// A time in which some message was waiting for its acknowledgement, from the start of the drill.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
struct Pause {
    at_ms: u64,
    length_ms: u64,
}

/// Collects the outcomes of checks that run side by side.
#[derive(Debug, Default)]
pub(super) struct Findings {
    outcomes: Mutex<BTreeMap<Check, Outcome>>,
    pauses: Mutex<Vec<Pause>>,
    longest_wait: Mutex<Option<Duration>>,
}

impl Findings {
    fn note(&self, check: Check, state: State, found: String) {
        self.outcomes.lock().entry(check).or_insert(Outcome {
            check,
            state,
            found: vec![found],
            more: 0,
            remedy: None,
        });
    }

    /// Has no effect on a check that has failed or was skipped.
    pub(super) fn pass(&self, check: Check, found: String) {
        self.note(check, State::Ok, found);
    }

    pub(super) fn skip(&self, check: Check, why: &str) {
        self.note(check, State::Skipped, why.to_owned());
    }

    pub(super) fn fail(&self, check: Check, found: String) {
        let mut outcomes = self.outcomes.lock();
        match outcomes.get_mut(&check).filter(|outcome| outcome.state == State::Failed) {
            Some(outcome) if outcome.found.contains(&found) => {}
            Some(outcome) if outcome.found.len() < FINDINGS_MAX => outcome.found.push(found),
            Some(outcome) => outcome.more += 1,
            None => {
                let remedy = Some(check.remedy());
                outcomes
                    .insert(check, Outcome { check, state: State::Failed, found: vec![found], more: 0, remedy });
            }
        }
    }

    pub(super) fn conclude(&self, check: Check, outcome: Result<String, String>) {
        match outcome {
            Ok(found) => self.pass(check, found),
            Err(found) => self.fail(check, found),
        }
    }

    /// Adds the node's sample of members' data to a check that has ended. A good sample alone passes no check.
    pub(super) fn add_sample(&self, check: Check, sample: Option<&Finding>) {
        if let Some(Finding { found, remedy: Some(remedy), .. }) = sample {
            self.fail(check, format!("{found}: {remedy}"));
        } else if let Some(outcome) =
            self.outcomes.lock().get_mut(&check).filter(|outcome| outcome.state == State::Ok)
        {
            let none = "members' data was not sampled: upgrade the node";
            outcome.found.push(sample.map_or(none, |sample| sample.found.as_str()).to_owned());
        }
    }

    pub(super) fn has_failed(&self) -> bool {
        self.outcomes.lock().values().any(|outcome| outcome.state == State::Failed)
    }

    pub(super) fn is_ok(&self, check: Check) -> bool {
        self.outcomes.lock().get(&check).is_some_and(|outcome| outcome.state == State::Ok)
    }

    pub(super) fn longest_wait(&self) -> Option<Duration> {
        *self.longest_wait.lock()
    }

    /// Records a finished wait. Overlapping waits merge into one pause; returns its length if it is worth reporting.
    pub(super) fn waited(&self, from: Duration, length: Duration) -> Option<Duration> {
        let mut longest = self.longest_wait.lock();
        *longest = (*longest).max(Some(length));
        if length < PAUSE_MIN {
            return None;
        }
        let (mut pauses, mut at_ms, mut known_ms) = (self.pauses.lock(), millis(from), 0);
        while let Some(earlier) = pauses.pop_if(|last| last.at_ms + last.length_ms > at_ms) {
            (at_ms, known_ms) = (at_ms.min(earlier.at_ms), known_ms.max(earlier.length_ms));
        }
        let length_ms = millis(from + length) - at_ms;
        pauses.push(Pause { at_ms, length_ms });
        (length_ms >= known_ms + millis(PAUSE_MIN)).then(|| Duration::from_millis(length_ms))
    }

    pub(super) fn report(&self, complete: bool) -> Report {
        let (passed, pauses) = (complete && !self.has_failed(), self.pauses.lock().clone());
        let longest_pause_ms =
            pauses.iter().map(|pause| pause.length_ms).chain(self.longest_wait.lock().map(millis)).max();
        Report {
            passed,
            complete,
            longest_pause_ms,
            pauses,
            checks: self.outcomes.lock().values().cloned().collect(),
        }
    }
}

/// The verdict.
#[derive(Debug, Serialize)]
pub(super) struct Report {
    passed: bool,
    complete: bool,
    longest_pause_ms: Option<u64>,
    pauses: Vec<Pause>,
    checks: Vec<Outcome>,
}

pub(super) fn seconds(time: Duration) -> String {
    format!("{:.2} s", time.as_secs_f64())
}

/// Such as `1 node` or `3 nodes`.
pub(super) fn count(number: usize, what: &str) -> String {
    format!("{number} {what}{}", if number == 1 { "" } else { "s" })
}

impl Report {
    pub(super) fn render(&self) -> String {
        let mut rows = Vec::new();
        for outcome in &self.checks {
            let state = match outcome.state {
                State::Ok => "ok",
                State::Skipped => "skipped",
                State::Failed => "FAILED",
            };
            let mut head = [state, outcome.check.into()].map(str::to_owned);
            let more = (outcome.more > 0).then(|| format!("and {} more", outcome.more));
            let remedy = outcome.remedy.map(|remedy| format!("what to do: {remedy}"));
            for line in outcome.found.iter().cloned().chain(more).chain(remedy) {
                rows.push(std::mem::take(&mut head).into_iter().chain([line]).collect());
            }
        }
        let time = |ms| seconds(Duration::from_millis(ms));
        let mut lines = vec![output::table(&["STATE", "CHECK", "FOUND"], &rows), String::new()];
        let pause = |pause: &Pause| format!("a pause of {} at {} s", time(pause.length_ms), pause.at_ms / 1_000);
        lines.extend(self.pauses.iter().map(pause));
        let verdict = match (self.passed, self.complete) {
            (true, _) => "PASSED",
            (false, true) => "FAILED",
            (false, false) => "NOT PASSED: the drill ended early, and checked only what is listed",
        };
        let longest = self.longest_pause_ms.map(|ms| format!("; the longest pause was {}", time(ms)));
        lines.push(format!("{verdict}{}", longest.unwrap_or_default()));
        lines.join("\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finding_or_early_end_prevents_pass() {
        let findings = Findings::default();
        findings.pass(Check::Files, "fine".to_owned());
        assert!(findings.report(true).passed && !findings.report(false).passed);
        findings.fail(Check::Files, "gone".to_owned());
        findings.pass(Check::Files, "fine".to_owned());
        let text = findings.report(true).render();
        assert!(text.contains("what to do") && !text.contains("fine") && text.ends_with("FAILED"), "{text}");
    }

    #[test]
    fn overlapping_waits_merge_into_one_pause() {
        let (findings, ms) = (Findings::default(), Duration::from_millis);
        assert_eq!(findings.waited(ms(0), ms(20)), None);
        assert_eq!(findings.waited(ms(1_000), ms(2_000)), Some(ms(2_000)));
        assert_eq!(findings.waited(ms(1_100), ms(2_000)), None);
        assert_eq!(findings.waited(ms(9_000), ms(1_000)), Some(ms(1_000)));
        let report = findings.report(true);
        assert_eq!((report.pauses.len(), report.longest_pause_ms), (2, Some(2_100)));
    }
}
