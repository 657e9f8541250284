//! Computes a member's permissions from facts in memory.

use std::hint::black_box;

use criterion::Criterion;
use hubbub_actors::directory::{community_rights, room_rights};
use hubbub_protocol::{ids::CommunityId, permissions::Permissions, room::RoomKind, time::Timestamp};
use hubbub_storage::facts::{Community, Member, Room};

use super::samples;

pub(crate) fn all(c: &mut Criterion) {
    let id = CommunityId::from_raw(9);
    let community = Community { public: true, ..Community::new(id, "lab", samples::ADA, samples::NOW) };
    let user = hubbub_protocol::ids::UserId::from_raw(11);
    let member = Member::new(id, user, samples::NOW);
    let room = Room::new(samples::ROOM, Some(id), RoomKind::Text, "general", Timestamp(0));
    c.bench_function("rights/may a member send here", |b| {
        b.iter(|| {
            let rights =
                community_rights(black_box(&community), user, Some(black_box(&member)), black_box(samples::NOW));
            room_rights(black_box(&room), rights, true).has(Permissions::SEND)
        });
    });
}
