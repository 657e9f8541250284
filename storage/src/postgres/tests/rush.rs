//! Many concurrent requests: pages are shared, connections are bounded, and the counters reflect this.

use hubbub_protocol::ids::CommunityId;
use tokio::task::JoinSet;

use super::{ROOM, messages, ours};
use crate::{
    LogStore, MemberStore as _, Window,
    postgres::{PostgresConfig, PostgresStore},
    sql::{Database as _, statement::Statement},
};

const ONE_READER: PostgresConfig = PostgresConfig { lanes: 1, readers: 1, writers: 1 };

async fn newest(store: &PostgresStore) -> u64 {
    let page = store.messages(ROOM, Window::Newest, 10).await.expect("a read");
    page.messages.last().map_or(0, |message| message.seq.0)
}

#[tokio::test]
async fn concurrent_page_reads_are_coalesced() {
    let (store, _database) = ours(ONE_READER).await;
    store.append(&messages(0, 20)).await.expect("the store appends");
    let only = store.readers.acquire().await.expect("the reader is free");
    let mut requests = JoinSet::new();
    for _ in 0..50 {
        let store = store.clone();
        requests.spawn(async move { newest(&store).await });
    }
    while store.pages.joined() < 49 {
        tokio::task::yield_now().await;
    }
    drop(only);
    let answers = requests.join_all().await;
    assert_eq!(answers, vec![20; 50]);
    let readers = store.pools()[1];
    assert_eq!((readers.name, readers.waits), ("readers", 1), "one of them waited for all");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn coalesced_reads_see_preceding_writes() {
    let (store, _database) = ours(ONE_READER).await;
    let crowd = store.clone();
    let requests = tokio::spawn(async move {
        let mut requests = JoinSet::new();
        for _ in 0..400 {
            let store = crowd.clone();
            requests.spawn(async move { newest(&store).await });
            tokio::task::yield_now().await;
        }
        requests.join_all().await
    });
    for head in 0..60 {
        store.append(&messages(head, 1)).await.expect("the store appends");
        assert_eq!(newest(&store).await, head + 1);
    }
    requests.await.expect("no panic");
}

#[tokio::test]
async fn cancelled_page_request_leaves_no_waiter() {
    let (store, _database) = ours(ONE_READER).await;
    store.append(&messages(0, 3)).await.expect("the store appends");
    let only = store.readers.acquire().await.expect("the reader is free");
    for _ in 0..3 {
        let wait_limit = std::time::Duration::from_millis(5);
        tokio::time::timeout(wait_limit, newest(&store)).await.expect_err("nobody answers");
    }
    drop(only);
    assert_eq!(newest(&store).await, 3);
    assert!(!store.pages.has_waiters(), "a cancelled request is still queued");
}

#[tokio::test]
async fn connections_are_bounded_and_counted() {
    let (store, _database) = ours(PostgresConfig { lanes: 2, readers: 3, writers: 1 }).await;
    let mut requests = JoinSet::new();
    // On a busy machine a fast query can finish before the next one starts, so one connection would serve them all.
    // Three slow queries prevent that.
    for _ in 0..3 {
        let store = store.clone();
        requests.spawn(async move {
            let slow = Statement::of("SELECT pg_sleep(0.3)::text");
            store.read("nothing", slow).await.expect("a read").len() as u64
        });
    }
    for _ in 0..37 {
        let store = store.clone();
        requests.spawn(async move { store.member_count(CommunityId::from_raw(1)).await.expect("a read") });
    }
    requests.join_all().await;
    let [lanes, readers, writers] = store.pools()[..] else { panic!("three kinds") };
    assert_eq!((lanes.max, lanes.open), (2, 0), "lanes connect only on first use");
    assert_eq!((readers.max, readers.open, readers.idle), (3, 3, 3), "{readers:?}");
    assert!(readers.waits >= 30, "{readers:?}");
    assert_eq!((writers.max, writers.open, writers.lost), (1, 1, 0));
    store.close().await;
    assert!(store.pools().iter().all(|pool| (pool.open, pool.idle) == (0, 0)), "{:?}", store.pools());
    store.member_count(CommunityId::from_raw(1)).await.expect_err("it is closed");
}
