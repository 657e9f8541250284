//! Scenario tests of a Raft group; see [`group`](super::group).

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use hubbub_disk::kills;
use hubbub_protocol::ids::NodeId;

use super::{
    ChangeError, ProposeError, RaftListener as _, ReadError, StartError,
    group::{Group, TIMEOUT, TIMING, peer, until},
    network::RETRY_AFTER,
    snapshot,
    types::Vote,
    wire::{Message, Reply},
};
use crate::{
    autopilot::Change,
    control::{Answer, Command, Refusal, Request, Role, Token, TokenId, member::FOUNDER, samples},
};

fn set(version: u64, value: &str) -> Command {
    Command::Configure { version, changes: [("motd".into(), Some(value.into()))].into() }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn group_survives_leader_loss_and_restarted_node_catches_up() {
    let mut group = Group::of_three().await;
    assert_eq!(group.write(set(0, "one")).await, Answer::Done);
    let (first, before) = (group.leader().await, group.nodes[&FOUNDER].status().voters);
    assert_eq!(before.len(), 3);

    group.stop(first).await;
    assert_eq!(group.write(set(1, "two")).await, Answer::Done);
    let second = group.leader().await;
    assert_ne!(first, second);

    group.start(first, group.slots[&first]).await;
    assert_eq!(group.agree().await.settings.values["motd"], "two");

    let all: Vec<NodeId> = group.nodes.keys().copied().collect();
    for node in &all {
        group.stop(*node).await;
    }
    for node in all {
        group.start(node, group.slots[&node]).await;
    }
    assert_eq!(group.write(set(2, "three")).await, Answer::Done);
    let facts = group.agree().await;
    assert_eq!((facts.settings.version, facts.members.len()), (3, 3));
    group.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn minority_leader_commits_nothing_and_retry_applies_once() {
    let mut group = Group::of_three().await;
    let old = group.leader().await;
    group.network.cut(&[old]);
    let request = group.request(set(0, "from the minority"));
    let alone = Arc::clone(&group.nodes[&old]);
    assert_eq!(alone.confirm().await, Err(ReadError::NoQuorum));
    let refused = alone.propose(request.clone()).await.expect_err("there is no majority");
    assert!(matches!(refused, ProposeError::Unknown | ProposeError::NotLeader { .. }), "{refused:?}");
    assert_eq!(alone.facts().read(|control| control.settings.version), 0);

    // The majority goes on, the node is back, and the request that had no answer is sent again.
    let majority = until("the majority has a leader", async || {
        let others = group.nodes.iter().filter(|(node, _)| **node != old);
        let mut leaders = others.filter(|(id, node)| node.status().leader == Some(**id));
        leaders.next().map(|(_, node)| Arc::clone(node))
    })
    .await;
    until("the majority writes", async || majority.propose(request.clone()).await.ok()).await;
    group.network.cut(&[]);
    assert_eq!(group.send(&request).await, Answer::Done);
    assert_eq!(group.agree().await.settings.version, 1);
    group.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_commits_despite_slow_round_trips() {
    let mut group = Group::of_three().await;
    group.network.delay_replies(std::time::Duration::from_millis(300));
    assert_eq!(group.write(set(0, "from afar")).await, Answer::Done);
    assert_eq!(group.agree().await.settings.values["motd"], "from afar");
    group.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_with_rolled_back_journal_does_not_fork_log() {
    let mut group = Group::of_three().await;
    let leader = group.leader().await;
    let journal = group.path(leader).join("raft.journal");
    let older = std::fs::read(&journal).expect("a journal");
    assert_eq!(group.write(set(0, "acknowledged")).await, Answer::Done);
    group.agree().await;

    group.stop(leader).await;
    std::fs::write(&journal, older).expect("a journal");
    group.start(leader, group.slots[&leader]).await;
    assert_ne!(group.write(set(0, "in its place")).await, Answer::Done);
    assert_eq!(group.agree().await.settings.values["motd"], "acknowledged");
    group.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn follower_redirects_to_leader() {
    let group = Group::of_three().await;
    let leader = group.leader().await;
    let follower = group.nodes.iter().find(|(node, _)| **node != leader).expect("two follow").1;
    let request = Request { id: None, command: samples::finalize(1) };
    let answer = until("the follower knows its leader", async || {
        follower
            .propose(request.clone())
            .await
            .err()
            .filter(|error| *error != ProposeError::NotLeader { leader: None })
    });
    assert_eq!(answer.await, ProposeError::NotLeader { leader: Some((leader, peer(leader))) });
    group.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn joiner_behind_purged_log_starts_from_snapshot() {
    let mut group = Group::of_one().await;
    group.write(samples::create_token(1, 9)).await;
    for version in 0..60 {
        assert_eq!(group.write(set(version, "again")).await, Answer::Done);
    }
    let snapshot_of = |group: &Group, node| group.path(node).join("raft.snapshot");
    let made = snapshot_of(&group, FOUNDER);
    until("a snapshot is made", async || made.exists().then_some(())).await;
    let founder = Arc::clone(&group.nodes[&FOUNDER]);
    until("the log before it is gone", async || (founder.status().purged_index > 0).then_some(())).await;
    let node = group.join(2).await;
    let facts = group.agree().await;
    assert_eq!(facts.settings.version, 60);
    assert!(snapshot_of(&group, node).exists(), "the entries came one by one");

    group.stop(node).await;
    group.start(node, 1).await;
    assert_eq!(group.agree().await, facts);
    group.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deleted_snapshot_prevents_start() {
    let mut group = Group::of_one().await;
    // Three snapshots: the purge that follows the first is over when the third is made.
    for version in 0..120 {
        group.write(set(version, "again")).await;
    }
    let founder = Arc::clone(&group.nodes[&FOUNDER]);
    until("the last snapshot is on disk", async || {
        // A trigger is ignored while another snapshot is being made.
        founder.trigger_snapshot().await.expect("it runs");
        let stored = snapshot::load(&group.path(FOUNDER)).ok()??;
        (stored.meta.last_log_id?.index == founder.status().applied_index).then_some(())
    })
    .await;
    group.stop(FOUNDER).await;
    // The last trigger may outlive the node and write its snapshot again, so the files move out of its reach.
    let moved = NodeId(9);
    std::fs::rename(group.path(FOUNDER), group.path(moved)).expect("a directory");
    std::fs::remove_file(group.path(moved).join("raft.snapshot")).expect("there");
    let refused = group.try_start(moved, 0).await.expect_err("its snapshot is gone");
    assert!(matches!(refused, StartError::SnapshotMissing { .. }), "{refused}");
    assert!(refused.to_string().contains("join again"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn voters_change_one_step_at_a_time() {
    let mut group = Group::of_one().await;
    group.write(samples::create_token(1, 9)).await;
    let founder = Arc::clone(&group.nodes[&FOUNDER]);
    let add = |number| Change::AddLearner { node: NodeId(number), peer: peer(NodeId(number)) };
    let (one, two) = tokio::join!(founder.change(add(90)), founder.change(add(91)));
    assert_eq!((one, two), (Ok(()), Err(ChangeError::InProgress)));
    let voters = [FOUNDER, NodeId(77)].into();
    let stranger = founder.change(Change::SetVoters { voters }).await;
    assert!(matches!(stranger, Err(ChangeError::Refused(_))), "{stranger:?}");
    founder.change(Change::RemoveLearner { node: NodeId(90) }).await.expect("it does not vote");
    assert!(founder.status().learners.is_empty());
    group.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_requests_are_batched_with_separate_responses() {
    let group = Group::of_one().await;
    let founder = Arc::clone(&group.nodes[&FOUNDER]);
    let before = founder.status().last_index;
    let token = Token { secret_sha256: [1; 32], role: Role::Worker, uses_left: 1, expires_ms: u64::MAX };
    let mut waiting = tokio::task::JoinSet::new();
    for id in 0..200_u128 {
        let (node, token) = (Arc::clone(&founder), token.clone());
        let command = Command::CreateToken { id: TokenId(id / 2), token, now_ms: 0 };
        waiting.spawn(async move { node.propose(Request { id: None, command }).await });
    }
    let answers = waiting.join_all().await;
    let done = answers.iter().filter(|answer| **answer == Ok(Answer::Done)).count();
    let exists = answers.iter().filter(|answer| **answer == Ok(Answer::Refused(Refusal::TokenExists))).count();
    assert_eq!((done, exists), (100, 100));
    let entries = founder.facts().changes().borrow().saturating_sub(before);
    assert!(entries < 100, "200 requests took {entries} entries");
    group.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn spoofed_or_malformed_messages_are_rejected() {
    let group = Group::of_one().await;
    let founder = &group.nodes[&FOUNDER];
    let vote = openraft::raft::VoteRequest::new(Vote::new(9, 5), None);
    let message = Message::Vote(vote).to_bytes().expect("small");
    assert!(founder.handle(NodeId(6), message.clone()).await.is_none());
    for cut in 0..message.len() {
        assert!(founder.handle(NodeId(5), message.slice(..cut)).await.is_none());
    }
    assert!(founder.handle(NodeId(5), message).await.is_some());
    group.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dead_leader_is_replaced_promptly_every_time() {
    let mut group = Group::of_three().await;
    let widest = group.slots.values().map(|slot| TIMING.window(*slot).1).max().expect("three nodes");
    // Two windows and a tick for each, times five for a machine that is busy with other tests.
    let within = Duration::from_millis(5 * (2 * widest + 3 * TIMING.heartbeat_ms));
    for version in 0..4 {
        let leader = group.leader().await;
        group.stop(leader).await;
        let died = Instant::now();
        assert_eq!(group.write(set(version, "again")).await, Answer::Done);
        let took = died.elapsed();
        assert!(took < within, "it took {took:?}, longer than {within:?}");
        group.start(leader, group.slots[&leader]).await;
        group.agree().await;
    }
    group.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn stopped_raft_is_reported_and_retried_with_backoff() {
    let mut group = Group::of_three().await;
    let leader = group.leader().await;
    let dead = *group.nodes.keys().find(|node| **node != leader).expect("two follow");
    let (node, path) = (Arc::clone(&group.nodes[&dead]), group.path(dead));
    kills::kill_after(&path, 0);
    assert_eq!(group.write(set(0, "two are enough")).await, Answer::Done);
    let why = tokio::time::timeout(TIMEOUT, node.ended()).await.expect("its disk has failed");
    assert_eq!(why, "the Raft journal cannot be written: this process was killed");
    assert_eq!((node.leader_info().leader, node.leader_changed().await), (None, false));

    let vote = openraft::raft::VoteRequest::new(Vote::new(1, leader.0), None);
    let answer = node.handle(leader, Message::Vote(vote).to_bytes().expect("small")).await.expect("an answer");
    assert!(matches!(Reply::from_bytes(&answer), Ok(Reply::Ended)));

    let (before, since) = (group.network.calls(dead), Instant::now());
    until("it was asked again", async || (group.network.calls(dead) >= before + 5).then_some(())).await;
    assert!(since.elapsed() > 3 * RETRY_AFTER, "asked five times in {:?}", since.elapsed());
    kills::revive(&path);
    group.end().await;
}

/// As when a leader dies between the two entries of a change.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn next_leader_can_finish_interrupted_voter_change() {
    let mut group = Group::of_three().await;
    let old = group.leader().await;
    let voters: std::collections::BTreeSet<NodeId> =
        group.nodes.keys().copied().filter(|node| *node != old).collect();
    group.nodes[&old].begin_change(Change::SetVoters { voters: voters.clone() }).await;
    until("the others know", async || {
        voters.iter().all(|node| group.nodes[node].status().next_voters.as_ref() == Some(&voters)).then_some(())
    })
    .await;
    group.stop(old).await;
    let leader = Arc::clone(&group.nodes[&group.leader().await]);
    assert_eq!(leader.status().next_voters, Some(voters.clone()));
    leader.change(Change::SetVoters { voters: voters.clone() }).await.expect("a majority of both is there");
    let status = leader.status();
    assert_eq!((status.voters, status.next_voters), (voters, None));
    group.end().await;
}
