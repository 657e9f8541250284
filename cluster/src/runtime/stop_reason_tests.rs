//! Members that have to stop, and the effect on the others; also a change of voters that loses its leader.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
    time::Duration,
};

use hubbub_disk::kills;
use hubbub_protocol::ids::NodeId;

use super::*;
use crate::{
    autopilot::Change,
    control::{Answer, Command, MemberState, Token, member::FOUNDER, samples},
    runtime::{Bootstrap, Cluster, RuntimeInbox, RuntimeTiming, Start},
    transport::{MemoryNetwork, MemoryTransport, Transport as _},
};

const TIMEOUT: Duration = Duration::from_secs(30);
const RAFT: crate::raft::Timing = crate::raft::Timing {
    heartbeat_ms: 60,
    election_ms_min: 400,
    election_step_ms: 120,
    snapshot_every_entries: 200,
    kept_entries: 50,
};

struct World {
    folder: tempfile::TempDir,
    network: MemoryNetwork,
    nodes: BTreeMap<NodeId, (Arc<Cluster>, Arc<MemoryTransport>)>,
}

async fn until<T>(what: &str, mut look: impl FnMut() -> Option<T>) -> T {
    let seen = tokio::time::timeout(TIMEOUT, async {
        loop {
            if let Some(seen) = look() {
                return seen;
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    });
    seen.await.unwrap_or_else(|_| panic!("waited in vain until {what}"))
}

impl World {
    fn path(&self, node: NodeId) -> PathBuf {
        self.folder.path().join(node.to_string())
    }

    async fn start(&mut self, node: NodeId, election_slot: u8) -> Arc<Cluster> {
        let (inbox, directory) = (RuntimeInbox::new(), self.path(node));
        std::fs::create_dir_all(&directory).expect("made");
        let transport = Arc::new(self.network.join(node, inbox.clone()));
        let cluster = Cluster::start(Start {
            node,
            election_slot,
            directory,
            addresses: vec!["127.0.0.1:1".into()],
            versions: samples::member(1).versions,
            seeds: self.nodes.keys().map(|seed| (*seed, Vec::new())).collect(),
            raft: RAFT,
            timing: RuntimeTiming::for_tests(),
            transport: transport.clone(),
            inbox,
        });
        let cluster = cluster.await.expect("a member");
        self.nodes.insert(node, (cluster.clone(), transport));
        cluster
    }

    async fn kill(&mut self, node: NodeId) {
        let (cluster, transport) = self.nodes.remove(&node).expect("it runs");
        transport.close().await;
        cluster.shut_down().await;
    }

    /// Members eligible to vote, three of which are voters.
    async fn of(size: u8) -> Self {
        let folder = tempfile::tempdir().expect("a directory");
        let mut world = Self { folder, network: MemoryNetwork::new(1), nodes: BTreeMap::new() };
        let first = world.start(FOUNDER, 0).await;
        let Command::Bootstrap { cluster, shard_bits, version, ca, founder } = samples::bootstrap() else {
            unreachable!()
        };
        first.bootstrap(Bootstrap { cluster, shard_bits, version, ca, founder }).await.expect("pristine");
        let Command::CreateToken { id, token, now_ms } = samples::create_token(1, 9) else { unreachable!() };
        let token = Token { expires_ms: u64::MAX, ..token };
        first.propose(Command::CreateToken { id, token, now_ms }).await.expect("it leads");
        for number in 2..=size {
            let joined = first.propose(samples::join(1, number)).await;
            let Ok(Answer::Joined { node, election_slot }) = joined else { panic!("{joined:?}") };
            world.start(node, election_slot).await;
        }
        until("three vote, and all serve", || {
            let status = first.status();
            let serve = status.members.iter().all(|member| member.is_up() && member.shards > 0);
            (serve && status.voters.len() == 3 && !status.voters_changing && status.moving == 0).then_some(())
        })
        .await;
        world
    }

    fn leader(&self) -> Option<Arc<Cluster>> {
        self.nodes.values().map(|(cluster, _)| cluster).find(|cluster| cluster.is_leader()).cloned()
    }

    async fn end(mut self) {
        for node in self.nodes.keys().copied().collect::<Vec<_>>() {
            self.kill(node).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_with_stopped_raft_reports_it_and_is_replaced() {
    let world = World::of(4).await;
    let broken = until("somebody leads", || world.leader()).await;
    let (me, path) = (broken.core.me, world.path(broken.core.me));
    kills::kill_after(&path, 0);
    // The answer is lost when its Raft stops.
    drop(broken.core.raft.propose(crate::control::Request { id: None, command: samples::finalize(1) }).await);
    let why = tokio::time::timeout(TIMEOUT, broken.ended()).await.expect("its disk has failed");
    assert!(matches!(why, StopReason::RaftStopped(_)), "{why}");
    until("another leads, and it knows", || broken.leader().filter(|leader| *leader != me)).await;
    broken.leave(TIMEOUT).await.expect("the others take over its shards");
    let other = until("another leads", || world.leader()).await;
    until("the fourth votes in its place", || {
        let status = other.status();
        (status.voters.len() == 3 && !status.voters.contains(&me) && !status.voters_changing).then_some(())
    })
    .await;
    kills::revive(&path);
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn removal_is_detected_live_after_partition_and_on_restart() {
    let mut world = World::of(4).await;
    let leader = until("somebody leads", || world.leader()).await;
    let others: Vec<NodeId> = world.nodes.keys().copied().filter(|node| *node != leader.core.me).collect();
    let [running, cut_off, off] = others[..] else { panic!("{others:?}") };
    let removed = async |cluster: &Cluster| {
        let stop_reason = tokio::time::timeout(TIMEOUT, cluster.ended()).await.expect("it learns of its removal");
        assert_eq!(stop_reason, StopReason::Removed(cluster.core.me));
    };

    let there = world.nodes[&running].0.clone();
    leader.remove(running, TIMEOUT).await.expect("the others keep a quorum");
    removed(&there).await;

    world.kill(off).await;
    let is_down = |node| {
        leader.status().members.iter().any(|member| member.node == node && member.member.state == MemberState::Down)
    };
    until("one is off", || is_down(off).then_some(())).await;
    // The two that are left of three voters.
    until("the voters are as they can be", || (!leader.status().voters_changing).then_some(())).await;
    leader.remove(off, TIMEOUT).await.expect("it is down");
    let started = world.start(off, 6).await;
    removed(&started).await;

    until("one votes", || (leader.status().voters.len() == 1).then_some(())).await;
    for node in world.nodes.keys().copied().filter(|node| *node != cut_off) {
        world.network.cut(cut_off, node);
    }
    until("one is cut off", || is_down(cut_off).then_some(())).await;
    leader.remove(cut_off, TIMEOUT).await.expect("it is down");
    let there = world.nodes[&cut_off].0.clone();
    assert!(there.core.stop_reason.borrow().is_none(), "nobody could tell it");
    world.network.heal();
    removed(&there).await;
    world.end().await;
}

/// Regression test: a leader that died between the two entries of a change left the cluster permanently needing a
/// majority of the old voters too.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn next_leader_finishes_voter_change() {
    let mut world = World::of(3).await;
    let old = until("somebody leads", || world.leader()).await;
    let me = old.core.me;
    let voters: BTreeSet<NodeId> = world.nodes.keys().copied().filter(|node| *node != me).collect();
    old.core.raft.begin_change(Change::SetVoters { voters: voters.clone() }).await;
    let others: Vec<_> = world.nodes.values().map(|(cluster, _)| cluster).filter(|one| one.core.me != me).collect();
    // They may not have learnt yet that all three are voters.
    let knows = |one: &&Arc<Cluster>| one.core.raft.status().next_voters.as_ref() == Some(&voters);
    until("the others know", || others.iter().all(knows).then_some(())).await;
    world.kill(me).await;
    drop(old);
    // The new leader may add the lost voter back while it still considers it healthy.
    until("another leads, and the change is over", || world.leader().filter(|next| !next.status().voters_changing))
        .await;
    world.end().await;
}
