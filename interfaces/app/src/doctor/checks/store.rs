//! The store: availability, latency, clock, schema, and what a crash could lose.

use std::time::Duration;

use hubbub_storage::{Durability, StoreInfo};

use super::{
    super::facts::{ReachedStore, StoreFacts},
    Finding, clocks,
    wording::about,
};

/// A read from a database in the same region takes 1 or 2 ms; above this, users notice.
const READ_SLOW: Duration = Duration::from_millis(50);
/// Above this, history requests fail, since they time out after a few seconds.
const READ_BAD: Duration = Duration::from_secs(1);
/// A commit takes 1 to 10 ms on a modern disk; above this, every message is delayed by as much.
const WRITE_SLOW: Duration = Duration::from_millis(100);
/// Above this, sends fail: statements time out after 5 s.
const WRITE_BAD: Duration = Duration::from_secs(2);

/// `serving` means that the store has been reached before.
pub(super) fn check(store: &StoreFacts, serving: bool) -> Vec<Finding> {
    match store {
        StoreFacts::Absent => {
            vec![Finding::ok("store", "there is no store yet: it is created when the node first starts")]
        }
        StoreFacts::Unreachable(why) => {
            let remedy = if serving {
                "start the database, or fix the network connection: messages are refused until it answers, and the \
                 node then recovers automatically"
            } else {
                "start the database, fix the network connection, or correct `store.url`"
            };
            vec![Finding::fault("store", format!("the store does not answer: {why}"), remedy)]
        }
        StoreFacts::Reached(store) => {
            let mut findings = speed(store);
            findings.extend(store.ahead.map(clocks::of_store));
            findings.extend(durability(&store.info.durability));
            findings.push(schema(&store.info));
            findings
        }
    }
}

fn speed(store: &ReachedStore) -> Vec<Finding> {
    let read = store.read.map(|took| {
        let found = format!("the store answers a read in {}", about(took));
        let remedy = "check the database's load, and the network between it and this node";
        match took {
            took if took >= READ_BAD => Finding::fault("store", found, remedy),
            took if took >= READ_SLOW => Finding::warning("store", found, remedy),
            _ => Finding::ok("store", found),
        }
    });
    let read = read.unwrap_or_else(|| Finding::ok("store", "the store answers"));
    let write = store.write.as_ref().map(|wrote| match wrote {
        Ok(took) => {
            let found = format!("the store commits a write to disk in {}", about(*took));
            let remedy = "check the load and sync latency of the store's disk";
            match took {
                took if *took >= WRITE_BAD => Finding::fault("store_writes", found, remedy),
                took if *took >= WRITE_SLOW => Finding::warning("store_writes", found, remedy),
                _ => Finding::ok("store_writes", found),
            }
        }
        Err(why) => {
            let found = format!("the store cannot write, and messages are refused until it can: {why}");
            let remedy =
                "free up space if its disk is full, grant write access to the user in `store.url`, or promote the \
                 server to primary";
            Finding::fault("store_writes", found, remedy)
        }
    });
    [read].into_iter().chain(write).collect()
}

fn durability(durability: &Durability) -> Vec<Finding> {
    match durability {
        Durability::Memory => vec![Finding::fault(
            "durability",
            "the store is in memory, and is lost when the process exits",
            "this is for tests: set `store.url`",
        )],
        Durability::Sqlite { synchronous, journal } => vec![embedded(*synchronous, journal)],
        Durability::Postgres { fsync, full_page_writes, synchronous_commit, synchronous_standby_names } => vec![
            database(*fsync, *full_page_writes, synchronous_commit),
            copies(synchronous_commit, synchronous_standby_names),
        ],
    }
}

fn embedded(synchronous: i64, journal: &str) -> Finding {
    if synchronous < 2 {
        let found = format!("the embedded store does not sync each commit (synchronous = {synchronous})");
        return Finding::fault("durability", found, "run an unmodified release of Hubbub, which sets FULL");
    }
    let found = format!(
        "each commit is synced (journal {journal}); the only copy of the messages is on this machine's disk"
    );
    Finding::ok("durability", found)
}

fn database(fsync: bool, full_page_writes: bool, synchronous_commit: &str) -> Finding {
    if !fsync {
        let found = "the server runs with fsync off: a crash of its machine loses acknowledged messages";
        return Finding::fault("durability", found, "set `fsync = on` in postgresql.conf and reload the server");
    }
    if matches!(synchronous_commit, "off" | "local") {
        let found = format!("commits are acknowledged early (synchronous_commit = {synchronous_commit})");
        let remedy = "remove the override for this user or database: `ALTER ROLE … RESET synchronous_commit`";
        return Finding::fault("durability", found, remedy);
    }
    if !full_page_writes {
        let found = "the server runs with full_page_writes off: a power failure may leave torn pages";
        let remedy =
            "set `full_page_writes = on`, unless the server's file system prevents torn pages, as ZFS does";
        return Finding::warning("durability", found, remedy);
    }
    let found = format!(
        "commits reach the server's disk before they are acknowledged (synchronous_commit = {synchronous_commit})"
    );
    Finding::ok("durability", found)
}

fn copies(synchronous_commit: &str, standbys: &str) -> Finding {
    if standbys.trim().is_empty() {
        return Finding::warning(
            "copies",
            "there is only one copy of acknowledged messages: the database has no synchronous standby, so they are \
             lost if its disk fails",
            "set up a standby and `synchronous_standby_names`, or accept this and keep backups",
        );
    }
    if synchronous_commit == "remote_write" {
        let found =
            format!("commits wait for {standbys}, though not for its disk (synchronous_commit = remote_write)");
        return Finding::warning("copies", found, "set `synchronous_commit = on`");
    }
    Finding::ok("copies", format!("commits wait for a standby: {standbys}"))
}

fn schema(info: &StoreInfo) -> Finding {
    let StoreInfo { schema, schema_known, .. } = info;
    match schema {
        0 if *schema_known > 0 => {
            Finding::ok("schema", "the store is empty: its tables are created when the node first starts")
        }
        _ if schema > schema_known => Finding::fault(
            "schema",
            format!("the store has schema {schema}, but this program only supports {schema_known}"),
            "start the newer version of Hubbub, or restore a backup made by this one",
        ),
        _ if schema < schema_known => Finding::warning(
            "schema",
            format!(
                "the store has schema {schema}, and will be upgraded to {schema_known} when the node next starts"
            ),
            "make a backup first, with `hubbub backup create`: earlier versions cannot open the store afterwards",
        ),
        _ => Finding::ok("schema", format!("the store has schema {schema}, which is current")),
    }
}

#[cfg(test)]
mod tests {
    use super::{
        super::samples::{only, postgres, sqlite},
        *,
    };
    use crate::doctor::{State, facts::ClockFacts};

    fn of(store: ReachedStore) -> Vec<Finding> {
        check(&StoreFacts::Reached(Box::new(store)), true)
    }

    #[test]
    fn unreachable_store_is_fault_but_absent_store_is_not() {
        let away = StoreFacts::Unreachable("connection refused".to_owned());
        let message = only(&check(&away, false), "store", State::Fault);
        assert!(message.contains("connection refused") && message.contains("store.url"), "{message}");
        let message = only(&check(&away, true), "store", State::Fault);
        assert!(
            message.contains("automatically") && !message.contains("store.url"),
            "a URL that has worked is right: {message}"
        );
        only(&check(&StoreFacts::Absent, false), "store", State::Ok);
    }

    #[test]
    fn read_severity_follows_latency() {
        let read = |ms| of(ReachedStore { read: Some(Duration::from_millis(ms)), ..postgres() });
        only(&read(49), "store", State::Ok);
        assert!(only(&read(50), "store", State::Warning).contains("50 ms"));
        only(&read(1_000), "store", State::Fault);
        only(&of(ReachedStore { read: None, ..postgres() }), "store", State::Ok);
    }

    #[test]
    fn slow_and_failed_writes_are_reported() {
        let write = |wrote| of(ReachedStore { write: Some(wrote), ..sqlite() });
        only(&write(Ok(Duration::from_millis(99))), "store_writes", State::Ok);
        only(&write(Ok(Duration::from_millis(100))), "store_writes", State::Warning);
        only(&write(Ok(Duration::from_secs(2))), "store_writes", State::Fault);
        assert!(only(&write(Err("disk full".to_owned())), "store_writes", State::Fault).contains("disk full"));
        let unasked = of(ReachedStore { write: None, ..sqlite() });
        assert!(unasked.iter().all(|finding| finding.check != "store_writes"));
    }

    #[test]
    fn clock_skew_excludes_measurement_error() {
        let clock = |ahead_ms, unsure_ms| {
            of(ReachedStore { ahead: Some(ClockFacts { ahead_ms, unsure_ms }), ..postgres() })
        };
        only(&clock(250, 0), "clock", State::Ok);
        assert!(only(&clock(251, 0), "clock", State::Warning).contains("251 ms ahead of"));
        assert!(only(&clock(-2_001, 0), "clock", State::Fault).contains("2001 ms behind"));
        only(&clock(-2_001, 1), "clock", State::Warning);
        only(&clock(300, 50), "clock", State::Ok);
    }

    #[test]
    fn weak_durability_is_reported() {
        let with = |fsync, full_page_writes, synchronous_commit: &str, standbys: &str| {
            let durability = Durability::Postgres {
                fsync,
                full_page_writes,
                synchronous_commit: synchronous_commit.to_owned(),
                synchronous_standby_names: standbys.to_owned(),
            };
            of(ReachedStore { info: StoreInfo { durability, ..postgres().info }, ..postgres() })
        };
        only(&with(true, true, "on", "b"), "durability", State::Ok);
        assert!(only(&with(false, true, "on", "b"), "durability", State::Fault).contains("fsync = on"));
        only(&with(true, true, "off", "b"), "durability", State::Fault);
        only(&with(true, true, "local", "b"), "durability", State::Fault);
        only(&with(true, false, "on", "b"), "durability", State::Warning);
        only(&with(true, true, "on", "b"), "copies", State::Ok);
        assert!(only(&with(true, true, "on", ""), "copies", State::Warning).contains("one copy"));
        only(&with(true, true, "remote_write", "b"), "copies", State::Warning);
    }

    #[test]
    fn unsynced_and_in_memory_stores_are_faults() {
        let with = |durability| of(ReachedStore { info: StoreInfo { durability, ..sqlite().info }, ..sqlite() });
        let sqlite = |synchronous| Durability::Sqlite { synchronous, journal: "wal".to_owned() };
        assert!(only(&with(sqlite(2)), "durability", State::Ok).contains("only copy"));
        only(&with(sqlite(3)), "durability", State::Ok);
        only(&with(sqlite(1)), "durability", State::Fault);
        only(&with(Durability::Memory), "durability", State::Fault);
    }

    #[test]
    fn schema_version_mismatch_is_reported() {
        let with = |schema| of(ReachedStore { info: StoreInfo { schema, ..sqlite().info }, ..sqlite() });
        only(&with(3), "schema", State::Ok);
        assert!(only(&with(2), "schema", State::Warning).contains("upgraded to 3"));
        assert!(only(&with(4), "schema", State::Fault).contains("newer version"));
        assert!(only(&with(0), "schema", State::Ok).contains("empty"));
    }
}
