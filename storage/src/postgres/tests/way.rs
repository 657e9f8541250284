//! The network path to the server: connections that are cut, and connections that die silently.

use std::{
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::{Duration, Instant},
};

use futures_util::future::join_all;
use hubbub_protocol::ids::{NodeId, Seq, ShardSeq};
use sqlx::{Executor as _, PgConnection, Row as _};
use tokio::{
    net::{TcpListener, TcpStream},
    sync::broadcast,
};

use super::{EPOCH, ROOM, SHARD, head, messages};
use crate::{
    AppendOutcome, LogStore, SecretStore as _,
    postgres::{PostgresConfig, PostgresStore, testing::Database},
};

/// A fault in the proxy's open connections; later connections are unaffected.
#[derive(Debug, Clone, Copy)]
enum Fault {
    /// Clients see the connection close; the server sees nothing.
    Cut,
    /// Neither end sees anything, and nothing gets through.
    BlackHole,
}

/// A proxy for the server of `database`, and a store that connects through it, with `SHARD` activated.
/// The counter is the number of black-holed connections that the store has tried to use.
async fn store_behind_proxy(database: &Database) -> (broadcast::Sender<Fault>, PostgresStore, Arc<AtomicUsize>) {
    let (server, ours) = (database.url.options().first().get_port(), hubbub_tests::free_port());
    let listener = TcpListener::bind(("127.0.0.1", ours)).await.expect("a free port");
    let (fault, _) = broadcast::channel(1);
    let tried = Arc::new(AtomicUsize::new(0));
    let (faults, counter) = (fault.clone(), tried.clone());
    tokio::spawn(async move {
        while let Ok((mut client, _)) = listener.accept().await {
            let (mut fault, counter) = (faults.subscribe(), counter.clone());
            tokio::spawn(async move {
                let mut server = TcpStream::connect(("127.0.0.1", server)).await.expect("the server answers");
                let fault = tokio::select! {
                    biased;
                    fault = fault.recv() => fault,
                    _ = tokio::io::copy_bidirectional(&mut client, &mut server) => return,
                };
                let client = matches!(fault, Ok(Fault::BlackHole)).then_some(client);
                let mut byte = [0_u8; 1];
                if let Some(client) = &client
                    && client.peek(&mut byte).await.is_ok_and(|bytes| bytes > 0)
                {
                    counter.fetch_add(1, Ordering::Relaxed);
                }
                std::future::pending::<()>().await;
                drop((client, server));
            });
        }
    });
    let url = database.text.replace(&format!(":{server}/"), &format!(":{ours}/")).parse().expect("a URL");
    let store = PostgresStore::open(&url, PostgresConfig::default()).await.expect("a fresh store opens");
    store.activate(&[(SHARD, EPOCH)], NodeId(1)).await.expect("a write");
    (fault, store, tried)
}

async fn until(connection: &mut PgConnection, sql: &'static str, expected: i64) {
    for _ in 0..6_000 {
        let row = sqlx::query(sql).fetch_one(&mut *connection).await.expect("a row");
        if row.get::<i64, _>(0) == expected {
            return;
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    panic!("never {expected}: {sql}");
}

/// The statement is waiting for a lock on the server when its connection is cut. It might still execute, so it is
/// terminated before any outcome is reported.
#[tokio::test]
async fn disconnected_append_cannot_commit_after_resolve() {
    let database = Database::fresh().await;
    let (fault, store, _) = store_behind_proxy(&database).await;
    let mut other = database.connect().await;
    other.execute("BEGIN; SELECT * FROM shard_fence FOR UPDATE").await.expect("a lock");
    let batch = messages(0, 1);
    let appending = {
        let (store, batch) = (store.clone(), batch.clone());
        tokio::spawn(async move { store.append(&batch).await })
    };
    let mut watch = database.connect().await;
    let waits =
        "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND datname = current_database()";
    until(&mut watch, waits, 1).await;
    fault.send(Fault::Cut).expect("the proxy is running");
    appending.await.expect("no panic").expect_err("its connection was cut");
    let resolving = {
        let (store, batch) = (store.clone(), batch.clone());
        tokio::spawn(async move { store.resolve(&batch).await })
    };
    // Only the resolving query is waiting now: the append itself is gone.
    until(
        &mut watch,
        "SELECT count(*) FROM pg_stat_activity WHERE query LIKE '%FOR SHARE%' AND wait_event_type = 'Lock'",
        1,
    )
    .await;
    let waiting = sqlx::query(waits).fetch_one(&mut watch).await.expect("a row");
    assert_eq!(waiting.get::<i64, _>(0), 1, "the append still waits for the lock");
    other.execute("COMMIT").await.expect("the lock is released");
    let outcome = resolving.await.expect("no panic").expect("a read")[0];
    assert_eq!(outcome, AppendOutcome::Conflict { head: Default::default() });
    tokio::time::sleep(Duration::from_millis(200)).await;
    assert_eq!(head(&store).await, 0, "the append committed late");
    assert_eq!(store.append(&batch).await.expect("the store appends"), [AppendOutcome::Committed]);
}

/// Opens the maximum number of reader connections, plus one for writes and one for appends.
async fn opens_all(store: &PostgresStore) {
    let readers = PostgresConfig::default().readers;
    while store.readers.status().open < readers {
        join_all((0..readers).map(|_| store.events(ROOM, Seq(0), 1))).await;
    }
    store.secret_or("before", b"one").await.expect("a write");
    assert_eq!(store.append(&messages(0, 1)).await.expect("the store appends"), [AppendOutcome::Committed]);
}

/// A firewall drops connections that stay idle for long. Each of them used to cost twelve seconds, one after
/// another.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn first_dead_connection_evicts_all_idle_ones() {
    let database = Database::fresh().await;
    let (fault, store, tried) = store_behind_proxy(&database).await;
    opens_all(&store).await;
    fault.send(Fault::BlackHole).expect("the proxy is running");
    let begun = Instant::now();
    store.secret_or("after", b"two").await.expect("a write");
    let wrote = begun.elapsed();
    assert_eq!(store.events(ROOM, Seq(0), 9).await.expect("a read").len(), 1);
    assert_eq!(store.append(&messages(1, 1)).await.expect("the store appends"), [AppendOutcome::Committed]);
    assert!(wrote < Duration::from_secs(10), "{wrote:?}");
    assert_eq!(tried.load(Ordering::Relaxed), 1, "only the first dead connection is waited for");
    assert_eq!(store.readers.status().open, 1, "dead connections are still pooled");
}

/// A connection that has just responded is not pinged, so its death only shows when a response fails to arrive.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn request_recovers_from_connection_that_just_died() {
    let database = Database::fresh().await;
    let (fault, store, _) = store_behind_proxy(&database).await;
    opens_all(&store).await;
    fault.send(Fault::BlackHole).expect("the proxy is running");
    let (begun, batch) = (Instant::now(), messages(1, 1));
    // On a slow machine it may have been idle long enough to be pinged.
    if store.append(&batch).await.is_err() {
        let outcome = store.resolve(&batch).await.expect("a read")[0];
        assert_eq!(outcome, AppendOutcome::Conflict { head: ShardSeq(1) }, "it never arrived");
        assert_eq!(store.append(&batch).await.expect("the store appends"), [AppendOutcome::Committed]);
    }
    assert_eq!(store.events(ROOM, Seq(0), 9).await.expect("a read").len(), 2);
    assert!(begun.elapsed() < Duration::from_secs(10), "{:?}", begun.elapsed());
}

/// A slow statement must not be mistaken for a dead connection.
#[tokio::test]
async fn slow_statement_is_not_treated_as_dead_connection() {
    let database = Database::fresh().await;
    let (_fault, store, _) = store_behind_proxy(&database).await;
    let slow = crate::sql::statement::Statement::of("SELECT 7::bigint FROM pg_sleep(2.5)");
    let rows = crate::sql::Database::read(&store, "a slow one", slow).await.expect("a read");
    assert_eq!(rows.first().map(|row| row.get::<i64, _>(0)), Some(7));
    assert_eq!(store.readers.status().lost, 0);
}
