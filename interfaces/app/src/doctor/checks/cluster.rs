//! The cluster: this node's membership, the leader, voters, links, members' stores, versions, shards.

use hubbub_cluster::{autopilot::voters_for, control::MemberState};
use hubbub_operations::membership::address::misplaced;
use hubbub_protocol::ids::NodeId;

use super::{
    super::facts::{ClusterFacts, MemberFacts},
    Finding, clocks,
    wording::{name, named},
};

pub(super) fn check(cluster: &ClusterFacts) -> Vec<Finding> {
    if cluster.removed {
        // A removed node has an inaccurate view of the others.
        return vec![removed(cluster.me)];
    }
    vec![
        membership(cluster),
        leader(cluster),
        voters(cluster),
        members(cluster),
        links(cluster),
        addresses(cluster),
        stores(cluster),
        clocks::of_members(cluster),
        versions(cluster),
        shards(cluster),
        moves(cluster),
    ]
}

impl ClusterFacts {
    fn others(&self) -> impl Iterator<Item = &MemberFacts> {
        self.members.iter().filter(|member| member.node != self.me)
    }

    /// Whether this node is the member, or has a link to it.
    fn reaches(&self, member: &MemberFacts) -> bool {
        member.node == self.me || (member.state != MemberState::Down && member.linked)
    }
}

fn removed(me: NodeId) -> Finding {
    Finding::fault(
        "membership",
        format!("this node, number {me}, was removed from the cluster and no longer serves clients"),
        "stop it; to run a node here again, use `hubbub join` with a new token (`hubbub token create`) and an \
         empty --data-dir",
    )
}

fn membership(cluster: &ClusterFacts) -> Finding {
    let me = cluster.me;
    if cluster.superseded {
        let found = format!("this node was removed, or another process is using its node number, {me}");
        let remedy = "stop one of the two; a removed node can rejoin with a new token and an empty --data-dir";
        return Finding::fault("membership", found, remedy);
    }
    let Some(member) = cluster.members.iter().find(|member| member.node == me) else {
        let found = format!("this node, number {me}, has not received the member list yet");
        return Finding::warning("membership", found, "see `leader` and `links`: any member can send it the list");
    };
    let found = |standing: &str| {
        format!("this node is number {me} of {} members, and is {standing}", cluster.members.len())
    };
    match member.state {
        MemberState::Up => Finding::ok("membership", found("up")),
        MemberState::Joining => Finding::warning(
            "membership",
            found("still joining"),
            "wait a few seconds; if this persists, check that it can reach its store and the other nodes",
        ),
        MemberState::Draining if !member.leaving => Finding::warning(
            "membership",
            found("being drained by the leader, because its store or its links are failing"),
            "see `store` and `links`: it gets its shards back automatically when they recover",
        ),
        MemberState::Draining => Finding::warning(
            "membership",
            found("draining: it is assigned no new shards"),
            format!("if this was not intended, run `hubbub node undrain {me}`"),
        ),
        MemberState::Down => Finding::fault(
            "membership",
            found("down, according to the other members"),
            "fix the network between it and the others, then wait a few seconds",
        ),
    }
}

fn leader(cluster: &ClusterFacts) -> Finding {
    if let Some(problem) = cluster.problem.as_ref().filter(|_| cluster.starting) {
        let found = format!("this node is not serving yet: {problem}");
        return Finding::fault("leader", found, "it continues automatically once that is resolved");
    }
    if !cluster.confirmed && !cluster.starting && cluster.leader.is_some() {
        return Finding::warning(
            "leader",
            "no leader has confirmed this node yet: it has just started",
            "check again in a few seconds; if this persists, fix the network between this node and the voters",
        );
    }
    if cluster.coasting && !cluster.starting {
        return Finding::fault(
            "leader",
            "no leader has confirmed this node recently: it is running on its last known state, and the others may \
             consider it down",
            "bring a majority of the voters back, or fix the network between them and this node",
        );
    }
    match cluster.leader {
        Some(leader) => Finding::ok("leader", format!("node {leader} is the leader")),
        None => Finding::warning(
            "leader",
            "this node knows of no leader",
            "an election takes about a second, so check again; if this persists, bring a majority of the voters \
             back",
        ),
    }
}

fn voters(cluster: &ClusterFacts) -> Finding {
    let voters: Vec<&MemberFacts> = cluster.members.iter().filter(|member| member.votes).collect();
    let (all, majority) = (voters.len(), voters.len() / 2 + 1);
    if all == 0 {
        let remedy = "wait until it receives the member list; if this persists, see `leader`";
        return Finding::warning("voters", "this node does not know the voters yet", remedy);
    }
    let missing: Vec<&MemberFacts> = voters.iter().copied().filter(|voter| !cluster.reaches(voter)).collect();
    let reachable = all - missing.len();
    let found = format!("{reachable} of {all} voters are reachable, and {majority} are needed");
    if reachable < majority {
        return Finding::fault(
            "voters",
            format!("{found}: membership and shard placement cannot change; missing: {}", named(missing, name)),
            "start those nodes, or fix the network to them; if they are permanently lost, stop all nodes and \
             create a new cluster on the same database with `hubbub init --instead-of CLUSTER` in an empty \
             --data-dir",
        );
    }
    let may_fail = reachable - majority;
    let found = match may_fail {
        0 => format!("{found}: no failure can be tolerated"),
        more => format!("{found}: {more} can fail safely"),
    };
    if !missing.is_empty() {
        let found = format!("{found}; missing: {}", named(missing, name));
        return Finding::warning("voters", found, "start those nodes, or fix the network to them");
    }
    if cluster.voters_changing {
        let remedy = "check again in a few seconds: the change is complete when the new voters have caught up";
        return Finding::warning("voters", format!("{found}; they are being replaced"), remedy);
    }
    let is_eligible =
        |member: &&MemberFacts| member.may_vote && member.state == MemberState::Up && cluster.reaches(member);
    let eligible: Vec<&MemberFacts> = cluster.members.iter().filter(is_eligible).collect();
    if all < voters_for(eligible.len()) {
        let next = eligible.iter().copied().filter(|member| !member.votes);
        let found = format!("{found}; about to become voters: {}", named(next, name));
        let remedy = "check again in a minute: nodes that have been healthy for 10 s are promoted to voters, one \
                      step every 10 s";
        return Finding::warning("voters", found, remedy);
    }
    if all < 3 || all.is_multiple_of(2) {
        let remedy = "run three or five nodes that may vote (`hubbub token create --role voter`, then `hubbub \
                      join`): with two nodes, only one is a voter";
        return Finding::warning("voters", found, remedy);
    }
    Finding::ok("voters", found)
}

fn members(cluster: &ClusterFacts) -> Finding {
    let current = current_members(cluster);
    match cluster.vanished.as_deref() {
        Ok(vanished @ [(first, _), ..]) => {
            let mut found: Vec<&str> = vanished.iter().map(|(_, sentence)| sentence.as_str()).collect();
            found.extend(current.remedy.is_some().then_some(current.found.as_str()));
            let remedy = format!(
                "start each one, or another node in its place; to do without one, run `hubbub node dismiss {first}`"
            );
            Finding::fault("members", found.join("; "), remedy)
        }
        Err(why) if current.remedy.is_none() => Finding::warning(
            "members",
            format!("it is not known whether a node has vanished: {why}"),
            "check again once that is resolved",
        ),
        _ => current,
    }
}

fn current_members(cluster: &ClusterFacts) -> Finding {
    let away = |member: &&MemberFacts| matches!(member.state, MemberState::Down | MemberState::Joining);
    let away: Vec<&MemberFacts> = cluster.others().filter(away).collect();
    if away.is_empty() {
        return Finding::ok("members", "no other member is down");
    }
    let describe = |member: &MemberFacts| {
        let standing = if member.state == MemberState::Down { "down" } else { "joining" };
        format!("{} is {standing}", name(member))
    };
    let joining = away.iter().any(|member| member.state == MemberState::Joining);
    let down = away.iter().any(|member| member.state == MemberState::Down);
    let remedy = match (joining, down) {
        (true, false) => "start them with `hubbub serve` if you have not yet: they take a few seconds to come up",
        (false, _) => "start them, or remove those that will not come back with `hubbub node remove N`",
        (true, true) => "start them; use `hubbub node remove N` only for those that were up and will not come back",
    };
    Finding::warning("members", named(away, describe), remedy)
}

fn links(cluster: &ClusterFacts) -> Finding {
    // The `members` check reports nodes that have joined but not yet started.
    let is_there = |member: &&MemberFacts| match member.state {
        MemberState::Joining => member.linked,
        MemberState::Up | MemberState::Draining => true,
        MemberState::Down => false,
    };
    let present: Vec<&MemberFacts> = cluster.others().filter(is_there).collect();
    let without: Vec<&MemberFacts> = present.iter().copied().filter(|member| !member.linked).collect();
    if present.is_empty() {
        return Finding::ok("links", "there are no other members to link to");
    }
    if without.is_empty() {
        return Finding::ok("links", format!("all other members are linked ({})", present.len()));
    }
    let alone = without.len() == present.len();
    let describe = |member: &MemberFacts| {
        let fault = member.fault.as_deref().unwrap_or("no connection attempted yet");
        format!("{}: {fault}", name(member))
    };
    let found = format!("no link to {} of {} members: {}", without.len(), present.len(), named(without, describe));
    let remedy =
        "allow UDP traffic to `cluster.listen` on both nodes, and check that they advertise reachable addresses";
    if alone { Finding::fault("links", found, remedy) } else { Finding::warning("links", found, remedy) }
}

fn addresses(cluster: &ClusterFacts) -> Finding {
    let all = cluster.members.iter().map(|member| (member, &*member.address));
    let misplaced: Vec<&MemberFacts> = misplaced(all).map(|(member, _)| member).collect();
    if misplaced.is_empty() {
        return Finding::ok("addresses", "the members advertise usable addresses");
    }
    let describe = |member: &MemberFacts| format!("{} advertises {}", name(member), member.address);
    Finding::warning(
        "addresses",
        format!("other machines cannot reach a loopback address: {}", named(misplaced, describe)),
        "on that node, set `cluster.advertise` to an address the others can reach, such as chat-1.internal:7400, \
         remove `cluster.listen` if it is also a loopback address, and restart the node",
    )
}

fn stores(cluster: &ClusterFacts) -> Finding {
    let unwell: Vec<&MemberFacts> =
        cluster.members.iter().filter(|member| member.storage_ok == Some(false)).collect();
    if !unwell.is_empty() {
        let found = format!("the store is not accepting writes from {}", named(unwell.iter().copied(), name));
        let remedy = if unwell.iter().any(|member| member.node == cluster.me) {
            "see `store` and `store_writes`: all members share one database"
        } else {
            "run `hubbub doctor` on that node: `store` and `store_writes` show the cause"
        };
        return Finding::fault("member_stores", found, remedy);
    }
    let reporting = cluster.members.iter().filter(|member| member.storage_ok.is_some()).count();
    Finding::ok(
        "member_stores",
        match reporting {
            0 => "only the leader receives the members' store status".to_owned(),
            reporting => {
                format!("the store accepts writes, as reported by {reporting} of {} members", cluster.members.len())
            }
        },
    )
}

fn versions(cluster: &ClusterFacts) -> Finding {
    let active = cluster.active_version;
    let deaf: Vec<&MemberFacts> = cluster.members.iter().filter(|member| !member.versions.holds(active)).collect();
    if !deaf.is_empty() {
        let found = format!("format {active} is in use, but is not supported by {}", named(deaf, name));
        return Finding::fault("versions", found, "run the same release on those nodes as on the others");
    }
    let newest = cluster.members.iter().map(|member| member.versions.max);
    let (oldest, newest) = (newest.clone().min().unwrap_or(active), newest.max().unwrap_or(active));
    if oldest < newest {
        let behind = cluster.members.iter().filter(|member| member.versions.max < newest);
        let found =
            format!("members run different releases: format {newest} is not supported by {}", named(behind, name));
        return Finding::warning("versions", found, "upgrade those too, then run `hubbub upgrade finalize`");
    }
    if active < oldest {
        let found = format!("format {active} is in use, but all members support {oldest}");
        let remedy = "run `hubbub upgrade finalize` once you no longer need to roll back to the previous release";
        return Finding::warning("versions", found, remedy);
    }
    Finding::ok("versions", format!("format {active} is in use, and all members support it"))
}

fn shards(cluster: &ClusterFacts) -> Finding {
    let ClusterFacts { shards, orphans, unreached, .. } = cluster;
    if *orphans == 0 && *unreached > 0 {
        return Finding::warning(
            "shards",
            format!("{unreached} of {shards} shards are owned by members that this node has no link to"),
            "see `links`; if there is a leader, a lost member's shards are reassigned within seconds",
        );
    }
    if *orphans == 0 {
        return Finding::ok("shards", format!("all {shards} shards have an active owner"));
    }
    Finding::fault(
        "shards",
        format!("{orphans} of {shards} shards have no active owner: messages sent to their rooms are delayed"),
        "check again in a few seconds: the leader reassigns them; if this persists, see `leader` and `voters`",
    )
}

fn moves(cluster: &ClusterFacts) -> Finding {
    match cluster.hanging {
        0 => Finding::ok("moves", "no shard move is stuck"),
        hanging => Finding::fault(
            "moves",
            format!("{hanging} shards have been moving for longer than the time limit"),
            "the leader ends such moves automatically; if this persists, see `leader`, `voters` and `links`, here \
             and on the leader",
        ),
    }
}

#[cfg(test)]
mod tests;
