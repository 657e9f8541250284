//! Members by name and by their grants, in communities below and above the size at which indexes are used.

use std::sync::Arc;

use hubbub_protocol::{
    ids::{RoleId, UserId},
    permissions::Permissions,
    time::Timestamp,
};

use super::{
    fixtures::{CATS, OWLS, apply, member},
    world::{ADA, BOB, EVE},
};
use crate::{
    Effect, Store,
    members::Grants,
    metadata::{Member, User},
};

pub async fn members_are_found_by_prefix_in_a_community_of_any_size(store: Arc<dyn Store>) {
    let mut effects = Vec::new();
    for id in 1..=2_100 {
        let display = if id % 700 == 0 { format!("Zoë {}", 9_000 - id) } else { "somebody".to_owned() };
        let user = User { display, ..User::new(UserId::from_raw(id), format!("u{id}"), Timestamp(1)) };
        effects.push(Effect::PutMember(member(OWLS, user.id)));
        effects.extend((id == 700).then(|| Effect::PutMember(member(CATS, user.id))));
        effects.push(Effect::PutUser(Box::new(user)));
    }
    apply(&store, &effects).await;
    for (community, prefix, by_id, by_name) in [
        (OWLS, "zO", vec![700, 1_400, 2_100], vec![2_100, 1_400, 700]),
        (OWLS, "u210", vec![210, 2_100], vec![210, 2_100]),
        (OWLS, "u_", vec![], vec![]),
        (CATS, "zoë", vec![700], vec![700]),
    ] {
        let found = store.members(community, None, 9, Some(prefix)).await.expect("a read");
        assert_eq!(found.iter().map(|(_, user)| user.id.raw()).collect::<Vec<_>>(), by_id, "{prefix}");
        let found = store.members_by_name(community, prefix, 9).await.expect("a read");
        assert_eq!(found.iter().map(|user| user.id.raw()).collect::<Vec<_>>(), by_name, "{prefix}");
    }
}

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
