//! The order of the rules: a table of cases, and random communities compared with a plain reference.

use hubbub_protocol::{
    ids::{CommunityId, RoomId, SubjectId},
    rest::{RaidMode, RightDecision},
    roles::SubjectKind,
};
use proptest::prelude::*;

use super::*;

const OWNER: UserId = UserId::from_raw(1);
const ID: CommunityId = CommunityId::from_raw(2);
const USER: UserId = UserId::from_raw(15);
const A: RoleId = RoleId::from_raw(10);
const B: RoleId = RoleId::from_raw(20);
const NOW: Timestamp = Timestamp(100);
const NONE: Permissions = Permissions::NONE;

fn room(kind: RoomKind, private: bool) -> Room {
    Room { private, ..Room::new(RoomId::from_raw(1), Some(ID), kind, "n", Timestamp(0)) }
}

fn role(id: RoleId, name: &str, permissions: Permissions) -> Role {
    Role {
        id,
        name: name.to_owned(),
        permissions,
        colour: None,
        position: 1,
        listed_separately: false,
        mentionable: false,
        needs_second_factor: false,
        self_assignable: false,
    }
}

fn overwrite(id: SubjectId, allow: Permissions, deny: Permissions) -> Overwrite {
    Overwrite { id, kind: if id == USER.into() { SubjectKind::Member } else { SubjectKind::Role }, allow, deny }
}

fn context(everyone: Permissions, policy: Policy, member: Option<Member>) -> MemberContext {
    let community = Community { member_permissions: everyone, ..Community::new(ID, "n", OWNER, Timestamp(0)) };
    MemberContext {
        community: Arc::new(community),
        policy: Arc::new(policy),
        user: USER,
        member: member.map(Arc::new),
        now: NOW,
    }
}

/// Decides `send` for one line of the table, with and without the explanation.
fn decide_send(grant: &str, marks: [&str; 4], circumstances: &str) -> (bool, RightDecision) {
    let is = |word: &str| circumstances.split(',').any(|one| one == word);
    let when = |holds: bool, permissions: Permissions| if holds { permissions } else { NONE };
    let send = |holds: bool| when(holds, Permissions::SEND);
    let end =
        |word: &str| is(word).then_some(NOW.plus_ms(1)).or_else(|| is(&format!("{word}-over")).then_some(NOW));
    let policy = Policy {
        roles: vec![
            role(A, "a", send(grant == "a")),
            role(B, "b", when(is("administrator"), Permissions::ADMINISTRATOR)),
        ],
        raid_mode: RaidMode { until: end("raid"), joined_after: Some(Timestamp(0)) },
        ..Policy::default()
    };
    let member = Member {
        roles: if is("no-roles") { vec![] } else { vec![A, B] },
        extra_permissions: send(grant == "personal"),
        timed_out_until: end("timeout"),
        ..Member::new(ID, USER, Timestamp(1))
    };
    let everyone = send(grant == "everyone")
        | when(!is("no-view"), Permissions::VIEW)
        | when(is("publish"), Permissions::PUBLISH)
        | when(is("threads"), Permissions::SEND_IN_THREADS);
    let mut context = context(everyone, policy, (!is("outsider")).then_some(member));
    context.user = if is("owner") { OWNER } else { USER };

    let subjects: [SubjectId; 4] = [ID.everyone().into(), A.into(), B.into(), USER.into()];
    let view = |id: SubjectId| when(is("view-for-a") && id == A.into(), Permissions::VIEW);
    let mut room = room(if is("announcement") { RoomKind::Announcement } else { RoomKind::Text }, is("private"));
    room.overwrites = subjects
        .into_iter()
        .zip(marks)
        .map(|(id, mark)| overwrite(id, send(mark == "+") | view(id), send(mark == "-")))
        .collect();
    room.overwrites.sort_by_key(|overwrite| overwrite.id);
    let kind = if is("thread") { RoomKind::Thread } else { room.kind };
    let explained = context.explain_room(kind, &room, is("listed")).into_iter().find(|one| one.right == "send");
    (
        context.in_room(kind, &room, is("listed")).has(Permissions::SEND),
        explained.expect("every permission is explained"),
    )
}

#[test]
fn s5_table_cases_are_decided_by_expected_rule() {
    let cases = include_str!("cases.txt").lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    assert!(cases.clone().count() >= 200);
    for case in cases {
        let words: Vec<&str> = case.split_whitespace().collect();
        let [grant, everyone, a, b, member, circumstances, answer, rule, role] = words[..] else {
            panic!("{case}")
        };
        let (allowed, explained) = decide_send(grant, [everyone, a, b, member], circumstances);
        assert_eq!([allowed, explained.allowed], [answer == "yes"; 2], "{case}");
        assert_eq!(serde_json::json!(explained.rule), rule, "{case}");
        assert_eq!(explained.role_name.as_deref().unwrap_or("."), role, "{case}");
    }
}

/// Decides one bit at a time, from the strongest rule to the weakest, by searching the lists.
fn reference(context: &MemberContext, kind: RoomKind, room: &Room, is_listed: bool, bit: Permissions) -> bool {
    let Some(member) = &context.member else { return false };
    let holds = |permissions: Permissions, bit: Permissions| permissions.0 & bit.0 != 0;
    let is_granted = |bit| {
        let by_role = |role: &Role| member.roles.contains(&role.id) && holds(role.permissions, bit);
        holds(context.community.member_permissions, bit)
            || holds(member.extra_permissions, bit)
            || context.policy.roles.iter().any(by_role)
    };
    let verdict = |subjects: &[SubjectId], bit| {
        let mut theirs = room.overwrites.iter().filter(|overwrite| subjects.contains(&overwrite.id));
        if theirs.clone().any(|overwrite| holds(overwrite.allow, bit)) {
            return Some(true);
        }
        theirs.any(|overwrite| holds(overwrite.deny, bit)).then_some(false)
    };
    let roles: Vec<SubjectId> = member.roles.iter().map(|role| (*role).into()).collect();
    let has = |bit| {
        verdict(&[USER.into()], bit)
            .or_else(|| verdict(&roles, bit))
            .or_else(|| (room.private && bit == Permissions::VIEW).then_some(is_listed))
            .or_else(|| verdict(&[ID.everyone().into()], bit))
            .unwrap_or_else(|| is_granted(bit))
    };
    if is_granted(Permissions::ADMINISTRATOR) {
        return true;
    }
    let is_timed_out = member.timed_out_until.is_some_and(|until| until > NOW);
    if !has(Permissions::VIEW) || is_timed_out && bit != Permissions::VIEW && bit != Permissions::HISTORY {
        return false;
    }
    match kind {
        RoomKind::Announcement if bit == Permissions::SEND => has(bit) && has(Permissions::PUBLISH),
        RoomKind::Thread if bit == Permissions::SEND => has(Permissions::SEND_IN_THREADS),
        _ => has(bit),
    }
}

/// Sets with about a quarter of all permissions, never `administrator`.
fn permissions() -> impl Strategy<Value = Permissions> {
    let ordinary = Permissions::ALL.without(Permissions::ADMINISTRATOR);
    any::<[u64; 2]>().prop_map(move |[one, other]| Permissions(one & other).within(ordinary))
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: prop::test_runner::RngSeed::Fixed(24), ..ProptestConfig::with_cases(1_000) })]

    #[test]
    fn permissions_and_explanation_match_reference(
        (everyone, personal) in (permissions(), permissions()),
        roles in prop::collection::btree_map(3..14_u64, (permissions(), any::<bool>(), prop::bool::weighted(0.02)), 0..8),
        overwrites in prop::collection::btree_map(2..17_u64, (permissions(), permissions()), 0..10),
        (private, is_listed, is_member) in (any::<bool>(), any::<bool>(), prop::bool::weighted(0.95)),
        timeout in prop::option::weighted(0.2, 99..102_i64),
        kind in prop::sample::select(vec![RoomKind::Text, RoomKind::Announcement, RoomKind::Thread]),
    ) {
        let held = roles.iter().filter(|(_, (_, is_held, _))| *is_held).map(|(id, _)| RoleId::from_raw(*id));
        let (extra_permissions, timed_out_until) = (personal, timeout.map(Timestamp));
        let member = Member { roles: held.collect(), extra_permissions, timed_out_until, ..Member::new(ID, USER, NOW) };
        let roles = roles.into_iter().map(|(id, (permissions, _, is_administrator))| {
            role(RoleId::from_raw(id), "r", if is_administrator { Permissions::ADMINISTRATOR } else { permissions })
        });
        let context = context(everyone, Policy { roles: roles.collect(), ..Policy::default() }, is_member.then_some(member));
        let overwrites =
            overwrites.into_iter().map(|(id, (allow, deny))| overwrite(SubjectId::from_raw(id), allow, deny.without(allow)));
        let room = Room { overwrites: overwrites.collect(), ..room(RoomKind::Text, private) };
        let decided = context.in_room(kind, &room, is_listed);
        for ((bit, name), explained) in Permissions::NAMES.iter().zip(context.explain_room(kind, &room, is_listed)) {
            let expected = reference(&context, kind, &room, is_listed, *bit);
            prop_assert_eq!([decided.has(*bit), explained.allowed], [expected; 2], "{}", name);
        }
    }
}

#[test]
fn web_access_requires_published_open_room() {
    let open = Community {
        public: true,
        ..Community::new(CommunityId::from_raw(2), "n", UserId::from_raw(1), Timestamp(0))
    };
    let published = Room { published: true, ..room(RoomKind::Text, false) };
    assert!(is_published(&published, &open));
    let closed = Community { public: false, ..open.clone() };
    let other = Community { id: CommunityId::from_raw(3), ..open.clone() };
    assert!(!is_published(&published, &closed) && !is_published(&published, &other));
    for hidden in [
        Room { published: false, ..published.clone() },
        Room { private: true, ..published.clone() },
        Room { overwrites: vec![overwrite(ID.everyone().into(), NONE, Permissions::VIEW)], ..published.clone() },
        Room { overwrites: vec![overwrite(ID.everyone().into(), NONE, Permissions::HISTORY)], ..published.clone() },
        Room { archived: true, ..published.clone() },
        Room { kind: RoomKind::Thread, ..published.clone() },
        Room { kind: RoomKind::Dm, community: None, ..published.clone() },
        Room { kind: RoomKind::Community, ..published },
    ] {
        assert!(!is_published(&hidden, &open), "{hidden:?}");
    }
}
