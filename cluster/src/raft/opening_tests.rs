//! Tests of recovery from a kill at every write step, and from the leftovers of earlier releases.

use hubbub_disk::kills;
use hubbub_protocol::ids::NodeId;
use openraft::{
    Entry, EntryPayload, RaftSnapshotBuilder as _,
    storage::{RaftLogStorage as _, RaftLogStorageExt as _, RaftStateMachine as _},
};

use super::{super::*, *};
use crate::{
    control::{Answer, Command, Control, wire},
    raft::{
        group::{Group, until},
        snapshot::{SnapshotFile, SnapshotMeta, StoredSnapshot},
        types::{Batch, LogId, Types, Vote},
    },
};

/// The index of the snapshot that the leader sends.
const NEWEST: u64 = 50;

fn log_id(index: u64) -> LogId {
    LogId::new(openraft::CommittedLeaderId::new(1, 1), index)
}

fn snapshot_at(index: u64) -> (SnapshotMeta, Vec<u8>) {
    let meta =
        SnapshotMeta { last_log_id: Some(log_id(index)), snapshot_id: index.to_string(), ..Default::default() };
    (meta, wire::control_to_bytes(&Control::default()).expect("small"))
}

fn save(directory: &Path, index: u64) {
    let (meta, control) = snapshot_at(index);
    let (file, _) = SnapshotFile::open(directory).expect("good");
    file.save(&StoredSnapshot { meta, control }).expect("saved");
}

/// A follower far behind: a snapshot at 2, and entries up to 8, so large that a purge rewrites the journal.
async fn far_behind(directory: &Path) {
    let (mut log, mut machine) = open(directory).expect("an empty directory");
    log.save_vote(&Vote::new(3, 2)).await.expect("saved");
    let large =
        |index| Entry::<Types> { log_id: log_id(index), payload: EntryPayload::Normal(Batch(vec![7; 2_000])) };
    log.blocking_append((0..=8).map(large)).await.expect("appended");
    let (meta, control) = snapshot_at(2);
    machine.install_snapshot(&meta, Box::new(control)).await.expect("installed");
    log.purge(log_id(2)).await.expect("purged");
}

fn copy(from: &Path, to: &Path) {
    drop(std::fs::remove_dir_all(to));
    std::fs::create_dir_all(to).expect("made");
    for file in std::fs::read_dir(from).expect("read") {
        let file = file.expect("an entry");
        std::fs::copy(file.path(), to.join(file.file_name())).expect("copied");
    }
}

/// As openraft does it: the purge begins while the snapshot is on its way, and here another one is being made.
async fn install_newest(directory: &Path) {
    let Ok((mut log, mut machine)) = open(directory) else { return };
    let (meta, control) = snapshot_at(NEWEST);
    let mut builder = machine.clone();
    let making = async move { drop(builder.build_snapshot().await) };
    // Drop the snapshot writer, as a real failure does.
    let installing = async move { drop(machine.install_snapshot(&meta, Box::new(control)).await) };
    let purging = async move { drop(log.purge(log_id(NEWEST)).await) };
    tokio::join!(making, installing, purging);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn node_starts_after_kill_at_any_snapshot_install_step() {
    let folder = tempfile::tempdir().expect("a directory");
    let (before, here) = (folder.path().join("before"), folder.path().join("here"));
    std::fs::create_dir(&before).expect("made");
    far_behind(&before).await;
    for steps in 0.. {
        copy(&before, &here);
        kills::kill_after(&here, steps);
        install_newest(&here).await;
        let killed = kills::revive(&here);
        let (mut log, machine) = open(&here).unwrap_or_else(|error| panic!("killed after {steps} steps: {error}"));
        assert_eq!(log.read_vote().await.expect("read"), Some(Vote::new(3, 2)));
        let applied = machine.applied().map(|applied| applied.index);
        assert!([Some(2), Some(NEWEST)].contains(&applied), "killed after {steps} steps: {applied:?}");
        assert!(log.purged() <= machine.applied());
        if !killed {
            assert_eq!((applied, log.is_empty()), (Some(NEWEST), true));
            assert!(steps > 8, "a snapshot and a rewritten journal take more than {steps} steps");
            return;
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn snapshot_install_survives_concurrent_purge_and_build() {
    let folder = tempfile::tempdir().expect("a directory");
    let (before, here) = (folder.path().join("before"), folder.path().join("here"));
    std::fs::create_dir(&before).expect("made");
    far_behind(&before).await;
    for round in 0..40 {
        copy(&before, &here);
        install_newest(&here).await;
        let (log, machine) = open(&here).unwrap_or_else(|error| panic!("round {round}: {error}"));
        assert_eq!((machine.applied(), log.purged()), (Some(log_id(NEWEST)), Some(log_id(NEWEST))));
    }
}

/// A log purged up to 50 over the snapshot at 2, as earlier releases could leave it.
async fn gap(directory: &Path) {
    far_behind(directory).await;
    // Without a snapshot to wait for, the log purges immediately.
    let mut log = LogStore::open(directory).expect("good");
    log.purge(log_id(NEWEST)).await.expect("purged");
}

#[tokio::test]
async fn interrupted_writes_of_earlier_releases_are_recovered() {
    let folder = tempfile::tempdir().expect("a directory");
    let whole = folder.path().join("whole");
    std::fs::create_dir(&whole).expect("made");
    save(&whole, NEWEST);
    let newest = std::fs::read(snapshot::path_in(&whole)).expect("there");
    let torn = &newest[..newest.len() / 2];
    let there = |index| Some(log_id(index));
    // The content of `raft.new`, what replaces the snapshot at 2, and the expected applied index.
    for (case, (leftover, place, applied)) in [
        (Some(&newest[..]), None, there(NEWEST)),
        (Some(&newest[..]), Some(torn), there(NEWEST)),
        (Some(torn), None, there(2)),
        (None, None, there(2)),
        (None, Some(torn), None),
        (Some(torn), Some(&b"HUBRAFT1 and records"[..]), None),
    ]
    .into_iter()
    .enumerate()
    {
        let directory = folder.path().join(case.to_string());
        std::fs::create_dir(&directory).expect("made");
        gap(&directory).await;
        for (file, bytes) in [(directory.join(SHARED), leftover), (snapshot::path_in(&directory), place)] {
            if let Some(bytes) = bytes {
                std::fs::write(file, bytes).expect("written");
            }
        }
        for _ in 0..2 {
            let (mut log, machine) = open(&directory).unwrap_or_else(|error| panic!("case {case}: {error}"));
            assert_eq!(machine.applied(), applied, "case {case}");
            assert!(log.purged() <= applied && log.is_empty(), "case {case}");
            assert_eq!(log.read_vote().await.expect("read"), Some(Vote::new(3, 2)));
            assert!(!directory.join(SHARED).exists());
        }
    }
}

#[tokio::test]
async fn entry_after_log_gap_prevents_start() {
    let folder = tempfile::tempdir().expect("a directory");
    gap(folder.path()).await;
    let mut log = LogStore::open(folder.path()).expect("good");
    let entry = Entry::<Types> { log_id: log_id(NEWEST + 1), payload: EntryPayload::Blank };
    log.blocking_append([entry]).await.expect("appended");
    drop(log);
    let refused = open(folder.path()).expect_err("acknowledged entries are missing from the snapshot");
    assert!(matches!(refused, StartError::SnapshotMissing { purged: NEWEST }), "{refused}");
}

fn set(version: u64) -> Command {
    Command::Configure { version, changes: [("motd".into(), Some("again".into()))].into() }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lagging_follower_catches_up_after_kill_at_any_step() {
    let mut group = Group::of_three().await;
    let leader = group.leader().await;
    let behind: NodeId = group.nodes.keys().copied().find(|node| *node != leader).expect("two follow");
    let slot = group.slots[&behind];
    group.stop(behind).await;
    let last = group.nodes[&leader].status().last_index;
    let mut version = 0;
    until("the log is gone that it would need", async || {
        assert_eq!(group.write(set(version)).await, Answer::Done);
        version += 1;
        (group.nodes[&leader].status().purged_index > last).then_some(())
    })
    .await;
    let (path, kept) = (group.path(behind), group.path(NodeId(99)));
    copy(&path, &kept);
    for steps in 0.. {
        copy(&kept, &path);
        kills::kill_after(&path, steps);
        if let Ok(node) = group.try_start(behind, slot).await {
            let node = std::sync::Arc::new(node);
            group.network.plug(behind, node.clone());
            until("it is killed or has everything", async || {
                let whole = node.facts().read(|control| control.settings.version == version);
                (whole || node.fault().is_some()).then_some(())
            })
            .await;
            group.network.unplug(behind);
            node.shut_down().await;
        }
        let killed = kills::revive(&path);
        group.start(behind, slot).await;
        if !killed {
            assert_eq!(group.agree().await.settings.version, version);
            assert!(steps > 5, "taking a snapshot takes more than {steps} steps");
            break;
        }
        group.stop(behind).await;
    }
    group.end().await;
}
