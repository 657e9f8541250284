//! A server whose synchronous standby is missing.

use std::time::{Duration, Instant};

use hubbub_protocol::ids::{NodeId, Seq};
use hubbub_tests::postgres::Server;

use super::{EPOCH, ROOM, SHARD, head, messages};
use crate::{
    AppendOutcome, ErrorChain, LogStore,
    postgres::{PostgresConfig, PostgresStore},
};

const WAITS: &str = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

fn follows(server: &Server, names: &str) {
    server.sql(&format!("ALTER SYSTEM SET synchronous_standby_names = '{names}'"));
    server.sql("SELECT pg_reload_conf()");
}

/// PostgreSQL hides a commit until the standby has it, unless the waiting session is terminated. Nodes used to
/// terminate it to resolve an append.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn message_is_invisible_until_synchronous_standby_has_it() {
    let server = Server::start();
    let url = server.url().parse().expect("a URL");
    let store = PostgresStore::open(&url, PostgresConfig::default()).await.expect("a fresh store opens");
    store.activate(&[(SHARD, EPOCH)], NodeId(1)).await.expect("a write");
    follows(&server, "missing");
    // The new setting takes a moment to apply.
    let refused = loop {
        let begun = Instant::now();
        if let Err(error) = store.append(&messages(head(&store).await, 1)).await {
            assert!(begun.elapsed() < Duration::from_secs(10), "{:?}", begun.elapsed());
            break error;
        }
    };
    let message = ErrorChain(&refused).to_string();
    assert!(message.contains("take it out of the server's `synchronous_standby_names`"), "{message}");
    let stored = head(&store).await;
    let batch = messages(stored, 1);
    for _ in 0..2 {
        store.resolve(&batch).await.expect_err("the outcome is still unknown");
        let events = store.events(ROOM, Seq(stored), 9).await.expect("a read");
        assert_eq!(events.len(), 0, "the message is visible before the standby has it");
        assert_eq!(server.sql(WAITS), "1", "the session stopped waiting for the standby");
    }
    let health = store.check_writes().await.expect_err("writes are blocked");
    assert!(ErrorChain(&health).to_string().contains("standby"), "{health}");

    follows(&server, "");
    let begun = Instant::now();
    let outcome = loop {
        match store.resolve(&batch).await {
            Ok(outcomes) => break outcomes[0],
            Err(error) => assert!(begun.elapsed() < Duration::from_secs(20), "{error}"),
        }
    };
    assert_eq!(outcome, AppendOutcome::Committed);
    assert_eq!(store.events(ROOM, Seq(stored), 9).await.expect("a read").len(), 1);
    store.check_writes().await.expect("it writes again");
}
