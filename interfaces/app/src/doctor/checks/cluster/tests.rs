//! Findings for unhealthy clusters.

use hubbub_cluster::control::VersionRange;

use super::{
    super::samples::{cluster, only},
    *,
};
use crate::doctor::State;

/// A healthy cluster, modified by `spoil`.
fn with(spoil: impl FnOnce(&mut ClusterFacts)) -> Vec<Finding> {
    let mut facts = cluster();
    spoil(&mut facts);
    check(&facts)
}

#[test]
fn own_membership_state_is_reported() {
    only(&with(|_| {}), "membership", State::Ok);
    assert!(only(&with(|facts| facts.superseded = true), "membership", State::Fault).contains("removed"));
    only(&with(|facts| facts.members.retain(|member| member.node != facts.me)), "membership", State::Warning);
    let in_state = |state| with(|facts| facts.members[0].state = state);
    only(&in_state(MemberState::Joining), "membership", State::Warning);
    let message = only(&in_state(MemberState::Draining), "membership", State::Warning);
    assert!(message.contains("see `store`") && !message.contains("undrain"), "nobody drained it: {message}");
    let drained = with(|facts| {
        facts.members[0].state = MemberState::Draining;
        facts.members[0].leaving = true;
    });
    assert!(only(&drained, "membership", State::Warning).contains("undrain 1"));
    only(&in_state(MemberState::Down), "membership", State::Fault);
}

#[test]
fn removed_node_gets_single_finding() {
    let findings = with(|facts| {
        facts.removed = true;
        facts.superseded = true;
        facts.leader = None;
        facts.members.iter_mut().for_each(|member| member.linked = false);
    });
    assert_eq!(findings.len(), 1, "nothing is wrong with the others: {findings:#?}");
    let message = only(&findings, "membership", State::Fault);
    assert!(
        message.contains("was removed") && message.contains("token create") && !message.contains("network"),
        "{message}"
    );
}

#[test]
fn blocked_start_names_awaited_nodes() {
    let findings = with(|facts| {
        facts.starting = true;
        facts.coasting = true;
        facts.leader = None;
        facts.problem = Some("a majority is missing: start node 2".to_owned());
    });
    let message = only(&findings, "leader", State::Fault);
    assert!(message.contains("is not serving yet") && message.contains("start node 2"), "{message}");
}

#[test]
fn lost_leader_contact_is_reported() {
    only(&with(|facts| facts.leader = None), "leader", State::Warning);
    only(&with(|facts| facts.coasting = true), "leader", State::Fault);
    let started = with(|facts| (facts.coasting, facts.confirmed) = (true, false));
    assert!(only(&started, "leader", State::Warning).contains("just started"));
}

#[test]
fn voter_fault_tolerance_is_reported() {
    assert!(only(&with(|_| {}), "voters", State::Ok).contains("1 can fail"));
    let message = only(&with(|facts| facts.members[1].linked = false), "voters", State::Warning);
    assert!(message.contains("no failure can be tolerated") && message.contains("node 2 `chat-2`"), "{message}");
    let lost = with(|facts| {
        facts.members[1].linked = false;
        facts.members[2].state = MemberState::Down;
    });
    let message = only(&lost, "voters", State::Fault);
    assert!(message.contains("1 of 3 voters") && message.contains("2 are needed"), "{message}");
    assert!(message.contains("--instead-of") && !message.contains("docs/"), "packages have no docs: {message}");
}

#[test]
fn few_even_changing_or_unknown_voters_warn() {
    let voters = |count: usize| {
        with(|facts| {
            for (at, member) in facts.members.iter_mut().enumerate() {
                member.votes = at < count;
            }
        })
    };
    let workers = with(|facts| {
        for member in &mut facts.members[1..] {
            (member.votes, member.may_vote) = (false, false);
        }
    });
    assert!(only(&workers, "voters", State::Warning).contains("--role voter"));
    assert!(only(&voters(1), "voters", State::Warning).contains("no failure can be tolerated"));
    let message = only(&voters(2), "voters", State::Warning);
    assert!(
        message.contains("about to become voters: node 3 `chat-3`") && message.contains("check again"),
        "{message}"
    );
    assert!(only(&voters(4), "voters", State::Warning).contains("1 can fail"));
    only(&voters(0), "voters", State::Warning);
    only(&with(|facts| facts.voters_changing = true), "voters", State::Warning);
}

#[test]
fn only_eligible_nodes_are_promised_votes() {
    let two = with(|facts| {
        facts.members.truncate(2);
        facts.members[1].votes = false;
    });
    let message = only(&two, "voters", State::Warning);
    assert!(message.contains("only one is a voter") && !message.contains("check again"), "{message}");
    only(&with(|facts| facts.members[3].may_vote = true), "voters", State::Ok);
    let five = with(|facts| {
        facts.members[3].may_vote = true;
        facts.members.push(MemberFacts { node: NodeId(5), ..facts.members[3].clone() });
    });
    assert!(only(&five, "voters", State::Warning).contains("about to become voters: node 4"));
}

#[test]
fn absent_members_are_listed_up_to_limit() {
    let message = only(&with(|facts| facts.members[3].state = MemberState::Down), "members", State::Warning);
    assert!(message.contains("node 4 `chat-4` is down") && message.contains("node remove"), "{message}");
    let message = only(&with(|facts| facts.members[3].state = MemberState::Joining), "members", State::Warning);
    assert!(
        message.contains("hubbub serve") && !message.contains("remove"),
        "a new member is not removed: {message}"
    );
    let many = with(|facts| {
        let down = MemberFacts { state: MemberState::Down, ..facts.members[3].clone() };
        facts.members.extend(std::iter::repeat_n(down, 100));
    });
    assert!(only(&many, "members", State::Warning).contains("95 more"));
}

#[test]
fn missing_link_is_reported_and_isolation_is_fault() {
    let one = with(|facts| {
        facts.members[3].linked = false;
        facts.members[3].fault = Some("nothing answers at 192.0.2.4:7400".to_owned());
    });
    let message = only(&one, "links", State::Warning);
    assert!(message.contains("1 of 3") && message.contains("nothing answers at 192.0.2.4:7400"), "{message}");
    let none = with(|facts| facts.members.iter_mut().for_each(|member| member.linked = false));
    only(&none, "links", State::Fault);
    for state in [MemberState::Down, MemberState::Joining] {
        let away = with(|facts| {
            for member in &mut facts.members[1..] {
                (member.linked, member.state) = (false, state);
            }
        });
        only(&away, "links", State::Ok);
    }
}

#[test]
fn loopback_address_is_reported_in_multi_host_cluster() {
    let message =
        only(&with(|facts| facts.members[0].address = "127.0.0.1:7400".to_owned()), "addresses", State::Warning);
    assert!(message.contains("node 1 `chat-1` advertises 127.0.0.1:7400"), "{message}");
    assert!(message.contains("cluster.advertise"), "{message}");
    let one_machine = with(|facts| {
        facts.members.iter_mut().for_each(|member| member.address = "127.0.0.1:7400".to_owned());
    });
    only(&one_machine, "addresses", State::Ok);
}

#[test]
fn unwritable_member_store_is_fault() {
    only(&with(|facts| facts.members[2].storage_ok = Some(true)), "member_stores", State::Ok);
    let message = only(&with(|facts| facts.members[2].storage_ok = Some(false)), "member_stores", State::Fault);
    assert!(message.contains("node 3") && message.contains("doctor` on that node"), "{message}");
    let all = with(|facts| facts.members.iter_mut().for_each(|member| member.storage_ok = Some(false)));
    let message = only(&all, "member_stores", State::Fault);
    assert!(message.contains("one database") && !message.contains("on that node"), "{message}");
}

#[test]
fn mixed_releases_and_unfinished_upgrade_are_reported() {
    let range = |min, max| VersionRange { min, max };
    let some = with(|facts| facts.members[0].versions = range(1, 2));
    assert!(only(&some, "versions", State::Warning).contains("upgrade those"));
    let all = with(|facts| facts.members.iter_mut().for_each(|member| member.versions = range(1, 2)));
    assert!(only(&all, "versions", State::Warning).contains("upgrade finalize"));
    let deaf = with(|facts| facts.members[1].versions = range(2, 2));
    assert!(only(&deaf, "versions", State::Fault).contains("node 2"));
}

#[test]
fn unserved_shards_and_stuck_moves_are_faults() {
    assert!(only(&with(|facts| facts.orphans = 21), "shards", State::Fault).contains("21 of 64"));
    assert!(only(&with(|facts| facts.unreached = 3), "shards", State::Warning).contains("3 of 64"));
    assert!(only(&with(|facts| facts.hanging = 2), "moves", State::Fault).contains("2 shards"));
}
