//! The communities that anyone may join.

use std::{collections::BTreeMap, sync::Arc};

use hubbub_protocol::ids::CommunityId;

use super::{
    fixtures::{CATS, OWLS, apply, community, joins, member, puts},
    world::{ADA, BOB, EVE},
};
use crate::{Effect, Store, metadata::Community};

const MOLES: CommunityId = CommunityId::from_raw(65);

pub async fn open_community_list_excludes_private_ones(store: Arc<dyn Store>) {
    let private = |id, name: &str| puts(Community { public: false, ..community(id, name, 10) });
    let (cats, owls) = (community(CATS, "Cats", 10), community(OWLS, "Owls", 10));
    apply(&store, &[puts(owls.clone()), private(MOLES, "Moles"), puts(cats.clone())]).await;
    assert_eq!(store.open_communities(None, 10).await.expect("a read"), vec![cats.clone(), owls.clone()]);
    assert_eq!(store.open_communities(None, 1).await.expect("a read"), vec![cats]);
    assert_eq!(store.open_communities(Some(CATS), 1).await.expect("a read"), vec![owls]);
    assert_eq!(store.open_communities(Some(OWLS), 1).await.expect("a read"), Vec::new());
    apply(&store, &[private(CATS, "Cats"), Effect::DeleteCommunity(OWLS)]).await;
    assert_eq!(store.open_communities(None, 10).await.expect("a read"), Vec::new());
}

pub async fn member_counts_are_read_in_batches(store: Arc<dyn Store>) {
    apply(&store, &[OWLS, MOLES, CATS].map(|id| puts(community(id, "Some", 10)))).await;
    let members = [(OWLS, ADA), (OWLS, BOB), (CATS, EVE)];
    apply(&store, &members.map(|(id, user)| joins(member(id, user)))).await;
    let counts = store.member_counts(&[OWLS, MOLES, CATS]).await.expect("a read");
    assert_eq!(counts, BTreeMap::from([(CATS, 1), (OWLS, 2)]));
    assert_eq!(store.member_counts(&[CATS]).await.expect("a read"), BTreeMap::from([(CATS, 1)]));
    assert_eq!(store.member_counts(&[]).await.expect("a read"), BTreeMap::new());
}
