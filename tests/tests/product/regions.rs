//! Two regions on one machine, with one node each. `tests/regions/run` adds distance, Patroni and a bucket.

mod databases;

use std::{
    io,
    process::{Child, Command, Output, Stdio},
};

use hubbub_tests::{Node, postgres::Server, program};
use serde_json::Value;
use tempfile::TempDir;

use crate::{
    backup::{hubbub, text},
    formation::{Place, eventually, founder, say},
};

/// `hubbub region`, where the node at `place` runs.
fn region_command(place: &Place, arguments: &[&str]) -> Command {
    let mut command = Command::new(program());
    command.arg("--data-dir").arg(&place.folder).args(["region", "--json"]).args(arguments);
    command.envs(place.variables.iter().cloned()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command
}

/// The exit code, and the JSON or the error.
fn outcome(done: io::Result<Output>) -> (i32, Value) {
    let done = done.expect("the program starts");
    let output =
        serde_json::from_slice(&done.stdout).unwrap_or_else(|_| String::from_utf8_lossy(&done.stderr).into());
    (done.status.code().unwrap_or(-1), output)
}

fn region(place: &Place, arguments: &[&str]) -> (i32, Value) {
    outcome(region_command(place, arguments).output())
}

async fn waits(node: &Node, reason: &str) {
    eventually(reason, async || {
        let answer = reqwest::get(format!("{}/readyz", node.url())).await.ok()?;
        (answer.status() == 503 && answer.text().await.ok()?.contains(reason)).then_some(())
    })
    .await;
}

/// Regression: both answers were 503, so HubbubDown fired, and Kubernetes could not upgrade the region.
async fn stands_by(node: &Node) {
    let log = node.log();
    let (_, rest) = log.split_once("health and metrics on http://").expect("it has logged its address");
    let admin: String = rest.chars().take_while(|letter| "0123456789.:".contains(*letter)).collect();
    for (path, status, words) in [
        ("/metrics", 200, "hubbub_region_standing_by 1"),
        ("/readyz?exclude=store,region", 200, "its region to become active"),
        ("/readyz?exclude=store", 503, "its region to become active"),
    ] {
        let answer = reqwest::get(format!("http://{admin}{path}")).await.expect("it listens");
        assert_eq!(answer.status().as_u16(), status, "{path}");
        assert!(answer.text().await.expect("a body").contains(words), "{path}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn planned_switch_keeps_messages_and_sessions() {
    Box::pin(switch_regions(false)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_regions_switch_after_disaster_without_split_brain() {
    Box::pin(switch_regions(true)).await;
}

/// Switches from east to west as planned. `with_disaster` then loses the west, and switches back.
async fn switch_regions(with_disaster: bool) {
    let (folder, east_store) = (TempDir::new().expect("a temporary folder"), Server::start());
    let west_store = east_store.standby();
    let place = |name, own: &Server, other: &Server| {
        let place = Place::new(folder.path(), own.url()).with("HUBBUB__CLUSTER__REGION", name);
        place.with("HUBBUB__CLUSTER__OTHER_REGION", other.url())
    };
    let (east_place, west_place) =
        (place("east", &east_store, &west_store), place("west", &west_store, &east_store));
    let (east, mut west) = (east_place.start(), west_place.start());
    east.ready().await;
    waits(&west, "its region to become active").await;
    stands_by(&west).await;
    let (ada, room) = founder(&east).await;
    let first = say(&east, &ada, room, "in the east").await;

    let wait_for = |standbys: &str| {
        west_store.sql(&format!("ALTER SYSTEM SET synchronous_standby_names = '{standbys}'"));
        west_store.sql("SELECT pg_reload_conf()");
    };
    wait_for("*");
    let (code, refusal) = region(&west_place, &["switch"]);
    assert!(code == 4 && refusal.to_string().contains("synchronous_standby_names"), "{refusal}");
    wait_for("");

    // The east's node connects to the west before the promotion, and so under the replicated fence. It used to keep that
    // read-only session, and never recorded what a disaster would lose.
    let switching = region_command(&west_place, &["switch", "--promote-command", "true"]).spawn();
    waits(&east, "`west` is").await;
    west_store.sql("SELECT pg_promote()");
    let (code, switched) = outcome(switching.and_then(Child::wait_with_output));
    assert_eq!((code, switched["outcome"].as_str()), (0, Some("planned")), "{switched}");
    assert_eq!(east_store.sql("SHOW transaction_read_only"), "on");
    assert_eq!(say(&west, &ada, room, "in the west").await, first + 1, "with the same token");
    waits(&east, "`west` is").await;
    assert!(!west.log().contains("back in time"), "{}", west.log());
    if !with_disaster {
        return;
    }
    assert_eq!(region(&east_place, &["switch"]).0, 4, "it lacks what the west has written");
    assert_eq!(region(&west_place, &["rejoin", "--command", "false"]).0, 4, "the active region is not overwritten");
    let (code, rejoined) = region(&east_place, &["rejoin", "--pgdata", text(&east_store.place().join("data"))]);
    assert_eq!((code, &rejoined["lost_events"]), (0, &0.into()), "{rejoined}");

    east_store.fall_behind(&west_store);
    say(&west, &ada, room, "lost").await;
    say(&west, &ada, room, "lost too").await;
    assert_eq!(region(&east_place, &["status"]).1["unreplicated_events"], 2);
    let doctor = || String::from_utf8_lossy(&hubbub(west.folder(), &["doctor"]).stdout).into_owned();
    eventually("the lag", async || doctor().contains("would lose 2 events").then_some(())).await;
    let seen = || serde_json::from_slice::<Value>(&std::fs::read(east.folder().join("other-region")).ok()?).ok();
    let events: u64 = west_store.sql("SELECT sum(head) FROM shard_fence").parse().expect("a number");
    eventually("a look from the east", async || seen().filter(|seen| seen["events"] == events)).await;
    west.kill();
    west_store.crash();

    let (code, refusal) = region(&east_place, &["switch"]);
    assert!(code == 4 && refusal.to_string().contains("--fenced"), "{refusal}");
    let (code, switched) = region(&east_place, &["switch", "--fenced"]);
    assert_eq!((code, &switched["lost_events"]), (0, &2.into()), "{switched}");
    assert_eq!(say(&east, &ada, room, "in the east again").await, first + 2);
    east.rest().refresh(&ada.signed.refresh_token).await.expect("she is still signed in");

    west_store.start_again();
    west = west_place.start();
    waits(&west, "`east` is").await;
    assert_eq!(west_store.sql("SHOW transaction_read_only"), "on", "its own node has fenced it");
    let (code, rejoined) = region(&west_place, &["rejoin", "--pgdata", text(&west_store.place().join("data"))]);
    assert_eq!((code, &rejoined["lost_events"]), (0, &2.into()), "{rejoined}");
    assert_eq!(region(&west_place, &["status"]).1["own"], "standby");
}
