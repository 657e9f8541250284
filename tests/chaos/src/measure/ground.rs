//! The cluster under measurement, and its timing samples.

use std::{path::PathBuf, sync::Arc, time::Duration};

use hubbub_tests::{
    cluster::{community::TestCommunity, lab::Lab, members::Members},
    history,
    postgres::Server,
};

use crate::{ending, recorder::Recorder, shared::Shared};

#[derive(Debug, Clone)]
pub(crate) struct Orders {
    pub(crate) program: PathBuf,
    pub(crate) nodes: usize,
    /// Where the nodes' files and the history go.
    pub(crate) folder: PathBuf,
}

/// A cluster with a community and a history recorder.
#[derive(Debug)]
pub(crate) struct Ground {
    pub(crate) members: Arc<Members>,
    pub(crate) test_community: TestCommunity,
    pub(crate) shared: Arc<Shared>,
}

impl Ground {
    /// Founds a cluster with `rooms` rooms.
    ///
    /// # Errors
    /// If an operator command or a request fails.
    pub(crate) async fn lay(orders: &Orders, rooms: usize) -> anyhow::Result<Self> {
        std::fs::create_dir_all(&orders.folder)?;
        let lab = Lab::open(orders.nodes, true);
        let members = Arc::new(Members::found(lab, Server::start(), &orders.program, &orders.folder).await?);
        let test_community = TestCommunity::set(&members.url(0), rooms).await?;
        let recorder = Recorder::create(&orders.folder.join(format!("history-{}.jsonl", orders.nodes)))?;
        let shared = Arc::new(Shared::new(recorder));
        Ok(Self { members, test_community, shared })
    }

    /// Reads every room's log from every node, and returns all violations.
    ///
    /// # Errors
    /// When a log cannot be read.
    pub(crate) async fn complaints(&mut self) -> anyhow::Result<Vec<String>> {
        self.test_community.renew_owner_token(&self.members.url(0)).await?;
        ending::read_logs(&self.members.urls(), &self.test_community, &self.shared).await?;
        let findings = history::check(&self.shared.recorder.read()?);
        Ok(findings.iter().map(ToString::to_string).chain(self.shared.take_violations()).collect())
    }
}

/// Sorted durations.
#[derive(Debug, Default)]
pub(crate) struct Times(Vec<Duration>);

impl Times {
    pub(crate) fn add(&mut self, time: Duration) {
        let at = self.0.partition_point(|known| *known <= time);
        self.0.insert(at, time);
    }

    /// The nearest-rank percentile.
    #[must_use]
    pub(crate) fn at(&self, hundredths: usize) -> Option<Duration> {
        let rank = (self.0.len() * hundredths).div_ceil(100).max(1);
        self.0.get(rank - 1).copied()
    }

    /// A one-line summary.
    #[must_use]
    pub(crate) fn line(&self, what: &str) -> String {
        let ms = |hundredths| self.at(hundredths).map_or(0, |time| time.as_millis());
        format!("{what}: {} times, p50 {} ms, p99 {} ms, max {} ms", self.0.len(), ms(50), ms(99), ms(100))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_use_nearest_rank() {
        let mut times = Times::default();
        (1..=100).rev().for_each(|ms| times.add(Duration::from_millis(ms)));
        assert_eq!(times.line("kill"), "kill: 100 times, p50 50 ms, p99 99 ms, max 100 ms");
        assert_eq!(Times::default().at(99), None);
    }
}
