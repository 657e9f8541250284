//! Security log entries and tamper detection.

use std::{sync::Arc, time::Duration};

use data_encoding::HEXLOWER;
use hubbub_actors::testing::ManualClock;
use hubbub_api::{guard::audited, testing::World};
use hubbub_identity::security_log::SecurityLog;
use hubbub_protocol::permissions::Permissions;
use hubbub_storage::{SecurityLogStore, mem::MemStore, security_log::SecurityEntry};
use serde_json::{Value::Null, json};
use sha2::{Digest, Sha256};

use super::rooms::{Lab, id_of};

async fn events(world: &World) -> Vec<(String, bool)> {
    let entries = world.app.auth.log().entries(0, 100).await.expect("a read");
    entries.into_iter().filter_map(|entry| entry.event).map(|event| (event.action, event.refused)).collect()
}

#[test]
fn every_logged_route_exists() {
    let described: Vec<String> =
        super::described().iter().map(|(method, path)| format!("{method} {path}")).collect();
    assert_eq!(audited::routes().find(|route| !described.iter().any(|known| known == route)), None);
}

#[tokio::test]
async fn security_events_are_logged_without_user_input() {
    let lab = Lab::new().await;
    for name in ["ada", "my mistyped password"] {
        lab.world
            .request("POST", "/v1/auth/login")
            .json(&json!({"name": name, "password": "not the password"}))
            .await;
    }
    lab.role("Staff", Permissions::KICK, 1, &[&lab.bob]).await;
    lab.say_in(&lab.bob, &lab.general, "Hello").await;

    let expected = [
        ("sign_in.registered", false),
        ("sign_in.registered", false),
        ("sign_in.password", true),
        ("sign_in.password", true),
        ("role.created", false),
        ("role.given", false),
    ];
    assert_eq!(events(&lab.world).await, expected.map(|(action, refused)| (action.to_owned(), refused)));
    let entries = lab.world.store.security_entries(0, 10).await.expect("a read");
    assert!(
        entries[2].body.contains(id_of(&lab.ada)) && entries[2].body.contains("192.0.2.1"),
        "{}",
        entries[2].body
    );
    assert!(!entries[3].body.contains("mistyped"));
    assert_eq!(lab.code(&lab.ada, "GET /v1/admin/security-log", Null).await, "forbidden");
    assert_eq!(lab.one_by_one(&lab.world.owner("olga").await, "/v1/admin/security-log").await.len(), 7);
}

#[tokio::test]
async fn changed_or_removed_entry_is_detected() {
    let (folder, clock) = (tempfile::tempdir().expect("a folder"), Arc::new(ManualClock::default()));
    let log_over =
        |store: &Arc<MemStore>| SecurityLog::new(store.clone(), clock.clone(), Some(folder.path().join("head")));
    let store = Arc::new(MemStore::new());
    for detail in ["a", "b", "c"] {
        log_over(&store).record(log_over(&store).event("test", None, detail)).await;
    }
    let whole = store.security_entries(0, 10).await.expect("a read");
    let copy = async |entries: &[SecurityEntry]| {
        let store = Arc::new(MemStore::new());
        store.add_security_entries(entries, 0).await.expect("a write");
        log_over(&store)
    };
    let fault = async |entries: &[SecurityEntry]| copy(entries).await.verify(None).await.expect("a read").fault;

    assert_eq!(fault(&whole).await, None);
    for at in 0..3 {
        let (mut changed, mut shorter) = (whole.clone(), whole.clone());
        changed[at].body = changed[at].body.replace("test", "tset");
        assert!(fault(&changed).await.is_some(), "changed: {at}");
        changed[at].hash = HEXLOWER.encode(&Sha256::digest(&changed[at].body));
        assert!(fault(&changed).await.is_some(), "changed with its hash: {at}");
        shorter.remove(at);
        assert!(fault(&shorter).await.is_some(), "removed: {at}");
    }
    let cut = copy(&whole[..2]).await;
    cut.record(cut.event("test", None, "d")).await;
    assert_eq!(cut.verify(None).await.expect("a read").notices.len(), 1, "a later entry does not cover the cut");
    std::fs::write(folder.path().join("head"), "garbage").expect("a writable folder");
    assert!(fault(&whole).await.is_some_and(|fault| fault.contains("cannot be read")));
}

#[tokio::test]
async fn pruning_keeps_hash_chain_valid() {
    let world = World::new().await;
    let log = world.app.auth.log();
    world.register("ada").await;
    world.clock.advance(Duration::from_secs(100));
    world.register("bob").await;
    log.prune(Duration::from_secs(50)).await.expect("a write");
    let check = log.verify(None).await.expect("a read");
    assert_eq!((check.entries, check.fault, &*events(&world).await[1].0), (2, None, "log.pruned"));
}
