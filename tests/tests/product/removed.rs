//! A removed node exits, and its clients continue on another node.

use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use hubbub_client::Client;
use hubbub_protocol::{
    event::{Event, EventBody},
    ids::Seq,
};
use hubbub_tests::{
    cluster::{
        community::{TestCommunity, config},
        lab::Lab,
        load_balancer::LoadBalancer,
        members::Members,
    },
    postgres::Server,
    program,
};
use tempfile::TempDir;
use tokio::time::{Instant, sleep, timeout};

/// How long a removed node may take to end: it finds out when it dials the others, and its clients go in a second.
const EXIT_TIMEOUT: Duration = Duration::from_secs(20);
const TALKERS: usize = 6;

#[tokio::test(flavor = "multi_thread")]
async fn heavy_removed_node_exits_and_its_clients_lose_nothing() {
    let folder = TempDir::new().expect("a temporary folder");
    let nodes = Members::found(Lab::open(2, true), Server::start(), &program(), folder.path()).await;
    let nodes = Arc::new(nodes.expect("a cluster of two"));
    let test_community = TestCommunity::set(&nodes.url(0), 2).await.expect("a community");
    let addresses = (0..2).map(|node| nodes.url(node).trim_start_matches("http://").parse().expect("an address"));
    let load_balancer = LoadBalancer::before(addresses.collect(), 1, nodes.watched()).await.expect("a free port");

    let over = Arc::new(AtomicBool::new(false));
    let mut talkers = Vec::new();
    for number in 0..TALKERS {
        let signed = test_community.person(&nodes.url(0), &format!("talker-{number}")).await.expect("an account");
        let (client, mut updates) = Client::connect(config(&load_balancer.url(), signed)).await.expect("it serves");
        tokio::spawn(async move { while updates.next().await.is_some() {} });
        let (over, room) = (over.clone(), test_community.rooms[number % 2]);
        talkers.push(tokio::spawn(async move {
            let mut sent = 0;
            while !over.load(Ordering::Relaxed) {
                client.send(room, &format!("{number}-{sent}"), None).await.expect("the send eventually succeeds");
                sent += 1;
            }
            sent
        }));
    }
    sleep(Duration::from_secs(1)).await;
    let number = nodes.node_id(1).to_string();
    nodes.run_cli(0, &["node", "drain", &number, "--wait"]).await.expect("the other takes its rooms");
    let moved = nodes.run(0, &["shard", "move", "0", "--to", &number]).await.expect("it terminates");
    let output = String::from_utf8_lossy(&moved.stderr).into_owned();
    assert!(moved.status.code() == Some(6) && output.contains("it is draining"), "{output}");
    nodes.run_cli(0, &["node", "remove", &number, "--wait"]).await.expect("the node is removed");
    let until = Instant::now() + EXIT_TIMEOUT;
    while nodes.runs(1) {
        assert!(Instant::now() < until, "it goes on; it said:\n{}", nodes.log_tail(1));
        sleep(Duration::from_millis(20)).await;
    }
    sleep(Duration::from_secs(1)).await;
    over.store(true, Ordering::Relaxed);
    let mut sent = 0;
    for talker in talkers {
        sent += timeout(Duration::from_secs(30), talker)
            .await
            .expect("clients continue on the other node")
            .expect("no panic");
    }

    let mut texts: BTreeMap<String, usize> = BTreeMap::new();
    let rest = test_community.owner_at(&nodes.url(0));
    for room in &test_community.rooms {
        let mut after = Some(Seq(0));
        while let Some(from) = after {
            let (pushes, next) = rest.events(*room, from, 100).await.expect("allowed for a member");
            for push in pushes {
                if let EventBody::MessageCreated(message) = Event::decode(&push).expect("a valid event").body {
                    *texts.entry(message.text).or_default() += 1;
                }
            }
            after = next;
        }
    }
    let twice: Vec<_> = texts.iter().filter(|(_, times)| **times != 1).collect();
    assert!(twice.is_empty(), "sent more than once: {twice:?}");
    assert_eq!(texts.len(), sent);

    let again = nodes.run(1, &["serve"]).await.expect("it terminates");
    let output = String::from_utf8_lossy(&again.stderr).into_owned();
    assert_eq!(again.status.code(), Some(4), "{output}");
    let sentence = output.lines().last().unwrap_or_default();
    assert!(sentence.starts_with("hubbub: ") && sentence.contains("removed"), "{output}");
    // `doctor` must not advise starting it.
    let looked = nodes.run(1, &["doctor"]).await.expect("it terminates");
    let output = String::from_utf8_lossy(&looked.stdout).into_owned();
    assert_eq!(looked.status.code(), Some(8), "{output}");
    assert!(output.contains("removed this node") && !output.contains("start it with"), "{output}");
}
