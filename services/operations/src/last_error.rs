//! Keeps a polling loop from logging the same error in every round.

use std::fmt::Display;

#[derive(Debug, Default)]
pub(crate) struct LastError(Option<String>);

impl LastError {
    /// Returns the error to log: that of `result`, unless the previous round had the same one.
    pub(crate) fn changed<T, E: Display>(&mut self, result: &Result<T, E>) -> Option<String> {
        let error = result.as_ref().err().map(ToString::to_string);
        let previous = std::mem::replace(&mut self.0, error);
        self.0.clone().filter(|_| self.0 != previous)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_error_is_reported_once_per_outage() {
        let mut last = LastError::default();
        let rounds = [Err("a"), Err("a"), Err("b"), Ok(()), Err("b")];
        let reported: Vec<String> = rounds.iter().filter_map(|round| last.changed(round)).collect();
        assert_eq!(reported, ["a", "b", "b"]);
    }
}
