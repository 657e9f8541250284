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
        format!("the cluster has removed this node, number {me}: it serves nobody any more"),
        "stop it; to have a node here again, take a new token (`hubbub token create`) and an empty --data-dir to \
         `hubbub join`",
    )
}

fn membership(cluster: &ClusterFacts) -> Finding {
    let me = cluster.me;
    if cluster.superseded {
        let found = format!("this node was removed, or another process runs under its number, {me}");
        let remedy =
            "stop one of the two; a node that was removed joins again with a new token and an empty --data-dir";
        return Finding::fault("membership", found, remedy);
    }
    let Some(member) = cluster.members.iter().find(|member| member.node == me) else {
        let found = format!("this node, number {me}, has not heard yet who the members are");
        return Finding::warning("membership", found, "see `leader` and `links`: it hears of them from any member");
    };
    let found =
        |standing: &str| format!("this node is number {me} of {} members, and {standing}", cluster.members.len());
    match member.state {
        MemberState::Up => Finding::ok("membership", found("up")),
        MemberState::Joining => Finding::warning(
            "membership",
            found("still joining"),
            "wait a few seconds; if it stays so, see whether it reaches its store and the other nodes",
        ),
        MemberState::Draining if !member.leaving => Finding::warning(
            "membership",
            found("given nothing more by the leader, since its store or its links fail"),
            "see `store` and `links`: it is given its part again by itself when they are well",
        ),
        MemberState::Draining => Finding::warning(
            "membership",
            found("draining: it is given nothing more"),
            format!("`hubbub node undrain {me}` takes that back, if it was not meant"),
        ),
        MemberState::Down => Finding::fault(
            "membership",
            found("down, as the others see it"),
            "mend the network between it and the others, then wait a few seconds",
        ),
    }
}

fn leader(cluster: &ClusterFacts) -> Finding {
    if let Some(problem) = cluster.problem.as_ref().filter(|_| cluster.starting) {
        let found = format!("this node does not serve yet: {problem}");
        return Finding::fault("leader", found, "it goes on by itself when that is done");
    }
    if !cluster.confirmed && !cluster.starting && cluster.leader.is_some() {
        return Finding::warning(
            "leader",
            "no leader has confirmed this node yet: it has just started",
            "look again in a few seconds; if it stays so, mend the network between this node and the voters",
        );
    }
    if cluster.coasting && !cluster.starting {
        return Finding::fault(
            "leader",
            "no leader has confirmed this node lately: it goes on with what it has, and the others may have given it up",
            "bring a majority of the voters back, or mend the network between them and this node",
        );
    }
    match cluster.leader {
        Some(leader) => Finding::ok("leader", format!("node {leader} leads")),
        None => Finding::warning(
            "leader",
            "nobody leads that this node knows of",
            "an election takes about a second: look again; if it stays so, bring a majority of the voters back",
        ),
    }
}

fn voters(cluster: &ClusterFacts) -> Finding {
    let voters: Vec<&MemberFacts> = cluster.members.iter().filter(|member| member.votes).collect();
    let (all, majority) = (voters.len(), voters.len() / 2 + 1);
    if all == 0 {
        let remedy = "wait until it has heard of them; if it stays so, see `leader`";
        return Finding::warning("voters", "this node does not know yet who votes", remedy);
    }
    let missing: Vec<&MemberFacts> = voters.iter().copied().filter(|voter| !cluster.reaches(voter)).collect();
    let reachable = all - missing.len();
    let found = format!("{reachable} of {all} voters are reached, and {majority} are needed");
    if reachable < majority {
        return Finding::fault(
            "voters",
            format!("{found}: members and places of rooms cannot change; missing: {}", named(missing, name)),
            "start those nodes, or mend the network to them; if they are lost for good, stop all nodes and found a new \
             cluster over the same database with `hubbub init --instead-of CLUSTER` in an empty --data-dir",
        );
    }
    let may_fail = reachable - majority;
    let found = match may_fail {
        0 => format!("{found}: none may fail now"),
        more => format!("{found}: {more} may fail now"),
    };
    if !missing.is_empty() {
        let found = format!("{found}; missing: {}", named(missing, name));
        return Finding::warning("voters", found, "start those nodes, or mend the network to them");
    }
    if cluster.voters_changing {
        let remedy = "look again in a few seconds: it is over when the new voters have caught up";
        return Finding::warning("voters", format!("{found}; they are being replaced"), remedy);
    }
    let is_eligible =
        |member: &&MemberFacts| member.may_vote && member.state == MemberState::Up && cluster.reaches(member);
    let eligible: Vec<&MemberFacts> = cluster.members.iter().filter(is_eligible).collect();
    if all < voters_for(eligible.len()) {
        let next = eligible.iter().copied().filter(|member| !member.votes);
        let found = format!("{found}; next to vote: {}", named(next, name));
        let remedy =
            "look again in a minute: nodes that have been healthy for 10 s get their votes, one step every 10 s";
        return Finding::warning("voters", found, remedy);
    }
    if all < 3 || all.is_multiple_of(2) {
        let remedy = "have three or five nodes up that may vote (`hubbub token create --role voter`, then `hubbub join`): \
                      of two nodes only one votes";
        return Finding::warning("voters", found, remedy);
    }
    Finding::ok("voters", found)
}

fn members(cluster: &ClusterFacts) -> Finding {
    let away = |member: &&MemberFacts| matches!(member.state, MemberState::Down | MemberState::Joining);
    let away: Vec<&MemberFacts> = cluster.others().filter(away).collect();
    if away.is_empty() {
        return Finding::ok("members", "no other member is down");
    }
    let tell = |member: &MemberFacts| {
        let standing = if member.state == MemberState::Down { "down" } else { "joining" };
        format!("{} is {standing}", name(member))
    };
    let joining = away.iter().any(|member| member.state == MemberState::Joining);
    let down = away.iter().any(|member| member.state == MemberState::Down);
    let remedy = match (joining, down) {
        (true, false) => {
            "start them with `hubbub serve`, if that was not done: it takes some seconds until they are up"
        }
        (false, _) => "start them, or `hubbub node remove N` those that do not come back",
        (true, true) => "start them; `hubbub node remove N` is for those that were up and do not come back",
    };
    Finding::warning("members", named(away, tell), remedy)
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
        return Finding::ok("links", "there is no other member to be linked to");
    }
    if without.is_empty() {
        return Finding::ok("links", format!("all other members are linked, {} of them", present.len()));
    }
    let alone = without.len() == present.len();
    let tell = |member: &MemberFacts| {
        let fault = member.fault.as_deref().unwrap_or("not dialled yet");
        format!("{}: {fault}", name(member))
    };
    let found = format!("no link to {} of {} members: {}", without.len(), present.len(), named(without, tell));
    let remedy =
        "let UDP through to `cluster.listen` of both, and see that they advertise addresses that lead to them";
    if alone { Finding::fault("links", found, remedy) } else { Finding::warning("links", found, remedy) }
}

fn addresses(cluster: &ClusterFacts) -> Finding {
    let all = cluster.members.iter().map(|member| (member, &*member.address));
    let misplaced: Vec<&MemberFacts> = misplaced(all).map(|(member, _)| member).collect();
    if misplaced.is_empty() {
        return Finding::ok("addresses", "the members tell each other addresses that can lead to them");
    }
    let tell = |member: &MemberFacts| format!("{} says it is at {}", name(member), member.address);
    Finding::warning(
        "addresses",
        format!("other machines find themselves at a loopback address: {}", named(misplaced, tell)),
        "there set `cluster.advertise` to how the others reach that machine, such as chat-1.internal:7400, take \
         `cluster.listen` out if it is a loopback address too, and start the node again",
    )
}

fn stores(cluster: &ClusterFacts) -> Finding {
    let unwell: Vec<&MemberFacts> =
        cluster.members.iter().filter(|member| member.storage_ok == Some(false)).collect();
    if !unwell.is_empty() {
        let found = format!("the store takes no writes of {}", named(unwell.iter().copied(), name));
        let remedy = if unwell.iter().any(|member| member.node == cluster.me) {
            "see `store` and `store_writes`: all members have one database"
        } else {
            "run `hubbub doctor` there: `store` and `store_writes` say why"
        };
        return Finding::fault("member_stores", found, remedy);
    }
    let reporting = cluster.members.iter().filter(|member| member.storage_ok.is_some()).count();
    Finding::ok(
        "member_stores",
        match reporting {
            0 => "only the leader hears how the stores of the members are".to_owned(),
            reporting => {
                format!("the store takes writes, by the word of {reporting} of {} members", cluster.members.len())
            }
        },
    )
}

fn versions(cluster: &ClusterFacts) -> Finding {
    let active = cluster.active_version;
    let deaf: Vec<&MemberFacts> = cluster.members.iter().filter(|member| !member.versions.holds(active)).collect();
    if !deaf.is_empty() {
        let found = format!("format {active} is used, and not spoken by {}", named(deaf, name));
        return Finding::fault("versions", found, "run the release there that the others run");
    }
    let newest = cluster.members.iter().map(|member| member.versions.max);
    let (oldest, newest) = (newest.clone().min().unwrap_or(active), newest.max().unwrap_or(active));
    if oldest < newest {
        let behind = cluster.members.iter().filter(|member| member.versions.max < newest);
        let found =
            format!("members run different releases: format {newest} is not spoken by {}", named(behind, name));
        return Finding::warning("versions", found, "upgrade those too, then `hubbub upgrade finalize`");
    }
    if active < oldest {
        let found = format!("format {active} is used, and all members speak {oldest}");
        let remedy = "`hubbub upgrade finalize`, when the release before is not needed any more";
        return Finding::warning("versions", found, remedy);
    }
    Finding::ok("versions", format!("all members speak format {active}, which is used"))
}

fn shards(cluster: &ClusterFacts) -> Finding {
    let ClusterFacts { shards, orphans, unreached, .. } = cluster;
    if *orphans == 0 && *unreached > 0 {
        return Finding::warning(
            "shards",
            format!("{unreached} of {shards} shards are ordered by members that this node has no link to"),
            "see `links`; a member that is gone loses its shards to others within seconds, when there is a leader",
        );
    }
    if *orphans == 0 {
        return Finding::ok("shards", format!("each of {shards} shards has an owner that serves"));
    }
    Finding::fault(
        "shards",
        format!("{orphans} of {shards} shards have no owner that serves: sends into their rooms wait"),
        "look again in a few seconds: the leader gives them to other nodes; if it stays so, see `leader` and `voters`",
    )
}

fn moves(cluster: &ClusterFacts) -> Finding {
    match cluster.hanging {
        0 => Finding::ok("moves", "no move of a shard hangs"),
        hanging => Finding::fault(
            "moves",
            format!("{hanging} shards are on their way for longer than a move may take"),
            "the leader ends such moves by itself; if it stays so, see `leader`, `voters` and `links`, there too",
        ),
    }
}

#[cfg(test)]
mod tests;
