//! Checks of what clients cannot see: the fence, the stored rows, Raft's leaders, and the nodes' logs.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Result, ensure};
use hubbub_protocol::ids::RoomId;
use hubbub_tests::history::{Op, Record};

use crate::{recorder::record, shared::Shared, site::Site, wait::within};

/// Notes every epoch that goes back, and every append from another machine than the one that raised the epoch.
const WATCH_FENCE: &str = "
CREATE SCHEMA lab;
CREATE TABLE lab.holder (shard integer PRIMARY KEY, address inet);
CREATE TABLE lab.violation (story text);
CREATE FUNCTION lab.watch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  IF TG_OP = 'INSERT' OR NEW.epoch > OLD.epoch THEN
    INSERT INTO lab.holder VALUES (NEW.shard_id, inet_client_addr())
      ON CONFLICT (shard) DO UPDATE SET address = excluded.address;
  ELSIF NEW.epoch < OLD.epoch OR NEW.head <> OLD.head
      AND inet_client_addr() <> (SELECT address FROM lab.holder WHERE shard = NEW.shard_id) THEN
    INSERT INTO lab.violation VALUES (format('promise 9: %s changed the fence %s to %s', inet_client_addr(), OLD, NEW));
  END IF;
  RETURN NULL;
END $$;
CREATE TRIGGER watch AFTER INSERT OR UPDATE ON shard_fence FOR EACH ROW EXECUTE FUNCTION lab.watch();";

pub(crate) fn watch_fence(site: &Site) -> Result<()> {
    site.sql(WATCH_FENCE).map(drop)
}

/// Returns how many elections it has seen. The database's rows go into the history, as one more log.
pub(crate) async fn check_cluster(
    site: &Site,
    shared: &Shared,
    heads: impl Iterator<Item = (RoomId, u64)>,
) -> Result<u64> {
    site.sql("SELECT story FROM lab.violation")?.lines().for_each(|story| shared.trouble(story.to_owned()));
    for (room, head) in heads {
        let rows =
            site.sql(&format!("SELECT seq, client_msg_id FROM message WHERE room_id = {}", room.to_sql()))?;
        ensure!(rows.lines().count() as u64 == head, "the database does not hold the {head} events of {room}");
        for (seq, key) in rows.lines().filter_map(|row| row.split_once('|')).filter(|(_, key)| !key.is_empty()) {
            let line = record("the database", Op::Log, &room.to_string());
            shared.recorder.note(&Record { seq: Some(seq.parse()?), key: Some(key.to_owned()), ..line });
        }
    }
    within(60, || async {
        let mut maps = BTreeSet::new();
        for node in 0..site.members.len() {
            maps.insert(site.members.run_cli(node, &["shard", "list", "--json"]).await?);
        }
        ensure!(maps.len() == 1, "promise 10: the nodes disagree on who owns the shards");
        Ok(())
    })
    .await?;
    elections(&(0..site.members.len()).map(|node| site.log(node)).collect::<Vec<_>>())
}

/// Counts the terms with a leader, and fails if one has had two. Terms begin anew when a cluster is replaced.
fn elections(logs: &[String]) -> Result<u64> {
    let clusters: usize = logs.iter().map(|log| log.matches("has founded the cluster").count()).sum();
    let mut leaders: BTreeMap<&str, BTreeSet<usize>> = BTreeMap::new();
    for (node, log) in logs.iter().enumerate() {
        let words = log.lines().filter(|line| line.contains("leads the cluster")).flat_map(str::split_whitespace);
        for term in words.filter(|word| word.starts_with("term=")) {
            let nodes = leaders.entry(term).or_default();
            nodes.insert(node);
            ensure!(nodes.len() <= clusters.max(1), "the nodes {nodes:?} have led in {term}");
        }
    }
    Ok(leaders.len() as u64)
}

/// Panics that `no-memory` does not explain, and reports of a rollback, which no fault here causes.
pub(crate) fn alarms(site: &Site) -> Vec<String> {
    let of =
        |node| site.log(node).lines().filter(is_alarm).map(|line| format!("n{node}: {line}")).collect::<Vec<_>>();
    (0..site.members.len()).flat_map(of).collect()
}

fn is_alarm(line: &&str) -> bool {
    /// Where a thread panics if it gets no memory: for its stack, or for a value of SQLite, which ends the node.
    const OUT_OF_MEMORY: [&str; 2] = ["/stack_overflow.rs:", "/sqlx-sqlite-0.9.0/src/value.rs:70:"];
    let has_panicked = line.contains("panicked at") && !OUT_OF_MEMORY.iter().any(|place| line.contains(place));
    has_panicked || line.contains("gone back in time")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_leaders_of_one_term_are_found() {
        let of =
            |terms: [u8; 2]| elections(&terms.map(|term| format!("this node leads the cluster term={term}"))).ok();
        assert_eq!((of([1, 2]), of([2, 2])), (Some(2), None));
    }
}
