//! Computes a member's permissions from facts in memory.

use std::{hint::black_box, sync::Arc};

use criterion::Criterion;
use hubbub_actors::permissions::MemberContext;
use hubbub_protocol::{
    ids::{CommunityId, RoleId, SubjectId, UserId},
    permissions::Permissions,
    roles::{Overwrite, Role, SubjectKind},
    room::RoomKind,
};
use hubbub_storage::metadata::{Community, Member, Policy, Room};

use super::samples;

const FIRST_ID: u64 = 100;

/// A member who holds every `step`th of so many roles, and a room with so many overwrites.
fn metadata(roles: u64, step: usize, overwrites: u64) -> (MemberContext, Room) {
    let (id, user) = (CommunityId::from_raw(9), UserId::from_raw(FIRST_ID + 300));
    let ids = (FIRST_ID..FIRST_ID + roles).map(RoleId::from_raw);
    let role = |id| Role {
        id,
        name: "role".to_owned(),
        permissions: Permissions::PIN,
        colour: None,
        position: 1,
        listed_separately: false,
        mentionable: false,
        needs_second_factor: false,
        self_assignable: false,
    };
    let overwrite = |raw| Overwrite {
        id: SubjectId::from_raw(raw),
        kind: if raw < FIRST_ID + roles { SubjectKind::Role } else { SubjectKind::Member },
        allow: Permissions::SEND,
        deny: Permissions::REACT,
    };
    let context = MemberContext {
        community: Arc::new(Community::new(id, "lab", samples::ADA, samples::NOW)),
        policy: Arc::new(Policy { roles: ids.clone().map(role).collect(), ..Policy::default() }),
        user,
        member: Some(Arc::new(Member {
            roles: ids.step_by(step).collect(),
            ..Member::new(id, user, samples::NOW)
        })),
        now: samples::NOW,
    };
    let room = Room::new(samples::ROOM, Some(id), RoomKind::Text, "general", samples::NOW);
    (context, Room { overwrites: (FIRST_ID..FIRST_ID + overwrites).map(overwrite).collect(), ..room })
}

pub(crate) fn all(c: &mut Criterion) {
    for (name, (context, room)) in [
        ("rights/may a member send here", metadata(0, 1, 0)),
        ("rights/with 5 of 250 roles and 500 overwrites", metadata(250, 50, 500)),
        ("rights/with all 250 roles and 500 overwrites", metadata(250, 1, 500)),
    ] {
        c.bench_function(name, |b| {
            b.iter(|| black_box(&context).in_room(RoomKind::Text, black_box(&room), false).has(Permissions::SEND));
        });
    }
}
