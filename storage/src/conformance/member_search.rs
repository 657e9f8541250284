//! Members by filters and by their grants, in communities below and above the size at which indexes are used.

use std::sync::Arc;

use hubbub_protocol::{
    ids::{RoleId, UserId},
    permissions::Permissions,
    rest::MemberSort,
    time::Timestamp,
};

use super::{
    fixtures::{CATS, OWLS, apply, member},
    world::{ADA, BOB, EVE},
};
use crate::{
    Effect, Store,
    members::{Grants, MemberCursor, MemberFilter},
    metadata::{Member, User},
};

pub async fn grants_are_paged_and_rules_are_accepted(store: Arc<dyn Store>) {
    let roles = vec![RoleId::from_raw(7), RoleId::from_raw(11)];
    let ada = Member { roles, extra_permissions: Permissions::ALL, rules_pending: true, ..member(OWLS, ADA) };
    apply(&store, &[ada.clone(), member(OWLS, BOB), member(CATS, EVE)].map(Effect::PutMember)).await;
    assert_eq!(store.member_grants(OWLS, None, 1).await.expect("a read"), [(ADA, Grants::of(&ada))]);
    assert_eq!(
        store.member_grants(OWLS, Some(ADA), 9).await.expect("a read"),
        [(BOB, Grants::of(&member(OWLS, BOB)))]
    );
    assert_eq!(store.member_grants(OWLS, Some(BOB), 9).await.expect("a read"), []);
    assert_eq!(store.member(OWLS, ADA).await.expect("a read"), Some(ada.clone()));
    store.accept_rules(OWLS, ADA).await.expect("a write");
    assert_eq!(store.member(OWLS, ADA).await.expect("a read"), Some(Member { rules_pending: false, ..ada }));
}

const COMMON: RoleId = RoleId::from_raw(7);
const RARE: RoleId = RoleId::from_raw(8);

/// Many members share a name or join time, so that page boundaries fall on ties.
fn one_of_a_crowd(id: u64) -> (Member, User) {
    let account = User::new(UserId::from_raw(id), format!("u{id}"), Timestamp(1));
    let member = Member {
        nickname: id.is_multiple_of(9).then(|| format!("{} {}", ["name", "Zoë"][usize::from(id > 2_000)], id % 31)),
        roles: vec![if id.is_multiple_of(50) { RARE } else { COMMON }],
        timed_out_until: id.is_multiple_of(100).then_some(Timestamp(id.cast_signed())),
        ..Member::new(OWLS, account.id, Timestamp((id * 7 % 100).cast_signed()))
    };
    (member, User { display: format!("Name {}", id % 37), imported: id.is_multiple_of(70), ..account })
}

pub async fn member_paging_supports_every_order_and_filter(store: Arc<dyn Store>) {
    type Matches = fn(u64) -> bool;
    let mut crowd: Vec<_> = (1..=2_100).map(one_of_a_crowd).collect();
    let put = |(member, user)| [Effect::PutMember(member), Effect::PutUser(Box::new(user))];
    apply(&store, &crowd.iter().cloned().flat_map(put).collect::<Vec<_>>()).await;
    let any = MemberFilter::default;
    let filters: [(MemberFilter, Matches); 7] = [
        (any(), |_| true),
        (MemberFilter { role: Some(RARE), ..any() }, |id| id % 50 == 0),
        (MemberFilter { role: Some(COMMON), imported: Some(false), ..any() }, |id| id % 50 > 0 && id % 70 > 0),
        (MemberFilter { imported: Some(true), ..any() }, |id| id % 70 == 0),
        (MemberFilter { joined_after: Some(Timestamp(97)), ..any() }, |id| id * 7 % 100 > 97),
        (MemberFilter { timed_out_at: Some(Timestamp(900)), ..any() }, |id| id > 900 && id % 100 == 0),
        (MemberFilter { users: Some([5, 9, 9_999].map(UserId::from_raw).into()), ..any() }, |id| {
            id == 5 || id == 9
        }),
    ];
    for sort in [None, Some(MemberSort::Oldest), Some(MemberSort::Newest), Some(MemberSort::Name)] {
        match sort {
            None => {}
            Some(MemberSort::Oldest) => crowd.sort_by_key(|(member, _)| member.joined_at),
            Some(MemberSort::Newest) => crowd.reverse(),
            Some(MemberSort::Name) => crowd.sort_by_cached_key(|(member, user)| {
                (member.nickname.as_ref().unwrap_or(&user.display).to_lowercase(), user.id)
            }),
        }
        for (filter, matches) in &filters {
            let filter = MemberFilter { sort, ..filter.clone() };
            let expected: Vec<_> = crowd.iter().filter(|(_, user)| matches(user.id.raw())).cloned().collect();
            let (limit, mut after) = (expected.len() / 3 + 1, None);
            for page in expected.chunks(limit).chain([&[][..]]) {
                let found = store.find_members(OWLS, &filter, after.as_ref(), limit).await.expect("a read");
                assert!(found == page, "{filter:?} after {after:?}");
                after = found.last().map(MemberCursor::of);
            }
            assert_eq!(store.find_members(CATS, &filter, None, 9).await.expect("a read"), []);
        }
    }
}
