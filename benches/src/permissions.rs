//! Times a permission check on metadata in memory.

use std::{hint::black_box, sync::Arc, time::Instant};

use anyhow::Result;
use hubbub_actors::permissions::MemberContext;
use hubbub_protocol::{
    ids::{CommunityId, RoleId, RoomId, SubjectId, UserId},
    permissions::Permissions,
    roles::{Overwrite, Role, SubjectKind},
    room::RoomKind,
    time::Timestamp,
};
use hubbub_storage::metadata::{Community, Member, Policy, Room};

use crate::{
    community::quantile,
    load::per,
    report::{self, Figure},
};

const FIRST_ID: u64 = 100;
const ROOM: RoomId = RoomId::from_raw(5_000_000_000);
const OWNER: UserId = UserId::from_raw(7_000_000_000);
const NOW: Timestamp = Timestamp(1_795_435_200_000);
/// Samples per figure; the median is reported.
const SAMPLES: usize = 21;

/// A member who holds every `step`th of `roles` roles, and a room with `overwrites` overwrites.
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
        community: Arc::new(Community::new(id, "lab", OWNER, NOW)),
        policy: Arc::new(Policy { roles: ids.clone().map(role).collect(), ..Policy::default() }),
        user,
        member: Some(Arc::new(Member { roles: ids.step_by(step).collect(), ..Member::new(id, user, NOW) })),
        now: NOW,
    };
    let room = Room::new(ROOM, Some(id), RoomKind::Text, "general", NOW);
    (context, Room { overwrites: (FIRST_ID..FIRST_ID + overwrites).map(overwrite).collect(), ..room })
}

/// Microseconds per check.
fn sample(context: &MemberContext, room: &Room, checks: u64) -> f64 {
    let started = Instant::now();
    for _ in 0..checks {
        black_box(black_box(context).in_room(RoomKind::Text, black_box(room), false).has(Permissions::SEND));
    }
    per(started.elapsed(), checks)
}

pub(crate) fn measure(checks: u64, json: bool) -> Result<()> {
    let cases = [
        ("no roles or overwrites", metadata(0, 1, 0)),
        ("5 of 250 roles, 500 overwrites", metadata(250, 50, 500)),
        ("all 250 roles, 500 overwrites", metadata(250, 1, 500)),
    ];
    let figures = cases.map(|(name, (context, room))| {
        let samples = (0..SAMPLES).map(|_| sample(&context, &room, checks)).collect();
        Figure::new(name, quantile(samples, 0.5), "µs")
    });
    report::figures("permissions", &figures, json)
}
