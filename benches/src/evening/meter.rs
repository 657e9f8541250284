//! Measures one phase from outside: CPU time and memory of each process, statements, and the members' traffic.

use std::{
    cell::RefCell,
    collections::BTreeMap,
    mem::take,
    time::{Duration, Instant},
};

use anyhow::Result;
use serde::Serialize;

use super::{
    servers::Servers,
    tally::{Tally, Traffic},
};
use crate::{
    processes::{Role, Usage},
    procfs::own_cpu,
    recorder::Latency,
};

/// Work that a server puts off, such as writing read markers, belongs to the phase that caused it.
const SETTLE_TIME: Duration = Duration::from_secs(1);
/// Every kind of statement since the reset, the costliest first, on a line each.
const STATEMENTS: &str = r"SELECT calls, round(total_plan_time + total_exec_time), left(regexp_replace(query, '\s+', ' ', 'g'), 200)
    FROM pg_stat_statements WHERE query NOT LIKE '%pg_stat_statements%' ORDER BY 2 DESC";

#[derive(Debug, Clone, Serialize)]
pub(crate) struct Statement {
    pub(crate) calls: u64,
    pub(crate) ms: u64,
    pub(crate) text: String,
}

#[derive(Debug, Default, Clone, Serialize)]
pub(crate) struct Phase {
    pub(crate) name: &'static str,
    pub(crate) wall_s: f64,
    pub(crate) node_cpu_s: Vec<f64>,
    /// With Redis, if there is one. An embedded store is part of its node.
    pub(crate) database_cpu_s: f64,
    pub(crate) generator_cpu_s: f64,
    /// Resident memory of all nodes at its end.
    pub(crate) node_rss_kib: u64,
    /// Only PostgreSQL counts them.
    pub(crate) statements: Option<u64>,
    pub(crate) costliest: Vec<Statement>,
    /// The most requests that one member made.
    pub(crate) requests_max: u64,
    #[serde(flatten)]
    pub(crate) traffic: Traffic,
    pub(crate) delays: BTreeMap<&'static str, Latency>,
}

impl Phase {
    /// CPU time of the nodes and the database.
    pub(crate) fn cpu_s(&self) -> f64 {
        self.node_cpu_s.iter().sum::<f64>() + self.database_cpu_s
    }
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Meter<'a> {
    pub(crate) servers: &'a Servers,
    pub(crate) tally: &'a RefCell<Tally>,
    /// How many of the costliest statements are kept.
    pub(crate) costliest: usize,
}

impl Meter<'_> {
    pub(crate) async fn phase(&self, name: &'static str, work: impl Future<Output = Result<()>>) -> Result<Phase> {
        let parts = self.servers.parts();
        let usage = || parts.iter().map(|part| Usage::of(&[*part])).collect::<Result<Vec<_>>>();
        let counts = || {
            let mut tally = self.tally.borrow_mut();
            (take(&mut tally.traffic), take(&mut tally.delays))
        };
        self.servers.sql("SELECT pg_stat_statements_reset()").await?;
        counts();
        let (before, own_before, began) = (usage()?, own_cpu()?, Instant::now());
        work.await?;
        let wall_s = began.elapsed().as_secs_f64();
        tokio::time::sleep(SETTLE_TIME).await;
        let generator_cpu_s = (own_cpu()? - own_before).as_secs_f64();
        let (after, (traffic, delays)) = (usage()?, counts());
        let mut phase =
            Phase { name, wall_s, generator_cpu_s, traffic, delays: delays.percentiles(), ..Phase::default() };
        for ((part, before), after) in parts.iter().zip(before).zip(after) {
            let cpu_s = after.cpu().saturating_sub(before.cpu()).as_secs_f64();
            if part.role == Role::Node {
                phase.node_cpu_s.push(cpu_s);
                phase.node_rss_kib += after.rss_kib();
            } else {
                phase.database_cpu_s += cpu_s;
            }
        }
        if let Some(lines) = self.servers.sql(STATEMENTS).await? {
            phase.costliest = lines.lines().filter_map(statement).collect();
            phase.statements = Some(phase.costliest.iter().map(|statement| statement.calls).sum());
            phase.costliest.truncate(self.costliest);
        }
        Ok(phase)
    }
}

fn statement(line: &str) -> Option<Statement> {
    let mut cells = line.splitn(3, '|');
    let (calls, ms) = (cells.next()?.parse().ok()?, cells.next()?.parse().ok()?);
    Some(Statement { calls, ms, text: cells.next()?.to_owned() })
}
