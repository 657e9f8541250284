//! The bytes that runtimes of two releases exchange.

use hubbub_protocol::{ids::NodeId, peer::Envelope, shard::ShardId};

use super::*;
use crate::control::{Request, samples};

/// When this fails, nodes of two releases no longer understand each other.
#[test]
fn messages_match_golden_kinds_and_bytes() {
    let leader_info = LeaderInfo { term: 3, leader: Some(NodeId(1)) };
    let load = Load { sessions: 1, appends_per_s: 2, deliveries_per_s: 3 };
    let unreachable = vec![NodeId(9)];
    let heartbeat = Heartbeat { incarnation: 2, map_version: 5, storage_ok: true, unreachable, load };
    let group = Group { voters: [NodeId(1)].into(), learners: [NodeId(2)].into() };
    let cursor = Cursor { shard: 1, member: 2, revoked: 3 };
    let delta = MapDelta {
        from: 1,
        to: 2,
        info: crate::runtime::ClusterInfo { cluster: 7, shard_bits: 5, active_version: 1, roots: vec![vec![4]] },
        shards: Vec::new(),
        members: Vec::new(),
        revoked: vec![NodeId(9)],
        next: Some(cursor),
    };
    let request = Request { id: Some(samples::request_id(1)), command: samples::finalize(1) };
    let refused = Answer::Refused(crate::control::Refusal::LastMember);
    let envelopes = [
        Envelope::pack(0, &Propose { request }),
        Envelope::pack(0, &ProposeReply::Answered(refused)),
        Envelope::pack(0, &ProposeReply::NotLeader(leader_info)),
        Envelope::pack(0, &ProposeReply::Unknown),
        Envelope::pack(0, &ProposeReply::Busy),
        Envelope::pack(0, &ProposeReply::TooLarge),
        Envelope::pack(0, &ProposeReply::Stopped),
        Envelope::pack(0, &heartbeat),
        Envelope::pack(0, &HeartbeatReply::Confirmed { map_version: 5, group }),
        Envelope::pack(0, &HeartbeatReply::NotLeader(leader_info)),
        Envelope::pack(0, &HeartbeatReply::OtherIncarnation { incarnation: 4 }),
        Envelope::pack(0, &HeartbeatReply::NotAMember),
        Envelope::pack(0, &Ping { leader_info, map_version: 5 }),
        Envelope::pack(0, &delta),
        Envelope::pack(0, &MapRequest { from: 1, at: cursor }),
        Envelope::pack(0, &ShardCosts { costs: vec![(ShardId(3), 500)] }),
    ];
    let lines: Vec<String> = envelopes
        .into_iter()
        .map(|envelope| {
            let Envelope { kind, body, .. } = envelope.expect("small");
            let hex: String = body.iter().map(|byte| format!("{byte:02x}")).collect();
            format!("{kind} {hex}")
        })
        .collect();
    let golden = include_str!("golden/messages.txt");
    assert_eq!(lines, golden.lines().collect::<Vec<_>>());
}
