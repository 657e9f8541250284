//! The result of a round.

use std::{collections::BTreeMap, fmt, process::ExitCode};

use serde::{Deserialize, Serialize};

/// How many findings with the same prefix are printed; one fault can cause thousands.
const ALIKE_MAX: usize = 3;
const ALIKE_LETTERS: usize = 16;

/// From best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Verdict {
    Passed,
    Unknown,
    Broken,
}

impl From<Verdict> for ExitCode {
    fn from(verdict: Verdict) -> Self {
        match verdict {
            Verdict::Passed => Self::SUCCESS,
            Verdict::Broken => Self::from(1),
            Verdict::Unknown => Self::from(3),
        }
    }
}

/// A fault that has proved its effect.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Injected {
    pub(crate) kind: u8,
    pub(crate) name: String,
    pub(crate) proof: String,
}

#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Outcome {
    pub(crate) seconds: u64,
    /// The machine's load average at the end.
    pub(crate) load: String,
    pub(crate) faults: Vec<Injected>,
    /// How many operations of each sort were checked.
    pub(crate) checked: BTreeMap<String, u64>,
    pub(crate) violations: Vec<String>,
    /// Why the round proves less than it should.
    pub(crate) doubts: Vec<String>,
}

impl Outcome {
    pub(crate) const SENDS: &str = "acknowledged sends";

    /// Records a count. Zero makes the round inconclusive.
    pub(crate) fn count(&mut self, what: &str, count: u64) {
        self.checked.insert(what.to_owned(), count);
        if count == 0 {
            self.doubts.push(format!("no {what} were checked"));
        }
    }

    pub(crate) fn verdict(&self) -> Verdict {
        if !self.violations.is_empty() {
            Verdict::Broken
        } else if self.doubts.is_empty() && !self.checked.is_empty() {
            Verdict::Passed
        } else {
            Verdict::Unknown
        }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let counts: Vec<_> = self.checked.iter().map(|(what, count)| format!("{count} {what}")).collect();
        writeln!(f, "checked in {} s: {}", self.seconds, counts.join(", "))?;
        let mut alike: BTreeMap<String, usize> = BTreeMap::new();
        for finding in self.violations.iter().chain(&self.doubts) {
            let count = alike.entry(finding.chars().take(ALIKE_LETTERS).collect()).or_default();
            *count += 1;
            if *count <= ALIKE_MAX {
                writeln!(f, "- {finding}")?;
            }
        }
        match self.verdict() {
            Verdict::Passed => f.write_str("passed"),
            Verdict::Unknown => f.write_str("no verdict"),
            Verdict::Broken => write!(f, "broken: {} violations", self.violations.len()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn round_passes_only_with_complete_checks() {
        let mut outcome = Outcome::default();
        assert_eq!(outcome.verdict(), Verdict::Unknown);
        outcome.count(Outcome::SENDS, 900);
        assert_eq!(outcome.verdict(), Verdict::Passed);
        outcome.count("files", 0);
        assert_eq!(outcome.verdict(), Verdict::Unknown);
        outcome.violations.push("a message is gone".to_owned());
        assert_eq!(outcome.verdict(), Verdict::Broken);
    }
}
