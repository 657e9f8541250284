//! The cluster queries that the rig uses to pick targets, wait and measure: a room's owner, the leader, and CPU
//! time.

use std::{process::Stdio, time::Duration};

use anyhow::bail;
use hubbub_protocol::{ids::RoomId, shard::ShardBits};
use serde_json::Value;
use tokio::time::{Instant, sleep, timeout};

use super::{COMMAND_TIMEOUT, Members, POLL_INTERVAL, READY_TIMEOUT};

/// How long the cluster may take to have all its voters: 10 s of good health, 10 s of rest, and a margin for a busy
/// machine.
const FORMATION_TIMEOUT: Duration = Duration::from_secs(90);
/// The default of `store.shard_bits`.
const SHARD_BITS: u8 = 6;

impl Members {
    /// A node's number in the cluster; 0 while it has none.
    #[must_use]
    pub fn node_id(&self, node: usize) -> u64 {
        let identity = std::fs::read(self.folder(node).join("cluster/node.json")).unwrap_or_default();
        field(&serde_json::from_slice(&identity).unwrap_or_default(), "node").and_then(number).unwrap_or(0)
    }

    fn with_number(&self, number: u64) -> Option<usize> {
        (0..self.len()).find(|node| self.node_id(*node) == number)
    }

    /// The node that orders `room`, according to the store's fence; `None` while the database is unavailable.
    pub async fn owner(&self, room: RoomId) -> Option<usize> {
        let shard = ShardBits::new(SHARD_BITS).shard_of(room);
        let sql = format!("SELECT owner FROM shard_fence WHERE shard_id = {shard}");
        let mut psql = tokio::process::Command::new("psql");
        psql.args([self.server.as_ref()?.url(), "-Atqc", &sql]).stderr(Stdio::null()).kill_on_drop(true);
        let done = timeout(COMMAND_TIMEOUT, psql.output()).await.ok()?.ok()?;
        let number: u64 = String::from_utf8_lossy(&done.stdout).trim().parse().ok()?;
        self.with_number(number)
    }

    /// The cluster status as reported by the first healthy node.
    pub async fn status(&self) -> Option<Value> {
        for node in 0..self.len() {
            if self.is_ready(node).await
                && let Ok(output) = self.run_cli(node, &["status", "--json"]).await
            {
                return serde_json::from_str(&output).ok();
            }
        }
        None
    }

    /// The current leader.
    pub async fn leader(&self) -> Option<usize> {
        let status = self.status().await?;
        let leader = field(&status, "leader").and_then(number)?;
        self.with_number(leader)
    }

    /// Waits until there are enough voters to survive losing any node, and no shard is moving. This takes about 20
    /// s after the last of three nodes has started.
    ///
    /// # Errors
    /// If that does not happen in time.
    pub async fn established(&self) -> anyhow::Result<()> {
        let expected = [5, 3].into_iter().find(|voters| self.len() >= *voters).unwrap_or(1);
        let until = Instant::now() + FORMATION_TIMEOUT;
        let mut reported = None;
        while Instant::now() < until {
            reported = self.status().await;
            // Earlier releases list a removed node in `voters` until it is replaced.
            let members = reported.as_ref().and_then(|reported| field(reported, "members")?.as_array());
            let voters = members.into_iter().flatten().filter(|member| member["votes"] == true).count();
            let moving = reported.as_ref().and_then(|reported| field(reported, "moving")).and_then(number);
            if voters >= expected && moving == Some(0) {
                return Ok(());
            }
            sleep(POLL_INTERVAL).await;
        }
        bail!(
            "{} s after the nodes were ready, not {expected} of them vote: {reported:?}",
            FORMATION_TIMEOUT.as_secs()
        )
    }

    /// Waits until all nodes are ready and the cluster is established, and then for `rest`.
    ///
    /// # Errors
    /// If that does not happen in time.
    pub async fn settled(&self, rest: Duration) -> anyhow::Result<()> {
        for node in 0..self.len() {
            self.wait_until_ready(node, READY_TIMEOUT).await?;
        }
        self.established().await?;
        sleep(rest).await;
        Ok(())
    }

    /// Seconds of CPU that a node's process has used.
    #[must_use]
    pub fn cpu_s(&self, node: usize) -> f64 {
        let read = || -> Option<f64> {
            let stat = std::fs::read_to_string(format!("/proc/{}/stat", self.pid(node)?)).ok()?;
            let fields: Vec<&str> = stat.rsplit_once(") ")?.1.split(' ').collect();
            let ticks: u32 = fields.get(11)?.parse::<u32>().ok()? + fields.get(12)?.parse::<u32>().ok()?;
            // Linux reports 100 ticks per second to every program.
            Some(f64::from(ticks) / 100.0)
        };
        read().unwrap_or(0.0)
    }
}

/// A field anywhere in `json`, the outermost first.
fn field<'a>(json: &'a Value, name: &str) -> Option<&'a Value> {
    match json {
        Value::Object(fields) => fields
            .get(name)
            .filter(|value| !value.is_null())
            .or_else(|| fields.values().find_map(|value| field(value, name))),
        Value::Array(items) => items.iter().find_map(|value| field(value, name)),
        _ => None,
    }
}

fn number(value: &Value) -> Option<u64> {
    value.as_u64().or_else(|| value.as_str()?.trim_start_matches('n').parse().ok())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn nested_number_field_is_found() {
        let output = json!({"cluster": {"leader": null, "raft": [{"leader": "n3"}]}});
        assert_eq!(field(&output, "leader").and_then(number), Some(3));
        assert_eq!(field(&json!({"node": 2}), "node").and_then(number), Some(2));
        assert_eq!(field(&json!([]), "node"), None);
    }
}
