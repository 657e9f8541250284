//! Cancelled callers, server restarts, and connections that die mid-request.

use std::{
    future::Future,
    pin::pin,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    task::Poll,
    time::{Duration, Instant},
};

use futures_util::future::join_all;
use hubbub_protocol::ids::{NodeId, Seq};
use hubbub_tests::postgres::Server;
use sqlx::{Connection as _, Executor as _, PgConnection};

use super::{EPOCH, ROOM, SHARD, head, messages, ours};
use crate::{
    Activation, AppendOutcome, LogStore, SecretStore as _, Window,
    postgres::{PostgresConfig, PostgresStore, PostgresUrl, pool::RETRY_CONNECT},
};

/// Polls `work` at most `times` times, pausing briefly in between, then cancels it.
async fn cancel_after<T>(times: usize, work: impl Future<Output = T>) {
    let mut work = pin!(work);
    for poll in 0..times {
        if poll > 0 {
            tokio::time::sleep(Duration::from_micros(200)).await;
        }
        if std::future::poll_fn(|context| Poll::Ready(work.as_mut().poll(context).is_ready())).await {
            return;
        }
    }
}

#[tokio::test]
async fn resolution_of_cancelled_append_is_final() {
    let (store, _database) = ours(PostgresConfig::default()).await;
    let mut committed = 0;
    for turn in 0..60 {
        let batch = messages(committed, 1 + turn % 2 * 30);
        let size = batch.shards[0].events.len() as u64;
        cancel_after(turn as usize / 2 % 12, store.append(&batch)).await;
        let outcome = store.resolve(&batch).await.expect("a read")[0];
        tokio::time::sleep(Duration::from_millis(2)).await;
        let now = head(&store).await;
        match outcome {
            AppendOutcome::Committed => assert_eq!(now, committed + size, "turn {turn}"),
            AppendOutcome::Conflict { head } => assert_eq!((head.0, now), (committed, committed), "turn {turn}"),
            other => panic!("turn {turn}: {other:?}"),
        }
        committed = now;
    }
    assert!(committed > 0, "some of the appends had gone far enough");
}

/// How long `request` takes to fail.
async fn time_to_fail<T, E>(request: impl Future<Output = Result<T, E>>) -> Duration {
    let begun = Instant::now();
    assert!(request.await.is_err(), "the server is down");
    begun.elapsed()
}

#[tokio::test]
async fn queued_requests_do_not_accumulate_waits_during_outage() {
    let server = Server::start();
    let url: PostgresUrl = server.url().parse().expect("a URL");
    let config = PostgresConfig { lanes: 1, readers: 1, writers: 1 };
    let store = PostgresStore::open(&url, config).await.expect("a fresh store opens");
    server.crash();
    let (page, reads, writes) = tokio::join!(
        time_to_fail(store.messages(ROOM, Window::Newest, 1)),
        join_all((0..3).map(|_| time_to_fail(store.events(ROOM, Seq(0), 1)))),
        join_all((0..3).map(|_| time_to_fail(store.secret_or("name", b"value")))),
    );
    let waits_once = |took| (RETRY_CONNECT..2 * RETRY_CONNECT).contains(took);
    assert!(reads.iter().chain(&writes).chain([&page]).all(waits_once), "{page:?}, {reads:?}, {writes:?}");
}

/// Appends across restarts until told to stop: every message is stored once, and no acknowledged one is lost.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn store_survives_server_restart_and_crash() {
    let server = Arc::new(Server::start());
    let url: PostgresUrl = server.url().parse().expect("a URL");
    let store = PostgresStore::open(&url, PostgresConfig::default()).await.expect("a fresh store opens");
    let active = store.activate(&[(SHARD, EPOCH)], NodeId(1)).await.expect("a write");
    assert!(matches!(active[..], [Activation::Active { .. }]));
    let notifications = Arc::new(AtomicU64::new(0));
    let stops = {
        let (server, notifications) = (server.clone(), notifications.clone());
        tokio::spawn(async move {
            for stop in [Server::stop, Server::crash] {
                let before = notifications.load(Ordering::Relaxed);
                while notifications.load(Ordering::Relaxed) < before + 30 {
                    tokio::time::sleep(Duration::from_millis(5)).await;
                }
                let server = server.clone();
                let stopped = tokio::task::spawn_blocking(move || {
                    stop(&server);
                    server.start_again();
                });
                stopped.await.expect("the server stops and starts");
            }
        })
    };
    let mut acknowledged = 0;
    while !stops.is_finished() {
        let batch = messages(acknowledged, 3);
        let outcome = match store.append(&batch).await {
            Ok(outcomes) => outcomes[0],
            Err(_) => loop {
                match store.resolve(&batch).await {
                    Ok(outcomes) => break outcomes[0],
                    Err(_) => tokio::time::sleep(Duration::from_millis(50)).await,
                }
            },
        };
        match outcome {
            AppendOutcome::Committed => {
                acknowledged += 3;
                notifications.store(acknowledged, Ordering::Relaxed);
            }
            AppendOutcome::Conflict { head } => assert_eq!(head.0, acknowledged, "nothing else writes"),
            other => panic!("{other:?}"),
        }
    }
    stops.await.expect("the server was stopped twice");
    assert!(acknowledged > 0);
    // Idle connections died too, but readers do not notice.
    let page = store.messages(ROOM, Window::Newest, 10).await.expect("a read");
    assert_eq!(page.messages.last().map(|message| message.seq), Some(Seq(acknowledged)));
    store.secret_or("after", b"all").await.expect("a write");
    let events = store.events(ROOM, Seq(0), usize::MAX).await.expect("a read");
    assert!(events.iter().map(|event| event.seq.0).eq(1..=acknowledged), "dense, each once");
    assert!(store.pools().iter().any(|pool| pool.lost > 0), "{:?}", store.pools());
}

#[tokio::test]
async fn read_only_server_is_reported_then_recovers() {
    let (store, database) = ours(PostgresConfig::default()).await;
    store.append(&messages(0, 1)).await.expect("the store appends");
    let name = database.url.options().first().get_database().expect("a name").to_owned();
    let set = |on: &str| format!("ALTER DATABASE {name} SET default_transaction_read_only = {on}");
    let mut admin = PgConnection::connect(&database.text).await.expect("plain PostgreSQL");
    let run = async |sql: String, admin: &mut PgConnection| {
        admin.execute(sqlx::raw_sql(sqlx::AssertSqlSafe(sql))).await.expect("the statement succeeds");
    };
    run(set("on"), &mut admin).await;
    // Only new sessions pick up the new setting.
    let end = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity \
               WHERE datname = current_database() AND pid <> pg_backend_pid()";
    run(end.to_owned(), &mut admin).await;
    let batch = messages(1, 1);
    let mut outcome = String::new();
    for _ in 0..3 {
        let error = store.append(&batch).await.expect_err("it is read-only");
        outcome = crate::ErrorChain(&error).to_string();
    }
    assert!(outcome.contains("read-only"), "{outcome}");
    store.check_writes().await.expect_err("the health check fails too");
    run("SET default_transaction_read_only = off".to_owned(), &mut admin).await;
    run(set("off"), &mut admin).await;
    run(end.to_owned(), &mut admin).await;
    for _ in 0..3 {
        if store.append(&batch).await.is_ok() {
            break;
        }
    }
    assert_eq!(head(&store).await, 2);
    store.check_writes().await.expect("it writes again");
}
