//! Imported people, and their claims, links and requests.

use std::sync::Arc;

use hubbub_protocol::{
    ids::{CommunityId, EntryId, Seq},
    time::Timestamp,
};

use super::{
    accounts::user,
    fixtures::{CATS, OWLS, apply, community, member},
    world::{ADA, BOB, ROOM},
};
use crate::{
    Effect, Store,
    claims::{Claim, ClaimLink, ClaimRequest},
    effect::ImportKind,
    metadata::User,
};

/// A claim shows in the account, and survives a change of it.
pub async fn claim_marks_person_and_deletes_links_and_requests(store: Arc<dyn Store>) {
    let person = User { imported: true, bot: true, ..user(BOB, "bob") };
    apply(&store, &[Effect::PutUser(Box::new(person.clone()))]).await;
    let link = |hash: &str| ClaimLink { community: OWLS, person: BOB, hash: hash.into(), expires_at: Timestamp(9) };
    store.put_claim_links(&[link("old"), link("new")]).await.expect("a write");
    assert_eq!(store.claim_link("old").await.expect("a read"), None);
    assert_eq!(store.claim_link("new").await.expect("a read"), Some(link("new")));
    let request = |id| ClaimRequest {
        id: EntryId::from_raw(id),
        community: OWLS,
        person: BOB,
        user: ADA,
        note: "é".into(),
        created_at: Timestamp(1),
    };
    for id in [1, 2] {
        store.put_claim_request(&request(id)).await.expect("a write");
    }
    assert!(!store.delete_claim_request(OWLS, Some(BOB), request(2).id).await.expect("a write"));
    assert_eq!(store.claim_requests(OWLS, Some(ADA), None, 9).await.expect("a read"), [request(2)]);
    assert_eq!(store.claim_requests(OWLS, None, Some(request(2).id), 9).await.expect("a read"), []);

    let claim = Claim {
        person: member(OWLS, BOB),
        user: ADA,
        rooms: [ROOM].into(),
        gained: [ROOM].into(),
        joined: true,
        rights: crate::claims::Grants::default(),
    };
    apply(&store, &[Effect::PutClaim(Box::new(claim.clone())), Effect::PutUser(Box::new(person.clone()))]).await;
    assert_eq!(store.user(BOB).await.expect("a read"), Some(User { claimed_by: Some(ADA), ..person.clone() }));
    assert_eq!(store.claims_of(ADA).await.expect("a read"), std::slice::from_ref(&claim));
    assert_eq!(store.claims(OWLS, None, 9).await.expect("a read"), [claim]);
    assert_eq!(store.claim_link("new").await.expect("a read"), None);
    assert_eq!(store.claim_requests(OWLS, None, None, 9).await.expect("a read"), []);

    store.set_password_hash(BOB, "hash").await.expect("a write");
    apply(&store, &[Effect::DeleteClaim(BOB), Effect::EraseUser(BOB)]).await;
    assert_eq!(
        (store.user(BOB).await.expect("a read"), store.claim(BOB).await.expect("a read")),
        (Some(person), None)
    );
    assert_eq!(store.password_hash(BOB).await.expect("a read"), None);
    apply(&store, &[Effect::DeleteUser(BOB), Effect::DeleteUser(BOB)]).await;
    assert_eq!(store.user(BOB).await.expect("a read"), None);
}

/// A message is found in every community that exists, and a person by any part of either name.
pub async fn imported_people_and_messages_are_found_by_name(store: Arc<dyn Store>) {
    assert_eq!(store.imported_member_count(OWLS).await.expect("a read"), 0);
    let person = User { imported: true, display: "100% Bob".into(), ..user(BOB, "bob") };
    let record =
        |community, kind, ext: &str, id| Effect::PutImported { community, kind, ext: ext.into(), id, seq: Seq(3) };
    apply(
        &store,
        &[
            Effect::PutCommunity(Box::new(community(OWLS, "Owls", 1))),
            Effect::PutUser(Box::new(person.clone())),
            record(OWLS, ImportKind::User, "Robert", BOB.raw()),
            record(OWLS, ImportKind::Message, "m", ROOM.raw()),
            record(CATS, ImportKind::Message, "m", 1),
        ],
    )
    .await;
    assert_eq!(store.find_imported("m").await.expect("a read"), [(ROOM, Seq(3))]);
    assert_eq!(
        store.imported_people(OWLS, None, 9).await.expect("a read"),
        [("Robert".to_owned(), person.clone())]
    );
    assert_eq!(store.imported_people(OWLS, Some(BOB), 9).await.expect("a read"), []);
    assert_eq!(
        store.all_imported(OWLS, ImportKind::User).await.expect("a read"),
        [("Robert".to_owned(), BOB.raw())]
    );
    apply(&store, &[Effect::DeleteImported { community: OWLS, kind: ImportKind::User, ext: "Robert".into() }])
        .await;
    assert_eq!(store.all_imported(OWLS, ImportKind::User).await.expect("a read"), []);
}

pub async fn import_records_of_one_transaction_apply_in_order(store: Arc<dyn Store>) {
    let (community, kind) = (CommunityId::from_raw(7), ImportKind::Message);
    let put = |ext: &str, id| Effect::PutImported { community, kind, ext: ext.to_owned(), id, seq: Seq(1) };
    let delete = Effect::DeleteImported { community, kind, ext: "gone".to_owned() };
    store
        .apply(&[put("gone", 1), put("1\"ü", 2), delete, put("12", 3), put("12", u64::MAX >> 1)])
        .await
        .expect("a write");
    let expected = [("1\"ü".to_owned(), 2), ("12".to_owned(), u64::MAX >> 1)];
    assert_eq!(store.all_imported(community, kind).await.expect("a read"), expected);
}
